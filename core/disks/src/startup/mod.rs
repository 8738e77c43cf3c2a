//! Whether a node starts, and what it loses. The rules for Apache Kafka follow its start-up code,
//! and each file names the classes.
//!
//! `kafka` and `krabka` apply the rules of the other files in the order of a start.

pub(crate) mod agreement;
mod assume;
pub(crate) mod census;
pub(crate) mod cleaner;
pub(crate) mod controller;
pub(crate) mod directories;
mod emptied_metadata;
pub(crate) mod files;
pub(crate) mod gaps;
pub(crate) mod kafka;
pub(crate) mod krabka;
mod leader_epochs;
pub(crate) mod markers;
pub(crate) mod misplaced_records;
pub(crate) mod newer;
pub(crate) mod raft;
mod reach;
pub mod release;
pub(crate) mod restored;
pub(crate) mod seed;
pub(crate) mod segments;
pub(crate) mod settings;
mod stale_disks;
mod start_offsets;
pub(crate) mod stored_quorum;
pub(crate) mod strays;
#[cfg(test)]
mod testing;
pub(crate) mod transactions;
pub(crate) mod unclean_stop;
pub(crate) mod unused;
pub(crate) mod voters;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{self, Degraded, Fails, Note, Unknown};
use krabka_format_formatter::diagnostics::effects::Offline;
use krabka_format_formatter::diagnostics::{Finding, NodeFacts, Problem, Remedy, Target};
use krabka_format_formatter::features::KafkaVersion;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{Layout, METADATA_PARTITION};
use krabka_format_formatter::partition_name::PartitionName;

use crate::metadata_log::image::{ClusterImage, Configured, List, Partition, Topic, Topics};
use crate::node::{Disk, LoadedLog, NodeOnDisk, Replayed};
use crate::remedy::peers::{self, Peers};
use crate::remedy::{metadata_log, restore};

pub(crate) use assume::{Given, Roles, Sight};
pub(crate) use reach::Reach;
pub use stored_quorum::ConfiguredQuorum;

/// A node that is to start: its facts, and what is assumed about it.
pub(crate) struct Start<'a> {
    pub(crate) node: &'a NodeFacts,
    /// The directories that could be listed, in the order of the facts.
    pub(crate) disks: &'a [Option<Disk>],
    pub(crate) log: Option<&'a LoadedLog>,
    bootstrap_checkpoint: Option<&'a Replayed>,
    pub(crate) node_id: Option<i32>,
    /// The cluster id, if the user gave it.
    given_cluster_id: Option<&'a str>,
    pub(crate) is_broker: bool,
    /// `None` if the disks do not show it.
    pub(crate) is_controller: Option<bool>,
    /// The latest voters. Empty if they are not known.
    pub(crate) voters: Vec<i32>,
    /// False if `metadata.log.dir` is not among `log.dirs`.
    pub(crate) metadata_holds_partitions: bool,
    pub(crate) is_running: bool,
    /// The Kafka that is to start, if it is known.
    kafka: Option<KafkaVersion>,
    /// The user for whom root judges.
    pub(crate) owner: Option<u32>,
    sight: Sight,
}

/// A log directory that could be listed.
#[derive(Clone, Copy)]
pub(crate) struct Listed<'a> {
    /// Its place among the node's directories. The metadata log directory has 0.
    pub(crate) number: usize,
    pub(crate) path: &'a str,
    pub(crate) disk: &'a Disk,
}

/// The receiver of findings.
pub(crate) type Tell<'a> = &'a mut dyn FnMut(Finding);

/// A directory whose name Kafka reads as that of a partition.
#[derive(Clone, Copy)]
pub(crate) struct PartitionDirectory<'a> {
    pub(crate) on: Listed<'a>,
    pub(crate) name: &'a str,
    pub(crate) parsed: PartitionName<'a>,
}

/// A partition of which the node has a replica.
#[derive(Clone, Copy)]
struct Replica<'a> {
    topic: &'a Topic,
    /// The id of the log directory, if the metadata names one.
    directory: Option<Uuid>,
    peers: Peers,
    /// True if a restore has seen what it lacks, and lets it fetch that.
    only_follows: bool,
}

impl Listed<'_> {
    fn target(&self, entry: &str) -> Target {
        Target::new(self.path, entry)
    }
}

impl<'a> Start<'a> {
    pub(crate) fn image(&self) -> Option<&'a ClusterImage> {
        self.log?.image()
    }

    /// Returns the cluster id that the user gave, or else that of the first formatted directory.
    pub(crate) fn cluster_id(&self) -> Option<&'a str> {
        let stored = || {
            self.node
                .formatted()
                .next()
                .map(|(_, marker)| marker.cluster_id_text())
        };
        self.given_cluster_id.or_else(stored)
    }

    fn is_only_voter(&self) -> bool {
        !self.is_observer() && self.node_id.is_some_and(|id| self.voters == [id])
    }

    /// Returns whether the node is known to have no vote. Its metadata log is then a mere copy.
    fn is_observer(&self) -> bool {
        self.is_controller == Some(false)
    }

    /// Returns whether no election of other nodes depends on this node's metadata log.
    fn is_alone_with_its_log(&self) -> bool {
        self.is_only_voter() || self.is_observer()
    }

    fn path(&self, disk: usize) -> &'a str {
        let directory = self.node.directories.get(disk);
        directory.map_or("", |directory| &directory.path)
    }

    /// Returns the entry with a path that a finding has.
    fn target_at(&self, path: &str) -> Option<Target> {
        let each = self.listed().filter_map(|on| {
            let rest = path.strip_prefix(on.path.trim_end_matches('/'))?;
            (rest.is_empty() || rest.starts_with('/'))
                .then(|| on.target(rest.trim_start_matches('/')))
        });
        each.min_by_key(|target| target.entry.len())
    }

    /// Returns the topics, if the metadata shows which replicas the node has.
    fn known_topics(&self) -> Option<&'a Topics> {
        let log = self.log.filter(|log| log.records.has_metadata_version());
        self.node_id.and(Some(&log?.image()?.metadata.topics))
    }

    fn metadata_level(&self) -> Option<i16> {
        self.image()?
            .metadata
            .features
            .get("metadata.version")
            .copied()
    }

    /// Returns what a fault means for one node's start. `quorum` and a restore ask which disk has the
    /// most, and compare the logs themselves, so to them it is a note.
    fn for_a_start(&self, consequence: Consequence) -> Consequence {
        match self.sight {
            Sight::OneNode => consequence,
            Sight::Cluster => Note,
        }
    }

    /// Returns a file of the metadata log.
    fn in_log(&self, name: &str) -> Target {
        Target::new(self.path(0), METADATA_PARTITION).file(name)
    }

    fn disk(&self, number: usize) -> Option<Listed<'a>> {
        let (path, disk) = (self.path(number), self.disks.get(number)?.as_ref()?);
        Some(Listed { number, path, disk })
    }

    /// Lists the directories that could be listed.
    pub(crate) fn listed(&self) -> impl Iterator<Item = Listed<'a>> {
        (0..self.disks.len()).filter_map(|number| self.disk(number))
    }

    /// Lists those whose partitions a broker loads.
    fn loaded(&self) -> impl Iterator<Item = Listed<'a>> {
        self.listed().filter(|listed| self.loads(listed.number))
    }

    const fn loads(&self, disk: usize) -> bool {
        self.is_broker && (disk > 0 || self.metadata_holds_partitions)
    }

    pub(crate) fn has_partitions(&self) -> bool {
        self.listed().any(|listed| listed.disk.has_partitions())
    }

    fn directory_id(&self, disk: usize) -> Option<Uuid> {
        self.node.directories.get(disk)?.directory_id()
    }

    /// Returns the disk with this directory id.
    fn disk_with(&self, id: Uuid) -> Option<usize> {
        (0..self.disks.len()).find(|disk| self.directory_id(*disk) == Some(id))
    }

    fn replica(&self, topic: &str, index: i32) -> Option<Replica<'a>> {
        let topic = self.image()?.metadata.topics.named(topic)?;
        self.replica_of(topic, topic.partitions.get(index)?)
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
            only_follows: restored::only_follows(self, id, partition),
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
    fn compacts(&self, topic: &str) -> bool {
        let policy = self.setting(topic, "cleanup.policy");
        policy.is_some_and(|policy| policy.contains("compact"))
    }

    /// Judges a fault for which Kafka takes a log directory offline (`LogDirFailureChannel`).
    fn offline(&self, disk: usize, path: &str, cause: Problem) -> Finding {
        let has_others = (0..self.disks.len()).any(|other| other != disk && self.loads(other));
        let (consequence, offline) = match disk {
            0 => (Fails, Offline::MetadataLog),
            _ if !has_others => (Fails, Offline::OnlyDirectory),
            _ => (Degraded, Offline::OneOfSeveral),
        };
        consequence.at(path, cause.taking_offline(self.path(disk), offline))
    }

    /// Judges the metadata log directory alone, on which a vote depends.
    pub(super) fn judge_controller(&self) -> Vec<Finding> {
        match self.node.broker {
            Layout::Kafka => {
                let mut findings = markers::judge(self, &census::Assigned::new());
                findings.extend(controller::files(self));
                let obstacles =
                    |on: Listed<'_>| directories::obstacles(self, 0, &on.disk.obstacles);
                findings.extend(self.disk(0).and_then(obstacles));
                findings
            }
            Layout::Krabka => krabka::controller(self),
        }
    }
}

/// Judges a metadata log that a controller is to load, before its directory is published. Returns
/// notes too: a new log has no reason for any.
pub(crate) fn judge_staged_log(node: &NodeOnDisk, node_id: i32) -> Vec<Finding> {
    let given = Given {
        roles: Some(Roles {
            is_broker: false,
            is_controller: true,
        }),
        node_id: Some(node_id),
        ..Given::default()
    };
    let start = &Start::assume(node, given);
    let logs = node.log.iter();
    logs.flat_map(|log| raft::judge(start, log)).collect()
}

/// Returns the remedy for a metadata log that cannot be mended in place.
fn fresh_log(start: &Start<'_>) -> Remedy {
    if start.is_only_voter() {
        metadata_log::from_backup()
    } else {
        peers::replace_metadata_log()
    }
}

/// Judges records that a replica lacks. `alone` is the remedy if no other replica is in sync.
///
/// Whether the records come back depends on who leads, which this disk does not show.
fn loss(replica: Option<Replica<'_>>, path: &str, cause: Problem, alone: Remedy) -> Finding {
    if replica.is_some_and(|replica| replica.only_follows) {
        return Note.at(path, cause).with(restore::let_it_fetch());
    }
    let others = replica.map_or(Peers::None, |replica| replica.peers);
    let finding = if others.any_in_sync() {
        Unknown.at(path, cause.with_replicas_in_sync())
    } else {
        Degraded.at(path, cause.without_replicas_in_sync())
    };
    finding.with(match others {
        Peers::None => alone,
        _ => peers::start_last(),
    })
}
