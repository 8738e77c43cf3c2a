//! The configuration rules whose result depends on a node's disks, or on its format command.

mod bootstrap;
pub(crate) mod broker_login;
mod history;
mod suspicion;

pub use bootstrap::{Expectation, Expected};
pub use broker_login::BrokerLogin;
pub use history::{ClusterFacts, LoggedUsers, MigrationState, PlannedBootstrap, ScramUsers};
pub use suspicion::{EnabledMigration, ScramLogin, Suspicion};
