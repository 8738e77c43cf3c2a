//! Nodes of a real cluster on the loopback interface, and the clients and tools that query them.
//!
//! - [`Settings`] is a node's `server.properties`, with ports that are free.
//! - [`Node`] is a process of Kafka. The process ends when the value is
//!   dropped. If the test fails, the end of the node's log is printed.
//! - [`Host`] runs one node after another in the same JVM, for hundreds of starts.
//! - [`Probe`] reads and writes a partition with single requests.
//! - [`Load`] keeps a broker busy.
//! - [`Client`] calls Kafka's own clients, in one JVM for all calls.
//! - [`tool`] runs Kafka's command-line tools as their users do.
//! - [`dump`] reads the output of `kafka-dump-log` for metadata.
//! - [`manifest`] moves the pods of a Kubernetes manifest to this machine.
//! - [`quorum`] reads the output of `kafka-metadata-quorum describe`.
//!
//! No process outlives its test, even if the test is killed: each process ends
//! when its standard input ends. Every wait has a time limit.

mod client;
pub mod dump;
mod host;
mod java;
mod json_process;
mod load;
pub mod manifest;
mod node;
pub mod ports;
mod probe;
pub mod quorum;
mod settings;
pub mod tool;
mod wait;

pub use client::{Client, ClientError};
pub use host::{Host, Phase};
pub(crate) use java::compiled;
pub use load::Load;
pub use node::Node;
pub use probe::{Partition, Probe};
pub use settings::Settings;
pub use wait::until;
