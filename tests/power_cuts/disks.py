"""The two disks of a node, and the file systems that they can have."""

from functools import cache
from pathlib import Path

from .commands import run
from .programs import WORK

# A disk is known by its mount point.
FIRST_DISK = WORK / "first"
SECOND_DISK = WORK / "second"
DISKS = (FIRST_DISK, SECOND_DISK)
# The file of another program on each disk.
NEIGHBOUR = "neighbour"

# XFS needs 300 MiB. The images are sparse.
SIZE = "320M"
# The settings of a large disk, without background writes that would differ from run to run.
MKFS_EXT4 = "mkfs.ext4 -q -T default -E lazy_itable_init=0,lazy_journal_init=0"
FILE_SYSTEMS = {
    "ext4": f"{MKFS_EXT4} -O ^fast_commit",
    "ext4-fast-commit": f"{MKFS_EXT4} -O fast_commit",
    "xfs": "mkfs.xfs -q",
    "btrfs": "mkfs.btrfs -q",
}


def image(disk: Path, purpose: str) -> Path:
    return WORK / f"{disk.name}-{purpose}.img"


def copy_image(source: Path, target: Path) -> None:
    # A loop device that is still closing may hold the old file.
    target.unlink(missing_ok=True)
    run("cp", "--sparse=always", source, target)


@cache
def empty_image(disk: Path, file_system: str) -> Path:
    path = image(disk, file_system)
    run("truncate", "--size", SIZE, path)
    run(*FILE_SYSTEMS[file_system].split(), path)
    run("fallocate", "--dig-holes", path)
    return path
