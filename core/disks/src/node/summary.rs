//! Summarises a metadata log directory, so that it can be compared with those of other nodes.
//!
//! A summary is sent as JSON to the machine that plans a recovery. It contains no records, and
//! therefore no secrets.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DirectoryFacts;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::records::{VoterEndpoint, VoterRecord};
use krabka_format_formatter::internal::voters::Endpoint;
use serde::{Deserialize, Serialize};

use super::history::{Change, EpochRange, History, MAX_EPOCHS};
use super::loaded_log::SegmentFile;
use super::{LoadedLog, LogEnd, NodeOnDisk, QuorumState, ReplayScope};

/// The maximum number of voters, and of listeners of one voter, in a summary from another machine.
pub(crate) const MAX_VOTERS: usize = 100;

/// Kafka's `ReplicaKey`. In a static quorum, the directory id is zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ReplicaKey {
    pub(crate) node_id: i32,
    pub(crate) directory_id: Uuid,
}

/// A voter of a dynamic quorum.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordedVoter {
    pub(crate) voter_id: i32,
    pub(crate) directory_id: Uuid,
    pub(crate) endpoints: Vec<Endpoint>,
}

/// The content of a node's `quorum-state` file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct StoredElection {
    pub(crate) leader_id: i32,
    pub(crate) leader_epoch: i32,
    pub(crate) voted_id: i32,
    /// Empty unless the quorum is static.
    pub(crate) voters: Vec<i32>,
}

/// A change of the leader or, if `leader` is `None`, of the voter set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct QuorumChange {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
    pub(crate) time_ms: i64,
    pub(crate) leader: Option<i32>,
    pub(crate) voters: Vec<i32>,
}

/// The node that a directory belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "Kafka's own names")]
pub(crate) struct Owner {
    pub(crate) cluster_id: String,
    pub(crate) node_id: i32,
    pub(crate) directory_id: Uuid,
}

/// How much of a log was read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Coverage {
    /// Every record.
    #[default]
    Whole,
    /// Every batch, but only the records about nodes.
    Skimmed,
    /// An I/O error or a missing permission hid part of the log.
    Partial,
}

/// The summary of one metadata log directory.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub(crate) struct Summary {
    /// `None` if the directory is not formatted.
    pub(crate) owner: Option<Owner>,
    pub(crate) layout: Layout,
    pub(crate) coverage: Coverage,
    pub(crate) is_running: bool,
    /// True if Kafka would truncate the log because of damage or an incomplete batch.
    pub(crate) is_cut: bool,
    /// True if the quorum is dynamic (KIP-853).
    pub(crate) is_dynamic: bool,
    pub(crate) end: LogEnd,
    pub(crate) last_time_ms: Option<i64>,
    pub(crate) last_segment: Option<SegmentFile>,
    /// The end offset of the latest snapshot.
    pub(crate) snapshot: i64,
    /// The start offset of the first metadata transaction after the snapshot.
    pub(crate) earliest_transaction: Option<i64>,
    /// The start offset of a metadata transaction that is still open at the end of the log.
    pub(crate) open_transaction: Option<i64>,
    /// The offset after the latest `LeaderChange` whose leader went on to write a metadata record.
    pub(crate) active_from: i64,
    pub(crate) epochs: Vec<EpochRange>,
    pub(crate) election: Option<StoredElection>,
    /// The latest voters of a dynamic quorum.
    pub(crate) voters: Vec<RecordedVoter>,
    /// The initial voters, if the log or the zero checkpoint still has them.
    pub(crate) founders: BTreeSet<ReplicaKey>,
    /// The most recent changes, sorted by offset.
    pub(crate) changes: Vec<QuorumChange>,
    /// The registered brokers, if the log could be replayed.
    pub(crate) brokers: Option<BTreeSet<i32>>,
    /// The registered controllers.
    pub(crate) controllers: BTreeSet<i32>,
    /// True if a restore has formatted the directory. The checksum of a version 1 report does not
    /// cover this field.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(crate) is_restored: bool,
}

impl Summary {
    pub(super) fn from_node(node: &NodeOnDisk) -> Self {
        let facts = node.facts.directories.first();
        let log = node.log.as_ref();
        let no_history = History::default();
        let history = log.map_or(&no_history, LoadedLog::history);
        let image = log.and_then(LoadedLog::image);
        let election = log.and_then(LoadedLog::election);
        let metadata = image.map(|image| &image.metadata);
        let level = image.and_then(|image| image.kraft_version);
        let controllers = metadata
            .iter()
            .flat_map(|metadata| metadata.controllers.keys());
        Self {
            owner: facts.and_then(Owner::from_facts),
            layout: node.facts.broker,
            coverage: match log {
                Some(log) if log.access_problems.has_unread_files() => Coverage::Partial,
                Some(log) if log.records.scope != ReplayScope::All => Coverage::Skimmed,
                _ => Coverage::Whole,
            },
            is_running: node.is_running(),
            is_cut: log.is_some_and(|log| log.records.truncation.is_some()),
            // A broker's snapshot can lack the voters, but the version of its `quorum-state` still
            // shows that the quorum is dynamic.
            is_dynamic: level.is_some_and(|level| level > 0)
                || election.is_some_and(QuorumState::is_dynamic),
            end: history.end,
            last_time_ms: history.last_time_ms,
            last_segment: log.and_then(|log| log.last_segment.clone()),
            snapshot: history.snapshot.offset,
            earliest_transaction: log.and_then(|log| log.records.replay.earliest_transaction),
            open_transaction: log.and_then(|log| log.records.replay.open_transaction()),
            active_from: history.active_from,
            epochs: history.epochs.iter().copied().collect(),
            election: election.map(StoredElection::from_quorum_state),
            voters: history
                .voters()
                .iter()
                .map(RecordedVoter::from_record)
                .collect(),
            founders: initial_voters(history, facts),
            changes: quorum_changes(history),
            brokers: metadata.map(|metadata| metadata.brokers.keys().copied().collect()),
            controllers: controllers.copied().collect(),
            is_restored: node.disks.iter().flatten().any(|disk| disk.is_restored),
        }
    }

    /// Returns whether the node has a restored log, and has not started on it.
    pub(crate) const fn is_freshly_restored(&self) -> bool {
        self.is_restored && self.election.is_none()
    }

    /// Returns the voters of the last election in the log.
    pub(crate) fn last_election_voters(&self) -> &[i32] {
        let last = self.changes.iter().rfind(|change| change.leader.is_some());
        last.map_or(&[], |change| &change.voters)
    }

    /// Returns whether the lists are short enough for the quadratic comparisons between nodes.
    pub(crate) fn is_within_limits(&self) -> bool {
        let endpoint_counts = self.voters.iter().map(|voter| voter.endpoints.len());
        let static_voter_count = self.election.iter().map(|election| election.voters.len());
        let other_counts = [
            self.voters.len(),
            self.controllers.len(),
            self.last_election_voters().len(),
        ];
        let mut lengths = endpoint_counts
            .chain(static_voter_count)
            .chain(other_counts);
        lengths.all(|length| length <= MAX_VOTERS) && self.epochs.len() <= MAX_EPOCHS
    }
}

impl Owner {
    fn from_facts(facts: &DirectoryFacts) -> Option<Self> {
        let properties = facts.properties()?;
        Some(Self {
            cluster_id: properties.cluster_id_text().into(),
            node_id: properties.node_id(),
            directory_id: facts.directory_id().unwrap_or(Uuid::ZERO),
        })
    }
}

impl StoredElection {
    fn from_quorum_state(state: &QuorumState) -> Self {
        Self {
            leader_id: state.leader_id,
            leader_epoch: state.leader_epoch,
            voted_id: state.voted_id,
            voters: state.voters(),
        }
    }
}

impl RecordedVoter {
    fn from_record(record: &VoterRecord) -> Self {
        let endpoint = |endpoint: &VoterEndpoint| {
            Endpoint::as_stored(endpoint.name.clone(), endpoint.host.clone(), endpoint.port)
        };
        Self {
            voter_id: record.voter_id,
            directory_id: record.directory_id,
            endpoints: record.endpoints.iter().map(endpoint).collect(),
        }
    }

    pub(crate) const fn key(&self) -> ReplicaKey {
        ReplicaKey {
            node_id: self.voter_id,
            directory_id: self.directory_id,
        }
    }
}

fn initial_voters(history: &History, facts: Option<&DirectoryFacts>) -> BTreeSet<ReplicaKey> {
    let key = |node_id, directory_id| ReplicaKey {
        node_id,
        directory_id,
    };
    let checkpoint = facts.and_then(|facts| facts.bootstrap.zero_checkpoint.as_ref().ok());
    match checkpoint.and_then(|file| file.voters.as_ref()) {
        Some(voters) if history.initial_voters.is_empty() => (voters.iter())
            .map(|voter| key(voter.node_id, voter.directory_id))
            .collect(),
        _ => (history.initial_voters.iter())
            .map(|voter| key(voter.voter_id, voter.directory_id))
            .collect(),
    }
}

impl QuorumChange {
    fn new<T>(change: &Change<T>, leader: Option<i32>, mut voters: Vec<i32>) -> Self {
        voters.sort_unstable();
        Self {
            offset: change.offset,
            epoch: change.epoch,
            time_ms: change.time_ms,
            leader,
            voters,
        }
    }
}

fn quorum_changes(history: &History) -> Vec<QuorumChange> {
    let leaders = history.leaders.iter().map(|change| {
        QuorumChange::new(change, Some(change.to.leader_id), change.to.voters.clone())
    });
    let voters = history.voter_sets.iter().map(|change| {
        let ids = change.to.iter().map(|voter| voter.voter_id);
        QuorumChange::new(change, None, ids.collect())
    });
    let mut changes: Vec<QuorumChange> = leaders.chain(voters).collect();
    changes.sort_by_key(|change| change.offset);
    changes
}
