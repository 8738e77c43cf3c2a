//! Predicts whether a node will start, and what it will lose. The rules for Apache Kafka mirror
//! its start-up code, and each file names the Java classes that it follows.
//!
//! `kafka` and `krabka` run the rules of the other files in start-up order. This file has the
//! context that all rules share.
//!
//! A `disk` of type `usize` is an index into the node's log directories. Disk 0 is the metadata log
//! directory. A *kill* is any unclean shutdown.

mod assumptions;
pub(crate) mod bootstrap_agreement;
mod checkpoints;
pub(crate) mod cleaner;
mod cloned_disks;
pub(crate) mod controller;
pub(crate) mod directories;
pub(crate) mod directory_identity;
pub(crate) mod disk_evidence;
mod disk_rules;
pub(crate) mod dropped_disks;
pub(crate) mod emptied_metadata;
mod failed_recovery;
pub(crate) mod files;
pub(crate) mod gaps;
pub(crate) mod kafka;
pub(crate) mod krabka;
pub(crate) mod leader_epochs;
mod loaded_replica;
pub(crate) mod migration;
pub(crate) mod misplaced_records;
pub(crate) mod newer_format;
pub(crate) mod raft;
pub mod release;
pub(crate) mod removed_controllers;
pub(crate) mod replica_inventory;
pub(crate) mod restored;
pub(crate) mod seed;
pub(crate) mod segments;
pub(crate) mod settings;
pub(crate) mod stale_disks;
pub(crate) mod start_offsets;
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

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Degraded, Fails, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DoctorEffect, NodeFacts, Remedy, Target,
};
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::layout::{Layout, METADATA_PARTITION};
use krabka_format_formatter::internal::partition_name::PartitionName;

use crate::diagnostics::{Effects as _, OfflineRole};
use crate::metadata_log::image::{
    ClusterImage, ConfigResourceType, Partition, PartitionList, Topic, Topics,
};
use crate::node::{Disk, LoadedLog, ReplayedFile};
use crate::remedy::peers::{self, Peers};
use crate::remedy::{metadata_log, restore};

pub(crate) use assumptions::{CheckScope, GivenConfig, Roles};
pub(crate) use loaded_replica::LoadedReplica;

/// A node that is about to start: the facts from its disks, and its given or inferred
/// configuration.
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(crate) struct Startup<'a> {
    pub(crate) node: &'a NodeFacts,
    /// The contents of each of `node.directories`. `None` if the directory could not be listed.
    pub(crate) disks: &'a [Option<Disk>],
    /// The metadata log.
    pub(crate) log: Option<&'a LoadedLog>,
    /// True if `log` is that of another node, since this one has none.
    has_borrowed_log: bool,
    bootstrap_checkpoint: Option<&'a ReplayedFile>,
    pub(crate) node_id: Option<i32>,
    /// The node id, if the user gave it.
    given_node_id: Option<i32>,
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
    /// The Kafka version that will run, if it is known.
    kafka: Option<KafkaVersion>,
    /// The uid of the disk's owner, whose permissions are checked when `doctor` runs as root.
    pub(crate) owner: Option<u32>,
    scope: CheckScope,
}

/// A log directory that could be listed.
#[derive(Clone, Copy)]
pub(crate) struct LogDir<'a> {
    /// Its index among the node's log directories. The metadata log directory has 0.
    pub(crate) number: usize,
    pub(crate) path: &'a str,
    pub(crate) disk: &'a Disk,
}

/// A callback that receives findings.
pub(crate) type EmitFinding<'a> = &'a mut dyn FnMut(Diagnostic);

/// A directory whose name Kafka parses as a partition.
#[derive(Clone, Copy)]
pub(crate) struct PartitionDirectory<'a> {
    pub(crate) log_dir: LogDir<'a>,
    pub(crate) name: &'a str,
    pub(crate) parsed: PartitionName<'a>,
}

/// A replica that the metadata assigns to this node.
#[derive(Clone, Copy)]
struct AssignedReplica<'a> {
    topic: &'a Topic,
    /// The id of the log directory, if the metadata names one.
    directory: Option<Uuid>,
    peers: Peers,
    /// True if a restore has excluded the replica from elections, so that it fetches what it lacks.
    is_follower_only: bool,
}

impl LogDir<'_> {
    fn target(&self, entry: &str) -> Target {
        Target::new(self.path, entry)
    }
}

impl<'a> Startup<'a> {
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

    pub(crate) fn is_only_voter(&self) -> bool {
        !self.is_observer() && self.node_id.is_some_and(|id| self.voters == [id])
    }

    /// Returns whether `log` is certain to have every committed record, unless its disk is outdated.
    fn has_log_of_only_voter(&self) -> bool {
        self.is_only_voter() || self.has_borrowed_log && self.voters.len() == 1
    }

    /// Returns whether the node is known to have no vote. Its metadata log is then only a copy.
    fn is_observer(&self) -> bool {
        self.is_controller == Some(false)
    }

    /// Returns whether the node's metadata log can change without affecting other nodes' elections.
    fn is_sole_voter_or_observer(&self) -> bool {
        self.is_only_voter() || self.is_observer()
    }

    fn path(&self, disk: usize) -> &'a str {
        let directory = self.node.directories.get(disk);
        directory.map_or("", |directory| &directory.path)
    }

    /// Resolves the path of a finding to an entry of the innermost log directory that contains it.
    fn target_at(&self, path: &str) -> Option<Target> {
        let candidates = self.log_dirs().filter_map(|log_dir| {
            let rest = path.strip_prefix(log_dir.path.trim_end_matches('/'))?;
            (rest.is_empty() || rest.starts_with('/'))
                .then(|| log_dir.target(rest.trim_start_matches('/')))
        });
        candidates.min_by_key(|target| target.entry.len())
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

    /// Returns `consequence` if a single node is being diagnosed. `quorum` and `restore` compare
    /// the logs of all nodes themselves, so they get only a note.
    fn unless_comparing_nodes(&self, consequence: DoctorEffect) -> DoctorEffect {
        match self.scope {
            CheckScope::OneNode => consequence,
            CheckScope::Cluster => Note,
        }
    }

    /// Returns a file of the metadata log.
    fn metadata_file(&self, name: &str) -> Target {
        Target::new(self.path(0), METADATA_PARTITION).child(name)
    }

    fn disk(&self, number: usize) -> Option<LogDir<'a>> {
        let path = self.path(number);
        let disk = self.disks.get(number)?.as_ref()?;
        Some(LogDir { number, path, disk })
    }

    /// Lists the log directories whose entries could be read.
    pub(crate) fn log_dirs(&self) -> impl Iterator<Item = LogDir<'a>> {
        (0..self.disks.len()).filter_map(|number| self.disk(number))
    }

    /// Lists the log directories from which the broker loads partitions.
    fn data_dirs(&self) -> impl Iterator<Item = LogDir<'a>> {
        self.log_dirs()
            .filter(|log_dir| self.is_data_dir(log_dir.number))
    }

    const fn is_data_dir(&self, disk: usize) -> bool {
        self.is_broker && (disk > 0 || self.metadata_holds_partitions)
    }

    /// Returns whether Kafka will recover the logs of a directory, as it does after a kill.
    pub(crate) const fn recovers(&self, log_dir: LogDir<'_>) -> bool {
        !self.is_running && !log_dir.disk.was_shut_down_cleanly
    }

    pub(crate) fn has_partitions(&self) -> bool {
        self.log_dirs().any(|log_dir| log_dir.disk.has_partitions())
    }

    fn directory_id(&self, disk: usize) -> Option<Uuid> {
        self.node.directories.get(disk)?.directory_id()
    }

    /// Returns the directory id that the latest voter set has for this node.
    fn voter_directory_id(&self) -> Option<Uuid> {
        let mut voters = self.image()?.voters.iter();
        let voter = voters.find(|voter| Some(voter.voter_id) == self.node_id)?;
        Some(voter.directory_id).filter(|id| !id.is_reserved())
    }

    /// Returns the disk with this directory id.
    fn disk_with_id(&self, id: Uuid) -> Option<usize> {
        (0..self.disks.len()).find(|disk| self.directory_id(*disk) == Some(id))
    }

    /// Returns this node's replica of a partition, if the metadata assigns it one.
    fn replica(&self, topic: &str, index: i32) -> Option<AssignedReplica<'a>> {
        let topic = self.image()?.metadata.topics.named(topic)?;
        self.replica_of(topic, topic.partitions.get(index)?)
    }

    fn replica_of(&self, topic: &'a Topic, partition: &Partition) -> Option<AssignedReplica<'a>> {
        let id = self.node_id?;
        let replicas = partition.list(PartitionList::Replicas);
        let position = replicas.iter().position(|replica| *replica == id)?;
        let directory = self
            .image()?
            .metadata
            .topics
            .directories(partition)
            .nth(position);
        let directory = directory.and_then(|text| Uuid::parse(text).ok());
        Some(AssignedReplica {
            topic,
            directory: directory.filter(|id| !id.is_reserved()),
            peers: Peers::from_partition(partition, id),
            is_follower_only: restored::is_follower_only(self, id, partition),
        })
    }

    /// Returns a setting of a topic, or else the dynamic default of the brokers.
    fn setting(&self, topic: &str, key: &str) -> Option<&'a str> {
        let all = &self.image()?.metadata.configurations;
        let get = |owner, name: &str, key: &str| all.get(&(owner, name.into()))?.get(key);
        let default = |name: &str| get(ConfigResourceType::Broker, name, &format!("log.{key}"));
        let own = || default(&format!("{}", self.node_id?));
        let found = get(ConfigResourceType::Topic, topic, key).or_else(own);
        found.or_else(|| default("")).map(String::as_str)
    }

    /// Returns whether the metadata lets the log cleaner compact a topic.
    fn compacts(&self, topic: &str) -> bool {
        let policy = self.setting(topic, "cleanup.policy");
        policy.is_some_and(|policy| policy.contains("compact"))
    }

    /// Reports an error for which Kafka takes a log directory offline (`LogDirFailureChannel`). The
    /// node stops if that directory has the metadata log or is its only one.
    fn offline_finding(&self, disk: usize, path: &str, cause: Diagnostic) -> Diagnostic {
        let has_others =
            (0..self.disks.len()).any(|other| other != disk && self.is_data_dir(other));
        let (consequence, offline) = match disk {
            0 => (Fails, OfflineRole::MetadataLog),
            _ if !has_others => (Fails, OfflineRole::OnlyDirectory),
            _ => (Degraded, OfflineRole::OneOfSeveral),
        };
        cause
            .taking_offline(self.path(disk), offline)
            .at_path(path)
            .with_effect(consequence)
    }

    /// Checks only the metadata log directory, which decides whether the node can vote.
    pub(super) fn check_controller(&self) -> Vec<Diagnostic> {
        match self.node.broker {
            Layout::Kafka => {
                let assigned = replica_inventory::AssignmentCounts::new();
                let mut findings = directory_identity::check(self, &assigned, &[]);
                findings.extend(controller::check_files(self));
                let obstacles = |log_dir: LogDir<'_>| {
                    directories::check_access(self, 0, &log_dir.disk.access_problems)
                };
                findings.extend(self.disk(0).and_then(obstacles));
                findings
            }
            Layout::Krabka => krabka::check_controller(self),
        }
    }
}

/// Returns the remedy for a metadata log that cannot be repaired in place.
fn replace_log_remedy(startup: &Startup<'_>) -> Remedy {
    if startup.is_only_voter() {
        metadata_log::from_backup()
    } else {
        peers::replace_metadata_log()
    }
}

/// Reports records that a replica lacks. `if_unreplicated` is the remedy if there is no other
/// replica.
///
/// With other replicas in sync, the outcome is unknown: it depends on which replica leads, and this
/// disk does not show that.
fn loss_finding(
    replica: Option<AssignedReplica<'_>>,
    path: &str,
    cause: Diagnostic,
    if_unreplicated: Remedy,
) -> Diagnostic {
    if replica.is_some_and(|replica| replica.is_follower_only) {
        return cause
            .at_path(path)
            .with_effect(Note)
            .with(restore::fetch_from_leader());
    }
    let others = replica.map_or(Peers::None, |replica| replica.peers);
    loss_without_remedy(others, path, cause).with(match others {
        Peers::None => if_unreplicated,
        _ => peers::start_last(),
    })
}

/// The part of [`loss_finding`] that holds for both brokers.
fn loss_without_remedy(others: Peers, path: &str, cause: Diagnostic) -> Diagnostic {
    if others.any_in_sync() {
        cause
            .with_replicas_in_sync()
            .at_path(path)
            .with_effect(Unknown)
    } else {
        cause
            .without_replicas_in_sync()
            .at_path(path)
            .with_effect(Degraded)
    }
}
