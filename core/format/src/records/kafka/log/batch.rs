//! The position and header of a batch in a file. The batch may be truncated or damaged.

use super::window::to_u64;
use crate::records::kafka::batch::{BatchHeader, PREFIX_LENGTH};
use crate::records::kafka::message::{FieldError, Reader};

/// The length of a header up to and including its magic
/// (`Records.HEADER_SIZE_UP_TO_MAGIC`). If at most this many bytes are left, no batch
/// follows.
pub const LENGTH_TO_MAGIC: usize = 17;

/// The minimum length of a batch of any magic (`LegacyRecord.RECORD_OVERHEAD_V0`).
pub(crate) const MIN_LENGTH: i32 = 14;

/// The leading header fields that all magic versions share, which give a batch's size and format.
#[derive(Debug, Clone, Copy)]
pub struct BatchPrefix {
    pub base_offset: i64,
    pub length: i32,
    pub magic: i8,
}

impl BatchPrefix {
    #[inline]
    pub fn read(bytes: &[u8]) -> Result<Self, FieldError> {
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
    #[inline]
    pub fn size(&self) -> Option<u64> {
        let length = u64::try_from(self.length).ok()?;
        (self.length >= MIN_LENGTH).then(|| length.saturating_add(to_u64(PREFIX_LENGTH)))
    }
}

/// A batch that was found in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// The position in the file where the batch begins.
    pub position: u64,
    pub header: BatchHeader,
    /// True if the checksum is right.
    pub is_valid: bool,
}

impl Batch {
    /// Returns the size of the batch according to its header.
    pub fn size(&self) -> u64 {
        let length = u64::try_from(self.header.length).unwrap_or(0);
        length.saturating_add(to_u64(PREFIX_LENGTH))
    }
}
