//! Utilities shared by the test suites. Their own tests are in `tests/test_utilities`.
//!
//! - [`memory`] is an in-memory file system with fault injection and crash simulation.
//! - [`platform`] runs the program on that file system, with a fake clock and fake entropy.
//! - [`formatter`] advances a format step by step, to interleave concurrent runs.
//! - [`interruptions`] crashes or fails a run at each step, and checks the result.
//! - [`dumped`] captures the output of `dump` for an in-memory file.
//! - [`forms`] runs the program in each *form*: native, sandboxed, in Node.js and in wasmtime.
//! - [`fuzz`] has the fuzz targets.
//! - [`suite`] runs each case in every form of [`forms`].
//! - [`command_line`] and [`doctor`] run commands in a case of a suite.
//! - [`command_tables`] runs the tables of shell commands in `tests/data/commands`.
//! - [`storage`] runs the program `kafka-storage` from a shell, often on a [`combined_node`].
//! - [`starts`] has configurations, and whether real nodes started with them.
//! - [`format_cases`] combines roles, quorum flags, users and disks into small clusters.
//! - [`kept_logs`] saves the server logs of real nodes, and scores `doctor` on them.
//! - [`releases`] has the recorded results of `kafka-storage` in each release of Kafka.
//! - [`environment`] hides the caller's umask and user from the tests, and checks privileges.
//! - [`tools`] reports a test that lacks an external program or a privilege.
//! - [`tree`] compares real directory trees, time stamps included.
//! - [`rows`] takes a sample of a long table.
//! - [`random`] generates reproducible random values.
//! - [`schema`] checks JSON against the schemas in docs/schema.
//! - [`accidents`] counts the records of a disk, before and after the remedies of `doctor`.
//! - [`guide`] runs the commands of the manual's guides.
//! - [`golden`] reads `tests/data`.
#![allow(
    clippy::disallowed_methods,
    reason = "tests inspect the real file system directly"
)]
#![allow(
    clippy::missing_panics_doc,
    reason = "test utilities report failures by panicking"
)]
#![allow(
    clippy::must_use_candidate,
    clippy::return_self_not_must_use,
    reason = "builders are chained in tests, where a lost value shows at once"
)]

pub mod accidents;
pub mod combined_node;
pub mod command_line;
pub mod command_tables;
pub mod deadline;
pub mod doctor;
pub mod dumped;
pub mod environment;
pub mod format_cases;
pub mod formatter;
pub mod forms;
pub mod fuzz;
pub mod golden;
pub mod guide;
pub mod interruptions;
pub mod kept_logs;
pub mod memory;
pub mod platform;
pub mod random;
pub mod releases;
pub mod rows;
pub mod schema;
pub mod segment_damage;
pub mod starts;
pub mod stopped_cluster;
pub mod storage;
pub mod stored_records;
pub mod suite;
pub mod text_encodings;
pub mod tools;
pub mod tree;
pub mod used_disks;
pub mod verdict_exceptions;
pub mod volumes;
