"""Derives from a recording what the disks can hold after a power cut.

A disk keeps every write that precedes one of its flushes. Of its later writes it may keep any, and
of each write any blocks.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from random import Random

from .recording import Recording
from .write_log import Flush, Write

BLOCK_SIZE = 4096
SUBSETS_PER_FLUSH = 2


@dataclass(frozen=True)
class CrashState:
    writes: tuple[Write, ...]
    is_after_exit: bool
    description: str = field(compare=False)


def sample(recording: Recording, size: int, random: Random) -> list[CrashState]:
    """Chooses distinct states, always with the one that has lost most after the exit."""
    states = list(dict.fromkeys(all_states(recording, random)))
    hardest = next(state for state in states if state.is_after_exit)
    states.remove(hardest)
    return [hardest, *random.sample(states, min(size - 1, len(states)))]


def all_states(recording: Recording, random: Random) -> Iterator[CrashState]:
    flushed: list[Write] = []
    cached: list[Write] = []
    exit_position = recording.events_before_exit
    for position, upcoming in enumerate([*recording.events, None]):
        # The cache is fullest before a flush, so the losses at other positions add nothing.
        may_lose = position == exit_position or not isinstance(upcoming, Write)
        survivors = partial_caches(cached, random) if may_lose else {}
        survivors["all cached writes"] = cached
        for name, writes in survivors.items():
            yield CrashState(
                writes=(*flushed, *writes),
                is_after_exit=position >= exit_position,
                description=f"cut after event {position}, exit after {exit_position}, {name}",
            )
        if isinstance(upcoming, Write):
            cached.append(upcoming)
        elif isinstance(upcoming, Flush):
            flushed += [write for write in cached if write.disk == upcoming.disk]
            cached = [write for write in cached if write.disk != upcoming.disk]


def partial_caches(cached: list[Write], random: Random) -> dict[str, list[Write]]:
    caches: dict[str, list[Write]] = {"no cached writes": []}
    blocks = [block for write in cached for block in split_into_blocks(write)]
    for number in range(1, SUBSETS_PER_FLUSH + 1):
        caches[f"subset {number} of the cached writes"] = subset(cached, random)
        caches[f"subset {number} of the cached blocks"] = subset(blocks, random)
    return caches


def subset(writes: list[Write], random: Random) -> list[Write]:
    share = random.uniform(0.3, 0.95)
    return [write for write in writes if random.random() < share]


def split_into_blocks(write: Write) -> list[Write]:
    return [
        Write(write.disk, write.offset + start, write.data[start : start + BLOCK_SIZE])
        for start in range(0, len(write.data), BLOCK_SIZE)
    ]
