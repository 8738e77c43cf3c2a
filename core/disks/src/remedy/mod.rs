//! Remedies as values: advice in words, and the actions that carry it out.
//!
//! No action deletes or replaces a file, so each can be undone by moving the files back. The
//! actions on a node's files become [`Work`] for `repair`, which judges the node again first.
//!
//! | file | job |
//! |---|---|
//! | `directories`, `metadata_log`, `partitions` | the remedies for one node |
//! | `peers` | all other advice that involves other nodes |
//! | `restore` | the steps of a restore |
//! | `release` | what to do before an upgrade, or before going back |
//! | `work`, `offer`, `id` | what `repair` is to do, and how it knows a finding again |
//! | `shell` | the one renderer, for `sh` |
//! | `quoting` | names as words of `sh` |

pub(crate) mod directories;
mod id;
pub(crate) mod metadata_log;
mod offer;
pub(crate) mod partitions;
pub(crate) mod peers;
mod quoting;
pub(crate) mod release;
pub(crate) mod restore;
mod shell;
mod work;

pub use id::{FindingId, InvalidFindingId};
pub(crate) use id::{Identified, LastSegment};
pub(crate) use offer::{Consent, Offer, Offers};
pub(crate) use shell::{
    Flag, OwnerLine, RepairLine, command, command_on, command_with, move_command, old_log_command,
};
pub(crate) use work::{ByteRange, Change, Edit, EntryPath, LogFile, RestoredLog, Work};

/// Stands for the path of its finding in an advice. Findings with equal advice are listed together,
/// so `doctor` fills in the path only once it has grouped them.
pub(crate) const PATH: &str = "the reported path";
