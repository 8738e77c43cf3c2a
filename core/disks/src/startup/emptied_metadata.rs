//! Detects a metadata log whose last segment was truncated to zero bytes. Kafka starts from the
//! latest snapshot without an error, and forgets every later change.
//!
//! An empty last segment is normal after a roll or a fetched snapshot, so more evidence is needed.

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::Startup;
use crate::node::LoadedLog;

declare_rules! {
    fn emptied(evidence: &str, first: i64) {
        code: MetadataLogCut,
        doctor: ByState,
        message: "was truncated: its last segment has zero bytes, {evidence}. It has lost any \
                  records from offset {first} on",
    }
}

pub(super) fn problem(startup: &Startup<'_>, log: &LoadedLog) -> Option<Diagnostic> {
    log.last_segment.as_ref().filter(|last| last.size == 0)?;
    let mut bases = log.files.segments.keys().rev().copied();
    let last = bases.next()?;
    let end = log.records.end.max(log.snapshot_end());
    // A clean shutdown leaves a producer snapshot at the true end of the log.
    if log.files.producer_snapshot_offset == Some(end)
        && startup
            .disk(0)
            .is_some_and(|log_dir| log_dir.disk.was_shut_down_cleanly)
    {
        return None;
    }
    let evidence = if bases
        .next()
        .is_some_and(|previous| log.records.gaps.contains(&(previous..last)))
    {
        // Kafka only rolls a segment that has records.
        "and the segment before it has no records either"
    } else if log.has_index_of_empty_segment {
        "but its index has entries"
    } else if startup.is_only_voter() && log.snapshot_end() > log.records.end {
        // A sole voter fetches no snapshot, so its own log had these records.
        "but a snapshot was taken of its records"
    } else {
        return None;
    };
    Some(emptied(evidence, end))
}
