"""A restore in which each partition loses two of its three replicas. `restore apply` runs against
`--restore-from` of the last release, and `restore collect` against `cksum`."""

import json
import re
import shlex
import shutil
import subprocess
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


def prepare(binary: str, old: str, folder: Path, survivor: Path) -> list[str]:
    """Plans with both programs, and returns the first command of the old one. Node 0 stays."""
    source, reports, kit = folder / "source", folder / "reports", folder / "kit"
    reports.mkdir()
    for node in reversed(NODES[::3]):
        shutil.rmtree(survivor, ignore_errors=True)
        log = "__cluster_metadata-0"
        shutil.copytree(source / log, survivor / log)
        write_broker(survivor, node, PARTITIONS, has_records=False)
        ask = [old, "quorum", "--json", "--log-dir", str(survivor)]
        (reports / f"{node}.json").write_bytes(subprocess.check_output(ask))
        call([binary, "restore", "collect", str(kit), str(survivor)])
    cost = call([binary, "restore", "plan", str(kit)], ["time", "-f%e s, %M KiB"])
    print(f"The plan takes {cost.strip()}.")
    answer = subprocess.check_output([old, "quorum", "--json", *reports.iterdir()])
    steps = json.loads(answer)["recovery"]["steps"]
    command = next(str(step["command"]) for step in steps if step["command"])
    values = {"FROM": source, "REPORTS": reports, "DIR": folder / "new"}
    command = re.sub(r"\$\{(\w+):.*?\}", lambda it: str(values[it[1]]), command)
    return shlex.split(command)[1:]


def applying(binary: str, folder: Path, memory: Path, big_log: BigLog) -> list[Bound]:
    old, survivor = released.binary(), memory / "survivor"
    write_source(folder / "source", big_log, PARTITIONS)
    flags = prepare(binary, old, folder, survivor)
    apply = [binary, "restore", "apply", str(folder / "kit"), "--node-id"]
    commands = {
        "the last release": [old, *flags],
        "--restore-from": [binary, *flags],
        "apply, lost node": [*apply, "1", str(folder / "new")],
        "apply, survivor": [*apply, "0", str(survivor)],
    }

    def begin_anew(_: str) -> None:
        shutil.rmtree(folder / "new", ignore_errors=True)
        if (survivor / ASIDE).exists():
            call([*commands["apply, survivor"], "--undo"])
            shutil.rmtree(survivor / ASIDE)
        for receipt in folder.glob("kit/receipt-*"):
            receipt.unlink()
        time.sleep(PAUSE_SECONDS)

    costs = in_turn(commands, 3, min, begin_anew)
    shutil.rmtree(survivor)
    bounds = []
    for name in list(commands)[1:]:
        memory_ratio = costs[name].mib / costs["the last release"].mib
        bounds.append(ratio(costs, name, "the last release", "<=", 1.25))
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
