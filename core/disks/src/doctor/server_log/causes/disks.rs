//! Log patterns for log directories that Kafka rejects. A log cannot show that changing a disk is
//! safe, so the advice leaves that to `doctor`.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{KEEP_FILES, KEEP_IDENTITY, RUN_DOCTOR, RUN_QUORUM};

causes! {
    // Identity
    Fatal ClusterIdMismatch, "Invalid cluster.id in…but read Some(",
        "The image apache/kafka:3.7.0 has stored the cluster id as Some(ID), which differs from ID.",
        "Set CLUSTER_ID to the stored text, including Some( and ).", KEEP_IDENTITY;
    Fatal ClusterIdMismatch,
        "Invalid cluster.id in" | "doesn't match stored clusterId" | "Mismatched cluster IDs",
        "The cluster id of a log directory differs from the configured one. A script may be \
         generating a new id at each start.",
        "Configure the cluster id that krabka-format info shows for the node's disks.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal NodeIdMismatch, "doesn't match previous node id" | "doesn't match stored node.id",
        "The node id of a log directory differs from the configured one.",
        "Set node.id to its previous value, or mount the node's own volume.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal ClusterIdMismatch | NodeIdMismatch, "BrokerMetadata is not consistent across log.dirs",
        "The log directories belong to different clusters or nodes.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal NotFormatted | DiskMissing | BrokerDirectory | MetaPropertiesLinked,
        "No `meta.properties` found in" | "No readable meta.properties files found",
        "A log directory has no meta.properties. It is new, its volume is not mounted, log.dirs names \
         another path, or the file is lost.", RUN_DOCTOR,
        "Do not format before that: a node that has had data would start empty, and can then erase \
         other replicas.";
    Fatal ServerProperties, "Found unexpected version in",
        "A log directory is formatted for KRaft, but the node was started with a ZooKeeper configuration.",
        "Start the node with its KRaft configuration, which sets process.roles.", KEEP_IDENTITY;
    Fatal NotMigrated | MetaProperties,
        "Unexpected version in meta.properties" | "Expected version 1, but found",
        "A log directory belongs to a ZooKeeper-mode broker.",
        "Migrate the cluster from ZooKeeper to KRaft.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal DuplicateDirectoryId, "Duplicate directory ID",
        "Two log directories have the same id: one is a copy of the other, or the same volume.",
        RUN_DOCTOR, KEEP_IDENTITY;
    Fatal ReservedDirectoryId, "Invalid reserved directory ID",
        "A log directory has an id that Kafka reserves.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal MetaProperties | NotARegularFile,
        "Error while reading meta.properties file" | "ID not found in" | "MetaProperties$Builder"
            | "Encountered I/O error in metadata log directory",
        "A meta.properties file is corrupt or unreadable.", RUN_DOCTOR, KEEP_IDENTITY;

    // The top level of a log directory
    Fatal ForeignName | LostAndFound, "lost+found…is not in the form",
        "A log directory is the root of a file system, and a broker stops on its lost+found.",
        "lost+found may contain records.", RUN_DOCTOR,
        "Do not just change log.dirs on a node that has data: it would start empty.";
    Fatal ForeignName | NestedLogDirectories | AsideName, "is not in the form of topic-partition",
        "A log directory contains a subdirectory that is not a partition.", RUN_DOCTOR, KEEP_FILES;
    Fatal MetadataLogElsewhere, "Found unexpected metadata location",
        "The metadata log is not in the configured directory.",
        "metadata.log.dir, or the order of log.dirs, may have changed.", RUN_DOCTOR, KEEP_FILES;
    Fatal DuplicatePartition, "Duplicate log directories" | "DirectoryNotEmptyException",
        "The node has two copies of a partition.", RUN_DOCTOR,
        "Do not delete either copy before that: the longer copy may not be the newer one.";

    // The quorum's own files
    Fatal VotersChanged, "is different from the voter set read from the state file",
        "controller.quorum.voters differs from the voters with which the node has run.",
        "Restore the previous controller.quorum.voters.", RUN_QUORUM,
        "Do not delete quorum-state: the new voters can then elect a leader without the metadata.";
    Fatal VoterSetsDiffer | VotersChanged, "is not one of the voters",
        "The leader is missing from this node's controller.quorum.voters.",
        "Give all nodes the same list. Kafka does not support adding a voter to a static quorum.",
        RUN_QUORUM, KEEP_FILES;
    Fatal QuorumState,
        "Error while reading the Quorum status" | "FileQuorumStateStore…Exception"
            | "FileBasedStateStore…Exception" | "Illegal leader Id",
        "The quorum-state file is corrupt.", RUN_DOCTOR,
        "Do not delete a voter's quorum-state before that: the file records the node's vote.";
    Fatal BootstrapRecords,
        "No FeatureLevelRecord for metadata.version" | "BootstrapDirectory…Exception"
            | "BootstrapMetadata…Exception",
        "The file with the bootstrap records is corrupt, or was written for a different Kafka \
         version.", RUN_DOCTOR,
        KEEP_FILES;

    // Releases
    Fatal LevelNotSupported | RecordNotSupported,
        "No MetadataVersion with" | "but this controller only supports" | "Unknown metadata id"
            | "Can't read version" | "which is not supported by this" | "Unsupported metadata.version",
        "The metadata has a feature level or a record that this Kafka version does not support. \
         Usually, this Kafka is older than the one that wrote the disks.",
        "Start the Kafka version that last ran on these disks. To check another version, run \
         krabka-format doctor --kafka-version VERSION.", KEEP_FILES;

    // Small files of logs
    Fatal EpochCheckpoint | QuorumState, "invalid partition leader epoch entry",
        "A log or the quorum-state file has an invalid leader epoch.", RUN_DOCTOR, KEEP_FILES;
    Fatal EpochCheckpoint,
        "leader-epoch-checkpoint…Malformed line" | "leader-epoch-checkpoint…entries in checkpoint file"
            | "leader-epoch-checkpoint…Unrecognised version"
            | "LeaderEpochCheckpointFile$Formatter…NumberFormatException",
        "A leader-epoch-checkpoint file is corrupt.", RUN_DOCTOR, KEEP_FILES;
    Fatal OffsetCheckpoint | EpochCheckpoint,
        "Malformed line in checkpoint file" | "entries in checkpoint file" | "Unrecognised version"
            | "CheckpointFile…Illegal Capacity",
        "A checkpoint file is corrupt.", RUN_DOCTOR, KEEP_FILES;
    Fatal PartitionMetadata,
        "in partition metadata file" | "PartitionMetadataReadBuffer…Exception"
            | "InconsistentTopicIdException" | "does not have a topic ID",
        "A partition.metadata file is missing or corrupt, or has another topic's id.", RUN_DOCTOR, KEEP_FILES;
    Fatal ForeignName,
        "offsetFromFile…NumberFormatException" | "Snapshots.parse…NumberFormatException"
            | "LogLoader…NumberFormatException",
        "A file in a partition has one of Kafka's file extensions, but its name is not an offset.", RUN_DOCTOR, KEEP_FILES;
    Fatal WrongIndex, "Unexpected aborted transaction version" | "CorruptIndexException",
        "An index is corrupt.", RUN_DOCTOR, KEEP_FILES;
    Fatal IsADirectory | ForeignName | NotARegularFile, "Is a directory",
        "Kafka expected a file, but found a directory. Docker creates a directory if the source \
         of a bind mount is missing.",
        "If the path is inside a log directory:", RUN_DOCTOR, KEEP_FILES;
    Fatal NotADirectory, "FileAlreadyExistsException" | "Not a directory",
        "Kafka expected a directory, but found a file or a dangling symlink.", RUN_DOCTOR, KEEP_FILES;

    // Snapshots and segments
    Rejected MetadataLogGap, "a new in-memory snapshot at epoch…already a snapshot with epoch",
        "The metadata log ends before its latest snapshot, which this Kafka version cannot handle.",
        RUN_DOCTOR, KEEP_FILES;
    Fatal SnapshotMissing, "Inconsistent snapshot state",
        "The snapshot that covers the start of the metadata log is missing.", RUN_DOCTOR, KEEP_FILES;
    Fatal DamagedBatch | RecordConflict | SegmentsOverlap, "Split operation is only permitted",
        "The offsets in a segment do not match its file name.", RUN_DOCTOR, KEEP_FILES;
    Fatal SnapshotDamaged | TornAfterCleanShutdown | DamagedBatch | BootstrapRecords,
        "CorruptRecordException",
        "A snapshot or a segment is corrupt.", RUN_DOCTOR, KEEP_FILES;
    Fatal RecordConflict | MetadataLogGap | SnapshotDamaged,
        "Unable to apply" | "Error loading metadata log record" | "Found duplicate TopicRecord"
            | "but no topic with that ID was found" | "must be greater than the last offset",
        "A record in the metadata log conflicts with earlier records.", RUN_DOCTOR, KEEP_FILES;
}
