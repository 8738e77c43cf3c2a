//! Remedies as values: advice for the operator, and the actions that carry it out.
//!
//! The actions on a node's files become [`Work`] for `repair`, which first diagnoses the node
//! again. No action deletes or overwrites a file, so moving the files back undoes a repair.
//!
//! | file | job |
//! |---|---|
//! | `directories`, `metadata_log`, `partitions` | the remedies for one node |
//! | `peers` | all other advice that involves other nodes |
//! | `krabka` | all advice for krabka, and the type of advice that is only for Kafka |
//! | `restore` | advice before and after a restore |
//! | `release` | advice before an upgrade or downgrade of Kafka |
//! | `work`, `offer`, `id` | the changes that `repair` makes, and the id that selects them |
//! | `shell` | renders commands for `sh` |
//! | `quoting` | quotes untrusted names for `sh` |
#![deny(clippy::wildcard_enum_match_arm)]

pub(crate) mod directories;
mod id;
pub(crate) mod krabka;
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
pub(crate) use id::{FindingIdInputs, LastSegment};
pub(crate) use offer::{Consent, Offer, Offers};
pub(crate) use shell::{
    ChownCommand, Flag, RepairCommand, command, command_on, command_with, move_command,
};
pub(crate) use work::{ByteRange, Change, Edit, EntryPath, LogFile, RestoredLog, Work};

/// A placeholder for the finding's path in advice. Findings with equal advice are listed together,
/// so `doctor` substitutes the path only after it has grouped them.
pub(crate) const PATH: &str = krabka_format_formatter::internal::diagnostics::Remedy::PATH;

/// The record in the folder of a finished repair.
pub(crate) const REPAIR_DONE: &str = "done.json";

/// The directory for copies in the folder of a repair.
pub(crate) const REPAIR_COPIES: &str = "copied";
