//! The names of the files in a log directory, the two layouts, and the kinds of directory.
//!
//! The name `meta.properties` is defined in [`crate::meta_properties`].

use alloc::format;
use alloc::string::String;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// The name under which `meta.properties` is written, before it is renamed into place.
pub const META_PROPERTIES_TMP: &str = "meta.properties.tmp";

/// Returns the name under which root creates the directory `name`, until it has its owner. The
/// digest keeps the name short, and distinct for nodes that are formatted side by side.
pub fn temporary_directory_name(name: &str) -> String {
    let digest = Sha256::digest(name);
    let number = u64::from_be_bytes(digest.first_chunk().copied().unwrap_or_default());
    format!(".krabka-format-{number:016x}.tmp")
}

/// The empty file on which a run tries owners and modes. It holds nothing, so a survey ignores it, and
/// the next trial removes one that a crash has left.
pub const TRIAL_FILE: &str = ".krabka-format-trial.tmp";

/// The manifest of the bootstrap records, for operators to read.
pub const BOOTSTRAP_MANIFEST: &str = "bootstrap.json";
/// The bootstrap records, in krabka's encoding.
pub const BOOTSTRAP_RECORDS: &str = "bootstrap.records.bin";
/// The directory of the metadata log, `__cluster_metadata` partition 0.
pub const METADATA_PARTITION: &str = "__cluster_metadata-0";
/// The directory in [`METADATA_PARTITION`] for the snapshots of a krabka node that is only a
/// broker.
pub const OBSERVER: &str = "observer";
/// The snapshot at offset 0 and epoch 0 (KIP-630's naming): the zero
/// checkpoint.
pub const ZERO_CHECKPOINT: &str = "00000000000000000000-0000000000.checkpoint";
/// The segment of the metadata log that a node creates at its first start.
pub const FIRST_SEGMENT: &str = "00000000000000000000.log";
/// The prefix and suffix of the temporary name that Kafka's formatter gives the zero checkpoint.
/// Between them is a random number.
const UNFINISHED_ZERO_CHECKPOINT: [&str; 2] =
    ["00000000000000000000-0000000000-", ".checkpoint.part"];
/// The bootstrap records, in Kafka's encoding, as Kafka up to 4.3 writes them.
pub const BOOTSTRAP_CHECKPOINT: &str = "bootstrap.checkpoint";
/// The `meta.properties` of krabka 0.x. The formatter ignores the file, and leaves it in place.
pub const LEGACY_META_PROPERTIES: &str = "meta.properties.json";

/// The file that a running broker locks in each of its log directories (Kafka's
/// `LogManager.LockFileName`). It remains after the broker has stopped.
pub const BROKER_LOCK: &str = ".lock";

/// The file that a broker writes at a clean shutdown, so that the next start skips log recovery.
pub const CLEAN_SHUTDOWN: &str = ".kafka_cleanshutdown";

/// The files that a broker keeps in each log directory (Kafka's `LogManager`,
/// `ReplicaManager` and `CleanShutdownFileHandler`).
pub const BROKER_FILES: [&str; 6] = [
    BROKER_LOCK,
    CLEAN_SHUTDOWN,
    CLEANER_OFFSETS,
    LOG_START_OFFSETS,
    RECOVERY_POINTS,
    HIGH_WATERMARKS,
];
pub const CLEANER_OFFSETS: &str = "cleaner-offset-checkpoint";
pub const LOG_START_OFFSETS: &str = "log-start-offset-checkpoint";
pub const RECOVERY_POINTS: &str = "recovery-point-offset-checkpoint";
pub const HIGH_WATERMARKS: &str = "replication-offset-checkpoint";

/// The topic of the metadata log.
pub const METADATA_TOPIC: &str = "__cluster_metadata";
/// The *aside directory*, into which a repair moves files instead of deleting them.
///
/// It is inside the log directory, since no other place is certain to be on the same volume. It is
/// named like a partition of the metadata topic: a broker skips those, but fails on a directory
/// that is not named like a partition (`LogManager.loadLogs`).
pub const ASIDE: &str = "__cluster_metadata-999";
/// The name of the aside directory in version 0.3.0. Kafka 3.5 fails to start on this name.
pub const OLD_ASIDE: &str = "__cluster_metadata-0.aside-stray";
/// The file in the aside directory that records a repair in progress.
pub const REPAIR_BEGUN: &str = "begun.json";
/// The partition numbers for directories that are set aside by renaming them in place.
const EXTRA_ASIDE_PARTITIONS: core::ops::Range<u16> = 1000..2000;
/// The cache of tiered storage. A broker treats every other subdirectory as a partition.
pub const REMOTE_INDEX_CACHE: &str = "remote-log-index-cache";

/// The directory for files that fsck recovers. It marks the root of a file system.
pub const LOST_AND_FOUND: &str = "lost+found";

/// The files that a node keeps beside the segments of a partition, and that are not named after an
/// offset.
pub const PARTITION_FILES: [&str; 3] = [LEADER_EPOCHS, PARTITION_METADATA, QUORUM_STATE];
/// The file with the first offset of each leader epoch.
pub const LEADER_EPOCHS: &str = "leader-epoch-checkpoint";
/// The file with the id of the topic. A metadata log has this file too.
pub const PARTITION_METADATA: &str = "partition.metadata";
/// The file with the leader that the node knows, and the node's vote. Only a metadata log has it.
pub const QUORUM_STATE: &str = "quorum-state";

/// The file that krabka's broker creates in a log directory at its first start.
pub const INCARNATION_ID: &str = "incarnation_id";

/// The files that an interrupted run in krabka's layout leaves in a log directory. The next
/// run removes each by name, if its content begins as expected
/// ([`can_be_left`](crate::log_directories::unfinished::can_be_left)). Nothing is ever
/// removed recursively.
const KRABKA_UNFINISHED_FILES: [&str; 3] =
    [BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, META_PROPERTIES_TMP];

/// The files that interrupted runs in the two layouts leave. A run in Kafka's layout removes all of
/// them.
const ALL_UNFINISHED_FILES: [&str; 4] = [
    BOOTSTRAP_CHECKPOINT,
    BOOTSTRAP_MANIFEST,
    BOOTSTRAP_RECORDS,
    META_PROPERTIES_TMP,
];

/// Lists the names for directories that are set aside by renaming them in place.
pub fn extra_aside_names() -> impl Iterator<Item = String> {
    EXTRA_ASIDE_PARTITIONS.map(|number| alloc::format!("{METADATA_TOPIC}-{number}"))
}

/// Returns whether this is the name of a directory that holds files which a repair has set aside.
pub fn is_aside(name: &str) -> bool {
    let number = name
        .strip_prefix(METADATA_TOPIC)
        .and_then(|rest| rest.strip_prefix('-')?.parse().ok());
    [ASIDE, OLD_ASIDE].contains(&name)
        || number.is_some_and(|number| EXTRA_ASIDE_PARTITIONS.contains(&number))
}

/// Returns whether a killed run of Kafka's formatter can have left a file with this name in the
/// directory of the metadata log. A node writes no such file: it never makes a snapshot at offset 0
/// and epoch 0.
pub(crate) fn is_unfinished_zero_checkpoint(name: &str) -> bool {
    let [prefix, suffix] = UNFINISHED_ZERO_CHECKPOINT;
    let rest = name.strip_prefix(prefix);
    rest.is_some_and(|rest| rest.ends_with(suffix))
}

/// Returns whether a name is that of a snapshot or of a segment, as Kafka writes them.
pub fn is_snapshot_or_segment(name: &str) -> bool {
    let has_digits =
        |text: &str, count| text.len() == count && text.bytes().all(|byte| byte.is_ascii_digit());
    let snapshot = name.strip_suffix(".checkpoint");
    match snapshot.and_then(|id| id.split_once('-')) {
        Some((offset, epoch)) => has_digits(offset, 20) && has_digits(epoch, 10),
        None => (name.strip_suffix(".log")).is_some_and(|offset| has_digits(offset, 20)),
    }
}

/// The files that can hold bootstrap records.
pub const SEEDED_FILES: [&str; 4] = [
    BOOTSTRAP_CHECKPOINT,
    BOOTSTRAP_MANIFEST,
    BOOTSTRAP_RECORDS,
    ZERO_CHECKPOINT,
];

/// The set of files that hold the bootstrap records. It depends on the broker that reads them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Layout {
    /// For krabka: `bootstrap.records.bin`, `bootstrap.json`, and in a dynamic quorum also the zero
    /// checkpoint. As in Kafka 4.4, this checkpoint contains the bootstrap records. If no broker is
    /// named, requested users, ACLs or levels also go to `bootstrap.checkpoint`.
    #[default]
    Krabka,
    /// For Apache Kafka from 3.3 on, as Kafka 4.3 writes it: `bootstrap.checkpoint` and, if the
    /// first voters are known, the zero checkpoint. This checkpoint has no metadata records.
    Kafka,
}

impl Layout {
    /// Returns the files of an unfinished run that a run in this layout removes.
    pub(crate) const fn unfinished_files(self) -> &'static [&'static str] {
        match self {
            Self::Krabka => &KRABKA_UNFINISHED_FILES,
            Self::Kafka => &ALL_UNFINISHED_FILES,
        }
    }

    /// Returns the name of the program that reads this layout.
    pub const fn owner(self) -> &'static str {
        match self {
            Self::Krabka => "krabka",
            Self::Kafka => "Apache Kafka",
        }
    }
}

/// The kind of a log directory (Kafka's `Formatter.DirectoryType`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DirectoryKind {
    /// Holds partitions; gets `meta.properties` only.
    Data,
    /// The metadata log directory of a node in a static quorum, or of a node with
    /// `--no-initial-controllers`.
    StaticMetadata,
    /// The metadata log directory of a node that `--initial-controllers` does not list.
    DynamicMetadataNonVoter,
    /// The metadata log directory of one of the first voters: the node of `--standalone`, or one of
    /// the initial controllers.
    DynamicMetadataVoter,
}

impl DirectoryKind {
    /// Returns the name of this kind in the progress lines (`DirectoryType.description`).
    pub const fn description(self) -> &'static str {
        match self {
            Self::Data => "data directory",
            Self::StaticMetadata => "metadata directory",
            Self::DynamicMetadataNonVoter => "dynamic metadata directory",
            Self::DynamicMetadataVoter => "dynamic metadata voter directory",
        }
    }
}
