//! Checks whether the metadata logs of several nodes form one quorum that can elect a leader, and
//! decides how to restore a cluster that cannot. This module does no I/O.
//!
//! The *given* nodes are those whose directories or reports the user has passed. The *members* are
//! the given nodes with the most common cluster id. Logs are ordered as in Raft: by the epoch of
//! the last record, and then by end offset.
//!
//! | file | job |
//! |---|---|
//! | this one | finds the members and the voters, and simulates an election |
//! | `nodes` | checks each node in isolation, with the start-up rules |
//! | `logs` | compares the nodes' ids and metadata logs |
//! | `outdated` | detects a majority of voters with old disks |
//! | `brokers` | finds registered brokers without a disk |
//! | `leader_risks` | finds partitions on which a bad replica could lead |
//! | `report` | the summary that replaces a directory on another machine |
//! | `restore_safety` | checks that a log may be the source of a restore |
//! | `inputs` | fingerprints the inputs of a restored log |
//! | `survivors` | the surviving brokers and their replicas |
//! | `leaders` | chooses the leader of one partition after a restore |
//! | `forecast`, `losses` | does so for all topics, and lists the losses |
//! | `recovery` | decides whether a restore is needed, and chooses its source |

pub(crate) mod brokers;
pub(crate) mod forecast;
pub(crate) mod inputs;
pub(crate) mod leader_risks;
pub(crate) mod leaders;
pub(crate) mod logs;
pub(crate) mod losses;
pub(crate) mod nodes;
pub(crate) mod outdated;
pub(crate) mod recovery;
pub(crate) mod report;
pub(crate) mod restore_safety;
pub(crate) mod survivors;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::fmt;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, MayNotStart, Unknown};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::Shown;

use crate::node::{Coverage, RecordedVoter, Replica, ReplicaKey, Replicas};
use crate::startup::unused::holds_no_data;
use report::{NodeDetails, NodeDiagnosis, Partitions};

/// The size of log and snapshot up to which all records are always replayed, because that is quick.
const SHORT_LOG_BYTES: u64 = 16 << 20;

/// The node, and the place on its disk, from which a voter set was read.
#[derive(Clone, Copy)]
pub(crate) struct VoterSource<'a> {
    pub(crate) replica: &'a Replica,
    /// The name of the file or record, for messages.
    pub(crate) place: &'static str,
}

/// The given nodes of one cluster.
pub(crate) struct Quorum<'a> {
    replicas: &'a Replicas,
    /// The result of checking each given node in isolation, in argument order.
    diagnoses: Vec<NodeDiagnosis>,
    details: &'a NodeDetails,
    /// The nodes with the most common cluster id, the most up to date first.
    pub(crate) members: Vec<&'a Replica>,
    /// The latest voter set. Empty if no member records one.
    pub(crate) voters: BTreeSet<ReplicaKey>,
    pub(crate) voter_source: Option<VoterSource<'a>>,
}

/// Displays a node as `PATH (node ID)`.
struct NodeLabel<'a>(&'a Replica);

impl fmt::Display for NodeLabel<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (node {})", Shown(&self.0.path), self.0.node_id())
    }
}

/// Returns the voters in the node's latest `VotersRecord`. Empty for a static quorum.
fn recorded_voters(replica: &Replica) -> BTreeSet<ReplicaKey> {
    replica
        .summary
        .voters
        .iter()
        .map(RecordedVoter::key)
        .collect()
}

/// Kafka identifies the voter of a dynamic quorum by its node id and its directory id. krabka lets a
/// node vote and lead with another directory id.
fn is_voter(replica: &Replica, voter: ReplicaKey) -> bool {
    let has_directory = [Uuid::ZERO, replica.directory_id()].contains(&voter.directory_id);
    voter.node_id == replica.node_id() && (has_directory || replica.is_krabka())
}

/// Returns the latest voters that a node knows. A static quorum defines its voters in the
/// configuration, but each election copies their ids to `quorum-state` and to the log.
fn known_voters(replica: &Replica) -> Option<(BTreeSet<ReplicaKey>, VoterSource<'_>)> {
    let static_keys = |ids: &[i32]| {
        let directory_id = Uuid::ZERO;
        ids.iter()
            .map(|&node_id| ReplicaKey {
                node_id,
                directory_id,
            })
            .collect()
    };
    let election = replica.summary.election.as_ref();
    let stored_ids = election.map_or(&[][..], |election| &election.voters);
    let places = [
        (recorded_voters(replica), "the latest VotersRecord"),
        (static_keys(stored_ids), "quorum-state"),
        (
            static_keys(replica.summary.last_election_voters()),
            "the latest LeaderChange record",
        ),
    ];
    let (voters, place) = places.into_iter().find(|(voters, _)| !voters.is_empty())?;
    Some((voters, VoterSource { replica, place }))
}

/// Returns the ids of the voters that a node knows. Falls back to the registered controllers, which
/// may be all that a snapshot has.
pub(crate) fn voter_ids_of(replica: &Replica) -> BTreeSet<i32> {
    match known_voters(replica) {
        Some((voters, _)) => voters.iter().map(|voter| voter.node_id).collect(),
        None => replica.summary.controllers.clone(),
    }
}

fn is_same_cluster(replica: &Replica, other: &Replica) -> bool {
    let ids = replica.cluster_id().zip(other.cluster_id());
    ids.is_some_and(|(id, other)| diagnostics::is_same_cluster(replica.summary.layout, id, other))
}

/// Formats node ids as `1, 2, 3`.
pub(crate) fn join_ids(ids: impl Iterator<Item = i32>) -> String {
    ids.map(|id| id.to_string()).collect::<Vec<_>>().join(", ")
}

/// Lists the nodes with the most common cluster id, the most up to date first. In a tie, the id
/// that was given first wins.
fn largest_cluster<'a>(nodes: &'a [Replica]) -> Vec<&'a Replica> {
    let cluster_of = |node: &'a Replica| {
        nodes
            .iter()
            .filter(move |other| is_same_cluster(node, other))
    };
    let representative = nodes
        .iter()
        .min_by_key(|node| Reverse(cluster_of(node).count()));
    let mut members: Vec<&Replica> = representative.into_iter().flat_map(cluster_of).collect();
    members.sort_by_key(|member| Reverse(member.end()));
    members
}

impl<'a> Quorum<'a> {
    pub(crate) fn new(replicas: &'a Replicas) -> Self {
        static NO_DETAILS: NodeDetails = NodeDetails::new();
        Self::with_details(replicas, &NO_DETAILS)
    }

    pub(crate) fn with_details(replicas: &'a Replicas, details: &'a NodeDetails) -> Self {
        let diagnose = |replica: &Replica| match details.diagnoses.get(&replica.number) {
            Some(reported) => reported.clone(),
            None => nodes::diagnose(replica, details.partitions.get(&replica.number)),
        };
        let members = largest_cluster(&replicas.all);
        // A broker's snapshot can lack the `VotersRecord`, and its elections have no directory ids.
        // Such a node is only the fallback.
        let has_full_voter_set =
            |member: &&&Replica| !member.summary.is_dynamic || !member.summary.voters.is_empty();
        let (voters, voter_source) = (members.iter().filter(has_full_voter_set))
            .chain(&members)
            .find_map(|member| known_voters(member))
            .unzip();
        Self {
            replicas,
            diagnoses: replicas.all.iter().map(diagnose).collect(),
            details,
            members,
            voters: voters.unwrap_or_default(),
            voter_source,
        }
    }

    /// Returns the indexes of the nodes that need a full replay. The first pass has replayed only
    /// the records about nodes.
    pub(crate) fn nodes_to_replay(&self) -> BTreeSet<usize> {
        // The effect of damage depends on the records that follow it.
        let is_short_or_flawed = |replica: &&Replica| {
            let log = replica.node.log.as_ref();
            log.is_some_and(|log| log.records.bytes <= SHORT_LOG_BYTES) || self.is_flawed(replica)
        };
        let mut needed: Vec<&Replica> = self
            .replicas
            .all
            .iter()
            .filter(is_short_or_flawed)
            .collect();
        // A recovery relies on the logs of the source and the surviving voters.
        if recovery::needs_restore(self) {
            needed.extend(recovery::choose_source(self));
            needed.extend(self.surviving_voters());
        }
        needed.into_iter().map(|replica| replica.number).collect()
    }

    /// Returns the broker that the members run.
    pub(crate) fn broker(&self) -> Layout {
        if self.members.iter().any(|member| member.is_krabka()) {
            Layout::Krabka
        } else {
            Layout::Kafka
        }
    }

    /// Returns the node with the most up-to-date log.
    pub(crate) fn most_up_to_date(&self) -> Option<&'a Replica> {
        self.members.first().copied()
    }

    /// Returns the ids of the latest voters.
    pub(crate) fn voter_ids(&self) -> BTreeSet<i32> {
        let node = self
            .voter_source
            .map(|voter_source| voter_source.replica)
            .or(self.most_up_to_date());
        node.map_or_default(voter_ids_of)
    }

    /// Returns the entries of the latest `VotersRecord`. Empty for a static quorum.
    pub(crate) fn voter_records(&self) -> &'a [RecordedVoter] {
        self.voter_source
            .map_or(&[], |voter_source| &voter_source.replica.summary.voters)
    }

    /// Returns the findings from checking a node in isolation.
    pub(crate) fn findings_on(&self, replica: &Replica) -> &[Diagnostic] {
        self.diagnoses
            .get(replica.number)
            .map_or(&[], |diagnosis| &diagnosis.findings)
    }

    /// Returns the replicas in a broker's log directories, if they were read.
    pub(crate) fn partitions_of(&self, replica: &Replica) -> Option<&'a Partitions> {
        self.details.partitions.get(&replica.number)
    }

    /// Returns whether a node's disks are known to have no topic and no partition. Always false for
    /// a report, which cannot show that.
    pub(crate) fn holds_no_data(&self, replica: &Replica) -> bool {
        let partitions = self.partitions_of(replica);
        replica.summary.coverage != Coverage::Skimmed
            && partitions.is_none_or(|all| all.holdings.topics.is_empty())
            && holds_no_data(&replica.node.disks, replica.node.log.as_ref())
    }

    /// Returns whether the nodes have different cluster ids, and nothing that a restore could save.
    pub(crate) fn has_failed_first_start(&self) -> bool {
        let all = &self.replicas.all;
        all.iter()
            .any(|node| node.cluster_id().is_some() && !self.has_member(node))
            && all.iter().all(|node| self.holds_no_data(node))
    }

    /// Returns whether a damaged or missing file makes the node's log end or vote unreliable.
    pub(crate) fn is_flawed(&self, replica: &Replica) -> bool {
        self.diagnoses
            .get(replica.number)
            .is_some_and(|diagnosis| diagnosis.is_flawed)
    }

    /// Returns whether another product has written a node's metadata, which no advice may change.
    pub(crate) fn has_other_product(&self) -> bool {
        let mut findings = self
            .diagnoses
            .iter()
            .flat_map(|diagnosis| &diagnosis.findings);
        findings.any(|finding| finding.code() == Code::UnknownProduct)
    }

    pub(crate) fn has_member(&self, replica: &Replica) -> bool {
        self.members
            .iter()
            .any(|member| member.number == replica.number)
    }

    /// Returns the node's entry in the voter set, or `None` for an observer.
    pub(crate) fn voter_key(&self, replica: &Replica) -> Option<ReplicaKey> {
        (self.voters.iter().copied()).find(|voter| is_voter(replica, *voter))
    }

    /// Lists the voters that have a disk among the members, each once, the most up to date first.
    pub(crate) fn surviving_voters(&self) -> Vec<&'a Replica> {
        let mut seen = BTreeSet::new();
        let is_first_disk_of_voter =
            |member: &&Replica| self.voter_key(member).is_some_and(|key| seen.insert(key));
        self.members
            .iter()
            .copied()
            .filter(is_first_disk_of_voter)
            .collect()
    }

    /// Lists the voters that have no disk among the members.
    pub(crate) fn missing_voters(&self) -> impl Iterator<Item = ReplicaKey> {
        let is_given = |key: &ReplicaKey| {
            self.members
                .iter()
                .any(|member| self.voter_key(member) == Some(*key))
        };
        self.voters
            .iter()
            .copied()
            .filter(move |key| !is_given(key))
    }

    /// Returns whether some given log is certain to have every committed record. That needs a
    /// majority of voters with intact logs that are not outdated.
    pub(crate) fn has_all_commits(&self, has_intact_log: &dyn Fn(i32) -> bool) -> bool {
        let intact_voters = self
            .surviving_voters()
            .into_iter()
            .filter(|voter| has_intact_log(voter.node_id()));
        intact_voters.count() >= self.majority() && outdated::find(self).is_none()
    }

    /// Returns whether a node has a voter's node id, but a new disk without records. Even krabka elects
    /// nobody with its vote.
    fn is_empty_replacement(&self, replica: &Replica) -> bool {
        let is_replaced =
            |voter: ReplicaKey| ![Uuid::ZERO, replica.directory_id()].contains(&voter.directory_id);
        replica.end().offset == 0 && self.voter_key(replica).is_some_and(is_replaced)
    }

    fn majority(&self) -> usize {
        (self.voters.len() / 2).saturating_add(1)
    }

    /// Returns whether the given voters can elect a leader (`KafkaRaftClient.handleVoteRequest`),
    /// or `None` if the disks do not show it.
    ///
    /// A node that fails to start does not vote. A node that is missing from its own voter set can
    /// vote, but cannot be a candidate. A leader that may lack committed records does not count.
    pub(crate) fn can_elect(&self) -> Option<bool> {
        let has_finding = |replica: &Replica, consequence| {
            let mut findings = self.findings_on(replica).iter();
            findings.any(|finding| finding.doctor_effect() == consequence)
        };
        let mut voting = self.surviving_voters();
        voting.retain(|survivor| {
            !has_finding(survivor, Fails) && !self.is_empty_replacement(survivor)
        });
        let can_win = |candidate: &&Replica| {
            let is_candidate = self.voter_records().is_empty()
                || (recorded_voters(candidate).into_iter()).any(|voter| is_voter(candidate, voter));
            let votes = voting.iter().filter(|voter| voter.end() <= candidate.end());
            is_candidate && votes.count() >= self.majority()
        };
        let is_uncertain = |replica: &Replica| {
            // A node that stops on its `quorum-state` casts no vote, whatever else it has.
            let stops_on_vote =
                |it: &Diagnostic| it.code() == Code::QuorumState && it.doctor_effect() == Fails;
            let is_open = has_finding(replica, Unknown)
                || has_finding(replica, MayNotStart)
                || self.is_flawed(replica);
            is_open && !self.findings_on(replica).iter().any(stops_on_vote)
        };
        let is_known = !self.voters.is_empty() && !self.replicas.all.iter().any(is_uncertain);
        is_known.then(|| voting.iter().any(can_win) && outdated::find(self).is_none())
    }

    /// Returns whether the nodes wait to join a dynamic quorum, of which none is a voter.
    pub(crate) fn has_only_joiners(&self) -> bool {
        self.voters.is_empty()
            && self.members.iter().all(|member| member.end().offset == 0)
            && self.members.iter().any(|member| member.summary.is_dynamic)
    }

    /// Returns whether the only given node is the whole cluster: its only voter, and the only broker
    /// that has registered.
    pub(crate) fn is_single_node_cluster(&self) -> bool {
        let [only] = *self.members else {
            return false;
        };
        let mut brokers = only.summary.brokers.iter().flatten();
        self.voter_ids() == BTreeSet::from([only.node_id()])
            && brokers.all(|id| *id == only.node_id())
    }

    /// Returns the first offset at which `replica` has a record that `other` lacks, because the
    /// logs diverge there or `other` ends there.
    pub(crate) fn first_extra_offset(&self, replica: &Replica, other: &Replica) -> Option<i64> {
        let divergence_offset = self
            .replicas
            .divergence(replica, other)
            .map(|divergence| divergence.offset);
        divergence_offset.or(Some(other.end().offset).filter(|end| replica.end().offset > *end))
    }

    /// Returns the findings about each node, followed by those from comparing the nodes.
    pub(crate) fn check(&self) -> Vec<Diagnostic> {
        let per_node = self
            .diagnoses
            .iter()
            .flat_map(|diagnosis| &diagnosis.findings);
        let mut findings: Vec<Diagnostic> = per_node.cloned().collect();
        if !self.has_other_product() {
            findings.extend(logs::check(self));
            findings.extend(brokers::check(self));
        }
        findings
    }
}
