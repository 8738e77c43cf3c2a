//! Whole formats on a file system in memory. The tests check the order of their steps, and their
//! results after crashes, after faults and on hostile directory trees.
//!
//! The invariants (INV-1 to INV-6) are those of `docs/internals/invariants.md`.

mod argument_mistakes;
mod concurrent;
mod crash;
mod dry_run;
mod faults;
mod hostile;
mod plans;
mod refused;
mod runs;
mod second_crash;
mod skipped_syncs;
mod swapped_steps;
