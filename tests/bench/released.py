"""The programs of the latest release, to be timed in the same run as the present ones."""

import re
import subprocess
from functools import cache
from pathlib import Path

from inputs import ROOT
from timing import Bound, Cost, ratio

# On a shared machine, the best times of one program differ by up to a fifth.
MOST_TIME = 1.25
MOST_MEMORY = 1.1
# Memory is counted in pages, and a larger program touches some more.
SLACK_MIB = 4


@cache
def tree() -> Path:
    makefile = (ROOT / "Makefile").read_text()
    (commit,) = re.findall(r"^RELEASED := (\w+)$", makefile, re.MULTILINE)
    folder = ROOT / "target/released" / str(commit)
    folder.mkdir(parents=True, exist_ok=True)
    archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
    subprocess.run(["tar", "-x"], input=archive, cwd=folder, check=True)
    return folder


def binary() -> str:
    """Builds it as `make build` does. The sandbox counts, since a larger program starts later."""
    build = ["cargo", "build", "--release", "--locked", "--workspace"]
    build += ["--bin", "krabka-format", "--target-dir", "target"]
    subprocess.run(build, cwd=tree(), check=True)
    return str(tree() / "target/release/krabka-format")


def init_module() -> Path:
    folder = tree() / "target/wasm"
    if not any(folder.glob("*-component.wasm")):
        subprocess.run([tree() / "packaging/dist-wasm", folder], check=True)
    (module,) = folder.glob("*-init.wasm")
    return module


def no_worse(
    costs: dict[str, Cost], now: str, then: str, most_time: float = MOST_TIME
) -> list[Bound]:
    """Returns the bounds of a command, from the cost of the same one in the latest release."""
    most_mib = round(costs[then].mib * MOST_MEMORY + SLACK_MIB)
    return [
        ratio(costs, now, then, "<=", most_time),
        Bound(f"MiB of {now}", costs[now].mib, "<=", most_mib),
    ]
