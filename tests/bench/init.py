"""What an init container does at each start of a pod: a run on a formatted directory."""

import json
import os
import shutil
from pathlib import Path
from statistics import median

import released
from inputs import CLUSTER_ID, KAFKAS_RERUN, ROOT, kafkas_format
from timing import Bound, call, in_turn, ratio

WASMTIME = f"{ROOT}/target/runtimes/wasmtime/wasmtime"
FLAGS = ["--kafka-layout", "--release-version=4.3", "--ignore-formatted"]
FLAGS += ["--node-id=1", f"--cluster-id={CLUSTER_ID}"]
WINCH = ["-Ccache=n", "-Ccompiler=winch"]
# docs/reference/runtimes.md has these options.
LEAN = ["-Cnative-unwind-info=n", "-Daddress-map=n"]
LEAN += ["-Oopt-level=0,regalloc-algorithm=single-pass"]


def in_crun(bundle: Path, module: Path) -> list[str]:
    """Returns the command that runs the init image's one file, with a volume in the bundle."""
    for name in ("root", "data"):
        (bundle / name).mkdir(parents=True)
    shutil.copy(module, bundle / "root/krabka-format.wasm")
    volume = {"destination": "/data", "type": "bind", "source": "data"}
    config = {
        "ociVersion": "1.0.2",
        "annotations": {"module.wasm.image/variant": "compat-smart"},
        "root": {"path": "root", "readonly": True},
        "process": {
            "args": ["/krabka-format.wasm", *FLAGS, "--log-dir=/data/node"],
            "env": ["KRABKA_FORMAT_TRAP=1"],
            "cwd": "/",
            "user": {"uid": 0, "gid": 0},
        },
        "mounts": [
            {"destination": "/proc", "type": "proc", "source": "proc"},
            {"destination": "/dev", "type": "tmpfs", "source": "tmpfs"},
            volume | {"options": ["bind", "rw"]},
        ],
        "linux": {"namespaces": [{"type": "mount"}, {"type": "pid"}]},
    }
    (bundle / "config.json").write_text(json.dumps(config))
    return [f"{ROOT}/packaging/crun", str(bundle)]


def run(_binary: str, folder: Path) -> list[Bound]:
    call([f"{ROOT}/scripts/test-tools"])
    call([f"{ROOT}/packaging/dist-wasm", str(folder)])
    return measure(folder, released.init_module())


def measure(folder: Path, old_module: Path) -> list[Bound]:
    """`folder` has the WASI programs."""
    node, compiled = folder / "node", f"{folder}/init.cwasm"
    (module,) = folder.glob("*-init.wasm")
    (init,) = map(str, folder.glob("*-init-component.wasm"))
    (whole,) = map(str, folder.glob("*[0-9]-component.wasm"))
    target = f"--target={os.uname().machine}-unknown-linux-gnu"
    call([WASMTIME, "compile", target, init, "-o", compiled])
    ours = {
        "compiled before": ["--allow-precompiled", compiled],
        "Winch, with less metadata": [*WINCH, *LEAN, init],
        "Winch": [*WINCH, init],
        "default compiler": ["-Ccache=n", init],
        "whole component, default compiler": ["-Ccache=n", whole],
    }
    # Kafka's tool formats the directory in the first round.
    commands = {KAFKAS_RERUN: [*kafkas_format(node), "-g"]}
    for name, program in ours.items():
        start = [WASMTIME, "run", "--dir", str(folder), *program]
        commands[name] = [*start, *FLAGS, f"--log-dir={node}"]
    commands["crun"] = in_crun(folder / "now", module)
    commands["crun, latest release"] = in_crun(folder / "then", old_module)
    costs = in_turn(commands, 11, median)
    cold = [name for name in ours if "default" not in name]
    return [
        ratio(costs, KAFKAS_RERUN, "compiled before", ">=", 8),
        *(Bound(f"MiB, {name}", costs[name].mib, "<=", 64) for name in cold),
        *released.no_worse(costs, "crun", "crun, latest release"),
    ]
