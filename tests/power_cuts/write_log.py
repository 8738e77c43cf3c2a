"""Mounts disks that log their writes and flushes, and reads the log.

file system --> loop device --> nbdfuse --> nbdkit with `nbdkit_plugin` --> image and log
"""

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .commands import TIMEOUT_SECONDS, Word, mounted, run
from .disks import image
from .programs import WORK

LOG = WORK / "writes.jsonl"
PLUGIN = Path(__file__).resolve().with_name("nbdkit_plugin.py")


@dataclass(frozen=True)
class Write:
    disk: Path
    offset: int
    data: bytes


@dataclass(frozen=True)
class Flush:
    disk: Path


Event = Write | Flush


@contextmanager
def mounted_with_log(disk: Path, backing_image: Path) -> Iterator[None]:
    device = image(disk, "logged")
    device.touch()
    ready = device.with_suffix(".pid")
    ready.unlink(missing_ok=True)
    settings = [f"disk={disk}", f"image={backing_image}", f"log={LOG}"]
    nbdkit: list[Word] = ["nbdkit", "--single", "python", PLUGIN, *settings]
    server = subprocess.Popen(
        ["nbdfuse", "--pidfile", ready, device, "--command", *nbdkit]
    )
    while not ready.exists():
        if server.poll() is not None:
            raise RuntimeError(f"nbdfuse has ended with exit code {server.returncode}")
        time.sleep(0.01)
    try:
        with mounted(device, disk):
            yield
    finally:
        # The loop device may close a moment after its file system.
        run("umount", "--lazy", device)
        server.wait(TIMEOUT_SECONDS)


def clear() -> None:
    LOG.write_bytes(b"")


def length() -> int:
    return LOG.read_bytes().count(b"\n")


def read() -> list[Event]:
    return [parse_event(line) for line in LOG.read_text().splitlines()]


def parse_event(line: str) -> Event:
    fields = json.loads(line)
    disk = Path(fields["disk"])
    if fields["kind"] == "flush":
        return Flush(disk)
    return Write(disk, fields["offset"], bytes.fromhex(fields["data"]))
