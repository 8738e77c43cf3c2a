//! Checks one node's metadata log directory in isolation, with the start-up rules of `doctor`.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::Note;
use krabka_format_formatter::internal::diagnostics::bootstrap::run_doctor_remedy;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::QUORUM_STATE;
use krabka_format_formatter::internal::log_directories::{State, Unreadable};
use krabka_format_formatter::internal::shown::Shown;

use super::NodeLabel;
use super::report::{NodeDiagnosis, Partitions};
use crate::diagnostics::identity;
use crate::metadata_log::verdict;
use crate::node::Replica;
use crate::startup::{GivenConfig, Startup};

declare_rules! {
    fn running(node: Detail<'_>) {
        code: NodeRunning,
        doctor: Note,
        message: "{node} is running, so its row is out of date",
        meaning: "A node has locked the directories.",
        advice: "Stop the node, keep it from restarting, and run the command again.",
    }

    fn row_incomplete(path: Shown<'_>, end: i64) {
        code: DamagedFiles,
        doctor: Degraded,
        message: "{path} is damaged, unreadable or incomplete. Its row covers the log up to offset \
                  {end}",
        meaning: "Some files of the directory are damaged, or were not read.",
        advice: "The lines before this message name the files.",
        also_explains: [FilesNotRead],
    }
}

/// Trusts the node id in `meta.properties`. The `logs` module compares it with the other nodes.
fn startup_of(replica: &Replica) -> Startup<'_> {
    let given = GivenConfig {
        node_id: replica.cluster_id().map(|_| replica.node_id()),
        ..GivenConfig::default()
    };
    Startup::infer(&replica.node, given)
}

/// Checks a node. `partitions` is the result of scanning its log directories, if it is a broker.
pub(super) fn diagnose(replica: &Replica, partitions: Option<&Partitions>) -> NodeDiagnosis {
    if let Some(finding) = replica.node.other_product() {
        return NodeDiagnosis {
            findings: [finding].into(),
            is_flawed: false,
        };
    }
    let mut findings = check_metadata_directory(replica);
    // A fatal error in any log directory also keeps the node from voting or leading.
    for fatal in partitions.iter().flat_map(|all| &all.fatal) {
        if findings.iter().all(|known| known.code() != fatal.code()) {
            findings.push(fatal.clone().with(run_doctor_remedy()));
        }
    }
    NodeDiagnosis {
        findings,
        is_flawed: flawed_file(replica).is_some(),
    }
}

fn check_metadata_directory(replica: &Replica) -> Vec<Diagnostic> {
    let Some(facts) = replica.facts() else {
        return Vec::new();
    };
    if !matches!(
        facts.state,
        State::Formatted(_)
            | State::Foreign { .. }
            | State::Unreadable(Unreadable::MetaProperties { .. })
    ) {
        return identity::check_formatted(facts).into_iter().collect();
    }
    let mut findings = startup_of(replica).check_controller();
    // The node's own voter set may be out of date, so `logs` checks against the latest set instead.
    findings.retain(|finding| finding.code() != Code::NotAVoter || finding.doctor_effect() != Note);
    findings.extend(
        flawed_file(replica)
            .map(|path| row_incomplete(Shown(&path), replica.end().offset).about(&replica.path)),
    );
    // Refer to `doctor` for the remedies. They need all real directories of the node, and the given
    // ones may be copies.
    let mut findings: Vec<Diagnostic> = findings
        .into_iter()
        .map(|finding| finding.with(run_doctor_remedy()))
        .collect();
    if replica.node.is_running() {
        findings.push(running(&NodeLabel(replica)).about(&replica.path));
    }
    findings
}

/// Returns the path of a damaged or incomplete file that makes the node's log end or vote
/// unreliable. A torn last batch does not count: it is normal after a kill, and hides no record.
fn flawed_file(replica: &Replica) -> Option<String> {
    let log = replica
        .node
        .log
        .as_ref()
        .filter(|_| replica.is_fully_read() && !replica.node.is_running())?;
    let segments = &log.files.segments;
    let cut = log.records.truncation.as_ref();
    let cut = cut.filter(|cut| !cut.is_torn || segments.keys().last() != Some(&cut.segment_base));
    let is_snapshot_damaged = log.snapshot.as_ref().is_some_and(|file| {
        matches!(
            file.state,
            verdict::State::Damaged(_) | verdict::State::Unreadable(_)
        )
    });
    let name = if log.lacks_beginning() {
        return Some(log.path.clone());
    } else if matches!(log.quorum_state, Some(Err(refusal)) if !refusal.is_newer) {
        QUORUM_STATE
    } else if is_snapshot_damaged {
        &log.snapshots.last()?.name
    } else if let Some(path) = &log.history().out_of_sequence_segment {
        return Some(path.clone());
    } else {
        segments.get(&cut?.segment_base)?
    };
    Some(join(&log.path, name))
}
