//! Compares two directories of one log. The current copy beats a fuller, older one, because the
//! older copy's extra records may have been deleted.

use core::cmp::Ordering;

use crate::node::search::{FoundDirectory, NotRead, ReferenceLog, Search};

/// Orders two copies by their latest leader epoch, and then by their log start offset. Both only
/// grow. A copy without `leader-epoch-checkpoint` has no known age, and compares as equal.
pub(in crate::startup) fn compare_recency(
    copy: &FoundDirectory,
    other: &FoundDirectory,
) -> Ordering {
    if copy.highest_epoch.is_none() || other.highest_epoch.is_none() {
        return Ordering::Equal;
    }
    let by_epoch = copy.highest_epoch.cmp(&other.highest_epoch);
    by_epoch.then(copy.first_epoch_offset.cmp(&other.first_epoch_offset))
}

/// Returns whether `directory` has every record of `other`, apart from those that compaction has
/// removed from inside its segments.
pub(in crate::startup) fn has_all_records(
    search: &Search<'_>,
    directory: &FoundDirectory,
    other: &FoundDirectory,
) -> Result<bool, NotRead> {
    let kept = ReferenceLog {
        segments: &directory.segments_without(&|file| directory.linked_files.contains(file.name())),
        start_offset: 0,
        includes_batches_after_damage: false,
    };
    for file in other.segments().values() {
        let difference = search.compare(file, kept)?;
        if difference.has_uncovered_offsets || difference.has_conflicts {
            return Ok(false);
        }
    }
    Ok(true)
}
