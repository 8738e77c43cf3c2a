//! Notes an unclean shutdown of a broker with replicated partitions. A power cut loses unsynced
//! records, and only a comparison with the other replicas may reveal that.

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::{CheckScope, Startup, restored};
use crate::metadata_log::image::PartitionList;
use crate::remedy::restore::compare_the_replicas;

declare_rules! {
    fn unclean_stop() {
        code: UncleanStop,
        doctor: Note,
        message: "was not shut down cleanly. Only the other replicas show whether it has lost its \
                  last records",
        meaning: "A broker with replicas was killed, or has lost power.",
        advice: "If all nodes are stopped, run `quorum` on all their disks.",
    }
}

pub(super) fn check(startup: &Startup<'_>) -> Option<Diagnostic> {
    if startup.is_running
        || !matches!(startup.scope, CheckScope::OneNode)
        || restored::is_freshly_restored(startup)
    {
        return None;
    }
    let unclean = startup
        .data_dirs()
        .find(|log_dir| !log_dir.disk.was_shut_down_cleanly && log_dir.disk.has_partitions())?;
    let node_id = startup.node_id?;
    let topics = startup.known_topics()?.iter();
    let partitions = topics.flat_map(|topic| topic.partitions.values());
    let mut replicas = partitions.map(|partition| partition.list(PartitionList::Replicas));
    replicas.find(|all| all.len() > 1 && all.contains(&node_id))?;
    Some(
        unclean_stop()
            .at_path(unclean.path)
            .with(compare_the_replicas()),
    )
}
