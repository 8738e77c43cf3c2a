//! `kafka-storage format`, from its arguments to its plan. `check` calls the same two steps.
//!
//! With the configuration available, it has one more step than a format with flags: `doctor`
//! examines the planned result, and each failure that it predicts becomes a warning (INV-14).

mod bind;
mod configuration;
mod installation;
mod plan;
mod sandbox;

pub use bind::{DropInFormat, Rejection};
pub use configuration::Configuration;
pub use installation::Installation;
pub use plan::Progress;
