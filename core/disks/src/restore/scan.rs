//! Scans the partitions of a survivor with the rules of `doctor`.
//!
//! Only errors that a restore is known to fix are tolerated. Any other error refuses the node, so a
//! new rule in `doctor` cannot let an unreliable replica into a plan.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Depth, Diagnostic, DoctorEffect, Target};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{Layout, METADATA_PARTITION};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::directories::LogDirectories;
use super::error::KitError;
use super::refusal::PlanRefusal;
use super::schema::{NodeReport, ReplicaDetails};
use super::{damage, files};
use crate::cluster::restore_safety::UnsafeRestore;
use crate::doctor::{self, DoctorOptions, Effect, Entry, walk};
use crate::node::search::Search;
use crate::node::{
    NodeOnDisk, OpenNode, PartitionFacts, ReplayScope, SegmentReader, observe_directory,
};
use crate::quorum::partitions::HoldingsBuilder;
use crate::repair::Machine;
use crate::startup::start_offsets::trimmed_start;
use crate::startup::{GivenConfig, LoadedReplica, PartitionDirectory, Startup};

/// Findings that no longer apply once the node has the restored log and its leaders.
const SUPERSEDED_BY_RESTORE: [Code; 11] = [
    Code::DataDirectory,
    Code::DirectoryIdChanged,
    Code::DiskMissing,
    Code::FilesDisagree,
    Code::MetadataLogMissing,
    Code::NewClusterBesidePartitions,
    Code::NotAVoter,
    Code::PartitionMissing,
    Code::SeedLost,
    Code::StrayDirectory,
    Code::StrayPartition,
];

/// The findings of `doctor` on records that Kafka does not serve.
const MISPLACED_RECORDS: [Code; 4] = [
    Code::LogDirectoryBelow,
    Code::NotSearched,
    Code::RecordsElsewhere,
    Code::StrayDirectory,
];

/// Adds the node's replicas to `report`. Returns whether `quorum-state` is readable.
pub(super) fn scan_replicas(
    directories: &LogDirectories<'_>,
    report: &mut NodeReport,
    machine: &mut Machine<'_>,
) -> Result<bool, KitError> {
    let files = files(machine);
    let paths = formatted_paths(directories);
    let mut facts: Vec<_> = paths
        .iter()
        .map(|path| observe_directory(files, path, Depth::Seed))
        .collect();
    let open = OpenNode::open(files, &mut facts);
    let node_facts = open.infer_facts(facts);
    let node = open.read(node_facts, ReplayScope::All, machine.output);
    require_apache_kafka(&node, report.node_id)?;
    let given = GivenConfig {
        node_id: Some(report.node_id),
        ..GivenConfig::default()
    };
    let start = &Startup::infer(&node, given);
    require_all_directories(start, directories)?;
    let mut holdings = HoldingsBuilder::new(start, true);
    let search = Search::new(&open, files, true);
    let mut log_starts = BTreeMap::new();
    let mut read_error = None;
    let mut blocking_error = None;
    let mut has_findings = false;
    let mut has_foreign_entries = start.log.is_some_and(|log| log.files.has_foreign_entries);
    let mut on_finding = |finding: Diagnostic| {
        has_findings = true;
        if !is_tolerated(&finding, &paths) {
            blocking_error.get_or_insert(KitError::Unfit(finding.message()));
        }
    };
    let reader = &mut SegmentReader::new(!report.is_quick, machine.output);
    let on_partition = &mut |mut location: PartitionDirectory<'_>,
                             facts: &PartitionFacts,
                             mut replica: Option<LoadedReplica>| {
        if let Some(replica) = &mut replica
            && location.parsed.state == PartitionState::Live
        {
            let name = location.name;
            let disk = disk_if_ambiguous(start, directories, location);
            match replica_details(&search, location, facts, replica, disk) {
                // A report has one entry for a name, which must describe the log that Kafka serves.
                Ok(_) if is_superseded(start, &search, location, facts) => {
                    location.parsed.state = PartitionState::Stray;
                }
                Ok(details) => {
                    log_starts.extend(log_start(facts, replica).map(|start| (name.into(), start)));
                    if details != ReplicaDetails::default() {
                        report.details.insert(name.into(), details);
                    }
                }
                Err(error) => _ = read_error.get_or_insert(error),
            }
        }
        has_foreign_entries |= facts.files.has_foreign_entries;
        holdings.add(location, facts, replica.as_ref());
    };
    let purpose = walk::Purpose::Compare(on_partition);
    let markers = walk::check_partitions(start, &[], &open, reader, &mut on_finding, purpose);
    markers.into_iter().for_each(on_finding);
    if let Some(error) = blocking_error.or(read_error) {
        return Err(error);
    }
    report.holdings = holdings.finish();
    report.holdings.log_starts = log_starts;
    require_all_partitions(report)?;
    report.is_clean = is_clean(start);
    if has_findings || has_foreign_entries {
        check_misplaced_records(paths, report, machine)?;
    }
    Ok(start.log.is_some_and(|log| log.election().is_some()))
}

fn require_apache_kafka(node: &NodeOnDisk, node_id: i32) -> Result<(), KitError> {
    if node.facts.broker == Layout::Krabka {
        let refusal = UnsafeRestore::Krabka(format!("Node {node_id}"));
        return Err(PlanRefusal::from(refusal).into());
    }
    if let Some(finding) = node.other_product() {
        return Err(KitError::OtherProduct(finding.message()));
    }
    Ok(())
}

fn require_all_partitions(report: &NodeReport) -> Result<(), KitError> {
    if !report.holdings.is_complete {
        return Err(KitError::Unfit(
            "A partition cannot be read, or has only a -future directory".into(),
        ));
    }
    Ok(())
}

fn formatted_paths(directories: &LogDirectories<'_>) -> Vec<String> {
    directories
        .all
        .iter()
        .filter(|directory| directory.meta_properties.is_some())
        .map(|directory| directory.path.clone())
        .collect()
}

fn is_clean(start: &Startup<'_>) -> bool {
    start
        .log_dirs()
        .all(|log_dir| log_dir.disk.was_shut_down_cleanly || !log_dir.disk.has_partitions())
}

/// Lists the entries with a partition's name in the node's other log directories.
fn namesakes(start: &Startup<'_>, location: PartitionDirectory<'_>) -> Vec<Target> {
    start
        .log_dirs()
        .filter(|other| other.number != location.log_dir.number)
        .filter(|other| other.disk.listing.has(location.name))
        .map(|other| Target::new(other.path, location.name))
        .collect()
}

/// Returns the index of a partition's log directory, if another one has an entry of the same name.
fn disk_if_ambiguous(
    start: &Startup<'_>,
    directories: &LogDirectories<'_>,
    location: PartitionDirectory<'_>,
) -> Option<usize> {
    if namesakes(start, location).is_empty() {
        return None;
    }
    let mut all = directories.all.iter();
    all.position(|directory| directory.path == location.log_dir.path)
}

/// Returns whether the topic's current log is in another log directory, as after the topic was
/// created again. Kafka then renames this directory to `-stray`.
fn is_superseded(
    start: &Startup<'_>,
    search: &Search<'_>,
    location: PartitionDirectory<'_>,
    facts: &PartitionFacts,
) -> bool {
    let is_current = |id: Option<Uuid>| {
        let topic = id.and_then(|id| start.image()?.metadata.topics.with_id(id));
        topic.is_some_and(|topic| topic.name == location.parsed.topic)
    };
    let is_current_log = |other: &Target| {
        let found = search.directory(other);
        found.is_ok_and(|found| is_current(found.topic_id))
    };
    !is_current(facts.files.stored_topic_id())
        && namesakes(start, location).iter().any(is_current_log)
}

/// Returns the first offset that Kafka serves, if it has deleted earlier ones. Kafka then also trims
/// the leader epochs, which an accidental loss of segments does not.
fn log_start(facts: &PartitionFacts, replica: &LoadedReplica) -> Option<i64> {
    let first_base = facts.segments.first()?.base;
    let served_from = first_base.max(replica.checkpointed.log_start.unwrap_or(0));
    let start = served_from.min(facts.files.epochs.first()?.offset);
    (start > 0).then_some(start)
}

/// Returns whether a restore can proceed despite a finding.
fn is_tolerated(finding: &Diagnostic, directories: &[String]) -> bool {
    // A restore would move or replace the file, whose content is not known (INV-13).
    if finding.code() == Code::NewerFormat {
        return false;
    }
    let relative_path = |directory: &String| {
        finding
            .path()?
            .strip_prefix(directory.trim_end_matches('/'))?
            .strip_prefix('/')
    };
    let entry = directories
        .iter()
        .find_map(relative_path)
        .and_then(|path| path.split('/').next());
    let is_live = entry
        .and_then(PartitionName::parse_as_kafka)
        .is_some_and(|name| name.state == PartitionState::Live);
    let is_in_metadata_log =
        entry == Some(METADATA_PARTITION) && directories.first().and_then(relative_path).is_some();
    // `plan` checks the copy of the metadata log, and `apply` checks write access.
    let is_checked_later = is_in_metadata_log || finding.code() == Code::ReadOnly;
    let is_salvageable = is_live && damage::SALVAGEABLE.contains(&finding.code());
    finding.doctor_effect() == DoctorEffect::Note
        || is_checked_later
        || is_salvageable
        || SUPERSEDED_BY_RESTORE.contains(&finding.code())
}

/// Checks that each registered log directory is given or has a replacement. The replicas in an
/// omitted directory would otherwise count as lost.
fn require_all_directories(
    start: &Startup<'_>,
    directories: &LogDirectories<'_>,
) -> Result<(), KitError> {
    let known = start.image().zip(start.node_id);
    let Some(broker) = known.and_then(|(image, id)| image.metadata.brokers.get(&id)) else {
        return Ok(());
    };
    let given = directories.ids();
    // A dedicated metadata log directory does not replace a data disk.
    let has_dedicated_metadata_dir = start
        .log_dirs()
        .next()
        .is_some_and(|log_dir| !log_dir.disk.is_used());
    let for_partitions = given.iter().skip(has_dedicated_metadata_dir.into());
    let replacements =
        for_partitions.filter(|id| id.is_none_or(|id| !broker.directories.contains(&id)));
    let mut missing = broker
        .directories
        .iter()
        .filter(|id| !given.contains(&Some(**id)));
    // A node that was restored on empty disks has registered none of them until it has a quorum.
    let is_freshly_restored = start.log_dirs().all(|log_dir| !log_dir.disk.is_used())
        && start.log_dirs().any(|log_dir| log_dir.disk.is_restored);
    match missing.nth(replacements.count()) {
        Some(id) if !is_freshly_restored || given.len() < broker.directories.len() => {
            Err(KitError::DirectoryLeftOut(*id))
        }
        _ => Ok(()),
    }
}

fn replica_details(
    search: &Search<'_>,
    location: PartitionDirectory<'_>,
    facts: &PartitionFacts,
    replica: &mut LoadedReplica,
    disk: Option<usize>,
) -> Result<ReplicaDetails, KitError> {
    let partition = &Target::new(location.log_dir.path, location.name);
    let unfit = |reason: String| KitError::Unfit(format!("{} {reason}", Shown(&partition.path())));
    if facts.files.stored_topic_id().is_none() && facts.end() > 0 {
        return Err(KitError::NoTopicId(partition.path()));
    }
    if let Some(code) = replica
        .faults
        .iter()
        .find(|code| !damage::SALVAGEABLE.contains(code))
    {
        return Err(unfit(format!("has the error {}", code.name())));
    }
    let damage = damage::assess(search, partition, facts, replica);
    let open = || facts.open_transactions.iter();
    Ok(ReplicaDetails {
        epochs: facts.files.epochs.clone(),
        open_transactions: open()
            .map(|(id, offsets)| (*id, *offsets.start()))
            .collect(),
        open_until: open().map(|(id, offsets)| (*id, *offsets.end())).collect(),
        damage: damage
            .map_err(|reason| unfit(format!("is corrupt and was not read, since {reason}")))?,
        trimmed_start: trimmed_start(search, partition, facts)
            .map_err(|reason| unfit(format!("was not read, since {reason}")))?,
        disk,
    })
}

/// Searches the disks for misplaced records. Refuses the node if `repair` can put records back,
/// because the plan would otherwise treat those records as lost.
fn check_misplaced_records(
    paths: Vec<String>,
    report: &mut NodeReport,
    machine: &mut Machine<'_>,
) -> Result<(), KitError> {
    let log = join(paths.first().map_or("", String::as_str), METADATA_PARTITION);
    let options = DoctorOptions {
        paths,
        node_id: Some(report.node_id),
        ..DoctorOptions::default()
    };
    let answer = doctor::examine(
        &options,
        machine.filesystem,
        machine.open_linked,
        machine.output,
    );
    let is_truncated = |finding: &Entry| {
        finding.code == Code::MetadataLogCut && finding.consequence != Effect::Note
    };
    report.is_log_truncated = answer.findings.iter().any(is_truncated);
    for entry in answer
        .findings
        .into_iter()
        .filter(|finding| MISPLACED_RECORDS.contains(&finding.code))
    {
        // Files inside the metadata log's folder would be set aside with that folder (INV-11).
        let is_in_log = entry.paths.iter().any(|path| path.starts_with(&log));
        if entry.consequence != Effect::Note && (entry.command.is_some() || is_in_log) {
            return Err(KitError::Unfit(entry.message));
        }
        let id = report.node_id;
        let message = entry.message;
        let text = format!(
            "on node {id}, {message}. The restore does not use such entries, and doctor lists them."
        );
        report.notes.push(Note::new(entry.code, text));
    }
    Ok(())
}
