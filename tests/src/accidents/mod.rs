//! A judge of remedies that counts records. It shares no reader and no rule with the program.
//!
//! - An [`Accident`] changes the disk of a real node. It is a [`Row`] of a table, or is drawn.
//! - The [`Ledger`] has the batches that the unchanged disk serves.
//! - A [`Survey`] says where they are now, and its [`Service`] which of them a node would serve.
//! - An [`Operator`] asks `doctor`, and runs the printed commands.
//! - A [`Judgement`] compares the surveys before and after that.

mod accident;
mod answer;
mod backups;
mod batches;
mod consent;
mod drawn;
mod exposure;
mod files;
mod judgement;
mod ledger;
mod live_snapshots;
mod operator;
mod restores;
mod service;
mod survey;
mod table;

pub use accident::Accident;
pub use answer::Answer;
pub use backups::{BackupCase, Expected};
pub use batches::Batch;
pub use judgement::{Fault, Judgement, Property};
pub use ledger::{Ledger, Log};
pub use operator::{Followed, Operator};
pub use service::Service;
pub use survey::Survey;
pub use table::Row;

/// The directory of the metadata log.
const METADATA: &str = "__cluster_metadata-0";

/// The log directories of each disk. The first has the metadata log.
const DIRECTORIES: [&str; 2] = ["d1", "d2"];
