"""Runs programs, and mounts file systems."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

Word = str | Path
Result = subprocess.CompletedProcess[str]

TIMEOUT_SECONDS = 600


class CommandFailed(Exception):
    def __init__(self, result: Result) -> None:
        command = " ".join(map(str, result.args))
        output = (result.stderr + result.stdout).strip()
        super().__init__(f"exit code {result.returncode}: {output} ({command})")


def attempt(*command: Word) -> Result:
    return subprocess.run(
        command,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )


def run(*command: Word) -> str:
    """Returns the output of a command that must succeed."""
    result = attempt(*command)
    if result.returncode != 0:
        raise CommandFailed(result)
    return result.stdout


@contextmanager
def mounted(image: Path, mount_point: Path) -> Iterator[None]:
    mount_point.mkdir(exist_ok=True)
    run("mount", "-o", "loop", image, mount_point)
    try:
        yield
    finally:
        run("umount", mount_point)
