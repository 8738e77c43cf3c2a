//! Whether a node starts, and what it loses. The rules for Apache Kafka follow its start-up code,
//! and each file names the classes.

pub(crate) mod cleaner;
pub(crate) mod directories;
pub(crate) mod files;
pub(crate) mod gaps;
pub(crate) mod markers;
pub(crate) mod raft;
pub(crate) mod replicas;
pub(crate) mod segments;
mod transactions;
mod voters;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::finding::Consequence::{Fails, Harm, Unknown};
use super::finding::{Consequence, Finding};
use super::peers::{self, Peers};
use crate::Code;
use crate::filesystem::join;
use crate::ids::Uuid;
use crate::image::{ClusterImage, Configured, List, Partition, Topic};
use crate::layout::METADATA_PARTITION;
use crate::node::{Disk, NodeFacts, RaftLog};
use crate::shown::Shown;

/// The line with which Kafka gives up a log directory.
const STOPS_SERVING: &str = "Stopping serving replicas in dir";

/// The line with which Kafka stops on a batch whose offset lies outside its segment.
const SPLIT_FAILS: &str = "Split operation is only permitted";

/// A node that is to start: its facts, and what is assumed about it.
pub(crate) struct Start<'a> {
    pub(crate) node: &'a NodeFacts,
    /// The directories that could be listed, in the order of the facts.
    pub(crate) disks: &'a [Option<Disk<'a>>],
    pub(crate) log: Option<&'a RaftLog>,
    pub(crate) node_id: Option<i32>,
    /// The cluster id, if the user gave it.
    pub(crate) cluster_id: Option<&'a str>,
    pub(crate) is_broker: bool,
    /// `None` if the disks do not show it.
    pub(crate) is_controller: Option<bool>,
    /// The latest voters. Empty if they are not known.
    pub(crate) voters: Vec<i32>,
    /// False if `metadata.log.dir` is not among `log.dirs`.
    pub(crate) metadata_holds_partitions: bool,
    pub(crate) is_running: bool,
}

/// The directory ids that the metadata has for the partitions on each disk, each with its number of
/// partitions.
pub(crate) type Assigned = BTreeMap<(usize, Uuid), u64>;

/// A partition of which the node has a replica.
#[derive(Clone, Copy)]
pub(crate) struct Replica<'a> {
    pub(crate) topic: &'a Topic,
    /// The id of the log directory, if the metadata names one.
    pub(crate) directory: Option<Uuid>,
    pub(crate) peers: Peers,
}

impl<'a> Start<'a> {
    pub(crate) fn image(&self) -> Option<&'a ClusterImage> {
        self.log?.records.replay.image().ok()
    }

    pub(crate) fn is_only_voter(&self) -> bool {
        self.is_controller != Some(false) && self.node_id.is_some_and(|id| self.voters == [id])
    }

    /// Returns whether the node is known to have no vote. Its metadata log is then a mere copy.
    pub(crate) fn is_observer(&self) -> bool {
        self.is_controller == Some(false)
    }

    pub(crate) fn path(&self, disk: usize) -> &'a str {
        self.node.directories.get(disk).map_or("", |one| &one.path)
    }

    /// Lists the directories that could be listed, with their numbers.
    pub(crate) fn listed(&self) -> impl Iterator<Item = (usize, &'a Disk<'a>)> + use<'a> {
        let disks = self.disks.iter().enumerate();
        disks.filter_map(|(number, disk)| Some((number, disk.as_ref()?)))
    }

    /// Returns whether a broker loads the partitions of this directory.
    pub(crate) const fn loads(&self, disk: usize) -> bool {
        self.is_broker && (disk > 0 || self.metadata_holds_partitions)
    }

    pub(crate) fn directory_id(&self, disk: usize) -> Option<Uuid> {
        let properties = self.node.directories.get(disk)?.properties()?;
        Some(properties.directory_id()?.0)
    }

    /// Returns the disk with this directory id.
    fn disk_with(&self, id: Uuid) -> Option<usize> {
        (0..self.disks.len()).find(|disk| self.directory_id(*disk) == Some(id))
    }

    pub(crate) fn replica(&self, topic: &str, index: i32) -> Option<Replica<'a>> {
        let topic = self.image()?.metadata.topics.named(topic)?;
        self.replica_of(topic, topic.partitions.get(&index)?)
    }

    fn replica_of(&self, topic: &'a Topic, partition: &Partition) -> Option<Replica<'a>> {
        let (id, replicas) = (self.node_id?, partition.list(List::Replicas));
        let at = replicas.iter().position(|replica| *replica == id)?;
        let directory = self.image()?.metadata.topics.directories(partition).nth(at);
        let directory = directory.and_then(|text| Uuid::parse(text).ok());
        Some(Replica {
            topic,
            directory: directory.filter(|id| !id.is_reserved()),
            peers: Peers::of(partition, id),
        })
    }

    /// Returns a setting of a topic, or else the dynamic default of the brokers.
    fn setting(&self, topic: &str, key: &str) -> Option<&'a str> {
        let all = &self.image()?.metadata.configurations;
        let get = |owner, name: &str, key: &str| all.get(&(owner, name.into()))?.get(key);
        let default = |name: &str| get(Configured::Broker, name, &format!("log.{key}"));
        let own = || default(&format!("{}", self.node_id?));
        let found = get(Configured::Topic, topic, key).or_else(own);
        found.or_else(|| default("")).map(String::as_str)
    }

    /// Returns whether the metadata lets the log cleaner compact a topic.
    pub(crate) fn compacts(&self, topic: &str) -> bool {
        let policy = self.setting(topic, "cleanup.policy");
        policy.is_some_and(|policy| policy.contains("compact"))
    }

    /// Describes a fault for which Kafka takes a log directory offline (`LogDirFailureChannel`).
    fn offline(&self, disk: usize, code: Code, path: &str, fault: &str) -> Finding {
        let others = (0..self.disks.len()).any(|other| other != disk && self.loads(other));
        let directory = Shown(self.path(disk));
        let (consequence, end) = match disk {
            0 => (Fails, "and stops, since it has the metadata log"),
            _ if !others => (Fails, "and stops, since it has no other one for partitions"),
            _ => (Harm, "and serves none of the partitions in it"),
        };
        let text = format!("{fault}. Kafka takes the log directory {directory} offline, {end}");
        about(consequence, code, path, &text).logs(STOPS_SERVING)
    }

    /// Adds the remedy for a metadata log that cannot be mended in place.
    fn with_fresh_log(&self, finding: Finding) -> Finding {
        if self.is_only_voter() {
            return finding.remedy("Keep the log, and bring its files back from a backup.");
        }
        finding.remedy(peers::replace_metadata_log())
    }
}

/// Creates a finding whose text goes on after the path.
fn about(consequence: Consequence, code: Code, path: &str, text: &str) -> Finding {
    let finding = consequence.of(code, format!("{} {text}", Shown(path)));
    finding.file(path)
}

/// Describes records that a replica lacks. The finding has a remedy if there are other replicas.
///
/// Whether the records come back depends on who leads, which this disk does not show.
fn loss(replica: Option<Replica<'_>>, code: Code, path: &str, text: &str) -> Finding {
    let peers = replica.map_or(Peers::None, |replica| replica.peers);
    let (consequence, end) = if peers.any_in_sync() {
        let end = "The disks of the other replicas were not seen. If this one becomes the leader, \
                   they drop the records that it lacks";
        (Unknown, end)
    } else {
        (Harm, "No other replica is in sync")
    };
    let finding = about(consequence, code, path, &format!("{text}. {end}"));
    match peers {
        Peers::None => finding,
        _ => finding.remedy(peers::refill(peers)),
    }
}

/// Returns the path of a file of the metadata log, below its log directory.
fn in_metadata_log(name: &str) -> String {
    join(METADATA_PARTITION, name)
}
