"""deploy/compose.yaml in Docker Compose."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache

import guest
import pages
from cluster import Cluster
from guest import REPOSITORY, expect, expect_in, wait

NODES = {1, 2, 3}


@contextmanager
def platform() -> Iterator[None]:
    guest.run("systemctl start docker; docker load -i /images/kafka.tar")
    guest.put(REPOSITORY / "deploy/compose.yaml", "/example/compose.yaml")
    archive = guest.released("*-x86_64-linux.tar.gz").read_bytes()
    run("tar -xz --strip-components=2 --wildcards '*/libexec/kafka-storage'", archive)
    yield


def run(script: str, given: bytes = b"") -> str:
    return guest.run(f"cd /example\n{script}", given)


def tool(command: str) -> str:
    name, flags = command.split(" ", 1)
    server = "--bootstrap-server localhost:9094"
    return run(f"docker exec example-kafka-1-1 /opt/kafka/bin/{name} {server} {flags}")


def internal() -> str:
    address = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}:9094"
    return run(f"docker inspect -f '{address}' example-kafka-1-1").strip()


def wait_for_line(node: int, line: str) -> None:
    wait(
        f"{line!r} of node {node}",
        lambda: line in run(f"docker logs example-kafka-{node}-1"),
    )


@cache
def running() -> Cluster:
    run(pages.first_comment("compose.yaml"))
    run("docker compose up -d")
    for node in NODES:
        wait_for_line(node, "Kafka Server started")
    (password,) = re.findall(r"password=(.*)]", run("cat .env"))
    cluster = Cluster("localhost:19091", password, tool, internal)
    cluster.begin(NODES)
    return cluster


def docker_load() -> None:
    manifest = (REPOSITORY / "deploy/kafka-statefulset.yaml").read_text()
    name = re.findall(r"image: (krabka-format:.*)", manifest)[0]
    run("docker load", guest.released("*[0-9]-image.tar").read_bytes())
    expect_in("krabka-format ", run(f"docker run --rm --pull never {name} --version"))


def first_start() -> None:
    expect(running().voters().keys() == NODES, "not all nodes are voters")


def lost_volume() -> None:
    cluster = running()
    voters = cluster.voters()
    run("""sed -i 's/^FOUND_UNTIL=.*/FOUND_UNTIL=2020-01-01T00:00:00Z/' .env
        docker kill example-kafka-2-1
        docker compose rm --force kafka-2
        docker volume rm example_data-2
        docker compose up -d kafka-2""")
    wait_for_line(2, "--replaced-nodes lacks node 2")
    files = run("ls -A /var/lib/docker/volumes/example_data-2/_data")
    expect(not files, f"the waiting node has written {files}")
    cluster.wait_in_sync(NODES - {2})
    cluster.check()

    name, forget = pages.blocks("compose-systemd.md", "Replace a lost volume")
    run(name)
    cluster.wait_in_sync(NODES)
    cluster.wait_for_new_voter(2, voters)
    run(forget)
    wait_for_line(2, "Kafka Server started")
    cluster.wait_in_sync(NODES)
    cluster.check()


SCENARIOS: dict[str, Callable[[], None]] = {
    "docker-load": docker_load,
    "first-start": first_start,
    "lost-volume": lost_volume,
}
