//! Reads the end of a log and appends to it, independently of the program under test.
//!
//! Byte positions in a batch header: base offset 0, length 8, leader epoch 12, CRC 17,
//! attributes 21, last offset delta 23, timestamps 27 and 35.

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::PathBuf;

/// The metadata log, in the directory of a node.
pub(crate) const LOG: &str = "d1/__cluster_metadata-0";

/// The end of a replica. The greater one is the later one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogEnd {
    pub(crate) leader_epoch: u32,
    pub(crate) last_offset: u32,
}

/// Returns the files of a directory that have this extension, in the order of their offsets.
pub(crate) fn files(directory: &str, extension: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|found| found == extension));
    paths.sort();
    paths
}

/// Returns the offset at which the latest snapshot ends, or 0.
pub(crate) fn snapshot_end(directory: &str) -> u32 {
    let latest = files(directory, "checkpoint").pop();
    latest.map_or(0, |path| {
        let name = path.file_name().unwrap().to_str().unwrap();
        name[..20].parse().unwrap()
    })
}

/// Reads the header of the last whole batch, as `kafka-dump-log` prints it.
pub(crate) fn last_batch(directory: &str) -> Option<LogEnd> {
    let read_u32 =
        |batch: &[u8], at: usize| u32::from_be_bytes(batch[at..][..4].try_into().unwrap());
    files(directory, "log").iter().rev().find_map(|segment| {
        let bytes = fs::read(segment).ok()?;
        let mut rest = &bytes[..];
        let mut last = None;
        while rest.len() > 12
            && let Some(batch) = rest.split_off(..12 + read_u32(rest, 8) as usize)
        {
            last = Some(LogEnd {
                leader_epoch: read_u32(batch, 12),
                last_offset: read_u32(batch, 4) + read_u32(batch, 23),
            });
        }
        last
    })
}

/// Dates each batch of a partition to the year 2100, and removes the files that have the old times.
pub(crate) fn postdate(directory: &str) {
    let time_ms = 4_102_444_800_000_u64.to_be_bytes();
    for segment in files(directory, "log") {
        let mut bytes = fs::read(&segment).unwrap();
        let mut rest = &mut bytes[..];
        while !rest.is_empty() {
            let length = u32::from_be_bytes(rest[8..12].try_into().unwrap());
            let batch = rest.split_off_mut(..12 + length as usize).unwrap();
            batch[27..35].copy_from_slice(&time_ms);
            batch[35..43].copy_from_slice(&time_ms);
            let crc = crc32c::crc32c(&batch[21..]);
            batch[17..21].copy_from_slice(&crc.to_be_bytes());
        }
        fs::write(segment, bytes).unwrap();
    }
    for outdated in [files(directory, "snapshot"), files(directory, "timeindex")].concat() {
        fs::remove_file(outdated).unwrap();
    }
}

/// Appends a batch with these short values, in the epoch of the last batch (`DefaultRecordBatch`).
pub(crate) fn append(directory: &str, values: &[&[u8]]) {
    let zigzag = |number: usize| {
        u8::try_from(number * 2)
            .ok()
            .filter(|byte| *byte < 128)
            .unwrap()
    };
    let count = u32::try_from(values.len()).unwrap();
    let time_ms = 1_700_000_000_000_u64.to_be_bytes();
    let no_producer = [0xff; 14];
    let mut checksummed = [
        &[0, 0][..],
        &(count - 1).to_be_bytes(),
        &time_ms,
        &time_ms,
        &no_producer,
        &count.to_be_bytes(),
    ]
    .concat();
    for (delta, value) in values.iter().enumerate() {
        let size = value.len();
        let no_key = 1;
        checksummed.extend([zigzag(size + 6), 0, 0, zigzag(delta), no_key, zigzag(size)]);
        checksummed.extend(value.iter().chain(&[0]));
    }
    let end = last_batch(directory).unwrap();
    let batch = [
        &u64::from(end.last_offset + 1).to_be_bytes()[..],
        &u32::try_from(checksummed.len() + 9).unwrap().to_be_bytes(),
        &end.leader_epoch.to_be_bytes(),
        &[2],
        &crc32c::crc32c(&checksummed).to_be_bytes(),
        &checksummed,
    ];
    let segment = files(directory, "log").pop().unwrap();
    let mut file = OpenOptions::new().append(true).open(segment).unwrap();
    file.write_all(&batch.concat()).unwrap();
}
