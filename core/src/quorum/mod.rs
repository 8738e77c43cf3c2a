//! Describes a quorum from the disks of its nodes: the answer of `krabka-format quorum`. The command
//! changes nothing, and locks nothing.

mod answer;

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use crate::doctor::{Effect, Entry, OpenLinked, Question, examine};
use crate::dump::IsoTime;
use crate::filesystem::Filesystem;
use crate::format::SCHEMA;
use crate::ids::Uuid;
use crate::log::verdict::Verdict;
use crate::log::{Diagnosis, Output};
use crate::node::{Change, Files, Replica, Replicas};
use crate::rules::Finding;
use crate::rules::quorum::recovery::{self, Replayed};
use crate::rules::quorum::{Given, Key, Quorum, brokers, cluster_id};
use crate::shown::Shown;
use crate::{Code, ExitCode};

pub use answer::{Changed, Description, Recovery, Row, Step, Voter};

/// The maximum number of changes of the voters that an answer lists.
const MOST_CHANGES: usize = 5;

/// Reads the metadata log directories of some nodes, and compares them.
pub fn describe(
    paths: &[String],
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) -> Description {
    let files = Files {
        filesystem,
        open_linked,
    };
    let replicas = Replicas::observe(files, paths);
    let quorum = Quorum::of(&replicas);
    let best = quorum.members.first().map(|(_, one)| *one);
    let log = best.and_then(|best| best.replay(files, &mut Silent::default()));
    let image = log.as_ref().and_then(|log| log.records.replay.image().ok());
    let metadata = image.map(|image| &image.metadata);
    let mut findings = quorum.judge();
    findings.extend(metadata.and_then(|metadata| brokers::judge(&quorum, metadata)));
    let given = replicas.all.iter().enumerate();
    let given = given.filter(|(_, one)| cluster_id(one).is_some());
    let mut nodes: Vec<Row> = given.map(|one| row(&quorum, one, &findings)).collect();
    nodes.extend(quorum.missing().into_iter().map(|key| Row::new(key, true)));
    nodes.sort_by_key(|row| (row.status != "Leader", !row.voter, row.node_id));
    let can_elect = quorum.can_elect();
    let recovery = (can_elect == Some(false)).then(|| {
        let mut survivors = quorum.survivors().into_iter();
        let unfit = survivors.find_map(|(_, survivor)| unfit(survivor, files));
        recovery(&quorum, &findings, &Replayed { metadata, unfit })
    });
    let mut findings: Vec<Entry> = findings.into_iter().map(Entry::of).collect();
    findings.sort_by_key(|one| one.consequence);
    let has = |effect| findings.iter().any(|one| one.consequence == effect);
    Description {
        schema: SCHEMA,
        exit_code: match (
            has(Effect::Fails) || has(Effect::Degraded),
            has(Effect::Unknown),
        ) {
            (true, _) => ExitCode::Directory,
            (_, true) => ExitCode::Write,
            _ => ExitCode::Success,
        },
        cluster_id: best.and_then(cluster_id).map(Into::into),
        nodes,
        dynamic: quorum.source.map(|_| !quorum.records.is_empty()),
        voters: quorum
            .voters
            .iter()
            .map(|key| voter(&quorum, *key))
            .collect(),
        voters_from: (quorum.source)
            .map(|(one, file)| format!("{file} of {}", Shown(&one.facts.path))),
        changes: best.map(changes).unwrap_or_default(),
        can_elect,
        findings,
        recovery,
    }
}

fn row(quorum: &Quorum<'_>, (at, one): Given<'_>, findings: &[Finding]) -> Row {
    let (id, path) = (one.node_id(), &one.facts.path);
    let is_member = quorum.members.iter().any(|(other, _)| *other == at);
    let voter = quorum.voter(one).filter(|_| is_member);
    let is_apart = |finding: &Finding| {
        finding.code == Code::FoundedSeparately && finding.details.file.as_ref() == Some(path)
    };
    let is_comparable = is_member && !findings.iter().any(is_apart);
    let is_read = one.fault.is_none();
    let best = quorum.members.first().filter(|_| is_comparable && is_read);
    let shared = |best: &Given<'_>| quorum.beyond((at, one), *best).unwrap_or(one.end.1);
    let status = match one
        .election
        .as_ref()
        .map(|one| (one.leader_id, one.voted_id))
    {
        Some((leader, _)) if leader == id => "Leader",
        None if voter.is_some() || quorum.voters.is_empty() => "Unknown",
        _ if voter.is_none() => "Observer",
        Some((0.., _)) => "Follower",
        Some((_, choice)) if choice == id => "Candidate",
        _ => "Unattached",
    };
    Row {
        log_end_offset: is_read.then_some(one.end.1),
        lag: best.map(|best| best.1.end.1.saturating_sub(shared(best))),
        last_epoch: is_read.then_some(one.end.0),
        last_record_time: one.last_time_ms.map(|ms| IsoTime(ms).to_string()),
        snapshot: Some(one.snapshot.0).filter(|end| *end > 0),
        status,
        status_epoch: one.election.as_ref().map(|one| one.leader_epoch),
        path: Some(path.clone()),
        ..Row::new(voter.unwrap_or((id, one.directory_id())), voter.is_some())
    }
}

fn voter(quorum: &Quorum<'_>, (node_id, directory_id): Key) -> Voter {
    let records = quorum.records.iter().filter(|one| one.voter_id == node_id);
    let endpoints = records
        .flat_map(|one| &one.endpoints)
        .map(|one| match &*one.host {
            host if host.contains(':') => format!("{}://[{host}]:{}", one.name, one.port),
            host => format!("{}://{host}:{}", one.name, one.port),
        });
    Voter {
        node_id,
        directory_id: Some(directory_id).filter(|id| *id != Uuid::ZERO),
        endpoints: endpoints.collect(),
    }
}

fn changes(best: &Replica) -> Vec<Changed> {
    fn changed<T>(change: &Change<T>, leader: Option<i32>, mut voters: Vec<i32>) -> Changed {
        voters.sort_unstable();
        let (offset, epoch, time) = (
            change.offset,
            change.epoch,
            IsoTime(change.time_ms).to_string(),
        );
        Changed {
            offset,
            epoch,
            time,
            leader,
            voters,
        }
    }
    let leaders = best
        .leaders
        .iter()
        .map(|one| changed(one, Some(one.to.0), one.to.1.clone()));
    let voters = best.voter_sets.iter().rev().take(MOST_CHANGES);
    let voters =
        voters.map(|one| changed(one, None, one.to.iter().map(|one| one.voter_id).collect()));
    let mut changes: Vec<Changed> = leaders.chain(voters).collect();
    changes.sort_by_key(|one| one.offset);
    changes
}

/// Returns what `doctor` finds against a start of a voter's controller.
fn unfit(voter: &Replica, files: Files<'_>) -> Option<String> {
    let question = Question {
        paths: [voter.facts.path.clone()].into(),
        roles: Some((false, true)),
        ..Question::default()
    };
    let output = &mut Silent::default();
    let answer = examine(&question, files.filesystem, files.open_linked, output);
    // These notes count on a leader that has the whole log. The survivor is to be that leader.
    let is_incomplete = |code| matches!(code, Code::SegmentsOverlap | Code::SnapshotDamaged);
    let mut findings = answer.findings.into_iter();
    let found =
        findings.find(|entry| entry.consequence != Effect::Note || is_incomplete(entry.code));
    found.map(|entry| entry.message.trim_end_matches('.').into())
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

fn recovery(quorum: &Quorum<'_>, findings: &[Finding], replayed: &Replayed<'_>) -> Recovery {
    let best = quorum
        .survivors()
        .first()
        .map(|(_, one)| *one)
        .filter(|one| one.end.1 > 0);
    let planned = recovery::plan(quorum, findings, replayed);
    let step = |(text, nodes, command)| Step {
        text,
        nodes,
        command,
    };
    Recovery {
        survivor: best.map(Replica::node_id),
        at_risk_from: best.map(|one| one.end.1),
        refused: planned.as_ref().err().cloned(),
        steps: planned.into_iter().flatten().map(step).collect(),
    }
}
