"""`doctor` and `quorum` after a reboot, against the last release and a plain parallel read."""

import os
from pathlib import Path

import released
from doctor import broker
from inputs import BigLog
from timing import Bound, in_turn, ratio

PARTITIONS = 4_000
PARALLEL_READ = (
    'find "$0" -mindepth 1 -maxdepth 1 -type d -print0 | '
    "xargs -0 -P16 -n250 sh -c 'find \"$@\" -type f -exec cat {} +' sh"
)


def drop_caches(_: str) -> None:
    """Also drops the inodes, which only root can do."""
    os.sync()
    Path("/proc/sys/vm/drop_caches").write_text("3")


def run(binary: str, folder: Path) -> list[Bound]:
    if os.geteuid() != 0:
        print("Not run: dropping the caches needs root.")
        return []
    node = broker(folder / "broker", BigLog(folder), PARTITIONS)
    jobs = {
        "doctor": ["doctor", node],
        "quorum": ["quorum", "--json", "--log-dir", node],
    }
    commands = {"a parallel read": ["sh", "-c", PARALLEL_READ, node]}
    for name, arguments in jobs.items():
        commands[name] = [binary, *arguments]
        commands[f"the last release's {name}"] = [released.binary(), *arguments]
    costs = in_turn(commands, 3, min, drop_caches)
    return [
        *(ratio(costs, name, f"the last release's {name}", "<=", 1) for name in jobs),
        *(ratio(costs, name, "a parallel read", "<=", 2) for name in jobs),
    ]
