"""`--restore-from` on logs of which each partition loses two of its three replicas, against
`dump --state` and a synced copy. The run is that of a plan, with the answers of ten brokers."""

import json
import shlex
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from inputs import BROKERS, BigLog, write_broker
from timing import Aim, Cost, in_turn

# Here, each broker is a voter too.
NODES = range(BROKERS)
# A virtual machine gives freed memory back to its host after two seconds, and is slow to get it again.
# The pause keeps a command from profiting from the memory that the last one has just freed.
PAUSE_SECONDS = 5


def write_source(source: Path, big_log: BigLog, partitions: int) -> None:
    log = big_log.write(source, partitions).parent
    marker = "version=1\nnode.id=0\ncluster.id=gTBb85_WRXu6oQgq-brTQw\n"
    (source / "meta.properties").write_text(marker)
    election = {"clusterId": "", "leaderId": 0, "leaderEpoch": 1, "votedId": -1}
    voters = [{"voterId": node} for node in NODES]
    rest = {"appliedOffset": 0, "currentVoters": voters, "data_version": 0}
    (log / "quorum-state").write_text(json.dumps(election | rest))


def plan(program: str, source: Path, reports: Path, partitions: int) -> str:
    """Asks each survivor, one at a time, and returns the first command of the plan."""
    reports.mkdir()
    for node in NODES[::3]:
        with tempfile.TemporaryDirectory(dir="/dev/shm") as name:
            log = "__cluster_metadata-0"
            shutil.copytree(source / log, Path(name, log))
            write_broker(Path(name), node, partitions, has_records=False)
            ask = [program, "quorum", "--json", "--log-dir", name]
            (reports / f"{node}.json").write_bytes(subprocess.check_output(ask))
    sizes = [path.stat().st_size for path in reports.iterdir()]
    print(f"{partitions:,} partitions: an answer has {max(sizes) / 2**20:.1f} MiB")
    answer = subprocess.check_output([program, "quorum", "--json", *reports.iterdir()])
    steps = json.loads(answer)["recovery"]["steps"]
    return next(str(step["command"]) for step in steps if step["command"])


def measure(
    program: str, folder: Path, big_log: BigLog, partitions: int
) -> dict[str, Cost]:
    source, new = folder / str(partitions), folder / "new"
    write_source(source, big_log, partitions)
    reports = folder / f"reports-{partitions}"
    command = plan(program, source, reports, partitions)
    for name, path in {"FROM": source, "REPORTS": reports, "DIR": new}.items():
        command = command.replace(f"${{{name}:?}}", str(path))
    copy = 'cp -r --reflink=never "$0" "$1" && sync "$1"/*/*'
    commands = {
        "restore": [program, *shlex.split(command)[1:]],
        "state": [program, "dump", "--state", str(source)],
        "copy": ["sh", "-c", copy, str(source), str(new)],
    }

    def begin_anew(_: str) -> None:
        shutil.rmtree(new, ignore_errors=True)
        time.sleep(PAUSE_SECONDS)

    return in_turn(commands, 3, min, begin_anew)


def run(binary: str, folder: Path) -> list[Aim]:
    big_log = BigLog(folder)
    small = measure(binary, folder, big_log, 100_000)
    large = measure(binary, folder, big_log, 1_000_000)
    restore, state = large["restore"], large["state"]
    both = state.seconds + large["copy"].seconds
    growth = restore.seconds / small["restore"].seconds
    return [
        Aim("time, against state and copy", restore.seconds / both, "<=", 2.5),
        Aim("memory, against state", restore.mib / state.mib, "<=", 2),
        Aim("time, against a tenth", growth, "<=", 12),
    ]
