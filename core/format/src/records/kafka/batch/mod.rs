//! The record batch, magic 2 (`DefaultRecordBatch`, `DefaultRecord`). Its header has 61
//! bytes. The checksum in the header is the CRC-32C of all bytes from the attributes on.
//! The lengths and deltas in the records are zigzag varints.

use alloc::vec::Vec;

use derive_more::Display;

use super::error::EncodeError;
use crate::records::crc::crc32c;

mod header;
mod record;
#[cfg(test)]
mod tests;

pub use super::varint::write_unsigned;
pub use header::MAGIC;
pub(crate) use header::PREFIX_LENGTH;
pub use header::{BatchHeader, HEADER_LENGTH, UNCHECKED_LENGTH};
pub use record::{Record, int, write_part};

/// The maximum size of a batch in a metadata log or a snapshot, including its header
/// (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
pub const MAX_BATCH_BYTES: usize = 8 * 1024 * 1024;

/// A record batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// The offset of the first record. The checksum does not cover this field.
    pub base_offset: i64,
    /// The epoch of the leader that appended the batch. The checksum does not cover this
    /// field.
    pub partition_leader_epoch: i32,
    /// The attributes, such as the compression.
    pub attributes: Attributes,
    /// The offset of the last record, minus the base offset.
    pub last_offset_delta: i32,
    /// The timestamp to which the records' timestamp deltas are added, in milliseconds.
    pub base_timestamp_ms: i64,
    /// The highest timestamp of the records, in milliseconds.
    pub max_timestamp_ms: i64,
    /// The id of the producer, or −1 if there is none.
    pub producer_id: i64,
    /// The epoch of the producer, or −1 if there is no producer.
    pub producer_epoch: i16,
    /// The sequence number of the first record, or −1 if the records have no sequence
    /// numbers.
    pub base_sequence: i32,
    /// The records.
    pub records: Vec<Record>,
}

/// The attributes of a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Attributes(pub i16);

impl Attributes {
    /// An uncompressed batch of data, whose timestamps are creation times.
    pub const DATA: Self = Self(0);
    /// A batch of control records.
    pub const CONTROL: Self = Self(0x20);

    /// Returns whether the batch holds control records.
    pub const fn is_control(self) -> bool {
        self.0 & Self::CONTROL.0 != 0
    }

    /// Returns whether the batch is part of a transaction.
    pub const fn is_transactional(self) -> bool {
        self.0 & 0x10 != 0
    }

    /// Returns whether the timestamps are append times, not creation times.
    pub const fn is_log_append_time(self) -> bool {
        self.0 & 0x8 != 0
    }

    /// Returns whether the base timestamp is the time after which tombstones may be
    /// deleted.
    pub const fn has_delete_horizon(self) -> bool {
        self.0 & 0x40 != 0
    }

    /// Returns the compression of the records, or `None` if they are not compressed.
    pub const fn compression(self) -> Option<Compression> {
        match self.0 & 0x7 {
            0 => None,
            1 => Some(Compression::Gzip),
            2 => Some(Compression::Snappy),
            3 => Some(Compression::Lz4),
            4 => Some(Compression::Zstd),
            other => Some(Compression::Unknown(other)),
        }
    }
}

/// The compression of a batch's records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
#[display(rename_all = "lowercase")]
pub enum Compression {
    /// gzip.
    Gzip,
    /// Snappy.
    Snappy,
    /// LZ4.
    Lz4,
    /// Zstandard.
    Zstd,
    /// A codec that Kafka does not have.
    #[display("the unknown codec {_0}")]
    Unknown(i16),
}

impl Batch {
    /// Encodes the batch.
    ///
    /// # Errors
    ///
    /// [`EncodeError::FieldTooLong`] if a length exceeds Java's `int`.
    pub fn encode(&self) -> Result<Vec<u8>, EncodeError> {
        self.encode_with(&self.records, Record::encode_to)
    }

    /// Encodes this batch's header with `records` in place of its own, using `encode` for each.
    pub(crate) fn encode_with<R>(
        &self,
        records: &[R],
        encode: fn(&R, &mut Vec<u8>) -> Result<(), EncodeError>,
    ) -> Result<Vec<u8>, EncodeError> {
        let mut checksummed = Vec::new();
        checksummed.extend_from_slice(&self.attributes.0.to_be_bytes());
        checksummed.extend_from_slice(&self.last_offset_delta.to_be_bytes());
        checksummed.extend_from_slice(&self.base_timestamp_ms.to_be_bytes());
        checksummed.extend_from_slice(&self.max_timestamp_ms.to_be_bytes());
        checksummed.extend_from_slice(&self.producer_id.to_be_bytes());
        checksummed.extend_from_slice(&self.producer_epoch.to_be_bytes());
        checksummed.extend_from_slice(&self.base_sequence.to_be_bytes());
        checksummed.extend_from_slice(&int("records", records.len())?.to_be_bytes());
        for record in records {
            encode(record, &mut checksummed)?;
        }

        let size = checksummed.len().saturating_add(UNCHECKED_LENGTH);
        let length = int("batchLength", size.saturating_sub(PREFIX_LENGTH))?;
        let mut out = Vec::with_capacity(size);
        out.extend_from_slice(&self.base_offset.to_be_bytes());
        out.extend_from_slice(&length.to_be_bytes());
        out.extend_from_slice(&self.partition_leader_epoch.to_be_bytes());
        out.extend_from_slice(&MAGIC.to_be_bytes());
        out.extend_from_slice(&crc32c(&checksummed).to_be_bytes());
        out.append(&mut checksummed);
        Ok(out)
    }
}
