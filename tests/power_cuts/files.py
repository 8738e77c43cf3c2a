"""Reads and compares the files on the disks."""

import stat
from dataclasses import dataclass, replace
from pathlib import Path

from .disks import NEIGHBOUR
from .programs import WORK


@dataclass(frozen=True)
class Entry:
    mode: int
    user: int
    group: int
    content: bytes

    def __str__(self) -> str:
        access = f"{stat.filemode(self.mode)} {self.user}:{self.group}"
        return f"{access}, {len(self.content)} bytes [{self.content[:8].hex()}]"


Files = dict[Path, Entry]


def read_files(*directories: Path) -> Files:
    return {
        path: read_entry(path)
        for directory in directories
        for path in directory.rglob("*")
        if path.name not in (NEIGHBOUR, "lost+found")
    }


def read_entry(path: Path) -> Entry:
    status = path.lstat()
    content = path.read_bytes() if stat.S_ISREG(status.st_mode) else b""
    return Entry(status.st_mode, status.st_uid, status.st_gid, content)


def below(directory: Path, files: Files) -> Files:
    return {path: entry for path, entry in files.items() if directory in path.parents}


def with_sizes_only(files: Files) -> Files:
    """Fills the files with zeros, since each run has its own ids, salts and times."""
    return {
        path: replace(entry, content=bytes(len(entry.content)))
        for path, entry in files.items()
    }


def differences(found: Files, expected: Files) -> list[str]:
    return [
        f"{path.relative_to(WORK)} is {found.get(path, 'absent')}, "
        f"but should be {expected.get(path, 'absent')}"
        for path in sorted(found.keys() | expected.keys())
        if found.get(path) != expected.get(path)
    ]
