//! Distinguishes a segment of the metadata log from a segment of a topic's partition.

use krabka_format_formatter::filesystem::{Entry, Fault};
use krabka_format_formatter::internal::layout::{
    METADATA_PARTITION, PARTITION_METADATA, QUORUM_STATE,
};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::internal::records::crc32c;
use krabka_format_formatter::internal::records::kafka::batch::{
    BatchHeader, HEADER_LENGTH, UNCHECKED_LENGTH,
};
use krabka_format_formatter::internal::records::kafka::compression::MAX_HELD_BYTES;
use krabka_format_formatter::internal::records::kafka::control::type_code;
use krabka_format_formatter::internal::records::kafka::log::{
    BatchPrefix, LENGTH_TO_MAGIC, Log, Records, Window,
};
use krabka_format_formatter::internal::records::kafka::schema::{ControlType, decode_metadata};

use super::file_name::parent_name;
use super::scan::Purpose;

/// The first byte of each metadata record's value.
const FRAME_VERSION: [u8; 1] = [1];

/// The type of krabka's barrier markers, which are control records in the logs of topics.
const BARRIER_MARKER: i16 = 1000;

/// Recognises the kind of the log in a directory by the names of the other files there. The path
/// may not show the name of the directory itself: it can be `.` or a symbolic link.
pub(crate) fn log_kind_from_listing(entries: &[Entry]) -> Option<Log> {
    let has = |name: &str| entries.iter().any(|entry| entry.name == name);
    if has(QUORUM_STATE) {
        return Some(Log::Metadata);
    }
    has(PARTITION_METADATA).then_some(Log::Partition)
}

/// Recognises the kind of a log by its directory, and by its first batch. `listed` is the result of
/// [`log_kind_from_listing`], if the directory was listed. The position of the window does not
/// change.
///
/// The first rule that applies decides:
/// 1. A log in `__cluster_metadata-0`, or beside a file `quorum-state`, is a metadata log.
/// 2. With `--deep-iteration`, any other log belongs to a topic.
/// 3. A log that begins with a control batch of KRaft is a metadata log. A log that begins with a
///    barrier marker of krabka belongs to a topic. Users cannot write control batches, and those of
///    transactions have a producer id.
/// 4. With `--verify`, a log belongs to a topic if its directory is named like a partition, such as
///    `orders-0`, or if it is beside a file `partition.metadata`. Its records do not matter, since
///    the records of users may look like metadata.
/// 5. The first batch decides, if it is valid and its records are conclusive.
/// 6. The directory decides, as in rule 4. With `--state`, its name counts only if the log is
///    empty.
///
/// # Errors
/// The file system's error.
pub(super) fn recognise(
    path: &str,
    listed: Option<Log>,
    window: &mut Window<'_>,
    expected: Log,
    purpose: Purpose,
) -> Result<Log, Fault> {
    let directory = parent_name(path);
    if directory == METADATA_PARTITION || listed == Some(Log::Metadata) {
        return Ok(Log::Metadata);
    }
    if expected == Log::Partition {
        return Ok(Log::Partition);
    }
    let by_directory = match listed {
        None if PartitionName::parse(directory).is_none() => Log::Metadata,
        // `--state` leaves out the logs of topics, so the name alone is not enough.
        None if purpose == Purpose::Replay && !window.peek(1)?.is_empty() => Log::Metadata,
        _ => Log::Partition,
    };
    let Some((header, records)) = first_batch(window)? else {
        return Ok(by_directory);
    };
    if header.attributes.is_control() && header.producer_id < 0 {
        return Ok(by_control_type(&header, records).unwrap_or(by_directory));
    }
    if purpose == Purpose::Verify && by_directory == Log::Partition {
        return Ok(Log::Partition);
    }
    Ok(by_records(&header, records).unwrap_or(by_directory))
}

/// Returns the header and the record bytes of the first batch, if its checksum is valid.
fn first_batch<'a>(window: &'a mut Window<'_>) -> Result<Option<(BatchHeader, &'a [u8])>, Fault> {
    let prefix = BatchPrefix::read(window.peek(LENGTH_TO_MAGIC)?).ok();
    let size = prefix.and_then(|prefix| usize::try_from(prefix.size()?).ok());
    let Some(size) = size.filter(|size| *size <= MAX_HELD_BYTES) else {
        return Ok(None);
    };
    let bytes = window.peek(size)?;
    let checksum = crc32c(bytes.get(UNCHECKED_LENGTH..).unwrap_or_default());
    let header = BatchHeader::read(bytes).ok();
    let header = header.filter(|header| bytes.len() == size && header.checksum == checksum);
    Ok(header.zip(bytes.get(HEADER_LENGTH..)))
}

/// Recognises the kind of a log by the first record of a control batch without a producer id.
/// Returns `None` if the type of the record is unknown.
fn by_control_type(header: &BatchHeader, records: &[u8]) -> Option<Log> {
    let mut records = Records::new(header, records).ok()?;
    match type_code(records.next().ok()??.key).ok()? {
        BARRIER_MARKER => Some(Log::Partition),
        code => ControlType::from_code(code).map(|_| Log::Metadata),
    }
}

/// Recognises the kind of a log by the records of a batch. Metadata records have no keys, and their
/// batches have no producer id.
fn by_records(header: &BatchHeader, records: &[u8]) -> Option<Log> {
    if header.producer_id >= 0 {
        return Some(Log::Partition);
    }
    let mut records = Records::new(header, records).ok()?;
    while let Some(record) = records.next().ok()? {
        if record.key.is_some() {
            return Some(Log::Partition);
        }
        if decode_metadata(record.value).is_ok() {
            return Some(Log::Metadata);
        }
        if record
            .value
            .is_some_and(|value| value.starts_with(&FRAME_VERSION))
        {
            return None; // a record type of a later release, or damaged
        }
    }
    (header.count > 0).then_some(Log::Partition)
}
