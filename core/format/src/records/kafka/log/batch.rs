//! A batch as it is in a file, whether or not it is whole.

use super::window::to_u64;
use crate::records::kafka::batch::{BatchHeader, PREFIX_LENGTH};
use crate::records::kafka::message::{FieldError, Reader};

/// The length of a header up to and including its magic
/// (`Records.HEADER_SIZE_UP_TO_MAGIC`). If at most this many bytes are left, no batch
/// follows.
pub(crate) const LENGTH_TO_MAGIC: usize = 17;

/// The minimum length of a batch of any magic (`LegacyRecord.RECORD_OVERHEAD_V0`).
pub(crate) const LEAST_LENGTH: i32 = 14;

/// The fields at the beginning of a batch header, without the leader epoch. They show the size and
/// the format of the batch.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Prefix {
    pub(crate) base_offset: i64,
    pub(crate) length: i32,
    pub(crate) magic: i8,
}

impl Prefix {
    pub(crate) fn read(bytes: &[u8]) -> Result<Self, FieldError> {
        let mut reader = Reader::new(bytes);
        Ok(Self {
            base_offset: reader.i64()?,
            length: reader.i32()?,
            magic: {
                reader.i32()?;
                reader.i8()?
            },
        })
    }

    /// Returns the size of the whole batch, or `None` if its length is too small.
    pub(crate) fn size(&self) -> Option<u64> {
        let length = u64::try_from(self.length).ok()?;
        (self.length >= LEAST_LENGTH).then(|| length.saturating_add(to_u64(PREFIX_LENGTH)))
    }
}

/// A batch of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Batch {
    /// The position in the file where the batch begins.
    pub(crate) position: u64,
    pub(crate) header: BatchHeader,
    /// True if the checksum is right.
    pub(crate) is_valid: bool,
}

impl Batch {
    /// Returns the size of the batch according to its header.
    pub(crate) fn size(&self) -> u64 {
        let length = u64::try_from(self.header.length).unwrap_or(0);
        length.saturating_add(to_u64(PREFIX_LENGTH))
    }
}
