//! Compares the verdicts and remedies of `krabka-format doctor` with real Apache Kafka nodes.
//!
//! `tests/data/node-states` has disks, and tables of shell commands that change them. Each row says
//! what Kafka 4.3.1 then did. `make test-nodes SUITE=doctor` compares these rows. These variables
//! change a run:
//!
//! | variable | meaning |
//! |---|---|
//! | `STATES='more states/clean'` | only these tables and rows |
//! | `REMEDIES=no` | do not try the printed commands |
//! | `JUDGES=8` | the number of trials at the same time |
//!
//! `used_disks.rs` does the same for `tests/data/used-disks/more.tsv`, whose rows `USED='NAME…'`
//! chooses. `accidents.rs`, `backups.rs` and `held_out.rs` count the records that a node serves
//! after the remedies.
//!
//! The other ignored tests write the data. To add a state, add a row with a name and a command,
//! and run this program with `--ignored record::`.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests use the real file system itself, not through the tested program"
)]
#![allow(clippy::print_stdout, reason = "the results are reports")]

mod accidents;
mod agreement;
mod backups;
mod bases;
mod changed_disks;
mod comparison;
mod disk;
mod first_start;
mod full;
mod healthy;
mod held_out;
mod killed_nodes;
mod leftovers;
mod log;
mod moved_disks;
mod node_runner;
mod owners;
mod random;
mod record;
mod recovery;
mod remedy;
mod removed_disks;
mod report;
mod served_records;
mod table;
mod trial;
mod upgrades;
mod used_disks;
mod workers;
