//! The snapshot of a metadata log (`RecordsSnapshotWriter`). The first batch
//! has control records and begins with the snapshot's header. Batches of
//! metadata records follow. The last batch has the snapshot's footer. Offsets
//! in the file begin at 0.

use alloc::vec;
use alloc::vec::Vec;

use super::batch::Attributes;
use super::control::ControlError;
use super::error::EncodeError;
use super::log::{LogDamage, to_u64};
use super::schema::PayloadError;
use crate::records::control_record::ControlRecord;
use crate::records::metadata_record::MetadataRecord;
use crate::records::topic_config::join_settings;

mod read;
#[cfg(test)]
mod tests;
mod write;

pub use super::batch::MAX_BATCH_BYTES;
use read::{RecordFilter, read};
use write::data_record;
pub use write::{FileWriter, control_record};
pub use write::{Timestamps, zero_checkpoint};

/// A decoded snapshot, from which the same bytes can be encoded again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    /// The epoch of the last record that the snapshot contains.
    pub epoch: i32,
    /// The batches. The first batch begins with the header. The last batch has only the
    /// footer.
    pub batches: Vec<SnapshotBatch>,
}

/// A batch of a snapshot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotBatch {
    /// The offset of the batch's first record, which is the number of records before the
    /// batch.
    pub base_offset: i64,
    /// The timestamp of every record, in milliseconds since the epoch.
    pub timestamp_ms: i64,
    /// The records.
    pub records: SnapshotRecords,
}

/// The records of one batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SnapshotRecords {
    /// Control records.
    Control(Vec<ControlRecord>),
    /// Metadata records, each with its schema version. Each topic setting is a separate record
    /// here; [`Snapshot::into_metadata_records`] merges them.
    Metadata(Vec<(MetadataRecord, i16)>),
}

/// The reason why bytes are not a snapshot in Kafka's form.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub enum SnapshotError {
    /// A batch is damaged.
    #[display("the snapshot is unreadable from position {position}: {damage}")]
    Log {
        /// The position in the file.
        position: u64,
        /// The damage at this position.
        damage: LogDamage,
    },
    /// A batch is valid, but Kafka writes it differently in a snapshot.
    #[display("the batch at position {_0} is valid, but Kafka writes snapshot batches differently")]
    UnusualBatch(u64),
    /// A control record cannot be decoded.
    #[display("the control record at offset {offset} cannot be decoded: {source}")]
    Control {
        /// The record's offset.
        offset: i64,
        /// The cause.
        source: ControlError,
    },
    /// A metadata record cannot be decoded.
    #[display("the record at offset {offset} cannot be decoded: {source}")]
    Metadata {
        /// The record's offset.
        offset: i64,
        /// The cause.
        source: PayloadError,
    },
    /// The record at this offset is not a bootstrap record.
    #[display("the record at offset {_0} is not a bootstrap record")]
    OtherRecord(i64),
    /// The first record is not the header.
    #[display("the snapshot does not begin with its header")]
    NoHeader,
    /// The last batch is not the footer.
    #[display("the snapshot does not end with its footer")]
    NoFooter,
    /// There is a header or a footer in the middle of the snapshot.
    #[display("the control record at offset {_0} is out of place")]
    Misplaced(i64),
}

/// A message includes that of its cause, so the chain continues with the cause's own source.
impl core::error::Error for SnapshotError {
    fn source(&self) -> Option<&(dyn core::error::Error + 'static)> {
        match self {
            Self::Log { damage, .. } => damage.source(),
            Self::Control { source, .. } => source.source(),
            Self::Metadata { source, .. } => source.source(),
            Self::UnusualBatch(_)
            | Self::OtherRecord(_)
            | Self::NoHeader
            | Self::NoFooter
            | Self::Misplaced(_) => None,
        }
    }
}

impl SnapshotError {
    /// Returns whether the snapshot may be valid, and merely differs from what a formatter writes.
    pub(crate) const fn may_be_valid(&self) -> bool {
        matches!(
            self,
            Self::UnusualBatch(_) | Self::OtherRecord(_) | Self::Misplaced(_)
        )
    }
}

/// Returns the metadata records of a `bootstrap.checkpoint`, or of a snapshot with only such records.
///
/// # Errors
/// The file is damaged, or has a record that a format cannot write.
pub fn read_checkpoint(bytes: &[u8]) -> Result<Vec<MetadataRecord>, SnapshotError> {
    Ok(Snapshot::decode(bytes)?.into_metadata_records().collect())
}

impl Snapshot {
    /// Encodes the snapshot. Its division into batches stays the same.
    ///
    /// # Errors
    ///
    /// See [`EncodeError`].
    pub fn encode(&self) -> Result<Vec<u8>, EncodeError> {
        let mut file = FileWriter::new(self.epoch);
        for batch in &self.batches {
            let (attributes, records) = match &batch.records {
                SnapshotRecords::Control(records) => (
                    Attributes::CONTROL,
                    records
                        .iter()
                        .map(control_record)
                        .collect::<Result<_, _>>()?,
                ),
                SnapshotRecords::Metadata(records) => (
                    Attributes::DATA,
                    records
                        .iter()
                        .map(|(record, version)| data_record(record, *version))
                        .collect::<Result<_, _>>()?,
                ),
            };
            file.next_offset = batch.base_offset;
            file.batch(attributes, batch.timestamp_ms, records)?;
        }
        Ok(file.out)
    }

    /// Decodes a snapshot. [`encode`](Self::encode) returns the same bytes again.
    ///
    /// # Errors
    ///
    /// See [`SnapshotError`].
    ///
    /// ```
    /// use krabka_format_formatter::internal::records::kafka::{
    ///     Snapshot, SnapshotError, Timestamps, zero_checkpoint,
    /// };
    /// use krabka_format_formatter::records::{FeatureLevel, MetadataRecord};
    ///
    /// let level = MetadataRecord::FeatureLevel(FeatureLevel {
    ///     name: "metadata.version".to_owned(),
    ///     level: 29,
    /// });
    /// let bytes = zero_checkpoint(Timestamps::all(0), &[], &[level], 29)?;
    /// let snapshot = Snapshot::decode(&bytes)?;
    /// assert_eq!((snapshot.epoch, snapshot.batches.len()), (0, 3));
    /// assert_eq!(Snapshot::decode(&[]), Err(SnapshotError::NoHeader));
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn decode(bytes: &[u8]) -> Result<Self, SnapshotError> {
        let (snapshot, positions) = read(bytes, RecordFilter::All)?;
        let encoded = snapshot.encode().unwrap_or_default();
        if encoded == bytes {
            return Ok(snapshot);
        }
        let common_prefix = encoded.iter().zip(bytes).take_while(|(a, b)| a == b);
        let first_difference = to_u64(common_prefix.count());
        let batch = positions
            .into_iter()
            .rfind(|position| *position <= first_difference);
        Err(SnapshotError::UnusualBatch(batch.unwrap_or(0)))
    }

    /// Like [`decode`](Self::decode), but skips records that are not bootstrap records. Also
    /// accepts a batch that is too large for [`encode`](Self::encode), because krabka writes all
    /// metadata records into one batch.
    pub(crate) fn decode_bootstrap(bytes: &[u8]) -> Result<Self, SnapshotError> {
        let error = match Self::decode(bytes) {
            Err(error @ (SnapshotError::OtherRecord(_) | SnapshotError::UnusualBatch(_))) => error,
            result => return result,
        };
        let (snapshot, _) = read(bytes, RecordFilter::Bootstrap)?;
        if let SnapshotError::UnusualBatch(_) = error
            && !matches!(snapshot.encode(), Err(EncodeError::BatchTooLarge { .. }))
        {
            return Err(error);
        }
        Ok(snapshot)
    }

    /// Decodes only the control records of a snapshot. The batches of metadata records are empty.
    pub(crate) fn decode_control(bytes: &[u8]) -> Result<Self, SnapshotError> {
        Ok(read(bytes, RecordFilter::Control)?.0)
    }

    /// Returns the metadata records, in their order. All settings of a topic become one record.
    pub fn into_metadata_records(self) -> impl Iterator<Item = MetadataRecord> {
        let batches = self.batches.into_iter();
        let records = batches.filter_map(|batch| match batch.records {
            SnapshotRecords::Metadata(records) => Some(records),
            SnapshotRecords::Control(_) => None,
        });
        join_settings(records.flatten().map(|(record, _)| record)).into_iter()
    }

    /// Returns the control records, in their order.
    pub fn into_control_records(self) -> impl Iterator<Item = ControlRecord> {
        let batches = self.batches.into_iter();
        let records = batches.filter_map(|batch| match batch.records {
            SnapshotRecords::Control(records) => Some(records),
            SnapshotRecords::Metadata(_) => None,
        });
        records.flatten()
    }

    /// Checks that the snapshot begins with its header and ends with its footer. There must
    /// be exactly one header and one footer. The last batch must have only the footer.
    fn check_header_and_footer(&self) -> Result<(), SnapshotError> {
        let [first, between @ .., last] = self.batches.as_slice() else {
            return Err(if self.batches.is_empty() {
                SnapshotError::NoHeader
            } else {
                SnapshotError::NoFooter
            });
        };
        let SnapshotRecords::Control(header) = &first.records else {
            return Err(SnapshotError::NoHeader);
        };
        let Some((ControlRecord::SnapshotHeader { .. }, header)) = header.split_first() else {
            return Err(SnapshotError::NoHeader);
        };
        if last.records != SnapshotRecords::Control(vec![ControlRecord::SnapshotFooter]) {
            return Err(SnapshotError::NoFooter);
        }
        reject_header_or_footer(header, first.base_offset.saturating_add(1))?;
        for batch in between {
            if let SnapshotRecords::Control(records) = &batch.records {
                reject_header_or_footer(records, batch.base_offset)?;
            }
        }
        Ok(())
    }
}

fn reject_header_or_footer(
    records: &[ControlRecord],
    base_offset: i64,
) -> Result<(), SnapshotError> {
    for (offset, record) in (base_offset..).zip(records) {
        if let ControlRecord::SnapshotHeader { .. } | ControlRecord::SnapshotFooter = record {
            return Err(SnapshotError::Misplaced(offset));
        }
    }
    Ok(())
}
