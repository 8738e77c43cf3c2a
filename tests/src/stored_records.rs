//! Reads the topic records in log directories, independently of the program under test. Tests of
//! `restore` use it to count records before and after.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::Value;

/// A record of a topic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredRecord {
    /// The name of the partition's directory.
    pub partition: String,
    /// The offset.
    pub offset: i64,
    /// The value.
    pub value: String,
}

impl StoredRecord {
    /// Returns whether a restore plan's `forecast` lists this record as set aside. For out-of-order
    /// batches (`misfits`), the forecast names only the partition.
    pub fn is_set_aside_in(&self, forecast: &Value, is_served: bool) -> bool {
        let list = |value: &Value| value.as_array().expect("a list").clone();
        let contains_offset = |range: &Value| {
            (range["start"].as_i64()..range["end"].as_i64()).contains(&Some(self.offset))
        };
        list(&forecast["setAside"]).iter().any(|item| {
            let topic = item["topic"].as_str().expect("a name");
            format!("{topic}-{}", item["partition"]) == self.partition
                && (list(&item["onlyHere"]).iter().any(contains_offset)
                    || item["misfits"] != 0 && !is_served)
        })
    }
}

/// Returns the records of all valid batches below a directory, which must be uncompressed. Skips
/// internal topics (`__…`), and `-delete` and `-stray` directories.
pub fn records_below(directory: &Path) -> BTreeSet<StoredRecord> {
    let mut records = BTreeSet::new();
    let name = |path: &Path| {
        path.file_name()
            .expect("a name")
            .to_string_lossy()
            .into_owned()
    };
    for entry in fs::read_dir(directory).into_iter().flatten() {
        let path = &entry.expect("an entry").path();
        let entry_name = name(path);
        if entry_name.starts_with("__")
            || entry_name.ends_with("-delete")
            || entry_name.ends_with("-stray")
        {
            continue;
        }
        if path.is_dir() {
            records.extend(records_below(path));
        } else if path.extension().is_some_and(|item| item == "log") {
            // A running node removes files.
            let bytes = fs::read(path).unwrap_or_default();
            let mut position = 0;
            while position < bytes.len() {
                position += valid_batch(&bytes[position..]).map_or(1, |batch| {
                    records.extend(decode_records(&name(directory), batch));
                    batch.len()
                });
            }
        }
    }
    records
}

/// Returns the batch with which these bytes begin (`DefaultRecordBatch`). Its 61-byte header has
/// the length at byte 8, the magic at 16, the CRC at 17, and the attributes at 21 and 22.
fn valid_batch(bytes: &[u8]) -> Option<&[u8]> {
    let read_u32 =
        |position: usize| Some(u32::from_be_bytes(*bytes.get(position..)?.first_chunk()?));
    let batch = bytes.get(..12 + read_u32(8)? as usize)?;
    (batch.len() >= 61 && batch[16] == 2 && Some(crc32c::crc32c(&batch[21..])) == read_u32(17))
        .then_some(batch)
}

fn decode_records(partition: &str, batch: &[u8]) -> Vec<StoredRecord> {
    assert_eq!(batch[22] % 8, 0, "{partition} is compressed");
    let base = i64::from_be_bytes(*batch.first_chunk().expect("a header"));
    let is_control_batch = batch[22] & 0x20 != 0;
    let mut rest = &batch[61..];
    let mut records = Vec::new();
    while !rest.is_empty() && !is_control_batch {
        let record = &mut &length_prefixed(&mut rest)[1..];
        let _timestamp_delta = varint(record);
        let delta = varint(record);
        let _key = length_prefixed(record);
        let value = String::from_utf8_lossy(length_prefixed(record)).into();
        records.push(StoredRecord {
            partition: partition.into(),
            offset: base + delta,
            value,
        });
    }
    records
}

fn length_prefixed<'a>(bytes: &mut &'a [u8]) -> &'a [u8] {
    let size = usize::try_from(varint(bytes)).unwrap_or(0);
    bytes.split_off(..size).expect("a whole field")
}

fn varint(bytes: &mut &[u8]) -> i64 {
    let last = bytes
        .iter()
        .position(|byte| *byte < 0x80)
        .expect("a last byte");
    let encoded = bytes.split_off(..=last).expect("a whole number");
    let zigzag = encoded
        .iter()
        .rev()
        .fold(0, |sum, byte| sum << 7 | i64::from(byte & 0x7f));
    (zigzag >> 1) ^ -(zigzag & 1)
}
