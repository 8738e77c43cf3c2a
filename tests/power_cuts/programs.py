"""The programs under test, and the working directory, which is in memory."""

import os
import shutil
from functools import cache
from pathlib import Path

from .commands import Word, run

REPOSITORY = Path(__file__).resolve().parents[2]
WORK = REPOSITORY / "target/power-cuts"
WASMTIME = REPOSITORY / "target/runtimes/wasmtime/wasmtime"

NATIVE = WORK / "krabka-format"
DROP_IN = WORK / "kafka-storage"
MODULE = WORK / "krabka-format-guest.wasm"
COMPONENT = WORK / "krabka-format-init.wasm"


def enter_working_directory(target: Path) -> None:
    """Takes copies of the programs, since another run of cargo may replace the originals."""
    run("mount", "-t", "tmpfs", "tmpfs", WORK)
    os.chdir(WORK)
    os.umask(0o022)
    os.environ["XDG_CACHE_HOME"] = str(WORK)
    shutil.copy(target / "debug" / NATIVE.name, NATIVE)
    shutil.copy(target / "debug" / DROP_IN.name, DROP_IN)
    shutil.copy(target / "guest/wasm32-wasip1/wasm-dev" / MODULE.name, MODULE)
    shutil.copy(target / "wasm32-wasip2/debug" / COMPONENT.name, COMPONENT)


@cache
def precompiled(wasm: Path) -> Path:
    compiled = wasm.with_suffix(".cwasm")
    run(WASMTIME, "compile", "-C", "compiler=winch", wasm, "-o", compiled)
    return compiled


def in_wasmtime(wasm: Path, directories: list[Path]) -> list[Word]:
    preopens = [f"--dir={directory}" for directory in directories]
    options = ["-C", "compiler=winch", "--allow-precompiled", *preopens]
    return [WASMTIME, "run", *options, precompiled(wasm)]
