//! A broker with replicas that was not shut down. A power cut takes what it has not synced, and its own
//! disk may not show that.

use krabka_format_formatter::diagnostics::Consequence::Note;
use krabka_format_formatter::diagnostics::{Finding, problems};

use super::{Sight, Start, restored};
use crate::metadata_log::image::List;
use crate::remedy::restore::compare_the_replicas;

problems! {
    unclean_stop() => UncleanStop,
        "was not shut down cleanly. Only the other replicas show whether it has lost its last records";
}

pub(super) fn judge(start: &Start<'_>) -> Option<Finding> {
    if start.is_running || !matches!(start.sight, Sight::OneNode) || restored::is_fresh(start) {
        return None;
    }
    let unclean = start
        .loaded()
        .find(|on| !on.disk.is_clean && on.disk.has_partitions())?;
    let (node_id, topics) = (start.node_id?, start.known_topics()?.iter());
    let partitions = topics.flat_map(|topic| topic.partitions.values());
    let mut replicas = partitions.map(|partition| partition.list(List::Replicas));
    replicas.find(|all| all.len() > 1 && all.contains(&node_id))?;
    Some(
        Note.at(unclean.path, unclean_stop())
            .with(compare_the_replicas()),
    )
}
