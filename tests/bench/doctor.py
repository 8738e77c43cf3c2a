"""`doctor` against plain reads of the same files, and `quorum` against `dump --verify` and `doctor`."""

import os
import struct
import tempfile
from pathlib import Path

import released
from inputs import ZERO, BigLog, uuid, write_broker
from timing import Bound, in_turn, ratio


def broker(folder: Path, big_log: BigLog, count: int) -> str:
    """Writes broker 0 of BigLog's cluster, which has a tenth of its partitions."""
    big_log.write(folder, 10 * count)
    write_broker(folder, 0, 10 * count, has_records=True)
    return str(folder)


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def fill(partition: Path) -> list[str]:
    """Replaces a log by two segments of 1 GB, in batches of 16 KB."""
    size, count = 16_000, 62_500
    checked = struct.pack(">hiqqqhii", 0, 0, 1, 1, -1, -1, -1, 1).ljust(size - 21, b"x")
    rest = struct.pack(">iibI", size - 12, 0, 2, crc32c(checked)) + checked
    for base in (0, count):
        with open(partition / f"{base:020}.log", "wb") as log:
            log.writelines(struct.pack(">q", base + n) + rest for n in range(count))
        entries = (struct.pack(">ii", n, n * size) for n in range(1, count))
        (partition / f"{base:020}.index").write_bytes(b"".join(entries))
    return [str(path) for path in partition.glob("*.log")]


def voters(folder: Path, big_log: BigLog, partitions: int) -> list[str]:
    """Writes three controllers that have the same metadata log, whose brokers have lower ids."""
    nodes = [folder / str(node) for node in range(100, 103)]
    logs = [node / "__cluster_metadata-0" / f"{ZERO}.log" for node in nodes]
    big_log.write(nodes[0], partitions)
    for log in logs[1:]:
        log.parent.mkdir(parents=True)
        os.link(logs[0], log)
    for node in nodes:
        ids = f"node.id={node.name}\ndirectory.id={uuid(7, int(node.name))}"
        (node / "meta.properties").write_text(f"version=1\ncluster.id=c\n{ids}\n")
    return [str(node) for node in nodes]


def commands(binary: str, folder: Path, big_log: BigLog) -> dict[str, list[str]]:
    one, some, many = (
        broker(folder / str(count), big_log, count) for count in (1, 10_000, 100_000)
    )
    segments = fill(Path(one, "orders-0-0"))
    long = voters(folder / "long", big_log, 1_000_000)
    logs = [f"{node}/__cluster_metadata-0" for node in long]
    return {
        "10,000 partitions": [binary, "doctor", some],
        "cat of their files": ["find", some, "-type", "f", "-exec", "cat", "{}", "+"],
        "100,000 partitions": [binary, "doctor", many],
        "the last release on them": [released.binary(), "doctor", many],
        "their node's answer": [binary, "quorum", "--json", "--log-dir", many],
        "their image": [binary, "dump", "--state", f"{many}/__cluster_metadata-0"],
        "--deep of 2 GB": [binary, "doctor", "--deep", one],
        "cksum of 2 GB": ["cksum", *segments],
        "quorum of three logs": [binary, "quorum", *long],
        "their --verify": [binary, "dump", "--verify", *logs],
    }


def run(binary: str, folder: Path) -> list[Bound]:
    # A cache may not keep 400,000 files.
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        costs = in_turn(commands(binary, Path(memory), BigLog(folder)), 3, min)
    more = costs["100,000 partitions"].mib - costs["their image"].mib
    since = costs["100,000 partitions"].mib / costs["the last release on them"].mib
    return [
        ratio(costs, "100,000 partitions", "the last release on them", "<=", 1.1),
        Bound("memory for them / that of the last release", since, "<=", 1.1),
        ratio(costs, "10,000 partitions", "cat of their files", "<=", 2),
        ratio(costs, "100,000 partitions", "10,000 partitions", "<=", 12),
        ratio(costs, "their node's answer", "100,000 partitions", "<=", 1.5),
        ratio(costs, "--deep of 2 GB", "cksum of 2 GB", "<=", 2),
        Bound("MiB beyond the image", more, "<=", 50),
    ]
