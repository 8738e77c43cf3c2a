"""`check` on clusters of 100 and 1,000 nodes, against one run of Kafka's tool on one node and against
the latest release. Also with `--against`, among unrelated files, against `grep`, as a pre-commit hook,
and on a hostile script."""

import re
from itertools import product
from pathlib import Path
from statistics import mean, median

from inputs import KAFKAS_RERUN, ROOT, kafkas_format
from timing import Bound, Refused, call, count_instructions, in_turn, ratio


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
        lines = ["apiVersion: v1", "kind: Pod", f"metadata:\n  name: node{node}"]
        lines += ["  labels: {app: k}"]
        lines += ["spec:", f"  hostname: node{node}", "  subdomain: k"]
        lines += ["  volumes: [{name: data, hostPath: {path: /data}}]"]
        lines += ["  containers:", "  - image: apache/kafka:4.3.1"]
        lines += ["    volumeMounts: [{name: data, mountPath: /var/lib/kafka/data}]"]
        lines += ["    env:"]
        for key, value in keys(node).items():
            value = re.sub(r"(node\d+):", r"\1.k:", value)
            lines += [f"    - name: {variable(key)}", f"      value: '{value}'"]
        pods.append("\n".join(lines) + "\n")
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: k}\nspec:\n"
    service += (
        "  clusterIP: None\n  publishNotReadyAddresses: true\n  selector: {app: k}\n"
    )
    pods[0] = f"{service}---\n{pods[0]}"
    paths = []
    # One file would be longer than the latest release takes.
    for first in range(0, nodes, 100):
        path = folder / f"pods-{nodes}-{first}.yaml"
        path.write_text("---\n".join(pods[first : first + 100]))
        paths.append(str(path))
    return paths


def unrelated(number: int, padding: int) -> tuple[str, str]:
    """Returns the name and the text of a file whose name does not show that it is unrelated."""
    name, lines = f"app{number}", range(padding)
    head = f"metadata:\n  name: {name}\n"
    notes = "".join(f"    note{line}: the text of line {line}\n" for line in lines)
    kinds = [
        ("yaml", f"apiVersion: v1\nkind: ConfigMap\n{head}data:\n{notes}"),
        ("yml", f"apiVersion: v1\nkind: Service\n{head}  annotations:\n{notes}"),
        (
            "json",
            '{"lines": [' + ",\n".join(f'"line {n} of a text"' for n in lines) + "]}",
        ),
        ("properties", notes.replace(": ", "=")),
    ]
    ending, text = kinds[number % len(kinds)]
    return f"{name}.{ending}", text


def repository(folder: Path, files: int, padding: int) -> str:
    """Writes a cluster of six pods, and other files in directories of 100."""
    root = folder / f"repository-{files}-{padding}"
    (root / "kafka").mkdir(parents=True)
    manifests(root / "kafka", 6)
    (root / ".gitignore").write_text("target/\n*.log\n")
    for number in range(files):
        name, text = unrelated(number, padding)
        path = root / f"team{number // 100}" / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
    return str(root)


def among_unrelated_files(binary: str, folder: Path) -> list[Bound]:
    check = [binary, "check", "--kafka-version=4.3.1"]
    many = repository(folder, 10_000, 30)
    commands = {
        "100 unrelated files": [*check, repository(folder, 100, 30)],
        "10,000 unrelated files": [*check, many],
        "10,000 files of ten times the size": [*check, repository(folder, 10_000, 300)],
        # With -q or its output discarded, GNU grep would end at the first match.
        "grep -r": ["sh", "-c", 'grep -r kafka "$0" >"$0.found"', many],
    }
    costs = in_turn(commands, 7, median)
    few = costs["100 unrelated files"].mib
    return [ratio(costs, "10,000 unrelated files", "grep -r", "<=", 3)] + [
        Bound(f"MiB of {name} beyond 100", costs[name].mib - few, "<=", 2)
        for name in commands
        if name.startswith("10,000")
    ]


def as_pre_commit_hook(binary: str, folder: Path) -> list[Bound]:
    """Times the command of the first hook in .pre-commit-hooks.yaml, without pre-commit itself."""
    hooks = (ROOT / ".pre-commit-hooks.yaml").read_text()
    (arguments,) = re.findall(r"entry: krabka-format (.*)", hooks)
    root = repository(folder, 15_000, 30)
    call(["git", "-C", root, "init"])
    call(["git", "-C", root, "add", "."])
    hook = ["env", "-C", root, binary, *arguments.split()]
    in_turn({"the hook's command, 15,000 tracked files": hook}, 7, median)
    return []


def unclosed_substitutions(binary: str, folder: Path) -> list[Bound]:
    """Kubernetes reads `$(` in an argument as a variable, and then the shell as a command.

    Four times the input costs four times the instructions if the work is linear, and sixteen times
    if it is quadratic. The times of such short runs vary too much for a bound of five.
    """
    instructions = []
    for count in (100_000, 400_000):
        (folder / f"unclosed-{count}").mkdir()
        (path,) = manifests(folder / f"unclosed-{count}", 1)
        script = f"    command: [sh, -c, '{'$(' * count}']\n    env:\n"
        Path(path).write_text(Path(path).read_text().replace("    env:\n", script))
        command = Refused([binary, "check", path], "[not-checked]")
        instructions.append(count_instructions(command))
    growth = instructions[1] / instructions[0]
    return [Bound("instructions of 400,000 unclosed $( / 100,000", growth, "<=", 5)]


def against_deployed(binary: str, folder: Path) -> list[Bound]:
    """An upgrade is the slowest edit, since it restarts every node on its disks."""
    check = [binary, "check", "--kafka-version=4.3.1"]
    edits = {"hours=168": "hours=72", "kafka:4.3.1": "kafka:4.4.0"}
    bounds = []
    kinds = {"files": properties, "services": compose, "pods": manifests}
    for (kind, files), nodes in product(kinds.items(), (3, 300)):
        old, new = (folder / f"{kind}-{nodes}-{side}" for side in ("old", "new"))
        for version in (old, new):
            version.mkdir()
            files(version, nodes)
        for path, edit in product(new.iterdir(), edits.items()):
            path.write_text(path.read_text().replace(*edit))
        plain, compared = f"{nodes} {kind}", f"{nodes} {kind} with --against"
        commands = {
            plain: [*check, str(new)],
            compared: [*check, "--against", str(old), str(new)],
        }
        bounds.append(ratio(in_turn(commands, 21, mean), compared, plain, "<=", 3))
    return bounds


def run(binary: str, folder: Path) -> list[Bound]:
    parts = [
        clusters,
        against_deployed,
        among_unrelated_files,
        as_pre_commit_hook,
        unclosed_substitutions,
    ]
    return [bound for part in parts for bound in part(binary, folder)]


def clusters(binary: str, folder: Path) -> list[Bound]:
    program = str(Path(binary).with_name("kafka-storage"))
    check = [program, "check", "--kafka-version=4.3.1"]
    commands = {KAFKAS_RERUN: [*kafkas_format(folder / "node"), "-g"]}
    kinds = {"files": properties, "services": compose, "pods": manifests}
    for kind, files in kinds.items():
        for nodes in (100, 1000):
            commands[f"{nodes:,} {kind}"] = check + files(folder, nodes)
    # A virtual core changes between two speeds. A short run has one of them, so its median jumps,
    # while a run of Kafka's tool has a mix. Only their means have the same mix.
    costs = in_turn(commands, 21, mean)
    bounds = [ratio(costs, "1,000 pods", "1,000 services", "<=", 2)]
    for kind in kinds:
        small, large = f"100 {kind}", f"1,000 {kind}"
        memory = costs[large].mib / costs[small].mib
        bounds += [
            ratio(costs, KAFKAS_RERUN, small, ">=", 25),
            ratio(costs, large, small, "<=", 12),
            Bound(f"memory of {large} / {small}", memory, "<=", 12),
        ]
    return bounds
