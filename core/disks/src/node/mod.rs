//! Reads the log directories of a node into plain values. Nothing here writes to disk. The checks
//! that turn these values into findings are in `startup`.
//!
//! | file | job |
//! |---|---|
//! | `on_disk` | the entry point: opens and reads a node |
//! | `folder`, `listing` | directory access that follows symbolic links |
//! | `disk`, `small_files`, `names` | a log directory, its text files, and Kafka's file names |
//! | `partition`, `segment`, `indexes`, `transactions` | the files of a partition |
//! | `krabka_files` | the files that identify krabka, and those that only it reads |
//! | `walk` | steps through a segment as Kafka does |
//! | `loaded_log`, `records` | the metadata log, loaded as Kafka would load it |
//! | `history`, `topic_history`, `directory_history`, `required_versions` | facts collected during that load |
//! | `replicas` | the comparison of several nodes' metadata logs |
//! | `summary`, `holdings`, `assignments` | values that are sent to other machines |
//! | `search` | records in files of any name |

mod assignments;
mod directory_history;
mod disk;
mod folder;
mod history;
mod holdings;
mod indexes;
mod krabka_files;
mod listing;
mod loaded_log;
pub(crate) mod names;
mod on_disk;
mod partition;
mod records;
mod replicas;
mod required_versions;
pub(crate) mod search;
mod segment;
mod small_files;
mod summary;
mod topic_history;
mod transactions;
mod walk;

pub(crate) use assignments::{Assignments, ReplicaLists};
pub(crate) use directory_history::ReplicaId;
pub(crate) use disk::{CheckpointedOffsets, Disk, InvalidCheckpoint, ShutdownMark};
pub(crate) use folder::{AccessProblems, NodeFiles};
pub use folder::{OpenLinked, node_user};
pub(crate) use history::LogEnd;
pub(crate) use holdings::{HeldTopic, Holdings, NO_EPOCH, StoredReplica};
pub(crate) use krabka_files::{HIGH_WATERMARK, Parsed, is_padding};
pub(crate) use listing::Listing;
pub(crate) use loaded_log::LoadedLog;
pub(crate) use on_disk::{NodeOnDisk, OpenNode, PartitionFacts};
pub(crate) use partition::{LEADER_EPOCHS_TMP, PartitionFiles, segment_file};
pub(crate) use records::{
    BadBatchHeader, LogTruncation, ReplayScope, ReplayedFile, ReplayedPrefix,
};
pub(crate) use replicas::{Replica, Replicas, observe_directory};
pub(crate) use required_versions::RequiredLevel;
pub(crate) use segment::{Segment, SegmentReader};
pub(crate) use small_files::{EpochStart, QuorumState, partition_key};
pub(crate) use summary::{Coverage, MAX_VOTERS, QuorumChange, RecordedVoter, ReplicaKey, Summary};
pub(crate) use transactions::TxnIndexCheck;
pub(crate) use walk::WalkSummary;

/// The subdirectory of a repair folder with the entries that the repair has moved aside.
pub(crate) const MOVED: &str = "moved";
