//! The records that disks hold, found without the program under test.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::Value;

/// A record of a topic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stored {
    /// The name of the partition's directory.
    pub partition: String,
    /// The offset.
    pub offset: i64,
    /// The value.
    pub value: String,
}

impl Stored {
    /// Returns whether the `forecast` of a plan names the record as one that goes out of service.
    /// Of a batch with a wrong offset or epoch, it names only the partition.
    pub fn is_named_in(&self, forecast: &Value, is_served: bool) -> bool {
        let list = |value: &Value| value.as_array().expect("a list").clone();
        let has_it = |range: &Value| {
            (range["start"].as_i64()..range["end"].as_i64()).contains(&Some(self.offset))
        };
        list(&forecast["setAside"]).iter().any(|it| {
            let topic = it["topic"].as_str().expect("a name");
            format!("{topic}-{}", it["partition"]) == self.partition
                && (list(&it["onlyHere"]).iter().any(has_it) || it["misfits"] != 0 && !is_served)
        })
    }
}

/// Returns the records of all sound, uncompressed batches below a folder. It enters no folder whose
/// name begins with two underscores, and none that Kafka has given up.
pub fn records_below(folder: &Path) -> BTreeSet<Stored> {
    let mut all = BTreeSet::new();
    let name = |path: &Path| {
        path.file_name()
            .expect("a name")
            .to_string_lossy()
            .into_owned()
    };
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let path = &entry.expect("an entry").path();
        let own = name(path);
        if own.starts_with("__") || own.ends_with("-delete") || own.ends_with("-stray") {
            continue;
        }
        if path.is_dir() {
            all.extend(records_below(path));
        } else if path.extension().is_some_and(|it| it == "log") {
            // A running node removes files.
            let bytes = fs::read(path).unwrap_or_default();
            let mut at = 0;
            while at < bytes.len() {
                at += sound_batch(&bytes[at..]).map_or(1, |batch| {
                    all.extend(records(&name(folder), batch));
                    batch.len()
                });
            }
        }
    }
    all
}

/// Returns the batch with which these bytes begin (`DefaultRecordBatch`).
fn sound_batch(bytes: &[u8]) -> Option<&[u8]> {
    let number = |at: usize| Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?));
    let batch = bytes.get(..12 + number(8)? as usize)?;
    (batch.len() >= 61 && batch[16] == 2 && Some(crc32c::crc32c(&batch[21..])) == number(17))
        .then_some(batch)
}

fn records(partition: &str, batch: &[u8]) -> Vec<Stored> {
    assert_eq!(batch[22] % 8, 0, "{partition} is compressed");
    let base = i64::from_be_bytes(*batch.first_chunk().expect("a header"));
    let is_marker = batch[22] & 0x20 != 0;
    let (mut rest, mut all) = (&batch[61..], Vec::new());
    while !rest.is_empty() && !is_marker {
        let record = &mut &sized(&mut rest)[1..];
        let (_time, delta, _key) = (varint(record), varint(record), sized(record));
        let value = String::from_utf8_lossy(sized(record)).into();
        all.push(Stored {
            partition: partition.into(),
            offset: base + delta,
            value,
        });
    }
    all
}

fn sized<'a>(bytes: &mut &'a [u8]) -> &'a [u8] {
    let size = usize::try_from(varint(bytes)).unwrap_or(0);
    bytes.split_off(..size).expect("a whole field")
}

fn varint(bytes: &mut &[u8]) -> i64 {
    let last = bytes
        .iter()
        .position(|byte| *byte < 0x80)
        .expect("a last byte");
    let own = bytes.split_off(..=last).expect("a whole number");
    let zigzag = own
        .iter()
        .rev()
        .fold(0, |sum, byte| sum << 7 | i64::from(byte & 0x7f));
    (zigzag >> 1) ^ -(zigzag & 1)
}
