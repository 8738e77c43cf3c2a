//! A node's `server.properties`, and what each release of Kafka accepts in it.
//!
//! ```text
//! bytes --parse--> ServerProperties --read--> NodeConfig --+--> Settings of a format
//!                                                          +--> Question to the doctor
//!                                                          +--> Cluster, with other nodes
//! ```
//!
//! A format reads only the keys of storage, roles, listeners and the quorum. A [`Review`] reads all.
//! A rule picks a row of `problems::configuration`, and makes a [`ConfigFinding`] in a [`Place`].
//! The caller reads the files and the environment: see [`Sources`] and [`Disks`].

mod address;
mod cluster;
mod compose;
mod deployment;
mod dialect;
pub mod environment;
mod findings;
mod format;
mod identity;
mod internal_topics;
mod keys;
mod known;
mod kubernetes;
mod lasting;
mod listeners;
mod node;
mod properties;
mod providers;
mod question;
mod quorum;
mod reading;
mod refusal;
mod release;
mod released;
mod review;
mod security;
mod slips;
mod storage;
mod surroundings;
#[cfg(test)]
mod testing;
mod unread;
mod values;

pub use cluster::Cluster;
pub use compose::{check_compose_file, is_compose_file};
pub use dialect::Dialect;
pub use format::{Chosen, Disks, FormatCommand, FormatFlags, NamedKafka, QuorumFlag, StoredIds};
pub use kubernetes::{Formatter, Manifests, is_manifest};
pub use node::NodeConfig;
pub use properties::{Entry, ServerProperties};
pub use providers::Sources;
pub use reading::{Directories, Reading};
pub use refusal::Refusal;
pub use release::{Kafka, parse_version};
pub use released::{RefusedLine, ValueNote};
pub use review::Review;
pub use storage::Storage;
pub use surroundings::{JAVA_OPTIONS, Surroundings};
pub use unread::Unread;

pub use crate::mask::{Masked, masked_arguments, masked_lines};
pub use crate::rules::configuration::{ConfigFinding, FileLine, Place};
