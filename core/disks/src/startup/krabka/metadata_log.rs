//! The rules for the metadata log of a krabka node. A node that is only a broker opens none.

use alloc::format;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Degraded, Fails, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DoctorEffect, Target, declare_rules,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, QUORUM_STATE};

use super::log;
use crate::metadata_log::verdict::State;
use crate::node::{HIGH_WATERMARK, LoadedLog, Parsed, PartitionFacts, QuorumState, Segment};
use crate::remedy::krabka as remedy;
use crate::remedy::metadata_log::verify;
use crate::startup::{LogDir, Startup};

declare_rules! {
    fn election_refused() {
        code: QuorumState,
        doctor: ByState,
        message: "is damaged or of another cluster, so a controller stops",
    }

    fn high_watermark_refused() {
        code: OffsetCheckpoint,
        doctor: ByState,
        message: "has an unknown version, so a controller stops",
    }

    fn snapshot_refused() {
        code: SnapshotDamaged,
        doctor: ByState,
        message: "is damaged, so a controller stops",
    }

    fn beginning_missing() {
        code: SnapshotMissing,
        doctor: ByState,
        message: "lacks records that no snapshot covers",
    }

    fn doubtful(fault: &str) {
        code: DamagedFiles,
        doctor: Unknown,
        message: "{fault}. The effect on krabka is not known",
    }

    fn log_missing() {
        code: MetadataLogMissing,
        doctor: ByState,
        message: "has no records, although the node has partitions. If it is the only voter, it \
                  starts a new cluster without their topics",
    }
}

/// The only voter has nowhere to fetch its records from. Any other node may be elected without them.
fn consequence_of_loss(startup: &Startup<'_>) -> DoctorEffect {
    if startup.is_only_voter() {
        Degraded
    } else {
        Unknown
    }
}

fn directory(startup: &Startup<'_>) -> Target {
    Target::new(startup.path(0), METADATA_PARTITION)
}

/// Reports a node that has partitions, but neither a log nor the snapshots of a broker.
pub(super) fn check_presence(startup: &Startup<'_>) -> Option<Diagnostic> {
    let has_metadata = |log: &LoadedLog| {
        log.has_had_records()
            || log.snapshot_end() > 0
            || log.files.krabka.has_observer
            // A controller would have left its vote, and one that was formatted as a voter its voters.
            || log.quorum_state.is_none() && !log.snapshots.is_empty() && startup.voters.is_empty()
            || log.access_problems.has_unread_files()
    };
    let is_misplaced = |it: LogDir<'_>| it.number > 0 && it.disk.has_metadata_log();
    let is_missing = startup.has_partitions()
        && !startup.is_observer()
        && !startup.log.is_some_and(has_metadata)
        && !startup.log_dirs().any(is_misplaced);
    is_missing.then(|| {
        let finding = log_missing()
            .at_path(&directory(startup).path())
            .with_effect(consequence_of_loss(startup));
        finding.with(remedy::bring_back_the_metadata_log())
    })
}

/// Checks the vote, the high watermark and the snapshot, and that the log could be replayed.
pub(super) fn check(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let Some(log) = startup.log else {
        return Vec::new();
    };
    let consequence = if startup.is_observer() { Note } else { Fails };
    let stops = |name: &str, problem: Diagnostic| {
        problem
            .at_path(&join(&log.path, name))
            .with_effect(consequence)
    };
    let mut findings = Vec::new();
    let vote = log.quorum_state.iter().flatten().next();
    let cluster_ids = vote
        .and_then(QuorumState::krabka_cluster_id)
        .zip(startup.cluster_id());
    let is_of_other_cluster =
        cluster_ids.is_some_and(|(id, own)| Uuid::parse(own).is_ok_and(|own| own != id));
    if log.files.krabka.rejects_quorum_state || is_of_other_cluster {
        let remedy = if is_of_other_cluster {
            remedy::keep_the_metadata_log()
        } else if startup.is_sole_voter_or_observer() {
            remedy::move_aside()
        } else {
            remedy::forget_vote()
        };
        findings.push(stops(QUORUM_STATE, election_refused()).with(remedy));
    }
    if log.files.krabka.high_watermark == Parsed::Refused {
        findings.push(stops(HIGH_WATERMARK, high_watermark_refused()).with(remedy::move_aside()));
    }
    if let Some(name) = &log.damaged_base_snapshot {
        findings.push(stops(name, snapshot_refused()).with(verify()));
    }
    let snapshot = log.snapshots.last().zip(log.snapshot.as_ref());
    match snapshot.map(|(file, replayed)| (file, &replayed.state)) {
        Some((file, State::Damaged(_))) => {
            findings.push(stops(&file.name, snapshot_refused()).with(verify()));
        }
        _ => findings.extend(check_completeness(startup, log)),
    }
    findings
}

fn check_completeness(startup: &Startup<'_>, log: &LoadedLog) -> Option<Diagnostic> {
    let records = &log.records;
    let has_unread = records.unread_file.is_some() || records.newer_file.is_some();
    let log_start = log.files.krabka.log_start.value().unwrap_or(0);
    let fault = if log.access_problems.has_unread_files() || has_unread {
        "could not be read to its end".into()
    } else if let Err(cause) = records.replay.image() {
        cause.to_string()
    } else if log.lacks_beginning()
        || log_start > log.snapshot_end()
        || log.gap_after(log.snapshot_end()).is_some()
    {
        let finding = beginning_missing()
            .at_path(&log.path)
            .with_effect(consequence_of_loss(startup));
        return Some(finding.with(remedy::keep_the_metadata_log()));
    } else {
        return None;
    };
    Some(doubtful(&fault).at_path(&log.path).with(verify()))
}

/// Reports a cut from the replay alone, for `quorum`, which does not read the segments again.
pub(super) fn check_replay(startup: &Startup<'_>) -> Option<Diagnostic> {
    let log = startup.log?;
    // A torn last batch is normal if the node is running or was killed.
    let last = log.files.segments.keys().last();
    let cut = log.records.truncation.as_ref();
    let cut = cut.filter(|cut| cut.lost_records > 0 || Some(&cut.segment_base) != last);
    let bad_header = log.records.bad_header.as_ref();
    let offset = (cut.map(|it| it.offset)).or(bad_header.map(|it| it.expected_offset))?;
    let fault = format!("is damaged at offset {offset}");
    Some(doubtful(&fault).at_path(&log.path).with(verify()))
}

/// Checks the segments of a controller's log, and the files that any log has.
pub(crate) fn check_segments(startup: &Startup<'_>, facts: &PartitionFacts) -> Vec<Diagnostic> {
    if startup.is_observer() {
        return Vec::new();
    }
    let directory = directory(startup);
    let mut findings = log::check_files(&directory, facts);
    // The snapshot replaces the records that it covers. A log that never had one has nothing to lose.
    let last_end = facts.segments.last().map_or(0, Segment::end);
    let snapshot_end = startup.log.map_or(0, LoadedLog::snapshot_end);
    if log::known_end(facts).max(last_end) <= snapshot_end {
        return findings;
    }
    for loss in log::find_losses(&directory, facts, false) {
        let consequence = if loss.is_certain {
            consequence_of_loss(startup)
        } else {
            Unknown
        };
        let finding = loss.problem.at_path(&loss.path).with_effect(consequence);
        findings.push(finding.with(remedy::keep_the_metadata_log()));
    }
    findings
}
