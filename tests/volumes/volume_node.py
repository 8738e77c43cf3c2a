"""One node's directory on a volume, and the commands that format and examine it."""

import shlex
import signal
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum

import guest
from guest import Ended
from volumes import USERS, Volume

PROGRAM = "/usr/local/bin/krabka-format"
SUCCESS = 0
REFUSED = 3
IO_ERROR = 4
KILLED = 128 + signal.SIGKILL
CLUSTER_ID = "5kuNIq8wTbqqiQcdh3DMsg"
CONTROLLER = "localhost:9093"
# The password is salted already, since hashing is slow on an emulated processor.
CREDENTIAL = (
    'SCRAM-SHA-256=[name=admin,salt="c2FsdHNhbHQ=",'
    'saltedpassword="eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHg="]'
)
CONFIGURATION = """\
process.roles=broker,controller
node.id=1
log.dirs={log_directories}
listeners=PLAINTEXT://localhost:9092,CONTROLLER://{controller}
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers={controller}
"""
# Does what a node needs to do: it reads each file, and in each directory it creates a
# file and makes it read-only, as it does with a snapshot.
PROBE = """
cat metadata/meta.properties data/meta.properties metadata/*.checkpoint metadata/*/*.checkpoint
for directory in metadata metadata/__cluster_metadata-0 data; do
    echo >$directory/probe
    chmod 444 $directory/probe || { rm $directory/probe; exit 1; }
    rm -f $directory/probe
done
"""


class Form(Enum):
    NATIVE = "native"
    SANDBOX = "sandbox"
    DROP_IN = "drop-in"

    def exit_code(self, native_code: int) -> int:
        """The drop-in exits with 1 after any failure of its own, as Kafka's tool does."""
        has_failed = native_code not in (SUCCESS, KILLED)
        return 1 if self is Form.DROP_IN and has_failed else native_code


def as_user(user: int, command: Sequence[str]) -> list[str]:
    ids = [f"--reuid={user}", f"--regid={user}", "--clear-groups"]
    return ["setpriv", *ids, *command]


@dataclass(frozen=True)
class Node:
    volume: Volume
    # The user who runs the commands.
    user: int
    purpose: str

    @property
    def name(self) -> str:
        return f"{self.purpose}-{self.user}"

    @property
    def path(self) -> str:
        return f"/mnt/{self.volume.name}/{self.name}"

    @property
    def log_directories(self) -> list[str]:
        return [f"{self.path}/metadata", f"{self.path}/data"]

    @property
    def configuration(self) -> str:
        return f"/tmp/{self.volume.name}-{self.name}.properties"

    @property
    def served_path(self) -> str:
        return f"{self.volume.server.served_folder(self.volume.name)}/{self.name}"

    def provision(self) -> None:
        """Creates the empty directories on the server, and the node's configuration."""
        text = CONFIGURATION.format(
            log_directories=",".join(self.log_directories), controller=CONTROLLER
        )
        paths = self.served_path
        if self.volume.has_log_directories:
            paths += f" {self.served_path}/metadata {self.served_path}/data"
        guest.run(f"""
            mkdir {paths}
            chown {self.volume.owner} {paths}
            chmod {self.volume.mode} {paths}
            printf %s {shlex.quote(text)} >{self.configuration}""")

    def format_command(self, form: Form, *flags: str) -> list[str]:
        common = ["--kafka-version", "4.3.1", "--codes", "--standalone", *flags]
        common += ["--cluster-id", CLUSTER_ID, "--add-scram", CREDENTIAL]
        if form is Form.DROP_IN:
            drop_in = [PROGRAM, "kafka-storage", "format"]
            return [*drop_in, "--config", self.configuration, *common]
        program = [PROGRAM, "--sandbox"] if form is Form.SANDBOX else [PROGRAM]
        node = ["--node-id", "1", "--controller-listener", CONTROLLER]
        return [*program, "--log-dir", ",".join(self.log_directories), *node, *common]

    def attempt(self, command: Sequence[str], wrapper: Sequence[str] = ()) -> Ended:
        """Runs a command as the node's `user`, below a wrapper that runs as root."""
        return guest.attempt(shlex.join([*wrapper, *as_user(self.user, command)]))

    def format(self, form: Form, *flags: str) -> Ended:
        return self.attempt(self.format_command(form, *flags))

    def entries(self, with_identity: bool = False) -> list[str]:
        """Lists the owner, the mode and a file's size for each entry, as the server has
        them: a client may answer from its cache. The identity shows any replacement
        or change of an entry."""
        line = "./%P %U:%G %m" + (" inode %i changed %C@" if with_identity else "")
        listing = guest.run(
            f"find {self.served_path} -type f -printf '{line} %s bytes\\n'"
            f" -o -printf '{line}\\n'"
        )
        return sorted(listing.splitlines())

    def possible_users(self) -> set[int]:
        """Returns those of the two users for whom the node's files work."""
        probe = ["sh", "-ec", f"cd {self.path}\n{PROBE}"]
        return {
            user
            for user in USERS
            if guest.attempt(f"{shlex.join(as_user(user, probe))} >/dev/null").code == 0
        }
