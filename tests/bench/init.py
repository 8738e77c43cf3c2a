"""What an init container does at each start of a pod: a run on a formatted directory."""

import json
import os
import shutil
import tarfile
from collections.abc import Sequence
from pathlib import Path
from statistics import median

import released
from inputs import CLUSTER_ID, KAFKAS_RERUN, ROOT, ZERO, kafkas_format
from timing import Bound, call, in_turn, ratio

WASMTIME = f"{ROOT}/target/runtimes/wasmtime/wasmtime"
FLAGS = ["--kafka-version=4.3.1", "--release-version=4.3", "--ignore-formatted"]
FLAGS += ["--node-id=1", f"--cluster-id={CLUSTER_ID}"]
WINCH = ["-Ccache=n", "-Ccompiler=winch"]
# docs/reference/runtimes.md has these options.
LEAN = ["-Cnative-unwind-info=n", "-Daddress-map=n"]
LEAN += ["-Oopt-level=0,regalloc-algorithm=single-pass"]


def in_crun(bundle: Path, module: Path, flags: Sequence[str] = ()) -> list[str]:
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
            "args": ["/krabka-format.wasm", *FLAGS, *flags, "--log-dir=/data/node"],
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
    return [f"{ROOT}/packaging/run-in-crun", str(bundle)]


def run(binary: str, folder: Path) -> list[Bound]:
    call([f"{ROOT}/scripts/test-tools"])
    call([f"{ROOT}/packaging/dist-wasm", str(folder)])
    return measure(folder, released.init_module()) + with_credentials(binary, folder)


def write_used_node(binary: str, volume: Path) -> None:
    """Formats a node with ten credentials, and gives it the metadata log of a real node."""
    users = (f"SCRAM-SHA-512=[name=user{n},password=example]\n" for n in range(10))
    (volume / "users").write_text("".join(users))
    (volume / "users").chmod(0o600)
    call(
        [binary, *FLAGS, f"--log-dir={volume}/node", f"--add-scram-file={volume}/users"]
    )
    segment = f"__cluster_metadata-0/{ZERO}.log"
    with tarfile.open(ROOT / "tests/data/node-states/base.tar.gz") as archive:
        archive.extract(f"d1/{segment}", volume, filter="data")
    shutil.copytree(volume / "d1", volume / "node", dirs_exist_ok=True)


def with_credentials(binary: str, folder: Path) -> list[Bound]:
    """A rerun on a node that has run must not hash the passwords."""
    (module,) = folder.glob("*-init.wasm")
    with_file = ["--add-scram-file=/data/users"]
    in_container = {
        "crun, ten credentials": in_crun(folder / "ten", module, with_file),
        "crun, none": in_crun(folder / "none", module),
    }
    for bundle in ("ten", "none"):
        write_used_node(binary, folder / bundle / "data")
    volume = folder / "ten/data"
    rerun = [binary, *FLAGS, f"--log-dir={volume}/node"]
    native = {
        "native, ten credentials": [*rerun, f"--add-scram-file={volume}/users"],
        "native, none": rerun,
    }
    costs = in_turn(native, 41, median) | in_turn(in_container, 11, median)
    return [
        ratio(costs, f"{form}, ten credentials", f"{form}, none", "<=", 1.2)
        for form in ("native", "crun")
    ]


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
