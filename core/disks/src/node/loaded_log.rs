//! Loads a metadata log the way Kafka does at startup (`KafkaRaftLog`), without changing it.
//!
//! Kafka truncates the log at the first damage, and then replays the latest snapshot and the
//! records after it. All startup checks of the metadata log work on the result.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::internal::layout::{PARTITION_METADATA, QUORUM_STATE};
use serde::{Deserialize, Serialize};

use super::folder::{AccessProblems, Folder};
use super::history::{History, LogEnd};
use super::indexes::last_used_entry;
use super::krabka_files::KrabkaFiles;
use super::partition::{PartitionFiles, segment_file};
use super::records::{LogReplay, ReplayScope, ReplayedFile, ReplayedPrefix};
use super::small_files::QuorumState;
use super::transactions::{TransactionIndex, TxnIndexCheck};
use crate::diagnostics::ParserException;
use crate::metadata_log::continuity::lacks_beginning;
use crate::metadata_log::file_name::snapshot_id;
use crate::metadata_log::image::ClusterImage;
use crate::metadata_log::verdict::State;
use crate::metadata_log::{Output, Silent};

/// The result of loading `__cluster_metadata-0`.
#[derive(Debug, Default)]
pub(crate) struct LoadedLog {
    pub(crate) path: String,
    pub(crate) files: PartitionFiles,
    pub(crate) access_problems: AccessProblems,
    pub(crate) quorum_state: Option<Result<QuorumState, ParserException>>,
    /// The snapshots, the latest one last.
    pub(crate) snapshots: Vec<SnapshotFile>,
    /// The result of replaying the latest snapshot.
    pub(crate) snapshot: Option<ReplayedFile>,
    /// The name of an earlier snapshot that is damaged, and at which the log begins. Only krabka reads it.
    pub(crate) damaged_base_snapshot: Option<String>,
    pub(crate) last_segment: Option<SegmentFile>,
    /// True if the last segment has zero bytes, but its offset index has an entry.
    pub(crate) has_index_of_empty_segment: bool,
    pub(crate) records: LogReplay,
    /// The base offsets of the segments whose transaction index Kafka rejects.
    pub(crate) invalid_txn_indexes: Vec<i64>,
}

#[derive(Debug)]
pub(crate) struct SnapshotFile {
    pub(crate) name: String,
    pub(crate) end: LogEnd,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SegmentFile {
    pub(crate) name: String,
    pub(crate) size: u64,
}

impl LoadedLog {
    /// Reads the file names and the small text files, but no segment or snapshot.
    fn list(folder: &Folder<'_>) -> Self {
        let mut log = Self {
            path: folder.path.clone(),
            files: PartitionFiles::observe(folder),
            quorum_state: folder.parse(QUORUM_STATE, QuorumState::parse),
            ..Self::default()
        };
        log.files.krabka = KrabkaFiles::observe(folder);
        for name in folder.entries.iter().map(|entry| &entry.name) {
            // Kafka also parses the names of unfinished and deleted snapshots.
            let leftover = name
                .strip_suffix(".part")
                .or_else(|| name.strip_suffix(".deleted"));
            match snapshot_id(name) {
                _ if !leftover.unwrap_or(name).ends_with(".checkpoint") => {}
                None => log.files.invalid_names.push(name.clone()),
                Some((offset, epoch)) if leftover.is_none() => log.snapshots.push(SnapshotFile {
                    name: name.clone(),
                    end: LogEnd { epoch, offset },
                }),
                Some(_) => {}
            }
        }
        log
    }

    /// Loads the log. If `prefix` matches the start of the log, `scope` applies only to that part,
    /// and all later records are replayed on top of `prefix`.
    pub(super) fn observe(
        folder: &Folder<'_>,
        scope: ReplayScope,
        mut prefix: Option<ReplayedPrefix>,
        output: &mut dyn Output,
    ) -> Self {
        let mut log = Self::list(folder);
        let latest = log.snapshots.last();
        let mut records = LogReplay::new(scope, latest.map_or_default(|file| file.end));
        log.snapshot = latest.and_then(|file| records.read_snapshot(folder, &file.name, output));
        records.end = log.start();
        if !folder.has(PARTITION_METADATA) {
            log.damaged_base_snapshot = log.find_damaged_base_snapshot(folder, scope);
        }
        for (base, name) in &log.files.segments {
            // If the offset index is missing, Kafka rebuilds the transaction index instead of
            // checking it.
            let txn_index = TransactionIndex::read(folder, &segment_file(*base, "txnindex"), *base);
            if txn_index.check == TxnIndexCheck::Throws
                && folder.kind(&segment_file(*base, "index")).is_some()
            {
                log.invalid_txn_indexes.push(*base);
            }
            if let Some(prefix) = prefix.take_if(|prefix| prefix.end == *base) {
                records.resume_from(prefix);
            }
            let size = records.read_segment(folder, *base, name, output);
            log.has_index_of_empty_segment = size == Some(0)
                && folder
                    .with_file(&segment_file(*base, "index"), last_used_entry)
                    .is_some_and(|entry| entry.position > 0);
            log.last_segment = size.map(|size| SegmentFile {
                name: name.clone(),
                size,
            });
        }
        log.records = records;
        log.access_problems = folder.access_problems.take();
        log
    }

    fn find_damaged_base_snapshot(
        &self,
        folder: &Folder<'_>,
        scope: ReplayScope,
    ) -> Option<String> {
        let start = self
            .start()
            .max(self.files.krabka.log_start.value().unwrap_or(0));
        let (_, earlier) = self.snapshots.split_last()?;
        let file = earlier.iter().find(|file| file.end.offset == start)?;
        let read = LogReplay::new(scope, file.end).read_snapshot(
            folder,
            &file.name,
            &mut Silent::default(),
        )?;
        matches!(read.state, State::Damaged(_)).then(|| file.name.clone())
    }

    /// Describes a directory that could not be listed.
    pub(super) fn unreadable(path: String, obstacles: AccessProblems) -> Self {
        Self {
            path,
            access_problems: obstacles,
            ..Self::default()
        }
    }

    /// Returns the metadata image after the last record, or `None` if it was too large to build.
    pub(crate) fn image(&self) -> Option<&ClusterImage> {
        self.records.replay.image().ok()
    }

    pub(crate) const fn history(&self) -> &History {
        &self.records.history
    }

    /// Returns the content of `quorum-state`, if the file exists and is valid.
    pub(crate) fn election(&self) -> Option<&QuorumState> {
        self.quorum_state.as_ref()?.as_ref().ok()
    }

    /// Returns the offset at which the first segment begins.
    pub(crate) fn start(&self) -> i64 {
        self.files.segments.keys().next().copied().unwrap_or(0)
    }

    /// Returns the offset after the records of the snapshot that Kafka loads.
    pub(crate) fn snapshot_end(&self) -> i64 {
        self.snapshots.last().map_or(0, |file| file.end.offset)
    }

    pub(crate) fn has_valid_snapshot(&self) -> bool {
        let state = self.snapshot.as_ref().map(|file| &file.state);
        matches!(state, Some(State::Sound(_)))
    }

    pub(crate) fn has_had_records(&self) -> bool {
        self.records.end > 0 || self.start() > 0
    }

    /// Returns whether the log has had a metadata record. An election alone writes none.
    pub(crate) fn has_had_metadata_records(&self) -> bool {
        self.history().active_from > 0 || self.snapshot_end() > 0 || self.start() > 0
    }

    /// Returns whether records are missing between the latest snapshot and the first segment.
    pub(crate) fn lacks_beginning(&self) -> bool {
        lacks_beginning(self.start(), self.snapshot_end())
    }

    /// Returns the first gap between segments that ends after the offset `from`.
    pub(crate) fn gap_after(&self, from: i64) -> Option<&Range<i64>> {
        self.records.gaps.iter().find(|gap| gap.end > from)
    }
}
