//! A restored node, before its first start. Its replicas are missing on purpose.

use krabka_format_formatter::diagnostics::Consequence::Note;
use krabka_format_formatter::diagnostics::{Detail, Finding, problems};
use krabka_format_formatter::shown::counted;

use super::Start;
use crate::metadata_log::image::{List, Partition};

problems! {
    restored_empty(replicas: Detail<'_>, leaderless: usize) => RestoredEmpty,
        "was restored, and the node has not started since. It lacks {replicas}, and cannot lead them. \
         It fetches each from its leader; {leaderless} have no leader";
}

/// The replicas that a restored node lacks, and cannot lead.
#[derive(Default)]
pub(super) struct Awaited {
    replicas: usize,
    leaderless: usize,
}

/// Returns whether the node is restored, and has not started since. A start writes `quorum-state`.
pub(super) fn is_fresh(start: &Start<'_>) -> bool {
    start.disk(0).is_some_and(|on| on.disk.is_restored)
        && start
            .log
            .is_some_and(|log| log.quorum_state.is_none() && !log.files.has_id_entry)
}

/// Returns whether a restore has taken this node out of all lists from which the controller elects
/// (`PartitionChangeBuilder`).
pub(super) fn only_follows(start: &Start<'_>, node_id: i32, partition: &Partition) -> bool {
    let lists = [List::Isr, List::Eligible, List::LastKnownEligible];
    let has_node = |list| partition.list(list).contains(&node_id);
    is_fresh(start) && partition.leader != node_id && !lists.into_iter().any(has_node)
}

impl Awaited {
    pub(super) fn add(&mut self, partition: &Partition) {
        self.replicas = self.replicas.saturating_add(1);
        self.leaderless = (self.leaderless).saturating_add(usize::from(partition.leader < 0));
    }

    pub(super) fn note(self, start: &Start<'_>) -> Option<Finding> {
        let replicas = &counted(self.replicas, "replica", "replicas");
        let problem = restored_empty(replicas, self.leaderless);
        (self.replicas > 0).then(|| Note.at(start.path(0), problem))
    }
}
