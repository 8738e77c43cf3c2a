//! The configuration rules whose result depends on a node's disks, or on its format command.

mod bootstrap;
mod history;
mod suspicion;

pub use bootstrap::{Expectation, Expected};
pub use history::{ClusterFacts, LoggedUsers, MigrationState, PlannedBootstrap, ScramUsers};
pub use suspicion::{EnabledMigration, ScramLogin, Suspicion};
