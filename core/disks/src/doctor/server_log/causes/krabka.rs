//! Log patterns for krabka, from the logs in `tests/data/krabka`. They apply only to the log of a krabka
//! node, to which no other table applies.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, KEEP_IDENTITY};

const RUN_DOCTOR: Advice =
    Advice::Text("Stop the node, and run krabka-format doctor on all its log directories.");

const BEFORE_RESTART: Advice = Advice::Text(
    "Stop the node, and fix the disk. Run krabka-format doctor on all its log directories before it \
     starts again: empty copies of the partitions may hide their records.",
);

causes! {
    Offline NoSpace,
        "marking offline…No space left on device" | "marking offline…Disk quota exceeded"
        | "flipped to OFFLINE…No space left on device" | "flipped to OFFLINE…Disk quota exceeded",
        "A log directory is offline, because its file system is full.", BEFORE_RESTART;
    Offline ReadOnly,
        "marking offline…Read-only file system" | "flipped to OFFLINE…Read-only file system",
        "A log directory is offline, because its file system is read-only.", BEFORE_RESTART;
    Offline NoAccess,
        "marking offline…Permission denied" | "flipped to OFFLINE…Permission denied",
        "A log directory is offline, because the node's user may not write to it.", BEFORE_RESTART;
    Offline InputOutput, "marking offline" | "flipped to OFFLINE",
        "A log directory is offline, because the node cannot write to it.", BEFORE_RESTART;

    // The errors of the operating system precede those about the file at which they occur.
    Fatal NoSpace, "No space left on device" | "Disk quota exceeded",
        "A file system is full.",
        "Enlarge the volume, or free up space outside the log directories. Do not delete segments.", RUN_DOCTOR;
    Fatal ReadOnly, "Read-only file system",
        "The node writes to a file system that is read-only.", "Mount it writable.", RUN_DOCTOR;
    Fatal PortTaken, "Address already in use",
        "The port is already in use by another process or listener.",
        "Stop that process (ss -ltnp shows it), or give the listener another port.";
    Fatal HostUnknown, "Cannot assign requested address",
        "A listener's address is not one of this machine or container.",
        "Listen on 0.0.0.0. The address for clients belongs in --advertised-listener.";
    Fatal NoAccess, "Permission denied" | "Operation not permitted",
        "The node's user may not use this path or port.",
        "Change the owner of a path to that user with chown, or set fsGroup in Kubernetes.", KEEP_FILES;
    Fatal TooManyOpenFiles, "Too many open files",
        "The process has reached its open file limit.", "Raise ulimit -n, or LimitNOFILE, to 100000 or more.";
    Fatal InputOutput, "Input/output error",
        "The disk or its file system is failing.",
        "See the system log for details. Copy the disk before any repair.", RUN_DOCTOR;

    Fatal ClusterIdMismatch, "INCONSISTENT_CLUSTER_ID: configured cluster id" | "Invalid cluster.id in",
        "The cluster id of a log directory differs from that of --cluster-id, or of another directory.",
        "Pass the cluster id that krabka-format info shows for the node's disks.", KEEP_IDENTITY;
    Fatal NodeIdMismatch, "doesn't match previous node id",
        "The node id of a log directory differs from --broker-id.",
        "Pass the previous id, or mount the node's own volume.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal NotFormatted | MetaProperties,
        "No `meta.properties` found in" | "No readable meta.properties files found",
        "The metadata log directory has no readable meta.properties. It is new, its volume is not \
         mounted, or the file is lost.", RUN_DOCTOR,
        "Do not format before that: a node that has had data would start empty, and can then erase \
         other replicas.";
    Fatal MetaProperties, "Encountered I/O error in metadata log directory",
        "The meta.properties of the metadata log directory is damaged.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal DuplicateDirectoryId, "Duplicate directory ID",
        "Two log directories have the same id: one is a copy of the other, or the same volume.",
        RUN_DOCTOR, KEEP_IDENTITY;
    Fatal MetadataLogElsewhere, "Found unexpected metadata location in data directory",
        "The metadata log is not in the configured directory.",
        "--log-dir or --metadata-log-dir may have changed.", RUN_DOCTOR, KEEP_FILES;
    Fatal BootstrapRecords, "bootstrap file…bootstrap.records.bin",
        "The bootstrap records are damaged.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal QuorumState, "quorum-state file",
        "The file with the controller's vote is damaged.", RUN_DOCTOR, KEEP_FILES;
    Fatal OffsetCheckpoint, "high-watermark file",
        "The high-watermark file of the metadata log has an unknown version.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal OffsetCheckpoint, "bad log start offset checkpoint",
        "The log-start-offset-checkpoint of a partition is damaged.", RUN_DOCTOR, KEEP_FILES;
    Fatal EpochCheckpoint,
        "leader-epoch-checkpoint file" | "bad checkpoint row" | "leader epoch checkpoint rows",
        "The leader-epoch-checkpoint of a partition is damaged.", RUN_DOCTOR, KEEP_IDENTITY;
    Fatal WrongIndex, "corrupt log: txnindex",
        "The transaction index of a segment is damaged.", RUN_DOCTOR, KEEP_FILES;
    Fatal SnapshotDamaged | DamagedBatch, "records: CRC mismatch",
        "A snapshot or a segment is damaged.", RUN_DOCTOR, KEEP_FILES;
    Fatal LevelNotSupported, "Tried to apply FeatureLevelRecord",
        "The metadata has a feature level that this krabka does not support, or only as an unstable one.",
        "Start the version that last ran on these disks. A node that has never run needs a new format, \
         with --krabka-version.";
    Summary DamagedFiles, "corrupt log: " | "startup failed: records: ",
        "krabka cannot load a log.", RUN_DOCTOR, KEEP_FILES;
    Waiting ControllerUnreachable, "assign_replicas_to_dirs report failed…Connection refused",
        "The broker cannot reach the controller.",
        "Check that --controller-listen-addr has the port that krabka-format info shows for this voter, \
         and that the other controllers run.";
}
