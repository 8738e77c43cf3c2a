//! A node that a restore has formatted, before its first start. Its replicas are missing on purpose.

use super::Start;
use crate::image::{List, Partition};
use crate::problems::partitions as problem;
use crate::rules::Consequence::Note;
use crate::rules::Finding;
use crate::shown::counted;

/// The replicas that a restored node lacks, and cannot lead.
pub(super) struct Awaited {
    node_id: i32,
    replicas: usize,
    leaderless: usize,
}

impl Awaited {
    /// Returns `None` unless the node is restored, and has never started. A start writes
    /// `quorum-state`, and checkpoints in each log directory.
    pub(super) fn of(start: &Start<'_>) -> Option<Self> {
        let is_fresh = start.disk(0)?.disk.is_restored
            && start.log?.quorum_state.is_none()
            && !start.listed().any(|on| on.disk.is_used());
        is_fresh.then_some(Self {
            node_id: start.node_id?,
            replicas: 0,
            leaderless: 0,
        })
    }

    /// Counts a replica of the node, and returns true, unless the node is in a list from which the
    /// controller elects (`PartitionChangeBuilder`).
    pub(super) fn add(&mut self, partition: &Partition) -> bool {
        let lists = [List::Isr, List::Eligible, List::LastKnownEligible];
        let has_node = |list| partition.list(list).contains(&self.node_id);
        if partition.leader == self.node_id || lists.into_iter().any(has_node) {
            return false;
        }
        self.replicas = self.replicas.saturating_add(1);
        self.leaderless = (self.leaderless).saturating_add(usize::from(partition.leader < 0));
        true
    }

    pub(super) fn note(self, start: &Start<'_>) -> Option<Finding> {
        let replicas = &counted(self.replicas, "replica", "replicas");
        let problem = problem::restored_empty(replicas, self.leaderless);
        (self.replicas > 0).then(|| Note.at(start.path(0), problem))
    }
}
