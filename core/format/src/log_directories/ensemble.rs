//! The errors of Kafka's `MetaPropertiesEnsemble.verify`.

use alloc::format;
use alloc::string::String;

use crate::Code;
use crate::ids::{DirectoryId, NodeId};
use crate::shown::Shown;

/// The reason why the directories of a set do not belong to one node of one cluster. The
/// texts are those of `MetaPropertiesEnsemble.verify`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EnsembleError {
    /// A directory belongs to another cluster.
    #[error(
        "Invalid cluster.id in: {}. Expected {}, but read {}",
        Shown(path),
        Shown(expected),
        Shown(read)
    )]
    ClusterId {
        /// The path of the directory's `meta.properties`.
        path: String,
        /// The requested id. If no id was requested, the id of the first checked directory, as its
        /// `meta.properties` spells it.
        expected: String,
        /// The id of this directory, as its `meta.properties` spells it.
        read: String,
    },
    /// A directory belongs to another node.
    #[error(
        "{}. If you moved your data, make sure your configured node id matches. If you intend to \
         create a new node, you should remove all data in your data directories.",
        node_id_mismatch(path, *expected, *stored)
    )]
    NodeId {
        /// The path of the directory's `meta.properties`.
        path: String,
        /// The requested node id.
        expected: NodeId,
        /// The node id of this directory.
        stored: i32,
    },
    /// The id of a directory is reserved (KIP-858).
    #[error("Invalid reserved directory ID {id} found in {}", Shown(path))]
    ReservedDirectoryId {
        /// The directory, as it was given.
        path: String,
        /// The id.
        id: DirectoryId,
    },
    /// Two directories have the same id.
    #[error(
        "Duplicate directory ID Optional[{id}] found. It was the ID of {}, but also of {}",
        Shown(first),
        Shown(second)
    )]
    DuplicateDirectoryId {
        /// The id.
        id: DirectoryId,
        /// The first directory that has the id.
        first: String,
        /// The second directory that has the id.
        second: String,
    },
}

/// Returns the message of [`EnsembleError::NodeId`] without Kafka's advice.
pub fn node_id_mismatch(path: &str, expected: NodeId, stored: i32) -> String {
    let path = Shown(path);
    format!("Stored node id {stored} doesn't match previous node id {expected} in {path}")
}

impl EnsembleError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::ClusterId { .. } => Code::ClusterIdMismatch,
            Self::NodeId { .. } => Code::NodeIdMismatch,
            Self::ReservedDirectoryId { .. } => Code::ReservedDirectoryId,
            Self::DuplicateDirectoryId { .. } => Code::DuplicateDirectoryId,
        }
    }

    /// Returns the path of the directory, or of its `meta.properties`.
    pub fn path(&self) -> &str {
        match self {
            Self::ClusterId { path, .. }
            | Self::NodeId { path, .. }
            | Self::ReservedDirectoryId { path, .. }
            | Self::DuplicateDirectoryId { second: path, .. } => path,
        }
    }
}
