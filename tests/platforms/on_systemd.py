"""The Debian package, and the unit in front of a node of Kafka."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

import guest
import pages
from cluster import Cluster
from guest import REPOSITORY, expect, expect_in, wait

ARGUMENTS = (
    "--kafka-version 4.3.1 --log-dir /var/lib/krabka/data --node-id 1"
    " --cluster-id 5L6g3nShT-eMCtK--X86sw --standalone --controller-listener localhost:9093"
    " --add-scram SCRAM-SHA-512=[name=admin,password=secret]"
)
FUTURE = "2100-01-01T00:00:00Z"
PAST = "2020-01-01T00:00:00Z"
BROKER = """[Service]
User=krabka
RootDirectory=/kafka
MountAPIVFS=yes
BindPaths=/var/lib/krabka
BindReadOnlyPaths=/etc/hosts
Environment=PATH=/bin
ExecStart=/opt/kafka/bin/kafka-server-start.sh /server.properties
SuccessExitStatus=143
"""
PROPERTIES = """process.roles=broker,controller
node.id=1
log.dirs=/var/lib/krabka/data
controller.quorum.bootstrap.servers=localhost:9093
listeners=CLIENT://localhost:9092,CONTROLLER://localhost:9093,INTERNAL://localhost:9094
listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
controller.listener.names=CONTROLLER
inter.broker.listener.name=INTERNAL
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.client.scram-sha-512.sasl.jaas.config=\
org.apache.kafka.common.security.scram.ScramLoginModule required;
"""


@contextmanager
def platform() -> Iterator[None]:
    guest.run(
        "mkdir /kafka /etc/krabka; tar -xOf /images/kafka.tar layer.tar | tar -xC /kafka"
    )
    guest.run("cat >/kafka/server.properties", PROPERTIES.encode())
    guest.run("cat >/etc/systemd/system/krabka.service", BROKER.encode())
    yield


def tool(command: str) -> str:
    name, flags = command.split(" ", 1)
    return guest.run(
        "systemd-run --quiet --pipe -p RootDirectory=/kafka -p MountAPIVFS=yes -E PATH=/bin"
        f" -p BindReadOnlyPaths=/etc/hosts /opt/kafka/bin/{name}"
        f" --bootstrap-server localhost:9094 {flags}"
    )


def set_arguments(arguments: str, deadline: str = FUTURE) -> None:
    text = f"ARGS={arguments}\nFOUND_UNTIL={deadline}\n"
    guest.run("cat >/etc/krabka/format.args", text.encode())


def expect_refusal(arguments: str, reason: str, deadline: str = FUTURE) -> None:
    guest.run("systemctl stop krabka")
    set_arguments(arguments, deadline)
    expect(guest.attempt("systemctl start krabka").code != 0, "the node has started")
    expect_in("inactive", guest.attempt("systemctl is-active krabka").output)
    expect_in(reason, guest.run("journalctl --sync; journalctl -I -u krabka-format"))


def package() -> None:
    guest.put(guest.released("*_amd64.deb"), "/tmp/krabka-format_X_amd64.deb")
    guest.put(REPOSITORY / "deploy/krabka-format.service", "/tmp/krabka-format.service")
    arguments = f'ARGS="{ARGUMENTS}"\nFOUND_UNTIL={FUTURE}\n'
    guest.run("cat >/tmp/format.args", arguments.encode())
    (install,) = pages.blocks("compose-systemd.md", "systemd")
    # The second time is an upgrade, which finds the user.
    guest.run(f"cd /tmp\n{install}{install}systemctl start krabka")
    wait(
        "the node",
        lambda: (
            guest.attempt("journalctl -u krabka -g 'Kafka Server started'").code == 0
        ),
    )
    cluster = Cluster("localhost:9092", "secret", tool, lambda: "localhost:9094")
    cluster.begin({1})
    marker = "stat -c '%U %i %y' /var/lib/krabka/data/meta.properties"
    before = guest.run(marker)
    expect(before.startswith("krabka "), f"the owner is wrong: {before}")
    expect_in("700", guest.run("stat -c %a /var/lib/krabka"))

    empty_disk = ARGUMENTS.replace("/data", "/empty")
    expect_refusal(empty_disk, "--replaced-nodes lacks node 1", PAST)
    guest.run("echo REPLACED_NODE=1@2999-01-01T00:00:00Z >>/etc/krabka/format.args")
    guest.run("systemctl start krabka-format; ls /var/lib/krabka/empty/meta.properties")
    expect_refusal(ARGUMENTS.replace("5L6g", "6L6g"), "5L6g3nShT-eMCtK--X86sw")
    guest.run("install -d -o krabka /srv/disk")
    expect_refusal(ARGUMENTS.replace("/var/lib/krabka", "/srv/disk"), "ReadWritePaths=")

    set_arguments(ARGUMENTS, PAST)
    guest.run("systemctl start krabka")
    cluster.wait_in_sync({1})
    cluster.check()
    expect(guest.run(marker) == before, "a later start has written meta.properties")


SCENARIOS: dict[str, Callable[[], None]] = {"package": package}
