//! Detects a whole log directory below the configured one, which is this node's after a change
//! of the mount path, or another node's. In both cases the fix is to correct a path, so its
//! partitions must not be moved one by one.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, is_aside};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::logs::LiveLogs;
use crate::node::LoadedLog;
use crate::node::search::{Content, FoundDirectory, SearchDepth};

/// Returns whether `inner` has the node's records while the configured directory has none. If both
/// have records, `inner` is a backup or a second disk, and its partitions are checked individually.
pub(super) fn is_real_log_directory(logs: &LiveLogs<'_>, inner: &FoundDirectory) -> bool {
    let Some(log_dir) = logs
        .disk(&inner.target)
        .filter(|_| inner.meta_properties.is_some())
    else {
        return false;
    };
    let has_metadata = has_records(logs, &inner.target.child(METADATA_PARTITION)) == Some(true);
    // Partitions that a repair has set aside can be put back if the node still knows their topics.
    let is_known = |name: &String| {
        let id = logs
            .directory(&inner.target.child(name))
            .ok()
            .and_then(|directory| directory.topic_id);
        logs.topics()
            .zip(id)
            .is_some_and(|(topics, id)| topics.with_id(id).is_some())
    };
    if is_aside(inner.target.first_component()) && inner.directories.iter().any(is_known) {
        return false;
    }
    let is_partition =
        |name: &&String| PartitionName::parse(name).is_some() && *name != METADATA_PARTITION;
    let mut partitions = inner.directories.iter().filter(is_partition);
    if partitions.any(|name| has_records(logs, &inner.target.child(name)) == Some(true)) {
        // Ignore the outer metadata log: Kafka creates a new one before it fails on the inner
        // directory.
        let mut outer = log_dir
            .disk
            .directories()
            .filter(|(_, parsed)| parsed.is_some());
        return outer.all(|(name, _)| has_records(logs, &log_dir.target(name)) == Some(false));
    }
    has_metadata && log_dir.number == 0 && !logs.startup.log.is_some_and(LoadedLog::has_had_records)
}

/// Returns `None` if the directory was not read.
fn has_records(logs: &LiveLogs<'_>, directory: &Target) -> Option<bool> {
    for file in logs.directory(directory).ok()?.segments().values() {
        if let Content::Batches(_) = logs.search.content(file, SearchDepth::Quick).ok()? {
            return Some(true);
        }
    }
    Some(false)
}

/// The owner of a log directory that is not known to be this node's.
#[derive(derive_more::Display)]
pub(super) enum OtherNode {
    #[display("node {_0}")]
    SameCluster(i32),
    #[display("node {node_id} of another cluster ({})", Shown(cluster_id))]
    OtherCluster { node_id: i32, cluster_id: String },
    #[display("an unknown node (its meta.properties is unreadable)")]
    Unknown,
}

/// Returns the owner of `inner`, if it is a log directory of another node or cluster.
pub(super) fn other_node(logs: &LiveLogs<'_>, inner: &FoundDirectory) -> Option<OtherNode> {
    // A repair keeps the `meta.properties` that it has replaced in `ASIDE/ID/moved`.
    let is_repair_folder = inner.target.name() == crate::node::MOVED
        && is_aside(&inner.target.parent().parent().entry);
    if inner.target.entry.is_empty() || is_repair_folder {
        return None;
    }
    let Some(marker) = &inner.meta_properties else {
        let has_logs = inner
            .directories
            .iter()
            .any(|name| PartitionName::parse(name).is_some());
        return (has_logs && inner.files.contains(FILE_NAME)).then_some(OtherNode::Unknown);
    };
    let node_id = marker.node_id();
    let cluster_id = marker.cluster_id_text();
    if logs
        .startup
        .cluster_id()
        .is_some_and(|own| own != cluster_id)
    {
        return Some(OtherNode::OtherCluster {
            node_id,
            cluster_id: cluster_id.into(),
        });
    }
    let is_other = logs.startup.node_id.is_some_and(|own| own != node_id);
    is_other.then_some(OtherNode::SameCluster(node_id))
}
