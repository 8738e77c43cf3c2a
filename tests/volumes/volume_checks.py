"""What must hold for one user on one volume."""

import json
import shlex
from collections.abc import Sequence
from dataclasses import dataclass

import guest
from guest import Ended, expect, expect_in
from volume_node import IO_ERROR, KILLED, PROGRAM, REFUSED, SUCCESS, Form, Node
from volumes import ROOT, USER, KafkasNode, Refusal, Stage, Volume

USERS_OF = {
    KafkasNode.NONE: set[int](),
    KafkasNode.ROOTS: {ROOT},
    KafkasNode.EVERYBODYS: {ROOT, USER},
}


@dataclass(frozen=True)
class Interruption:
    name: str
    wrapper: Sequence[str]
    exit_code: int


def kill(name: str, call: str, number: int, *filters: str) -> Interruption:
    """Kills the program when it makes a system call for that time."""
    strace = ["strace", "--follow-forks", "--output=/dev/null", *filters]
    injection = [f"--trace={call}", f"--inject={call}:signal=KILL:when={number}"]
    return Interruption(name, [*strace, *injection], KILLED)


FAILURE = Interruption(
    "failed", ["env", "KRABKA_FORMAT_FAIL_AFTER=meta.properties.tmp"], IO_ERROR
)
# One log directory exists by then, and has the owner that the server has chosen.
EARLY_KILL = kill("killed-early", "mkdirat", 2)
KILL_WHILE_PUBLISHING = kill(
    "killed-publishing", "renameat2", 2, "--trace-path=meta.properties"
)
KILL_WHILE_TAKING_BACK = kill("killed-taking-back", "unlinkat", 1)


def expect_code(ended: Ended, code: int, what: str) -> None:
    expect(
        ended.code == code,
        f"{what}: exit code {ended.code} instead of {code}:\n{ended.output}",
    )


def expect_entries(found: list[str], wanted: list[str], what: str) -> None:
    lines = [f"{what}: the entries are", *found, "instead of", *wanted]
    expect(found == wanted, "\n".join(lines))


@dataclass(frozen=True)
class Case:
    volume: Volume
    user: int
    # The users for whom the node of Kafka's tool works, after a run by the same user.
    kafkas_users: set[int]

    @property
    def refusal(self) -> Refusal | None:
        return self.volume.refusals.get(self.user)

    def check(self) -> None:
        self.check_judge()
        for form in Form:
            undisturbed = self.check_first_run(form)
            for interruption in self.interruptions():
                self.check_retry(form, interruption, undisturbed)
        self.check_repair(self.check_credentials())

    def new_node(self, purpose: str) -> Node:
        node = Node(self.volume, self.user, purpose)
        node.provision()
        return node

    def interruptions(self) -> list[Interruption]:
        early = [] if self.volume.has_log_directories else [EARLY_KILL]
        if not self.refusal:
            return [FAILURE, *early, KILL_WHILE_PUBLISHING]
        by_stage = {
            Stage.NOTHING_WRITTEN: [],
            Stage.FIRST_DIRECTORY: [KILL_WHILE_TAKING_BACK],
            Stage.TRIAL_FILE: [*early, KILL_WHILE_TAKING_BACK],
        }
        return by_stage[self.refusal.stage]

    def check_judge(self) -> None:
        """A comparison with a tool that has failed by accident would prove nothing."""
        found = f"the node of Kafka's tool works for {sorted(self.kafkas_users)}"
        if self.refusal:
            wanted = self.refusal.kafkas_node
            is_as_known = self.kafkas_users == USERS_OF[wanted]
            expect(is_as_known, f"{found}, but the table says that it {wanted.value}")
        else:
            expect(self.user in self.kafkas_users, f"{found}, not for its own user")

    def check_strict_run(self, node: Node, form: Form, what: str) -> None:
        ended = node.format(form, "--strict")
        if self.refusal:
            expect_code(ended, form.exit_code(REFUSED), what)
            expect_in(f"[{self.refusal.code}]", ended.output)
            expect_in(self.refusal.advice, ended.output)
        else:
            expect_code(ended, SUCCESS, what)

    def check_first_run(self, form: Form) -> list[str]:
        """Checks an undisturbed run and its rerun. Returns what `--strict` has left."""
        node = self.new_node(form.value)
        empty = node.entries()
        self.check_strict_run(node, form, f"{form.value}, first run")
        undisturbed = node.entries()
        if self.refusal:
            expect_entries(undisturbed, empty, f"{form.value}, refused")
            self.check_strict_run(node, form, f"{form.value}, retry")
            expect_entries(node.entries(), empty, f"{form.value}, refused again")
            lenient = node.format(form)
            expect_code(lenient, SUCCESS, f"{form.value}, without --strict")
            expect_in(f"[{self.refusal.code}]", lenient.output)

        before = node.entries(with_identity=True)
        strictness = [] if self.refusal else ["--strict"]
        rerun = node.format(form, "--ignore-formatted", *strictness)
        expect_code(rerun, SUCCESS, f"{form.value}, rerun")
        expect_entries(node.entries(with_identity=True), before, f"{form.value}, rerun")

        users = node.possible_users()
        expect(
            users >= self.kafkas_users,
            f"{form.value}: the node works for {sorted(users)},"
            f" but that of Kafka's tool for {sorted(self.kafkas_users)}",
        )
        if self.volume.is_set_up_for_user and not self.refusal:
            expect(
                USER in users, f"{form.value}: the volume's user cannot use the node"
            )
        return undisturbed

    def check_retry(
        self, form: Form, interruption: Interruption, undisturbed: list[str]
    ) -> None:
        """What an earlier attempt has left neither causes a refusal nor lifts one."""
        what = f"{form.value}, {interruption.name}"
        node = self.new_node(f"{form.value}-{interruption.name}")
        command = node.format_command(form, "--strict")
        interrupted = node.attempt(command, interruption.wrapper)
        expect_code(interrupted, form.exit_code(interruption.exit_code), what)
        self.check_strict_run(node, form, f"{what}, retry")
        if self.refusal:
            # A refused run takes back only its own entries, so the rest meets the next one.
            self.check_strict_run(node, form, f"{what}, second retry")
            entries = node.entries()
            published = [line for line in entries if "/meta.properties " in line]
            expect(not published, f"{what}: a refused run has published {published}")
        else:
            expect_entries(node.entries(), undisturbed, f"{what}, retry")

    def check_credentials(self) -> Node:
        """The report tells the truth about who can read the credentials. Returns the
        formatted node."""
        node = self.new_node("reported")
        # The messages for people are on standard error.
        command = ["sh", "-c", '"$@" 2>/dev/null', "-"]
        ended = node.attempt([*command, *node.format_command(Form.NATIVE, "--json")])
        report = json.loads(ended.checked("a format with --json"))
        files = report["directories"][0]["files"]
        (reported,) = [one for one in files if one["name"] == "bootstrap.checkpoint"]
        # A user of the client meets the client's mode, which on SMB is not the server's.
        path = f"{node.log_directories[0]}/bootstrap.checkpoint"
        mode = int(guest.run(f"stat --format=%a {path}"), 8)
        owner = int(guest.run(f"stat --format=%u {path}"))
        # With `all_squash`, a user who is not the owner can read a file of mode 0600.
        has_other_reader = (
            self.user not in (ROOT, owner) and node.attempt(["cat", path]).code == 0
        )

        wanted_mode = "0644" if mode & 0o044 or has_other_reader else "0600"
        expect(
            reported["mode"] == wanted_mode,
            f"the credentials' mode is {reported['mode']} instead of {wanted_mode}",
        )
        codes = [note["code"] for note in report["notes"]]
        expect(
            ("credentials-exposed" in codes) == bool(mode & 0o004),
            f"the credentials have mode {mode:04o}, but the notes are {codes}",
        )
        return node

    def check_repair(self, node: Node) -> None:
        """A broker stops at a directory whose name is not that of a partition."""
        stray = f"{node.log_directories[1]}/stray"
        node.attempt(["mkdir", stray]).checked("mkdir")
        doctor = [PROGRAM, "doctor", "--json", *node.log_directories]
        diagnosis = node.attempt(doctor)
        expect_code(diagnosis, REFUSED, "doctor, before the repair")
        findings = json.loads(diagnosis.output)["findings"]
        (finding,) = [one for one in findings if one["code"] == "foreign-name"]

        repair = [*shlex.split(finding["command"]), "--codes"]
        expect_code(node.attempt(repair), SUCCESS, "repair")
        expect_code(node.attempt(["test", "-e", stray]), 1, "a test for the directory")
        expect_code(node.attempt(doctor), SUCCESS, "doctor, after the repair")
