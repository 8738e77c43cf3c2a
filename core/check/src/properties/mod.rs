//! A node's `server.properties`, and what each release of Kafka accepts in it.
//!
//! ```text
//! bytes --parse--> ServerProperties --read--> NodeConfig --+--> Settings of a format
//!                                                          +--> Question to the doctor
//!                                                          +--> Cluster, with other nodes
//! ```
//!
//! A format reads only the keys of storage, roles, listeners and the quorum. A [`Review`] reads all.
//! A rule is declared beside its logic, and makes a `ConfigFinding` in a `Place`.
//! The caller reads the files and the environment: see [`Sources`] and [`Disks`].

pub(crate) mod address;
pub(crate) mod dialect;
pub(crate) mod entry;
pub(crate) mod findings;
pub(crate) mod first_voters;
pub(crate) mod format;
pub(crate) mod fragment;
pub(crate) mod hidden_keys;
pub(crate) mod identity;
pub(crate) mod internal_topics;
pub(crate) mod keys;
pub(crate) mod known;
pub(crate) mod listeners;
pub(crate) mod node;
pub(crate) mod numbered;
pub(crate) mod parsed;
pub(crate) mod persistence;
pub(crate) mod providers;
pub(crate) mod quorum;
mod redaction;
pub(crate) mod refusal;
pub(crate) mod release;
pub(crate) mod review;
pub(crate) mod security;
pub(crate) mod server_properties;
pub(crate) mod slips;
pub(crate) mod storage;
pub(crate) mod surroundings;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod values;
mod windows_path;

pub use dialect::Dialect;
pub use entry::Entry;
pub use format::{Chosen, Disks, FormatCommand, FormatFlags, NamedKafka, QuorumFlag, StoredIds};
pub use node::NodeConfig;
pub use numbered::{RefusedLine, ValueNote};
/// For programs of commit e6c78285.
pub use parsed::ParsedConfig as Reading;
pub use parsed::{Directories, ParsedConfig};
pub use providers::Sources;
pub use refusal::Refusal;
pub use release::{Kafka, parse_version};
pub use review::Review;
pub use server_properties::ServerProperties;
pub use storage::Storage;
pub use surroundings::{JAVA_OPTIONS, Surroundings};
