"""Formats, and dumps of a log with every kind of record."""

import shutil
from pathlib import Path
from statistics import median

from inputs import CLUSTER_ID, KAFKAS_DUMP, KAFKAS_RERUN, ZERO, kafkas_format, long_log
from timing import Bound, in_turn


def run(binary: str, folder: Path) -> list[Bound]:
    node, users, log = folder / "node", folder / "users", folder / f"{ZERO}.log"
    ours = [binary, "--log-dir", str(node), "--node-id", "1", "-t", CLUSTER_ID]
    users.write_text(
        "".join(f"SCRAM-SHA-256=[name=u{n},password=p{n}]\n" for n in range(100))
    )
    with_users = [*ours, "--add-scram-file", str(users)]
    kafkas = kafkas_format(node)
    stand_in = [str(Path(binary).with_name("kafka-storage")), *kafkas[4:]]

    def empty_for_a_format(name: str) -> None:
        if "rerun" not in name:
            shutil.rmtree(node, ignore_errors=True)

    formats = {
        "format": ours,
        "rerun": [*ours, "--ignore-formatted"],
        "format --sandbox": [*ours, "--sandbox"],
        "format, 100 credentials": with_users,
        "format --sandbox, 100 credentials": [*with_users, "--sandbox"],
        "Kafka's format": kafkas,
        KAFKAS_RERUN: [*kafkas, "-g"],
        "rerun of our kafka-storage": [*stand_in, "-g", "--kafka-version=4.3"],
    }
    in_turn(formats, 7, median, empty_for_a_format)
    long_log(log, 60_000_000)
    dumps = {
        "dump of 60 MB": [binary, "dump", str(log)],
        "dump --sandbox of 60 MB": [binary, "dump", "--sandbox", str(log)],
        "kafka-dump-log of 60 MB": [*KAFKAS_DUMP, str(log)],
    }
    in_turn(dumps, 3, median)
    return []
