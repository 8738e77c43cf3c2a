//! The names and the small files in the directory of a partition (`UnifiedLog`, `LogLoader`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::ParserException;
use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{LEADER_EPOCHS, PARTITION_METADATA};

use super::folder::Folder;
use super::names::is_kafkas;
use super::small_files::{self, EpochStart};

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
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct PartitionFiles {
    pub(crate) topic_id: Option<Result<Uuid, ParserException>>,
    /// True if anything has the name of the file with the topic id.
    pub(crate) has_id_entry: bool,
    /// The offset at which the first leader epoch begins.
    pub(crate) first_epoch: Option<Result<Option<i64>, ParserException>>,
    /// The entries of that checkpoint. A leader notes its epoch before it has a record.
    pub(crate) epochs: Vec<EpochStart>,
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
    /// The offsets of the segments of which only an index is left.
    pub(crate) orphans: BTreeSet<i64>,
    /// The lowest offset of a segment that Kafka has begun to delete.
    pub(crate) retired: Option<i64>,
    /// True if a compaction or a deletion has left files with a further suffix.
    pub(crate) has_leftovers: bool,
    /// True if it has a directory, or a file with a name that Kafka does not write.
    pub(crate) has_strangers: bool,
    /// The offset from which on a compaction has not finished its files.
    unfinished: Option<i64>,
}

/// Returns the name that Kafka gives a file of a segment.
pub(crate) fn segment_file(base: i64, suffix: &str) -> String {
    format!("{base:020}.{suffix}")
}

impl PartitionFiles {
    pub(crate) fn observe(folder: &Folder<'_>) -> Self {
        let mut files = Self::default();
        let shows_access = folder.check_access(None, true);
        let mut swaps = Vec::new();
        for name in folder.names(EntryKind::File) {
            let suffix = name.rsplit_once('.').map_or("", |(_, suffix)| suffix);
            // These two are read below.
            if shows_access && ![LEADER_EPOCHS, PARTITION_METADATA].contains(&name) {
                let is_written = WRITTEN.contains(&suffix) || name == NEW_EPOCHS;
                folder.check_access(Some(name), is_written);
            }
            files.has_strangers |= !is_kafkas(name);
            files.has_leftovers |= ["cleaned", "swap", "deleted"].contains(&suffix);
            if !NUMBERED.contains(&suffix) {
                files.retired = files.retired.into_iter().chain(retired(folder, name)).min();
                continue;
            }
            let Some(offset) = name
                .split('.')
                .next()
                .and_then(|offset| offset.parse().ok())
            else {
                files.unparsed.push(name.into());
                continue;
            };
            match suffix {
                // If the name is spelled otherwise, Kafka creates the segment that it names.
                "log" => drop(files.segments.insert(offset, segment_file(offset, "log"))),
                "snapshot" => files.reached = files.reached.max(Some(offset)),
                "index" | "timeindex" => _ = files.orphans.insert(offset),
                "cleaned" => files.unfinished = files.unfinished.into_iter().chain([offset]).min(),
                "swap" if name == segment_file(offset, "log.swap") => swaps.push((offset, name)),
                _ => {}
            }
        }
        for name in folder.names(EntryKind::Directory) {
            files.has_strangers = true;
            let offset = name
                .split('.')
                .next()
                .and_then(|offset| offset.parse().ok());
            let each = offset
                .into_iter()
                .flat_map(|offset| NUMBERED.map(|suffix| (offset, suffix)));
            files
                .directories
                .extend(each.filter(|(offset, suffix)| segment_file(*offset, suffix) == name));
        }
        folder.doubt_links(|name| name.ends_with("index"));
        files.blocks_epochs = folder.kind(NEW_EPOCHS) == Some(EntryKind::Directory);
        swaps.retain(|(offset, _)| files.is_finished(*offset));
        let swaps = swaps
            .into_iter()
            .map(|(offset, name)| (offset, name.into()));
        files.segments.extend(swaps);
        files
            .orphans
            .retain(|base| !files.segments.contains_key(base));
        files.has_id_entry = folder.has(PARTITION_METADATA);
        files.topic_id = folder.parse(PARTITION_METADATA, small_files::topic_id);
        let epochs = folder.checkpoint(LEADER_EPOCHS, small_files::epochs);
        if let Some(read) = epochs {
            files.first_epoch = Some(read.map(|all| {
                files.epochs = all;
                files.epochs.first().map(|first| first.offset)
            }));
        }
        files
    }

    /// Returns the topic id, if the file has one.
    pub(crate) fn stored_topic_id(&self) -> Option<Uuid> {
        self.topic_id?.ok()
    }

    /// Returns false if the checkpoint covers this offset, and lacks the epoch. Kafka syncs a new epoch
    /// before it writes a batch of it.
    pub(crate) fn knows_epoch(&self, epoch: i32, offset: i64) -> bool {
        self.epochs
            .first()
            .is_none_or(|first| offset < first.offset)
            || self
                .epochs
                .binary_search_by_key(&epoch, |it| it.epoch)
                .is_ok()
    }

    /// Kafka finishes a compaction if none of its files has the earlier suffix any more.
    fn is_finished(&self, base: i64) -> bool {
        self.unfinished.is_none_or(|unfinished| base < unfinished)
    }

    /// Returns the name of the file that Kafka renames to an index of a segment, if there is one.
    pub(super) fn swapped(&self, folder: &Folder<'_>, base: i64, suffix: &str) -> Option<String> {
        let name = format!("{base:020}.{suffix}.swap");
        (self.is_finished(base) && folder.kind(&name).is_some()).then_some(name)
    }
}

/// Returns the offset of a segment that Kafka has renamed in order to delete it. If an index has
/// both names, compaction has put another segment in its place.
fn retired(folder: &Folder<'_>, name: &str) -> Option<i64> {
    let base = name.strip_suffix(".log.deleted")?.parse().ok()?;
    let has = |suffix| folder.has(&segment_file(base, suffix));
    (!has("timeindex") || !has("timeindex.deleted")).then_some(base)
}
