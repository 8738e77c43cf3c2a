//! Reads all log directories of a broker as `doctor` does, and notes where each replica ends.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts, Finding, NodeFacts};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::partition_name::PartitionState;

use crate::cluster::report::Partitions;
use crate::doctor::walk;
use crate::metadata_log::Output;
use crate::node::{
    Disk, Files, HeldReplica, HeldTopic, Holdings, OpenNode, PartitionFacts, Replica, Scope,
    SegmentReader, directory, partition_key,
};
use crate::startup::{Given, PartitionDirectory, Reach, Start};

/// The directories of a node beside that of its metadata log.
#[derive(Clone, Copy)]
pub(super) struct Others<'a> {
    pub(super) paths: &'a [String],
    /// True if the user says that the node has no more.
    pub(super) are_all: bool,
}

/// The replicas so far.
pub(crate) struct Census<'a> {
    start: &'a Start<'a>,
    holdings: Holdings,
    /// The places in the list of topics, by the id and the name.
    places: BTreeMap<Uuid, BTreeMap<String, usize>>,
}

/// Returns `None` unless the node is a stopped broker of Apache Kafka. The replica gets the log that
/// was read for this.
pub(super) fn examine(
    replica: &mut Replica,
    others: Others<'_>,
    files: Files<'_>,
    output: &mut dyn Output,
) -> Option<Partitions> {
    let summary = &replica.summary;
    let node_id = summary.owner.as_ref()?.node_id;
    let is_registered = summary.brokers.iter().any(|all| all.contains(&node_id));
    let is_used = replica.node.disks.iter().flatten().any(Disk::is_used);
    let may_be_a_broker = is_registered || is_used || !others.paths.is_empty();
    if !may_be_a_broker || replica.is_reported || replica.is_krabka() || summary.is_running {
        return None;
    }
    let mut directories = Vec::from([directory(files, &replica.path, Depth::Seed)]);
    directories.extend((others.paths.iter()).map(|path| directory(files, path, Depth::Names)));
    let open = OpenNode::open(files, &mut directories);
    let node = open.read(NodeFacts::of(directories), Scope::All, output);
    let given = Given {
        node_id: Some(node_id),
        ..Given::default()
    };
    let start = &Start::assume(&node, given);
    let partitions = start.is_broker.then(|| {
        let reader = &mut SegmentReader::new(false, output);
        read(start, others.are_all, &open, reader)
    });
    replica.take_log(node.log);
    partitions
}

fn read(
    start: &Start<'_>,
    are_all: bool,
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
) -> Partitions {
    let mut census = Census::new(start, are_all);
    let has_all_directories = census.holdings.is_complete;
    let mut partitions = Partitions::default();
    let mut tell = |finding: Finding| {
        // `quorum` compares the voters of all nodes. A directory that was left out is not missing.
        let is_left_out = finding.code() == Code::DiskMissing && !has_all_directories;
        if finding.code() != Code::NotAVoter && !is_left_out {
            partitions.add(finding);
        }
    };
    let collect =
        &mut |directory: PartitionDirectory<'_>, facts: &PartitionFacts, reach: Option<Reach>| {
            census.add(directory, facts, reach.as_ref());
        };
    let markers = walk::partitions(
        start,
        &[],
        open,
        reader,
        &mut tell,
        walk::Purpose::Compare(collect),
    );
    markers.into_iter().for_each(tell);
    partitions.holdings = census.finish();
    partitions
}

impl<'a> Census<'a> {
    pub(crate) fn new(start: &'a Start<'a>, are_all: bool) -> Self {
        let ids = (start.node.directories.iter().zip(start.disks))
            .filter(|(facts, disk)| facts.properties().is_some() && disk.is_some())
            .map(|(facts, _)| facts.directory_id().unwrap_or(Uuid::ZERO));
        let mut directories: Vec<Uuid> = ids.collect();
        let is_all_read = directories.len() == start.disks.len()
            && start.listed().all(|on| !on.disk.obstacles.hide_something());
        directories.sort_unstable();
        let known = start.image().zip(start.node_id);
        let broker = known.and_then(|(image, id)| image.metadata.brokers.get(&id));
        // Before metadata.version 3.7, a broker registers no directories.
        let registered = broker.map_or(&[][..], |broker| &broker.directories);
        let has_registered =
            !registered.is_empty() && registered.iter().all(|id| directories.contains(id));
        Self {
            start,
            holdings: Holdings {
                is_complete: is_all_read && (are_all || has_registered),
                directories,
                ..Holdings::default()
            },
            places: BTreeMap::new(),
        }
    }

    pub(crate) fn add(
        &mut self,
        directory: PartitionDirectory<'_>,
        facts: &PartitionFacts,
        reach: Option<&Reach>,
    ) {
        // Even a log that Kafka does not serve shows an epoch that the cluster has given out.
        let epochs = [
            facts.files.epochs.iter().map(|it| it.epoch).max(),
            reach.map(|reach| reach.end.epoch),
        ];
        let holdings = &mut self.holdings;
        holdings.leader_epoch = epochs
            .into_iter()
            .flatten()
            .fold(holdings.leader_epoch, i32::max);
        match directory.parsed.state {
            PartitionState::Live => {}
            // Kafka may serve a future log if the live one is gone.
            PartitionState::Future if !self.has_live_log(directory) => {
                self.holdings.is_complete = false;
                return;
            }
            _ => return,
        }
        let Some(reach) = reach else {
            self.holdings.is_complete = false;
            return;
        };
        // Kafka renames a directory without the id of a topic to `-stray`.
        let Some(id) = facts.files.stored_topic_id() else {
            return;
        };
        let on = self.start.node.directories.get(directory.on.number);
        let directory_id = on.and_then(DirectoryFacts::directory_id);
        let place = (self.holdings.directories).binary_search(&directory_id.unwrap_or(Uuid::ZERO));
        let replica = HeldReplica {
            partition: directory.parsed.partition,
            epoch: reach.end.epoch,
            offset: reach.end.offset,
            directory: place.map_or(u16::MAX, |place| u16::try_from(place).unwrap_or(u16::MAX)),
            is_whole: reach.faults.is_empty(),
        };
        if let Some(topic) = self.topic(directory.parsed.topic, id) {
            topic.replicas.push(replica);
            topic
                .high_watermarks
                .push(reach.checkpointed.high_watermark.unwrap_or(0));
        }
    }

    fn has_live_log(&self, future: PartitionDirectory<'_>) -> bool {
        let name = partition_key(future.parsed.topic, future.parsed.partition);
        self.start.listed().any(|on| on.disk.listing.has(&name))
    }

    fn topic(&mut self, name: &str, id: Uuid) -> Option<&mut HeldTopic> {
        let (topics, places) = (
            &mut self.holdings.topics,
            self.places.entry(id).or_default(),
        );
        if let Some(place) = places.get(name) {
            return topics.get_mut(*place);
        }
        let (image, log) = (self.start.image(), self.start.log);
        let is_created = image.is_some_and(|image| image.metadata.topics.with_id(id).is_some());
        places.insert(name.into(), topics.len());
        topics.push(HeldTopic {
            name: name.into(),
            id,
            is_in_own_log: is_created || log.is_some_and(|log| log.records.topics.is_deleted(id)),
            replicas: Vec::new(),
            high_watermarks: Vec::new(),
        });
        topics.last_mut()
    }

    /// Sorts all, so that the order of the directories changes no plan.
    pub(crate) fn finish(mut self) -> Holdings {
        let topics = &mut self.holdings.topics;
        topics.sort_unstable_by(|one, other| one.name.cmp(&other.name).then(one.id.cmp(&other.id)));
        for topic in topics {
            let rows = topic
                .replicas
                .drain(..)
                .zip(topic.high_watermarks.drain(..));
            let mut rows: Vec<_> = rows.collect();
            rows.sort_unstable_by_key(|(replica, _)| (replica.partition, replica.directory));
            (topic.replicas, topic.high_watermarks) = rows.into_iter().unzip();
        }
        self.holdings
    }
}
