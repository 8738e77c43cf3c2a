//! Reads the partitions of a survivor by the rules of `doctor`. A fault that a restore is not known to
//! mend ends the run.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::directories::Directories;
use super::error::KitError;
use super::schema::{Details, Report};
use super::{damage, files};
use crate::Code;
use crate::doctor::{self, Effect, Entry, Question, walk};
use crate::filesystem::join;
use crate::format::Remark;
use crate::layout::{Layout, METADATA_PARTITION};
use crate::node::search::Search;
use crate::node::{Depth, NodeFacts, OpenNode, PartitionFacts, Scope, SegmentReader, directory};
use crate::partition_name::{PartitionName, PartitionState};
use crate::quorum::partitions::Census;
use crate::remedy::Target;
use crate::repair::Machine;
use crate::rules::quorum::recovery::PlanRefusal;
use crate::rules::quorum::restore::Unsafe;
use crate::rules::start::{Given, PartitionDirectory, Reach, Start};
use crate::rules::{Consequence, Finding};
use crate::shown::Shown;

/// The findings that the restored log, and its choice of leaders, make void.
const OUTDATED: [Code; 11] = [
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
const OUT_OF_PLACE: [Code; 4] = [
    Code::LogDirectoryBelow,
    Code::NotSearched,
    Code::RecordsElsewhere,
    Code::StrayDirectory,
];

/// Adds the replicas to a report. Returns whether `quorum-state` can be read.
pub(super) fn read(
    directories: &Directories<'_>,
    report: &mut Report,
    machine: &mut Machine<'_>,
) -> Result<bool, KitError> {
    let files = files(machine);
    let formatted = directories.all.iter().filter(|it| it.marker.is_some());
    let paths: Vec<String> = formatted.map(|it| it.path.clone()).collect();
    let mut facts: Vec<_> = paths
        .iter()
        .map(|path| directory(files, path, Depth::Seed))
        .collect();
    let open = OpenNode::open(files, &mut facts);
    let node = open.read(NodeFacts::of(facts), Scope::All, machine.output);
    if node.facts.broker == Layout::Krabka {
        return Err(PlanRefusal::from(Unsafe::Krabka(format!("Node {}", report.node_id))).into());
    }
    let start = &Start::assume(
        &node,
        Given {
            node_id: Some(report.node_id),
            ..Given::default()
        },
    );
    require_all_directories(start, directories)?;
    let (mut census, search) = (Census::new(start, true), Search::new(&open, files, true));
    let (mut unread, mut unmended, mut is_suspect) = (None, None, false);
    let mut has_strangers = start.log.is_some_and(|log| log.files.has_strangers);
    let mut tell = |finding: Finding| {
        is_suspect = true;
        if !is_mended(&finding, &paths) {
            unmended.get_or_insert(KitError::Unfit(finding.message()));
        }
    };
    let reader = &mut SegmentReader::new(!report.is_quick, machine.output);
    let collect =
        &mut |at: PartitionDirectory<'_>, facts: &PartitionFacts, mut reach: Option<Reach>| {
            if let Some(reach) = reach
                .as_mut()
                .filter(|_| at.parsed.state == PartitionState::Live)
            {
                match details(&search, at, facts, reach) {
                    Ok(details) if details == Details::default() => {}
                    Ok(details) => drop(report.details.insert(at.name.into(), details)),
                    Err(error) => _ = unread.get_or_insert(error),
                }
            }
            has_strangers |= facts.files.has_strangers;
            census.add(at, facts, reach.as_ref());
        };
    let markers = walk::partitions(
        start,
        &[],
        &open,
        reader,
        &mut tell,
        walk::Purpose::Compare(collect),
    );
    markers.into_iter().for_each(tell);
    if let Some(error) = unmended.or(unread) {
        return Err(error);
    }
    report.holdings = census.finish();
    if !report.holdings.is_complete {
        return Err(KitError::Unfit(
            "A partition cannot be read, or has only a directory with -future".into(),
        ));
    }
    report.is_clean = start
        .listed()
        .all(|on| on.disk.is_clean || !on.disk.has_partitions());
    if is_suspect || has_strangers {
        look_elsewhere(paths, report, machine)?;
    }
    Ok(start.log.is_some_and(|log| log.election().is_some()))
}

fn is_mended(finding: &Finding, directories: &[String]) -> bool {
    // A restore would move or replace the file, whose content is not known (INV-13).
    if finding.code() == Code::NewerFormat {
        return false;
    }
    let below = |directory: &String| {
        finding
            .path()?
            .strip_prefix(directory.trim_end_matches('/'))?
            .strip_prefix('/')
    };
    let entry = directories
        .iter()
        .find_map(below)
        .and_then(|it| it.split('/').next());
    let is_live = entry
        .and_then(PartitionName::parse_as_kafka)
        .is_some_and(|it| it.state == PartitionState::Live);
    // The plan judges its copy of the metadata log, and `apply` whether it can write.
    finding.consequence() == Consequence::Note
        || entry == Some(METADATA_PARTITION) && directories.first().and_then(below).is_some()
        || finding.code() == Code::ReadOnly
        || OUTDATED.contains(&finding.code())
        || is_live && damage::MENDED.contains(&finding.code())
}

/// The replicas of a directory that is left out would count as lost.
fn require_all_directories(
    start: &Start<'_>,
    directories: &Directories<'_>,
) -> Result<(), KitError> {
    let known = start.image().zip(start.node_id);
    let Some(broker) = known.and_then(|(image, id)| image.metadata.brokers.get(&id)) else {
        return Ok(());
    };
    let given = directories.ids();
    // A metadata log directory of its own replaces no disk.
    let has_own = start.listed().next().is_some_and(|on| !on.disk.is_used());
    let for_partitions = given.iter().skip(has_own.into());
    let new = for_partitions.filter(|id| id.is_none_or(|id| !broker.directories.contains(&id)));
    let mut missing = broker
        .directories
        .iter()
        .filter(|id| !given.contains(&Some(**id)));
    // A node that was restored on empty disks has registered none of them until it has a quorum.
    let is_new =
        start.listed().all(|on| !on.disk.is_used()) && start.listed().any(|on| on.disk.is_restored);
    match missing.nth(new.count()) {
        Some(id) if !is_new || given.len() < broker.directories.len() => {
            Err(KitError::DirectoryLeftOut(*id))
        }
        _ => Ok(()),
    }
}

fn details(
    search: &Search<'_>,
    at: PartitionDirectory<'_>,
    facts: &PartitionFacts,
    reach: &mut Reach,
) -> Result<Details, KitError> {
    let partition = &Target::new(at.on.path, at.name);
    let unfit = |why: String| KitError::Unfit(format!("{} {why}", Shown(&partition.path())));
    if facts.files.stored_topic_id().is_none() && facts.end() > 0 {
        return Err(KitError::NoTopicId(partition.path()));
    }
    if let Some(code) = reach
        .faults
        .iter()
        .find(|code| !damage::MENDED.contains(code))
    {
        return Err(unfit(format!("has the fault {}", code.name())));
    }
    let flaw = damage::examine(search, partition, facts, reach);
    let open = || facts.open_transactions.iter();
    Ok(Details {
        epochs: facts.files.epochs.clone(),
        open_transactions: open().map(|(id, it)| (*id, *it.start())).collect(),
        open_until: open().map(|(id, it)| (*id, *it.end())).collect(),
        flaw: flaw.map_err(|why| unfit(format!("is damaged, and was not read, since {why}")))?,
    })
}

/// Missing records may lie elsewhere on the disk. A repair comes first if it brings them back.
fn look_elsewhere(
    paths: Vec<String>,
    report: &mut Report,
    machine: &mut Machine<'_>,
) -> Result<(), KitError> {
    let log = join(paths.first().map_or("", String::as_str), METADATA_PARTITION);
    let question = Question {
        paths,
        node_id: Some(report.node_id),
        ..Question::default()
    };
    let answer = doctor::examine(
        &question,
        machine.filesystem,
        machine.open_linked,
        machine.output,
    );
    let is_cut = |it: &Entry| it.code == Code::MetadataLogCut && it.consequence != Effect::Note;
    report.is_log_short = answer.findings.iter().any(is_cut);
    for entry in answer
        .findings
        .into_iter()
        .filter(|it| OUT_OF_PLACE.contains(&it.code))
    {
        // What lies in the metadata log would go aside with it (INV-11).
        let is_in_log = entry.paths.iter().any(|path| path.starts_with(&log));
        if entry.consequence != Effect::Note && (entry.command.is_some() || is_in_log) {
            return Err(KitError::Unfit(entry.message));
        }
        let (id, message) = (report.node_id, entry.message);
        let text = format!(
            "on node {id}, {message}. The restore does not use such entries, and doctor lists them."
        );
        report.notes.push(Remark::new(entry.code, text));
    }
    Ok(())
}
