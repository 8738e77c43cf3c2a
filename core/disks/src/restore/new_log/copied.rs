//! What the restored log takes over from the surviving log.

use alloc::vec::Vec;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::log_directories::restoring::MAX_FILES;

use super::error::RestoreRefusal;
use crate::metadata_log::image::ClusterImage;
use crate::node::LoadedLog;

pub(crate) fn metadata_version(image: &ClusterImage) -> Result<MetadataVersion, RestoreRefusal> {
    let level = image.metadata.features.get(Feature::MetadataVersion.name());
    let version = level.and_then(|level| MetadataVersion::from_feature_level(*level));
    version.ok_or(RestoreRefusal::Version)
}

/// Returns the files that Kafka loads, each with the most bytes to copy: the latest snapshot, and the
/// segments with later records. Kafka builds the indexes and the epochs anew. Without
/// `quorum-state`, the new node has voted for nobody.
pub(crate) fn chosen_files(log: &LoadedLog) -> Result<Vec<(&str, u64)>, RestoreRefusal> {
    let (history, segments) = (log.history(), &log.files.segments);
    let mut chosen: Vec<(&str, u64)> = Vec::new();
    chosen.extend(log.snapshots.last().map(|file| (&*file.name, u64::MAX)));
    if history.end > history.snapshot {
        let first = segments.range(..=history.snapshot.offset).next_back();
        let first = first.map_or(0, |(base, _)| *base);
        let last = segments.keys().next_back();
        for (base, name) in segments.range(first..history.end.offset) {
            // A kill leaves a torn batch at the end.
            let whole = (Some(base) == last).then(|| log.records.whole_bytes());
            chosen.push((name, whole.unwrap_or(u64::MAX)));
        }
    }
    if chosen.len() > MAX_FILES {
        return Err(RestoreRefusal::TooManyFiles);
    }
    Ok(chosen)
}
