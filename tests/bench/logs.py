"""`doctor` on the repeated log of a real node, against `grep` and the latest release."""

import tarfile
from pathlib import Path

import released
from inputs import ROOT
from timing import Bound, Refused, in_turn, ratio

# A virtual core can run at half speed for seconds, which slows `doctor` more than `grep`. Many short
# rounds give each program a run at full speed.
SIZE = 10**8
ROUNDS = 30
# `grep` skips ahead to one word, and `doctor` tests each byte against all its strings. The margin
# for noise is the same as in a comparison of two releases.
MOST_TIMES_GREP = 10 * released.MOST_TIME
# The latest release has a search of its own, which is three times as fast as aho-corasick.
MOST_TIMES_RELEASE = 3 * released.MOST_TIME
DOCTOR = ["sh", "-c", '"$0" doctor "$1"; [ $? -ge 3 ]']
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
    baseline = released.binary()
    bounds = []
    for what, name, prefix in [
        ("healthy", "first-of-three.healthy", b""),
        ("no quorum, Compose", "voter-down.controller-unreachable", b"kafka-1  | "),
        ("crash loop", "lost-found.lost-and-found", b""),
    ]:
        path = repeated(folder / "server.log", name, prefix)
        # grep ends at its first match if its output is discarded.
        commands: dict[str, list[str] | Refused] = {
            what: [*DOCTOR, binary, path],
            "latest release": [*DOCTOR, baseline, path],
            "grep": ["sh", "-c", 'grep -c ERROR "$0" | cat', path],
        }
        costs = in_turn(commands, ROUNDS, min)
        bounds.append(ratio(costs, what, "grep", "<=", MOST_TIMES_GREP))
        bounds.append(Bound(f"MiB, {what}", costs[what].mib, "<=", 32))
        bounds.extend(
            released.no_worse(costs, what, "latest release", MOST_TIMES_RELEASE)
        )
    return bounds
