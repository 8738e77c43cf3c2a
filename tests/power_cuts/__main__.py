"""Runs the chosen trials, and prints a line for each. `run` starts this in namespaces of its own."""

import os
import sys
import time
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from . import crash_states
from .disks import FILE_SYSTEMS
from .judge import Judge
from .node import write_configuration
from .programs import enter_working_directory
from .recording import count_syncs, record
from .trials import TRIALS, Role, Trial

SEED = os.environ.get("SEED") or "1"


@dataclass
class Tally:
    states: int = 0
    # One description for each failed state.
    failures: list[str] = field(default_factory=list)

    def satisfies(self, role: Role) -> bool:
        match role:
            case Role.PRODUCT:
                return not self.failures
            case Role.CONTROL:
                return bool(self.failures)
            case Role.COMPARISON:
                return True


def kill_points(trial: Trial, file_system: str) -> list[int | None]:
    if trial.kills is None:
        return [None]
    syncs = count_syncs(file_system, trial.workload)
    if syncs == 0:
        raise RuntimeError("the run has no sync at which to kill it")
    return list(range(1, syncs + 1)[trial.kills])


def explore(trial: Trial, file_system: str, random: Random) -> Tally:
    tally = Tally()
    for kill_at in kill_points(trial, file_system):
        recording = record(file_system, trial.workload, kill_at)
        judge = Judge(trial.workload, recording.final)
        kill = "" if kill_at is None else f"killed at sync {kill_at}, "
        for state in crash_states.sample(recording, trial.states_per_recording, random):
            tally.states += 1
            if faults := judge.faults(state):
                tally.failures.append(f"{kill}{state.description}: {faults[0]}")
    return tally


def passes(name: str, file_system: str) -> bool:
    trial = TRIALS[name]
    start = time.monotonic()
    tally = explore(trial, file_system, Random(f"{SEED} {name} {file_system}"))
    has_passed = tally.satisfies(trial.role)
    print(
        f"{'ok' if has_passed else 'FAILED':6} {name} on {file_system}: "
        f"{len(tally.failures)} of {tally.states} states failed ({trial.role.value}), "
        f"{time.monotonic() - start:.0f} s"
    )
    for failure in tally.failures[:1] if has_passed else tally.failures:
        print(f"    {failure}")
    return has_passed


def chosen(variable: str, known: Collection[str]) -> list[str]:
    names = os.environ.get(variable, "").split() or list(known)
    if not set(names) <= set(known):
        sys.exit(f"{variable} takes: {' '.join(known)}")
    return names


def main() -> int:
    if os.getpid() != 1:
        sys.exit("start tests/power_cuts/run, which keeps the mounts private")
    file_systems = chosen("FILE_SYSTEM", FILE_SYSTEMS)
    pairs = [
        (name, file_system)
        for name in chosen("WORKLOAD", TRIALS)
        for file_system in TRIALS[name].file_systems
        if file_system in file_systems
    ]
    if not pairs:
        sys.exit("no chosen WORKLOAD runs on a chosen FILE_SYSTEM")
    enter_working_directory(Path(sys.argv[1]))
    write_configuration()
    print(f"Each trial judges a sample of its crash states, chosen with SEED={SEED}.")
    start = time.monotonic()
    passed = sum(passes(name, file_system) for name, file_system in pairs)
    total = sum(len(trial.file_systems) for trial in TRIALS.values())
    print(
        f"test-power-cuts: {passed} trials passed, {len(pairs) - passed} failed and "
        f"{total - len(pairs)} were not chosen, in {time.monotonic() - start:.0f} s"
    )
    return 0 if passed == len(pairs) else 1


if __name__ == "__main__":
    sys.exit(main())
