"""What an init container does at each start of a pod: a run on a formatted directory, in wasmtime."""

import os
from pathlib import Path
from statistics import median

from inputs import CLUSTER_ID, KAFKAS_RERUN, ROOT, kafkas_format
from timing import Aim, call, in_turn

WASMTIME = f"{ROOT}/target/runtimes/venv/wasmtime"


def run(_binary: str, folder: Path) -> list[Aim]:
    call([f"{ROOT}/scripts/test-tools"])
    call([f"{ROOT}/packaging/dist-wasm", str(folder)])
    os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
    node, compiled = folder / "node", f"{folder}/init.cwasm"
    (init,) = map(str, folder.glob("*-init.wasm"))
    (component,) = map(str, folder.glob("*-component.wasm"))
    call([WASMTIME, "compile", init, "-o", compiled])
    flags = ["--kafka-layout", "--release-version=4.3", "--ignore-formatted"]
    flags += ["--node-id=1", f"--cluster-id={CLUSTER_ID}", f"--log-dir={node}"]
    ours = {
        "init .wasm, compiled before": ["--allow-precompiled", compiled],
        "init .wasm, from wasmtime's cache": [init],
        "component, from wasmtime's cache": [component],
        "init .wasm, compiled at each start": ["-Ccache=n", init],
    }
    # Kafka's tool formats the directory in the first round.
    commands = {KAFKAS_RERUN: [*kafkas_format(node), "-g"]}
    for name, program in ours.items():
        commands[name] = [WASMTIME, "run", "--dir", str(folder), *program, *flags]
    in_turn(commands, 7, median)
    del os.environ["XDG_CACHE_HOME"]
    return []
