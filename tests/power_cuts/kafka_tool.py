"""Apache Kafka's own formatter, for comparison.

It does not promise what the invariants do. A state therefore counts against it only if the node
cannot start after the tool's own rerun. `doctor` decides that. A real node confirms the first
verdict of each kind, so the test also shows that the node can start here at all.
"""

import json
import subprocess
import time
from collections.abc import Sequence

from .commands import TIMEOUT_SECONDS, Result, Word, attempt, run
from .files import Files
from .node import CONFIGURATION, DATA_DIRECTORY, KAFKA_VERSION, STORAGE_ARGUMENTS
from .programs import NATIVE, REPOSITORY, WORK
from .workload import Workload

JARS = REPOSITORY / "target/kafka" / KAFKA_VERSION
# The options only make a start cheaper.
JAVA = [
    "java",
    "-Xmx512m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    f"-XX:SharedArchiveFile={JARS}/classes.jsa",
    f"--class-path={JARS}/*",
]
FORMAT = [*JAVA, "kafka.tools.StorageTool", *STORAGE_ARGUMENTS]
SERVER_LOG = WORK / "server.log"


class KafkaTool(Workload):
    def __init__(self) -> None:
        self.confirmed_verdicts: set[str] = set()

    def prepare(self) -> None:
        DATA_DIRECTORY.mkdir()

    def start(self, wrapper: Sequence[Word]) -> Result:
        return attempt(*wrapper, *FORMAT)

    def rerun(self) -> None:
        # Even a failed rerun does not count if the node starts.
        attempt(*FORMAT, "--ignore-formatted")

    def judge_crash(self, recovered: Files, final: Files) -> list[str]:
        return []

    def judge_durability(self, recovered: Files, final: Files) -> list[str]:
        return []

    def judge_rerun(self, recovered: Files, final: Files) -> list[str]:
        self.rerun()
        output = attempt(NATIVE, "doctor", "--json", "-c", CONFIGURATION).stdout
        diagnosis = json.loads(output)
        verdict = diagnosis["verdict"]
        if verdict not in self.confirmed_verdicts:
            confirm_with_node(verdict)
            self.confirmed_verdicts.add(verdict)
        if verdict != "fails":
            return []
        return [f"the node cannot start: {diagnosis['findings'][0]['code']}"]


def confirm_with_node(verdict: str) -> None:
    has_started = node_starts()
    log = SERVER_LOG.read_text()
    if has_started == (verdict == "fails"):
        raise RuntimeError(f"a real node contradicts the verdict '{verdict}':\n{log}")
    if has_started:
        print(f"    doctor says '{verdict}', and a real node starts")
    else:
        cause = next(line for line in log.splitlines() if "Exception" in line)
        print(f"    doctor says '{verdict}', and a real node exits: {cause}")


def node_starts() -> bool:
    run("ip", "link", "set", "lo", "up")
    with SERVER_LOG.open("w") as log:
        node = subprocess.Popen(
            [*JAVA, "kafka.Kafka", CONFIGURATION], stdout=log, stderr=log
        )
    deadline = time.monotonic() + TIMEOUT_SECONDS
    try:
        while node.poll() is None:
            if "Kafka Server started" in SERVER_LOG.read_text():
                return True
            if time.monotonic() > deadline:
                raise TimeoutError(f"the node hangs:\n{SERVER_LOG.read_text()}")
            time.sleep(0.2)
        return False
    finally:
        node.kill()
        node.wait()
