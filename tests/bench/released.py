"""The program of the latest release, to be timed in the same run as the present one."""

import re
import subprocess

from inputs import ROOT


def binary() -> str:
    """Builds it without the sandbox, which no timed command uses."""
    makefile = (ROOT / "Makefile").read_text()
    (commit,) = re.findall(r"^RELEASED := (\w+)$", makefile, re.MULTILINE)
    tree = ROOT / "target/released" / commit
    tree.mkdir(parents=True, exist_ok=True)
    archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
    subprocess.run(["tar", "-x"], input=archive, cwd=tree, check=True)
    build = ["cargo", "build", "--release", "--locked", "--no-default-features"]
    build += ["--bin", "krabka-format", "--target-dir", "target"]
    subprocess.run(build, cwd=tree, check=True)
    return str(tree / "target/release/krabka-format")
