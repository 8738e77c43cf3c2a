//! The record batches of 0.1.0. Unlike the core's `Record`, their records have timestamps and
//! headers.

use krabka_format_core::records::crc32c;
use krabka_format_core::records::kafka::batch::{
    self, Attributes, BatchHeader, Compression, HEADER_LENGTH, Reader, UNCHECKED_LENGTH, int,
    write_part, write_signed,
};
use krabka_format_core::records::kafka::{EncodeError, FieldError};

/// Copies the fields that all kinds of batch have into a batch of another type.
macro_rules! with_header {
    ($to:path, $from:expr, $records:expr) => {{
        use $to as To;
        To {
            base_offset: $from.base_offset,
            partition_leader_epoch: $from.partition_leader_epoch,
            attributes: $from.attributes,
            last_offset_delta: $from.last_offset_delta,
            base_timestamp_ms: $from.base_timestamp_ms,
            max_timestamp_ms: $from.max_timestamp_ms,
            producer_id: $from.producer_id,
            producer_epoch: $from.producer_epoch,
            base_sequence: $from.base_sequence,
            records: $records,
        }
    }};
}

/// A record batch.
#[derive(Debug, Clone, PartialEq, Eq)]
#[deprecated(
    since = "0.1.0",
    note = "use `records::kafka::batch` to write, and `Snapshot::decode` to read"
)]
pub struct Batch {
    /// The offset of the first record. Not covered by the checksum.
    pub base_offset: i64,
    /// The epoch of the leader that appended it. Not covered by the checksum.
    pub partition_leader_epoch: i32,
    /// The compression and the type of the batch.
    pub attributes: Attributes,
    /// The offset of the last record, less the base offset.
    pub last_offset_delta: i32,
    /// The time stamp that the records' deltas count from, in milliseconds.
    pub base_timestamp_ms: i64,
    /// The highest time stamp of the records, in milliseconds.
    pub max_timestamp_ms: i64,
    /// The producer, −1 for none.
    pub producer_id: i64,
    /// The epoch of the producer, −1 for none.
    pub producer_epoch: i16,
    /// The sequence number of the first record, −1 for none.
    pub base_sequence: i32,
    /// The records.
    pub records: Vec<Record>,
}

/// An error in decoding a record batch. The messages are Kafka's, if it has an equivalent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
#[deprecated(
    since = "0.1.0",
    note = "use `records::kafka::batch` to write, and `Snapshot::decode` to read"
)]
pub enum BatchError {
    /// The bytes end inside the header.
    #[error("the header of a record batch has 61 bytes, but only {0} are left")]
    TruncatedHeader(usize),
    /// The magic is not 2.
    #[error("Record batch has the unsupported magic {0}")]
    Magic(u8),
    /// The length is less than that of the header.
    #[error(
        "Record batch is corrupt (the size {0} is smaller than the minimum allowed overhead 61)"
    )]
    Length(i64),
    /// The bytes end inside the batch.
    #[error("the record batch has {size} bytes, but only {left} are left")]
    Truncated {
        /// The declared size of the batch.
        size: usize,
        /// The number of bytes available.
        left: usize,
    },
    /// The checksum does not match.
    #[error("Record is corrupt (stored crc = {stored}, computed crc = {computed})")]
    Checksum {
        /// The checksum in the header.
        stored: u32,
        /// The checksum of the bytes.
        computed: u32,
    },
    /// The records are compressed.
    #[error("the records of the batch are compressed with {0}, which is not supported")]
    Compressed(Compression),
    /// The number of records is negative.
    #[error("Found invalid record count {0} in magic v2 batch")]
    Count(i32),
    /// There are fewer records than the header says.
    #[error("Incorrect declared batch size, premature EOF reached")]
    MissingRecords,
    /// There are bytes after the last record.
    #[error("Incorrect declared batch size, records still remaining in file")]
    RemainingRecords,
    /// A field of a record cannot be decoded.
    #[error("record {index} of the batch cannot be decoded: {}", .r#source)]
    Record {
        /// The zero-based index of the record in the batch.
        index: i32,
        /// The cause.
        r#source: FieldError,
    },
    /// A record has bytes after its last field.
    #[error("record {index} of the batch has {left} trailing byte(s)")]
    RecordLength {
        /// The zero-based index of the record in the batch.
        index: i32,
        /// The number of bytes that are left.
        left: usize,
    },
}

impl Batch {
    /// Encodes the batch.
    ///
    /// # Errors
    ///
    /// [`EncodeError::FieldTooLong`] if a length exceeds Java's `int`.
    pub fn encode(&self) -> Result<Vec<u8>, EncodeError> {
        with_header!(batch::Batch, self, Vec::new()).encode_with(&self.records, Record::encode_to)
    }

    /// Decodes the batch at the start of `bytes`, and also returns the remaining bytes. The
    /// checksum is verified before the records are decoded.
    ///
    /// # Errors
    ///
    /// Those of [`BatchError`].
    pub fn decode(bytes: &[u8]) -> Result<(Self, &[u8]), BatchError> {
        let left = bytes.len();
        let header = BatchHeader::read(bytes).or(Err(BatchError::TruncatedHeader(left)))?;
        if header.magic != 2 {
            return Err(BatchError::Magic(header.magic.cast_unsigned()));
        }
        let stated = i64::from(header.length).saturating_add(12);
        let size = header.size().ok_or(BatchError::Length(stated))?;
        let (bytes, rest) = bytes
            .split_at_checked(size)
            .ok_or(BatchError::Truncated { size, left })?;
        let covered = bytes.get(UNCHECKED_LENGTH..).unwrap_or_default();
        let stored = header.checksum;
        let computed = crc32c(covered);
        if stored != computed {
            return Err(BatchError::Checksum { stored, computed });
        }
        if let Some(compression) = header.attributes.compression() {
            return Err(BatchError::Compressed(compression));
        }
        let records = read_records(bytes.get(HEADER_LENGTH..).unwrap_or_default(), header.count)?;
        Ok((with_header!(Batch, header, records), rest))
    }
}

fn read_records(bytes: &[u8], count: i32) -> Result<Vec<Record>, BatchError> {
    if count < 0 {
        return Err(BatchError::Count(count));
    }
    let mut reader = Reader::new(bytes);
    let mut records = Vec::new();
    for index in 0..count {
        if reader.rest().is_empty() {
            return Err(BatchError::MissingRecords);
        }
        let in_record = |source| BatchError::Record { index, source };
        let mut body = read_part(&mut reader, "length")
            .and_then(|body| body.ok_or(FieldError::Null("length")))
            .map(Reader::new)
            .map_err(in_record)?;
        records.push(Record::read(&mut body).map_err(in_record)?);
        let left = body.rest().len();
        if left > 0 {
            return Err(BatchError::RecordLength { index, left });
        }
    }
    if reader.rest().is_empty() {
        Ok(records)
    } else {
        Err(BatchError::RemainingRecords)
    }
}

/// A record of a batch. `Debug` shows only the lengths of the key and the value, which may hold a
/// credential.
#[derive(Clone, PartialEq, Eq, Default, derive_more::Debug)]
#[deprecated(
    since = "0.1.0",
    note = "use `records::kafka::batch` to write, and `Snapshot::decode` to read"
)]
pub struct Record {
    /// The attributes, which are unused.
    pub attributes: i8,
    /// The time stamp, less the batch's base time stamp.
    pub timestamp_delta: i64,
    /// The offset, less the batch's base offset.
    pub offset_delta: i32,
    /// The key.
    #[debug("{:?}", key.as_ref().map(Vec::len))]
    pub key: Option<Vec<u8>>,
    /// The value.
    #[debug("{:?}", value.as_ref().map(Vec::len))]
    pub value: Option<Vec<u8>>,
    /// The headers.
    pub headers: Vec<Header>,
}

/// A header of a record.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
#[deprecated(
    since = "0.1.0",
    note = "use `records::kafka::batch` to write, and `Snapshot::decode` to read"
)]
pub struct Header {
    /// The key.
    pub key: Vec<u8>,
    /// The value.
    pub value: Option<Vec<u8>>,
}

impl Record {
    /// Appends the record with its length prefix.
    ///
    /// # Errors
    ///
    /// [`EncodeError::FieldTooLong`] if a length exceeds Java's `int`.
    pub fn encode_to(&self, out: &mut Vec<u8>) -> Result<(), EncodeError> {
        let mut body = Vec::new();
        body.extend_from_slice(&self.attributes.to_be_bytes());
        write_signed(&mut body, self.timestamp_delta);
        write_signed(&mut body, self.offset_delta);
        write_part(&mut body, "key", self.key.as_deref())?;
        write_part(&mut body, "value", self.value.as_deref())?;
        write_signed(&mut body, int("headers", self.headers.len())?);
        for Header { key, value } in &self.headers {
            write_part(&mut body, "headerKey", Some(key))?;
            write_part(&mut body, "headerValue", value.as_deref())?;
        }
        write_part(out, "record", Some(&body))
    }

    fn read(body: &mut Reader<'_>) -> Result<Self, FieldError> {
        Ok(Self {
            attributes: body.i8()?,
            timestamp_delta: body.varlong()?,
            offset_delta: body.varint()?,
            key: read_part(body, "key")?.map(<[u8]>::to_vec),
            value: read_part(body, "value")?.map(<[u8]>::to_vec),
            headers: read_headers(body)?,
        })
    }
}

fn read_headers(body: &mut Reader<'_>) -> Result<Vec<Header>, FieldError> {
    let field = "headers";
    let value = body.varint()?;
    if value < 0 {
        return Err(FieldError::Negative { field, value });
    }
    (0..value)
        .map(|_| {
            let key = read_part(body, "headerKey")?.ok_or(FieldError::Null("headerKey"))?;
            let value = read_part(body, "headerValue")?.map(<[u8]>::to_vec);
            Ok(Header {
                key: key.to_vec(),
                value,
            })
        })
        .collect()
}

fn read_part<'a>(
    reader: &mut Reader<'a>,
    field: &'static str,
) -> Result<Option<&'a [u8]>, FieldError> {
    match reader.varint()? {
        -1 => Ok(None),
        length => match usize::try_from(length) {
            Ok(length) => reader.raw(length).map(Some),
            Err(_) => Err(FieldError::Negative {
                field,
                value: length,
            }),
        },
    }
}
