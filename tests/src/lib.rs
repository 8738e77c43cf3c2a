//! The test kit of krabka-format. Like any other code, it is documented and
//! tested (`tests/test_utilities`).
//!
//! - [`memory`] is a file system in memory that fails, crashes and loses
//!   unsynced data when a test says so.
//! - [`platform`] runs the program over this file system, with a clock and entropy
//!   that a test sets.
//! - [`formatter`] is one of several concurrent runs over this file system. A test
//!   advances each run step by step.
//! - [`interruptions`] crashes or fails a run at each step, and checks the result.
//! - [`dumped`] captures what the core's dump prints for a file in memory.
//! - [`forms`] runs the same invocation of the program natively, sandboxed, in
//!   Node.js and in wasmtime.
//! - [`fuzz`] has the fuzz targets.
//! - [`suite`] runs each case in every form of [`forms`].
//! - [`command_line`] and [`doctor`] run commands in a case of a suite.
//! - [`storage`] runs the program `kafka-storage` from a shell, often on a [`combined_node`].
//! - [`starts`] has configurations, and what real nodes did with them.
//! - [`format_cases`] combines roles, quorum flags, users and disks into small clusters.
//! - [`kept_logs`] keeps the logs of real nodes, and asks `doctor` about them.
//! - [`releases`] has the recorded results of `kafka-storage` in each release of Kafka.
//! - [`tools`] reports a test whose external program is missing.
//! - [`tree`] compares real directory trees, time stamps included.
//! - [`random`] draws reproducible random values.
//! - [`schema`] checks JSON against the schemas in docs/schema.
//! - [`accidents`] counts the records of a disk, before and after the remedies of `doctor`.
//! - [`guide`] runs the commands of the manual's guides.
//! - [`golden`] reads `tests/data`.
#![allow(
    clippy::disallowed_methods,
    reason = "the kit looks at the real file system, beside the program under test"
)]
#![allow(
    clippy::missing_panics_doc,
    reason = "a test kit reports each failure by a panic"
)]
#![allow(
    clippy::must_use_candidate,
    clippy::return_self_not_must_use,
    reason = "builders are chained in tests, where a lost value shows at once"
)]

pub mod accidents;
pub mod combined_node;
pub mod command_line;
pub mod doctor;
pub mod dumped;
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
