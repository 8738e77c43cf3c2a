//! The remedy for a node that has the wrong cluster id or node id, but no data.
//!
//! With its stored id, such a node could never join the cluster. A new format costs it nothing.

use alloc::format;

use super::remedy::Remedy;
use crate::log_directories::EnsembleError;
use crate::shown::Shown;

/// Returns the advice to format again with the expected id. The caller must know that the user has
/// given that id, and that the node holds no data.
pub fn format_again(error: &EnsembleError) -> Option<Remedy> {
    match error {
        EnsembleError::ClusterId { expected, .. } => Some(format_with_shared_id(expected)),
        EnsembleError::NodeId { expected, .. } => Some(remedy(
            &format!("a node {expected} has ever run in the cluster"),
            &format!("node id {expected}"),
        )),
        EnsembleError::ReservedDirectoryId { .. } | EnsembleError::DuplicateDirectoryId { .. } => {
            None
        }
    }
}

/// Returns the advice for an empty node whose cluster id is not that of the other nodes.
pub fn format_with_shared_id(cluster_id: &str) -> Remedy {
    let id = Shown(cluster_id);
    remedy(
        &format!("it has ever run in the cluster {id}"),
        &format!("cluster id {id}"),
    )
}

/// A former member must not rejoin empty, because it could lead and erase the other replicas.
fn remedy(has_run: &str, id: &str) -> Remedy {
    Remedy::new(format!(
        "This node holds no topic and no partition. If {has_run}, mount its original volume. \
         Otherwise, stop it, move its log directories aside, and run its format command again with \
         the {id}."
    ))
}
