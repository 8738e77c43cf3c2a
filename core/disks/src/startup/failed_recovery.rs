//! Predicts that Kafka erases records when the recovery of a log cannot write (KAFKA-21629).
//!
//! The recovery of each segment ends with a new producer snapshot. Kafka 4.0 to 4.4.0 mistakes an
//! `IOException` there for corruption, and truncates the segment to zero bytes
//! (`LogLoader.recoverLog`). It recovers the partitions after a kill, and the metadata log at every
//! start.

use core::ops::RangeInclusive;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::layout::{Layout, METADATA_PARTITION};
use krabka_format_formatter::internal::partition_name::PartitionName;

use super::segments::PartitionLog;
use super::{LogDir, Startup};
use crate::node::Segment;

/// The releases with the fault, each with its patch number.
const AFFECTED: RangeInclusive<((u16, u16), u16)> = ((4, 0), 0)..=((4, 4), 0);

/// Returns whether the node may run one of these releases at its next start.
fn may_have_the_fault(startup: &Startup<'_>) -> bool {
    let is_affected = startup.kafka.is_none_or(|kafka| {
        let version = (kafka.release.numbers(), kafka.patch.unwrap_or(0));
        AFFECTED.contains(&version)
    });
    is_affected && startup.node.broker == Layout::Kafka && !startup.is_running
}

/// Counts the segments of a partition that a failed write would empty.
pub(super) fn segments_at_risk(log: &PartitionLog<'_>) -> u64 {
    if log.is_clean || !may_have_the_fault(log.startup) {
        return 0;
    }
    let is_at_risk = |(segment, next): &(&Segment, Option<&Segment>)| {
        log.is_recovered(segment, *next) && segment.size > 0
    };
    let count = log.segments_with_next().filter(is_at_risk).count();
    u64::try_from(count).unwrap_or(u64::MAX)
}

/// Returns whether a failed write would empty the metadata log in this directory.
pub(super) fn is_metadata_at_risk(startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
    let has_segments = startup
        .log
        .is_some_and(|log| !log.files.segments.is_empty());
    log_dir.number == 0 && has_segments && may_have_the_fault(startup)
}

/// Adds the loss to the problem of a disk that has no room for the snapshots.
pub(super) fn without_room(mut problem: Diagnostic) -> Diagnostic {
    problem.append(
        ". A start can also erase records: Kafka 4.0 to 4.4.0 empties each segment that it cannot \
         recover for lack of room (KAFKA-21629)",
    );
    problem
}

/// Adds the loss to the problem of a path without write permission, if that path is the directory
/// of a log that Kafka recovers.
pub(super) fn without_access(
    startup: &Startup<'_>,
    disk: usize,
    path: &str,
    mut problem: Diagnostic,
) -> Diagnostic {
    let is_recovered = |(log_dir, name): (LogDir<'_>, &str)| {
        if name == METADATA_PARTITION {
            return is_metadata_at_risk(startup, log_dir);
        }
        log_dir.disk.listing.kind(name) == Some(EntryKind::Directory)
            && PartitionName::parse_as_kafka(name).is_some()
            && startup.recovers(log_dir)
            && may_have_the_fault(startup)
    };
    let target = startup.target_at(path);
    let entry = target.as_ref().map(|target| target.entry.as_str());
    if startup.disk(disk).zip(entry).is_some_and(is_recovered) {
        problem.append(
            ". A start can erase records: if that user can write the segments, Kafka 4.0 to 4.4.0 \
             empties those that it recovers (KAFKA-21629)",
        );
    }
    problem
}
