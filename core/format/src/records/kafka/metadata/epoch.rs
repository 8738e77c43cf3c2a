//! The epoch of the features. Kafka has no record for it, so krabka puts its own record into a
//! tagged field of a `NoOpRecord`.

use alloc::vec::Vec;

use crate::records::krabka::record;
use crate::records::metadata_record::MetadataRecord;

/// The bytes before krabka's record.
const PREFIX: [u8; 9] = [
    1, 20, 0, // the frame of a NoOpRecord
    1, 0xe9, 7, 14, // one tagged field, with the tag 1001 and 14 bytes
    0, 0, // the version of the field's content
];

/// Encodes the value of the record.
pub(super) fn encode(epoch: i64) -> Vec<u8> {
    [PREFIX.as_slice(), &record::encode_epoch(epoch)].concat()
}

/// Decodes the value of a record. Returns `None` if it is another record.
pub(in crate::records::kafka) fn decode(value: &[u8]) -> Option<MetadataRecord> {
    let record = record::decode(value.strip_prefix(&PREFIX)?).ok()?;
    matches!(record, MetadataRecord::FeaturesEpoch(_)).then_some(record)
}
