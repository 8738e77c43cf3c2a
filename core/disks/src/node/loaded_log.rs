//! The metadata log as Kafka loads it (`KafkaRaftLog`): it cuts the log at the first damage, and
//! replays the latest snapshot and the rest of the log. Every rule about that log starts from here.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::diagnostics::ParserException;
use krabka_format_formatter::layout::QUORUM_STATE;
use serde::{Deserialize, Serialize};

use super::folder::{Folder, Obstacles};
use super::history::{History, LogEnd};
use super::indexes::last_used_entry;
use super::partition::{PartitionFiles, segment_file};
use super::records::{Beginning, Records, Replayed, Scope};
use super::small_files::QuorumState;
use super::transactions::{Check, TransactionIndex};
use crate::metadata_log::Output;
use crate::metadata_log::continuity::lacks_beginning;
use crate::metadata_log::file_name::snapshot_id;
use crate::metadata_log::image::ClusterImage;

/// The directory of the metadata log.
#[derive(Debug, Default)]
pub(crate) struct LoadedLog {
    pub(crate) path: String,
    pub(crate) files: PartitionFiles,
    pub(crate) obstacles: Obstacles,
    pub(crate) quorum_state: Option<Result<QuorumState, ParserException>>,
    /// True if `quorum-state` is there, and krabka's stricter parser refuses it.
    pub(crate) krabka_refuses_election: bool,
    /// The snapshots, the latest one last.
    pub(crate) snapshots: Vec<SnapshotFile>,
    /// The result for the latest snapshot.
    pub(crate) snapshot: Option<Replayed>,
    pub(crate) last_segment: Option<SegmentFile>,
    /// True if the last segment has zero bytes, but its offset index has an entry.
    pub(crate) has_index_of_empty_segment: bool,
    pub(crate) records: Records,
    /// The segments whose transaction index Kafka refuses.
    pub(crate) wrong_transactions: Vec<i64>,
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
    /// Reads the names and the small files.
    fn list(folder: &Folder<'_>) -> Self {
        let suits_krabka = folder.parse(QUORUM_STATE, |bytes| Ok(QuorumState::suits_krabka(bytes)));
        let mut log = Self {
            path: folder.path.clone(),
            files: PartitionFiles::observe(folder),
            quorum_state: folder.parse(QUORUM_STATE, QuorumState::parse),
            krabka_refuses_election: suits_krabka.is_some_and(|suits| suits != Ok(true)),
            ..Self::default()
        };
        for name in folder.entries.iter().map(|entry| &entry.name) {
            let left = [".part", ".deleted"].map(|suffix| name.strip_suffix(suffix));
            let left = left.into_iter().flatten().next();
            match snapshot_id(name) {
                _ if !left.unwrap_or(name).ends_with(".checkpoint") => {}
                None => log.files.unparsed.push(name.clone()),
                Some((offset, epoch)) if left.is_none() => log.snapshots.push(SnapshotFile {
                    name: name.clone(),
                    end: LogEnd { epoch, offset },
                }),
                Some(_) => {}
            }
        }
        log
    }

    /// Reads the log. With a `beginning`, the scope holds only up to its end.
    pub(super) fn observe(
        folder: &Folder<'_>,
        scope: Scope,
        mut beginning: Option<Beginning>,
        output: &mut dyn Output,
    ) -> Self {
        let mut log = Self::list(folder);
        let latest = log.snapshots.last();
        let mut records = Records::new(scope, latest.map(|file| file.end).unwrap_or_default());
        log.snapshot = latest.and_then(|file| records.read_snapshot(folder, &file.name, output));
        records.end = log.start();
        for (base, name) in &log.files.segments {
            // Without the index of the offsets, Kafka builds this index anew.
            let aborted = TransactionIndex::read(folder, &segment_file(*base, "txnindex"), *base);
            if aborted.check == Check::Throws
                && folder.kind(&segment_file(*base, "index")).is_some()
            {
                log.wrong_transactions.push(*base);
            }
            if let Some(beginning) = beginning.take_if(|beginning| beginning.end == *base) {
                records.go_on_from(beginning);
            }
            let size = records.read_segment(folder, *base, name, output);
            log.has_index_of_empty_segment = size == Some(0)
                && folder
                    .with(&segment_file(*base, "index"), last_used_entry)
                    .is_some_and(|(_, position)| position > 0);
            log.last_segment = size.map(|size| SegmentFile {
                name: name.clone(),
                size,
            });
        }
        log.records = records;
        log.obstacles = folder.obstacles.take();
        log
    }

    /// Describes a directory that could not be listed.
    pub(super) fn unread(path: String, obstacles: Obstacles) -> Self {
        Self {
            path,
            obstacles,
            ..Self::default()
        }
    }

    /// Returns the state after the last record, unless it is too large.
    pub(crate) fn image(&self) -> Option<&ClusterImage> {
        self.records.replay.image().ok()
    }

    pub(crate) const fn history(&self) -> &History {
        &self.records.history
    }

    /// Returns the last election that the node knows.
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

    pub(crate) fn has_sound_snapshot(&self) -> bool {
        let state = self.snapshot.as_ref().map(|file| &file.state);
        matches!(state, Some(crate::metadata_log::verdict::State::Sound(_)))
    }

    pub(crate) fn has_had_records(&self) -> bool {
        self.records.end > 0 || self.start() > 0
    }

    /// Returns whether the log has had a metadata record. An election alone writes none.
    pub(crate) fn has_begun(&self) -> bool {
        self.history().active_from > 0 || self.snapshot_end() > 0 || self.start() > 0
    }

    pub(crate) fn lacks_beginning(&self) -> bool {
        lacks_beginning(self.start(), self.snapshot_end())
    }

    /// Returns the first gap that has offsets from `from` on.
    pub(crate) fn gap_after(&self, from: i64) -> Option<&Range<i64>> {
        self.records.gaps.iter().find(|gap| gap.end > from)
    }
}
