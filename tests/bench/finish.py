"""`finish.sh` on a real node with 300 topics, 3,000 partitions and 200 groups, against
`kafka-topics --describe`. The binary only prepares the kit, so a debug build will do."""

import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from inputs import CLUSTER_ID, JARS, ROOT
from timing import Bound, call, in_turn, processor_seconds

START_SECONDS = 600
PROPERTIES = """process.roles=broker,controller
node.id=1
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://{server},CONTROLLER://{controller}
controller.quorum.voters=1@{controller}
log.dirs={disk}
log.index.size.max.bytes=4096
offsets.topic.replication.factor=1
"""
# Notes the arguments of each JVM.
JAVA = """#!/bin/sh
echo "$*" >>"$JAVA_HOME/starts"
exec java "$@"
"""
SUSPENDED = re.compile(r"retention\.ms=\d{19}")


def write_properties(config: Path, disk: str) -> str:
    """Returns the address for clients."""
    with socket.socket() as first, socket.socket() as second:
        first.bind(("127.0.0.1", 0))
        second.bind(("127.0.0.1", 0))
        server = f"127.0.0.1:{first.getsockname()[1]}"
        controller = f"127.0.0.1:{second.getsockname()[1]}"
    config.write_text(
        PROPERTIES.format(server=server, controller=controller, disk=disk)
    )
    return server


@contextmanager
def running(config: Path) -> Iterator[None]:
    log = config.with_suffix(".log")
    command = ["java", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-cp", JARS, "kafka.Kafka"]
    with log.open("wb") as output:
        node = subprocess.Popen([*command, config], stdout=output, stderr=output)
    try:
        deadline = time.monotonic() + START_SECONDS
        while "Kafka Server started" not in log.read_text():
            if node.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"bench: the node does not start\n{log.read_text()[-4000:]}")
            time.sleep(1)
        yield
    finally:
        node.kill()
        node.wait()


def install_launcher(folder: Path) -> list[str]:
    """Returns the prefix of a command that uses the launcher."""
    programs = folder / "bin"
    programs.mkdir()
    (programs / "kafka-run-class.sh").symlink_to(
        ROOT / "tests/kafka/kafka-run-class.sh"
    )
    (programs / "java").write_text(JAVA)
    (programs / "java").chmod(0o755)
    return [
        "env",
        f"KAFKA_HOME={folder}",
        f"JAVA_HOME={folder}",
        f"STAND_IN_JARS={JARS}",
    ]


def expect_suspended_topics(describe: list[str], expected: int) -> None:
    lines = subprocess.check_output(describe, text=True).splitlines()
    found = sum(1 for line in lines if SUSPENDED.search(line))
    if found != expected:
        sys.exit(f"bench: {found} topics are suspended, not {expected}")


def measure(folder: Path, server: str) -> list[Bound]:
    prefix = install_launcher(folder)
    describe = [*prefix, f"{folder}/bin/kafka-run-class.sh"]
    describe += ["org.apache.kafka.tools.TopicCommand", "--describe"]
    describe += ["--bootstrap-server", server]
    expect_suspended_topics(describe, 300)
    (baseline,) = in_turn({"kafka-topics --describe": describe}, 3, median).values()

    # Only the first run has work to do, so it cannot be repeated.
    finish = [*prefix, "sh", f"{folder}/kit/finish.sh", "--release-all"]
    finish.append("--accept-lost-offsets")
    (folder / "starts").unlink()
    before = processor_seconds()
    cost = call([*finish, "--bootstrap-server", server], ["time", "-f%e s, %M KiB"])
    used = processor_seconds() - before
    starts = (folder / "starts").read_text()
    print(f"\nfinish.sh takes {used:.1f} processor seconds: {cost.splitlines()[-1]}.")

    expect_suspended_topics(describe, 0)
    heap = max(int(mib) for mib in re.findall(r"-Xmx(\d+)m", starts))
    times = used / baseline.processor_seconds
    return [
        Bound("JVMs", len(starts.splitlines()), "<=", 1),
        Bound("MiB of heap", heap, "<=", 256),
        Bound("processor time, finish.sh / kafka-topics", times, "<=", 10),
    ]


def run(binary: str, folder: Path) -> list[Bound]:
    config = folder / "server.properties"
    kit = str(folder / "kit")
    java = ["java", "-cp", JARS]
    groups = [*java, f"{ROOT}/tests/kafka/java/ManyGroups.java"]
    with tempfile.TemporaryDirectory(dir="/dev/shm") as disk:
        server = write_properties(config, disk)
        node = ["-c", str(config)]
        call([*java, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, *node])
        with running(config):
            call([*groups, "fill", server])
        call([binary, "restore", "collect", kit, *node])
        call([binary, "restore", "plan", kit, "--from-backups"])
        call([binary, "restore", "apply", kit, *node])
        with running(config):
            bounds = measure(folder, server)
            call([*groups, "check", server])
    return bounds
