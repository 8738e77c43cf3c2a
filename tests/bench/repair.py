"""How `doctor` scales with segments that have lost their names, and how much a large repair prints."""

import json
import shlex
import struct
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

from doctor import broker, crc32c
from inputs import ROOT, ZERO, BigLog
from timing import Bound, Refused, in_turn, ratio

# The checkpoints of `write_broker` end at this offset.
OFFSETS_PER_SEGMENT = 30
SEGMENTS = 4_000
FIRST_TIME_MS = 1_700_000_000_000


def lose_segment(partition: Path, base: int, inode: int) -> None:
    """Writes a segment into lost+found. Only the time index in its partition identifies it."""
    time_ms = FIRST_TIME_MS + inode
    last = OFFSETS_PER_SEGMENT - 1
    header = struct.pack(">hiqqqhii", 0, last, time_ms, time_ms, -1, -1, -1, last + 1)
    records = (bytes([12, 0, 0, 2 * delta, 1, 0, 0]) for delta in range(last + 1))
    checked = header + b"".join(records)
    front = struct.pack(">qiibI", base, len(checked) + 9, 0, 2, crc32c(checked))
    (partition.parent / "lost+found" / f"#{inode}").write_bytes(front + checked)
    (partition / f"{base:020}.log").unlink(missing_ok=True)
    (partition / f"{base:020}.index").write_bytes(b"")
    (partition / f"{base:020}.timeindex").write_bytes(struct.pack(">qi", time_ms, last))


def record_new_epochs(node: Path, end: int) -> None:
    """BigLog moves each leadership once. A leader without that epoch counts as an old copy."""
    for epochs in node.glob("orders-*/leader-epoch-checkpoint"):
        epochs.write_text(f"0\n2\n0 0\n1 {end}\n")


def after_fsck(folder: Path, big_log: BigLog, partitions: int, segments: int) -> str:
    """Writes a broker on which each partition has lost this many segments."""
    node = folder / f"{partitions}x{segments}"
    broker(node, big_log, partitions)
    (node / "lost+found").mkdir()
    for number, partition in enumerate(sorted(node.glob("orders-*"))):
        for index in range(segments):
            inode = number * segments + index
            lose_segment(partition, index * OFFSETS_PER_SEGMENT, inode)
    end = segments * OFFSETS_PER_SEGMENT
    record_new_epochs(node, end)
    for checkpoint in node.glob("*-offset-checkpoint"):
        text = checkpoint.read_text()
        checkpoint.write_text(text.replace(f" {OFFSETS_PER_SEGMENT}\n", f" {end}\n"))
    return str(node)


def repair(binary: str, node: str, *flags: str) -> str:
    """Runs the command that `doctor` prints, and returns its output."""
    diagnosis = subprocess.run(
        [binary, "doctor", "--json", node], capture_output=True, check=False
    )
    command = json.loads(diagnosis.stdout).get("command")
    if not command:
        sys.exit(f"bench: doctor offers no repair of {node}")
    words = [binary, *shlex.split(command)[1:], *flags]
    return subprocess.check_output(words, text=True)


def scaling(binary: str, kind: str, few: str, many: str) -> Bound:
    names = [f"nameless segments of {kind}", "ten times as many"]
    commands = {}
    for name, node in zip(names, [few, many], strict=True):
        # Giving up on the segments would be fast too.
        steps = json.loads(repair(binary, node, "--dry-run", "--json"))["steps"]
        lost = {str(path) for path in Path(node, "lost+found").iterdir()}
        if not lost <= {step["path"] for step in steps}:
            sys.exit(f"bench: doctor does not identify all segments of {node}")
        commands[name] = Refused([binary, "doctor", node], "", exit_code=3)
    return ratio(in_turn(commands, 3, min), names[1], names[0], "<=", 15)


def printed_lines(binary: str, node: str) -> list[Bound]:
    record_new_epochs(Path(node), OFFSETS_PER_SEGMENT)
    # A real segment has a time index, which proves that the rotated file belongs to the partition.
    with tarfile.open(ROOT / "tests/data/node-states/base.tar.gz") as archive:
        member = archive.extractfile(f"d2/users-0/{ZERO}.timeindex")
        assert member
        time_index = member.read()
    for segment in list(Path(node).glob(f"orders-*/{ZERO}.log")):
        segment.with_suffix(".timeindex").write_bytes(time_index)
        segment.rename(f"{segment}.1")
    planned = repair(binary, node, "--dry-run")
    done = repair(binary, node)
    return [
        Bound("lines of a large dry run", planned.count("\n"), "<=", 20),
        Bound("lines of a large repair", done.count("\n"), "<=", 20),
        Bound("undo scripts that it names", done.count("/undo.sh"), ">=", 1),
    ]


def run(binary: str, folder: Path) -> list[Bound]:
    big_log = BigLog(folder)
    sizes = [SEGMENTS // 10, SEGMENTS]
    with tempfile.TemporaryDirectory(dir="/dev/shm") as name:
        memory = Path(name)
        wide = [after_fsck(memory, big_log, size, 1) for size in sizes]
        long = [after_fsck(memory, big_log, 1, size) for size in sizes]
        return [
            scaling(binary, "many partitions", *wide),
            scaling(binary, "one partition", *long),
            *printed_lines(binary, broker(memory / "rotated", big_log, SEGMENTS)),
        ]
