"""The emulated machine, and commands inside and beside it."""

import os
import shutil
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

REPOSITORY = Path(__file__).resolve().parents[2]
BUILT = REPOSITORY / "target/platforms"
# The files and logs of one run.
WORK = BUILT / "run"
# The guest's address. qemu listens there too, and passes two ports on.
ADDRESS = "10.0.2.15"
COMMAND_PORT = 7000
KUBELET_PORT = 10250
# Emulation on a busy machine is slow.
PATIENCE_SECONDS = 1800


class Failure(Exception):
    """A platform has not done what the documents say."""


class Ended(NamedTuple):
    code: int
    output: str

    def checked(self, script: str) -> str:
        expect(self.code == 0, f"exit code {self.code} of: {script}\n{self.output}")
        return self.output


def expect(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


def expect_in(part: str, text: str) -> None:
    expect(part in text, f"{part!r} is not in:\n{text}")


def say(text: str) -> None:
    print(time.strftime("%T"), text, flush=True)


def wait(what: str, is_there: Callable[[], object]) -> None:
    say(f"  waiting for {what}")
    end = time.monotonic() + PATIENCE_SECONDS
    while not is_there():
        expect(time.monotonic() < end, f"waited in vain for {what}")
        time.sleep(5)


def released(pattern: str) -> Path:
    """Returns the one file of dist/ that fits."""
    (file,) = (REPOSITORY / "dist").glob(pattern)
    return file


def attempt(script: str, given: bytes = b"") -> Ended:
    """Runs a script of bash in the guest, as root."""
    text = script.encode()
    with socket.create_connection((ADDRESS, COMMAND_PORT), PATIENCE_SECONDS) as link:
        link.sendall(b"%d %d\n" % (len(text), len(given)) + text + given)
        answer = link.makefile("rb").read().decode(errors="replace")
    output, separator, code = answer.rpartition("\n")
    if not separator or not code.isdigit():
        raise ConnectionError(f"the guest has not answered: {script}")
    return Ended(int(code), output)


def run(script: str, given: bytes = b"") -> str:
    return attempt(script, given).checked(script)


def put(file: Path, path: str) -> None:
    run(f"mkdir -p $(dirname {path}); cat >{path}", file.read_bytes())


def prepare(work: Path = WORK) -> None:
    """Empties the folder of a run, and sets up the network of this private namespace."""
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    # qemu keeps the guest's writes there.
    os.environ["TMPDIR"] = str(work)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    # The guest would drop a connection that comes from its own address.
    route = f"ip route add local {ADDRESS} dev lo src 127.0.0.1"
    subprocess.run(route.split(), check=True)


@contextmanager
def process(
    name: str, command: list[str], work: Path = WORK
) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a program beside the guest, with its output in a log."""
    with (work / f"{name}.log").open("wb") as log:
        child = subprocess.Popen(
            command, cwd=work, stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )
        try:
            yield child
        finally:
            child.kill()
            child.wait()


@contextmanager
def booted(
    built: Path = BUILT, other_options: Mapping[str, str] | None = None
) -> Iterator[None]:
    """Runs a guest on a copy of the disk in `built`. `other_options` add to the
    options of qemu, or replace them."""
    work = built / WORK.name
    (kernel,) = built.glob("root/boot/vmlinuz-*")
    (initrd,) = built.glob("root/boot/initrd.img-*")
    ports = ",".join(
        f"hostfwd=tcp:{ADDRESS}:{port}-:{port}" for port in (COMMAND_PORT, KUBELET_PORT)
    )
    options = {
        "-accel": "tcg",
        "-cpu": "Nehalem",
        # The guest's clock follows its work, so no timeout depends on the speed of the host.
        "-icount": "shift=0,sleep=on",
        # Four pods ask for 2 GiB each.
        "-m": "9G",
        "-kernel": str(kernel),
        "-initrd": str(initrd),
        "-append": "root=/dev/vda rw console=ttyS0 loglevel=4 net.ifnames=0 mitigations=off",
        "-drive": f"file={built}/disk.raw,format=raw,if=virtio,snapshot=on",
        "-nic": f"user,model=virtio-net-pci,ipv6=off,{ports}",
        "-device": "virtio-rng-pci",
        "-display": "none",
        "-serial": "stdio",
        **(other_options or {}),
    }
    flags = [word for option in options.items() for word in option]
    with process("guest", ["qemu-system-x86_64", "-nodefaults", *flags], work) as qemu:

        def answers() -> bool:
            expect(qemu.poll() is None, f"qemu has ended: see {work}/guest.log")
            return b"The guest is up." in (work / "guest.log").read_bytes()

        wait("the guest", answers)
        yield
