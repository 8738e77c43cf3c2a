"""The disks and logs that several benchmarks read, and the tools of Kafka that they compare with."""

import base64
import struct
import tarfile
from pathlib import Path

from timing import call

ROOT = Path(__file__).resolve().parents[2]
KAFKA = "4.3.1"
JARS = f"{ROOT}/target/kafka/{KAFKA}/*"
CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"
ZERO = f"{0:020}"
BROKERS = 30
KAFKAS_RERUN = "Kafka's rerun"
KAFKAS_STORAGE_TOOL = ["java", "-cp", JARS, "kafka.tools.StorageTool"]
KAFKAS_DUMP = ["java", "-cp", JARS, "org.apache.kafka.tools.DumpLogSegments"]
KAFKAS_DUMP += ["--cluster-metadata-decoder", "--files"]
PROPERTIES = """process.roles=controller
node.id=1
controller.listener.names=CONTROLLER
listeners=CONTROLLER://localhost:9093
controller.quorum.voters=1@localhost:9093
log.dirs={node}
"""


def kafkas_format(node: Path) -> list[str]:
    """Returns the command with which Kafka's tool formats this directory as node 1."""
    config = node.with_suffix(".config")
    config.write_text(PROPERTIES.format(node=node))
    return [*KAFKAS_STORAGE_TOOL, "format", "-t", CLUSTER_ID, "-c", str(config)]


class BigLog:
    """The program tests/kafka/java/BigLog.java, which is compiled into a folder."""

    def __init__(self, folder: Path) -> None:
        classes = ["-cp", f"{JARS}:{folder}"]
        source = f"{ROOT}/tests/kafka/java/BigLog.java"
        call(["javac", *classes, "-proc:none", "-d", str(folder), source])
        self.program = ["java", *classes, "BigLog"]

    def write(self, node: Path, partitions: int) -> Path:
        """Writes the metadata log of a node, and returns its segment."""
        segment = node / "__cluster_metadata-0" / f"{ZERO}.log"
        call([*self.program, "write", str(segment), str(partitions)])
        return segment


def uuid(high: int, low: int) -> str:
    text = base64.urlsafe_b64encode(struct.pack(">QQ", high % 2**64, low))
    return text.decode().rstrip("=")


def write_broker(folder: Path, node: int, partitions: int, has_records: bool) -> None:
    """Writes a broker of BigLog's cluster, but for its metadata log. It has a tenth of the
    partitions. Without records, a partition has one file in place of four."""
    ids = f"node.id={node}\ndirectory.id={uuid(7, 1000 + node)}"
    marker = f"version=1\ncluster.id=gTBb85_WRXu6oQgq-brTQw\n{ids}\n"
    (folder / "meta.properties").write_text(marker)
    (folder / ".kafka_cleanshutdown").touch()
    with tarfile.open(ROOT / "tests/data/node-states/base.tar.gz") as archive:
        sample = {}
        for name in [f"{ZERO}.log", f"{ZERO}.index", "leader-epoch-checkpoint"]:
            file = archive.extractfile(f"d2/users-0/{name}")
            assert file
            sample[name] = file.read()
    files = list(sample.items()) if has_records else []
    end = 30 if has_records else 0
    offsets = []
    for number in range(partitions):
        topic, index = divmod(number, 50)
        if (node - number) % BROKERS > 2:
            continue
        partition = folder / f"orders-{topic}-{index}"
        partition.mkdir()
        topic_id = uuid((topic + 1) * 0x9E3779B97F4A7C15, topic + 1000)
        text = f"version: 0\ntopic_id: {topic_id}"
        for name, data in [*files, ("partition.metadata", text.encode())]:
            (partition / name).write_bytes(data)
        offsets.append(f"orders-{topic} {index} {end}\n")
    for name in ["recovery-point", "replication"]:
        text = f"0\n{len(offsets)}\n{''.join(offsets)}"
        (folder / f"{name}-offset-checkpoint").write_text(text)


def long_log(path: Path, size: int) -> None:
    """Writes a log of at least `size` bytes, which repeats a metadata log of Kafka 4.2.0.

    The offset and the leader epoch of each batch are replaced. No checksum covers them.
    """
    log = (
        ROOT / "tests/data/metadata-logs/4.2.0/00000000000000000000.log"
    ).read_bytes()
    batches = []
    while log:
        length = 12 + struct.unpack(">i", log[8:12])[0]
        batches.append(log[:length])
        log = log[length:]
    offset = 0
    with path.open("wb") as file:
        while file.tell() < size:
            for batch in batches:
                file.write(
                    struct.pack(">q", offset)
                    + batch[8:12]
                    + struct.pack(">i", 5)
                    + batch[16:]
                )
                offset += struct.unpack(">i", batch[23:27])[0] + 1
