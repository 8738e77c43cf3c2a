//! Notes on a restored node: replicas that are missing on purpose before its first start, and
//! retention that is still suspended.

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::{CheckScope, Startup};
use crate::metadata_log::image::{ConfigResourceType, Partition, PartitionList};
use crate::remedy::restore::release_cleanup;

declare_rules! {
    fn restored_empty(replicas: Detail<'_>, leaderless: usize) {
        code: RestoredEmpty,
        doctor: Note,
        message: "was restored, and the node has not started since. It lacks {replicas}, and \
                  cannot lead them. It fetches each from its leader; {leaderless} have no leader",
        meaning: "A note: a restored node has not started yet, and has no partitions. The restored \
                  metadata does not let it lead any partition.",
        advice: "No action is needed.",
    }

    fn cleanup_suspended(topics: Detail<'_>, example: Detail<'_>) {
        code: CleanupHeld,
        doctor: Note,
        message: "has metadata in which a restore has suspended retention or compaction of \
                  {topics}, such as {example}. Disks fill until the topics are released",
        meaning: "A restore has suspended retention and compaction, because the restored settings \
                  may be out of date. Disks fill meanwhile.",
        advice: "Review the settings, and run `finish.sh --release`.",
    }
}

/// The settings that stop cleanup while they are suspended.
const CLEANUP_KEYS: [&str; 5] = [
    "local.retention.bytes",
    "local.retention.ms",
    "min.compaction.lag.ms",
    "retention.bytes",
    "retention.ms",
];

/// Recognises the sentinel values that a restore writes (`docs/reference/files.md`). Other huge
/// values were set by the operator.
fn is_suspended(value: &str) -> bool {
    matches!(
        value.parse::<i64>(),
        Ok(3_000_000_000_000_000_000 | 4_000_000_000_000_000_000
            ..4_001_000_000_000_000_000 | 5_000_000_000_000_000_000)
    )
}

/// Notes the topics that `finish.sh` has not released yet.
pub(super) fn suspended_cleanup(startup: &Startup<'_>) -> Option<Diagnostic> {
    if !matches!(startup.scope, CheckScope::OneNode) {
        return None;
    }
    let configurations = startup.image()?.metadata.configurations.iter();
    let mut topics = configurations.filter_map(|((resource, name), settings)| {
        let mut values = CLEANUP_KEYS.iter().filter_map(|key| settings.get(*key));
        (*resource == ConfigResourceType::Topic && values.any(|value| is_suspended(value)))
            .then_some(name)
    });
    let example = Shown(topics.next()?);
    let count = counted(topics.count().saturating_add(1), "topic", "topics");
    Some(
        cleanup_suspended(&count, &example)
            .at_path(startup.path(0))
            .with(release_cleanup()),
    )
}

/// Counts the replicas that a restored node lacks, and will fetch as a follower.
#[derive(Default)]
pub(super) struct PendingReplicas {
    replicas: usize,
    leaderless: usize,
}

/// Returns whether the node is restored, and has not started since. A start writes `quorum-state`.
pub(super) fn is_freshly_restored(startup: &Startup<'_>) -> bool {
    startup
        .disk(0)
        .is_some_and(|log_dir| log_dir.disk.is_restored)
        && startup
            .log
            .is_some_and(|log| log.quorum_state.is_none() && !log.files.has_partition_metadata)
}

/// Returns whether a restore has taken this node out of all lists from which the controller elects
/// (`PartitionChangeBuilder`).
pub(super) fn is_follower_only(startup: &Startup<'_>, node_id: i32, partition: &Partition) -> bool {
    let lists = [
        PartitionList::Isr,
        PartitionList::Eligible,
        PartitionList::LastKnownEligible,
    ];
    let has_node = |list| partition.list(list).contains(&node_id);
    is_freshly_restored(startup) && partition.leader != node_id && !lists.into_iter().any(has_node)
}

impl PendingReplicas {
    pub(super) fn add(&mut self, partition: &Partition) {
        self.replicas = self.replicas.saturating_add(1);
        self.leaderless = (self.leaderless).saturating_add(usize::from(partition.leader < 0));
    }

    pub(super) fn note(self, startup: &Startup<'_>) -> Option<Diagnostic> {
        let replicas = &counted(self.replicas, "replica", "replicas");
        let problem = restored_empty(replicas, self.leaderless);
        (self.replicas > 0).then(|| problem.at_path(startup.path(0)))
    }
}
