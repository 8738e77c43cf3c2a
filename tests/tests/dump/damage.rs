//! Damaged logs. A dump reads as much as possible, and names each fault.

use std::collections::BTreeSet;
use std::ops::Range;

use krabka_format_disks::dump::OutputFormat;
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, plain_cases};

use super::records::{batch_of, payload};
use super::support::{
    EVERY_TYPE, LOGS, SEGMENT, all_logs, batch_ranges, kafka_dump, log, set_checksum, write_log,
};

/// The positions of the offset and the leader epoch in a batch header. No checksum covers them.
const OFFSET: Range<usize> = 0..8;
const EPOCH: Range<usize> = 12..16;

/// The positions of two more header fields, of 4 bytes each.
const LAST_OFFSET_DELTA: usize = 23;
const RECORD_COUNT: usize = 57;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            names_the_offset_and_the_position_of_damage,
            detects_a_wrong_last_offset_in_a_batch_header
        ]
    );
    plain_cases!(
        suite,
        [
            a_type_of_a_later_kafka_is_not_damage,
            a_version_of_a_later_kafka_is_not_damage,
            a_wrong_leader_epoch_is_one_fault,
            reports_every_fault_with_kafkas_text,
            reads_every_prefix_of_a_log_to_its_last_batch,
            slow_detects_every_flipped_bit,
            detects_every_cut_snapshot,
            reads_a_log_in_parts_with_the_same_result,
            a_file_that_shrinks_is_read_to_its_end,
            dumps_a_file_up_to_a_failed_read
        ]
    )
}

fn names_the_offset_and_the_position_of_damage(context: &Context) {
    for (name, expected) in [
        (
            "log-4.4-trunk-crc/00000000000000000000.log",
            "offset 3, position 174: Record is corrupt (stored crc = 989418870, computed crc = \
             3854994564)\n",
        ),
        (
            "log-4.4-trunk-trunc/00000000000000000000.log",
            "offset 43, position 2280: truncated batch: 98 of 105 bytes\n",
        ),
        (
            "log-4.4-trunk-zeros/00000000000000000000.log",
            "offset 45, position 2385: 13 bytes follow the last batch, too few for another one\n",
        ),
        (
            "length-0/00000000000000000000.log",
            "offset 0, position 0: Found record size 0 smaller than minimum record overhead (14)\n",
        ),
        (
            "gap/00000000000000000000.log",
            "offset 5, position 72: the batch begins at offset 5 instead of 1\n",
        ),
        (
            "magic-3/00000000000000000000.log",
            "offset 0, position 0: the batch has magic 3, but a metadata log requires 2\n",
        ),
        (
            "control/00000000000000000000.log",
            "offset 0, position 0: unknown type of control record 42\n",
        ),
    ] {
        write_log(context, name);
        let run = context.run(&["dump", name]);
        run.assert_code(3)
            .assert_stderr_contains(&format!("{name}: {expected}"));
    }
}

/// The last type of Kafka 4.4.0 is 29, and it has no type 13.
fn a_type_of_a_later_kafka_is_not_damage() {
    for (api_key, flip, expected) in [
        (30, 0, "not read: metadata record type 30 is not known"),
        (30, 1, "damaged, 2 errors"),
        (13, 0, "damaged, 1 error"),
    ] {
        let mut bytes = batch_of(&[payload(api_key, &[])]);
        bytes[17] ^= flip; // the checksum
        let verdict = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Verdict);
        assert!(verdict.lines[0].contains(expected), "{verdict:?}");
        let text = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
        let kafka_message = format!("Unknown metadata id {api_key}");
        assert!(text.lines[3].ends_with(&kafka_message), "{text:?}");
        assert_eq!((verdict.code, text.code), (3, 3));
    }
}

/// Type 20 is `NoOpRecord`, whose only version is 0. A later version may have further fields.
fn a_version_of_a_later_kafka_is_not_damage() {
    let not_known = "not read: version 1 of NO_OP_RECORD is not known";
    for (version, fields, flip, expected) in [
        (1, &[0][..], 0, not_known),
        (1, &[7, 7, 0], 0, not_known),
        (1, &[0], 1, "damaged, 2 errors"),
        (0, &[7, 7, 0], 0, "damaged, 1 error"),
    ] {
        let mut bytes = batch_of(&[[&[1, 20, version], fields].concat()]);
        bytes[17] ^= flip; // the checksum
        let verdict = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Verdict);
        assert!(verdict.lines[0].contains(expected), "{verdict:?}");
        assert_eq!(verdict.code, 3);
    }
}

/// Checks a leader epoch with one flipped bit. The epoch is then too high, so the fault is reported
/// at the next batch, but not at the batches after it.
fn a_wrong_leader_epoch_is_one_fault() {
    let mut bytes = log(EVERY_TYPE);
    let batches = batch_ranges(&bytes);
    let second = batches[1].start;
    let third = batches[2].start;
    assert_eq!(read_i32(&bytes[third..], EPOCH.start), 1);
    bytes[second + EPOCH.start + 2] ^= 4;
    let offset = i64::from_be_bytes(bytes[third..][OFFSET].try_into().expect("8 bytes"));
    let output = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    let expected = format!(
        "{SEGMENT}: offset {offset}, position {third}: the leader epoch goes back from 1025 to 1: it \
         is wrong in this batch or in the one before"
    );
    assert_eq!(output.diagnosis, [expected]);
}

/// Checks that our messages contain the texts of Kafka's exceptions. The texts of Java's own
/// exceptions are not compared, because they don't help the user.
fn reports_every_fault_with_kafkas_text() {
    let mut count = 0;
    for name in all_logs() {
        let stored = format!("{LOGS}/{name}.dump.err.txt");
        if !golden::exists(&stored) {
            continue;
        }
        let stored = golden::text(&stored);
        let output = CapturedDump::from_bytes(&log(&name), &name, OutputFormat::Text);
        assert_eq!(output.code, 3, "{name}");
        let Some((exception, text)) = stored.trim_end().split_once(": ") else {
            continue;
        };
        if exception.starts_with("org.apache.kafka") {
            let text = text.split(" in file ").next().unwrap_or(text);
            let text = text.trim_end_matches("still remaining");
            let is_reported = output.diagnosis.iter().any(|line| line.contains(text));
            assert!(is_reported, "{name}: {text}\n{:#?}", output.diagnosis);
            count += 1;
        }
    }
    assert!(count > 8, "{count}");
}

/// Checks the last offset of a batch header against the records. Compaction of a partition can
/// remove the last record of a batch, but keeps this offset. Nothing compacts the metadata log.
fn detects_a_wrong_last_offset_in_a_batch_header(context: &Context) {
    let partition = golden::bytes(&format!("kafka-4.4.0/partitions/tx-0/{SEGMENT}"));
    for (directory, bytes, allows_higher) in [
        ("__cluster_metadata-0", log(EVERY_TYPE), false),
        ("tx-0", partition, true),
    ] {
        let name = format!("{directory}/{SEGMENT}");
        let has_several = |batch: &Range<usize>| read_i32(&bytes, batch.start + RECORD_COUNT) > 1;
        let batch = batch_ranges(&bytes).into_iter().find(has_several).unwrap();
        let position = batch.start;
        for (difference, is_accepted) in [(0, true), (-1, false), (1, allows_higher)] {
            let (bytes, last) = with_last_offset(&bytes, batch.clone(), difference);
            context.write(&name, bytes);
            let run = context.run(&["dump", "--verify", &name]);
            let expected = if is_accepted {
                format!("{name}: sound, ")
            } else {
                format!(
                    "{name}: damaged, 1 error, the first at offset {last}, position {position}: the \
                     last record has offset {last}, but the batch header says {}\n",
                    last + difference
                )
            };
            run.assert_code(if is_accepted { 0 } else { 3 });
            assert!(run.stdout.starts_with(&expected), "{}", run.stdout);
        }
    }
}

fn read_i32(batch: &[u8], at: usize) -> i64 {
    let bytes = batch[at..at + 4].try_into().expect("4 bytes");
    i64::from(i32::from_be_bytes(bytes))
}

/// Returns the log up to the end of the batch in `range`, and the offset of that batch's last
/// record. The last offset in the batch header is changed by `difference`.
fn with_last_offset(log: &[u8], range: Range<usize>, difference: i64) -> (Vec<u8>, i64) {
    let mut log = log[..range.end].to_vec();
    let batch = &mut log[range];
    let delta = read_i32(batch, LAST_OFFSET_DELTA);
    let claimed = i32::try_from(delta + difference).expect("a delta");
    batch[LAST_OFFSET_DELTA..][..4].copy_from_slice(&claimed.to_be_bytes());
    set_checksum(batch);
    let base = i64::from_be_bytes(batch[OFFSET].try_into().expect("8 bytes"));
    (log, base + delta)
}

/// Returns two numbers for each batch of [`EVERY_TYPE`]: its end in the file, and the number of
/// lines up to there.
fn batch_ends(lines: &[&str]) -> Vec<(usize, usize)> {
    let mut ends = vec![(0, 2)];
    for (index, line) in lines.iter().enumerate() {
        let field = |name: &str| -> Option<usize> {
            let (_, rest) = line.split_once(name)?;
            rest.split(' ').next()?.parse().ok()
        };
        if let (Some(position), Some(size)) = (field(" position: "), field(" size: ")) {
            ends.push((position + size, index + 1));
        } else if let (true, Some(last)) = (line.starts_with("| "), ends.last_mut()) {
            last.1 = index + 1;
        }
    }
    ends
}

fn reads_every_prefix_of_a_log_to_its_last_batch() {
    let bytes = log(EVERY_TYPE);
    let expected = kafka_dump(EVERY_TYPE);
    let expected: Vec<&str> = expected.lines().collect();
    let ends = batch_ends(&expected);
    assert_eq!(ends.last(), Some(&(bytes.len(), expected.len())));
    for length in 0..=bytes.len() {
        let output = CapturedDump::with_secrets(&bytes[..length], EVERY_TYPE, OutputFormat::Text);
        let whole = ends.iter().rev().find(|(end, _)| *end <= length);
        let (end, lines) = *whole.expect("the first one ends at 0");
        let mut expected: Vec<String> = expected[..lines].iter().map(ToString::to_string).collect();
        if end < length {
            let left = length - end;
            expected.push(format!(
                "Found {left} invalid bytes at the end of {SEGMENT}"
            ));
        }
        assert_eq!(output.lines, expected, "{length}");
        assert_eq!(output.code, if end < length { 3 } else { 0 }, "{length}");
        // The size of a file that grows is unknown.
        let mut growing = MemoryFile::new(bytes[..length].to_vec()).with_size(u64::MAX);
        let followed = CapturedDump::from_file(&mut growing, EVERY_TYPE, OutputFormat::Text);
        let whole = CapturedDump::from_bytes(&bytes[..length], EVERY_TYPE, OutputFormat::Text);
        assert_eq!(followed, whole, "{length}");
    }
}

/// Checks that a snapshot without its last batches is detected by its missing footer.
fn detects_every_cut_snapshot() {
    let name = "00000000000000000000-0000000000.checkpoint";
    let directory = "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0";
    let bytes = golden::bytes(&format!("{directory}/{name}"));
    for length in 0..bytes.len() {
        let output = CapturedDump::from_bytes(&bytes[..length], name, OutputFormat::Text);
        assert_eq!(output.code, 3, "{length}");
        let last = output.diagnosis.last().expect("it is named");
        assert!(
            last.contains(": the snapshot does not end with its footer"),
            "{last}"
        );
    }
    assert_eq!(
        CapturedDump::from_bytes(&bytes, name, OutputFormat::Text).code,
        0
    );
}

/// Checks each flipped bit. Every record must be unchanged or marked as invalid, or a fault must be
/// named. A wrong leader epoch can't be detected if the epochs still do not go back. In the log of
/// a partition, which may have gaps, a wrong offset can't be detected if the offsets still ascend.
fn slow_detects_every_flipped_bit() {
    for (name, fields, unprotected) in [
        (
            "kafka-4.4.0/dump/log-4.4-trunk/00000000000000000000.log",
            &["epoch"][..],
            &[EPOCH][..],
        ),
        (
            "kafka-4.4.0/dump/ordinary/00000000000000000000.log",
            &["epoch", "baseOffset", "offset"],
            &[EPOCH, OFFSET],
        ),
        (
            "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0/\
             00000000000000000000-0000000000.checkpoint",
            &["epoch"],
            &[EPOCH],
        ),
    ] {
        let bytes = golden::bytes(name);
        let intact = CapturedDump::from_bytes(&bytes, name, OutputFormat::Json);
        let records: BTreeSet<String> = intact
            .lines
            .iter()
            .map(|line| without_fields(line, fields))
            .collect();
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            let output = CapturedDump::from_bytes(&damaged, name, OutputFormat::Json);
            let is_new = |line: &String| !intact.diagnosis.contains(line);
            let is_reported = output.diagnosis.iter().any(is_new);
            let is_valid = |line: &&String| !line.contains("\"valid\":false");
            let valid = output.lines.iter().filter(is_valid);
            let valid: BTreeSet<String> = valid.map(|line| without_fields(line, fields)).collect();
            if !is_reported {
                assert_eq!(valid, records, "{name}: bit {bit}");
                let mut batches = batch_ranges(&bytes).into_iter();
                let batch = batches.find(|batch| bit / 8 < batch.end).unwrap();
                let at = bit / 8 - batch.start;
                let is_unprotected = unprotected.iter().any(|range| range.contains(&at));
                assert!(is_unprotected, "{name}: bit {bit}");
            }
        }
    }
}

/// Removes the fields with these names from a JSON object.
fn without_fields(object: &str, names: &[&str]) -> String {
    names.iter().fold(object.to_owned(), |object, name| {
        let field = format!("\"{name}\":");
        let (front, back) = object.split_once(&field).expect("it has the field");
        let (_, back) = back.split_once(',').expect("more follows");
        format!("{front}{back}")
    })
}

fn reads_a_log_in_parts_with_the_same_result() {
    for name in all_logs() {
        let bytes = log(&name);
        let at_once = CapturedDump::from_bytes(&bytes, &name, OutputFormat::Text);
        for max_read in [1, 7, 61, 100] {
            let mut file = MemoryFile::new(bytes.clone()).with_max_read(max_read);
            let in_parts = CapturedDump::from_file(&mut file, &name, OutputFormat::Text);
            assert_eq!(in_parts.lines, at_once.lines, "{name}: {max_read}");
            assert_eq!(in_parts.diagnosis, at_once.diagnosis, "{name}: {max_read}");
        }
    }
}

fn a_file_that_shrinks_is_read_to_its_end() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    let mut file = MemoryFile::new(bytes).with_size(1 << 30);
    let output = CapturedDump::from_file(&mut file, SEGMENT, OutputFormat::Text);
    assert_eq!(output.lines, intact.lines);
}

fn dumps_a_file_up_to_a_failed_read() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Text);
    let mut file = MemoryFile::new(bytes).failing_at(2200).with_max_read(100);
    let output = CapturedDump::from_file(&mut file, SEGMENT, OutputFormat::Text);
    assert_eq!(output.code, 4);
    assert!(intact.lines.starts_with(&output.lines), "{output:?}");
    assert!(output.lines.len() > 40, "{output:?}");
    let error = format!("cannot read {SEGMENT}: input/output error");
    assert_eq!(output.diagnosis, [error]);
}
