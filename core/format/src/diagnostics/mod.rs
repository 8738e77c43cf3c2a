//! Findings about disks, and the rules that a format shares with `info` and `doctor`.
//!
//! A rule is a pure function from [`NodeFacts`] to a [`Finding`]: a [`Problem`], its
//! [`Consequence`] for the node, and a [`Remedy`]. A command chooses how much it reads and which
//! exit code a consequence gets. It never edits a finding.
//!
//! The rules are `identity`, `placement`, `bootstrap` and `partitions`. They need only file names
//! and bootstrap records. The rules that replay a log are in `krabka-format-disks`.

pub mod bootstrap;
mod bootstrap_files;
pub mod effects;
mod facts;
mod finding;
pub mod identity;
mod parser_exception;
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
pub use parser_exception::ParserException;
pub use problem::{Detail, Logged, Problem, problems};
pub use remedy::{Action, Condition, Remedy, ReturnedRecords, Transfer};
pub use target::Target;
