//! Findings about disks, and the rules that a format shares with `info` and `doctor`.
//!
//! A rule is a pure function from [`NodeFacts`] to a [`Finding`]: a [`Problem`], its
//! [`Consequence`] for the node, and a [`Remedy`]. A command chooses how much it reads and which
//! exit code a consequence gets. It never edits a finding.
//!
//! The rules are `id_conflicts`, `placement`, `bootstrap`, `partitions` and `mounts`. They read no
//! log. The rules that no format runs are in `krabka-format-disks`.

pub mod bootstrap;
mod bootstrap_files;
mod facts;
mod finding;
mod id_conflicts;
pub mod mounts;
pub mod never_joined;
pub mod other_product;
pub mod partitions;
pub mod placement;
mod problem;
pub mod rejoin;
mod remedy;
mod target;

pub use bootstrap_files::{Depth, MetadataLogState, UnreadReason};
pub use facts::{DirectoryFacts, NodeFacts};
pub use finding::Consequence;
pub use finding::Finding;
pub(crate) use id_conflicts::verify;
pub use id_conflicts::{id_conflicts, is_same_cluster};
pub use problem::{Detail, Logged, Problem, problems};
pub use remedy::{Action, Condition, Remedy, ReturnedRecords, Transfer};
pub use target::Target;
