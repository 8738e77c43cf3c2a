//! Iterates over the records of a batch, and decompresses them on demand.

use alloc::vec::Vec;

use super::record::{Record, RecordError};
use crate::records::kafka::batch::BatchHeader;
use crate::records::kafka::compression::{Decompressor, MAX_HELD_BYTES};
use crate::records::kafka::message::Reader;

/// The maximum number of bytes in the encoded length of a record.
const MAX_LENGTH_BYTES: usize = 5;

/// The records of a batch that are still to be read
/// (`DefaultRecordBatch.RecordIterator`).
#[derive(derive_more::Debug)]
#[debug("Records {{ .. }}")]
pub struct Records<'a> {
    header: &'a BatchHeader,
    left: i32,
    bytes: RecordSource<'a>,
}

enum RecordSource<'a> {
    Plain(Reader<'a>),
    Compressed(DecompressingReader<'a>),
}

impl<'a> Records<'a> {
    /// Creates a reader of the records in `bytes`, which follow the header.
    #[inline]
    pub fn new(header: &'a BatchHeader, bytes: &'a [u8]) -> Result<Self, RecordError> {
        // An empty batch has nothing to decompress, whatever its codec.
        let is_empty = header.count == 0 && bytes.is_empty();
        match header.attributes.compression() {
            Some(codec) if header.count >= 0 && !is_empty => {
                let bytes = DecompressingReader::new(Decompressor::new(codec, bytes)?);
                Self::from_source(header, RecordSource::Compressed(bytes))
            }
            _ => Self::plain(header, bytes),
        }
    }

    /// Creates a reader of records that are not compressed.
    #[inline]
    pub fn plain(header: &'a BatchHeader, bytes: &'a [u8]) -> Result<Self, RecordError> {
        Self::from_source(header, RecordSource::Plain(Reader::new(bytes)))
    }

    fn from_source(header: &'a BatchHeader, bytes: RecordSource<'a>) -> Result<Self, RecordError> {
        if header.count < 0 {
            return Err(RecordError::Count(header.count, header.magic));
        }
        let mut records = Self {
            header,
            left: header.count,
            bytes,
        };
        if records.left == 0 && !records.is_at_end()? {
            return Err(RecordError::Remaining);
        }
        Ok(records)
    }

    /// Reads the next record. If bytes follow the last record, returns an error instead of
    /// this record.
    #[expect(clippy::inline_always, reason = "a call copies the whole record")]
    #[inline(always)]
    #[expect(
        clippy::should_implement_trait,
        reason = "each record borrows the reader"
    )]
    pub fn next(&mut self) -> Result<Option<Record<'_>>, RecordError> {
        if self.left <= 0 {
            return Ok(None);
        }
        self.left = self.left.saturating_sub(1);
        let is_last = self.left == 0;
        let record = match &mut self.bytes {
            RecordSource::Plain(reader) => {
                let record = Record::read(reader, self.header)?;
                if is_last && !reader.rest().is_empty() {
                    return Err(RecordError::Remaining);
                }
                record
            }
            RecordSource::Compressed(bytes) => {
                Record::read(&mut Reader::new(bytes.next_record(is_last)?), self.header)?
            }
        };
        Ok(Some(record))
    }

    fn is_at_end(&mut self) -> Result<bool, RecordError> {
        Ok(match &mut self.bytes {
            RecordSource::Plain(reader) => reader.rest().is_empty(),
            RecordSource::Compressed(bytes) => bytes.peek(1)?.is_empty(),
        })
    }
}

/// Records that are decompressed as they are read. The buffer holds at most one record and one part
/// of the decompressor's output, however long the batch is.
struct DecompressingReader<'a> {
    source: Decompressor<'a>,
    buffer: Vec<u8>,
    /// The start of the next record in the buffer.
    start: usize,
}

impl<'a> DecompressingReader<'a> {
    fn new(source: Decompressor<'a>) -> Self {
        Self {
            source,
            buffer: Vec::new(),
            start: 0,
        }
    }

    /// Returns the bytes of the next record (`DefaultRecord.readFrom` of a stream).
    fn next_record(&mut self, is_last: bool) -> Result<&[u8], RecordError> {
        let mut reader = Reader::new(self.peek(MAX_LENGTH_BYTES)?);
        let buffered = reader.rest().len();
        let size = reader.varint().map_err(RecordError::from_length_error)?;
        let prefix_length = buffered.saturating_sub(reader.rest().len());
        let length = usize::try_from(size).map_err(|_| RecordError::NegativeSize(size))?;
        if length > MAX_HELD_BYTES {
            return Err(RecordError::TooLong(length));
        }
        let end = prefix_length.saturating_add(length);
        let buffered = self.peek(end.saturating_add(is_last.into()))?.len();
        if buffered < end {
            return Err(RecordError::EndOfPayload(size));
        }
        if buffered > end {
            return Err(RecordError::Remaining);
        }
        let begin = self.start;
        self.start = self.start.saturating_add(end);
        Ok(self.buffer.get(begin..self.start).unwrap_or_default())
    }

    /// Returns the next `length` bytes, or fewer if the batch ends before them.
    fn peek(&mut self, length: usize) -> Result<&[u8], RecordError> {
        if self.buffer.len().saturating_sub(self.start) < length {
            self.buffer.drain(..self.start);
            self.start = 0;
            while self.buffer.len() < length && self.source.next_part(&mut self.buffer)? {}
        }
        let buffered = self.buffer.get(self.start..).unwrap_or_default();
        Ok(buffered.get(..length).unwrap_or(buffered))
    }
}
