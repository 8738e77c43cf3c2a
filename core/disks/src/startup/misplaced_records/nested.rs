//! Detects a whole log directory below the configured one, as after a change of the mount path.
//!
//! The fix is then to correct the path, so its partitions must not be moved one by one.

use alloc::string::String;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::layout::{METADATA_PARTITION, is_aside};
use krabka_format_formatter::partition_name::PartitionName;

use super::logs::LiveLogs;
use crate::node::LoadedLog;
use crate::node::search::{Content, FoundDirectory, Look};

/// Returns whether `inner` has the node's records while the configured directory has none. If both
/// have records, `inner` is a backup or a second disk, and its partitions are checked individually.
pub(super) fn is_real_log_directory(logs: &LiveLogs<'_>, inner: &FoundDirectory) -> bool {
    let Some(log_dir) = logs.disk(&inner.target).filter(|_| inner.marker.is_some()) else {
        return false;
    };
    let has_metadata = has_records(logs, &inner.target.file(METADATA_PARTITION)) == Some(true);
    // Partitions that a repair has set aside can be put back if the node still knows their topics.
    let is_known = |name: &String| {
        let id = logs
            .directory(&inner.target.file(name))
            .ok()
            .and_then(|directory| directory.topic_id);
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
        // Ignore the outer metadata log: Kafka creates a new one before it fails on the inner
        // directory.
        let mut outer = log_dir
            .disk
            .directories()
            .filter(|(_, parsed)| parsed.is_some());
        return outer.all(|(name, _)| has_records(logs, &log_dir.target(name)) == Some(false));
    }
    has_metadata && log_dir.number == 0 && !logs.start.log.is_some_and(LoadedLog::has_had_records)
}

/// Returns `None` if the directory was not read.
fn has_records(logs: &LiveLogs<'_>, directory: &Target) -> Option<bool> {
    for file in logs.directory(directory).ok()?.segments().values() {
        if let Content::Batches(_) = logs.search.content(file, Look::Glance).ok()? {
            return Some(true);
        }
    }
    Some(false)
}

/// Returns whether a directory is a log directory of another node, or of another cluster.
pub(super) fn is_of_another_node(logs: &LiveLogs<'_>, inner: &FoundDirectory) -> bool {
    inner.marker.as_ref().is_some_and(|marker| {
        Some(marker.node_id()) != logs.start.node_id
            || Some(marker.cluster_id_text()) != logs.start.cluster_id()
    })
}
