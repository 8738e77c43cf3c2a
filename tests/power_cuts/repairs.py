"""`repair` and `restore apply --undo`, judged by INV-10."""

import json
import shutil
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from .commands import CommandFailed, Result, Word, attempt, run
from .disks import DISKS, FIRST_DISK, SECOND_DISK
from .files import Files, differences, read_files
from .node import CONFIGURATION, DATA_DIRECTORY, METADATA_DIRECTORY
from .programs import NATIVE, REPOSITORY
from .workload import Workload

CLEAN_NODE = REPOSITORY / "tests/data/node-states/base.tar.gz"
DAMAGED_CLUSTER = (
    REPOSITORY / "tests/data/cold-clusters/volume-lost1-torn2-4.3.1.tar.gz"
)
REPAIR_FOLDER = "__cluster_metadata-999"


class Repair(Workload):
    """Moves a stray copy of a partition aside."""

    def prepare(self) -> None:
        unpack(CLEAN_NODE, "d1", METADATA_DIRECTORY)
        unpack(CLEAN_NODE, "d2", DATA_DIRECTORY)
        self.healthy = read_files(*DISKS)
        shutil.copytree(DATA_DIRECTORY / "orders-1", DATA_DIRECTORY / "orders-1.bak")
        self.before = read_files(*DISKS)
        diagnosis = attempt(NATIVE, "doctor", "--json", "-c", CONFIGURATION)
        advice = json.loads(diagnosis.stdout)["findings"][0]["command"].split()
        finding = advice[advice.index("--finding") + 1]
        self.command: list[Word] = [NATIVE, "repair", "--finding", finding]
        self.command += ["-c", CONFIGURATION]

    def start(self, wrapper: Sequence[Word]) -> Result:
        return attempt(*wrapper, *self.command)

    def rerun(self) -> None:
        run(*self.command)

    def judge_crash(self, recovered: Files, final: Files) -> list[str]:
        return lost_files(self.before, recovered)

    def judge_rerun(self, recovered: Files, final: Files) -> list[str]:
        self.rerun()
        run(NATIVE, "doctor", "-c", CONFIGURATION)
        finished = read_files(*DISKS)
        faults = differences(in_service(finished), self.healthy)
        return faults + lost_files(self.before, finished)


class Undo(Workload):
    """Takes back a restore on a survivor. The kit is on the other disk."""

    NODE = FIRST_DISK / "n0"
    OTHER_NODE = SECOND_DISK / "n2"
    KIT = SECOND_DISK / "kit"
    APPLY: Sequence[Word] = (NATIVE, "restore", "apply", KIT, "--node-id=0", NODE)

    def prepare(self) -> None:
        for node in (self.NODE, self.OTHER_NODE):
            unpack(DAMAGED_CLUSTER, node.name, node)
            run(NATIVE, "restore", "collect", self.KIT, node)
        shutil.rmtree(self.OTHER_NODE)
        run(NATIVE, "restore", "plan", self.KIT)
        self.original = read_files(self.NODE)
        run(*self.APPLY)
        self.before = read_files(*DISKS)

    def start(self, wrapper: Sequence[Word]) -> Result:
        return attempt(*wrapper, *self.APPLY, "--undo")

    def rerun(self) -> None:
        result = attempt(*self.APPLY, "--undo", "--json")
        if result.returncode == 0:
            return
        # This is the answer if the node already has its old files.
        if json.loads(result.stdout)["error"]["code"] != "node-changed":
            raise CommandFailed(result)

    def judge_crash(self, recovered: Files, final: Files) -> list[str]:
        return lost_files(self.before, recovered)

    def judge_rerun(self, recovered: Files, final: Files) -> list[str]:
        self.rerun()
        finished = in_service(read_files(self.NODE))
        faults = differences(finished, in_service(self.original))
        return faults + lost_files(self.before, read_files(*DISKS))


def unpack(archive: Path, member: str, directory: Path) -> None:
    directory.mkdir(parents=True)
    options = ["--no-same-owner", "--strip-components=1", f"--directory={directory}"]
    run("tar", "--extract", "--file", archive, *options, member)


def in_service(files: Files) -> Files:
    """Leaves out what a repair adds: its folder, and the node's lock."""
    return {
        path: entry
        for path, entry in files.items()
        if REPAIR_FOLDER not in path.parts and path.name != ".lock"
    }


def lost_files(before: Files, after: Files) -> list[str]:
    """Compares the entries without their paths, since a repair renames them."""
    lost = Counter(before.values()) - Counter(after.values())
    return [
        f"{path} is lost"
        for path, entry in before.items()
        if entry in lost and after.get(path) != entry
    ]
