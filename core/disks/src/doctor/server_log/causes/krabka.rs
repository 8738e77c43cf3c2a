//! Log patterns for krabka, from the logs in `tests/data/krabka`. They apply only to the log of a krabka
//! node, to which no other table applies.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, KEEP_IDENTITY};

const RUN_DOCTOR: Advice =
    Advice::Text("Stop the node, and run krabka-format doctor on all its log directories.");

causes! {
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
