//! Whether the metadata logs of several nodes form one quorum, and can elect a leader.
//!
//! | file | job |
//! |---|---|
//! | this one | who the members and the voters are, and who can be elected |
//! | `nodes` | each node by itself, by the rules of a start |
//! | `logs` | the nodes against each other |
//! | `outdated` | a majority of voters that has gone back in time |
//! | `brokers` | the registered brokers against the given disks |
//! | `replicas` | the replicas of each partition against each other |
//! | `report` | what stands in for a directory on another machine |
//! | `restore` | whether a log may be the source of a restore |
//! | `inputs` | what the bytes of a restored log depend on |
//! | `remains` | the replicas that are left |
//! | `leaders` | who leads one partition after a restore |
//! | `outlook`, `losses` | the same for all topics, and what is lost |
//! | `recovery` | the plan of a restore |

pub(crate) mod brokers;
pub(crate) mod inputs;
pub(crate) mod leaders;
pub(crate) mod logs;
pub(crate) mod losses;
pub(crate) mod nodes;
pub(crate) mod outdated;
pub(crate) mod outlook;
pub(crate) mod recovery;
pub(crate) mod remains;
pub(crate) mod replicas;
pub(crate) mod report;
pub(crate) mod restore;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::fmt;

use krabka_format_formatter::diagnostics::Consequence::{Fails, MayNotStart, Unknown};
use krabka_format_formatter::diagnostics::{Finding, identity};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::shown::Shown;

use crate::node::{Coverage, RecordedVoter, Replica, ReplicaKey, Replicas};
use crate::startup::unused::holds_no_data;
use report::{Judgement, Partitions, Told};

/// The size up to which a log with its snapshot is replayed whole in any case, since that is quick.
const SHORT_LOG_BYTES: u64 = 16 << 20;

/// The node whose disk has the latest voters.
#[derive(Clone, Copy)]
pub(crate) struct Source<'a> {
    pub(crate) replica: &'a Replica,
    /// The file or the record.
    pub(crate) place: &'static str,
}

/// The given nodes of one cluster.
pub(crate) struct Quorum<'a> {
    replicas: &'a Replicas,
    /// The findings on each given directory by itself.
    own: Vec<Judgement>,
    told: &'a Told,
    /// The formatted directories of the cluster that most of them name, the most up to date first.
    pub(crate) members: Vec<&'a Replica>,
    pub(crate) voters: BTreeSet<ReplicaKey>,
    pub(crate) source: Option<Source<'a>>,
}

/// A node in a message.
struct Named<'a>(&'a Replica);

impl fmt::Display for Named<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (node {})", Shown(&self.0.path), self.0.node_id())
    }
}

/// Returns the voters of a dynamic quorum, as far as this node knows.
fn recorded_voters(replica: &Replica) -> BTreeSet<ReplicaKey> {
    replica
        .summary
        .voters
        .iter()
        .map(RecordedVoter::key)
        .collect()
}

/// Returns the latest voters that a node knows. Only the configuration has those of a static quorum,
/// but each election leaves a copy.
fn known_voters(replica: &Replica) -> Option<(BTreeSet<ReplicaKey>, Source<'_>)> {
    let of_static = |ids: &[i32]| {
        let directory_id = Uuid::ZERO;
        ids.iter()
            .map(|&node_id| ReplicaKey {
                node_id,
                directory_id,
            })
            .collect()
    };
    let election = replica.summary.election.as_ref();
    let elected = election.map_or(&[][..], |election| &election.voters);
    let places = [
        (recorded_voters(replica), "the latest VotersRecord"),
        (of_static(elected), "quorum-state"),
        (
            of_static(replica.summary.electors()),
            "the latest LeaderChange record",
        ),
    ];
    let (voters, place) = places.into_iter().find(|(voters, _)| !voters.is_empty())?;
    Some((voters, Source { replica, place }))
}

/// Returns the ids of the voters that a node knows. A snapshot may have only the controllers that
/// have registered.
pub(crate) fn voter_ids_of(replica: &Replica) -> BTreeSet<i32> {
    match known_voters(replica) {
        Some((voters, _)) => voters.iter().map(|voter| voter.node_id).collect(),
        None => replica.summary.controllers.clone(),
    }
}

fn is_same_cluster(replica: &Replica, other: &Replica) -> bool {
    let ids = replica.cluster_id().zip(other.cluster_id());
    ids.is_some_and(|(id, other)| identity::is_same_cluster(replica.summary.layout, id, other))
}

pub(crate) fn listed(ids: impl Iterator<Item = i32>) -> String {
    ids.map(|id| id.to_string()).collect::<Vec<_>>().join(", ")
}

impl<'a> Quorum<'a> {
    pub(crate) fn of(replicas: &'a Replicas) -> Self {
        static NOTHING: Told = Told::new();
        Self::with(replicas, &NOTHING)
    }

    pub(crate) fn with(replicas: &'a Replicas, told: &'a Told) -> Self {
        let own = |replica: &Replica| match told.judgements.get(&replica.number) {
            Some(reported) => reported.clone(),
            None => nodes::judgement(replica, told.partitions.get(&replica.number)),
        };
        let like = |replica: &'a Replica| {
            replicas
                .all
                .iter()
                .filter(move |other| is_same_cluster(replica, other))
        };
        let most = replicas
            .all
            .iter()
            .min_by_key(|replica| Reverse(like(replica).count()));
        let mut members: Vec<&Replica> = most.into_iter().flat_map(like).collect();
        members.sort_by_key(|member| Reverse(member.end()));
        // The snapshot of a broker can lack the voters. Its elections then have only their ids.
        let is_complete =
            |member: &&&Replica| !member.summary.is_dynamic || !member.summary.voters.is_empty();
        let (voters, source) = (members.iter().filter(is_complete))
            .chain(&members)
            .find_map(|member| known_voters(member))
            .unzip();
        Self {
            replicas,
            own: replicas.all.iter().map(own).collect(),
            told,
            members,
            voters: voters.unwrap_or_default(),
            source,
        }
    }

    /// Lists the nodes whose records are all to be replayed, and not only those about nodes.
    pub(crate) fn needs_replay(&self, circumstances: &recovery::Circumstances) -> BTreeSet<usize> {
        // What a flaw means depends on the records after it.
        let is_worth_it = |replica: &&Replica| {
            let log = replica.node.log.as_ref();
            log.is_some_and(|log| log.records.bytes <= SHORT_LOG_BYTES) || self.is_flawed(replica)
        };
        let mut needed: Vec<&Replica> = self.replicas.all.iter().filter(is_worth_it).collect();
        // A recovery relies on the logs of the source and the surviving voters.
        if recovery::is_wanted(self, circumstances) {
            needed.extend(recovery::source(self));
            needed.extend(self.survivors());
        }
        needed.into_iter().map(|replica| replica.number).collect()
    }

    /// Returns the node with the most up-to-date log.
    pub(crate) fn best(&self) -> Option<&'a Replica> {
        self.members.first().copied()
    }

    /// Returns the ids of the latest voters.
    pub(crate) fn voter_ids(&self) -> BTreeSet<i32> {
        let knowing = self.source.map(|source| source.replica).or(self.best());
        knowing.map(voter_ids_of).unwrap_or_default()
    }

    /// Returns the records of the voters, if the quorum is dynamic.
    pub(crate) fn records(&self) -> &'a [RecordedVoter] {
        self.source
            .map_or(&[], |source| &source.replica.summary.voters)
    }

    pub(crate) fn findings_on(&self, replica: &Replica) -> &[Finding] {
        self.own
            .get(replica.number)
            .map_or(&[], |own| &own.findings)
    }

    /// Returns what the log directories of a broker hold, if they were read.
    pub(crate) fn partitions_of(&self, replica: &Replica) -> Option<&'a Partitions> {
        self.told.partitions.get(&replica.number)
    }

    /// Returns whether a node's disks have no topic and no partition. A report does not show that.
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

    pub(crate) fn is_flawed(&self, replica: &Replica) -> bool {
        self.own
            .get(replica.number)
            .is_some_and(|own| own.is_flawed)
    }

    pub(crate) fn has_member(&self, replica: &Replica) -> bool {
        self.members
            .iter()
            .any(|member| member.number == replica.number)
    }

    /// Returns the voter that a node is.
    pub(crate) fn voter(&self, replica: &Replica) -> Option<ReplicaKey> {
        self.voters.iter().copied().find(|voter| {
            voter.node_id == replica.node_id()
                && [Uuid::ZERO, replica.directory_id()].contains(&voter.directory_id)
        })
    }

    /// Lists the voters that have a disk among the members, each once, the most up to date first.
    pub(crate) fn survivors(&self) -> Vec<&'a Replica> {
        let mut seen = BTreeSet::new();
        let is_new = |member: &&Replica| self.voter(member).is_some_and(|key| seen.insert(key));
        self.members.iter().copied().filter(is_new).collect()
    }

    /// Lists the voters that have no disk among the members.
    pub(crate) fn missing(&self) -> impl Iterator<Item = ReplicaKey> {
        let is_given = |key: &ReplicaKey| {
            self.members
                .iter()
                .any(|member| self.voter(member) == Some(*key))
        };
        self.voters
            .iter()
            .copied()
            .filter(move |key| !is_given(key))
    }

    /// Returns whether these logs are certain to include one with every committed record.
    pub(crate) fn has_all_commits(&self, is_whole: &dyn Fn(i32) -> bool) -> bool {
        let whole = self
            .survivors()
            .into_iter()
            .filter(|it| is_whole(it.node_id()));
        whole.count() >= self.majority() && outdated::find(self).is_none()
    }

    fn majority(&self) -> usize {
        (self.voters.len() / 2).saturating_add(1)
    }

    /// Returns whether the given voters can elect one of themselves, unless something hides it
    /// (`KafkaRaftClient.handleVoteRequest`). A node that does not start does not vote. One that does
    /// not know itself as a voter can vote, but is no candidate. A leader that may lack committed
    /// records counts as none.
    pub(crate) fn can_elect(&self) -> Option<bool> {
        let has = |replica: &Replica, consequence| {
            let mut findings = self.findings_on(replica).iter();
            findings.any(|finding| finding.consequence() == consequence)
        };
        let mut voting = self.survivors();
        voting.retain(|survivor| !has(survivor, Fails));
        let has_votes = |candidate: &&Replica| {
            let stands =
                self.records().is_empty() || recorded_voters(candidate).contains(&candidate.key());
            let votes = voting.iter().filter(|voter| voter.end() <= candidate.end());
            stands && votes.count() >= self.majority()
        };
        let is_hidden = |replica: &Replica| {
            has(replica, Unknown) || has(replica, MayNotStart) || self.is_flawed(replica)
        };
        let is_known = !self.voters.is_empty() && !self.replicas.all.iter().any(is_hidden);
        is_known.then(|| voting.iter().any(has_votes) && outdated::find(self).is_none())
    }

    /// Returns the first offset of a log that another log is seen not to have.
    pub(crate) fn beyond(&self, replica: &Replica, other: &Replica) -> Option<i64> {
        let parted = self
            .replicas
            .divergence(replica, other)
            .map(|divergence| divergence.offset);
        parted.or(Some(other.end().offset).filter(|end| replica.end().offset > *end))
    }

    pub(crate) fn judge(&self) -> Vec<Finding> {
        let own = self.own.iter().flat_map(|own| &own.findings);
        let mut findings: Vec<Finding> = own.cloned().collect();
        findings.extend(logs::judge(self));
        findings.extend(brokers::judge(self));
        findings
    }
}
