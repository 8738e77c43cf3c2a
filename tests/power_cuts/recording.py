"""Runs a workload on disks that log their writes."""

import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from . import write_log
from .commands import CommandFailed, Word, run
from .disks import DISKS, NEIGHBOUR, copy_image, empty_image, image
from .files import Files, read_files
from .programs import WORK
from .workload import Workload

TRACE = WORK / "syncs.txt"
TRACE_SYNCS: list[Word] = ["strace", "-f", "-o", TRACE, "-e", "trace=fsync"]


@dataclass(frozen=True)
class Recording:
    events: list[write_log.Event]
    events_before_exit: int
    final: Files


def base_image(disk: Path) -> Path:
    """Returns the image on which the events of the latest recording begin."""
    return image(disk, "base")


def record(file_system: str, workload: Workload, kill_at: int | None) -> Recording:
    """Records one run. With `kill_at`, that is killed before this sync, and a rerun follows."""
    with prepared_disks(file_system, workload):
        if kill_at is None:
            run_to_end(workload, [])
        else:
            run_until_killed(workload, kill_at)
            workload.rerun()
        events_before_exit = write_log.length()
        final = read_files(*DISKS)
        # Another program commits the journal before the kernel has written unsynced file data.
        for disk in DISKS:
            (disk / NEIGHBOUR).write_text("synced")
            run("sync", disk / NEIGHBOUR)
    return Recording(write_log.read(), events_before_exit, final)


def count_syncs(file_system: str, workload: Workload) -> int:
    with prepared_disks(file_system, workload):
        run_to_end(workload, TRACE_SYNCS)
    return TRACE.read_text().count("fsync(")


@contextmanager
def prepared_disks(file_system: str, workload: Workload) -> Iterator[None]:
    with ExitStack() as mounts:
        for disk in DISKS:
            live_image = image(disk, "live")
            copy_image(empty_image(disk, file_system), live_image)
            mounts.enter_context(write_log.mounted_with_log(disk, live_image))
            # This also causes a full commit, before which ext4 makes no fast commits.
            (disk / NEIGHBOUR).touch()
        workload.prepare()
        run("sync", "--file-system", *DISKS)
        write_log.clear()
        for disk in DISKS:
            copy_image(image(disk, "live"), base_image(disk))
        yield


def run_to_end(workload: Workload, wrapper: list[Word]) -> None:
    result = workload.start(wrapper)
    if result.returncode != 0:
        raise CommandFailed(result)


def run_until_killed(workload: Workload, sync: int) -> None:
    # The error keeps the kernel from executing the call.
    kill = f"inject=fsync:error=EIO:signal=KILL:when={sync}"
    result = workload.start([*TRACE_SYNCS, "-e", kill])
    if result.returncode != -signal.SIGKILL:
        raise RuntimeError(f"the run was not killed at sync {sync}: {result}")
