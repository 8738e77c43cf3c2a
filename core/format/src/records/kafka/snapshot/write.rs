//! The encoder of snapshots: from records to batches, and from batches to a file.

use alloc::vec;
use alloc::vec::Vec;
use core::iter;

use crate::records::control_record::ControlRecord;
use crate::records::kafka::batch::{Attributes, Batch, HEADER_LENGTH, MAX_BATCH_BYTES, Record};
use crate::records::kafka::error::EncodeError;
use crate::records::kafka::{control, metadata};
use crate::records::metadata_record::MetadataRecord;

/// The clock readings of a snapshot, in milliseconds since the epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timestamps {
    /// The time in the snapshot's header.
    pub last_contained_log_ms: i64,
    /// The time of the batch with the header.
    pub header_batch_ms: i64,
    /// The time of the batches of metadata records.
    pub data_batch_ms: i64,
    /// The time of the batch with the footer.
    pub footer_batch_ms: i64,
}

impl Timestamps {
    /// Uses one clock reading for the whole file.
    pub const fn all(ms: i64) -> Self {
        Self {
            last_contained_log_ms: ms,
            header_batch_ms: ms,
            data_batch_ms: ms,
            footer_batch_ms: ms,
        }
    }
}

/// Encodes the snapshot at offset 0, epoch 0, as Kafka 4.4's formatter writes it
/// (KIP-1170). The first batch has the snapshot's header, followed by `control`.
/// `metadata_version` determines the schema versions of `records`. If `records` is empty,
/// the snapshot has no batch of metadata records. The configuration of a topic becomes a record
/// for each setting.
///
/// If a metadata record would make its batch larger than [`MAX_BATCH_BYTES`], it begins a
/// new batch. Kafka's `BatchBuilder` does the same if records are appended one by one.
///
/// # Errors
///
/// See [`EncodeError`]. `BatchTooLarge` means that a single record is too large for a
/// batch, or that all of `control` is too large for the first batch.
pub fn zero_checkpoint(
    timestamps: Timestamps,
    control: &[ControlRecord],
    records: &[MetadataRecord],
    metadata_version: i16,
) -> Result<Vec<u8>, EncodeError> {
    let header = ControlRecord::SnapshotHeader {
        last_contained_log_timestamp_ms: timestamps.last_contained_log_ms,
    };
    let first: Result<_, _> = iter::once(&header)
        .chain(control)
        .map(control_record)
        .collect();

    let mut file = FileWriter::new(0);
    file.batch(Attributes::CONTROL, timestamps.header_batch_ms, first?)?;
    for batch in split_into_batches(records, metadata_version)? {
        file.batch(Attributes::DATA, timestamps.data_batch_ms, batch)?;
    }
    let last = vec![control_record(&ControlRecord::SnapshotFooter)?];
    file.batch(Attributes::CONTROL, timestamps.footer_batch_ms, last)?;
    Ok(file.out)
}

/// Encodes the records and splits them into batches.
fn split_into_batches(
    records: &[MetadataRecord],
    metadata_version: i16,
) -> Result<Vec<Vec<Record>>, EncodeError> {
    let mut batches = Vec::new();
    let mut current = Vec::new();
    let mut current_size = HEADER_LENGTH;
    let mut next_delta = 0_i32;
    for record in records.iter().flat_map(metadata::split_for_kafka) {
        let version = metadata::version_for(&record, metadata_version);
        let mut record = data_record(&record, version)?;
        record.offset_delta = next_delta;
        let mut size = encoded_length(&record)?;
        if !current.is_empty() && current_size.saturating_add(size) > MAX_BATCH_BYTES {
            batches.push(core::mem::take(&mut current));
            current_size = HEADER_LENGTH;
            next_delta = 0;
            record.offset_delta = next_delta;
            size = encoded_length(&record)?;
        }
        current.push(record);
        current_size = current_size.saturating_add(size);
        next_delta = next_delta.saturating_add(1);
    }
    if !current.is_empty() {
        batches.push(current);
    }
    Ok(batches)
}

fn encoded_length(record: &Record) -> Result<usize, EncodeError> {
    let mut out = Vec::new();
    record.encode_to(&mut out)?;
    Ok(out.len())
}

/// A writer of consecutive batches into memory, which assigns the offsets of their records.
#[derive(derive_more::Debug)]
#[debug("FileWriter {{ .. }}")]
pub struct FileWriter {
    epoch: i32,
    pub next_offset: i64,
    pub out: Vec<u8>,
}

impl FileWriter {
    pub(super) const fn new(epoch: i32) -> Self {
        Self::starting_at(0, epoch)
    }

    /// Creates a writer whose first batch begins at `next_offset`.
    pub const fn starting_at(next_offset: i64, epoch: i32) -> Self {
        Self {
            epoch,
            next_offset,
            out: Vec::new(),
        }
    }

    /// Numbers the records, and writes them as a batch. Writes nothing if there are no
    /// records. Returns the records, so that their memory can be used again.
    pub fn batch(
        &mut self,
        attributes: Attributes,
        timestamp_ms: i64,
        mut records: Vec<Record>,
    ) -> Result<Vec<Record>, EncodeError> {
        for (offset_delta, record) in (0..).zip(&mut records) {
            record.offset_delta = offset_delta;
        }
        let Some(last_offset_delta) = records.last().map(|record| record.offset_delta) else {
            return Ok(records);
        };
        let batch = Batch {
            base_offset: self.next_offset,
            partition_leader_epoch: self.epoch,
            attributes,
            last_offset_delta,
            base_timestamp_ms: timestamp_ms,
            max_timestamp_ms: timestamp_ms,
            producer_id: -1,
            producer_epoch: -1,
            base_sequence: -1,
            records,
        };
        let bytes = batch.encode()?;
        if bytes.len() > MAX_BATCH_BYTES {
            return Err(EncodeError::BatchTooLarge {
                size: bytes.len(),
                maximum: MAX_BATCH_BYTES,
            });
        }
        self.out.extend_from_slice(&bytes);
        self.next_offset = self
            .next_offset
            .saturating_add(batch.last_offset_delta.into())
            .saturating_add(1);
        Ok(batch.records)
    }
}

/// Encodes a control record for a batch.
pub fn control_record(record: &ControlRecord) -> Result<Record, EncodeError> {
    let (key, value) = control::encode(record)?;
    Ok(Record {
        key: Some(key),
        value: Some(value),
        ..Record::default()
    })
}

pub(super) fn data_record(record: &MetadataRecord, version: i16) -> Result<Record, EncodeError> {
    Ok(Record {
        value: Some(metadata::encode(record, version)?),
        ..Record::default()
    })
}
