//! The findings about configurations, and the rules about them that a node's disks can decide. All
//! other rules about configurations are in `krabka-format-check`.

mod bootstrap;
mod finding;
mod history;
mod place;
mod suspicion;

pub use bootstrap::{Expectation, Expected};
pub use finding::ConfigFinding;
pub use history::{History, PlannedBootstrap};
pub use place::{FileLine, Place};
pub use suspicion::{ScramLogin, Suspicion};
