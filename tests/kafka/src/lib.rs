//! The test kit for comparisons with Apache Kafka. It runs Kafka's own classes and processes with
//! the Java of this machine. `scripts/kafka` fetches Kafka's jars.
//!
//! - [`release`] lists the releases of Kafka, and runs Java with the classes of
//!   a release.
//! - [`cluster`] starts nodes of Kafka, and queries them.
//! - [`history`] runs a cluster that writes a metadata log with almost every
//!   type of record.
//! - [`oracle`] asks Kafka's classes, one question at a time.
//! - [`node`] describes a node for the command lines of `krabka-format` and `kafka-storage`.
#![allow(
    clippy::disallowed_methods,
    reason = "the kit uses the real file system itself, not through the tested program"
)]
#![allow(
    clippy::missing_panics_doc,
    reason = "every function of a test kit reports a failure by a panic"
)]

pub mod cluster;
pub mod history;
pub mod node;
pub mod oracle;
pub mod release;
