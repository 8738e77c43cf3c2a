//! The end of the time in which a run founds a cluster.
//!
//! An init container gives the same flags at every start. An empty volume that becomes a first voter
//! again has a vote, but none of the log. Two of three such voters elect each other, and the third
//! node then drops its metadata and its topics. No disk shows that it replaces a lost one, so only
//! the time can tell the first start from a later one.

use super::error::FormatError;
use super::options::RunOptions;
use super::plan::Plan;
use super::platform::Platform;
use super::request::{Quorum, Request};

impl Request {
    /// Returns the request of a joiner in place of that of a founder, if the time has passed.
    ///
    /// A joiner records no voters, and gets a new directory id. So it neither votes nor stands.
    pub(super) fn after_founding(
        &self,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Option<Self> {
        let until_ms = options.found_until_ms?;
        let founds = matches!(
            self.quorum,
            Quorum::Standalone(_) | Quorum::InitialControllers(_)
        );
        (founds && platform.now_ms() > until_ms).then(|| Self {
            quorum: Quorum::NoInitialControllers,
            directory_id: None,
            unrecorded_endpoint: None,
            is_late_founder: true,
            ..self.clone()
        })
    }

    /// Refuses to format an empty directory after that time, unless the operator has named the node.
    ///
    /// If all nodes were down, the controller still takes the empty node for in sync. It may then lead
    /// its partitions, and the other replicas cut their logs to its length.
    pub(super) fn require_named(
        &self,
        plan: &Plan,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        let (Some(until_ms), Some(replaced)) = (options.found_until_ms, &options.replaced_nodes)
        else {
            return Ok(());
        };
        match plan.directories.first() {
            Some(first) if platform.now_ms() > until_ms && !replaced.contains(&self.node_id) => {
                Err(FormatError::NodeNotReplaced {
                    path: first.path.clone(),
                    node_id: self.node_id,
                })
            }
            _ => Ok(()),
        }
    }
}
