"""A disk for nbdkit, which serves an image and appends each write and flush to a log.

    nbdkit python nbdkit_plugin.py disk=NAME image=FILE log=FILE

Several disks share one log, which therefore has the order of their events. nbdkit-python-plugin(3)
prescribes the names and parameters of the functions.
"""

import json
import os

API_VERSION = 2

settings: dict[str, str] = {}


def config(key: str, value: str) -> None:
    settings[key] = value


def open(readonly: bool) -> int:
    return os.open(settings["image"], os.O_RDWR)


def get_size(image: int) -> int:
    return os.fstat(image).st_size


def pread(image: int, buffer: memoryview, offset: int, flags: int) -> None:
    os.preadv(image, [buffer], offset)


def pwrite(image: int, buffer: memoryview, offset: int, flags: int) -> None:
    os.pwrite(image, buffer, offset)
    append_to_log(kind="write", offset=offset, data=buffer.hex())


def flush(image: int, flags: int) -> None:
    append_to_log(kind="flush")


def append_to_log(**event: str | int) -> None:
    line = json.dumps({"disk": settings["disk"], **event}) + "\n"
    log = os.open(settings["log"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    # One call, so that the lines of two disks do not mix.
    os.write(log, line.encode())
    os.close(log)
