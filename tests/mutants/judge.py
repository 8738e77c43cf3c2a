"""Builds the tests of the planted copy, and finds the mutants that they kill."""

import json
import os
import resource
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from plant import HERE

# switch.rs has the same values.
INTACT, DISABLED, WATCHED, REACHED = b".x?!"
# Some tests run the program as another user, who may not be able to enter the repository.
SWITCHES = Path(f"/tmp/krabka-format-switches-{os.getuid()}")
# The suites of these packages need a JVM or the guest, or take minutes to build.
LEFT_OUT = ["krabka-format-consumer", "krabka-format-kafka-tests"]
# A mutant may loop, wait or allocate without end. Each counts as a kill. A loop is found by its CPU
# time, so that a busy machine causes no false kill.
SLOWDOWN_LIMIT = 4
SPARE_CPU_SECONDS = 5
MAX_WAIT_SECONDS = 60
MAX_MEMORY = 4 << 30
MAX_BASELINE_SECONDS = 900


@dataclass(frozen=True)
class Test:
    suite: str
    case: str
    program: str
    directory: Path

    def name(self) -> str:
        return f"{self.suite}::{self.case}"


@dataclass(frozen=True)
class Run:
    has_passed: bool
    seconds: float
    reached: frozenset[int]


class Judge:
    """Runs single tests with some mutants switched on."""

    def __init__(self, copy: Path, switch_count: int) -> None:
        self.copy = copy
        self.switch_count = switch_count
        self.environment = {
            name: value for name, value in os.environ.items() if name != "CI"
        } | {
            "CARGO_INCREMENTAL": "1",
            "CARGO_TARGET_DIR": str(copy / "target"),
            "INSTA_UPDATE": "no",
            "INSTA_WORKSPACE_ROOT": str(copy),
            "KRABKA_FORMAT_FORMS": "native",
            "KRABKA_FORMAT_SKIP_GUEST": "1",
            "KRABKA_FORMAT_SWITCHES": str(SWITCHES),
            "PATH": f"{copy}/target/runtimes/bin:{os.environ['PATH']}",
            "RUST_BACKTRACE": "0",
            "RUSTC_WORKSPACE_WRAPPER": str(HERE / "unstable-rustc"),
        }
        SWITCHES.mkdir(exist_ok=True)
        if SWITCHES.is_symlink() or SWITCHES.stat().st_uid != os.getuid():
            sys.exit(f"mutants: {SWITCHES} belongs to another user")
        SWITCHES.chmod(0o755)

    def build(self) -> list[Test]:
        """Builds the programs and the suites, and lists the tests that are not ignored."""
        shared = ["--locked", "--workspace", "--profile", "test"]
        shared += [f"--exclude={package}" for package in LEFT_OUT]
        self.output(
            ["cargo", "build", *shared, "--bin=krabka-format", "--bin=kafka-storage"]
        )
        messages = "--message-format=json-render-diagnostics"
        lines = self.output(["cargo", "test", *shared, "--tests", "--no-run", messages])
        tests = []
        for artifact in map(json.loads, lines):
            program = artifact.get("executable")
            if not program or not artifact["profile"]["test"]:
                continue
            directory = Path(artifact["manifest_path"]).parent
            ignored = self.cases(program, "--ignored")
            for case in sorted(self.cases(program) - ignored):
                tests.append(Test(artifact["target"]["name"], case, program, directory))
        return tests

    def cases(self, program: str, *options: str) -> set[str]:
        lines = self.output([program, "--list", *options])
        return {
            line.removesuffix(": test") for line in lines if line.endswith(": test")
        }

    def output(self, command: list[str]) -> list[str]:
        text = subprocess.check_output(
            command, cwd=self.copy, env=self.environment, text=True
        )
        return text.splitlines()

    def run(self, test: Test, switches: list[int], state: int, cpu_seconds: int) -> Run:
        """Runs a test in its own session, with these switches in this state."""
        states = bytearray([INTACT] * self.switch_count)
        for switch in switches:
            states[switch] = state
        # The shell waits until the file for its session exists.
        command = [
            "sh",
            "-c",
            'read -r _; exec "$@"',
            "sh",
            test.program,
            "--exact",
            test.case,
        ]
        process = subprocess.Popen(
            command,
            cwd=test.directory,
            env=self.environment,
            start_new_session=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        resource.prlimit(process.pid, resource.RLIMIT_DATA, (MAX_MEMORY, MAX_MEMORY))
        resource.prlimit(process.pid, resource.RLIMIT_CPU, (cpu_seconds, cpu_seconds))
        file = SWITCHES / str(process.pid)
        file.write_bytes(states)
        file.chmod(0o666)
        start = time.monotonic()
        with suppress(subprocess.TimeoutExpired):
            process.communicate(b"\n", timeout=cpu_seconds + MAX_WAIT_SECONDS)
        has_passed = process.returncode == 0
        seconds = time.monotonic() - start
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        states = bytearray(file.read_bytes())
        file.unlink()
        reached = frozenset(switch for switch in switches if states[switch] == REACHED)
        return Run(has_passed, seconds, reached)

    def watch(self, tests: list[Test], switches: list[int]) -> dict[Test, Run]:
        """Runs each test on the original code, and records which mutants the test reaches."""

        def watch_one(test: Test) -> Run:
            return self.run(test, switches, WATCHED, MAX_BASELINE_SECONDS)

        with ThreadPoolExecutor(os.cpu_count()) as pool:
            return dict(zip(tests, pool.map(watch_one, tests), strict=True))

    def kill(
        self, baselines: dict[Test, Run], on_kill: Callable[[int, Test], None]
    ) -> None:
        """Tries the fastest tests first, each on all the surviving mutants that it reaches."""
        killed: set[int] = set()

        def bisect(test: Test, suspects: list[int], is_failure_known: bool) -> bool:
            """Returns whether the test fails with all the suspects."""
            suspects = [switch for switch in suspects if switch not in killed]
            limit = int(SLOWDOWN_LIMIT * baselines[test].seconds) + SPARE_CPU_SECONDS
            if not suspects:
                return False
            # Only a failure with one mutant alone counts as a kill.
            needs_run = len(suspects) == 1 or not is_failure_known
            if needs_run and self.run(test, suspects, DISABLED, limit).has_passed:
                return False
            if len(suspects) == 1:
                killed.add(suspects[0])
                on_kill(suspects[0], test)
                return True
            middle = len(suspects) // 2
            has_first_half_failed = bisect(test, suspects[:middle], False)
            bisect(test, suspects[middle:], not has_first_half_failed)
            return True

        def try_test(test: Test) -> bool:
            return bisect(test, sorted(baselines[test].reached), False)

        passing = [test for test, baseline in baselines.items() if baseline.has_passed]
        passing.sort(key=lambda test: baselines[test].seconds)
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            list(pool.map(try_test, passing))
