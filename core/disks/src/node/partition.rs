//! Classifies the files in a partition's directory by name, and parses its topic id and leader
//! epochs. It follows Kafka's `UnifiedLog` and `LogLoader`, but opens no segment.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::layout::{LEADER_EPOCHS, PARTITION_METADATA};

use super::folder::Folder;
use super::krabka_files::KrabkaFiles;
use super::names::is_kafka_file_name;
use super::small_files::{self, EpochStart};
use crate::diagnostics::ParserException;

/// The suffixes of the files whose names Kafka parses for an offset.
const OFFSET_SUFFIXES: [&str; 7] = [
    "log",
    "index",
    "timeindex",
    "txnindex",
    "snapshot",
    "cleaned",
    "swap",
];

/// The suffixes of the files that Kafka opens for writing.
const WRITABLE_SUFFIXES: [&str; 4] = ["log", "index", "timeindex", "txnindex"];

/// The temporary file through which Kafka rewrites its leader epochs at each start.
pub(crate) const LEADER_EPOCHS_TMP: &str = "leader-epoch-checkpoint.tmp";

/// The files of a partition, or of the metadata log.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct PartitionFiles {
    pub(crate) topic_id: Option<Result<Uuid, ParserException>>,
    /// True if an entry of any kind is named `partition.metadata`.
    pub(crate) has_partition_metadata: bool,
    /// The start offset of the first leader epoch. `None` if `leader-epoch-checkpoint` was not
    /// read, and `Some(Ok(None))` if it has no entry.
    pub(crate) first_epoch_offset: Option<Result<Option<i64>, ParserException>>,
    /// The entries of `leader-epoch-checkpoint`. A leader adds its epoch before its first record.
    pub(crate) epochs: Vec<EpochStart>,
    /// The files whose names should begin with an offset, but do not.
    pub(crate) invalid_names: Vec<String>,
    /// The base offset and suffix of each subdirectory that is named like a segment's file.
    pub(crate) directories: Vec<(i64, &'static str)>,
    /// True if `leader-epoch-checkpoint.tmp` is a directory.
    pub(crate) is_epochs_tmp_a_directory: bool,
    /// The file name of each segment, by base offset.
    pub(crate) segments: BTreeMap<i64, String>,
    /// The offset of the latest producer snapshot. The log once reached that offset.
    pub(crate) producer_snapshot_offset: Option<i64>,
    /// The base offsets of the indexes whose segment is missing.
    pub(crate) orphaned_indexes: BTreeSet<i64>,
    /// The lowest base offset of a segment that Kafka has begun to delete.
    pub(crate) first_deleted_base: Option<i64>,
    /// True if there is a `.cleaned`, `.swap` or `.deleted` file.
    pub(crate) has_leftovers: bool,
    /// True if there is a subdirectory, or a file with a name that Kafka does not write.
    pub(crate) has_foreign_entries: bool,
    /// The lowest base offset of a `.cleaned` file, which an interrupted compaction leaves behind.
    first_cleaned_base: Option<i64>,
    /// Read for a metadata log, and for the partitions of a krabka node.
    pub(crate) krabka: KrabkaFiles,
}

/// Returns the name that Kafka gives a file of a segment.
pub(crate) fn segment_file(base: i64, suffix: &str) -> String {
    format!("{base:020}.{suffix}")
}

impl PartitionFiles {
    pub(crate) fn observe(folder: &Folder<'_>) -> Self {
        let mut files = Self::default();
        files.add_files(folder);
        files.add_subdirectories(folder);
        folder.record_dangling_links(|name| name.ends_with("index"));
        files.read_topic_id_and_epochs(folder);
        files
    }

    fn add_files(&mut self, folder: &Folder<'_>) {
        let shows_access = folder.check_access(None, true);
        let mut swaps = Vec::new();
        for name in folder.names(EntryKind::File) {
            let suffix = name.rsplit_once('.').map_or("", |(_, suffix)| suffix);
            // These two files are parsed later, which checks their permissions.
            if shows_access && ![LEADER_EPOCHS, PARTITION_METADATA].contains(&name) {
                let needs_write = WRITABLE_SUFFIXES.contains(&suffix) || name == LEADER_EPOCHS_TMP;
                folder.check_access(Some(name), needs_write);
            }
            self.has_foreign_entries |= !is_kafka_file_name(name);
            self.has_leftovers |= ["cleaned", "swap", "deleted"].contains(&suffix);
            if !OFFSET_SUFFIXES.contains(&suffix) {
                self.first_deleted_base = self
                    .first_deleted_base
                    .into_iter()
                    .chain(deleted_segment_base(folder, name))
                    .min();
                continue;
            }
            let Some(offset) = parse_base_offset(name) else {
                self.invalid_names.push(name.into());
                continue;
            };
            match suffix {
                // For a name such as `5.log`, Kafka creates the segment with the padded name.
                "log" => drop(self.segments.insert(offset, segment_file(offset, "log"))),
                "snapshot" => {
                    self.producer_snapshot_offset = self.producer_snapshot_offset.max(Some(offset));
                }
                "index" | "timeindex" => _ = self.orphaned_indexes.insert(offset),
                "cleaned" => {
                    self.first_cleaned_base =
                        self.first_cleaned_base.into_iter().chain([offset]).min();
                }
                "swap" if name == segment_file(offset, "log.swap") => swaps.push((offset, name)),
                _ => {}
            }
        }
        for (offset, name) in swaps {
            if self.is_swap_complete(offset) {
                self.segments.insert(offset, name.into());
            }
        }
        self.orphaned_indexes
            .retain(|base| !self.segments.contains_key(base));
    }

    fn add_subdirectories(&mut self, folder: &Folder<'_>) {
        for name in folder.names(EntryKind::Directory) {
            self.has_foreign_entries = true;
            let Some(offset) = parse_base_offset(name) else {
                continue;
            };
            for suffix in OFFSET_SUFFIXES {
                if segment_file(offset, suffix) == name {
                    self.directories.push((offset, suffix));
                }
            }
        }
        self.is_epochs_tmp_a_directory =
            folder.kind(LEADER_EPOCHS_TMP) == Some(EntryKind::Directory);
    }

    fn read_topic_id_and_epochs(&mut self, folder: &Folder<'_>) {
        self.has_partition_metadata = folder.has(PARTITION_METADATA);
        self.topic_id = folder.parse(PARTITION_METADATA, small_files::parse_topic_id);
        if let Some(parsed) =
            folder.parse_checkpoint(LEADER_EPOCHS, small_files::parse_leader_epochs)
        {
            self.first_epoch_offset = Some(parsed.map(|epochs| {
                self.epochs = epochs;
                self.epochs.first().map(|first| first.offset)
            }));
        }
    }

    /// Returns the topic id, if `partition.metadata` is valid.
    pub(crate) fn stored_topic_id(&self) -> Option<Uuid> {
        self.topic_id?.ok()
    }

    /// Returns false if `leader-epoch-checkpoint` covers `offset` but lacks `epoch`. Kafka syncs a
    /// new epoch to that file before it writes a batch in the epoch.
    pub(crate) fn knows_epoch(&self, epoch: i32, offset: i64) -> bool {
        self.epochs
            .first()
            .is_none_or(|first| offset < first.offset)
            || self
                .epochs
                .binary_search_by_key(&epoch, |entry| entry.epoch)
                .is_ok()
    }

    /// Returns whether Kafka would put the `.swap` files at `base` into service. It does so unless
    /// a `.cleaned` file has the same or a lower base offset.
    fn is_swap_complete(&self, base: i64) -> bool {
        self.first_cleaned_base
            .is_none_or(|first_cleaned_base| base < first_cleaned_base)
    }

    /// Returns the name of the `.swap` file that will replace a segment's index, if there is one.
    pub(super) fn swap_file(&self, folder: &Folder<'_>, base: i64, suffix: &str) -> Option<String> {
        let name = format!("{base:020}.{suffix}.swap");
        (self.is_swap_complete(base) && folder.kind(&name).is_some()).then_some(name)
    }
}

fn parse_base_offset(name: &str) -> Option<i64> {
    name.split('.').next()?.parse().ok()
}

/// Returns the base offset of a `.log.deleted` file. Returns `None` if its time index exists both
/// with and without `.deleted`, because compaction has then replaced the segment.
fn deleted_segment_base(folder: &Folder<'_>, name: &str) -> Option<i64> {
    let base = name.strip_suffix(".log.deleted")?.parse().ok()?;
    let has = |suffix| folder.has(&segment_file(base, suffix));
    (!has("timeindex") || !has("timeindex.deleted")).then_some(base)
}
