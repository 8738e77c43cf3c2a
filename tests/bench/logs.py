"""`doctor` on a log of 1 GB, against `grep`. The lines are those of real nodes."""

import tarfile
from pathlib import Path

from inputs import ROOT
from timing import Bound, Refused, in_turn, ratio

SIZE = 10**9
KEPT = "processes-4.4.0/{}.log"


def repeated(path: Path, name: str, prefix: bytes = b"") -> str:
    """Writes a kept log again and again, as a node in a crash loop does."""
    with tarfile.open(ROOT / "tests/data/kept-logs.tar.gz") as archive:
        member = archive.extractfile(KEPT.format(name))
        assert member
        text = b"".join(prefix + line for line in member)
    with path.open("wb") as log:
        log.writelines(text for _ in range(SIZE // len(text) + 1))
    return str(path)


def run(binary: str, folder: Path) -> list[Bound]:
    bounds = []
    for what, name, prefix in [
        ("healthy", "first-of-three.healthy", b""),
        ("no quorum, Compose", "voter-down.controller-unreachable", b"kafka-1  | "),
        ("crash loop", "lost-found.lost-and-found", b""),
    ]:
        path = repeated(folder / "server.log", name, prefix)
        # grep ends at its first match if its output is discarded.
        commands: dict[str, list[str] | Refused] = {
            what: ["sh", "-c", '"$0" doctor "$1"; [ $? -ge 3 ]', binary, path],
            "grep": ["sh", "-c", 'grep -c ERROR "$0" | cat', path],
        }
        costs = in_turn(commands, 3, min)
        bounds.append(ratio(costs, what, "grep", "<=", 5))
        bounds.append(Bound(f"MiB, {what}", costs[what].mib, "<=", 32))
    return bounds
