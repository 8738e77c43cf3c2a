//! Decodes a snapshot with the log reader, and stops at the first error.

use alloc::vec::Vec;

use super::{Snapshot, SnapshotBatch, SnapshotError, SnapshotRecords};
use crate::records::control_record::ControlRecord;
use crate::records::kafka::log::{
    self, Batch, ExpectedBatch, Log, LogDamage, Record, Unread, Visitor, Window,
};
use crate::records::kafka::schema::metadata_records::is_newer_type;
use crate::records::kafka::schema::{PayloadError, decode_metadata, later_version};
use crate::records::kafka::{control, metadata};
use crate::records::metadata_record::MetadataRecord;

/// The records to decode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RecordFilter {
    /// All records. A metadata record that is not a bootstrap record is an error.
    All,
    /// Control records and bootstrap records.
    Bootstrap,
    /// Control records only.
    Control,
}

/// Reads the batches of a snapshot, and the position of each.
pub(super) fn read(
    mut bytes: &[u8],
    filter: RecordFilter,
) -> Result<(Snapshot, Vec<u64>), SnapshotError> {
    let mut builder = SnapshotBuilder {
        snapshot: Snapshot {
            epoch: 0,
            batches: Vec::new(),
        },
        positions: Vec::new(),
        filter,
        error: None,
    };
    let mut window = Window::new(&mut bytes, None);
    let expected = ExpectedBatch {
        is_snapshot: true,
        ..ExpectedBatch::new(Some(0), Log::Metadata)
    };
    // Reading from memory cannot fail.
    let result = log::read(&mut window, expected, &mut builder);
    match builder.error {
        None if result.is_ok() => {
            builder.snapshot.check_header_and_footer()?;
            Ok((builder.snapshot, builder.positions))
        }
        error => Err(error.unwrap_or(SnapshotError::NoFooter)),
    }
}

struct SnapshotBuilder {
    snapshot: Snapshot,
    positions: Vec<u64>,
    filter: RecordFilter,
    /// The first error.
    error: Option<SnapshotError>,
}

impl SnapshotBuilder {
    fn fail(&mut self, error: SnapshotError) {
        self.error.get_or_insert(error);
    }
}

impl Visitor for SnapshotBuilder {
    const IS_STRICT: bool = true;

    fn batch(&mut self, batch: &Batch) {
        let header = &batch.header;
        // A compressed batch of a few KB can have records of many GB, which would all be in memory.
        // If the checksum is wrong, the reader reports that instead.
        if batch.is_valid && header.attributes.compression().is_some() {
            self.fail(SnapshotError::UnusualBatch(batch.position));
        }
        if self.snapshot.batches.is_empty() {
            self.snapshot.epoch = header.partition_leader_epoch;
        }
        self.positions.push(batch.position);
        self.snapshot.batches.push(SnapshotBatch {
            base_offset: header.base_offset,
            timestamp_ms: header.base_timestamp_ms,
            records: if header.attributes.is_control() {
                SnapshotRecords::Control(Vec::new())
            } else {
                SnapshotRecords::Metadata(Vec::new())
            },
        });
    }

    fn record(&mut self, _: &Batch, record: &Record<'_>) {
        let Some(batch) = self.snapshot.batches.last_mut() else {
            return;
        };
        if self.error.is_some() {
            return;
        }
        let result = match &mut batch.records {
            SnapshotRecords::Control(records) => {
                control_record(record).map(|record| records.push(record))
            }
            SnapshotRecords::Metadata(_) if self.filter == RecordFilter::Control => return,
            SnapshotRecords::Metadata(records) => {
                metadata_record(record).map(|record| records.push(record))
            }
        };
        match result {
            Err(SnapshotError::OtherRecord(_)) if self.filter == RecordFilter::Bootstrap => {}
            Err(error) => self.fail(error),
            Ok(()) => {}
        }
    }

    fn unread(&mut self, position: u64, _offset: i64, _reason: Unread) {
        self.fail(SnapshotError::UnusualBatch(position));
    }

    fn damage(&mut self, position: u64, _offset: i64, damage: LogDamage) {
        self.fail(SnapshotError::Log { position, damage });
    }

    fn should_continue(&mut self, _position: u64) -> bool {
        self.error.is_none()
    }
}

fn control_record(record: &Record<'_>) -> Result<ControlRecord, SnapshotError> {
    let offset = record.offset;
    control::decode(record.key, record.value)
        .map_err(|source| SnapshotError::Control { offset, source })
}

fn metadata_record(record: &Record<'_>) -> Result<(MetadataRecord, i16), SnapshotError> {
    let offset = record.offset;
    let message = decode_metadata(record.value).map_err(|source| {
        let has_newer_type = matches!(source, PayloadError::UnknownType(id) if is_newer_type(id));
        if has_newer_type || record.value.and_then(later_version).is_some() {
            SnapshotError::OtherRecord(offset)
        } else {
            SnapshotError::Metadata { offset, source }
        }
    })?;
    let version = message.version();
    if let Some(epoch) = record.value.and_then(metadata::epoch::decode) {
        return Ok((epoch, version));
    }
    match metadata::from_message(message) {
        Ok(Some(record)) => Ok((record, version)),
        Ok(None) | Err(_) => Err(SnapshotError::OtherRecord(offset)),
    }
}
