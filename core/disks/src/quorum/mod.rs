//! `krabka-format quorum`: describes a quorum from the disks of its nodes. The command changes
//! nothing, and locks nothing.
//!
//! This module reads the directories and reports, and builds the [`Description`]. The checks
//! themselves are in `cluster`.

mod brokers;
mod description;
mod nodes;
pub(crate) mod partitions;
pub(crate) mod report_file;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect};
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use crate::cluster::leader_risks::{find_risks, risk_findings};
use crate::cluster::report::{NodeDetails, NodeDiagnosis, Report, assignments_in_log};
use crate::cluster::{Quorum, recovery};
use crate::doctor::{Effect, Entry, OpenLinked};
use crate::dump::IsoTime;
use crate::metadata_log::Silent;
use crate::node::{Coverage, NodeFiles, QuorumChange, Replica, ReplicaKey, Replicas, Summary};
use report_file::Sealed;

pub use crate::cluster::leader_risks::{Risk, RiskCause};
pub use crate::remedy::krabka::OWN_TOOLS as KRABKA_TOOLS_ADVICE;
pub use description::{Broker, Changed, Description, Recovery, Row, Voter};

/// Reads the log directories of some nodes, and compares them. A path may also be a node's report:
/// a file with the output of `quorum --json` for that node.
///
/// With `is_one_node`, the paths are all remaining log directories of a single node. The first path
/// counts as the metadata log directory, unless another one has the log. With `is_json`, the
/// output for a single node is its report.
pub fn describe(
    paths: &[String],
    is_one_node: bool,
    is_json: bool,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) -> Description {
    let files = NodeFiles {
        filesystem,
        open_linked,
        checks_access: false,
        node_user: None,
    };
    let output = &mut Silent::default();
    let nodes = nodes::group_by_node(paths, is_one_node, files);
    let paths: Vec<String> = nodes.iter().map(|node| node.primary.clone()).collect();
    let mut details = NodeDetails::default();
    let summaries = read_reports(&paths, files, &mut details);
    let mut replicas = Replicas::observe(files, &paths, summaries, output);
    details.partitions.extend(brokers::scan_all(
        &mut replicas,
        &nodes,
        is_one_node,
        files,
        output,
    ));
    for number in Quorum::with_details(&replicas, &details).nodes_to_replay() {
        replicas.replay(number, files, output);
    }
    let quorum = &Quorum::with_details(&replicas, &details);
    let mut description = build_description(quorum, &replicas);
    // A script collects a report from each machine. What they show is judged when they are compared.
    let awaits_other_reports =
        is_json && description.report.is_some() && !quorum.is_single_node_cluster();
    if !awaits_other_reports {
        description.exit_code = exit_code(&description);
    }
    description
}

/// Reads each path that is a file as a report. Returns the summaries by position in `paths`, and
/// adds the rest of each report to `details`.
fn read_reports(
    paths: &[String],
    files: NodeFiles<'_>,
    details: &mut NodeDetails,
) -> BTreeMap<usize, Summary> {
    let mut summaries = BTreeMap::new();
    for (number, path) in paths.iter().enumerate() {
        let is_directory = files.filesystem.open(path).is_ok();
        let Some(Ok(mut file)) = (!is_directory).then(|| (files.open_linked)(path)) else {
            continue;
        };
        let (diagnosis, summary) = match report_file::read(file.as_mut(), path) {
            Ok(contents) => {
                let report = contents.report;
                let assignments = contents.assignments;
                let diagnosis = report.diagnosis(path);
                details
                    .partitions
                    .extend(report.partitions.map(|partitions| (number, partitions)));
                details
                    .assignments
                    .extend(assignments.map(|assignments| (number, assignments)));
                (diagnosis, report.summary)
            }
            Err(reason) => (
                NodeDiagnosis::unusable_report(path, &reason),
                Summary::default(),
            ),
        };
        details.diagnoses.insert(number, diagnosis);
        summaries.insert(number, summary);
    }
    summaries
}

fn build_description(quorum: &Quorum<'_>, replicas: &Replicas) -> Description {
    let mut findings = quorum.check();
    let recovery = describe_recovery(quorum);
    let risks = find_risks(quorum);
    findings.extend(risk_findings(quorum, &risks));
    let formatted = replicas
        .all
        .iter()
        .filter(|replica| replica.cluster_id().is_some());
    let mut nodes: Vec<Row> = formatted
        .map(|replica| node_row(quorum, replica, &findings))
        .collect();
    nodes.extend(quorum.missing_voters().map(|key| Row::new(key, true)));
    nodes.sort_by_key(|row| (row.status != "Leader", !row.voter, row.node_id));
    let can_elect = quorum
        .can_elect()
        .or(quorum.has_only_joiners().then_some(false));
    let mut entries: Vec<Entry> = findings.iter().map(Entry::from_finding).collect();
    entries.iter_mut().for_each(Entry::name_path_in_remedy);
    entries.sort_by_key(|entry| entry.consequence);
    let paths = |is_listed: &dyn Fn(&Replica) -> bool| {
        let listed = replicas.all.iter().filter(|replica| is_listed(replica));
        listed.map(|replica| replica.path.clone()).collect()
    };
    Description {
        schema: SCHEMA,
        broker: quorum.broker(),
        exit_code: findings_exit_code(&findings),
        cluster_id: quorum
            .most_up_to_date()
            .and_then(Replica::cluster_id)
            .map(Into::into),
        nodes,
        dynamic: quorum
            .voter_source
            .map(|_| !quorum.voter_records().is_empty()),
        voters: quorum
            .voters
            .iter()
            .map(|key| describe_voter(quorum, *key))
            .collect(),
        voters_from: (quorum.voter_source)
            .map(|source| format!("{} of {}", source.place, Shown(&source.replica.path))),
        changes: (quorum.most_up_to_date().iter())
            .flat_map(|best| best.summary.changes.iter().map(describe_change))
            .collect(),
        can_elect,
        findings: entries,
        brokers: (replicas.all.iter())
            .filter_map(|replica| describe_broker(quorum, replica))
            .collect(),
        risks,
        recovery,
        not_replayed: paths(&|replica| replica.summary.coverage == Coverage::Skimmed),
        not_compared: paths(&|replica| {
            replica.is_reported && quorum.has_member(replica) && quorum.members.len() > 1
        }),
        report: match &*replicas.all {
            [only] if !only.is_reported => Some(Sealed::new(
                Report::new(quorum, only),
                assignments_in_log(only),
            )),
            _ => None,
        },
    }
}

fn describe_broker(quorum: &Quorum<'_>, replica: &Replica) -> Option<Broker> {
    let partitions = quorum.partitions_of(replica)?;
    let holdings = &partitions.holdings;
    let known = quorum.findings_on(replica);
    let mut findings = Vec::new();
    for counted in &partitions.findings {
        let mut entry = Entry::from_finding(&counted.finding(&replica.path));
        entry.count = counted.count;
        if known.iter().all(|finding| finding.code() != entry.code) {
            findings.push(entry);
        }
    }
    findings.sort_by_key(|entry| entry.consequence);
    Some(Broker {
        node_id: replica.node_id(),
        directories: holdings.directories.len(),
        replicas: holdings
            .topics
            .iter()
            .map(|topic| topic.replicas.len())
            .sum(),
        complete: holdings.is_complete,
        findings,
    })
}

/// Raises the exit code for a printed loss, and for disks that elect no leader.
fn exit_code(description: &Description) -> ExitCode {
    let has_effect = |effect| {
        let mut entries = description
            .brokers
            .iter()
            .flat_map(|broker| &broker.findings);
        entries.any(|entry| entry.consequence == effect)
    };
    let lacks_leader = description.can_elect == Some(false);
    let is_open = has_effect(Effect::Unknown) || description.can_elect.is_none();
    if lacks_leader || has_effect(Effect::Fails) || has_effect(Effect::Degraded) {
        ExitCode::Directory
    } else if description.exit_code == ExitCode::Success && is_open {
        ExitCode::Write
    } else {
        description.exit_code
    }
}

fn findings_exit_code(findings: &[Diagnostic]) -> ExitCode {
    let consequences = findings.iter().map(Diagnostic::doctor_effect);
    let mut errors = consequences
        .filter(|consequence| *consequence != DoctorEffect::Note)
        .peekable();
    if errors.peek().is_none() {
        ExitCode::Success
    } else if errors.all(|consequence| consequence == DoctorEffect::Unknown) {
        ExitCode::Write
    } else {
        ExitCode::Directory
    }
}

fn node_row(quorum: &Quorum<'_>, replica: &Replica, findings: &[Diagnostic]) -> Row {
    let key = replica.key();
    let summary = &replica.summary;
    let is_member = quorum.has_member(replica);
    let voter = quorum.voter_key(replica).filter(|_| is_member);
    let is_separate_cluster = |finding: &Diagnostic| {
        finding.code() == Code::FoundedSeparately && finding.path() == Some(&replica.path)
    };
    let is_comparable =
        is_member && replica.is_fully_read() && !findings.iter().any(is_separate_cluster);
    let lag = |best: &Replica| {
        let common_end = quorum
            .first_extra_offset(replica, best)
            .unwrap_or(summary.end.offset);
        best.end().offset.saturating_sub(common_end)
    };
    let status = match &summary.election {
        Some(election) if election.leader_id == key.node_id => "Leader",
        None if voter.is_some() || quorum.voters.is_empty() => "Unknown",
        _ if voter.is_none() => "Observer",
        Some(election) if election.leader_id >= 0 => "Follower",
        Some(election) if election.voted_id == key.node_id => "Candidate",
        _ => "Unattached",
    };
    let end = replica.is_fully_read().then_some(summary.end);
    Row {
        log_end_offset: end.map(|end| end.offset),
        lag: quorum.most_up_to_date().filter(|_| is_comparable).map(lag),
        last_epoch: end.map(|end| end.epoch),
        last_record_time: summary.last_time_ms.map(|ms| IsoTime(ms).to_string()),
        snapshot: Some(summary.snapshot).filter(|end| *end > 0),
        status,
        status_epoch: summary
            .election
            .as_ref()
            .map(|election| election.leader_epoch),
        path: Some(replica.path.clone()),
        // Only a static voter's row has another directory id than the node: zero.
        ..Row::new(
            voter
                .filter(|it| it.directory_id == Uuid::ZERO)
                .unwrap_or(key),
            voter.is_some(),
        )
    }
}

fn describe_voter(
    quorum: &Quorum<'_>,
    ReplicaKey {
        node_id,
        directory_id,
    }: ReplicaKey,
) -> Voter {
    let records = quorum
        .voter_records()
        .iter()
        .filter(|record| record.voter_id == node_id);
    let endpoints = records
        .flat_map(|record| &record.endpoints)
        .map(|endpoint| match &*endpoint.host {
            host if host.contains(':') => {
                format!("{}://[{host}]:{}", endpoint.listener, endpoint.port)
            }
            host => format!("{}://{host}:{}", endpoint.listener, endpoint.port),
        });
    Voter {
        node_id,
        directory_id: Some(directory_id).filter(|id| *id != Uuid::ZERO),
        endpoints: endpoints.collect(),
    }
}

fn describe_change(change: &QuorumChange) -> Changed {
    Changed {
        offset: change.offset,
        epoch: change.epoch,
        time: IsoTime(change.time_ms).to_string(),
        leader: change.leader,
        voters: change.voters.clone(),
    }
}

fn describe_recovery(quorum: &Quorum<'_>) -> Option<Recovery> {
    if !recovery::needs_restore(quorum) || quorum.broker() == Layout::Krabka {
        return None;
    }
    let survivor = recovery::choose_source(quorum)?;
    Some(Recovery {
        survivor: survivor.node_id(),
        at_risk_from: survivor.end().offset,
        source_ends_at: (survivor.summary.last_time_ms).map(|ms| IsoTime(ms).to_string()),
    })
}

/// What is left to do if no node has metadata records. No command can rebuild them.
pub const NO_METADATA_ADVICE: &str = "If no other node or backup has one, the topics, settings and \
    users are lost, and krabka-format cannot rebuild them. Do not start the nodes: Kafka would rename \
    every partition to -stray, and serve nothing. The records are still on the disks, so keep them. \
    Read the segments with kafka-dump-log --print-data-log, and produce the records to a new cluster.";
