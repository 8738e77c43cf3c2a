//! Whether the metadata logs of several nodes form one quorum, and can elect a leader.

pub(crate) mod brokers;
pub(crate) mod recovery;

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::Consequence::{Fails, Harm, Note, Unknown};
use super::peers::REPLACE_VOTER;
use super::{Finding, identity, shell};
use crate::Code;
use crate::ids::Uuid;
use crate::layout::{Layout, METADATA_PARTITION};
use crate::meta_properties::MetaProperties;
use crate::node::{Parting, Replica, Replicas};
use crate::records::VoterRecord;
use crate::shown::Shown;

/// A node id and a directory id. In a static quorum, the directory id is zero.
pub(crate) type Key = (i32, Uuid);

/// A given directory, and its place among them.
pub(crate) type Given<'a> = (usize, &'a Replica);

/// The given nodes of one cluster.
pub(crate) struct Quorum<'a> {
    replicas: &'a Replicas,
    /// The formatted directories of the cluster that most of them name, the most up to date first.
    pub(crate) members: Vec<Given<'a>>,
    pub(crate) voters: Vec<Key>,
    /// The node that has the voters, and its file or record.
    pub(crate) source: Option<(&'a Replica, &'static str)>,
    /// The records of the voters, if the quorum is dynamic.
    pub(crate) records: &'a [VoterRecord],
}

pub(crate) fn cluster_id(replica: &Replica) -> Option<&str> {
    replica
        .facts
        .properties()
        .map(MetaProperties::cluster_id_text)
}

fn keys(voters: &[VoterRecord]) -> BTreeSet<Key> {
    voters
        .iter()
        .map(|one| (one.voter_id, one.directory_id))
        .collect()
}

fn named(replica: &Replica) -> String {
    format!(
        "{} (node {})",
        Shown(&replica.facts.path),
        replica.node_id()
    )
}

fn is_same_cluster(one: &Replica, other: &Replica) -> bool {
    let ids = cluster_id(one).zip(cluster_id(other));
    let broker = one.facts.layout.unwrap_or(Layout::Kafka);
    ids.is_some_and(|(one, other)| identity::is_same_cluster(broker, one, other))
}

impl<'a> Quorum<'a> {
    pub(crate) fn of(replicas: &'a Replicas) -> Self {
        let like = |one: &'a Replica| {
            let all = replicas.all.iter().enumerate();
            all.filter(move |(_, other)| is_same_cluster(one, other))
        };
        let most = replicas
            .all
            .iter()
            .min_by_key(|one| Reverse(like(one).count()));
        let mut members: Vec<Given<'a>> = most.into_iter().flat_map(like).collect();
        members.sort_by_key(|(_, one)| Reverse(one.end));
        let mut known = members.iter().filter_map(|(_, one)| {
            let elected = one.election.as_ref().map(crate::node::QuorumState::voters);
            let (ids, source) = match (elected.unwrap_or_default(), one.leaders.back()) {
                _ if !one.voters().is_empty() => {
                    return Some((keys(one.voters()), (*one, "the latest VotersRecord")));
                }
                (ids, _) if !ids.is_empty() => (ids, "quorum-state"),
                (_, change) => (change?.to.1.clone(), "the latest LeaderChange record"),
            };
            Some((
                ids.into_iter().map(|id| (id, Uuid::ZERO)).collect(),
                (*one, source),
            ))
        });
        let (voters, source): (Option<BTreeSet<Key>>, _) = known.next().unzip();
        Self {
            replicas,
            voters: voters.into_iter().flatten().collect(),
            records: source.map_or(&[], |(one, _)| one.voters()),
            source,
            members,
        }
    }

    /// Returns the voter that a node is.
    pub(crate) fn voter(&self, replica: &Replica) -> Option<Key> {
        let is_it = |(id, directory): &Key| {
            *id == replica.node_id() && [Uuid::ZERO, replica.directory_id()].contains(directory)
        };
        self.voters.iter().copied().find(is_it)
    }

    /// Lists the voters that have a disk among the members, each once, the most up to date first.
    pub(crate) fn survivors(&self) -> Vec<Given<'a>> {
        let mut seen = BTreeSet::new();
        let is_new = |(_, one): &Given<'a>| self.voter(one).is_some_and(|key| seen.insert(key));
        self.members.iter().copied().filter(is_new).collect()
    }

    /// Lists the voters that have no disk among the members.
    pub(crate) fn missing(&self) -> Vec<Key> {
        let is_given = |key: &Key| {
            self.members
                .iter()
                .any(|(_, one)| self.voter(one) == Some(*key))
        };
        self.voters
            .iter()
            .copied()
            .filter(|key| !is_given(key))
            .collect()
    }

    pub(crate) const fn majority(&self) -> usize {
        (self.voters.len() / 2).saturating_add(1)
    }

    /// Returns whether the given voters can elect one of themselves, unless something hides it. A
    /// node that does not know itself as a voter can vote, but is no candidate.
    pub(crate) fn can_elect(&self) -> Option<bool> {
        let survivors = self.survivors();
        let is_candidate = |one: &Replica| {
            self.records.is_empty()
                || keys(one.voters()).contains(&(one.node_id(), one.directory_id()))
        };
        let has_votes = |(_, candidate): &Given<'a>| {
            let votes = survivors.iter().filter(|(_, one)| one.end <= candidate.end);
            is_candidate(candidate) && votes.count() >= self.majority()
        };
        let is_hidden = |one: &Replica| {
            let is_unread =
                identity::state(&one.facts).is_some_and(|one| one.consequence == Unknown);
            is_unread || one.fault.is_some() || matches!(one.damage, Some((_, true)))
        };
        let is_known = !self.voters.is_empty() && !self.replicas.all.iter().any(is_hidden);
        is_known.then(|| survivors.iter().any(has_votes))
    }

    fn parting(&self, one: usize, other: usize) -> Option<Parting> {
        self.replicas
            .partings
            .get(&(one.min(other), one.max(other)))
            .copied()
    }

    /// Returns the first offset of a log that another log is seen not to have.
    pub(crate) fn beyond(&self, (at, one): Given<'_>, (other_at, other): Given<'_>) -> Option<i64> {
        let parted = self.parting(at, other_at).map(|parting| parting.offset);
        parted.or((one.end.1 > other.end.1).then_some(other.end.1))
    }

    pub(crate) fn judge(&self) -> Vec<Finding> {
        let mut findings: Vec<Finding> = self.replicas.all.iter().filter_map(alone).collect();
        let Some(&(best_at, best)) = self.members.first() else {
            return findings;
        };
        for one in &self.replicas.all {
            if let Some((id, expected)) = cluster_id(one)
                .zip(cluster_id(best))
                .filter(|_| !is_same_cluster(best, one))
            {
                let (id, expected) = (Shown(id), Shown(expected));
                let text = format!(
                    "{} has cluster id {id}, but {} has {expected}",
                    named(one),
                    named(best)
                );
                findings.push(about(Fails.of(Code::ClusterIdMismatch, text), one).remedy(KEEP));
            }
        }
        for (place, &(at, one)) in self.members.iter().enumerate() {
            let mut earlier = self.members.iter().take(place);
            let pair = earlier.find_map(|other| self.pair((at, one), *other));
            let beyond = self.beyond((at, one), (best_at, best));
            let tail = beyond.map(|offset| tail(one, best, offset));
            let found = match pair {
                Some(finding) => [Some(finding.remedy(KEEP)), None],
                None => [self.other_directory(one), tail],
            };
            findings.extend(
                found
                    .into_iter()
                    .flatten()
                    .map(|finding| about(finding, one)),
            );
        }
        findings.extend(self.empty_majority(best));
        findings.extend(self.observer_ahead());
        findings
    }

    /// Returns the reason why two nodes of one cluster cannot be in one quorum.
    fn pair(&self, (at, one): Given<'_>, (other_at, other): Given<'_>) -> Option<Finding> {
        let (id, both) = (
            one.directory_id(),
            format!("{} and {}", named(other), named(one)),
        );
        let (voters, others) = (keys(one.voters()), keys(other.voters()));
        let differ = |one: &[VoterRecord], other: &[VoterRecord]| {
            (!one.is_empty() && !other.is_empty()).then(|| keys(one) != keys(other))
        };
        let founded = differ(&one.founders, &other.founders);
        let (code, text) = if id == other.directory_id() && id != Uuid::ZERO {
            let text = format!("have the same directory id {id}: one is a copy of the other");
            (Code::DuplicateDirectoryId, text)
        } else if founded == Some(true) {
            let text = "began with different voters: they were founded separately, as by two runs with --standalone";
            (Code::FoundedSeparately, text.into())
        } else if founded.is_none()
            && differ(one.voters(), other.voters()).is_some()
            && voters.is_disjoint(&others)
        {
            let text = "have no voter in common: they were founded separately, or one is older than every present voter";
            (Code::FoundedSeparately, text.into())
        } else if let Some((offset, epoch)) =
            self.parting(at, other_at).and_then(|one| one.conflict)
        {
            let text = format!(
                "have different records at offset {offset} in epoch {epoch}. Raft does not notice that, so their metadata stays different"
            );
            (Code::LogsConflict, text)
        } else if one.node_id() == other.node_id()
            && self.voter(one).is_some() == self.voter(other).is_some()
        {
            (
                Code::NodeIdRepeated,
                "have the same node id. Give one metadata log directory for each node".into(),
            )
        } else {
            return None;
        };
        Some(Fails.of(code, format!("{both} {text}")))
    }

    fn other_directory(&self, one: &Replica) -> Option<Finding> {
        let (_, voter) = self
            .voters
            .iter()
            .find(|(id, _)| *id == one.node_id() && self.voter(one).is_none())?;
        let text = format!(
            "{} has directory id {}, but the voter set has {voter}. The node does not vote",
            named(one),
            one.directory_id()
        );
        Some(Harm.of(Code::NotAVoter, text).remedy(format!(
            "If this is the voter's own disk, and only meta.properties was written anew, set \
             directory.id in that file to the id of the voter set. {REPLACE_VOTER}"
        )))
    }

    /// Looks for voters without records that can elect one of themselves.
    fn empty_majority(&self, best: &Replica) -> Option<Finding> {
        let mut empty = self.survivors();
        empty.retain(|(_, one)| one.end.1 == 0);
        let is_candidate =
            |(_, one): &Given<'_>| self.records.is_empty() || !one.voters().is_empty();
        let holds =
            best.end.1 > 0 && empty.len() >= self.majority() && empty.iter().any(is_candidate);
        let text = format!(
            "voters {} have no records, and are a majority. They can elect one of themselves, which \
             erases or contradicts the log of {}",
            listed(empty.iter().map(|(_, one)| one.node_id())),
            named(best)
        );
        let remedy = "Do not start them, and keep all directories.";
        holds.then(|| about(Fails.of(Code::EmptyMajority, text), best).remedy(remedy))
    }

    fn observer_ahead(&self) -> Option<Finding> {
        let (observer, voter) = (*self.members.first()?, *self.survivors().first()?);
        let offset = self
            .beyond(observer, voter)
            .filter(|_| observer.1.end > voter.1.end)?;
        let text = format!(
            "the observer {} is ahead of {}, the best voter that was given. No given voter has its \
             records from offset {offset} on. The disks do not show whether all of them were committed",
            named(observer.1),
            named(voter.1)
        );
        let log = shell::path(&crate::filesystem::join(
            &observer.1.facts.path,
            METADATA_PARTITION,
        ));
        let finding = Note
            .of(Code::ObserverAhead, text)
            .remedy("Look at the records before a leader cuts them.");
        Some(
            about(finding, observer.1).command(format!("krabka-format dump --from {offset} {log}")),
        )
    }
}

const KEEP: &str =
    "Check the mounts, and keep both directories. Start only the nodes that belong to the cluster.";

/// Judges the records from `offset` on, which the most up-to-date log lacks.
///
/// Raft never elects a leader without the committed records. But voters that have lost their logs,
/// or never had them, do not know that: the most up-to-date log is then that of another cluster.
fn tail(replica: &Replica, best: &Replica, offset: i64) -> Finding {
    let (holder, leader) = (named(replica), named(best));
    if offset >= replica.committed_to() {
        let text = format!(
            "{holder} has a tail from offset {offset} on, and nothing shows that it was committed. A \
             leader with the log of {leader} cuts it"
        );
        return Note.of(Code::UncommittedTail, text);
    }
    let (code, cause) = match offset {
        0 => (Code::FoundedSeparately, "founded another cluster"),
        _ => (Code::LogsConflict, "elected a leader"),
    };
    let text = format!(
        "{holder} has committed records from offset {offset} on, which {leader} lacks: voters without \
         them have {cause}. If these nodes meet, those records and their topics are lost"
    );
    let remedy = "Do not start these nodes together, and keep all their directories.";
    Fails.of(code, text).remedy(remedy)
}

fn about(finding: Finding, replica: &Replica) -> Finding {
    finding.file(&replica.facts.path)
}

fn listed(ids: impl Iterator<Item = i32>) -> String {
    ids.map(|id| id.to_string()).collect::<Vec<_>>().join(", ")
}

/// Judges what one directory shows by itself.
fn alone(one: &Replica) -> Option<Finding> {
    let ask = "krabka-format doctor says more about this node.";
    let finding = if let Some(finding) = identity::state(&one.facts) {
        finding
    } else if let Some(error) = &one.fault {
        Unknown.of(error.fault.code(), error.to_string())
    } else if one.is_running {
        Note.of(
            Code::NodeRunning,
            format!("{} is running, so its row is out of date", named(one)),
        )
    } else {
        let (path, is_serious) = one.damage.as_ref()?;
        let (path, end) = (Shown(path), one.end.1);
        if *is_serious {
            let text = format!(
                "{path} is damaged, unreadable or incomplete. The row counts up to offset {end}"
            );
            Harm.of(Code::DamagedFiles, text).remedy(ask)
        } else {
            let text =
                format!("{path} has no whole batch at offset {end}. Kafka cuts the log there");
            Note.of(Code::MetadataLogCut, text).remedy(ask)
        }
    };
    Some(about(finding, one))
}
