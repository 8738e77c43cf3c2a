//! Detects *orphans*: partitions on a node's disks that its metadata log does not list. Kafka may
//! rename them to `-stray` when the node starts.

use alloc::format;

use super::DoctorEffect::{Degraded, Note};
use super::diagnostic::Diagnostic;
use super::effect::DoctorEffect;
use super::rule::{Detail, declare_rules};
use crate::diagnostics::bootstrap_files::UnreadReason;
use crate::diagnostics::facts::{DirectoryFacts, NodeFacts};
use crate::diagnostics::rejoin;
use crate::diagnostics::remedy::Remedy;
use crate::layout::Layout;
use crate::records::MetadataRecord;
use crate::shown::Shown;

declare_rules! {
    fn holds_data() {
        code: HoldsData,
        doctor: Note,
        message: "these log directories may hold the only copy of a node's data",
        meaning: "The directories belong to another node, and may hold its data.",
        advice: "Do not delete the directories.",
    }

    fn new_cluster(partitions: Detail<'_>, metadata: Shown<'_>, effect: &str) {
        code: NewClusterBesidePartitions,
        doctor: ByState,
        message: "is {partitions}, but {metadata} starts an empty cluster with this node as its \
                  only voter. The node will not serve these partitions{effect}",
    }

    fn not_migrated(partitions: Detail<'_>) {
        code: NotMigrated,
        doctor: ByState,
        message: "is {partitions}, but it has the meta.properties of a ZooKeeper broker, and none \
                  of these directories holds a metadata log. Unless the metadata was migrated from \
                  ZooKeeper, a KRaft node renames every partition to -stray",
    }

    fn log_missing(partitions: Detail<'_>, metadata: Shown<'_>) {
        code: MetadataLogMissing,
        doctor: ByState,
        message: "is {partitions}, but {metadata} has no metadata log that lists them",
    }
}

/// The source from which a new metadata log will learn the cluster's topics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TopicSource {
    /// There is none: the node is the only voter, so it starts an empty cluster.
    EmptyCluster,
    /// Other controllers, if there are any that still have the log.
    MayFetch,
    /// The quorum that the node joins, or restored records.
    Supplied,
}

impl TopicSource {
    /// Returns `Supplied` if the bootstrap records contain topics, and otherwise `self`.
    pub(crate) fn given_bootstrap_records(self, seed: &[MetadataRecord]) -> Self {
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
    pub cause: OrphanCause,
    /// The first log directory with partitions.
    pub log_directory: &'a str,
    pub problem: Diagnostic,
}

/// The reason why no metadata log knows the partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrphanCause {
    /// The node bootstraps an empty cluster.
    NewCluster,
    /// The directory belongs to a `ZooKeeper` broker.
    NotMigrated,
    /// The metadata log is missing or has no records, but other controllers may have it.
    LogMissing,
}

impl<'a> Orphans<'a> {
    /// Finds the orphans of a node. `planned` describes the new metadata log, if a run is about to
    /// format the metadata log directory.
    pub fn find(node: &'a NodeFacts, planned: Option<TopicSource>) -> Option<Self> {
        let (metadata, data) = node.directories.split_first()?;
        if data.iter().any(DirectoryFacts::holds_metadata_log) {
            return None;
        }
        let (holder, partitions) = node.directories.iter().find_map(|directory| {
            let data = directory.broker_data.as_ref()?;
            (data.partitions > 0).then_some((directory, data))
        })?;
        let path = Shown(&metadata.path);
        let lacks_log = !metadata.has_log_files();
        let properties = holder.properties();
        let effect = match node.broker {
            Layout::Kafka => ": Kafka renames them to -stray",
            Layout::Krabka => "",
        };
        let (cause, problem) = match planned.or_else(|| new_log_on_disk(node.broker, metadata))? {
            TopicSource::EmptyCluster => (
                OrphanCause::NewCluster,
                new_cluster(partitions, path, effect),
            ),
            _ if lacks_log && properties.is_some_and(|stored| stored.version() == 0) => {
                (OrphanCause::NotMigrated, not_migrated(partitions))
            }
            TopicSource::MayFetch => (OrphanCause::LogMissing, log_missing(partitions, path)),
            TopicSource::Supplied => return None,
        };
        Some(Self {
            cause,
            log_directory: &holder.path,
            problem,
        })
    }

    pub fn remedy(&self, node: &NodeFacts, may_be_only_a_broker: bool) -> Option<Remedy> {
        Some(match self.cause {
            OrphanCause::NewCluster => undo_new_cluster(&node.directories.first()?.path),
            OrphanCause::NotMigrated => migrate(),
            OrphanCause::LogMissing => {
                rejoin::fetch_metadata_log(node.broker, may_be_only_a_broker)
            }
        })
    }
}

/// Reports orphans on a node whose roles and voters are unknown. Most are only notes, since the
/// node may have become a broker, or may be about to join a quorum.
pub fn check(node: &NodeFacts, planned: Option<TopicSource>) -> Option<Diagnostic> {
    check_orphans(node, planned, Note)
}

/// Reports orphans as warnings, since a node that is being formatted is about to start.
pub(crate) fn check_before_format(
    node: &NodeFacts,
    planned: Option<TopicSource>,
) -> Option<Diagnostic> {
    check_orphans(node, planned, Degraded)
}

fn check_orphans(
    node: &NodeFacts,
    planned: Option<TopicSource>,
    consequence_without_log: DoctorEffect,
) -> Option<Diagnostic> {
    let orphans = Orphans::find(node, planned)?;
    let consequence = match orphans.cause {
        OrphanCause::NotMigrated => Degraded,
        OrphanCause::NewCluster | OrphanCause::LogMissing => consequence_without_log,
    };
    let remedy = orphans.remedy(node, false);
    Some(
        orphans
            .problem
            .at_path(orphans.log_directory)
            .with_effect(consequence)
            .with(remedy),
    )
}

/// Describes the log of a formatted metadata log directory, if no node has written to it.
fn new_log_on_disk(broker: Layout, metadata: &DirectoryFacts) -> Option<TopicSource> {
    let log = match metadata.bootstrap.first_voters()? {
        [only] if only.node_id == metadata.properties()?.node_id() => TopicSource::EmptyCluster,
        // A krabka node that is only a broker needs no metadata log on its disk.
        [] if metadata.has_log_files() || broker == Layout::Krabka => TopicSource::Supplied,
        _ => TopicSource::MayFetch,
    };
    match metadata.bootstrap.records() {
        Ok(records) => Some(log.given_bootstrap_records(records)),
        Err(reason) => (*reason == UnreadReason::Missing).then_some(log),
    }
}

/// Warns against removing the content of log directories that a node may have used.
pub(crate) fn warn_against_removal(node: &NodeFacts) -> Option<Diagnostic> {
    (!node.is_unused()).then(|| holds_data().with(keep_the_directories()))
}

fn keep_the_directories() -> Remedy {
    Remedy::new(
        "Do not remove them, although Kafka's message suggests it. Check the mounts and the node id. Give \
         a new node new directories, and keep these.",
    )
}

fn undo_new_cluster(metadata: &str) -> Remedy {
    Remedy::new(format!(
        "Do not start it yet. Bring back the disk with the metadata log. If the cluster has \
         other controllers, move {} aside and run doctor.",
        Shown(metadata)
    ))
}

fn migrate() -> Remedy {
    Remedy::new("Formatting migrates nothing: migrate the cluster with Kafka 3.9 first.")
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;
    use crate::ids::Uuid;
    use crate::records::Topic;

    #[test]
    fn restored_topics_are_no_empty_cluster() {
        let topic = MetadataRecord::Topic(Topic {
            name: "orders".into(),
            topic_id: Uuid::from_bytes([1; 16]),
            partitions: 1,
            replication_factor: 1,
        });
        let source =
            |seed: &[MetadataRecord]| TopicSource::EmptyCluster.given_bootstrap_records(seed);
        assert_matches!(source(&[]), TopicSource::EmptyCluster);
        assert_matches!(source(&[topic]), TopicSource::Supplied);
    }
}
