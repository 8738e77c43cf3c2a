//! Tests how the reader continues after damage, and its limits. The `dump` suite tests the rest of
//! the reader.

use alloc::vec;
use alloc::vec::Vec;
use core::assert_matches;

use super::*;
use crate::filesystem::{Fault, ReadFile};
use crate::records::crc::crc32c;
use crate::records::testing::{golden, unhex};

/// Collects what the reader reports.
#[derive(Debug, Default)]
struct Findings {
    valid: u64,
    records: u64,
    unread: Vec<Unread>,
    damage: Vec<LogDamage>,
    /// The number of valid batches at which the visitor stops the reader.
    max_valid: Option<u64>,
}

impl Visitor for Findings {
    fn batch(&mut self, batch: &Batch) {
        self.valid += u64::from(batch.is_valid);
    }

    fn record(&mut self, _: &Batch, _: &Record<'_>) {
        self.records += 1;
    }

    fn unread(&mut self, _: u64, _: i64, reason: Unread) {
        self.unread.push(reason);
    }

    fn damage(&mut self, _: u64, _: i64, damage: LogDamage) {
        self.damage.push(damage);
    }

    fn hidden(&mut self) {}

    fn trailing(&mut self, _: u64) {}

    fn should_continue(&mut self, _: u64) -> bool {
        self.max_valid.is_none_or(|max| self.valid < max)
    }
}

/// A file that had another size when it was opened.
#[derive(Debug)]
struct ResizedFile<'a> {
    bytes: &'a [u8],
    size: u64,
}

impl ReadFile for ResizedFile<'_> {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        self.bytes.read(buffer)
    }
}

/// Expects the log of a topic that begins with [`batch`].
fn partition() -> ExpectedBatch {
    ExpectedBatch::new(Some(7), Log::Partition)
}

fn read_file(file: &mut dyn ReadFile, expected: ExpectedBatch) -> Findings {
    let mut findings = Findings::default();
    read(&mut Window::new(file, None), expected, &mut findings).unwrap();
    findings
}

fn read_log(mut log: &[u8]) -> Findings {
    read_file(&mut log, partition())
}

/// Reads the log of a topic. Returns the number of valid batches, and whether the search gave up.
fn read_with_budget(rescan_budget: u64, mut log: &[u8]) -> (u64, bool) {
    let expected = ExpectedBatch {
        rescan_budget,
        ..ExpectedBatch::new(None, Log::Partition)
    };
    let findings = read_file(&mut log, expected);
    let is_giving_up = |damage: &LogDamage| matches!(damage, LogDamage::GaveUp(_));
    (findings.valid, findings.damage.iter().any(is_giving_up))
}

/// Returns a batch of 72 bytes with one record.
fn batch() -> Vec<u8> {
    let mut log = golden("kafka-4.4.0/dump/starts-at-7/00000000000000000007.log");
    log.truncate(72);
    log
}

fn batch_at(offset: u8) -> Vec<u8> {
    let mut batch = batch();
    batch[7] = offset;
    batch
}

/// Returns [`batch`] with another value in its length field, which counts from byte 12.
fn batch_of_length(length: u32) -> Vec<u8> {
    let mut batch = batch();
    batch[8..12].copy_from_slice(&length.to_be_bytes());
    batch
}

/// Returns a valid header for one record, followed by `records`.
fn batch_with(codec: u8, records: &[u8]) -> Vec<u8> {
    let mut batch = batch_of_length(u32::try_from(49 + records.len()).unwrap());
    batch.truncate(61);
    batch[22] = codec;
    batch.extend_from_slice(records);
    let checksum = crc32c(&batch[21..]);
    batch[17..21].copy_from_slice(&checksum.to_be_bytes());
    batch
}

/// Each damaged header states a size of 1000 bytes. A valid batch follows each header of 61 bytes,
/// so 939 of the 1000 bytes are read again.
#[test]
fn gives_up_if_damaged_batches_overlap() {
    for magic in [1, 2] {
        let mut header = batch()[..61].to_vec();
        header[8..12].copy_from_slice(&(1000_u32 - 12).to_be_bytes());
        header[16] = magic;
        let mut log = [header, batch()].concat().repeat(10);
        log.resize(log.len() + 1000, 0);
        assert_eq!(read_with_budget(10 * 939, &log), (10, false), "{magic}");
        assert_eq!(read_with_budget(5 * 939 - 1, &log), (4, true), "{magic}");
    }
}

#[test]
fn never_gives_up_if_only_whole_batches_are_damaged() {
    let mut damaged = batch();
    damaged[61] = 1; // the length of the record: -1 as a varint
    let log = [damaged, batch()].concat().repeat(10);
    assert_eq!(read_with_budget(0, &log), (10, false));
}

#[test]
fn gives_up_on_a_candidate_beyond_the_budget() {
    let mut candidate = batch();
    candidate[17] ^= 1; // the checksum
    let log = [vec![0xff; 20], candidate, batch()].concat();
    assert_eq!(read_with_budget(72, &log), (1, false));
    assert_eq!(read_with_budget(71, &log), (0, true));
}

#[test]
fn skips_exactly_the_damaged_batch() {
    // The first length is less than that of a header, and the second ends inside the record.
    for length in [20, 55] {
        let findings = read_log(&[batch_of_length(length), batch_at(8)].concat());
        assert_eq!(findings.valid, 1, "{length}");
        assert_eq!(findings.damage.last(), Some(&LogDamage::Skipped(72)));
        let is_short = findings.damage[0] == LogDamage::ShortBatch(32);
        assert_eq!(is_short, length == 20, "{findings:?}");
    }
    // The length is right, so only the checksum and the record are wrong.
    let mut damaged = batch();
    damaged[61] = 1;
    for rest in [Vec::new(), batch_at(8)] {
        let findings = read_log(&[damaged.clone(), rest].concat());
        assert_eq!(findings.damage.len(), 2, "{findings:?}");
    }
}

/// Damaged bytes can hold an old copy of a batch.
#[test]
fn does_not_continue_with_an_offset_that_it_has_read() {
    let log = [batch_at(7), vec![0xff; 20], batch_at(7), batch_at(8)].concat();
    let findings = read_log(&log);
    assert_eq!(findings.valid, 2);
    assert_eq!(findings.damage.last(), Some(&LogDamage::Skipped(20 + 72)));
}

#[test]
fn reads_nothing_after_the_visitor_has_stopped() {
    let log = [batch_at(7), batch_at(8)].concat();
    for max_valid in [0, 1] {
        let mut findings = Findings {
            max_valid: Some(max_valid),
            ..Findings::default()
        };
        let mut file = log.as_slice();
        read(
            &mut Window::new(&mut file, None),
            partition(),
            &mut findings,
        )
        .unwrap();
        assert_eq!((findings.valid, findings.records), (max_valid, 0));
    }
}

/// The errors are those of Kafka's `DefaultRecord`. Lengths and counts are zigzag varints.
#[test]
fn names_the_fault_of_a_record() {
    const LZ4: u8 = 3;
    let in_lz4 = |four_bytes: &str| {
        let frame = ["04224d18604082", "04000080", four_bytes, "00000000"].concat();
        batch_with(LZ4, &unhex(&frame))
    };
    for (batch, error) in [
        (
            batch_with(0, &unhex("0c000000010102")),
            RecordError::TooManyHeaders(1),
        ),
        (in_lz4("14000000"), RecordError::EndOfPayload(10)),
    ] {
        assert_eq!(read_log(&batch).damage, [LogDamage::from(error)]);
    }
    // A record of 64 MiB is valid, but exceeds the limit for memory.
    let findings = read_log(&in_lz4("80808040"));
    assert_eq!(findings.damage, []);
    assert_matches!(findings.unread[..], [Unread::TooLarge(_)]);
}

/// A topic's `max.message.bytes` may exceed the limit for memory.
#[test]
fn verifies_an_oversized_batch_without_reading_its_records() {
    let mut log = batch_with(0, &vec![0; 32 << 20]);
    let size = to_u64(log.len());
    log.extend(batch_at(8));
    let findings = read_log(&log);
    assert_eq!((findings.valid, findings.records), (2, 1));
    assert_eq!(findings.unread, [Unread::LongBatch(size)]);
    assert_eq!(findings.damage, []);
}

#[test]
fn an_oversized_batch_is_torn_unless_the_file_has_shrunk() {
    let batch = batch_of_length(100 << 20);
    let damage = |bytes, size| read_file(&mut ResizedFile { bytes, size }, partition()).damage;
    // The file ends in the header, or after it.
    assert_eq!(damage(&batch[..30], 1 << 30), []);
    assert_eq!(damage(&batch, 1 << 30), []);
    let torn = LogDamage::Torn {
        size: (100 << 20) + 12,
        left: 72,
    };
    assert_eq!(damage(&batch, u64::MAX), [torn]);
}

#[test]
fn a_window_ends_with_its_file() {
    let mut file = ResizedFile {
        bytes: &[0; 10],
        size: 100,
    };
    let mut window = Window::new(&mut file, None);
    assert!(window.reserve(100));
    assert!(!window.reserve(101));
    window.skip(100).unwrap();
    assert_eq!(window.position(), 10);
}
