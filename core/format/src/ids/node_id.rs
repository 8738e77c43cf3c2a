//! The id of a node.

use derive_more::Display;
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// The id of a node: `node.id`, 0 to 2147483647.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Display,
)]
#[serde(into = "i32", try_from = "i32")]
pub struct NodeId(i32);

/// A node id below zero; the message is Kafka's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("You must specify a valid non-negative node ID.")]
pub struct NegativeNodeId;

impl NodeId {
    /// Creates a node id.
    ///
    /// # Errors
    ///
    /// [`NegativeNodeId`] if the number is below zero.
    pub const fn new(id: i32) -> Result<Self, NegativeNodeId> {
        if id < 0 {
            Err(NegativeNodeId)
        } else {
            Ok(Self(id))
        }
    }

    /// Returns the number, which is never negative.
    pub const fn get(self) -> i32 {
        self.0
    }
}

impl From<NodeId> for i32 {
    fn from(id: NodeId) -> Self {
        id.get()
    }
}

impl TryFrom<i32> for NodeId {
    type Error = NegativeNodeId;

    fn try_from(id: i32) -> Result<Self, NegativeNodeId> {
        Self::new(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    #[test]
    fn refuses_negative_node_ids() {
        for id in [0, 1, i32::MAX] {
            assert_eq!(NodeId::new(id).map(NodeId::get), Ok(id));
        }
        for id in [-1, i32::MIN] {
            assert_eq!(
                NodeId::new(id).unwrap_err().to_string(),
                "You must specify a valid non-negative node ID."
            );
        }
    }
}
