"""A running cluster of Kafka as its clients see it, and a ledger of acknowledged records."""

import json
import shlex
from collections.abc import Callable
from typing import NamedTuple

import guest
import quorum
from guest import expect, expect_in, say, wait

TOPIC = "ledger"
PARTITIONS = 3
RECORDS_PER_PARTITION = 50


class Partition(NamedTuple):
    leader: int
    replicas: set[int]
    in_sync: set[int]


class Cluster:
    def __init__(
        self,
        servers: str,
        password: str,
        tool: Callable[[str], str],
        internal: Callable[[], str],
    ) -> None:
        """`tool` runs a tool of Kafka in a node, with the flag for the server added.
        `internal` returns the address of a listener that asks for no login."""
        self.internal = internal
        self.servers = servers
        self.password = password
        self.tool = tool
        self.ledger: list[str] = []

    def client(self, flags: str, password: str | None = None) -> str:
        secret = shlex.quote(password or self.password)
        return (
            f"kcat -b {self.servers} -X security.protocol=SASL_PLAINTEXT"
            " -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=admin"
            f" -X sasl.password={secret} -t {TOPIC} {flags}"
        )

    def begin(self, nodes: set[int]) -> None:
        """Creates the topic, and checks that only the first user's password logs in."""
        flags = f"--partitions {PARTITIONS} --replication-factor {len(nodes)}"
        self.tool(f"kafka-topics.sh --create --topic {TOPIC} {flags}")
        self.wait_in_sync(nodes)
        expect(self.voters().keys() == nodes, "not all nodes are voters")
        refused = guest.attempt(self.client("-L", password="wrong"))
        expect(refused.code != 0, "a wrong password has logged in")
        expect_in("Authentication failed", refused.output)
        self.check()

    def partitions(self) -> list[Partition]:
        """Returns none if no broker answers."""
        answer = guest.attempt(self.client("-L -J 2>/dev/null"))
        if answer.code != 0:
            return []
        return [
            Partition(
                one["leader"],
                {replica["id"] for replica in one["replicas"]},
                {replica["id"] for replica in one["isrs"]},
            )
            for one in json.loads(answer.output)["topics"][0]["partitions"]
        ]

    def wait_for_partitions(
        self, what: str, holds: Callable[[Partition], bool]
    ) -> None:
        try:
            wait(what, lambda: sum(map(holds, self.partitions())) == PARTITIONS)
        except guest.Failure:
            say(f"  the partitions are {self.partitions()}")
            raise

    def wait_in_sync(self, nodes: set[int]) -> None:
        self.wait_for_partitions(
            f"leaders, and {nodes} in sync",
            lambda one: one.in_sync == nodes and one.leader in nodes,
        )

    def voters(self) -> dict[int, str]:
        """Returns the directory id of each voter, or none without a leader."""
        return quorum.voters(self.internal())

    def wait_for_new_voter(self, node: int, before: dict[int, str]) -> None:
        def has_joined() -> bool:
            now = self.voters()
            return (
                node in now
                and now[node] != before.get(node)
                and now == before | {node: now[node]}
            )

        wait(f"a vote for the new disk of node {node}", has_joined)

    def write(self) -> None:
        """kcat exits with 0 only if every record is acknowledged."""
        for partition in range(PARTITIONS):
            first = len(self.ledger)
            values = [f"record-{first + n}" for n in range(RECORDS_PER_PARTITION)]
            flags = f"-P -p {partition} -X acks=all -X enable.idempotence=true"
            guest.run(self.client(flags), "\n".join([*values, ""]).encode())
            self.ledger += [f"{partition} {value}" for value in values]

    def check(self) -> None:
        """Writes more records. Then each partition has to hold its records once, and in order."""
        self.write()
        flags = r"-C -e -q -o beginning -f '%p %s\n' 2>/dev/null"
        read = guest.run(self.client(flags)).splitlines()
        expect(
            sorted(read, key=lambda line: line[0])
            == sorted(self.ledger, key=lambda line: line[0]),
            f"{len(read)} records differ from the {len(self.ledger)} of the ledger",
        )
        say(f"  all {len(read)} acknowledged records are there")
