//! Builds a metadata image from the records that a node would apply: the latest snapshot, the log
//! after it, and only committed transactions.

use alloc::collections::LinkedList;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;
use core::{hint, mem};

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::ControlRecord;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Record};
use krabka_format_formatter::internal::records::kafka::message::Reader;
use krabka_format_formatter::internal::records::kafka::schema::Frame;
use krabka_format_formatter::internal::records::kafka::{EncodeError, control, metadata};
use krabka_format_formatter::records::MetadataRecord;

use super::apply::ReplayContext;
use super::error::{Conflict, MAX_PARTITIONS, MissingOffsets, Rejection, TooLarge};
use super::{ClusterImage, Metadata, key};
use crate::metadata_log::file_name::FileKind;

/// An upper bound for the memory that one byte of a record needs, when decoded or in the image.
const MAX_EXPANSION: usize = 128;
/// The number of bytes by which the image may grow between two checks for free memory.
const MEMORY_CHECK_INTERVAL: usize = 4 << 20;
/// The memory that the image leaves free, for the next batch and for the output.
const SPARE_BYTES: usize = 20 << 20;

/// Builds an image from the files of a metadata log, in the order in which a node reads them.
#[derive(Debug, Default)]
#[expect(clippy::linkedlist, reason = "`has_room` needs growth in small steps")]
pub(crate) struct Replay {
    image: ClusterImage,
    context: ReplayContext,
    /// The records that Kafka rejects, until the caller takes them.
    pub(crate) rejected: LinkedList<Rejection>,
    too_large: Option<TooLarge>,
    /// An upper bound for the memory allocated since the last check.
    bytes_since_check: usize,
    /// The offsets and values of the records in the open transaction.
    transaction: Option<LinkedList<(i64, Vec<u8>)>>,
    /// The offset at which the first transaction after the snapshot begins.
    pub(crate) earliest_transaction: Option<i64>,
    /// The offset at which the latest transaction begins.
    last_transaction: i64,
    source: ReplaySource,
    /// The first offset to apply from this file. A snapshot or an earlier segment covers lower
    /// ones.
    first_offset: i64,
    /// The last offset to apply.
    last_offset: Option<i64>,
    /// The offset after the last record that was read.
    next_offset: i64,
    /// True if records are missing. Conflicts are then expected, and are not reported.
    has_gap: bool,
    /// True until the first metadata record of a file.
    is_start_of_file: bool,
    /// The offset at which `--max-bytes` ended the previous segment.
    cut_at: Option<i64>,
}

/// The kind of file that is being replayed.
#[derive(Debug, Default, PartialEq, Eq)]
enum ReplaySource {
    /// Bootstrap records. They apply only until a snapshot or a segment has metadata records.
    #[default]
    Bootstrap,
    Segment,
    Snapshot,
    /// A snapshot that ends after `last_offset`, and is therefore ignored.
    LaterSnapshot,
}

impl Replay {
    /// Creates a replay that stops after `last_offset`. If `topic` is set, only its partitions are
    /// kept.
    pub(crate) fn new(last_offset: Option<i64>, topic: Option<String>) -> Self {
        let mut replay = Self {
            last_offset,
            ..Self::default()
        };
        replay.context.topic = topic;
        replay
    }

    /// Returns the image so far, without the records of an open transaction.
    pub(crate) fn image(&self) -> Result<&ClusterImage, TooLarge> {
        self.too_large.map_or(Ok(&self.image), Err)
    }

    /// Returns the offset at which the open transaction begins, if the records so far end in one.
    pub(crate) fn open_transaction(&self) -> Option<i64> {
        self.transaction.as_ref().map(|_| self.last_transaction)
    }

    /// Starts the next file. A snapshot replaces the image, except that the zero checkpoint counts
    /// as bootstrap records.
    pub(crate) fn begin_file(&mut self, file: FileKind) {
        self.is_start_of_file = true;
        self.first_offset = self.image.end.map_or(0, |(end, _)| end);
        self.source = match file {
            FileKind::Segment(_) => ReplaySource::Segment,
            FileKind::Checkpoint(None) => ReplaySource::Snapshot,
            FileKind::Checkpoint(Some((end @ 1.., epoch))) => {
                if self
                    .last_offset
                    .is_some_and(|last_offset| end > last_offset.saturating_add(1))
                {
                    ReplaySource::LaterSnapshot
                } else {
                    self.image = ClusterImage::default();
                    self.image.end = Some((end, epoch));
                    self.next_offset = end;
                    self.context.has_log = true;
                    self.has_gap = false;
                    self.transaction = None;
                    self.cut_at = None;
                    self.earliest_transaction = None;
                    ReplaySource::Snapshot
                }
            }
            _ => ReplaySource::Bootstrap,
        };
    }

    /// Records that `--max-bytes` ended the file early. Returns false if the image needs the whole
    /// file.
    pub(crate) fn stop_at_byte_limit(&mut self) -> bool {
        self.cut_at = (self.source == ReplaySource::Segment).then_some(self.next_offset);
        matches!(
            self.source,
            ReplaySource::Segment | ReplaySource::LaterSnapshot
        )
    }

    /// Records that the last file was damaged or not fully read. This matters only for a snapshot,
    /// whose offsets do not reveal missing records.
    pub(crate) fn mark_file_invalid(&mut self) {
        self.has_gap |= self.source == ReplaySource::Snapshot;
    }

    /// Advances past the offsets `records`, and returns the gap before them, if any. A gap that
    /// `--max-bytes` caused is not returned: the replay ends there instead.
    pub(crate) fn advance(&mut self, records: &Range<i64>) -> Option<MissingOffsets> {
        let expected = self.next_offset;
        if self.source != ReplaySource::Segment
            || self
                .last_offset
                .is_some_and(|last_offset| expected > last_offset)
        {
            return None;
        }
        if let Some(cut) = self.cut_at.take().filter(|cut| records.start > *cut) {
            self.last_offset = Some(cut.saturating_sub(1));
            return None;
        }
        self.next_offset = expected.max(records.end);
        self.has_gap |= records.start > expected;
        (records.start > expected)
            .then(|| MissingOffsets(expected, records.start.saturating_sub(1)))
    }

    /// Returns the gap between the end of the log and the requested `last_offset`.
    pub(crate) fn missing_tail(&self) -> Option<MissingOffsets> {
        let last_offset = self.last_offset.filter(|_| self.cut_at.is_none())?;
        (self.next_offset <= last_offset).then_some(MissingOffsets(self.next_offset, last_offset))
    }

    /// Adds a record. An unreadable record is treated as a gap.
    pub(crate) fn add(&mut self, batch: &Batch, record: &Record<'_>, is_readable: bool) {
        let offset = record.offset;
        let value = record.value.unwrap_or_default();
        if !self.should_apply(offset) || !self.has_room(value.len()) {
            return;
        }
        if self.source == ReplaySource::Segment {
            self.image.end = Some((
                offset.saturating_add(1),
                batch.header.partition_leader_epoch,
            ));
        }
        self.has_gap |= !is_readable || !batch.is_valid;
        if !is_readable {
            return;
        }
        if !batch.header.attributes.is_control() {
            return self.add_metadata(offset, value);
        }
        match control::decode(record.key, record.value) {
            Ok(ControlRecord::KRaftVersion { level }) => self.image.kraft_version = Some(level),
            Ok(ControlRecord::KRaftVoters { voters }) => self.image.voters = voters,
            Ok(_) => {}
            Err(error) => self.reject(offset, error.into()),
        }
    }

    /// Adds a record of krabka's bootstrap files, with its number.
    pub(crate) fn add_bootstrap(
        &mut self,
        number: i64,
        mut record: MetadataRecord,
    ) -> Result<(), EncodeError> {
        // krabka's records lack these ids.
        match &mut record {
            MetadataRecord::Partition(partition) => {
                let topic = self.image.metadata.topics.named(&partition.topic);
                partition.topic_id = topic.map_or(Uuid::ZERO, |topic| topic.id);
            }
            MetadataRecord::AccessControlEntry(entry) => {
                entry.id = Uuid::from_bytes(i128::from(number).to_be_bytes());
            }
            _ => {}
        }
        let value = metadata::encode(&record, metadata::version_for(&record, i16::MAX))?;
        if self.should_apply(number) && self.has_room(value.len()) {
            self.context.is_krabka = true;
            self.add_metadata(number, &value);
        }
        Ok(())
    }

    fn should_apply(&self, offset: i64) -> bool {
        match self.source {
            ReplaySource::Bootstrap => !self.context.has_log,
            ReplaySource::Segment => {
                (self.first_offset..=self.last_offset.unwrap_or(i64::MAX)).contains(&offset)
            }
            ReplaySource::Snapshot => true,
            ReplaySource::LaterSnapshot => false,
        }
    }

    /// Applies a record, or keeps it until its transaction ends (`MetadataBatchLoader`).
    fn add_metadata(&mut self, offset: i64, value: &[u8]) {
        if mem::take(&mut self.is_start_of_file) && !self.context.has_log {
            // Each file replaces the bootstrap records of earlier files.
            self.image.metadata = Metadata::default();
            self.image.skipped = 0;
        }
        self.context.has_log |= self.source != ReplaySource::Bootstrap;
        let frame = Frame::read(&mut Reader::new(value)).ok();
        match (frame.map(|frame| frame.api_key), &mut self.transaction) {
            (Some(key::BEGIN_TRANSACTION), None) => {
                self.transaction = Some(LinkedList::new());
                self.earliest_transaction.get_or_insert(offset);
                self.last_transaction = offset;
            }
            (Some(key::BEGIN_TRANSACTION), _) => self.reject(offset, Conflict::InTransaction),
            (Some(key::END_TRANSACTION | key::ABORT_TRANSACTION), None) => {
                self.reject(offset, Conflict::NoTransaction);
            }
            (Some(key::ABORT_TRANSACTION), _) => self.transaction = None,
            (Some(key::END_TRANSACTION), _) => {
                for (offset, value) in self.transaction.take().unwrap_or_default() {
                    if self.has_room(value.len()) {
                        self.apply(offset, &value);
                    }
                }
            }
            (_, Some(records)) => records.push_back((offset, value.to_vec())),
            (_, None) => self.apply(offset, value),
        }
    }

    fn apply(&mut self, offset: i64, value: &[u8]) {
        if let Err(conflict) = self.image.metadata.apply(value, &mut self.context) {
            self.reject(offset, conflict);
        }
        if self.image.metadata.topics.partition_count > MAX_PARTITIONS {
            self.too_large = Some(TooLarge::Partitions);
        }
    }

    /// Records a conflict. In krabka this is no error: two racing writes can both commit, and every
    /// node then skips the second.
    fn reject(&mut self, offset: i64, conflict: Conflict) {
        if self.context.is_krabka {
            self.image.skipped = self.image.skipped.saturating_add(1);
        } else if !self.has_gap {
            self.rejected.push_back(Rejection { offset, conflict });
        }
    }

    /// Returns whether there is memory for a record of this length. If not, the replay is
    /// abandoned.
    ///
    /// A `BTreeMap` aborts the process if it cannot grow. So this probes with one fallible
    /// allocation that is large enough for the next records, and frees it untouched.
    fn has_room(&mut self, length: usize) -> bool {
        let needed = length.saturating_mul(MAX_EXPANSION);
        self.bytes_since_check = self.bytes_since_check.saturating_add(needed);
        if self.bytes_since_check > MEMORY_CHECK_INTERVAL && self.too_large.is_none() {
            self.bytes_since_check = 0;
            let needed = needed.saturating_add(self.image.metadata.topics.max_next_allocation());
            let mut probe = Vec::<u8>::new();
            if probe
                .try_reserve_exact(needed.saturating_add(MEMORY_CHECK_INTERVAL + SPARE_BYTES))
                .is_err()
            {
                self.too_large = Some(TooLarge::Memory(self.image.metadata.topics.partition_count));
            }
            hint::black_box(probe);
        }
        self.too_large.is_none()
    }
}
