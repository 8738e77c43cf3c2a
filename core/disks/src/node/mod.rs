//! What is on the disks of a node. This module only reads, and judges nothing: `rules` does.

mod assignments;
mod bootstrap;
mod demands;
mod disk;
mod facts;
mod folder;
mod history;
mod holdings;
mod indexes;
mod listing;
mod loaded_log;
pub(crate) mod names;
mod on_disk;
mod partition;
mod records;
mod replicas;
pub(crate) mod search;
mod segment;
mod small_files;
mod summary;
mod survivor;
mod topic_history;
mod transactions;

pub(crate) use assignments::{Assignments, Lists};
pub(crate) use bootstrap::{Bootstrap, Depth, MetadataLog, Unread};
pub(crate) use demands::Level;
pub(crate) use disk::{Checkpointed, Disk, RefusedFile, ShutdownMark};
pub(crate) use folder::{Files, Obstacles};
pub use folder::{OpenLinked, node_user};
pub(crate) use history::LogEnd;
pub(crate) use holdings::{HeldReplica, HeldTopic, Holdings, NO_EPOCH};
pub(crate) use listing::Listing;
pub(crate) use loaded_log::LoadedLog;
pub(crate) use on_disk::{NodeOnDisk, OpenNode, PartitionFacts};
pub(crate) use partition::{NEW_EPOCHS, PartitionFiles, segment_file};
pub(crate) use records::{Beginning, Cut, Misfit, Replayed, Scope};
pub(crate) use replicas::{Replica, Replicas, directory};
pub(crate) use segment::{Segment, SegmentReader};
pub(crate) use small_files::{EpochStart, QuorumState, partition_key};
pub(crate) use summary::{Coverage, MAX_VOTERS, QuorumChange, RecordedVoter, ReplicaKey, Summary};
pub use survivor::{InvalidSurvivor, Survivor};
pub(crate) use transactions::Check;

pub(crate) use facts::{DirectoryFacts, NodeFacts};
