"""The traps of Compose that `check` reports. Each is started beside its sound twin."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import guest
from guest import expect, expect_in, say, wait

IMAGE = "apache/kafka:4.3.1"
SOUND = {
    "KAFKA_NODE_ID": "1",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
    "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://kafka:9092",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@kafka:9093",
    "KAFKA_LOG_DIRS": "/var/lib/kafka/data",
    "CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw",
}


@contextmanager
def platform() -> Iterator[None]:
    guest.run("systemctl start docker; docker load -i /images/kafka.tar; mkdir /traps")
    yield


def up(
    variables: dict[str, str], fields: dict[str, object], **others: object
) -> guest.Ended:
    """Replaces the project by a node with these further variables and fields."""
    node = {"image": IMAGE, "environment": SOUND | variables} | fields
    project = {"services": {"kafka": node} | others, "volumes": {"data": None}}
    script = """cd /traps
        test ! -f compose.yaml || docker compose down --timeout 1 || true
        cat >compose.yaml
        docker compose up -d"""
    return guest.attempt(script, json.dumps(project).encode())


def log() -> str:
    return guest.run("docker logs traps-kafka-1")


def expect_no_start(variables: dict[str, str], reason: str) -> None:
    up(variables, {}).checked("docker compose up")
    state = "docker inspect -f {{.State.Status}} traps-kafka-1"
    started = "Kafka Server started"
    wait("the node's end", lambda: "exited" in guest.run(state) or started in log())
    expect(started not in log(), "the node has started")
    expect_in(reason, log())


def is_served(network: str, server: str) -> bool:
    """Returns whether a client in this network can list the topics."""
    limits = "request.timeout.ms=20000\\ndefault.api.timeout.ms=30000\\n"
    tool = f"/opt/kafka/bin/kafka-topics.sh --list --bootstrap-server {server}"
    script = f'printf "{limits}" >/tmp/limits; {tool} --command-config /tmp/limits'
    ended = guest.attempt(
        f"docker run --rm --network {network} {IMAGE} sh -c '{script}'"
    )
    is_of_client = "org.apache.kafka.common." in ended.output
    expect(ended.code == 0 or is_of_client, f"the tool has not run:\n{ended.output}")
    say(f"  {server} from {network}: {ended.output.strip()[:110] or 'served'}")
    return ended.code == 0


def clients() -> None:
    """One broker has a listener for each trap."""
    bound = {
        "PLAINTEXT": ":9092",
        "CONTROLLER": ":9093",
        "MACHINE": ":9094",
        "MISSPELT": ":9095",
        "SHIFTED": ":9096",
        "LOOPBACK": "localhost:9097",
        "CROSSED": ":9098",
        "INNER": "localhost:9099",
        "SILENT": ":9100",
        "ONWARD": ":9101",
    }
    advertised = {
        "PLAINTEXT": "kafka:9092",
        "MACHINE": "localhost:9094",
        "MISSPELT": "kafak:9095",
        "SHIFTED": "kafka:9196",
        "LOOPBACK": "localhost:9097",
        "CROSSED": "localhost:9098",
        "INNER": "kafka:9099",
        "ONWARD": "kafka:9094",
    }

    def listed(addresses: dict[str, str]) -> str:
        return ",".join(f"{name}://{address}" for name, address in addresses.items())

    protocols = ",".join(f"{name}:PLAINTEXT" for name in bound)
    variables = {
        "KAFKA_LISTENERS": listed(bound),
        "KAFKA_ADVERTISED_LISTENERS": listed(advertised),
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": protocols,
    }
    ports = ["9094:9094", "9097:9097", "9098:9092", "9100:9100"]
    up(variables, {"ports": ports}).checked("docker compose up")
    wait("the node", lambda: "Kafka Server started" in log())
    guest.run("docker network create other")
    near = "traps_default"
    failing = {
        "sent to itself": (near, "kafka:9094"),
        "sent to a misspelt name": (near, "kafka:9095"),
        "sent to a closed port": (near, "kafka:9096"),
        "a listener on the loopback interface": (near, "kafka:9099"),
        "a listener that is not advertised": (near, "kafka:9100"),
        "the controller's port": (near, "kafka:9093"),
        "localhost": (near, "localhost:9094"),
        "no name of a service": (near, "broker:9092"),
        "another network": ("other", "kafka:9092"),
        "published to the loopback interface": ("host", "localhost:9097"),
        "published to the listener for containers": ("host", "localhost:9098"),
        "published, but not advertised": ("host", "localhost:9100"),
    }
    expect(is_served(near, "kafka:9092"), "a container is not served")
    for trap, (network, server) in failing.items():
        expect(not is_served(network, server), f"the client is served: {trap}")
    # Another listener answers at the advertised port, so `check` has only a gap for this.
    expect(is_served(near, "kafka:9101"), "a further listener does not serve")
    expect(is_served("host", "localhost:9094"), "the machine is not served")


def own_controller() -> None:
    listeners = {"KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://localhost:9093"}
    expect_no_start(listeners, "unable to register with the controller quorum")


def missing_plugin() -> None:
    for key in ["METRIC_REPORTERS", "KAFKA_METRICS_REPORTERS", "AUTHORIZER_CLASS_NAME"]:
        expect_no_start({f"KAFKA_{key}": "com.example.Plugin"}, "com.example.Plugin")


def refusals() -> None:
    def expect_refusal(ended: guest.Ended, reason: str) -> None:
        expect(ended.code != 0, f"Docker has started it:\n{ended.output}")
        expect_in(reason, ended.output)

    idle: dict[str, object] = {"command": ["sleep", "1000"]}
    sound = idle | {"restart": "on-failure:3", "volumes": ["data:/var/lib/kafka/data"]}
    up({}, sound).checked("docker compose up")
    expect_refusal(up({}, idle | {"restart": "yes"}), "restart policy")
    expect_refusal(up({}, idle | {"volumes": ["data:var/lib"]}), "must be absolute")
    waits = {"kafka": {"condition": "service_healthy"}}
    client = {"image": IMAGE, "depends_on": waits} | idle
    expect_refusal(up({}, idle, client=client), "has no healthcheck")


SCENARIOS: dict[str, Callable[[], None]] = {
    "refusals": refusals,
    "clients": clients,
    "own-controller": own_controller,
    "missing-plugin": missing_plugin,
}
