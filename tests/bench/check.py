"""`check` on clusters of 100 and 1,000 nodes, against one run of Kafka's tool on one node."""

import re
from pathlib import Path
from statistics import median

from inputs import KAFKAS_RERUN, kafkas_format
from timing import Aim, in_turn, ratio


def keys(node: int) -> dict[str, str]:
    """Returns the configuration of a node. The first three are the controllers."""
    is_controller = node <= 3
    module = "org.apache.kafka.common.security.scram.ScramLoginModule"
    listener = "CONTROLLER://node{}:9093" if is_controller else "INTERNAL://node{}:9092"
    return {
        "process.roles": "controller" if is_controller else "broker",
        "node.id": str(node),
        "controller.quorum.voters": "1@node1:9093,2@node2:9093,3@node3:9093",
        "controller.listener.names": "CONTROLLER",
        "listeners": listener.format(node),
        "inter.broker.listener.name": "INTERNAL",
        "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms": "SCRAM-SHA-512",
        "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
        "listener.name.internal.scram-sha-512.sasl.jaas.config": (
            f"{module} required username=a password=b;"
        ),
        "log.dirs": "/var/lib/kafka/data",
        "log.retention.hours": "168",
        "log.segment.bytes": "1073741824",
        "min.insync.replicas": "2",
        "num.io.threads": "8",
        "num.partitions": "6",
    }


def properties(folder: Path, nodes: int) -> list[str]:
    paths = [folder / f"{node}.properties" for node in range(1, nodes + 1)]
    for node, path in enumerate(paths, 1):
        path.write_text("".join(f"{k}={v}\n" for k, v in keys(node).items()))
    return [str(path) for path in paths]


def variable(key: str) -> str:
    return "KAFKA_" + key.upper().replace("-", "___").replace(".", "_")


def compose(folder: Path, nodes: int) -> list[str]:
    lines = ["services:"]
    for node in range(1, nodes + 1):
        lines += [f"  node{node}:", "    image: apache/kafka:4.3.1"]
        lines += [f"    volumes: ['./{node}:/var/lib/kafka/data']", "    environment:"]
        for key, value in keys(node).items():
            lines.append(f"      {variable(key)}: '{value}'")
    path = folder / f"compose-{nodes}.yaml"
    path.write_text("\n".join(lines))
    return [str(path)]


def manifests(folder: Path, nodes: int) -> list[str]:
    """Writes a Pod for each node, which is the longest way to have that many."""
    pods = []
    for node in range(1, nodes + 1):
        lines = ["apiVersion: v1", "kind: Pod", f"metadata: {{name: node{node}}}"]
        lines += ["spec:", f"  hostname: node{node}", "  subdomain: k"]
        lines += ["  volumes: [{name: data, hostPath: {path: /data}}]"]
        lines += ["  containers:", "  - image: apache/kafka:4.3.1"]
        lines += ["    volumeMounts: [{name: data, mountPath: /var/lib/kafka/data}]"]
        lines += ["    env:"]
        for key, value in keys(node).items():
            value = re.sub(r"(node\d+):", r"\1.k:", value)
            lines += [f"    - name: {variable(key)}", f"      value: '{value}'"]
        pods.append("\n".join(lines) + "\n")
    paths = []
    # One file would be longer than its limit.
    for first in range(0, nodes, 100):
        path = folder / f"pods-{nodes}-{first}.yaml"
        path.write_text("---\n".join(pods[first : first + 100]))
        paths.append(str(path))
    return paths


def run(binary: str, folder: Path) -> list[Aim]:
    program = str(Path(binary).with_name("kafka-storage"))
    check = [program, "check", "--kafka-version=4.3.1"]
    commands = {KAFKAS_RERUN: [*kafkas_format(folder / "node"), "-g"]}
    kinds = {"files": properties, "services": compose, "pods": manifests}
    for kind, files in kinds.items():
        for nodes in (100, 1000):
            commands[f"{nodes:,} {kind}"] = check + files(folder, nodes)
    costs = in_turn(commands, 7, median)
    aims = [ratio(costs, "1,000 pods", "1,000 services", "<=", 2)]
    for kind in kinds:
        small, large = f"100 {kind}", f"1,000 {kind}"
        memory = costs[large].mib / costs[small].mib
        aims += [
            ratio(costs, KAFKAS_RERUN, small, ">=", 25),
            ratio(costs, large, small, "<=", 12),
            Aim(f"memory of {large} / {small}", memory, "<=", 12),
        ]
    return aims
