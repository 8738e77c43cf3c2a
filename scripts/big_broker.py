"""Writes the partitions of one broker of the cluster of tests/kafka/java/BigLog.java."""

import base64
import struct
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
ZERO = f"{0:020}"
BROKERS = 30


def uuid(high: int, low: int) -> str:
    text = base64.urlsafe_b64encode(struct.pack(">QQ", high % 2**64, low))
    return text.decode().rstrip("=")


def write_broker(folder: Path, node: int, partitions: int, has_records: bool) -> None:
    """Writes all but the metadata log. The broker has a tenth of the cluster's partitions. Without
    records, a partition has one file in place of four."""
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
