"""The forms of the formatter, judged by INV-1, INV-2 and INV-6."""

import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from .commands import Result, Word, attempt, run
from .disks import DISKS, FIRST_DISK
from .files import Files, below, differences, read_files, with_sizes_only
from .node import (
    CONTROLLER,
    DATA_DIRECTORY,
    KAFKA_VERSION,
    LOG_DIRECTORIES,
    METADATA_DIRECTORY,
    SEEDS,
    STORAGE_ARGUMENTS,
)
from .programs import COMPONENT, DROP_IN, MODULE, NATIVE, in_wasmtime
from .workload import Workload

# Without a cluster id, a rerun has to find the id that the first run has generated.
KRABKA_LAYOUT = [
    *(f"--log-dir={directory}" for directory in LOG_DIRECTORIES),
    "--node-id=1",
    f"--controller-listener={CONTROLLER}",
    *SEEDS,
]
KAFKA_LAYOUT = [*KRABKA_LAYOUT, f"--kafka-version={KAFKA_VERSION}"]
# Its private __cluster_metadata-0 stays empty, so no file's sync makes that durable.
STATIC_QUORUM = [word for word in KAFKA_LAYOUT if word != "--standalone"]
DROP_IN_ARGUMENTS = [*STORAGE_ARGUMENTS, f"--kafka-version={KAFKA_VERSION}"]

PREOPENS = [FIRST_DISK, DATA_DIRECTORY]


def native() -> list[Word]:
    return [NATIVE]


def drop_in() -> list[Word]:
    return [DROP_IN]


def sandbox() -> list[Word]:
    return [NATIVE, "--sandbox"]


def module() -> list[Word]:
    return in_wasmtime(MODULE, PREOPENS)


def component() -> list[Word]:
    return in_wasmtime(COMPONENT, PREOPENS)


def without_syncs() -> list[Word]:
    """Each sync reports success, but does not reach the kernel."""
    skip = "inject=fsync,fdatasync:retval=0"
    return ["strace", "-f", "-o", os.devnull, "-e", skip, NATIVE]


@dataclass(frozen=True)
class Format(Workload):
    program: Callable[[], list[Word]]
    arguments: list[str]
    # The user and group of the volumes. Root runs the command in any case.
    owner: int = 0

    def prepare(self) -> None:
        DATA_DIRECTORY.mkdir()
        for directory in (*DISKS, DATA_DIRECTORY):
            os.chown(directory, self.owner, self.owner)

    def start(self, wrapper: Sequence[Word]) -> Result:
        return attempt(*wrapper, *self.program(), *self.arguments)

    def rerun(self) -> None:
        run(*self.program(), *self.arguments, "--ignore-formatted")

    def judge_crash(self, recovered: Files, final: Files) -> list[str]:
        """A directory with meta.properties is complete, and the metadata log directory is last."""
        published = published_directories(recovered)
        if published == [METADATA_DIRECTORY]:
            return ["the metadata log directory was published first"]
        return [
            fault
            for directory in published
            for fault in differences(
                below(directory, recovered), below(directory, final)
            )
        ]

    def judge_rerun(self, recovered: Files, final: Files) -> list[str]:
        """The rerun completes the same node, and changes no directory that was published."""
        self.rerun()
        finished = read_files(*DISKS)
        faults = differences(with_sizes_only(finished), with_sizes_only(final))
        for directory in published_directories(recovered):
            faults += differences(
                below(directory, finished), below(directory, recovered)
            )
        for path, entry in finished.items():
            if entry.user != self.owner or entry.group != self.owner:
                faults.append(f"{path} belongs to {entry.user}:{entry.group}")
        if len(cluster_ids(finished)) != 1:
            faults.append(f"the cluster ids are {cluster_ids(finished)}")
        run(NATIVE, "doctor", *LOG_DIRECTORIES)
        run(NATIVE, "dump", "--verify", METADATA_DIRECTORY)
        return faults


def published_directories(files: Files) -> list[Path]:
    return [path for path in LOG_DIRECTORIES if path / "meta.properties" in files]


def cluster_ids(files: Files) -> set[bytes]:
    return {
        cluster_id
        for path, entry in files.items()
        if path.name == "meta.properties"
        for cluster_id in re.findall(rb"cluster\.id=(.*)", entry.content)
    }
