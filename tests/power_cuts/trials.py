"""The table of what is tested. The sizes of the samples keep a full run within 15 minutes."""

from dataclasses import dataclass
from enum import Enum

from .disks import FILE_SYSTEMS
from .formats import (
    DROP_IN_ARGUMENTS,
    KAFKA_LAYOUT,
    KRABKA_LAYOUT,
    STATIC_QUORUM,
    Format,
    component,
    drop_in,
    module,
    native,
    sandbox,
    without_syncs,
)
from .kafka_tool import KafkaTool
from .repairs import Repair, Undo
from .workload import Workload


class Role(Enum):
    PRODUCT = "no state may fail"
    CONTROL = "some state must fail"
    COMPARISON = "only counted"


@dataclass(frozen=True)
class Trial:
    workload: Workload
    role: Role = Role.PRODUCT
    file_systems: tuple[str, ...] = tuple(FILE_SYSTEMS)
    states_per_recording: int = 30
    # The syncs before which a first run is killed, each in a recording of its own. A rerun follows.
    kills: slice | None = None


EACH_SYNC = slice(None)
# These follow the last renames, after which a rerun may find nothing left to do.
LAST_SYNCS = slice(-5, None)

TRIALS = {
    "native-kafka": Trial(Format(native, KAFKA_LAYOUT)),
    "native-krabka": Trial(Format(native, KRABKA_LAYOUT)),
    "native-for-user": Trial(Format(native, KAFKA_LAYOUT, owner=1000)),
    "native-static": Trial(Format(native, STATIC_QUORUM, owner=1000)),
    "drop-in": Trial(Format(drop_in, DROP_IN_ARGUMENTS)),
    "sandbox-kafka": Trial(Format(sandbox, KAFKA_LAYOUT)),
    "sandbox-krabka": Trial(Format(sandbox, KRABKA_LAYOUT)),
    "module-kafka": Trial(Format(module, KAFKA_LAYOUT)),
    "module-krabka": Trial(Format(module, KRABKA_LAYOUT)),
    "component-kafka": Trial(Format(component, KAFKA_LAYOUT)),
    "component-krabka": Trial(Format(component, KRABKA_LAYOUT)),
    "repair": Trial(Repair()),
    "undo": Trial(Undo()),
    # The module cannot sync directories, and a fast commit records only single inodes and entries.
    "killed-module-kafka": Trial(
        Format(module, KAFKA_LAYOUT),
        file_systems=("ext4-fast-commit",),
        states_per_recording=8,
        kills=EACH_SYNC,
    ),
    "killed-module-krabka": Trial(
        Format(module, KRABKA_LAYOUT),
        file_systems=("ext4-fast-commit",),
        states_per_recording=8,
        kills=EACH_SYNC,
    ),
    "killed-repair": Trial(Repair(), states_per_recording=2, kills=LAST_SYNCS),
    "killed-undo": Trial(Undo(), states_per_recording=2, kills=LAST_SYNCS),
    "without-syncs": Trial(Format(without_syncs, KAFKA_LAYOUT), Role.CONTROL),
    "kafka-tool": Trial(KafkaTool(), Role.COMPARISON),
}
