//! Interrupts a format in memory, and checks the invariants of docs/internals/durability.md.

mod crash;
mod expected;
mod faults;
mod run;

pub use crash::{check_end, copy, crash_again, disk, states};
pub(crate) use expected::read_meta_properties;
pub use expected::{Expected, check_durable, is_formatted};
pub use faults::check_each;
pub use run::Run;
