//! `check --against`: finds the edits that break a node that has run.
//!
//! ```text
//! old nodes --disks--> formatted disks with the traces of a start --pairing--> the new nodes' disks
//! new nodes --replay--> their real format, and the startup rules of doctor --edits--> findings
//! ```
//!
//! No startup rule is repeated here. `left_behind` has the one rule that no node can see: a disk that
//! nothing mounts. `settings` and `owner` have what a disk in memory cannot show.
//!
//! An error rests only on what the old files state. The admin API may have changed levels, voters and
//! users since, and other files may have formatted the disks.

mod comparison;
mod disks;
pub(crate) mod edits;
mod format;
mod founded;
pub(crate) mod left_behind;
pub(crate) mod owner;
mod pairing;
mod replay;
pub(crate) mod report;
pub(crate) mod settings;
mod version;

pub(crate) use report::add_findings;
