//! The findings about configurations, and the rules about them that a node's disks can decide. All
//! other rules about configurations are in `krabka-format-check`.

mod finding;
mod place;
mod suspicion;

pub use finding::ConfigFinding;
pub use place::{FileLine, Place};
pub use suspicion::{History, ScramLogin, Suspicion};
