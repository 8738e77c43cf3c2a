//! Scans all log directories of a broker with the rules of `doctor`, and records where each
//! replica's log ends.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Depth, Diagnostic, DirectoryFacts};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::partition_name::PartitionState;

use crate::cluster::leaders::latest_log_end;
use crate::cluster::report::Partitions;
use crate::doctor::walk;
use crate::metadata_log::Output;
use crate::node::LoadedLog;
use crate::node::{
    Disk, HeldTopic, Holdings, NodeFiles, OpenNode, PartitionFacts, ReplayScope, Replica,
    SegmentReader, StoredReplica, observe_directory, partition_key,
};
use crate::startup::{GivenConfig, LoadedReplica, PartitionDirectory, Startup};

/// A node's log directories other than the metadata log directory.
#[derive(Clone, Copy)]
pub(super) struct OtherDirectories<'a> {
    pub(super) paths: &'a [String],
    /// True if the user has confirmed that the node has no further directories.
    pub(super) is_exhaustive: bool,
}

/// Collects a broker's replicas while its partitions are scanned.
pub(crate) struct HoldingsBuilder<'a> {
    startup: &'a Startup<'a>,
    holdings: Holdings,
    /// The position of each topic in `holdings.topics`, by topic id and name.
    topic_positions: BTreeMap<Uuid, BTreeMap<String, usize>>,
}

/// Scans the partitions of a node, or returns `None` unless it is a stopped broker.
/// The scan replays the whole metadata log, which is stored in `replica` for reuse. `newest_log` stands
/// in for the log that a krabka broker lacks.
pub(super) fn scan_broker(
    replica: &mut Replica,
    others: OtherDirectories<'_>,
    newest_log: Option<&LoadedLog>,
    files: NodeFiles<'_>,
    output: &mut dyn Output,
) -> Option<Partitions> {
    let summary = &replica.summary;
    let node_id = summary.owner.as_ref()?.node_id;
    let is_registered = summary.brokers.iter().any(|all| all.contains(&node_id));
    let is_used = replica.node.disks.iter().flatten().any(Disk::is_used);
    let may_be_a_broker = is_registered || is_used || !others.paths.is_empty();
    let is_other_product = replica.node.other_product().is_some();
    if !may_be_a_broker || replica.is_reported || is_other_product || summary.is_running {
        return None;
    }
    let mut directories = Vec::from([observe_directory(files, &replica.path, Depth::Seed)]);
    directories
        .extend((others.paths.iter()).map(|path| observe_directory(files, path, Depth::Names)));
    let open = OpenNode::open(files, &mut directories);
    open.read_ahead();
    let node = open.read(open.infer_facts(directories), ReplayScope::All, output);
    let given = GivenConfig {
        node_id: Some(node_id),
        ..GivenConfig::default()
    };
    let startup = &mut Startup::infer(&node, given);
    if let Some(log) = newest_log {
        startup.borrow_log(log);
    }
    let is_new_krabka = replica.is_krabka() && !is_registered && !startup.has_partitions();
    let partitions = (startup.is_broker && !is_new_krabka).then(|| {
        let reader = &mut SegmentReader::new(false, output);
        scan_partitions(startup, others.is_exhaustive, &open, reader)
    });
    replica.replace_log(node.log);
    partitions
}

fn scan_partitions(
    startup: &Startup<'_>,
    is_exhaustive: bool,
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
) -> Partitions {
    let mut builder = HoldingsBuilder::new(startup, is_exhaustive);
    let has_all_directories = builder.holdings.is_complete;
    let mut partitions = Partitions::default();
    let mut emit = |finding: Diagnostic| {
        // A directory that the user left out is not a missing disk. Voter ids are checked later,
        // across all nodes.
        let is_left_out = finding.code() == Code::DiskMissing && !has_all_directories;
        if finding.code() != Code::NotAVoter && !is_left_out {
            partitions.add(finding);
        }
    };
    let collect = &mut |directory: PartitionDirectory<'_>,
                        facts: &PartitionFacts,
                        loaded: Option<LoadedReplica>| {
        builder.add(directory, facts, loaded.as_ref());
    };
    match startup.node.broker {
        Layout::Kafka => {
            let purpose = walk::Purpose::Compare(collect);
            let of_identity =
                walk::check_partitions(startup, &[], open, reader, &mut emit, purpose);
            of_identity.into_iter().for_each(emit);
        }
        Layout::Krabka => walk::check_krabka_partitions(startup, open, reader, &mut emit, collect),
    }
    partitions.holdings = builder.finish();
    partitions
}

impl<'a> HoldingsBuilder<'a> {
    /// Creates an empty builder. `is_exhaustive` is true if the user has confirmed that all log
    /// directories were given.
    pub(crate) fn new(startup: &'a Startup<'a>, is_exhaustive: bool) -> Self {
        let ids = (startup.node.directories.iter().zip(startup.disks))
            .filter(|(facts, disk)| facts.properties().is_some() && disk.is_some())
            .map(|(facts, _)| facts.directory_id().unwrap_or(Uuid::ZERO));
        let mut directories: Vec<Uuid> = ids.collect();
        let is_all_read = directories.len() == startup.disks.len()
            && startup
                .log_dirs()
                .all(|log_dir| !log_dir.disk.access_problems.has_unread_files());
        directories.sort_unstable();
        let known = startup.image().zip(startup.node_id);
        let broker = known.and_then(|(image, id)| image.metadata.brokers.get(&id));
        // Before metadata.version 3.7, a broker registers no directories.
        let registered = broker.map_or(&[][..], |broker| &broker.directories);
        let has_all_registered =
            !registered.is_empty() && registered.iter().all(|id| directories.contains(id));
        Self {
            startup,
            holdings: Holdings {
                is_complete: is_all_read && (is_exhaustive || has_all_registered),
                directories,
                ..Holdings::default()
            },
            topic_positions: BTreeMap::new(),
        }
    }

    /// Adds one partition directory. `loaded` is `None` if its log could not be read completely.
    pub(crate) fn add(
        &mut self,
        directory: PartitionDirectory<'_>,
        facts: &PartitionFacts,
        loaded: Option<&LoadedReplica>,
    ) {
        // Even a log that Kafka does not serve proves that the cluster has used its leader epochs.
        let epochs = [
            facts.files.epochs.iter().map(|entry| entry.epoch).max(),
            loaded.map(|loaded| loaded.end.epoch),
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
        let Some(loaded) = loaded else {
            self.holdings.is_complete = false;
            return;
        };
        let id = match self.startup.node.broker {
            // Kafka renames a directory without the id of a topic to `-stray`.
            Layout::Kafka => facts.files.stored_topic_id(),
            // krabka stores no id. Without a log to look it up in, only the name identifies the topic.
            Layout::Krabka => match self.startup.image() {
                Some(image) if self.startup.is_registered_broker() => {
                    let topic = image.metadata.topics.named(directory.parsed.topic);
                    topic.map(|topic| topic.id)
                }
                Some(_) | None => Some(Uuid::ZERO),
            },
        };
        let Some(id) = id else {
            return;
        };
        let log_dir = self.startup.node.directories.get(directory.log_dir.number);
        let directory_id = log_dir.and_then(DirectoryFacts::directory_id);
        let position =
            (self.holdings.directories).binary_search(&directory_id.unwrap_or(Uuid::ZERO));
        let replica = StoredReplica {
            partition: directory.parsed.partition,
            epoch: loaded.end.epoch,
            offset: loaded.end.offset,
            directory: position.map_or(u16::MAX, |position| {
                u16::try_from(position).unwrap_or(u16::MAX)
            }),
            is_whole: loaded.faults.is_empty(),
        };
        if let Some(topic) = self.topic_entry(directory.parsed.topic, id) {
            topic.replicas.push(replica);
            topic
                .high_watermarks
                .push(loaded.checkpointed.high_watermark.unwrap_or(0));
        }
    }

    fn has_live_log(&self, future: PartitionDirectory<'_>) -> bool {
        let name = partition_key(future.parsed.topic, future.parsed.partition);
        self.startup
            .log_dirs()
            .any(|log_dir| log_dir.disk.listing.has(&name))
    }

    fn topic_entry(&mut self, name: &str, id: Uuid) -> Option<&mut HeldTopic> {
        let topics = &mut self.holdings.topics;
        let topic_positions = self.topic_positions.entry(id).or_default();
        if let Some(position) = topic_positions.get(name) {
            return topics.get_mut(*position);
        }
        let image = self.startup.image();
        let log = self.startup.log;
        let is_created = image.is_some_and(|image| image.metadata.topics.with_id(id).is_some());
        topic_positions.insert(name.into(), topics.len());
        topics.push(HeldTopic {
            name: name.into(),
            id,
            is_in_own_log: is_created || log.is_some_and(|log| log.records.topics.is_deleted(id)),
            replicas: Vec::new(),
            high_watermarks: Vec::new(),
        });
        topics.last_mut()
    }

    /// Sorts the topics and replicas, so that no plan depends on the order of the directories.
    pub(crate) fn finish(mut self) -> Holdings {
        let topics = &mut self.holdings.topics;
        topics.sort_unstable_by(|left, right| {
            left.name.cmp(&right.name).then(left.id.cmp(&right.id))
        });
        for topic in topics {
            let rows = topic
                .replicas
                .drain(..)
                .zip(topic.high_watermarks.drain(..));
            let mut rows: Vec<_> = rows.collect();
            rows.sort_unstable_by_key(|(replica, _)| (replica.partition, replica.directory));
            // Of two copies on one broker, the latest counts, whichever directory has it.
            let copies = rows.chunk_by(|(left, _), (right, _)| left.partition == right.partition);
            let latest = copies.filter_map(|copies| {
                let end = latest_log_end(copies.iter().map(|(replica, _)| replica.end()))?;
                copies.iter().find(|(replica, _)| replica.end() == end)
            });
            (topic.replicas, topic.high_watermarks) = latest.copied().unzip();
        }
        self.holdings
    }
}
