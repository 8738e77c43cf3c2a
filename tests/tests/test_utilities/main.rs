//! Tests the utilities in `tests/src`.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests change real directories themselves"
)]

mod crash;
mod forms;
mod golden;
mod memory;
mod real;
mod tree;
