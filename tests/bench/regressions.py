"""Each kind of run, in this program and in the latest release. `doctor`, `logs`, `restore` and `init`
compare their own, since their inputs take long to make."""

import os
import shutil
from pathlib import Path

import released
from check import compose, manifests, properties
from doctor import voters
from inputs import CLUSTER_ID, ZERO, BigLog
from timing import Bound, call, in_turn, ratio

# An init container reruns the format at every start, so its bound is tighter.
MAX_RERUN_RATIO = 1.1


def installed(binary: str, folder: Path) -> str:
    """Returns a fresh copy. The same bytes start up to 15 per cent slower from the linker's output
    file, with more page faults, so both programs have to be written in the same way."""
    folder.mkdir()
    copy = shutil.copy(binary, folder)
    os.sync()
    return str(copy)


def run(binary: str, folder: Path) -> list[Bound]:
    node, users = folder / "node", folder / "users"
    users.write_text(
        "".join(f"SCRAM-SHA-256=[name=u{n},password=p{n}]\n" for n in range(100))
    )
    formats = ["--log-dir", str(node), "--node-id", "1", "-t", CLUSTER_ID]
    nodes = voters(folder / "voters", BigLog(folder), 300_000)
    dump = ["dump", f"{nodes[0]}/__cluster_metadata-0/{ZERO}.log"]
    check = ["check", "--kafka-version=4.3.1"]
    runs = {
        "format": formats,
        "format, 100 credentials": [*formats, "--add-scram-file", str(users)],
        "rerun": [*formats, "--ignore-formatted"],
        "dump": dump,
        "dump --state": [*dump, "--state"],
        "dump --verify": [*dump, "--verify"],
        "quorum": ["quorum", *nodes],
        "check, 1,000 files": check + properties(folder, 1000),
        "check, 1,000 services": check + compose(folder, 1000),
        "check, 1,000 pods": check + manifests(folder, 1000),
    }

    old = installed(released.binary(), folder / "old")
    new = installed(binary, folder / "new")
    commands = {}
    for name, arguments in runs.items():
        commands[name] = [new, *arguments]
        commands[f"{name}, latest release"] = [old, *arguments]

    def prepare(name: str) -> None:
        if name.startswith("format"):
            shutil.rmtree(node, ignore_errors=True)
        # The first run after a format takes longer, whichever program it is.
        if name.startswith("rerun"):
            call(commands[name])

    # The speed of a virtual core varies. Many rounds give each program a run at full speed.
    costs = in_turn(commands, 41, min, prepare)
    pairs = (released.no_worse(costs, name, f"{name}, latest release") for name in runs)
    rerun = ratio(costs, "rerun", "rerun, latest release", "<=", MAX_RERUN_RATIO)
    return [rerun, *(bound for pair in pairs for bound in pair)]
