"""What a command has to provide to be tested."""

from abc import ABC, abstractmethod
from collections.abc import Sequence

from .commands import Result, Word
from .files import Files, differences


class Workload(ABC):
    """A command, and its promises. Each `judge` method returns the broken promises.

    `recovered` are the files after a power cut, and `final` those that the recorded run has left.
    """

    @abstractmethod
    def prepare(self) -> None:
        """Fills the empty disks. The caller syncs them."""

    @abstractmethod
    def start(self, wrapper: Sequence[Word]) -> Result:
        """Runs the command for the first time, as an argument of `wrapper`."""

    @abstractmethod
    def rerun(self) -> None:
        """Repeats the command. Raises `CommandFailed` unless it reports the job as done."""

    @abstractmethod
    def judge_crash(self, recovered: Files, final: Files) -> list[str]:
        """Judges what a power cut has left."""

    @abstractmethod
    def judge_rerun(self, recovered: Files, final: Files) -> list[str]:
        """Repeats the command on the mounted disks, and judges the result."""

    def judge_durability(self, recovered: Files, final: Files) -> list[str]:
        """Judges a power cut after the command's exit, which must lose nothing."""
        return differences(recovered, final)
