//! The metadata log (`KafkaRaftLog`, `FileQuorumStateStore`, `MetadataLoader`).

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::files::{self, Place};
use super::{SPLIT_FAILS, Start, about, in_metadata_log};
use crate::Code;
use crate::filesystem::{ErrorKind, join};
use crate::layout::{BOOTSTRAP_CHECKPOINT, METADATA_PARTITION, QUORUM_STATE};
use crate::log::verdict::State;
use crate::node::{RaftLog, Refusal, Replayed, segment_file};
use crate::rules::Consequence::{Fails, Harm, Note, Unknown};
use crate::rules::{Finding, bootstrap, peers, shell};

pub(crate) fn judge(start: &Start<'_>, log: &RaftLog) -> Vec<Finding> {
    let place = Place {
        disk: 0,
        name: METADATA_PARTITION,
        replica: None,
        files: &log.files,
    };
    let mut findings = files::judge(start, &place);
    findings.extend(quorum_state(start, log));
    findings.extend(super::voters::judge(start, log));
    findings.extend(
        log.wrong_transactions
            .iter()
            .map(|base| transactions(start, log, *base)),
    );
    if let Some(finding) = super::directories::obstacles(start, 0, &log.path, &log.obstacles) {
        findings.push(finding);
    }
    if log.obstacles.hide_something() {
        return findings;
    }
    if let Err(cause) = log.records.replay.image() {
        findings.push(Unknown.of(Code::StateTooLarge, cause.to_string()));
    } else if let Some((path, why)) = &log.records.not_known {
        let text = format!("was not read: {why}");
        findings.push(about(Unknown, Code::FilesNotRead, path, &text));
    } else {
        let first = misfit(start, log).or_else(|| snapshot(start, log));
        let first = first.or_else(|| open_gap(start, log).or_else(|| hidden_end(start, log)));
        let first = first.or_else(|| replay(start, log));
        findings.extend(first.or_else(|| cut(start, log)));
    }
    findings
}

fn transactions(start: &Start<'_>, log: &RaftLog, base: i64) -> Finding {
    let name = segment_file(base, "txnindex");
    let text = "is damaged, so the node stops";
    about(Fails, Code::WrongIndex, &join(&log.path, &name), text)
        .logs("Unexpected aborted transaction version")
        .remedy("Move it away. A metadata log needs no such file.")
        .command(shell::move_aside(start.path(0), &in_metadata_log(&name)))
}

/// Judges an entry that has the name of the metadata log, but is no directory.
pub(crate) fn no_directory(path: &str, is_dangling: bool) -> Finding {
    let (fault, remedy) = if is_dangling {
        (
            "is a link that leads nowhere",
            "Mount the disk that it leads to.",
        )
    } else {
        ("is not a directory", "Bring the directory back.")
    };
    let text = format!("{fault}, so the node stops");
    about(Fails, Code::NotADirectory, path, &text).remedy(remedy)
}

fn quorum_state(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let (Refusal::Io(line) | Refusal::Crash(line)) = log.quorum_state.as_ref()?.as_ref().err()?;
    let path = join(&log.path, QUORUM_STATE);
    let finding = about(
        Fails,
        Code::QuorumState,
        &path,
        "is damaged, so the node stops",
    );
    let finding = finding.logs(line);
    if start.is_only_voter() || start.is_observer() {
        let command = shell::move_aside(start.path(0), &in_metadata_log(QUORUM_STATE));
        let remedy = "Move it away. It has the last election, in which no other voter relied on \
                      this node.";
        return Some(finding.remedy(remedy).command(command));
    }
    Some(finding.remedy(peers::forget_vote()))
}

/// Adds the remedy for a latest snapshot that is useless: an earlier state may lead to the same.
fn with_earlier_state(start: &Start<'_>, log: &RaftLog, finding: Finding) -> Finding {
    let mut snapshots = log.snapshots.iter().rev();
    let (Some((end, _, name)), before) = (snapshots.next(), snapshots.next()) else {
        return start.with_fresh_log(finding);
    };
    let (from, records) = (before.map_or(0, |(end, ..)| *end), &log.records);
    let has_gap = records.gaps.iter().any(|(_, after)| *after > from);
    if log.start() > from || has_gap || records.end < (*end).max(1) {
        return start.with_fresh_log(finding);
    }
    let command = shell::move_aside(start.path(0), &in_metadata_log(name));
    let remedy = "Move the latest snapshot away. The log still has all its records.";
    finding.remedy(remedy).command(command)
}

fn snapshot(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let (begin, latest) = (log.start(), log.latest_snapshot());
    if begin > latest.map_or(0, |(end, _)| end) {
        let text = format!(
            "begins at offset {begin}, and no snapshot has the records before it. The node stops"
        );
        let finding = about(Fails, Code::SnapshotMissing, &log.path, &text);
        return Some(start.with_fresh_log(finding.logs("Inconsistent snapshot state")));
    }
    let (file, path) = (log.snapshot.as_ref()?, join(&log.path, latest?.1));
    let (fault, line) = match &file.state {
        State::Damaged(found) if found.code == Code::Checksum => {
            (&*found.text, "Record is corrupt")
        }
        State::Damaged(found) => (&*found.text, ""),
        _ if file.is_refused => ("it is not a file", "Is a directory"),
        _ => return None,
    };
    let is_torn = matches!(&file.state, State::Damaged(found)
        if matches!(found.code, Code::TornBatch | Code::TrailingBytes | Code::NoBatchFollows));
    let is_empty = latest?.0 > 0 && !log.records.has_metadata_version();
    let (consequence, end) = if file.is_refused || is_torn || is_empty {
        (Fails, "The node stops, or never serves")
    } else {
        (Note, "Kafka loads it all the same")
    };
    let text = format!("is the latest snapshot, and is damaged: {fault}. {end}");
    let finding = about(consequence, Code::SnapshotDamaged, &path, &text).logs(line);
    Some(with_earlier_state(start, log, finding))
}

/// Judges a batch with a wrong offset or magic. No snapshot helps: Kafka reads every segment.
fn misfit(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let misfit = log.records.misfit.as_ref()?;
    let text = format!("cannot be loaded: {}. The node stops", misfit.text);
    let finding = about(Fails, Code::RecordConflict, &misfit.path, &text);
    let line = misfit.is_early.then_some(SPLIT_FAILS);
    Some(start.with_fresh_log(finding.logs(line.unwrap_or_default())))
}

/// Looks for an empty last segment within the records before it. Kafka takes its name for the end.
fn hidden_end(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let (end, (base, name)) = (log.records.hidden_to?, log.files.segments.last_key_value()?);
    let (consequence, effect) = match log.latest_snapshot() {
        _ if !start.is_only_voter() => (Note, "fetches the rest again"),
        Some((from, _)) if from > *base => (Harm, "drops the records after the snapshot"),
        _ => (Fails, "never serves"),
    };
    let text = format!(
        "has no records, but the log before it goes on to offset {end}. The node takes the name for \
         the end of the log, and {effect}"
    );
    let path = join(&log.path, name);
    let command = shell::move_aside(start.path(0), &in_metadata_log(name));
    let finding = about(consequence, Code::SegmentsOverlap, &path, &text);
    Some(
        finding
            .remedy("Move it away. Nothing is lost.")
            .command(command),
    )
}

/// Looks for a gap that no batch follows. `KRaftControlRecordStateMachine` reads it for ever.
fn open_gap(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let (end, from) = (
        log.records.end,
        log.latest_snapshot().map_or(0, |one| one.0),
    );
    let mut gaps = log.records.gaps.iter().rev();
    let (mut first, _) = *gaps.next().filter(|gap| gap.1 == end && end > from)?;
    for (earlier, after) in gaps {
        first = if *after == first { *earlier } else { first };
    }
    let name = log.files.segments.get(&end)?;
    let text = format!(
        "has no records, and the log before it ends at offset {first}. The node hangs, without an \
         error"
    );
    let finding = about(Fails, Code::MetadataLogGap, &join(&log.path, name), &text)
        .logs("Reading KRaft snapshot and log as part of the initialization");
    if !start.is_only_voter() && !start.is_observer() {
        return Some(start.with_fresh_log(finding));
    }
    let empty = log.files.segments.range(first.saturating_add(1)..);
    let moves = empty.map(|(_, name)| shell::move_aside(start.path(0), &in_metadata_log(name)));
    let remedy = "If segments before it were lost, bring them back. Otherwise move it away: the log \
                  then goes on from that offset.";
    let command = moves.collect::<Vec<_>>().join(" && ");
    Some(finding.remedy(remedy).command(command))
}

fn replay(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let from = log.latest_snapshot().map_or(0, |(end, _)| end);
    let gap = log.records.gaps.iter().find(|(_, after)| *after > from);
    let gap = gap.map(|(first, after)| {
        let (first, last) = (first.max(&from), after.saturating_sub(1));
        format!("lacks the records at offsets {first} to {last}")
    });
    if let Some((path, why)) = &log.records.rejected {
        let cause = gap.map_or_else(String::new, |gap| format!(". The log {gap}"));
        // A broker goes on with the metadata that it has.
        let (consequence, end, line) = if start.is_observer() {
            (
                Harm,
                "The broker's metadata stays wrong",
                "Encountered metadata loading fault",
            )
        } else {
            (Fails, "A controller stops", "Encountered fatal fault")
        };
        let text = format!("cannot be replayed: {why}{cause}. {end}");
        let finding = about(consequence, Code::RecordConflict, path, &text).logs(line);
        return Some(with_earlier_state(start, log, finding));
    }
    let text = format!("{}. The node goes on without them", gap?);
    Some(start.with_fresh_log(about(Harm, Code::MetadataLogGap, &log.path, &text)))
}

fn cut(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let (code, from) = (
        Code::MetadataLogCut,
        log.latest_snapshot().map_or(0, |one| one.0),
    );
    let fetched = "The node fetches them again from the leader, if another controller has them";
    // With its shorter log, this voter could help to elect one that lacks committed records.
    let after_others = |finding: Finding| {
        if start.is_only_voter() || start.is_observer() {
            finding
        } else {
            finding.remedy(peers::start_last())
        }
    };
    let Some(cut) = &log.records.cut else {
        let end = log.records.end.max(from);
        let reached = log
            .files
            .reached
            .filter(|reached| *reached > end && !start.is_running)?;
        let rest = if start.is_only_voter() {
            "The node goes on without them"
        } else {
            fetched
        };
        let text = format!(
            "has lost its records from offset {end} to {}. {rest}",
            reached.saturating_sub(1)
        );
        return Some(after_others(about(Note, code, &log.path, &text)));
    };
    let path = join(&log.path, log.files.segments.get(&cut.segment)?);
    let offset = cut.offset;
    let text = format!("is damaged at offset {offset}. Kafka drops all later records of the log");
    let (consequence, rest) = match cut.lost {
        _ if start.is_running && log.files.segments.keys().last() == Some(&cut.segment) => None?,
        0 => (
            Note,
            "Of those that can be read, none has a lasting change".into(),
        ),
        _ if !start.is_only_voter() => (Note, fetched.into()),
        lost => (
            Harm,
            format!("The only voter loses {lost} changes of topics, settings or users"),
        ),
    };
    let finding = about(consequence, code, &path, &format!("{text}. {rest}"))
        .logs("Corruption found in segment");
    let mut later = log
        .files
        .segments
        .keys()
        .filter(|base| **base > cut.segment);
    if let Some(kept) = later.next().filter(|next| **next <= from) {
        let earlier = log
            .files
            .segments
            .range(..kept)
            .map(|(base, _)| segment_file(*base, "log"));
        let moves = earlier.map(|name| shell::move_aside(start.path(0), &in_metadata_log(&name)));
        let remedy = "Move the segments up to this one away. The latest snapshot has their \
                      records, so nothing is lost.";
        return Some(
            finding
                .remedy(remedy)
                .command(moves.collect::<Vec<_>>().join(" && ")),
        );
    }
    if cut.lost == 0 {
        return Some(finding);
    }
    if consequence == Note {
        return Some(after_others(finding));
    }
    let remedy = "Copy the log before the start, since Kafka removes the rest. krabka-format dump \
                  shows the records, so that you can repeat the changes.";
    let command = shell::copy_aside(start.path(0), METADATA_PARTITION);
    Some(finding.remedy(remedy).command(command))
}

/// Judges `bootstrap.checkpoint`, which Kafka reads at every start, whatever the roles are.
pub(crate) fn bootstrap_file(start: &Start<'_>, file: &Replayed) -> Option<Finding> {
    let path = join(start.path(0), BOOTSTRAP_CHECKPOINT);
    let is_needed = !start.is_observer()
        && !start.log.is_some_and(|log| {
            log.records.end > 0 && log.records.has_metadata_version() || log.start() > 0
        });
    let (consequence, text) = match (&file.state, file.is_refused) {
        (State::NotRead(why), _) => (Unknown, format!("was not read: {why}")),
        (_, true) => (Fails, "is damaged, so the node stops".into()),
        (State::Damaged(_), _) if is_needed => (
            Harm,
            "is damaged, so the cluster may begin with wrong users or features".into(),
        ),
        (State::Damaged(_), _) => (Note, "is damaged, but Kafka can read it".into()),
        _ => return None,
    };
    let is_directory =
        matches!(&file.state, State::Unreadable(fault) if fault.kind == ErrorKind::IsADirectory);
    let finding = about(consequence, Code::BootstrapRecords, &path, &text).logs(if is_directory {
        "Is a directory"
    } else {
        ""
    });
    Some(match consequence {
        Unknown => finding,
        _ if is_needed => finding.remedy(bootstrap::REPLACE),
        _ => finding
            .remedy("Move it away. Only the first leader of a new cluster needs its records.")
            .command(shell::move_aside(start.path(0), BOOTSTRAP_CHECKPOINT)),
    })
}
