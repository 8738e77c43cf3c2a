"""The node that the workloads format or repair. It has a log directory on each disk."""

from .disks import FIRST_DISK, SECOND_DISK
from .programs import WORK

# A format has to create the parents of the first directory. The second directory exists.
METADATA_DIRECTORY = FIRST_DISK / "new/nested/log"
DATA_DIRECTORY = SECOND_DISK / "log"
LOG_DIRECTORIES = (METADATA_DIRECTORY, DATA_DIRECTORY)

CONFIGURATION = WORK / "server.properties"
CONTROLLER = "127.0.0.1:9093"
KAFKA_VERSION = "4.3.1"
CLUSTER_ID = "uPe6Wbm2T26mJEbtwxWgng"

SEEDS = ["--standalone", "--add-scram", "SCRAM-SHA-256=[name=alice,password=secret]"]
# The arguments of Kafka's tool, and of the drop-in.
STORAGE_ARGUMENTS = ["format", "-c", str(CONFIGURATION), "-t", CLUSTER_ID, *SEEDS]


def write_configuration() -> None:
    CONFIGURATION.write_text(
        f"""process.roles=broker,controller
node.id=1
log.dirs={METADATA_DIRECTORY},{DATA_DIRECTORY}
listeners=PLAINTEXT://localhost:9092,CONTROLLER://{CONTROLLER}
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers={CONTROLLER}
log.cleaner.dedupe.buffer.size=2097152
"""
    )
