//! Describes a quorum from the disks of its nodes: the answer of `krabka-format quorum`. The command
//! changes nothing, and locks nothing.

mod answer;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::doctor::{Entry, OpenLinked};
use crate::dump::IsoTime;
use crate::filesystem::Filesystem;
use crate::format::SCHEMA;
use crate::ids::Uuid;
use crate::log::verdict::Verdict;
use crate::log::{Diagnosis, Output};
use crate::node::{Change, Files, History, Replica, Replicas, Scope};
use crate::rules::quorum::{Quorum, ReplicaKey, recovery};
use crate::rules::{Consequence, Finding};
use crate::shown::Shown;
use crate::{Code, ExitCode};

pub use crate::rules::quorum::recovery::Circumstances;
pub use answer::{Changed, Description, Recovery, Row, Step, Voter};

/// The maximum number of changes of the voters that an answer lists.
const MOST_CHANGES: usize = 5;

/// Reads the metadata log directories of some nodes, and compares them.
pub fn describe(
    paths: &[String],
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) -> Description {
    describe_in(&Circumstances::default(), paths, filesystem, open_linked)
}

/// Does what [`describe`] does, and plans a restore for lost brokers or new addresses too.
pub fn describe_in(
    circumstances: &Circumstances,
    paths: &[String],
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) -> Description {
    let files = Files {
        filesystem,
        open_linked,
        checks_access: false,
    };
    let output = &mut Silent::default();
    let mut replicas = Replicas::observe(files, paths, output);
    for number in Quorum::of(&replicas).needs_replay(circumstances) {
        replicas.replay(number, files, output);
    }
    let quorum = Quorum::of(&replicas);
    let findings = quorum.judge();
    let formatted = replicas
        .all
        .iter()
        .filter(|replica| replica.cluster_id().is_some());
    let mut nodes: Vec<Row> = formatted
        .map(|replica| row(&quorum, replica, &findings))
        .collect();
    nodes.extend(quorum.missing().map(|key| Row::new(key, true)));
    nodes.sort_by_key(|row| (row.status != "Leader", !row.voter, row.node_id));
    let can_elect = quorum.can_elect();
    let mut entries: Vec<Entry> = findings
        .iter()
        .map(|finding| Entry::of(finding, None))
        .collect();
    entries.sort_by_key(|entry| entry.consequence);
    let is_skimmed = |replica: &&Replica| {
        let log = replica.node.log.as_ref();
        log.is_some_and(|log| log.records.scope == Scope::Nodes)
    };
    Description {
        schema: SCHEMA,
        exit_code: exit_code(&findings),
        cluster_id: quorum.best().and_then(Replica::cluster_id).map(Into::into),
        nodes,
        dynamic: quorum.source.map(|_| !quorum.records().is_empty()),
        voters: quorum
            .voters
            .iter()
            .map(|key| voter(&quorum, *key))
            .collect(),
        voters_from: (quorum.source)
            .map(|source| format!("{} of {}", source.place, Shown(&source.replica.path))),
        changes: quorum
            .best()
            .map(|best| changes(best.history()))
            .unwrap_or_default(),
        can_elect,
        findings: entries,
        recovery: recovery::is_wanted(&quorum, circumstances)
            .then(|| recovery(&quorum, &findings, circumstances)),
        not_replayed: replicas
            .all
            .iter()
            .filter(is_skimmed)
            .map(|replica| replica.path.clone())
            .collect(),
    }
}

fn exit_code(findings: &[Finding]) -> ExitCode {
    let consequences = findings.iter().map(Finding::consequence);
    let mut alarms = consequences
        .filter(|consequence| *consequence != Consequence::Note)
        .peekable();
    if alarms.peek().is_none() {
        ExitCode::Success
    } else if alarms.all(|consequence| consequence == Consequence::Unknown) {
        ExitCode::Write
    } else {
        ExitCode::Directory
    }
}

fn row(quorum: &Quorum<'_>, replica: &Replica, findings: &[Finding]) -> Row {
    let (own, history) = (ReplicaKey::of(replica), replica.history());
    let is_member = quorum.has_member(replica);
    let voter = quorum.voter(replica).filter(|_| is_member);
    let is_apart = |finding: &Finding| {
        finding.code() == Code::FoundedSeparately && finding.path() == Some(&replica.path)
    };
    let is_comparable = is_member && replica.is_read() && !findings.iter().any(is_apart);
    let lag = |best: &Replica| {
        let shared = quorum.beyond(replica, best).unwrap_or(history.end.offset);
        best.end().offset.saturating_sub(shared)
    };
    let status = match replica.election() {
        Some(election) if election.leader_id == own.node_id => "Leader",
        None if voter.is_some() || quorum.voters.is_empty() => "Unknown",
        _ if voter.is_none() => "Observer",
        Some(election) if election.leader_id >= 0 => "Follower",
        Some(election) if election.voted_id == own.node_id => "Candidate",
        _ => "Unattached",
    };
    let end = replica.is_read().then_some(history.end);
    Row {
        log_end_offset: end.map(|end| end.offset),
        lag: quorum.best().filter(|_| is_comparable).map(lag),
        last_epoch: end.map(|end| end.epoch),
        last_record_time: history.last_time_ms.map(|ms| IsoTime(ms).to_string()),
        snapshot: Some(history.snapshot.offset).filter(|end| *end > 0),
        status,
        status_epoch: replica.election().map(|election| election.leader_epoch),
        path: Some(replica.path.clone()),
        ..Row::new(voter.unwrap_or(own), voter.is_some())
    }
}

fn voter(
    quorum: &Quorum<'_>,
    ReplicaKey {
        node_id,
        directory_id,
    }: ReplicaKey,
) -> Voter {
    let records = quorum
        .records()
        .iter()
        .filter(|record| record.voter_id == node_id);
    let endpoints = records
        .flat_map(|record| &record.endpoints)
        .map(|endpoint| match &*endpoint.host {
            host if host.contains(':') => format!("{}://[{host}]:{}", endpoint.name, endpoint.port),
            host => format!("{}://{host}:{}", endpoint.name, endpoint.port),
        });
    Voter {
        node_id,
        directory_id: Some(directory_id).filter(|id| *id != Uuid::ZERO),
        endpoints: endpoints.collect(),
    }
}

fn changed<T>(change: &Change<T>, leader: Option<i32>, mut voters: Vec<i32>) -> Changed {
    voters.sort_unstable();
    Changed {
        offset: change.offset,
        epoch: change.epoch,
        time: IsoTime(change.time_ms).to_string(),
        leader,
        voters,
    }
}

fn changes(history: &History) -> Vec<Changed> {
    let leaders = history.leaders.iter();
    let leaders =
        leaders.map(|change| changed(change, Some(change.to.leader_id), change.to.voters.clone()));
    let voters = history.voter_sets.iter().rev().take(MOST_CHANGES);
    let voters = voters.map(|change| {
        changed(
            change,
            None,
            change.to.iter().map(|voter| voter.voter_id).collect(),
        )
    });
    let mut changes: Vec<Changed> = leaders.chain(voters).collect();
    changes.sort_by_key(|change| change.offset);
    changes
}

fn recovery(quorum: &Quorum<'_>, findings: &[Finding], circumstances: &Circumstances) -> Recovery {
    let survivor = recovery::source(quorum);
    let planned = recovery::plan(quorum, findings, circumstances);
    let step = |step: recovery::Step| Step {
        text: step.text,
        nodes: step.nodes,
        command: step.command,
    };
    Recovery {
        survivor: survivor.map(Replica::node_id),
        at_risk_from: survivor.map(|survivor| survivor.end().offset),
        refused: planned.as_ref().err().map(ToString::to_string),
        steps: planned.into_iter().flatten().map(step).collect(),
    }
}

/// An output for a replay whose findings the rules report.
#[derive(Default)]
struct Silent(String);

impl Output for Silent {
    fn text(&mut self) -> &mut String {
        &mut self.0
    }

    fn end_line(&mut self) {
        self.0.clear();
    }

    fn verdict(&mut self, _: &Verdict) {}

    fn diagnosis(&mut self, _: &Diagnosis) {}
}
