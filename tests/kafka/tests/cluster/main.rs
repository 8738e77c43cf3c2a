//! The judge of all advice that involves other nodes (INV-8).
//!
//! A real cluster acknowledges records, group offsets and users, and is stopped. A trial damages one
//! node, follows what the program prints, and then looks for every entry of that ledger. Who leads
//! after a cold start depends on the node ids, so each trial runs for every choice of the node.
//!
//! Each trial runs once. `make test-cluster` runs the whole table, and `DAMAGE=NodeLost` a part.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "the tests damage disks, and print their table"
)]

mod advice;
mod cluster;
mod damage;
mod ledger;
mod majority;
mod table;
