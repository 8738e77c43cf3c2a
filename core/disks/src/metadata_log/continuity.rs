//! Detects gaps and overlaps between consecutive parts of a log. `dump --verify`, `doctor` and
//! `quorum` share these definitions.

use core::cmp::Ordering;
use core::ops::Range;

/// The relation between two consecutive offset ranges.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Continuity {
    Contiguous,
    /// These offsets are missing between the ranges.
    Gap(Range<i64>),
    /// The second range starts before the first one ends.
    Overlap,
}

impl Continuity {
    /// Compares the exclusive `end` of one range with the `begin` of the next.
    pub(crate) fn between(end: i64, begin: i64) -> Self {
        match begin.cmp(&end) {
            Ordering::Equal => Self::Contiguous,
            Ordering::Greater => Self::Gap(end..begin),
            Ordering::Less => Self::Overlap,
        }
    }
}

/// Returns whether a metadata log begins after the end of its latest snapshot, so that no file has
/// the records between them (`KafkaRaftLog.recoverSnapshots`).
pub(crate) fn lacks_beginning(start: i64, snapshot_end: i64) -> bool {
    matches!(Continuity::between(snapshot_end, start), Continuity::Gap(_))
}
