//! The ids of a node: cluster id, directory id and node id, with their text forms in Kafka.
//!
//! Files have ids only in Kafka's own base64 form ([`Uuid::parse`]). The command line also
//! accepts the hyphenated form ([`ClusterId::parse_given`], [`DirectoryId::parse_given`]).
//! Ids are always written in Kafka's form.

mod argument;
mod cluster_id;
mod conversions;
pub(crate) mod directory_id;
mod entropy;
mod mistake;
mod node_id;
mod uuid;

pub(crate) use argument::NotAnId;
pub use cluster_id::{ClusterId, GivenClusterId, InvalidClusterId};
pub use directory_id::DirectoryId;
pub(crate) use directory_id::InvalidDirectoryId;
pub use entropy::{Entropy, EntropyError};
pub(crate) use mistake::id_in_pasted_text;
pub use node_id::{NegativeNodeId, NodeId};
pub use uuid::Uuid;
pub(crate) use uuid::UuidError;
