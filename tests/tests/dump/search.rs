//! The search for the next valid batch in a damaged log. A dump loses only damaged batches, except
//! in two cases. In the log of a partition, a damaged length above 32 MiB can hide
//! the batches that it covers. In any log, the search gives up if too many bytes look like a batch.

use std::ops::Range;

use krabka_format_disks::dump::{Options, OutputFormat};
use krabka_format_formatter::internal::records::kafka::log::Log;
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::suite::Suite;
use krabka_format_tests::{golden, plain_cases};

use super::records::{self, batch_of, payload};
use super::support::{EVERY_TYPE, FIRST_BATCH_SIZE, SEGMENT, batch_ranges, log};

pub(crate) fn cases(suite: Suite) -> Suite {
    plain_cases!(
        suite,
        [
            reads_the_batches_after_a_hole,
            finds_the_other_batches_if_a_bit_of_a_length_is_flipped,
            finds_the_later_batches_after_a_wrong_length,
            a_batch_is_truncated_only_if_no_other_batch_follows,
            reports_two_damaged_batches_in_a_row,
            finds_the_later_batches_after_a_wrong_offset,
            a_lost_batch_does_not_make_the_next_offset_wrong,
            recognises_zeros_up_to_the_end,
            the_verdict_names_zeros_up_to_the_end,
            counts_the_skipped_bytes,
            uses_no_memory_for_a_wrong_length,
            accepts_longer_batches_in_a_partition,
            accepts_longer_batches_in_a_snapshot,
            reports_records_that_a_damaged_length_hides,
            gives_up_on_bytes_that_only_look_like_batches
        ]
    )
}

/// Returns the positions of the batches of [`EVERY_TYPE`].
fn batch_positions(bytes: &[u8]) -> Vec<usize> {
    let batches = batch_ranges(bytes);
    batches.iter().map(|batch| batch.start).collect()
}

/// Checks invalid bytes in the middle of a log. Some of the lengths are close
/// to the size of one read, 64 KiB.
fn reads_the_batches_after_a_hole() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Json);
    for (filler, length) in [
        (0, 18),
        (0, 100),
        (0, 64 * 1024 - 30),
        (0, 64 * 1024 + 1),
        (0, 300_000),
        (0xff, 100),
        (0x7f, 70_000),
    ] {
        let mut damaged = bytes[..FIRST_BATCH_SIZE].to_vec();
        damaged.extend(vec![filler; length]);
        damaged.extend(&bytes[FIRST_BATCH_SIZE..]);
        let output = CapturedDump::from_bytes(&damaged, SEGMENT, OutputFormat::Json);
        assert_eq!(output.lines.len(), intact.lines.len(), "{filler} {length}");
        let expected = format!("skipped {length} bytes to the next valid batch");
        let is_reported = |line: &String| line.ends_with(&expected);
        assert!(
            output.diagnosis.iter().any(is_reported),
            "{:#?}",
            output.diagnosis
        );
        assert_eq!(output.code, 3);
    }
}

/// Checks each flipped bit of each batch length. All records of the other
/// batches must be read unchanged.
fn finds_the_other_batches_if_a_bit_of_a_length_is_flipped() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Json);
    for position in batch_positions(&bytes) {
        let field = format!(",\"position\":{position},");
        let is_other = |line: &&String| !line.contains(&field);
        let others: Vec<&String> = intact.lines.iter().filter(is_other).collect();
        for bit in 0..32 {
            let mut damaged = bytes.clone();
            damaged[position + 8 + bit / 8] ^= 1 << (bit % 8);
            let output = CapturedDump::from_bytes(&damaged, SEGMENT, OutputFormat::Json);
            let is_valid = |line: &&String| line.contains("\"valid\":true");
            let valid: Vec<&String> = output.lines.iter().filter(is_valid).collect();
            assert_eq!(valid, others, "{position}: bit {bit}");
            assert_eq!(output.code, 3, "{position}: bit {bit}");
        }
    }
}

/// Checks each batch with a length that points beyond the end of the file. A node that recovers the
/// log cuts off all batches from there on. So such a length is harmless only in the last batch.
fn a_batch_is_truncated_only_if_no_other_batch_follows() {
    let bytes = log(EVERY_TYPE);
    for Range { start: begin, end } in batch_ranges(&bytes) {
        let mut damaged = bytes.clone();
        damaged[begin + 9] ^= 1; // adds 65,536 to the length
        let size = end - begin;
        let fault = if end == bytes.len() {
            format!("truncated batch: {size} of {} bytes", size + 65_536)
        } else {
            format!("skipped {size} bytes to the next valid batch")
        };
        let offset = i64::from_be_bytes(bytes[begin..begin + 8].try_into().expect("8 bytes"));
        let expected = format!(
            "{SEGMENT}: damaged, 1 error, the first at offset {offset}, position {begin}: {fault}"
        );
        let output = CapturedDump::from_bytes(&damaged, SEGMENT, OutputFormat::Verdict);
        assert_eq!(output.lines, [expected]);
    }
}

fn reports_two_damaged_batches_in_a_row() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Json);
    let positions = batch_positions(&bytes);
    for pair in positions.windows(2) {
        let mut damaged = bytes.clone();
        for begin in pair {
            damaged[begin + 17] ^= 1; // a byte of the checksum
        }
        let output = CapturedDump::from_bytes(&damaged, SEGMENT, OutputFormat::Json);
        let is_damaged = |line: &String| {
            let is_at = |begin: &usize| line.contains(&format!(",\"position\":{begin},"));
            pair.iter().any(is_at)
        };
        assert_eq!(output.lines.len(), intact.lines.len());
        for (line, expected) in output.lines.iter().zip(&intact.lines) {
            if is_damaged(expected) {
                assert_eq!(*line, expected.replace("\"valid\":true", "\"valid\":false"));
            } else {
                assert_eq!(line, expected);
            }
        }
        let is_checksum = |line: &&String| line.contains(": Record is corrupt (");
        assert_eq!(output.diagnosis.iter().filter(is_checksum).count(), 2);
    }
}

/// Checks a batch whose offset is too high, which no checksum reveals. Later
/// batches must still be found after a hole.
fn finds_the_later_batches_after_a_wrong_offset() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Json);
    let positions = batch_positions(&bytes);
    let wrong_offset = positions[1];
    let hole = positions[2];
    let after = positions[3];
    let mut damaged = bytes.clone();
    damaged[wrong_offset + 1] ^= 1;
    damaged[hole..after].fill(0);
    let output = CapturedDump::from_bytes(&damaged, SEGMENT, OutputFormat::Json);
    let field = format!(",\"position\":{after},");
    let first = intact.lines.iter().position(|line| line.contains(&field));
    let first = first.expect("it has records");
    assert!(output.lines.ends_with(&intact.lines[first..]), "{output:?}");
}

/// Checks a batch that was overwritten with zeros. The gap before the offset of the next batch is
/// not another fault.
fn a_lost_batch_does_not_make_the_next_offset_wrong() {
    let mut bytes = log(EVERY_TYPE);
    let positions = batch_positions(&bytes);
    let begin = positions[1];
    let end = positions[2];
    bytes[begin..end].fill(0);
    let output = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    let expected = [
        "Found record size 0 smaller than minimum record overhead (14)".to_owned(),
        format!("skipped {} bytes to the next valid batch", end - begin),
    ];
    let expected = expected.map(|text| format!("{SEGMENT}: offset 3, position {begin}: {text}"));
    assert_eq!(output.diagnosis, expected);
}

fn recognises_zeros_up_to_the_end() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    let end = bytes.len();
    for length in [18, 61, 4096, 64 * 1024, 200_000] {
        let mut filled = bytes.clone();
        filled.resize(end + length, 0);
        let output = CapturedDump::from_bytes(&filled, SEGMENT, OutputFormat::Text);
        assert_eq!(output.lines, intact.lines);
        let expected = [
            "Found record size 0 smaller than minimum record overhead (14)".to_owned(),
            format!(
                "the last {length} bytes are zeros: the file was preallocated, or a crash lost \
                 the last writes"
            ),
        ];
        let expected = expected.map(|text| format!("{SEGMENT}: offset 45, position {end}: {text}"));
        assert!(
            output.diagnosis.ends_with(&expected),
            "{:?}",
            output.diagnosis
        );
        assert_eq!(output.code, 3);
    }
}

/// Checks the log of a node that preallocates its segments. The zeros are the cause of the first
/// fault, a batch of length 0. So the verdict names the zeros.
fn the_verdict_names_zeros_up_to_the_end() {
    let mut bytes = log(EVERY_TYPE);
    let end = bytes.len();
    bytes.resize(end + 4096, 0);
    let output = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Verdict);
    let expected = format!(
        "{SEGMENT}: damaged, 2 errors, the first at offset 45, position {end}: the last 4096 bytes \
         are zeros: the file was preallocated, or a crash lost the last writes"
    );
    assert_eq!(output.lines, [expected]);
}

fn counts_the_skipped_bytes() {
    let bytes = log(EVERY_TYPE);
    let end = bytes.len();
    for at in [0, 17, 150, 4095] {
        let mut filled = bytes.clone();
        filled.resize(end + 4096, 0);
        filled[end + at] = 0x80; // in the first offset or later
        let output = CapturedDump::from_bytes(&filled, SEGMENT, OutputFormat::Text);
        let last = output.diagnosis.last().expect("it is named");
        let expected = "no valid batch follows: skipped the last 4096 bytes";
        assert!(last.ends_with(expected), "{last}");
    }
}

/// Checks two batch lengths above the limit: one far above it, and one that
/// exceeds it by 1 byte. The batch is invalid, but the next batch is found.
fn uses_no_memory_for_a_wrong_length() {
    let mut bytes = log("starts-at-7/00000000000000000007.log");
    let long: u32 = 100 << 20;
    bytes[8..12].copy_from_slice(&long.to_be_bytes());
    let name = "00000000000000000007.log";
    let mut short = MemoryFile::new(bytes.clone()).with_size(1 << 40);
    let output = CapturedDump::from_file(&mut short, name, OutputFormat::Text);
    assert_eq!(output.code, 3);
    let too_long = "the batch length is 104857612 bytes; the limit is 8388608";
    let is_too_long = |line: &String| line.ends_with(too_long);
    assert!(output.diagnosis.iter().any(is_too_long), "{output:?}");
    let second = "\nbaseOffset: 8 ";
    assert!(output.lines.join("\n").contains(second), "{output:?}");

    let long: u32 = (8 << 20) + 1 - 12;
    bytes[8..12].copy_from_slice(&long.to_be_bytes());
    bytes.resize((8 << 20) + 1, 0);
    let output = CapturedDump::from_bytes(&bytes, name, OutputFormat::Text);
    assert_eq!(output.code, 3);
    assert!(output.lines.join("\n").contains(second), "{output:?}");
    let too_long = "the batch length is 8388609 bytes; the limit is 8388608";
    let is_reported = |line: &String| line.ends_with(too_long);
    assert!(output.diagnosis.iter().any(is_reported), "{output:?}");
}

/// Checks that a batch may be longer in a partition than in the metadata log. A
/// topic's `max.message.bytes` can allow such batches.
fn accepts_longer_batches_in_a_partition() {
    let mut options = Options::default();
    for (log, length, code) in [
        (Log::Metadata, 9 << 20, 3),
        (Log::Partition, 9 << 20, 0),
        (Log::Partition, 32 << 20, 3),
    ] {
        options.log = log;
        let batch = batch_of(&[vec![0; length]]);
        let name = match log {
            Log::Metadata => format!("__cluster_metadata-0/{SEGMENT}"),
            Log::Partition => SEGMENT.to_owned(),
        };
        let output = CapturedDump::with_options(&mut MemoryFile::new(batch), &name, &options);
        assert_eq!(
            output.code, code,
            "{log:?} {length}: {:?}",
            output.diagnosis
        );
    }
}

/// Checks a snapshot of a large cluster. krabka writes all metadata records of a snapshot into one
/// batch. Here it has more than 32 MiB.
fn accepts_longer_batches_in_a_snapshot() {
    let name = "00000000000000000000-0000000000.checkpoint";
    let directory = "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0";
    let snapshot = golden::bytes(&format!("{directory}/{name}"));
    let positions = batch_positions(&snapshot);
    let data = positions[1];
    let footer = positions[2];
    // The name has 16,383 bytes.
    let topic = payload(
        records::TOPIC,
        &[&[0x80, 0x80, 1], &[b't'; 16_383], &[1; 16]],
    );
    let values = vec![topic; 2100];
    let mut batch = batch_of(&values);
    // No checksum covers the base offset and the leader epoch.
    batch[..8].copy_from_slice(&3_u64.to_be_bytes());
    batch[12..16].fill(0);
    let end = 3 + u64::try_from(values.len()).expect("it fits");
    let footer = [&end.to_be_bytes(), &snapshot[footer + 8..]].concat();
    let bytes = [&snapshot[..data], &batch, &footer].concat();
    let output = CapturedDump::from_bytes(&bytes, name, OutputFormat::Verdict);
    assert!(batch.len() > 32 << 20);
    let expected = "sound, 2104 records in 3 batches, offsets 0 to 2103";
    assert_eq!(output.lines, [format!("{name}: {expected}")]);
}

/// Checks a batch whose damaged length covers the next batch. A batch of this length is not kept in
/// memory, so the next batch is not found.
fn reports_records_that_a_damaged_length_hides() {
    let options = Options {
        log: Log::Partition,
        summary: true,
        ..Options::default()
    };
    let mut bytes = batch_of(&[vec![1]]);
    bytes.extend(batch_of(&[vec![0; 32 << 20]]));
    let length = u32::try_from(bytes.len() - 12).expect("it fits");
    bytes[8..12].copy_from_slice(&length.to_be_bytes());
    let output = CapturedDump::with_options(&mut MemoryFile::new(bytes), SEGMENT, &options);
    assert_eq!(output.code, 3);
    let missing = "Some records were not read, and are not counted.";
    assert!(
        output.lines.iter().any(|line| line == missing),
        "{output:?}"
    );
}

/// Checks a file that repeats the same batch header every 61 bytes. Each header
/// announces a batch of 61,012 bytes.
fn gives_up_on_bytes_that_only_look_like_batches() {
    let mut header = log("magic-3/00000000000000000000.log");
    header.truncate(61);
    header[16] = 2;
    header[8..12].copy_from_slice(&(61_000_u32).to_be_bytes());
    let mut bytes = vec![0; 100];
    for _ in 0..6000 {
        bytes.extend(&header);
    }
    let output = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    assert_eq!(output.code, 3);
    let is_reported = |line: &String| line.contains("gave up looking for a valid batch: ");
    assert!(
        output.diagnosis.iter().any(is_reported),
        "{:?}",
        output.diagnosis
    );
}

/// Checks each wrong length, up to the size of the log, of every batch except the last. The next
/// batch then seems to begin too early or too late. All later batches must still be found
/// unchanged.
fn finds_the_later_batches_after_a_wrong_length() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, EVERY_TYPE, OutputFormat::Json);
    let positions = batch_positions(&bytes);
    assert!(positions.len() > 4, "{positions:?}");
    for batch in positions.windows(2) {
        let begin = batch[0];
        let end = batch[1];
        let follows = |line: &&String| position(line) >= end;
        let expected: Vec<&String> = intact.lines.iter().filter(follows).collect();
        for length in 0..bytes.len() - begin {
            if length + 12 == end - begin {
                continue;
            }
            let stored = u32::try_from(length).expect("it fits");
            let mut damaged = bytes.clone();
            damaged[begin + 8..begin + 12].copy_from_slice(&stored.to_be_bytes());
            let output = CapturedDump::from_bytes(&damaged, EVERY_TYPE, OutputFormat::Json);
            let found: Vec<&String> = output.lines.iter().filter(follows).collect();
            let has_all = expected.iter().all(|line| found.contains(line));
            assert!(has_all, "{begin}: {length}\n{:#?}", output.diagnosis);
            assert_eq!(output.code, 3);
        }
    }
}

/// Reads the position of the batch from the object of a record.
fn position(object: &str) -> usize {
    let (_, position) = object.split_once("\"position\":").expect("it has one");
    let position = position
        .split(',')
        .next()
        .and_then(|text| text.parse().ok());
    position.expect("it is a number")
}
