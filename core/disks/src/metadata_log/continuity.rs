//! Whether the records of a log follow each other. `dump --verify`, `doctor` and `quorum` all ask here.

use core::cmp::Ordering;
use core::ops::Range;

/// How records join those before them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Seam {
    Whole,
    /// These offsets are left out.
    Gap(Range<i64>),
    /// Some offsets come again.
    Overlap,
}

impl Seam {
    /// Compares the offset after the earlier records with that of the first later one.
    pub(crate) fn between(end: i64, begin: i64) -> Self {
        match begin.cmp(&end) {
            Ordering::Equal => Self::Whole,
            Ordering::Greater => Self::Gap(end..begin),
            Ordering::Less => Self::Overlap,
        }
    }
}

/// Returns whether a metadata log begins after the end of its latest snapshot, so that no file has the
/// records between them (`KafkaRaftLog.recoverSnapshots`).
pub(crate) fn lacks_beginning(start: i64, snapshot_end: i64) -> bool {
    matches!(Seam::between(snapshot_end, start), Seam::Gap(_))
}
