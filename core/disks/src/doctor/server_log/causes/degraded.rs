//! Log patterns for a running node that does not serve some of its data. If several rows with the
//! same first code match, only the earliest is reported.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, RUN_DOCTOR};

const CHECK_STRAYS: Advice = Advice::Text(
    "That is harmless if the topic was deleted or the replica was reassigned, \
    which the log does not show. Otherwise:",
);

causes! {
    Offline DamagedFiles | NoAccess | NoSpace | InputOutput,
        "Stopping serving replicas in dir" | "Stopping serving logs in dir"
            | "Stopped serving replicas in dir" | "due to failure on log directory",
        "A log directory is offline, so the node does not serve its partitions.", RUN_DOCTOR, KEEP_FILES;
    Offline DamagedFiles | NoAccess | NoSpace | InputOutput, "there are potentially offline log directories",
        "The node does not serve a partition, because a log directory is offline.", RUN_DOCTOR, KEEP_FILES;
    Degraded StrayPartition, "marked stray and renamed",
        "Kafka has renamed at least one partition to -stray, and does not serve its records.",
        CHECK_STRAYS, RUN_DOCTOR, KEEP_FILES;
    Degraded StrayPartition, "Found stray log dir",
        "Kafka has found at least one stray partition, and does not serve its records.",
        CHECK_STRAYS, RUN_DOCTOR, KEEP_FILES;
    Note StrayDirectory, "Loaded stray log",
        "An earlier start has renamed at least one partition to -stray. Kafka does not serve that copy.",
        CHECK_STRAYS, RUN_DOCTOR, KEEP_FILES;
}
