"""A restore in which each partition loses two of its three replicas. `restore apply` runs against
that of the last release, and `restore collect` against `cksum`."""

import json
import shutil
import tempfile
import time
from pathlib import Path

import released
from doctor import broker, fill
from inputs import BROKERS, BigLog, write_broker
from timing import Bound, call, in_turn, ratio

# Here, each broker is a voter too.
NODES = range(BROKERS)
# A virtual machine gives freed memory back to its host after two seconds, and is slow to get it again.
# The pause keeps a command from profiting from the memory that the last one has just freed.
PAUSE_SECONDS = 5
PARTITIONS = 1_000_000
ASIDE = "__cluster_metadata-999"


def write_source(source: Path, big_log: BigLog, partitions: int) -> None:
    log = big_log.write(source, partitions).parent
    marker = "version=1\nnode.id=0\ncluster.id=gTBb85_WRXu6oQgq-brTQw\n"
    (source / "meta.properties").write_text(marker)
    election = {"clusterId": "", "leaderId": 0, "leaderEpoch": 1, "votedId": -1}
    voters = [{"voterId": node} for node in NODES]
    rest = {"appliedOffset": 0, "currentVoters": voters, "data_version": 0}
    (log / "quorum-state").write_text(json.dumps(election | rest))


def plan(binary: str, kit: Path, source: Path, survivor: Path) -> str:
    """Collects and plans, and returns the cost of the plan. The disk of node 0 stays."""
    for node in reversed(NODES[::3]):
        shutil.rmtree(survivor, ignore_errors=True)
        log = "__cluster_metadata-0"
        shutil.copytree(source / log, survivor / log)
        write_broker(survivor, node, PARTITIONS, has_records=False)
        call([binary, "restore", "collect", str(kit), str(survivor)])
    return call([binary, "restore", "plan", str(kit)], ["time", "-f%e s, %M KiB"])


def applying(binary: str, folder: Path, memory: Path, big_log: BigLog) -> list[Bound]:
    source, new = folder / "source", folder / "new"
    write_source(source, big_log, PARTITIONS)
    commands = {}
    for name, program in {"apply": binary, "last release": released.binary()}.items():
        kit, survivor = folder / f"kit of {name}", memory / f"survivor of {name}"
        print(f"{name}: the plan takes {plan(program, kit, source, survivor).strip()}.")
        apply = [program, "restore", "apply", str(kit), "--node-id"]
        commands[f"{name}, lost node"] = [*apply, "1", str(new)]
        commands[f"{name}, survivor"] = [*apply, "0", str(survivor)]

    def begin_anew(name: str) -> None:
        aside = Path(commands[name][-1], ASIDE)
        shutil.rmtree(new, ignore_errors=True)
        if aside.exists():
            call([*commands[name], "--undo"])
            shutil.rmtree(aside)
        for receipt in folder.glob("kit*/receipt-*"):
            receipt.unlink()
        time.sleep(PAUSE_SECONDS)

    costs = in_turn(commands, 3, min, begin_anew)
    for survivor in memory.iterdir():
        shutil.rmtree(survivor)
    bounds = []
    for node in ("lost node", "survivor"):
        name, baseline = f"apply, {node}", f"last release, {node}"
        memory_ratio = costs[name].mib / costs[baseline].mib
        bounds.append(ratio(costs, name, baseline, "<=", 1.25))
        bounds.append(Bound(f"its memory ({name})", memory_ratio, "<=", 1.25))
    return bounds


def collecting(binary: str, memory: Path, big_log: BigLog) -> list[Bound]:
    node, kit = broker(memory / "broker", big_log, 1_000), memory / "kit"
    fill(Path(node, "orders-0-0"))
    commands = {
        "collect": [binary, "restore", "collect", str(kit), node],
        "cksum": ["find", node, "-type", "f", "-exec", "cksum", "{}", "+"],
    }
    costs = in_turn(commands, 5, min, lambda _: shutil.rmtree(kit, ignore_errors=True))
    return [ratio(costs, "collect", "cksum", "<=", 1.5)]


def run(binary: str, folder: Path) -> list[Bound]:
    big_log = BigLog(folder)
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        bounds = applying(binary, folder, Path(memory), big_log)
        return bounds + collecting(binary, Path(memory), big_log)
