//! Runs the rules for a krabka node.
//!
//! Only behaviour that krabka's source code confirms is predicted: the checks of `info`, the
//! refusal of a damaged `quorum-state`, and that a damaged batch cannot be served.

use alloc::format;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::Consequence::{Degraded, Fails, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{
    Detail, DirectoryFacts, Finding, MetadataLogState, bootstrap, id_conflicts, partitions,
    placement, problems,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{LOST_AND_FOUND, METADATA_TOPIC, QUORUM_STATE};
use krabka_format_formatter::internal::log_directories::{State, Unreadable};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::directories::access_denied;
use super::{LogDir, Startup};
use crate::diagnostics::identity;
use crate::metadata_log::verdict;
use crate::node::{LoadedLog, PartitionFacts};
use crate::remedy::directories::check_the_ids;
use crate::remedy::metadata_log::verify;
use crate::startup::bootstrap_agreement;

problems! {
    adopted() => NotFormatted, "is not formatted: krabka adopts it";
    election_refused_by_krabka() => QuorumState, "is damaged, so a controller stops";
    doubtful_for_krabka(fault: &str) => DamagedFiles, "{fault}. The effect on krabka is not known";
    batch_damaged(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}";
}

/// Checks everything except the partitions.
pub(crate) fn check(startup: &Startup<'_>) -> Vec<Finding> {
    let node = startup.node;
    let mut findings = check_identity(startup);
    findings.extend(placement::check(node));
    if let Some(orphans) = partitions::Orphans::find(node, None) {
        let consequence = if orphans.cause == partitions::OrphanCause::LogMissing {
            Unknown
        } else {
            Degraded
        };
        let remedy = orphans.remedy(node, false);
        findings.push(
            consequence
                .at(orphans.log_directory, orphans.problem)
                .with(remedy),
        );
    }
    if let Some(facts) = node
        .directories
        .first()
        .filter(|first| first.properties().is_some())
    {
        findings.extend(bootstrap::check_files(facts));
        let has_run = facts.bootstrap.log == Ok(MetadataLogState::Written);
        let without_voters_record = match startup.is_controller {
            Some(true) => Fails,
            None if !has_run => Unknown,
            _ => Note,
        };
        findings.extend(bootstrap::check_voters_record(facts, without_voters_record));
        findings.extend(bootstrap_agreement::check(facts));
    }
    findings.extend(check_metadata_log(startup));
    findings
}

/// Checks the ids in `meta.properties`, and the metadata log.
pub(super) fn check_controller(startup: &Startup<'_>) -> Vec<Finding> {
    check_identity(startup)
        .into_iter()
        .chain(check_metadata_log(startup))
        .collect()
}

fn check_identity(startup: &Startup<'_>) -> Vec<Finding> {
    let node = startup.node;
    let all = node.directories.iter().enumerate();
    let mut findings: Vec<Finding> = all
        .filter_map(|(number, facts)| check_unformatted(number, facts))
        .collect();
    let Some(Ok(node_id)) = startup.node_id.map(NodeId::new) else {
        findings.extend(identity::check_ids(node));
        return findings;
    };
    let formatted = node.formatted().collect();
    let errors = id_conflicts(node.broker, formatted, startup.given_cluster_id, node_id);
    findings.extend(errors.iter().map(|error| {
        let problem = identity::id_conflict_problem(error).not_logged();
        Fails.about(error.path(), problem).with(check_the_ids())
    }));
    findings
}

/// Checks a directory that is not formatted. krabka adopts an added data directory.
fn check_unformatted(number: usize, facts: &DirectoryFacts) -> Option<Finding> {
    let is_new = match &facts.state {
        State::Absent | State::Empty => true,
        State::Foreign { entries, .. } => entries.iter().all(|entry| entry.name == LOST_AND_FOUND),
        _ => false,
    };
    if is_new && number > 0 {
        return Some(Note.at(&facts.path, adopted()));
    }
    let is_damaged = matches!(
        facts.state,
        State::Unreadable(Unreadable::MetaProperties { .. })
    );
    match identity::meta_properties_problem(facts) {
        Some(problem) if number == 0 || is_damaged => Some(Fails.about(&facts.path, problem)),
        _ => identity::check_formatted(facts),
    }
}

fn check_metadata_log(startup: &Startup<'_>) -> impl Iterator<Item = Finding> {
    let findings = startup
        .log
        .map(|log| [check_quorum_state(startup, log), check_records(log)]);
    findings.into_iter().flatten().flatten()
}

/// Checks `quorum-state`. The file records the controller's vote, so a controller refuses it if it
/// is empty or cannot be parsed (`load_quorum_state`). A broker-only node does not open it.
fn check_quorum_state(startup: &Startup<'_>, log: &LoadedLog) -> Option<Finding> {
    let consequence = if startup.is_observer() { Note } else { Fails };
    let path = join(&log.path, QUORUM_STATE);
    (log.krabka_rejects_quorum_state).then(|| consequence.at(&path, election_refused_by_krabka()))
}

fn check_records(log: &LoadedLog) -> Option<Finding> {
    let records = &log.records;
    let snapshot = log.snapshot.as_ref().map(|file| &file.state);
    let has_unread = records.unread_file.is_some() || records.newer_file.is_some();
    let fault = if log.access_problems.has_unread_files() || has_unread {
        "could not be read to its end".into()
    } else if let Err(cause) = records.replay.image() {
        cause.to_string()
    } else if snapshot.is_some_and(|state| !matches!(state, verdict::State::Sound(_))) {
        "has a damaged latest snapshot".into()
    } else if log.lacks_beginning() || log.gap_after(log.snapshot_end()).is_some() {
        "lacks records".into()
    } else {
        // A torn last batch is normal if the node is running or was killed.
        let cut = records.truncation.as_ref();
        let last = log.files.segments.keys().last();
        let cut = cut.filter(|cut| cut.lost_records > 0 || Some(&cut.segment_base) != last)?;
        format!("is damaged at offset {}", cut.offset)
    };
    Some(
        Unknown
            .at(&log.path, doubtful_for_krabka(&fault))
            .with(verify()),
    )
}

/// Lists the partitions that krabka serves from a directory.
pub(crate) fn served_partitions(log_dir: LogDir<'_>) -> impl Iterator<Item = &str> {
    let is_live = |name: PartitionName<'_>| {
        name.state == PartitionState::Live && name.topic != METADATA_TOPIC
    };
    let names = log_dir.disk.listing.names(EntryKind::Directory);
    names.filter(move |name| PartitionName::parse(name).is_some_and(is_live))
}

/// Reports the damaged batches and unreadable files of a partition.
pub(crate) fn check_partition(
    log_dir: LogDir<'_>,
    name: &str,
    facts: &PartitionFacts,
) -> Vec<Finding> {
    let damaged = facts.segments.iter().filter_map(|segment| {
        let (offset, fault) = segment.batches.damage.as_ref()?;
        let path = log_dir.target(name).child(&segment.name).path();
        Some(Degraded.at(&path, batch_damaged(*offset, fault)))
    });
    let unread = facts.access_problems.fault.iter().map(Finding::unread);
    let denied = facts.access_problems.denied.iter();
    let denied = denied.map(|path| Unknown.at(path, access_denied()));
    damaged.chain(unread).chain(denied).collect()
}
