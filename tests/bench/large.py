"""Dumps of a log of a million partitions, against each other and against Apache Kafka."""

from pathlib import Path

from inputs import KAFKAS_DUMP, BigLog
from timing import Bound, Refused, in_turn, ratio

PARTITIONS = 1_000_000
CAP_MIB = 80
CAPPED = f"--state in {CAP_MIB} MiB of address space"


def run(binary: str, folder: Path) -> list[Bound]:
    big_log = BigLog(folder)
    log = str(big_log.write(folder / "whole", PARTITIONS))
    tenth = str(big_log.write(folder / "tenth", PARTITIONS // 10))
    dump = [binary, "dump", log]
    capped = ["prlimit", f"--as={CAP_MIB << 20}", *dump, "--state"]
    commands: dict[str, list[str] | Refused] = {
        "--state": [*dump, "--state"],
        "--state --json": [*dump, "--state", "--json"],
        "--state of a tenth": [binary, "dump", tenth, "--state"],
        "--state --sandbox": [*dump, "--state", "--sandbox"],
        CAPPED: Refused(capped, "needs more memory"),
        "text": dump,
        "--json": [*dump, "--json"],
        "--verify": [*dump, "--verify"],
        "--type": [*dump, "--type", "TOPIC_RECORD"],
        "--from": [*dump, "--from", str(2 * PARTITIONS)],
        "Kafka's image": [*big_log.program, "load", log],
        "kafka-dump-log": [*KAFKAS_DUMP, log],
    }
    costs = in_turn(commands, 7, min)
    return [
        ratio(costs, "--state", "--state of a tenth", "<=", 12),
        ratio(costs, CAPPED, "--state", "<=", 1),
        ratio(costs, "--json", "text", "<=", 1.5),
        Bound("MiB of --state", costs["--state"].mib, "<=", 128),
        Bound("MiB of --state --sandbox", costs["--state --sandbox"].mib, "<=", 256),
    ]
