//! The names and the small files in the directory of a partition (`UnifiedLog`, `LogLoader`).

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::folder::Folder;
use super::small_files::{self, Refusal};
use crate::filesystem::EntryKind;
use crate::ids::Uuid;
use crate::layout::{LEADER_EPOCHS, PARTITION_METADATA};

/// The suffixes of the files whose names Kafka takes an offset from.
const NUMBERED: [&str; 7] = [
    "log",
    "index",
    "timeindex",
    "txnindex",
    "snapshot",
    "cleaned",
    "swap",
];

/// The suffixes of the files that Kafka opens for writing.
const WRITTEN: [&str; 4] = ["log", "index", "timeindex", "txnindex"];

/// The file in which Kafka prepares its leader epochs at each start.
pub(crate) const NEW_EPOCHS: &str = "leader-epoch-checkpoint.tmp";

/// The directory of a partition or of the metadata log.
#[derive(Debug, Default)]
pub(crate) struct PartitionFiles {
    pub(crate) topic_id: Option<Result<Uuid, Refusal>>,
    /// True if anything has the name of the file with the topic id.
    pub(crate) has_id_entry: bool,
    /// The offset at which the first leader epoch begins.
    pub(crate) first_epoch: Option<Result<Option<i64>, Refusal>>,
    /// The files whose names should begin with an offset, but do not.
    pub(crate) unparsed: Vec<String>,
    /// The directories that have the name of a file of a segment, with its offset and suffix.
    pub(crate) directories: Vec<(i64, &'static str)>,
    /// True if a directory has the name [`NEW_EPOCHS`].
    pub(crate) blocks_epochs: bool,
    /// The file of each segment, by its first offset.
    pub(crate) segments: BTreeMap<i64, String>,
    /// The offset of the latest snapshot of producers. The log has once been that long.
    pub(crate) reached: Option<i64>,
}

/// Returns the name that Kafka gives a file of a segment.
pub(crate) fn segment_file(base: i64, suffix: &str) -> String {
    format!("{base:020}.{suffix}")
}

impl PartitionFiles {
    pub(crate) fn observe(folder: &Folder<'_>) -> Self {
        let mut files = Self::default();
        let shows_access = folder.check_access(None, true);
        let (mut swaps, mut cleaned) = (Vec::new(), i64::MAX);
        for name in folder.names(EntryKind::File) {
            let suffix = name.rsplit_once('.').map_or("", |(_, suffix)| suffix);
            // These two are read below.
            if shows_access && ![LEADER_EPOCHS, PARTITION_METADATA].contains(&name) {
                let is_written = WRITTEN.contains(&suffix) || name == NEW_EPOCHS;
                folder.check_access(Some(name), is_written);
            }
            if !NUMBERED.contains(&suffix) {
                continue;
            }
            let Some(offset) = name.split('.').next().and_then(|one| one.parse().ok()) else {
                files.unparsed.push(name.into());
                continue;
            };
            match suffix {
                // If the name is spelled otherwise, Kafka creates the segment that it names.
                "log" => drop(files.segments.insert(offset, segment_file(offset, "log"))),
                "snapshot" => files.reached = files.reached.max(Some(offset)),
                "cleaned" => cleaned = cleaned.min(offset),
                "swap" if name == segment_file(offset, "log.swap") => swaps.push((offset, name)),
                _ => {}
            }
        }
        for name in folder.names(EntryKind::Directory) {
            let offset = name.split('.').next().and_then(|one| one.parse().ok());
            let each = offset
                .into_iter()
                .flat_map(|offset| NUMBERED.map(|suffix| (offset, suffix)));
            files
                .directories
                .extend(each.filter(|(offset, suffix)| segment_file(*offset, suffix) == name));
        }
        folder.doubt_links(|name| name.ends_with("index"));
        files.blocks_epochs = folder.kind(NEW_EPOCHS) == Some(EntryKind::Directory);
        // Kafka finishes a compaction if none of its files has the earlier suffix any more.
        let finished = swaps.into_iter().filter(|(offset, _)| *offset < cleaned);
        let finished = finished.map(|(offset, name)| (offset, name.into()));
        files.segments.extend(finished);
        files.has_id_entry = folder.has(PARTITION_METADATA);
        files.topic_id = folder.parse(PARTITION_METADATA, small_files::topic_id);
        files.first_epoch = folder.checkpoint(LEADER_EPOCHS, small_files::first_epoch);
        files
    }
}
