"""Times whole processes, and compares the figures with their bounds."""

import re
import resource
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Literal


@dataclass(frozen=True)
class Refused:
    """A command that has to fail with this exit code, and to print these words."""

    command: list[str]
    words: str
    exit_code: int = 4


@dataclass(frozen=True)
class Cost:
    seconds: float
    processor_seconds: float
    mib: float


@dataclass(frozen=True)
class Bound:
    name: str
    figure: float
    sign: Literal["<=", ">="]
    limit: float

    def is_met(self) -> bool:
        if self.sign == "<=":
            return self.figure <= self.limit
        return self.figure >= self.limit

    def row(self) -> str:
        figures = f"{self.figure:,.2f} | {self.sign} {self.limit:,}"
        return f"| {self.name} | {figures} | {'yes' if self.is_met() else 'NO'} |"


def call(command: list[str] | Refused, prefix: Iterable[str] = ()) -> str:
    """Runs a command with its output discarded, and returns its standard error."""
    code, words = 0, ""
    if isinstance(command, Refused):
        code, words, command = command.exit_code, command.words, command.command
    done = subprocess.run(
        [*prefix, *command],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        check=False,
    )
    errors = done.stderr.decode(errors="replace")
    if done.returncode != code or words not in errors:
        sys.exit(f"bench: exit code {done.returncode} of {command[:8]}\n{errors}")
    return errors


def count_instructions(command: list[str] | Refused) -> int:
    """Counts the processor instructions of a command with valgrind. Load does not affect them."""
    tool = ["valgrind", "--tool=cachegrind", "--cache-sim=no"]
    said = call(command, [*tool, "--cachegrind-out-file=/dev/null"])
    (number,) = re.findall(r"I\s+refs:\s+([\d,]+)", said)
    return int(number.replace(",", ""))


def processor_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def in_turn(
    commands: Mapping[str, list[str] | Refused],
    runs: int,
    pick: Callable[[list[float]], float],
    before: Callable[[str], None] = lambda _: None,
) -> dict[str, Cost]:
    """Runs the commands in turn, so that a slow minute of the machine hits them all, and prints
    their costs. `pick` is `min`, `median` or `mean`. `before` gets the next command's name."""
    # The first round fills the caches.
    for name, command in commands.items():
        before(name)
        call(command)
    elapsed: dict[str, list[float]] = {name: [] for name in commands}
    used: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(runs):
        for name, command in commands.items():
            before(name)
            processor, begin = processor_seconds(), time.perf_counter()
            call(command)
            elapsed[name].append(time.perf_counter() - begin)
            used[name].append(processor_seconds() - processor)
    peaks = {}
    # GNU time measures the memory, since a child of Python begins with the peak memory of Python.
    for name, command in commands.items():
        before(name)
        peaks[name] = int(call(command, ["time", "-f%M"]).split()[-1]) / 1024
    costs = {
        name: Cost(pick(elapsed[name]), pick(used[name]), peaks[name])
        for name in commands
    }
    print(f"\n| {pick.__name__} of {runs} runs | elapsed ms | processor ms | MiB |")
    print("|---|---|---|---|")
    for name, cost in costs.items():
        times = f"{cost.seconds * 1000:,.1f} | {cost.processor_seconds * 1000:,.1f}"
        print(f"| {name} | {times} | {cost.mib:.0f} |", flush=True)
    return costs


def ratio(
    costs: dict[str, Cost],
    one: str,
    other: str,
    sign: Literal["<=", ">="],
    limit: float,
) -> Bound:
    """Returns a bound for the elapsed time of one command, in times that of another."""
    figure = costs[one].seconds / costs[other].seconds
    return Bound(f"{one} / {other}", figure, sign, limit)
