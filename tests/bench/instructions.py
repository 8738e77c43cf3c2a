"""The processor instructions of typical runs, which valgrind counts. They vary far less than times.
If a change justifies an increase, record the new numbers."""

import shutil
from pathlib import Path

from check import compose, manifests
from inputs import ROOT, ZERO, long_log
from timing import Bound, count_instructions

RECORDED = ROOT / "tests/data/instructions.tsv"
TOLERANCE = 1.05
# The additional instructions that a run may need on another system, such as for longer paths.
SLACK = 50_000


def counts(binary: str, folder: Path) -> dict[str, int]:
    node, log = folder / "node", folder / f"{ZERO}.log"
    long_log(log, 1_000_000)
    ours = [binary, "--log-dir", str(node), "--node-id", "1"]
    ours += ["-t", "AQIDBAUGBwgJCgsMDQ4PEA"]
    found = {
        "format": count_instructions(ours),
        "run again": count_instructions([*ours, "--ignore-formatted"]),
    }
    shutil.rmtree(node)
    scram = "--add-scram=SCRAM-SHA-256=[name=a,password=p,salt=c2FsdA==]"
    found["format, one credential"] = count_instructions([*ours, scram])
    found["dump of 1 MB"] = count_instructions([binary, "dump", str(log)])
    found["dump --sandbox of 1 MB"] = count_instructions(
        [binary, "dump", "--sandbox", str(log)]
    )
    found["dump --verify of 1 MB"] = count_instructions(
        [binary, "dump", "--verify", str(log)]
    )
    check = [binary, "check", "--kafka-version=4.3.1"]
    found["check, 1,000 services"] = count_instructions(check + compose(folder, 1000))
    found["check, 1,000 pods"] = count_instructions(check + manifests(folder, 1000))
    # The instructions that start the program depend on the system. `help` parses no flags, so
    # their cost stays in each count.
    start = count_instructions([binary, "help"])
    return {name: number - start for name, number in found.items()}


def compare(binary: str, folder: Path) -> list[Bound]:
    recorded = dict(line.split("\t") for line in RECORDED.read_text().splitlines())
    return [
        Bound(name, number, "<=", round(int(recorded[name]) * TOLERANCE) + SLACK)
        for name, number in counts(binary, folder).items()
    ]


def record(binary: str, folder: Path) -> list[Bound]:
    found = counts(binary, folder)
    RECORDED.write_text("".join(f"{name}\t{found[name]}\n" for name in found))
    return []
