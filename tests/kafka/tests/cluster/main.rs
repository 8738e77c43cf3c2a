//! Tests on real clusters that advice involving other nodes loses no acknowledged data (INV-8).
//!
//! A real cluster acknowledges records, group offsets, users, ACLs and settings, and is stopped. A
//! trial damages disks, follows what the program prints, and then looks for every entry of that
//! ledger.
//!
//! Each trial runs once. `make test-nodes SUITE=cluster` runs the table of one damaged node, and
//! `make test-nodes SUITE=recovery` that of restores. `DAMAGE=NodeLost` chooses a part.
//! `FAILED_DISKS=FOLDER` keeps the disks and the logs of each trial that fails.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "the tests damage disks, and print their table"
)]

mod advice;
mod base;
mod cluster;
mod damage;
mod ledger;
mod live_clients;
mod one_volume;
mod recovery;
mod segments;
mod table;
mod tools;
