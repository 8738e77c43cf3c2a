//! One record of a batch, read in place as Kafka's `DefaultRecord.readFrom` reads it,
//! without copying.

use crate::records::kafka::batch::BatchHeader;
use crate::records::kafka::compression::{DecompressError, MAX_HELD_BYTES};
use crate::records::kafka::message::{FieldError, Reader};

/// A record that borrows the bytes of its batch.
#[derive(Debug, Clone)]
pub struct Record<'a> {
    pub offset: i64,
    pub timestamp_ms: i64,
    pub sequence: i32,
    pub key: Option<&'a [u8]>,
    pub value: Option<&'a [u8]>,
    header_count: i32,
    headers: &'a [u8],
}

/// The reason why a record cannot be read. The texts are Kafka's, except for `TooLong` and for some
/// causes in `Decompress`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[allow(missing_docs, reason = "the messages describe the variants")]
pub enum RecordError {
    #[error("Incorrect declared batch size, premature EOF reached")]
    Missing,
    #[error("Incorrect declared batch size, records still remaining in file")]
    Remaining,
    #[error("Found invalid record count {0} in magic v{1} batch")]
    Count(i32, i8),
    #[error("{0}")]
    Length(FieldError),
    #[error(
        "Invalid record size: expected {expected} bytes in record payload, but instead the buffer has only {left} remaining bytes."
    )]
    Size { expected: i32, left: usize },
    #[error(
        "Invalid record size: expected to read {expected} bytes in record payload, but instead read {read}"
    )]
    OtherSize { expected: i32, read: usize },
    #[error("Invalid record size: {0} is negative.")]
    NegativeSize(i32),
    #[error(
        "Invalid record size: expected {0} bytes in record payload, but the record payload reached EOF."
    )]
    EndOfPayload(i32),
    #[error("a record of {0} bytes exceeds the limit of {max} MiB", max = MAX_HELD_BYTES >> 20)]
    TooLong(usize),
    #[error("Found invalid record structure")]
    Structure,
    #[error("Found invalid number of record headers {0}")]
    NegativeHeaders(i32),
    #[error(
        "Found invalid number of record headers. {0} is larger than the remaining size of the buffer"
    )]
    TooManyHeaders(i32),
    #[error("Invalid negative header key size {0}")]
    HeaderKey(i32),
    #[error("Failed to decompress record stream: {0}")]
    Decompress(DecompressError),
}

impl From<DecompressError> for RecordError {
    fn from(cause: DecompressError) -> Self {
        Self::Decompress(cause)
    }
}

impl RecordError {
    /// Returns whether the record was skipped because it needs too much memory, which is not
    /// damage.
    pub(crate) const fn is_memory_limit(&self) -> bool {
        matches!(
            self,
            Self::TooLong(_) | Self::Decompress(DecompressError::TooMuchMemory)
        )
    }

    /// Converts the error of reading a record's length.
    pub(crate) fn from_length_error(error: FieldError) -> Self {
        match error {
            FieldError::Underflow { .. } => Self::Missing,
            other => Self::Length(other),
        }
    }
}

#[expect(clippy::inline_always, reason = "a call copies the whole record")]
impl<'a> Record<'a> {
    /// Reads the next record of the batch with this header.
    #[inline(always)]
    pub(crate) fn read(reader: &mut Reader<'a>, batch: &BatchHeader) -> Result<Self, RecordError> {
        let expected = reader.varint().map_err(RecordError::from_length_error)?;
        let left = reader.rest().len();
        if usize::try_from(expected).is_ok_and(|expected| expected > left) {
            return Err(RecordError::Size { expected, left });
        }
        let record = Self::read_body(reader, batch)?;
        let read = left.saturating_sub(reader.rest().len());
        if usize::try_from(expected) != Ok(read) {
            return Err(RecordError::OtherSize { expected, read });
        }
        Ok(record)
    }

    #[inline(always)]
    fn read_body(reader: &mut Reader<'a>, batch: &BatchHeader) -> Result<Self, RecordError> {
        let invalid_structure = |_| RecordError::Structure;
        reader.i8().map_err(invalid_structure)?; // the attributes, all of which are unused
        // Fast path: in a metadata log, the timestamp delta is 0.
        let timestamp_delta = match reader.rest() {
            [0, rest @ ..] => {
                *reader = Reader::new(rest);
                0
            }
            _ => reader.varlong().map_err(invalid_structure)?,
        };
        let offset_delta = reader.varint().map_err(invalid_structure)?;
        let key = read_nullable_bytes(reader).map_err(invalid_structure)?;
        let value = read_nullable_bytes(reader).map_err(invalid_structure)?;
        let header_count = reader.varint().map_err(invalid_structure)?;
        let headers = reader.rest();
        if header_count != 0 {
            skip_headers(reader, header_count)?;
        }
        Ok(Self {
            offset: batch.base_offset.wrapping_add(i64::from(offset_delta)),
            timestamp_ms: if batch.attributes.is_log_append_time() {
                batch.max_timestamp_ms
            } else {
                batch.base_timestamp_ms.wrapping_add(timestamp_delta)
            },
            sequence: batch.sequence(offset_delta),
            key,
            value,
            header_count,
            headers,
        })
    }

    /// Returns the keys of the headers.
    pub fn header_keys(&self) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let mut reader = Reader::new(self.headers);
        (0..self.header_count).map_while(move |_| {
            let key = read_nullable_bytes(&mut reader).ok()?;
            read_nullable_bytes(&mut reader).ok()?;
            key
        })
    }
}

#[inline]
fn skip_headers(reader: &mut Reader<'_>, count: i32) -> Result<(), RecordError> {
    match usize::try_from(count) {
        Err(_) => return Err(RecordError::NegativeHeaders(count)),
        Ok(number) if number > reader.rest().len() => {
            return Err(RecordError::TooManyHeaders(count));
        }
        Ok(_) => {}
    }
    for _ in 0..count {
        let size = reader.varint().map_err(|_| RecordError::Structure)?;
        let length = usize::try_from(size).map_err(|_| RecordError::HeaderKey(size))?;
        reader.raw(length).map_err(|_| RecordError::Structure)?;
        read_nullable_bytes(reader).map_err(|_| RecordError::Structure)?;
    }
    Ok(())
}

/// Reads a length and that many bytes. Returns `None` if the length is negative.
#[inline]
fn read_nullable_bytes<'a>(reader: &mut Reader<'a>) -> Result<Option<&'a [u8]>, FieldError> {
    match usize::try_from(reader.varint()?) {
        Ok(length) => reader.raw(length).map(Some),
        Err(_) => Ok(None),
    }
}
