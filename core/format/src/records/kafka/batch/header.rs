//! The header of a record batch, as it is stored. The callers of [`BatchHeader::read`]
//! check whether the batch is complete.

use super::Attributes;
use crate::records::kafka::message::{FieldError, Reader};

/// The length of a batch's header.
pub const HEADER_LENGTH: usize = 61;

/// The number of bytes that the length of a batch does not count: the base
/// offset and the length itself (Kafka's `Records.LOG_OVERHEAD`).
pub(crate) const PREFIX_LENGTH: usize = 12;

/// The number of bytes at the beginning of a batch that the checksum does not cover.
pub const UNCHECKED_LENGTH: usize = 21;

/// The magic of every batch of a metadata log.
pub const MAGIC: i8 = 2;

/// The header of a batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchHeader {
    pub base_offset: i64,
    pub length: i32,
    pub partition_leader_epoch: i32,
    pub magic: i8,
    pub checksum: u32,
    pub attributes: Attributes,
    pub last_offset_delta: i32,
    pub base_timestamp_ms: i64,
    pub max_timestamp_ms: i64,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub base_sequence: i32,
    pub count: i32,
}

impl BatchHeader {
    /// Reads the header at the beginning of `bytes`.
    #[inline]
    pub fn read(bytes: &[u8]) -> Result<Self, FieldError> {
        let header: [u8; HEADER_LENGTH] = Reader::new(bytes).chunk()?;
        let mut reader = Reader::new(&header);
        Ok(Self {
            base_offset: reader.i64()?,
            length: reader.i32()?,
            partition_leader_epoch: reader.i32()?,
            magic: reader.i8()?,
            checksum: reader.chunk().map(u32::from_be_bytes)?,
            attributes: Attributes(reader.i16()?),
            last_offset_delta: reader.i32()?,
            base_timestamp_ms: reader.i64()?,
            max_timestamp_ms: reader.i64()?,
            producer_id: reader.i64()?,
            producer_epoch: reader.i16()?,
            base_sequence: reader.i32()?,
            count: reader.i32()?,
        })
    }

    /// Returns the size of the whole batch, or `None` if the stated length is too small for
    /// a header.
    pub fn size(&self) -> Option<usize> {
        usize::try_from(self.length)
            .ok()
            .and_then(|length| length.checked_add(PREFIX_LENGTH))
            .filter(|size| *size >= HEADER_LENGTH)
    }

    /// Returns the offset of the last record, as Java computes it.
    pub fn last_offset(&self) -> i64 {
        let delta = i64::from(self.last_offset_delta);
        self.base_offset.wrapping_add(delta)
    }

    /// Returns the sequence number of the last record, or −1 if the records have no
    /// sequence numbers.
    pub fn last_sequence(&self) -> i32 {
        match self.base_sequence {
            -1 => -1,
            sequence => increment_sequence(sequence, self.last_offset_delta),
        }
    }

    /// Returns the sequence number of the record with this offset delta, or −1 if the
    /// records have no sequence numbers.
    pub(crate) fn sequence(&self, offset_delta: i32) -> i32 {
        match self.base_sequence {
            sequence @ 0.. => increment_sequence(sequence, offset_delta),
            _ => -1,
        }
    }
}

/// Adds a delta to a sequence number (`DefaultRecordBatch.incrementSequence`, in Java's
/// arithmetic). After 2³¹ − 1, sequence numbers start over at 0.
fn increment_sequence(sequence: i32, delta: i32) -> i32 {
    let max_without_wrap = i32::MAX.wrapping_sub(delta);
    if sequence > max_without_wrap {
        delta
            .wrapping_sub(i32::MAX.wrapping_sub(sequence))
            .wrapping_sub(1)
    } else {
        sequence.wrapping_add(delta)
    }
}
