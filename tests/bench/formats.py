"""Formats, and dumps of a log with every kind of record."""

import shlex
import shutil
from pathlib import Path
from statistics import median

from inputs import (
    CLUSTER_ID,
    KAFKA,
    KAFKAS_DUMP,
    KAFKAS_RERUN,
    KAFKAS_STORAGE_TOOL,
    ROOT,
    ZERO,
    long_log,
)
from timing import Bound, in_turn

# The settings of Kafka's stock config/server.properties that a format reads or checks.
STOCK_PROPERTIES = """process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.dirs={node}
"""


def readme_arguments(program: str, config: Path) -> list[str]:
    """Returns the arguments of the README's line that begins with this text."""
    lines = (ROOT / "README.md").read_text().splitlines()
    (line,) = (line for line in lines if line.startswith(f"{program} "))
    values = {"$CLUSTER_ID": CLUSTER_ID, "server.properties": str(config)}
    return [values.get(word, word) for word in shlex.split(line.removeprefix(program))]


def print_sizes(binary: str) -> None:
    """Prints the size of the program, and of the jars that Kafka's tool needs."""
    jars = (ROOT / "target/kafka" / KAFKA).glob("*.jar")
    sizes = {
        "krabka-format": Path(binary).stat().st_size,
        "Kafka's jars": sum(jar.stat().st_size for jar in jars),
    }
    print("\n| files | MB |\n|---|---|")
    for name, size in sizes.items():
        print(f"| {name} | {size / 1e6:.1f} |")


def run(binary: str, folder: Path) -> list[Bound]:
    node, users, log = folder / "node", folder / "users", folder / f"{ZERO}.log"
    config = folder / "server.properties"
    config.write_text(STOCK_PROPERTIES.format(node=node))
    drop_in = [binary, *readme_arguments("+krabka-format", config)]
    kafkas = [*KAFKAS_STORAGE_TOOL, *readme_arguments("-bin/kafka-storage.sh", config)]
    # These flags write the same node.
    flags = [binary, f"--kafka-version={KAFKA}", "--strict", f"--log-dir={node}"]
    flags += ["--node-id=1", "-t", CLUSTER_ID]
    flags += ["--standalone", "--controller-listener=localhost:9093"]
    users.write_text(
        "".join(f"SCRAM-SHA-256=[name=u{n},password=p{n}]\n" for n in range(100))
    )
    users.chmod(0o600)
    with_users = [*flags, "--add-scram-file", str(users)]

    def empty_for_a_format(name: str) -> None:
        if "rerun" not in name:
            shutil.rmtree(node, ignore_errors=True)

    formats = {
        "the README's format": drop_in,
        "rerun of the README's format": [*drop_in, "--ignore-formatted"],
        "the README's format --sandbox": [*drop_in, "--sandbox"],
        "rerun of the README's format --sandbox": [*drop_in, "-g", "--sandbox"],
        "format with flags": flags,
        "format --sandbox": [*flags, "--sandbox"],
        "format, 100 credentials": with_users,
        "format --sandbox, 100 credentials": [*with_users, "--sandbox"],
        "Kafka's format": kafkas,
        KAFKAS_RERUN: [*kafkas, "--ignore-formatted"],
    }
    in_turn(formats, 7, median, empty_for_a_format)
    long_log(log, 60_000_000)
    dumps = {
        "dump of 60 MB": [binary, "dump", str(log)],
        "dump --sandbox of 60 MB": [binary, "dump", "--sandbox", str(log)],
        "kafka-dump-log of 60 MB": [*KAFKAS_DUMP, str(log)],
    }
    in_turn(dumps, 3, median)
    print_sizes(binary)
    return []
