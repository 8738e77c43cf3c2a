//! Parses a node's `server.properties`, and validates it as each Kafka version does.
//!
//! ```text
//! bytes --parse--> ServerProperties --read--> NodeConfig --+--> Settings of a format
//!                                                          +--> Question to the doctor
//!                                                          +--> Cluster, with other nodes
//! ```
//!
//! A format reads only the keys for storage, roles, listeners and the quorum. A [`Review`] checks
//! all keys. Each rule is declared beside its logic, and produces a `Diagnostic`. The caller
//! supplies all I/O through [`Sources`] and [`Disks`].

pub mod address;
pub mod dialect;
pub mod edit_mistakes;
pub mod entry;
pub(crate) mod findings;
pub(crate) mod format;
pub(crate) mod hidden_keys;
pub mod identity;
pub(crate) mod initial_controllers;
pub(crate) mod internal_topics;
pub mod keys;
pub mod listeners;
pub(crate) mod migration;
pub mod node;
pub mod node_environment;
pub(crate) mod own_addresses;
pub(crate) mod parsed;
pub(crate) mod partial;
pub(crate) mod persistence;
mod provider_limits;
pub mod providers;
pub(crate) mod quorum;
mod redaction;
pub mod refusal;
pub mod release;
pub mod review;
pub mod security;
pub mod server_properties;
pub mod storage;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod values;
mod windows_path;

pub use dialect::Dialect;
pub use entry::Entry;
pub use format::{Chosen, Disks, FormatCommand, StoredIds};
pub use node::NodeConfig;
pub use node_environment::{JAVA_OPTIONS, NodeEnvironment};
pub use parsed::{Directories, ParsedConfig};
pub use providers::{NoSources, Sources};
pub use refusal::waived;
pub use release::{Kafka, UnknownVersion, parse_version};
pub use review::Review;
pub use server_properties::ServerProperties;
pub use storage::Storage;
