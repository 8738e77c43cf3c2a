//! Whether the node keeps the partitions that are on its disks.

use alloc::format;

use super::finding::Consequence::{Harm, Note};
use super::finding::Finding;
use super::peers;
use crate::Code;
use crate::filesystem::join;
use crate::layout::{CLEAN_SHUTDOWN, Layout, METADATA_PARTITION};
use crate::node::{DirectoryFacts, NodeFacts, Unread};
use crate::records::MetadataRecord;
use crate::shown::Shown;

/// The source from which a metadata log that no node has written to gets its topics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NewLog {
    /// There is none: the node is the only voter.
    Founds,
    /// Other controllers, if there are any that still have the log.
    MayFetch,
    /// The quorum that the node joins, or restored records.
    Supplied,
}

impl NewLog {
    /// Takes the first records into account: those of a restore have the topics.
    pub(crate) fn with(self, seed: &[MetadataRecord]) -> Self {
        let is_topic = |record| matches!(record, &MetadataRecord::Topic(_));
        if seed.iter().any(is_topic) {
            Self::Supplied
        } else {
            self
        }
    }
}

/// Looks for partitions that no metadata log on this node knows. `planned` describes the log that
/// the run begins, if it formats the metadata log directory.
pub(crate) fn judge(node: &NodeFacts, planned: Option<NewLog>) -> Option<Finding> {
    let (metadata, data) = node.directories.split_first()?;
    if data.iter().any(DirectoryFacts::holds_metadata_log) {
        return None;
    }
    let (holder, partitions) = node.directories.iter().find_map(|one| {
        let data = one.broker_data.as_ref()?;
        (data.partitions > 0).then_some((one, data))
    })?;
    let path = Shown(&metadata.path);
    let but = |rest: &str| format!("{} is {partitions}, but {rest}", Shown(&holder.path));
    Some(match planned.or_else(|| on_disk(node.broker, metadata))? {
        NewLog::Founds => {
            let text = but(&format!(
                "{path} founds an empty cluster with this node as its only voter. The node will \
                 not serve these partitions: Kafka renames them to -stray"
            ));
            let remedy = format!(
                "Do not start it yet. Bring back the disk with the metadata log. If the cluster has \
                 other controllers, move {path} away, and run doctor."
            );
            Note.of(Code::NewClusterBesidePartitions, text)
                .remedy(remedy)
        }
        _ if !metadata.holds_metadata_log() && holder.properties()?.version() == 0 => {
            let text = but(
                "it has the meta.properties of a ZooKeeper broker, and none of these directories \
                 holds a metadata log. Unless the controllers have taken over the metadata from \
                 ZooKeeper, a KRaft node renames every partition to -stray",
            );
            let remedy = "Formatting migrates nothing: migrate the cluster with Kafka 3.9 first.";
            Harm.of(Code::NotMigrated, text).remedy(remedy)
        }
        NewLog::MayFetch => {
            let text = but(&format!("{path} has no metadata log that knows them"));
            let keep = format!("Keep the directories, and bring back {METADATA_PARTITION}.");
            // No cluster of krabka has tried another way.
            Note.of(Code::MetadataLogMissing, text)
                .remedy(match node.broker {
                    Layout::Kafka => format!("{keep} {}", peers::fetch_metadata_log()),
                    Layout::Krabka => keep,
                })
        }
        NewLog::Supplied => return None,
    })
}

/// Describes the log of a formatted metadata log directory, if no node has written to it.
fn on_disk(broker: Layout, metadata: &DirectoryFacts) -> Option<NewLog> {
    let log = match metadata.bootstrap.first_voters()? {
        [only] if only.node_id == metadata.properties()?.node_id() => NewLog::Founds,
        // A krabka node that is only a broker needs no metadata log on its disk.
        [] if metadata.holds_metadata_log() || broker == Layout::Krabka => NewLog::Supplied,
        _ => NewLog::MayFetch,
    };
    match metadata.bootstrap.records() {
        Ok(records) => Some(log.with(records)),
        Err(why) => (*why == Unread::Missing).then_some(log),
    }
}

/// Warns against removing the content of log directories that a node may have used.
pub(crate) fn removal(node: &NodeFacts) -> Option<Finding> {
    let text = "these log directories may hold the only copy of a node's data";
    let remedy = "Check the mounts and --node-id. Give a new node new directories, and keep these.";
    (!node.is_unused()).then(|| Note.of(Code::HoldsData, text).remedy(remedy))
}

/// Judges a torn last segment of a topic in a log directory that has [`CLEAN_SHUTDOWN`].
pub(crate) fn torn_tail(log_directory: &str, segment: &str) -> Finding {
    let text = format!(
        "{} ends inside a batch. After a clean shutdown, Kafka does not cut that batch off: it \
         acknowledges writes behind it, and loses them",
        Shown(segment),
    );
    Harm.of(Code::TornAfterCleanShutdown, text)
        .file(segment)
        .remedy(format!(
            "Before the node starts, move {} out of the log directory. The node then recovers its \
         logs, without the torn batch.",
            Shown(&join(log_directory, CLEAN_SHUTDOWN)),
        ))
}
