//! Whole formats on a file system in memory. The tests check the order of their
//! steps, and their results after crashes, after faults and on hostile
//! directory trees.
//!
//! The invariants (INV-1 to INV-6) are those of `docs/internals/durability.md`.

mod at_once;
mod crash;
mod dry;
mod faults;
mod hostile;
mod mutation;
mod plans;
mod refused;
mod runs;
mod swapped;
mod twice;
