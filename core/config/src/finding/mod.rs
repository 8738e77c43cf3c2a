//! The finding type for configurations, and the configuration rules that depend on a node's disks.
//! All other configuration rules are in `krabka-format-check`.

mod bootstrap;
mod config_finding;
mod history;
mod place;
mod problem;
mod rule;
mod suspicion;

pub use bootstrap::{Expectation, Expected};
pub use config_finding::{ConfigFinding, Omission};
pub use history::{ClusterFacts, LoggedUsers, MigrationState, PlannedBootstrap, ScramUsers};
pub use place::{FileLine, Place};
pub use problem::ConfigProblem;
pub use rule::{InFormat, Rule, Severity};
pub use suspicion::{EnabledMigration, ScramLogin, Suspicion};
