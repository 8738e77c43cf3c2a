//! Checks that the remedies of `doctor` lose no records and resurrect none, by counting batches
//! before and after. It shares no reader and no rule with the program under test.
//!
//! - An [`Accident`] changes the recorded disk of a real node. It is a table [`Row`], or random.
//! - The [`Ledger`] lists the batches that the original disk serves.
//! - A [`Survey`] finds them on the changed disk, and its [`StartupPrediction`] predicts which of
//!   them a node would serve.
//! - An [`Operator`] runs `doctor` and the commands that it prints.
//! - A [`RemedyOutcome`] compares the disk before and after those commands.

mod accident;
mod backup_copies;
mod backups;
mod batches;
mod consent;
mod doctor_output;
mod files;
mod ledger;
mod live_snapshots;
mod loaded_partition;
mod operator;
mod properties;
mod random;
mod startup_model;
mod survey;
mod table;

pub use accident::Accident;
pub use backups::{BackupCase, ExpectedRecovery};
pub use batches::Batch;
pub use doctor_output::DoctorOutput;
pub use ledger::{Ledger, Log};
pub use operator::{Operator, RemedyRounds};
pub use properties::{Property, RemedyOutcome, Violation};
pub use startup_model::StartupPrediction;
pub use survey::Survey;
pub use table::Row;

/// The directory of the metadata log.
const METADATA: &str = "__cluster_metadata-0";

/// The log directories of each disk. The first has the metadata log.
const DIRECTORIES: [&str; 2] = ["d1", "d2"];
