//! Interrupts a format in memory, and checks the invariants of docs/internals/invariants.md.

mod crash;
mod expected;
mod faults;
mod run;

pub use crash::{check_durable_after_run, copy_disk, crash_again, crash_states_at, initial_disk};
pub(crate) use expected::read_meta_properties;
pub use expected::{Baseline, check_durable, is_formatted};
pub use faults::check_each_fault;
pub use run::Run;
