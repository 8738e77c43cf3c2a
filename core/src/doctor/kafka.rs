//! Reads a node in the order of Apache Kafka's start, one partition at a time.

use alloc::format;
use alloc::vec::Vec;

use super::{Entry, Examination};
use crate::Code;
use crate::filesystem::join;
use crate::layout::{BOOTSTRAP_CHECKPOINT, METADATA_PARTITION};
use crate::log_directories::State;
use crate::node::{self, Disk, MetadataLog, Obstacles, PartitionFiles, Segment, SegmentReader};
use crate::partition_name::{PartitionName, PartitionState};
use crate::rules::Consequence::{Fails, Harm, Note, Unknown};
use crate::rules::start::files::{self, Place};
use crate::rules::start::replicas::{self, Census};
use crate::rules::start::segments::PartitionLog;
use crate::rules::start::{Start, cleaner, directories, gaps, markers, raft};
use crate::rules::{Finding, bootstrap, partitions, placement};
use crate::shown::Shown;

pub(super) fn examine(start: &Start<'_>, reader: &mut SegmentReader<'_>, answer: &mut Examination) {
    answer.extend(running(start));
    let misplaced = placement::misplaced_log(start.node).and(placement::judge(start.node));
    let is_placed = misplaced.is_none();
    answer.extend(misplaced.map(|one| one.fails().logs("Found unexpected metadata location")));
    if is_placed {
        metadata(start, reader, answer);
    }
    let is_missing = |one: &Entry| one.code == Code::MetadataLogMissing;
    let may_wait = answer.findings.iter().any(is_missing) && !start.is_observer();
    let early = answer.findings.len();
    let ignored = answer.ignored.clone();
    let mut census = Census::new(start);
    let mut of_copies = Vec::new();
    let mut is_all_seen = start.log.is_some_and(|log| !log.obstacles.hide_something());
    // The finding on a directory that no node has used covers its entries.
    let is_used = |(number, disk): &(usize, &Disk<'_>)| {
        let facts = start.node.directories.get(*number);
        disk.is_brokers()
            || disk.has_partitions()
            || !facts.is_some_and(|one| matches!(one.state, State::Foreign { .. }))
    };
    for (number, disk) in start
        .listed()
        .filter(|(at, _)| start.loads(*at))
        .filter(is_used)
    {
        let mut tell = |finding| answer.add(markers::if_loaded(start, number, finding));
        directories::checkpoints(start, number, disk)
            .into_iter()
            .for_each(&mut tell);
        for (name, parsed) in disk.directories() {
            let findings = match parsed {
                Some(parsed) => {
                    let place = (number, disk);
                    partition(start, &mut census, reader, &ignored, place, (name, parsed))
                }
                None => directories::foreign_name(start, (number, disk), name)
                    .into_iter()
                    .collect(),
            };
            let has_it = |(_, disk): &(usize, &Disk<'_>)| disk.folder.has(name);
            if parsed.is_some() && start.listed().filter(has_it).count() > 1 {
                let loaded = |finding| markers::if_loaded(start, number, finding);
                of_copies.extend(findings.into_iter().map(loaded));
            } else {
                findings.into_iter().for_each(&mut tell);
            }
        }
    }
    answer.extend(replicas::without_moved(of_copies));
    for (number, disk) in start
        .listed()
        .filter(|(at, _)| *at == 0 || start.loads(*at))
    {
        let obstacles = disk.folder.obstacles.take();
        is_all_seen &= !obstacles.hide_something();
        let path = start.path(number);
        answer.extend(directories::obstacles(start, number, path, &obstacles));
        answer.extend(directories::room(start, number, disk));
    }
    let is_absent = |one: &node::DirectoryFacts| matches!(one.state, State::Absent);
    let mut unlisted = start.disks.iter().zip(&start.node.directories);
    is_all_seen &= unlisted.all(|(disk, facts)| disk.is_some() || is_absent(facts));
    if is_all_seen && start.is_broker && !start.is_running {
        census.missing(start, &mut |finding| answer.add(finding));
    }
    answer.extend(cleaner::judge(start));
    if may_wait {
        // A broker loads its partitions only once a controller has answered.
        let later = answer.findings.iter_mut().skip(early);
        later.for_each(|entry| entry.kafka_logs = None);
    }
    // Kafka reads these files first, but their remedies need the partitions.
    let later = core::mem::take(&mut answer.findings);
    answer.extend(markers::judge(start, &census.assigned));
    answer.findings.extend(later);
}

fn running(start: &Start<'_>) -> Option<Finding> {
    let (number, holder) = start
        .listed()
        .find_map(|(at, disk)| Some((at, disk.holder.as_ref()?)))?;
    let path = start.path(number);
    let text = format!("{} is locked by {holder}: the node is running", Shown(path));
    let finding = Note.of(Code::NodeRunning, text).file(path);
    Some(finding.remedy("Stop it before any remedy, and run doctor again."))
}

/// Judges the metadata log, and the files that stand in for it before the first start.
fn metadata(start: &Start<'_>, reader: &mut SegmentReader<'_>, answer: &mut Examination) {
    let (Some(Some(disk)), Some(facts)) = (start.disks.first(), start.node.directories.first())
    else {
        return;
    };
    let file = node::bootstrap_file(&disk.folder, BOOTSTRAP_CHECKPOINT, reader.output);
    answer.extend(file.and_then(|file| raft::bootstrap_file(start, &file)));
    let path = join(&facts.path, METADATA_PARTITION);
    let has_entry = disk.folder.kind(METADATA_PARTITION).is_some();
    match start.log {
        Some(log) => answer.extend(raft::judge(start, log)),
        None if has_entry || disk.folder.dangles(METADATA_PARTITION) => {
            let is_seen = !disk.folder.obstacles.borrow().hide_something();
            return answer.extend(is_seen.then(|| raft::no_directory(&path, !has_entry)));
        }
        None => {}
    }
    let has_records = start
        .log
        .is_some_and(|log| log.records.end > 0 || log.start() > 0);
    if facts.bootstrap.log != Ok(MetadataLog::Written) && !start.is_observer() {
        let missing = bootstrap::missing_file(facts).filter(|_| !disk.is_brokers());
        answer.extend(missing.map(|finding| without_voters(start, facts, finding)));
        answer.extend(placement::judge(start.node));
    }
    let Some(mut finding) = partitions::judge(start.node, None) else {
        let has_partitions = start.listed().any(|(_, disk)| disk.has_partitions());
        let is_lost = !has_records && start.voters.is_empty() && has_partitions;
        if is_lost && !start.is_observer() && facts.properties().is_some() {
            let text = format!(
                "{} has no records and no voters. Whether the node starts depends on other \
                 controllers",
                Shown(&path)
            );
            answer.add(Unknown.of(Code::MetadataLogMissing, text).file(&path));
        }
        return;
    };
    finding.consequence = match finding.code {
        Code::NewClusterBesidePartitions => Harm,
        Code::MetadataLogMissing if start.is_only_voter() => Harm,
        // A sole voter fails, and any other node fetches the log.
        Code::MetadataLogMissing if !start.is_observer() && start.voters.is_empty() => Unknown,
        _ => finding.consequence,
    };
    if let (Unknown, Some(remedy)) = (finding.consequence, &mut finding.remedy) {
        remedy.push_str(" If the node is only a broker, give --roles broker.");
    }
    answer.add(finding.file(&path));
}

/// A formatter creates the directory of the metadata log for the zero checkpoint. Without that file,
/// the node is no voter (`KRaftControlRecordStateMachine`), unless its configuration names some.
fn without_voters(
    start: &Start<'_>,
    facts: &node::DirectoryFacts,
    mut finding: Finding,
) -> Finding {
    let is_used = |(_, disk): (usize, &Disk<'_>)| disk.is_brokers() || disk.has_partitions();
    let is_new = facts.bootstrap.log == Ok(MetadataLog::Empty) && !start.listed().any(is_used);
    if !is_new || !start.voters.is_empty() {
        return finding;
    }
    finding.text.push_str(
        ". It stops or never serves, unless other controllers have a leader or its configuration \
         has controller.quorum.voters",
    );
    finding.fails()
}

fn partition<'s>(
    start: &Start<'s>,
    census: &mut Census<'s>,
    reader: &mut SegmentReader<'_>,
    ignored: &[Code],
    (number, disk): (usize, &Disk<'_>),
    (name, parsed): (&'s str, PartitionName<'s>),
) -> Vec<Finding> {
    let is_served = matches!(parsed.state, PartitionState::Live | PartitionState::Future);
    let entered = disk.folder.enter(name);
    let files = entered
        .as_ref()
        .map(PartitionFiles::observe)
        .unwrap_or_default();
    let place = Place {
        disk: number,
        name,
        replica: start
            .replica(parsed.topic, parsed.partition)
            .filter(|_| is_served),
        files: &files,
    };
    let checkpointed = census.checkpointed(start, number, (parsed.topic, parsed.partition));
    let (segments, obstacles) = match entered {
        Ok(folder) => {
            let is_read = parsed.state != PartitionState::Deleted;
            let mut segments = if is_read {
                reader.read(&folder, &files)
            } else {
                Vec::new()
            };
            if parsed.state == PartitionState::Live && !start.is_running {
                let from = gaps::cleaned_to(start, &place, checkpointed.unwrap_or_default());
                reader.look_for_holes(&folder, &mut segments, from);
            }
            (segments, folder.obstacles.take())
        }
        Err(error) => (Vec::new(), Obstacles::of(error, disk.folder.user())),
    };
    let mut findings = files::judge(start, &place);
    let path = join(start.path(number), name);
    findings.extend(directories::obstacles(start, number, &path, &obstacles));
    if obstacles.hide_something() {
        census.add_unread(number, name, parsed);
        return findings;
    }
    let has_bytes = segments.iter().any(|segment| segment.size > 0);
    let end = segments
        .last()
        .filter(|_| has_bytes)
        .map_or(0, |last| Segment::end(last).max(1));
    if parsed.state == PartitionState::Stray {
        findings.push(replicas::renamed(start, &place, parsed.topic, end));
    }
    let is_compared = is_served && !start.is_running;
    let standing = is_compared.then(|| census.add(start, &place, (name, parsed), end));
    let is_stray = matches!(&standing, Some(Some(one)) if one.code == Code::StrayPartition);
    findings.extend(standing.flatten());
    // The checkpoints of a name are those of the live log.
    let is_live = parsed.state == PartitionState::Live && !is_stray;
    let log = PartitionLog {
        start,
        place: &place,
        segments: &segments,
        checkpointed: checkpointed.filter(|_| is_live).unwrap_or_default(),
        is_clean: disk.is_clean,
    };
    // A broker loads the logs that it does not serve too, so they can stop it.
    let mut all = log.judge();
    all.retain(|finding| is_live || finding.consequence == Fails);
    findings.extend(worst(all, ignored));
    findings
}

/// Returns the first of the sorted findings of a log, which stands for the others. If the user
/// accepts it, the first with each further code counts too.
fn worst(sorted: Vec<Finding>, ignored: &[Code]) -> Vec<Finding> {
    let mut chosen: Vec<Finding> = Vec::new();
    for finding in sorted {
        let is_accepted =
            |last: &Finding| last.consequence != Fails && ignored.contains(&last.code);
        if chosen
            .last()
            .is_some_and(|last| !is_accepted(last) || finding.consequence == Note)
        {
            break;
        }
        if chosen.iter().all(|other| other.code != finding.code) {
            chosen.push(finding);
        }
    }
    chosen
}
