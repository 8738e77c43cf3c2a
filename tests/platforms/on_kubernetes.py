"""The manifests for Apache Kafka, under Pod Security `restricted`."""

import json
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache

import control_plane
import guest
import pages
from cluster import PARTITIONS, TOPIC, Cluster
from control_plane import get, is_ready, run
from guest import REPOSITORY, expect, expect_in, say, wait

NODES = {0, 1, 2}
CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"


@contextmanager
def platform() -> Iterator[None]:
    with control_plane.started():
        prepare()
        yield


def prepare() -> None:
    for archive in sorted((REPOSITORY / "dist").glob("*-image.tar")):
        guest.run("ctr -n k8s.io images import -", archive.read_bytes())
    archive = guest.released("*-x86_64-linux.tar.gz")
    run(f"""cp {REPOSITORY}/deploy/* .
        tar -xzf {archive} --strip-components=1 --wildcards '*/krabka-format'""")


def follow(commands: str) -> str:
    """Runs commands of a page, and shows them with their output."""
    say(f"  running\n{commands}")
    output = run(commands)
    print(output)
    return output


def tool(command: str) -> str:
    name, flags = command.split(" ", 1)
    server = "--bootstrap-server localhost:9094"
    return run(
        f"kubectl exec kafka-0 -c kafka -- /opt/kafka/bin/{name} {server} {flags}"
    )


def wait_ready(nodes: set[int]) -> None:
    wait(f"the pods {nodes}", lambda: all(is_ready(f"pod kafka-{n}") for n in nodes))


def deploy(
    manifest: str, namespace: str, nodes: set[int], tool: Callable[[str], str] = tool
) -> Cluster:
    """Starts a cluster, and then lets the time for founding pass."""
    control_plane.enter(namespace)
    run(f"{pages.first_comment(manifest)}kubectl apply -f {manifest}")
    _, show_user = pages.blocks("kubernetes.md", "Deploy")
    (password,) = re.findall(r"password=(.*)]", run(show_user))
    wait_ready(nodes)
    servers = ",".join(f"kafka-{node}.kafka.{namespace}.svc:9092" for node in nodes)
    cluster = Cluster(
        servers, password, tool, lambda: f"kafka-0.kafka.{namespace}.svc:9094"
    )
    cluster.begin(nodes)
    past = json.dumps({"data": {"until": "2020-01-01T00:00:00Z"}})
    run(f"kubectl patch configmap kafka-founding -p '{past}'")
    return cluster


@cache
def running() -> Cluster:
    return deploy("kafka-statefulset.yaml", "three", NODES)


def on_volume(node: int, script: str) -> str:
    volume = get(f"pvc data-kafka-{node}")["spec"]["volumeName"]
    return guest.run(f"cd {get(f'pv {volume}')['spec']['local']['path']}; {script}")


def lose_volumes(*nodes: int) -> None:
    """Kills the nodes, if they run, and takes their claims. The StatefulSet makes new ones."""
    names = " ".join(f"kafka-{node}" for node in nodes)
    claims = names.replace("kafka", "data-kafka")
    run(f"""kubectl delete pvc --wait=false {claims}
        kubectl delete pod --ignore-not-found --grace-period=1 {names}""")


def expect_refusal(node: int, reason: str) -> None:
    """Waits for a second failure of the init container, before which Kafka must not have run."""
    pod = f"pod kafka-{node}"

    def has_failed_again() -> bool:
        status = get(pod).get("status", {})
        for container in status.get("containerStatuses", []):
            expect("containerID" not in container, f"Kafka has started in {pod}")
        return any(
            one["restartCount"] > 0 for one in status.get("initContainerStatuses", [])
        )

    wait(f"the refusals of {pod}", has_failed_again)
    described = run(f"kubectl describe {pod}")
    messages = re.findall(r"Message: (.*?)Exit Code: +\d+", described, re.DOTALL)
    expect(
        any(reason in one for one in messages), f"no message has {reason}:\n{described}"
    )


def expect_waiting(node: int) -> None:
    expect_refusal(node, f"--replaced-nodes lacks node {node}")
    files = on_volume(node, "ls -A").split()
    expect(files == ["lost+found"], f"the waiting node has written: {files}")


def leaders_without_node_1(cluster: Cluster) -> set[str]:
    """Asks as the page says, once the controller has fenced node 1."""
    cluster.wait_for_partitions("node 1 to lead nothing", lambda one: one.leader != 1)
    count = pages.blocks("kubernetes.md", "Lost volumes")[0]
    leaders = set(re.findall(r"Leader: (\w+)", follow(count)))
    print(run("cat topics"))
    return leaders


def restore_from(cluster: Cluster, survivors: str, while_stopped: str = "") -> None:
    """Follows the page up to the script."""
    run("rm -rf kit")
    stop, *steps, _ = pages.blocks("restore.md", "On Kubernetes")
    follow(stop + while_stopped)
    for step in steps:
        follow(f"SURVIVORS='{survivors}'\n{step}")
    cluster.wait_in_sync(NODES)


def finish(exit_code: int, flags: str = "") -> str:
    """Runs the script as the page says, and returns its output."""
    script = pages.blocks("restore.md", "On Kubernetes")[-1]
    ended = control_plane.attempt(f"{script.rstrip()} {flags}")
    print(ended.output)
    expect(ended.code == exit_code, f"finish.sh has exited with {ended.code}")
    return ended.output


def image_names() -> None:
    listed = guest.run("ctr -n k8s.io images list --quiet").split()
    for archive in (REPOSITORY / "dist").glob("*-image.tar"):
        ((version, kind),) = re.findall(r"format-([\d.]+)(.*)-image", archive.name)
        name = f"docker.io/library/krabka-format{kind}:{version}"
        expect(name in listed, f"{name} is not among {listed}")


def without_secret() -> None:
    """The manifest has no password, so the pod has to wait for the user's."""
    control_plane.enter("no-secret")
    deadline = pages.first_comment("wasm-pod.yaml").splitlines()[0]
    run(f"{deadline}\nkubectl apply -f wasm-pod.yaml")
    missing = 'secret "kafka-users" not found'
    wait("the missing Secret", lambda: missing in run("kubectl get events"))
    expect(get("pod kafka-0")["status"]["phase"] == "Pending", "the pod has started")
    run("kubectl delete statefulset kafka")


def first_start() -> None:
    expect(running().voters().keys() == NODES, "not all nodes are voters")


def deleted_pod() -> None:
    cluster = running()
    marker = "stat -c '%i %y %a' node/meta.properties node/bootstrap.checkpoint"
    before = on_volume(1, marker)
    run("kubectl delete pod kafka-1")
    cluster.write()
    wait_ready(NODES)
    cluster.wait_in_sync(NODES)
    cluster.check()
    expect(on_volume(1, marker) == before, "the init container has changed the volume")


def lost_volume() -> None:
    cluster = running()
    voters = cluster.voters()
    lose_volumes(1)
    expect_waiting(1)
    cluster.wait_in_sync(NODES - {1})
    cluster.check()
    leaders = leaders_without_node_1(cluster)
    expect(leaders and leaders <= {"0", "2"}, f"the leaders are {leaders}")
    _, name, forget = pages.blocks("kubernetes.md", "Lost volumes")
    follow(name)
    cluster.wait_in_sync(NODES)
    cluster.wait_for_new_voter(1, voters)
    follow(forget)
    cluster.check()


def lost_while_down() -> None:
    cluster = running()
    voters = cluster.voters()
    # Node 2 falls behind, so only nodes 0 and 1 are eligible leaders. Node 0 loses that with the
    # kill. Otherwise the order in which the controller fences the nodes would decide who may lead.
    run("kubectl scale statefulset kafka --replicas 2")
    cluster.wait_in_sync({0, 1})
    run("kubectl wait --for=delete pod/kafka-2 --timeout 30m")
    cluster.write()
    guest.run("kill -STOP $(pidof java)")
    run("kubectl scale statefulset kafka --replicas 0")
    guest.run("kill -KILL $(pidof java)")
    run("kubectl wait --for=delete pod -l app=kafka --timeout 30m")
    lose_volumes(1)
    run(
        "kubectl wait --for=delete pvc/data-kafka-1; kubectl scale statefulset kafka --replicas 3"
    )
    expect_waiting(1)
    wait_ready(NODES - {1})
    leaders = leaders_without_node_1(cluster)
    expect(leaders == {"none"}, f"the leaders are {leaders}")
    restore_from(cluster, "0 2")
    expect_in("The restore is finished", finish(0, "--release-all"))
    cluster.wait_for_new_voter(1, voters)
    cluster.check()


def restore() -> None:
    cluster = running()
    cluster.wait_in_sync(NODES)
    lose_volumes(0, 1)
    expect_waiting(0)
    expect_waiting(1)
    restore_from(cluster, "2", "kubectl set env sts/kafka -c kafka JMX_PORT=9999")
    inside = "kubectl exec kafka-0 -c kafka --"
    modules = run(f"{inside} /opt/java/bin/java --list-modules")
    expect("jdk.compiler" not in modules, "the image has a Java compiler")
    other_tool = control_plane.attempt(f"{inside} /opt/kafka/bin/kafka-topics.sh")
    expect_in("Port already in use: 9999", other_tool.output)
    suspended = finish(3)
    for text in ["Clients may run", TOPIC, "--release-all"]:
        expect_in(text, suspended)
    expect_in("The restore is finished", finish(0, "--release-all"))
    cluster.check()
    expect(cluster.voters().keys() == NODES, "not all nodes are voters")


def move_replicas(cluster: Cluster, nodes: list[int]) -> None:
    moves = [
        {"topic": TOPIC, "partition": n, "replicas": nodes} for n in range(PARTITIONS)
    ]
    plan = json.dumps({"version": 1, "partitions": moves})
    run("kubectl exec -i kafka-0 -c kafka -- tee /tmp/moves.json", plan)
    tool(
        "kafka-reassign-partitions.sh --execute --reassignment-json-file /tmp/moves.json"
    )
    cluster.wait_for_partitions(
        f"the replicas {nodes}", lambda one: one.replicas == one.in_sync == set(nodes)
    )
    cluster.check()


def fourth_node() -> None:
    cluster = running()
    voters = cluster.voters()
    add, remove = pages.blocks("kubernetes.md", "Add or remove a node")
    follow(add)
    cluster.wait_for_new_voter(3, voters)
    move_replicas(cluster, [3, 0, 1])
    move_replicas(cluster, [2, 0, 1])
    follow(remove)
    expect(cluster.voters() == voters, "the voters are not the first three again")
    cluster.check()


def repair() -> None:
    cluster = running()
    voters = cluster.voters()
    on_volume(1, "rm node/meta.properties")
    run("kubectl delete pod kafka-1")
    expect_refusal(1, "/data/node")
    start, end = pages.blocks("kubernetes.md", "Repair a volume")
    follow(start)
    shell = "kubectl exec -i repair-kafka-1 -- env PATH=/tmp /bin/sh"
    doctor = f"krabka-format doctor --node-id 1 --cluster-id {CLUSTER_ID} /data/node"
    verdict = control_plane.attempt(shell, doctor).output
    commands = re.findall(r"^ +(krabka-format repair .*)", verdict, re.MULTILINE)
    expect(len(commands) == 1, f"doctor has not printed one command:\n{verdict}")
    run(shell, commands[0])
    follow(end)
    wait_ready(NODES)
    cluster.wait_in_sync(NODES)
    cluster.check()
    expect(cluster.voters() == voters, "node 1 has lost its vote")


def wasm() -> None:
    cluster = deploy("wasm-pod.yaml", "wasm", {0})
    again = "kubectl apply -f -; kubectl delete pod kafka-0"
    manifest = (REPOSITORY / "deploy/wasm-pod.yaml").read_text()
    run(again, manifest.replace(CLUSTER_ID, "5L6g3nShT-eMCtK--X86sw"))
    expect_refusal(0, CLUSTER_ID)
    run(again, manifest)
    wait_ready({0})
    cluster.wait_in_sync({0})
    cluster.check()
    lose_volumes(0)
    expect_waiting(0)
    run("kubectl delete statefulset kafka")


SCENARIOS: dict[str, Callable[[], None]] = {
    "image-names": image_names,
    "without-secret": without_secret,
    "wasm": wasm,
    "first-start": first_start,
    "deleted-pod": deleted_pod,
    "lost-volume": lost_volume,
    "lost-while-down": lost_while_down,
    "fourth-node": fourth_node,
    # From here on, Kafka's tools fail in the pods, since they inherit JMX_PORT.
    "restore": restore,
    "repair": repair,
}
