"""Formats beside krabka's own formatter, whose release build is in KRABKA_FORMATTER."""

import os
import shutil
import sys
from pathlib import Path
from statistics import median

from inputs import CLUSTER_ID
from timing import Bound, in_turn, ratio

RUNS = 41
# The two programs are compared in one run, so only a small margin for noise is needed.
NO_SLOWER = 0.95
# A job in which no clean change gets further may fall this far below its ratio in Status.
NO_FALL = 0.9


def jobs(node: Path) -> dict[str, tuple[list[str], float]]:
    """Returns the arguments of each job, and the least speed-up that it has to reach."""
    common = ["--node-id=1", f"--cluster-id={CLUSTER_ID}", f"--log-dir={node}/d0"]
    common += ["--standalone", "--controller-listener=localhost:9093"]
    directories = [f"--log-dir={node}/d{number}" for number in range(1, 12)]
    users = [
        f"--add-scram=SCRAM-SHA-512=[name=u{number},password=p{number}]"
        for number in range(100)
    ]
    acl = "host=*,operation=Read,permission=Allow,resource=Topic:orders"
    acls = [f"--add-acl=principal=User:u{number},{acl}" for number in range(1000)]
    return {
        "a standalone node": (common, 0.88 * NO_FALL),
        "its rerun": ([*common, "--ignore-formatted"], NO_SLOWER),
        "twelve directories": (common + directories, 0.96 * NO_FALL),
        "100 users, SHA-512": (common + users, 1.23 * NO_FALL),
        "1,000 ACLs": (common + acls, NO_SLOWER),
    }


def run(binary: str, folder: Path) -> list[Bound]:
    formatter = os.environ.get("KRABKA_FORMATTER")
    if not formatter:
        print("bench: NOT run: krabka, which needs KRABKA_FORMATTER", file=sys.stderr)
        return []
    ours, theirs = folder / "ours", folder / "krabka"

    def empty_for_a_format(name: str) -> None:
        if "rerun" not in name:
            node = theirs if name.startswith("krabka") else ours
            shutil.rmtree(node, ignore_errors=True)
            node.mkdir()
            # Otherwise the command's first sync would also wait for this removal.
            os.sync()

    bounds = []
    for name, (arguments, aim) in jobs(ours).items():
        commands = {
            f"ours, {name}": [binary, *arguments],
            f"krabka, {name}": [formatter, *jobs(theirs)[name][0]],
        }
        costs = in_turn(commands, RUNS, median, empty_for_a_format)
        bounds.append(ratio(costs, f"krabka, {name}", f"ours, {name}", ">=", aim))
    return bounds
