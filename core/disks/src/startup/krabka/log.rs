//! The rules for any log that krabka opens: a partition, or the metadata log.
//!
//! At every start, krabka reads the last segment in full, and cuts it at the first invalid batch. It
//! trusts the other segments.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::Unknown;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Target, declare_rules};
use krabka_format_formatter::internal::layout::{LEADER_EPOCHS, LOG_START_OFFSETS};
use krabka_format_formatter::internal::records::kafka::log::LogDamage;

use crate::node::{Parsed, PartitionFacts, Segment, is_padding, segment_file};
use crate::remedy::krabka as remedy;
use crate::startup::directories::access_denied;
use crate::startup::transactions::abort_unlisted;

declare_rules! {
    fn epochs_refused() {
        code: EpochCheckpoint,
        doctor: Fails,
        message: "is damaged, so the node stops",
    }

    fn log_start_refused() {
        code: OffsetCheckpoint,
        doctor: Fails,
        message: "is damaged, so the node stops",
    }

    fn txn_index_refused() {
        code: WrongIndex,
        doctor: Fails,
        message: "is damaged, so the node stops",
    }

    fn offset_refused(offset: i64) {
        code: DamagedBatch,
        doctor: Fails,
        message: "has a batch whose offset is out of range, at offset {offset}. The node stops",
    }

    fn no_segment() {
        code: RecordsMissing,
        doctor: ByState,
        message: "has no segment. krabka starts it again at offset 0",
    }

    fn cut(offset: i64, fault: Detail<'_>) {
        code: CutAtStart,
        doctor: ByState,
        message: "is damaged at offset {offset}: {fault}. krabka cuts the log there",
    }

    fn batch_damaged(offset: i64, fault: Detail<'_>) {
        code: DamagedBatch,
        doctor: ByState,
        message: "is damaged at offset {offset}: {fault}",
    }

    fn torn(offset: i64) {
        code: TornBatch,
        doctor: ByState,
        message: "ends inside a batch at offset {offset}. krabka cuts the log there, and nothing \
                  shows whether later records were acknowledged",
        meaning: "The last batch is truncated, or the file ends with too few bytes to form a \
                  batch.",
        advice: "After a crash, the node removes this batch from its last segment. After a clean \
                 shutdown, the node keeps it and loses later writes. Run `dump --verify` on the \
                 whole log directory, and see `torn-after-clean-shutdown`.",
        also_explains: [TrailingBytes],
    }

    fn short(end: i64, reached: i64) {
        code: PartitionShort,
        doctor: ByState,
        message: "ends at offset {end}, although it reached offset {reached}",
    }

    fn records_missing(from: i64, to: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "lacks the offsets from {from} up to {to}",
    }

    fn segment_missing(base: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "has an index at offset {base}, but not its segment",
    }

    fn index_differs(suffix: &str) {
        code: WrongIndex,
        doctor: ByState,
        message: "does not match its .{suffix} file, which krabka does not rebuild. Reads may skip \
                  records",
    }
}

/// Records that a log lacks, or will lack after the start.
pub(super) struct Loss {
    pub(super) path: String,
    pub(super) problem: Diagnostic,
    /// False if the records may never have been acknowledged, or may have been deleted on purpose.
    pub(super) is_certain: bool,
}

/// Reports the files on which the node stops or serves aborted records, and those that could not be read.
pub(super) fn check_files(directory: &Target, facts: &PartitionFacts) -> Vec<Diagnostic> {
    let stops =
        |name: &str, problem: Diagnostic| problem.at_path(&directory.clone().child(name).path());
    let mut findings = Vec::new();
    if facts.files.krabka.last_epoch == Parsed::Refused {
        findings.push(stops(LEADER_EPOCHS, epochs_refused()).with(remedy::move_aside()));
    }
    // Without one of the other files, the node would serve deleted or aborted records.
    if facts.files.krabka.log_start == Parsed::Refused {
        findings.push(stops(LOG_START_OFFSETS, log_start_refused()));
    }
    let log_start = facts.files.krabka.log_start.value().unwrap_or(0);
    for segment in &facts.segments {
        let name = segment_file(segment.base, "txnindex");
        let unlisted = segment.unlisted_abort.as_ref();
        if segment.stops_krabka {
            findings.push(stops(&name, txn_index_refused()));
        } else if let Some(offsets) = unlisted.filter(|offsets| *offsets.end() >= log_start) {
            // krabka never rebuilds this index.
            let problem = abort_unlisted(*offsets.start(), *offsets.end());
            findings.push(problem.at_path(&directory.clone().child(&name).path()));
        }
    }
    // The checksum does not cover a batch's offset, which must fit the segment's index.
    if let Some(last) = facts.segments.last()
        && let Some((offset, LogDamage::Offset { found, .. })) = last.batches.damage
        && found.saturating_sub(last.base) > u32::MAX.into()
    {
        findings.push(stops(&last.name, offset_refused(offset)));
    }
    let problems = &facts.access_problems;
    findings.extend(problems.fault.iter().map(Diagnostic::unread));
    findings.extend(
        (problems.denied.iter()).map(|path| access_denied().at_path(path).with_effect(Unknown)),
    );
    findings
}

/// Returns the offset at which the log ends once krabka has opened it.
pub(super) fn end_after_start(facts: &PartitionFacts) -> i64 {
    let last = facts.segments.last();
    last.map_or(0, |last| match last.batches.damage {
        Some((offset, _)) => offset,
        None => last.end(),
    })
}

/// Lists the losses of a log. `has_gaps` is true if compaction or a snapshot may have removed records.
pub(super) fn find_losses(directory: &Target, facts: &PartitionFacts, has_gaps: bool) -> Vec<Loss> {
    let mut losses = Vec::new();
    for (index, segment) in facts.segments.iter().enumerate() {
        let next = facts.segments.get(index.saturating_add(1));
        let loss = check_segment(segment, next, has_gaps);
        losses.extend(loss.map(|(problem, is_certain)| Loss {
            path: directory.clone().child(&segment.name).path(),
            problem,
            is_certain,
        }));
    }
    let has_certain_loss = losses.iter().any(|loss| loss.is_certain);
    if let Some((problem, is_certain)) = check_extent(facts).filter(|_| !has_certain_loss) {
        // A certain loss settles the doubt about a torn batch.
        losses.retain(|_| !is_certain);
        let path = directory.path();
        losses.push(Loss {
            path,
            problem,
            is_certain,
        });
    }
    losses
}

fn check_segment(
    segment: &Segment,
    next: Option<&Segment>,
    has_gaps: bool,
) -> Option<(Diagnostic, bool)> {
    let batches = &segment.batches;
    let end = segment.end();
    if let Some((offset, fault)) = &batches.damage {
        let problem = if next.is_some() { batch_damaged } else { cut };
        return Some((problem(*offset, fault), true));
    }
    match (&batches.tail_damage, next) {
        (Some(LogDamage::Length(0) | LogDamage::Trailing(_)), _)
            if is_padding(segment.size, batches.tail_bytes) => {}
        (Some(fault), Some(_)) => return Some((batch_damaged(end, fault), true)),
        (Some(_), None) => return Some((torn(end), false)),
        (None, _) => {}
    }
    if let Some(next) = next.filter(|next| end < next.base && !has_gaps) {
        return Some((records_missing(end, next.base), true));
    }
    // The checksum does not cover a batch's offset.
    if let Some(from) = batches.last_gap_start.filter(|_| !has_gaps) {
        return Some((records_missing(from, end), false));
    }
    let wrong_index = segment.wrong_index.filter(|_| next.is_some())?;
    Some((index_differs(wrong_index), false))
}

/// Returns the highest offset that the log is known to have reached, from its other files.
pub(super) fn known_end(facts: &PartitionFacts) -> i64 {
    let files = &facts.files;
    // An entry that points among the remaining batches shows no loss, whatever its offset.
    let points_past_batches = |last: &&Segment| {
        last.last_indexed_position >= Some(last.size.saturating_sub(last.batches.tail_bytes))
    };
    let last = facts.segments.last().filter(points_past_batches);
    let last_indexed = last.and_then(|last| last.last_indexed);
    let ends = [
        files.producer_snapshot_offset,
        files.krabka.high_watermark.value(),
        files.krabka.last_epoch.value().map(|last| last.offset),
        files.krabka.log_start.value(),
        last_indexed.map(|offset| offset.saturating_add(1)),
    ];
    ends.into_iter().flatten().max().unwrap_or(0)
}

/// Compares the segments with the offsets that the other files mention.
fn check_extent(facts: &PartitionFacts) -> Option<(Diagnostic, bool)> {
    let end = end_after_start(facts);
    let reached = known_end(facts);
    if end < reached {
        return Some((short(end, reached), true));
    }
    let Some(first) = facts.segments.first() else {
        // krabka creates the first segment with the directory.
        return (!facts.access_problems.has_unread_files()).then(|| (no_segment(), true));
    };
    // An interrupted deletion of the oldest segment leaves such an index too.
    let log_start = facts.files.krabka.log_start.value().unwrap_or(0);
    let base = *facts
        .files
        .orphaned_indexes
        .range(log_start..)
        .next_back()?;
    Some((segment_missing(base), base > first.base))
}
