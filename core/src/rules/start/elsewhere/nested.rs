//! A whole log directory that lies below the given one, as after a changed mount path.

use alloc::string::String;

use super::logs::Logs;
use crate::layout::{METADATA_PARTITION, is_aside};
use crate::node::LoadedLog;
use crate::node::search::{Content, FoundDirectory, Look};
use crate::partition_name::PartitionName;
use crate::remedy::Target;

/// Returns whether a directory has the node's records, and the log directory around it has none.
/// Beside records, it is a backup, or a second disk, and its partitions are judged one by one.
pub(super) fn is_the_log_directory(logs: &Logs<'_>, inner: &FoundDirectory) -> bool {
    let Some(on) = logs.disk(&inner.target).filter(|_| inner.marker.is_some()) else {
        return false;
    };
    let has_metadata = has_records(logs, &inner.target.file(METADATA_PARTITION)) == Some(true);
    // A repair has set it aside, and the node still knows its partitions: they can come back.
    let is_known = |name: &String| {
        let id = logs
            .directory(&inner.target.file(name))
            .ok()
            .and_then(|it| it.topic_id);
        logs.topics()
            .zip(id)
            .is_some_and(|(topics, id)| topics.with_id(id).is_some())
    };
    if is_aside(inner.target.top()) && inner.directories.iter().any(is_known) {
        return false;
    }
    let is_partition =
        |name: &&String| PartitionName::parse(name).is_some() && *name != METADATA_PARTITION;
    let mut partitions = inner.directories.iter().filter(is_partition);
    if partitions.any(|name| has_records(logs, &inner.target.file(name)) == Some(true)) {
        // A node that fails on the inner directory has begun a new metadata log by then.
        let mut outer = on.disk.directories().filter(|(_, parsed)| parsed.is_some());
        return outer.all(|(name, _)| has_records(logs, &on.target(name)) == Some(false));
    }
    has_metadata && on.number == 0 && !logs.start.log.is_some_and(LoadedLog::has_had_records)
}

/// Returns `None` if the directory was not read.
fn has_records(logs: &Logs<'_>, directory: &Target) -> Option<bool> {
    for file in logs.directory(directory).ok()?.segments().values() {
        if let Content::Batches(_) = logs.search.content(file, Look::Glance).ok()? {
            return Some(true);
        }
    }
    Some(false)
}

/// Returns whether a directory is a log directory of another node, or of another cluster.
pub(super) fn is_of_another_node(logs: &Logs<'_>, inner: &FoundDirectory) -> bool {
    inner.marker.as_ref().is_some_and(|marker| {
        Some(marker.node_id()) != logs.start.node_id
            || Some(marker.cluster_id_text()) != logs.start.cluster_id()
    })
}
