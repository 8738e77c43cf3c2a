"""Mounts the disks as a power cut has left them, and asks the workload for its verdict."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .commands import CommandFailed, mounted
from .crash_states import CrashState
from .disks import DISKS, copy_image, image
from .files import Entry, Files, read_files
from .recording import base_image
from .workload import Workload


class Judge:
    """Judges the states of the latest recording."""

    def __init__(self, workload: Workload, final: Files) -> None:
        self.workload = workload
        self.final = final
        # Many states recover to the same files, for which one rerun is enough.
        self.rerun_faults: dict[frozenset[tuple[Path, Entry]], list[str]] = {}

    def faults(self, state: CrashState) -> list[str]:
        with replayed(state):
            try:
                recovered = read_files(*DISKS)
            except OSError as error:
                return [f"the disks cannot be read: {error}"]
            faults = self.workload.judge_crash(recovered, self.final)
            if state.is_after_exit:
                faults += self.workload.judge_durability(recovered, self.final)
            return faults + self.faults_of_rerun(recovered)

    def faults_of_rerun(self, recovered: Files) -> list[str]:
        key = frozenset(recovered.items())
        if key not in self.rerun_faults:
            try:
                faults = self.workload.judge_rerun(recovered, self.final)
            except CommandFailed as error:
                faults = [str(error)]
            self.rerun_faults[key] = [f"after the rerun: {fault}" for fault in faults]
        return self.rerun_faults[key]


@contextmanager
def replayed(state: CrashState) -> Iterator[None]:
    """Mounts the state, so that the kernel recovers each file system as it would at boot."""
    with ExitStack() as mounts:
        for disk in DISKS:
            crashed_image = image(disk, "crashed")
            copy_image(base_image(disk), crashed_image)
            with crashed_image.open("r+b") as file:
                for write in state.writes:
                    if write.disk == disk:
                        file.seek(write.offset)
                        file.write(write.data)
            mounts.enter_context(mounted(crashed_image, disk))
        yield
