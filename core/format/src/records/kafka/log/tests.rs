//! Tests the budget for rescanning bytes after damage. The `dump` suite tests the rest of the
//! reader.

use alloc::vec::Vec;

use super::*;
use crate::records::testing::golden;

/// Counts the valid batches of a log.
#[derive(Debug, Default)]
struct BatchCounter {
    valid: u64,
    gave_up: bool,
}

impl Visitor for BatchCounter {
    fn batch(&mut self, batch: &Batch) {
        self.valid += u64::from(batch.is_valid);
    }

    fn record(&mut self, _: &Batch, _: &Record<'_>) {}

    fn unread(&mut self, _: u64, _: i64, _: Unread) {}

    fn damage(&mut self, _: u64, _: i64, damage: LogDamage) {
        self.gave_up |= matches!(damage, LogDamage::GaveUp(_));
    }

    fn hidden(&mut self) {}

    fn trailing(&mut self, _: u64) {}

    fn should_continue(&mut self, _: u64) -> bool {
        true
    }
}

/// Reads the log of a topic. Returns the number of valid batches, and whether the search gave up.
fn read_with_budget(rescan_budget: u64, mut log: &[u8]) -> (u64, bool) {
    let expected = ExpectedBatch {
        rescan_budget,
        ..ExpectedBatch::new(None, Log::Partition)
    };
    let mut count = BatchCounter::default();
    read(&mut Window::new(&mut log, None), expected, &mut count).unwrap();
    (count.valid, count.gave_up)
}

/// Returns a batch of 72 bytes with one record.
fn batch() -> Vec<u8> {
    let mut log = golden("kafka-4.4.0/dump/starts-at-7/00000000000000000007.log");
    log.truncate(72);
    log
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
