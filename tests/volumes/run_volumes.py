"""Runs the checks on the chosen volumes, in one guest. `run` starts this in namespaces
of its own. A failure ends only the checks of one user on one volume."""

import os
import shutil
import sys
import time
from collections.abc import Callable
from pathlib import Path

import guest
import kafka_in_guest
from guest import REPOSITORY, Failure, say
from volume_checks import Case
from volume_node import PROGRAM, Node
from volumes import (
    NFS_WITHOUT_SQUASH,
    SHARED,
    SHARED_TAG,
    USERS,
    VOLUMES,
    Volume,
    start_servers,
)

BUILT = REPOSITORY / "target/volumes"
WORK = BUILT / guest.WORK.name
QEMU_OPTIONS = {
    "-m": "2G",
    # qemu runs in WORK, and keeps the guest's owners and modes in extended attributes.
    "-virtfs": f"local,path={SHARED_TAG},mount_tag={SHARED_TAG},security_model=mapped-xattr",
}


def choose() -> list[Volume]:
    """Returns the volumes that the environment asks for."""
    known = [volume.name for volume in VOLUMES]
    wanted = os.environ.get("VOLUME", "").split() or known
    if not set(wanted) <= set(known):
        sys.exit(f"VOLUME takes: {' '.join(known)}")
    return [volume for volume in VOLUMES if volume.name in wanted]


def set_up_guest(volumes: list[Volume]) -> None:
    # At the same addresses, qemu translates a program's code only once.
    guest.run("sysctl kernel.randomize_va_space=0")
    say("starting the servers")
    start_servers()
    guest.run(f"install {SHARED}/krabka-format {PROGRAM}")
    for volume in volumes:
        volume.server.mount(volume.name)


def judged_cases(user: int, volumes: list[Volume]) -> list[Case]:
    say(f"Kafka's tool as user {user}")
    nodes = [Node(volume, user, "kafka") for volume in volumes]
    for node in nodes:
        node.provision()
    successes = kafka_in_guest.format_each(user, nodes)
    return [
        Case(node.volume, user, node.possible_users() if has_succeeded else set())
        for node, has_succeeded in zip(nodes, successes, strict=True)
    ]


def list_checks(volumes: list[Volume]) -> dict[str, Callable[[], None]]:
    checks: dict[str, Callable[[], None]] = {}
    for user in USERS:
        for case in judged_cases(user, volumes):
            checks[f"{case.volume.name} as user {user}"] = case.check
    if NFS_WITHOUT_SQUASH in volumes:
        checks["a real node on NFS"] = kafka_in_guest.check_node_starts_on_nfs
    return checks


def passes(title: str, check: Callable[[], None]) -> bool:
    start = time.monotonic()
    try:
        check()
    except Failure as failure:
        say(f"{title}: FAILED: {failure}")
        return False
    say(f"{title}: passed in {time.monotonic() - start:.0f} s")
    return True


def main(program: Path) -> int:
    if os.getpid() != 1:
        sys.exit("start tests/volumes/run, which keeps this off the machine's network")
    volumes = choose()
    guest.prepare(WORK)
    (WORK / SHARED_TAG).mkdir()
    shutil.copy(program, WORK / SHARED_TAG / "krabka-format")
    with guest.booted(BUILT, QEMU_OPTIONS):
        set_up_guest(volumes)
        checks = list_checks(volumes)
        failed = [title for title, check in checks.items() if not passes(title, check)]
    print(f"test-volumes: {len(checks) - len(failed)} of {len(checks)} passed")
    for title in failed:
        print(f"test-volumes: FAILED: {title}")
    return int(bool(failed))


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
