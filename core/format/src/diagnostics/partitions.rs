//! Whether the node keeps the partitions that are on its disks.

use alloc::format;

use super::Consequence::{self, Degraded, Note};
use super::Finding;
use crate::diagnostics::bootstrap_files::Unread;
use crate::diagnostics::facts::{DirectoryFacts, NodeFacts};
use crate::diagnostics::problem::{Detail, Problem, problems};
use crate::diagnostics::rejoin;
use crate::diagnostics::remedy::Remedy;
use crate::layout::Layout;
use crate::records::MetadataRecord;
use crate::shown::Shown;

problems! {
    holds_data() => HoldsData, "these log directories may hold the only copy of a node's data";
    new_cluster(partitions: Detail<'_>, metadata: Shown<'_>) => NewClusterBesidePartitions,
        "is {partitions}, but {metadata} starts an empty cluster with this node as its only voter. The \
         node will not serve these partitions: Kafka renames them to -stray";
    not_migrated(partitions: Detail<'_>) => NotMigrated,
        "is {partitions}, but it has the meta.properties of a ZooKeeper broker, and none of \
         these directories holds a metadata log. Unless the metadata was migrated from \
         ZooKeeper, a KRaft node renames every partition to -stray";
    log_missing(partitions: Detail<'_>, metadata: Shown<'_>) => MetadataLogMissing,
        "is {partitions}, but {metadata} has no metadata log that lists them";
}

/// The source from which a metadata log that no node has written to gets its topics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NewLog {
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

/// Partitions that no metadata log on their node knows.
#[derive(Debug)]
pub struct Orphans<'a> {
    pub cause: Cause,
    /// The first log directory with partitions.
    pub holder: &'a str,
    pub problem: Problem,
}

/// The reason why no metadata log knows the partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    NewCluster,
    NotMigrated,
    LogMissing,
}

impl<'a> Orphans<'a> {
    /// `planned` describes the log that a run begins, if it formats the metadata log directory.
    pub fn of(node: &'a NodeFacts, planned: Option<NewLog>) -> Option<Self> {
        let (metadata, data) = node.directories.split_first()?;
        if data.iter().any(DirectoryFacts::holds_metadata_log) {
            return None;
        }
        let (holder, partitions) = node.directories.iter().find_map(|directory| {
            let data = directory.broker_data.as_ref()?;
            (data.partitions > 0).then_some((directory, data))
        })?;
        let path = Shown(&metadata.path);
        let lacks_log = !metadata.holds_metadata_log();
        let properties = holder.properties();
        let (cause, problem) = match planned.or_else(|| on_disk(node.broker, metadata))? {
            NewLog::Founds => (Cause::NewCluster, new_cluster(partitions, path)),
            _ if lacks_log && properties.is_some_and(|it| it.version() == 0) => {
                (Cause::NotMigrated, not_migrated(partitions))
            }
            NewLog::MayFetch => (Cause::LogMissing, log_missing(partitions, path)),
            NewLog::Supplied => return None,
        };
        Some(Self {
            cause,
            holder: &holder.path,
            problem,
        })
    }

    pub fn remedy(&self, node: &NodeFacts, may_be_only_a_broker: bool) -> Option<Remedy> {
        Some(match self.cause {
            Cause::NewCluster => undo_new_cluster(&node.directories.first()?.path),
            Cause::NotMigrated => migrate(),
            Cause::LogMissing => rejoin::fetch_metadata_log(node.broker, may_be_only_a_broker),
        })
    }
}

/// Judges partitions that no metadata log knows, for a node whose roles and voters are not known. It
/// may have come to be a broker, or may be about to join a quorum.
pub fn judge(node: &NodeFacts, planned: Option<NewLog>) -> Option<Finding> {
    judge_with(node, planned, Note)
}

/// Judges them for a format that writes. Its node is about to start, and may then set them aside.
pub(crate) fn judge_before_format(node: &NodeFacts, planned: Option<NewLog>) -> Option<Finding> {
    judge_with(node, planned, Degraded)
}

fn judge_with(
    node: &NodeFacts,
    planned: Option<NewLog>,
    without_log: Consequence,
) -> Option<Finding> {
    let orphans = Orphans::of(node, planned)?;
    let consequence = match orphans.cause {
        Cause::NotMigrated => Degraded,
        Cause::NewCluster | Cause::LogMissing => without_log,
    };
    let remedy = orphans.remedy(node, false);
    Some(consequence.at(orphans.holder, orphans.problem).with(remedy))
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
    (!node.is_unused()).then(|| Note.of(holds_data()).with(keep_the_directories()))
}

fn keep_the_directories() -> Remedy {
    Remedy::say(
        "Do not remove them, although Kafka's message suggests it. Check the mounts and the node id. Give \
         a new node new directories, and keep these.",
    )
}

fn undo_new_cluster(metadata: &str) -> Remedy {
    Remedy::say(format!(
        "Do not start it yet. Bring back the disk with the metadata log. If the cluster has \
         other controllers, move {} aside and run doctor.",
        Shown(metadata)
    ))
}

fn migrate() -> Remedy {
    Remedy::say("Formatting migrates nothing: migrate the cluster with Kafka 3.9 first.")
}
