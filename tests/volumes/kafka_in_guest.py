"""Kafka's own tool and a real node, in the guest."""

import shlex
from collections.abc import Sequence

import guest
from guest import expect, expect_in
from volume_node import CLUSTER_ID, CREDENTIAL, Form, Node, as_user
from volumes import NFS_WITHOUT_SQUASH, ROOT, USER

# These options make a start cheap for an emulated processor.
JAVA_OPTIONS = [
    "-Xmx512m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
    "-XX:SharedArchiveFile=/opt/kafka/classes.jsa",
]


def java(user: int, arguments: Sequence[str]) -> str:
    """Returns the script that runs a class as a user."""
    class_path = guest.run("cat /opt/kafka/class-path") + "/opt/kafka/judge"
    command = ["java", *JAVA_OPTIONS, "-cp", class_path, *arguments]
    return shlex.join(as_user(user, command))


def format_each(user: int, nodes: Sequence[Node]) -> list[bool]:
    """Runs Kafka's tool on each node. Returns for each whether the tool has succeeded."""
    configurations = [node.configuration for node in nodes]
    output = guest.run(
        java(user, ["FormatEach", CLUSTER_ID, CREDENTIAL, *configurations])
    )
    lines = output.splitlines()
    for line in lines:
        if line.startswith("failed "):
            guest.say(f"  Kafka's tool {line}")
    return [f"formatted {configuration}" in lines for configuration in configurations]


def check_node_starts_on_nfs() -> None:
    """Root formats, as an init container does, and the node runs as the volume's user."""
    node = Node(NFS_WITHOUT_SQUASH, ROOT, "started")
    node.provision()
    node.format(Form.DROP_IN, "--strict").checked("the format of the real node")
    start = java(USER, ["kafka.Kafka", node.configuration])
    process_id = guest.run(f"{start} >/tmp/node.log 2>&1 </dev/null & echo $!").strip()

    def has_started() -> bool:
        is_running = guest.attempt(f"kill -0 {process_id}").code == 0
        log = guest.run("cat /tmp/node.log")
        expect(is_running, f"the node has ended:\n{log}")
        return "Kafka Server started" in log

    guest.wait("a node on NFS", has_started)
    guest.run(f"kill -KILL {process_id}")
    # The node can only know the credential from the files of the format.
    replayed = guest.run("grep ScramControlManager /tmp/node.log")
    expect_in("creating new entry for admin", replayed)
