//! Chooses the records that count: the latest snapshot, the log after it, and whole transactions.

use alloc::collections::LinkedList;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;
use core::{hint, mem};

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::records::kafka::log::{Batch, Record};
use krabka_format_formatter::records::kafka::message::Reader;
use krabka_format_formatter::records::kafka::schema::Frame;
use krabka_format_formatter::records::kafka::{EncodeError, control, metadata};
use krabka_format_formatter::records::{ControlRecord, MetadataRecord};

use super::apply::Rules;
use super::error::{Conflict, MOST_PARTITIONS, Missing, Rejected, TooLarge};
use super::{ClusterImage, Metadata, key};
use crate::metadata_log::file_name::FileKind;

/// The most memory that one byte of a record takes, when it is decoded or in the image.
const GROWTH: usize = 128;
/// The memory that the image may take between two checks for free memory.
const STEP_BYTES: usize = 4 << 20;
/// The memory that the image leaves free, for the next batch and for the output.
const SPARE_BYTES: usize = 20 << 20;

/// Builds an image from the files of a metadata log, in the order in which a node reads them.
#[derive(Debug, Default)]
#[expect(clippy::linkedlist, reason = "`has_room` needs growth in small steps")]
pub(crate) struct Replay {
    image: ClusterImage,
    rules: Rules,
    /// The records that Kafka rejects, until the caller takes them.
    pub(crate) rejected: LinkedList<Rejected>,
    too_large: Option<TooLarge>,
    /// The most memory that was taken since the last check.
    taken: usize,
    /// The offsets and values of the records in the open transaction.
    transaction: Option<LinkedList<(i64, Vec<u8>)>>,
    /// The offset at which the first transaction after the snapshot begins.
    pub(crate) earliest_transaction: Option<i64>,
    /// The offset at which the latest transaction begins.
    last_transaction: i64,
    source: ReplaySource,
    /// The first offset that counts in this file. A snapshot or another segment had those before.
    first: i64,
    /// The last offset that counts.
    last: Option<i64>,
    /// The offset after the last record that was read.
    next: i64,
    /// True if records are missing. Later records then conflict through no fault of their own.
    has_gap: bool,
    /// True until the first metadata record of a file.
    is_first: bool,
    /// The offset at which a limit ended the last segment.
    cut_at: Option<i64>,
}

/// The file whose records follow.
#[derive(Debug, Default, PartialEq, Eq)]
enum ReplaySource {
    /// The first records of a cluster. They count until a snapshot or the log has metadata records.
    #[default]
    Bootstrap,
    Segment,
    Snapshot,
    /// A snapshot with records after the last offset that counts.
    LaterSnapshot,
}

impl Replay {
    /// Begins a replay up to the offset `last`. With a `topic`, other topics get no partitions.
    pub(crate) fn new(last: Option<i64>, topic: Option<String>) -> Self {
        let mut replay = Self {
            last,
            ..Self::default()
        };
        replay.rules.topic = topic;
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

    /// Begins a file. A snapshot replaces the image, but the zero checkpoint has bootstrap records.
    pub(crate) fn begin(&mut self, file: FileKind) {
        self.is_first = true;
        self.first = self.image.end.map_or(0, |(end, _)| end);
        self.source = match file {
            FileKind::Segment(_) => ReplaySource::Segment,
            FileKind::Checkpoint(None) => ReplaySource::Snapshot,
            FileKind::Checkpoint(Some((end @ 1.., epoch))) => {
                if self.last.is_some_and(|last| end > last.saturating_add(1)) {
                    ReplaySource::LaterSnapshot
                } else {
                    self.image = ClusterImage::default();
                    self.image.end = Some((end, epoch));
                    (self.next, self.rules.has_log, self.has_gap) = (end, true, false);
                    (self.transaction, self.cut_at) = (None, None);
                    self.earliest_transaction = None;
                    ReplaySource::Snapshot
                }
            }
            _ => ReplaySource::Bootstrap,
        };
    }

    /// Notes that a limit ended the file early. Returns false if the image needs the whole file.
    pub(crate) fn cut(&mut self) -> bool {
        self.cut_at = (self.source == ReplaySource::Segment).then_some(self.next);
        matches!(
            self.source,
            ReplaySource::Segment | ReplaySource::LaterSnapshot
        )
    }

    /// Notes that the last file was not sound. In a snapshot, no offsets show what is missing.
    pub(crate) fn doubt(&mut self) {
        self.has_gap |= self.source == ReplaySource::Snapshot;
    }

    /// Notes that the log has this range of offsets, and returns the gap before it. If a limit left
    /// the gap, the image ends before it instead.
    pub(crate) fn follow(&mut self, records: &Range<i64>) -> Option<Missing> {
        let due = self.next;
        if self.source != ReplaySource::Segment || self.last.is_some_and(|last| due > last) {
            return None;
        }
        if let Some(cut) = self.cut_at.take().filter(|cut| records.start > *cut) {
            self.last = Some(cut.saturating_sub(1));
            return None;
        }
        self.next = due.max(records.end);
        self.has_gap |= records.start > due;
        (records.start > due).then(|| Missing(due, records.start.saturating_sub(1)))
    }

    /// Returns the gap between the end of the log and the last offset that counts.
    pub(crate) fn end(&self) -> Option<Missing> {
        let last = self.last.filter(|_| self.cut_at.is_none())?;
        (self.next <= last).then_some(Missing(self.next, last))
    }

    /// Adds a record. One that does not match its schema is not readable, and leaves a gap.
    pub(crate) fn add(&mut self, batch: &Batch, record: &Record<'_>, is_readable: bool) {
        let (offset, value) = (record.offset, record.value.unwrap_or_default());
        if !self.counts(offset) || !self.has_room(value.len()) {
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
        if self.counts(number) && self.has_room(value.len()) {
            self.rules.is_krabka = true;
            self.add_metadata(number, &value);
        }
        Ok(())
    }

    fn counts(&self, offset: i64) -> bool {
        match self.source {
            ReplaySource::Bootstrap => !self.rules.has_log,
            ReplaySource::Segment => (self.first..=self.last.unwrap_or(i64::MAX)).contains(&offset),
            ReplaySource::Snapshot => true,
            ReplaySource::LaterSnapshot => false,
        }
    }

    /// Applies a record, or keeps it until its transaction ends (`MetadataBatchLoader`).
    fn add_metadata(&mut self, offset: i64, value: &[u8]) {
        if mem::take(&mut self.is_first) && !self.rules.has_log {
            (self.image.metadata, self.image.skipped) = (Metadata::default(), 0);
        }
        self.rules.has_log |= self.source != ReplaySource::Bootstrap;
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
        if let Err(conflict) = self.image.metadata.apply(value, &mut self.rules) {
            self.reject(offset, conflict);
        }
        if self.image.metadata.topics.count > MOST_PARTITIONS {
            self.too_large = Some(TooLarge::Partitions);
        }
    }

    /// In krabka, two racing writes can both commit. Each node then skips the second one.
    fn reject(&mut self, offset: i64, conflict: Conflict) {
        if self.rules.is_krabka {
            self.image.skipped = self.image.skipped.saturating_add(1);
        } else if !self.has_gap {
            self.rejected.push_back(Rejected { offset, conflict });
        }
    }

    /// Returns whether there is memory for a record of this length, and gives up otherwise.
    ///
    /// A map aborts the process if it cannot grow. So the replay asks for the memory of the next
    /// records in one piece, which may fail, and returns it untouched.
    fn has_room(&mut self, length: usize) -> bool {
        let needed = length.saturating_mul(GROWTH);
        self.taken = self.taken.saturating_add(needed);
        if self.taken > STEP_BYTES && self.too_large.is_none() {
            self.taken = 0;
            let needed = needed.saturating_add(self.image.metadata.topics.largest_step());
            let mut room = Vec::<u8>::new();
            if room
                .try_reserve_exact(needed.saturating_add(STEP_BYTES + SPARE_BYTES))
                .is_err()
            {
                self.too_large = Some(TooLarge::Memory(self.image.metadata.topics.count));
            }
            hint::black_box(room);
        }
        self.too_large.is_none()
    }
}
