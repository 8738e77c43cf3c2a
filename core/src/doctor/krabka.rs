//! A node of krabka. Only the rules apply that its source shows: those of `info`, that of
//! `quorum-state`, and that a damaged batch cannot be served.

use alloc::format;
use alloc::string::ToString as _;

use super::Examination;
use crate::Code;
use crate::filesystem::{EntryKind, join};
use crate::ids::NodeId;
use crate::layout::{LOST_AND_FOUND, METADATA_PARTITION, QUORUM_STATE};
use crate::log::verdict;
use crate::log_directories::State;
use crate::node::{
    DirectoryFacts, Disk, MetadataLog, PartitionFiles, QuorumState, RaftLog, SegmentReader,
};
use crate::partition_name::{PartitionName, PartitionState};
use crate::rules::Consequence::{Fails, Harm, Note, Unknown};
use crate::rules::start::Start;
use crate::rules::{Finding, agreement, bootstrap, identity, partitions, placement};
use crate::shown::Shown;

pub(super) fn examine(start: &Start<'_>, reader: &mut SegmentReader<'_>, answer: &mut Examination) {
    let node = start.node;
    let directories = node.directories.iter().enumerate();
    answer.extend(directories.filter_map(|(number, facts)| state(number, facts)));
    match start.node_id.map(NodeId::new) {
        Some(Ok(id)) => {
            let errors = identity::errors(
                node.broker,
                node.formatted().collect(),
                start.cluster_id,
                id,
            );
            answer.extend(errors.iter().map(identity::refusal));
        }
        _ => answer.extend(identity::ensemble(node).into_iter().map(Finding::fails)),
    }
    answer.extend(placement::judge(node).map(|one| match one.code {
        Code::MetadataLogElsewhere => one.fails(),
        _ => one,
    }));
    answer.extend(partitions::judge(node, None));
    if let Some(facts) = node
        .directories
        .first()
        .filter(|one| one.properties().is_some())
    {
        let has_run = facts.bootstrap.log == Ok(MetadataLog::Written);
        let findings = bootstrap::judge(facts)
            .into_iter()
            .chain(agreement::judge(facts));
        for mut finding in findings {
            match (finding.code, finding.consequence) {
                (Code::VotersRecordMissing, _) if start.is_controller == Some(true) => {
                    finding = finding.fails();
                }
                (Code::VotersRecordMissing, _) if start.is_controller.is_none() && !has_run => {
                    finding.consequence = Unknown;
                }
                // Whether krabka stops on such a file is not known.
                (Code::BootstrapRecords, Harm) => finding.consequence = Unknown,
                _ => {}
            }
            answer.add(finding);
        }
    }
    answer.extend(quorum_state(start));
    answer.extend(start.log.and_then(metadata_log));
    for (_, disk) in start.listed() {
        segments(disk, reader, answer);
    }
}

/// Judges a directory that is not formatted. krabka adopts an added data directory.
fn state(number: usize, facts: &DirectoryFacts) -> Option<Finding> {
    let mut finding = identity::state(facts)?.file(&facts.path);
    let is_new = match &facts.state {
        State::Absent | State::Empty => true,
        State::Foreign { entries, .. } => entries.iter().all(|one| one.name == LOST_AND_FOUND),
        _ => false,
    };
    if is_new && number > 0 {
        let text = format!("{} is not formatted: krabka adopts it", Shown(&facts.path));
        finding = Note.of(Code::NotFormatted, text).file(&facts.path);
    } else if finding.consequence == Harm && (number == 0 || finding.code == Code::MetaProperties) {
        finding = finding.fails();
    } else if finding.consequence == Harm {
        finding.consequence = Unknown;
    }
    Some(finding)
}

/// Judges `quorum-state`. A controller refuses a file that it cannot parse, also an empty one, since
/// the file has its vote (`load_quorum_state`). A node that is only a broker does not open it.
fn quorum_state(start: &Start<'_>) -> Option<Finding> {
    let disk = start.disks.first()?.as_ref()?;
    let folder = disk.folder.enter(METADATA_PARTITION).ok()?;
    let suits = folder.parse(QUORUM_STATE, |bytes| Ok(QuorumState::suits_krabka(bytes)))?;
    let path = join(&folder.path, QUORUM_STATE);
    let text = format!("{} is damaged, so a controller stops", Shown(&path));
    let consequence = if start.is_observer() { Note } else { Fails };
    let finding = consequence.of(Code::QuorumState, text).file(&path);
    (suits != Ok(true)).then_some(finding)
}

fn metadata_log(log: &RaftLog) -> Option<Finding> {
    let records = &log.records;
    let is_damaged = |file: &crate::node::Replayed| !matches!(file.state, verdict::State::Sound(_));
    let from = log.latest_snapshot().map_or(0, |(end, _)| end);
    let last = log.files.segments.keys().last();
    let fault = if log.obstacles.hide_something() || records.not_known.is_some() {
        "could not be read to its end".into()
    } else if let Err(cause) = records.replay.image() {
        cause.to_string()
    } else if log.snapshot.as_ref().is_some_and(is_damaged) {
        "has a damaged latest snapshot".into()
    } else if log.start() > from || records.gaps.iter().any(|(_, after)| *after > from) {
        "lacks records".into()
    } else {
        // The last batch of a node that runs or was killed is torn.
        let cut = records.cut.as_ref();
        let cut = cut.filter(|cut| cut.lost > 0 || Some(&cut.segment) != last)?;
        format!("is damaged at offset {}", cut.offset)
    };
    let text = format!(
        "{} {fault}. What krabka does then is not known",
        Shown(&log.path)
    );
    let finding = Unknown.of(Code::DamagedFiles, text).file(&log.path);
    Some(finding.remedy("krabka-format dump --verify names the files."))
}

fn segments(disk: &Disk<'_>, reader: &mut SegmentReader<'_>, answer: &mut Examination) {
    let is_live = |name: &&str| {
        PartitionName::parse(name).is_some_and(|one| one.state == PartitionState::Live)
    };
    let names = disk.folder.names(EntryKind::Directory);
    for name in names
        .filter(is_live)
        .filter(|name| *name != METADATA_PARTITION)
    {
        let unread = |error: &crate::filesystem::FsError| {
            Unknown
                .of(error.fault.code(), error.to_string())
                .file(&error.path)
        };
        let folder = match disk.folder.enter(name) {
            Ok(folder) => folder,
            Err(error) => {
                answer.add(unread(&error));
                continue;
            }
        };
        for segment in reader.read(&folder, &PartitionFiles::observe(&folder)) {
            if let Some((offset, fault)) = &segment.batches.damage {
                let path = join(&folder.path, &segment.name);
                let text = format!("{} is damaged at offset {offset}: {fault}", Shown(&path));
                answer.add(Harm.of(Code::DamagedBatch, text).file(&path));
            }
        }
        let obstacles = folder.obstacles.take();
        answer.extend(obstacles.fault.as_ref().map(unread));
        answer.extend(obstacles.denied.map(|(path, _)| {
            let text = format!("{} cannot be read or written by this user", Shown(&path));
            Unknown.of(Code::NoAccess, text).file(&path)
        }));
    }
}
