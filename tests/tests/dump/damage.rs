//! Damaged logs. A dump reads as much as possible, and names each fault.

use std::collections::BTreeSet;

use krabka_format_core::dump::Form;
use krabka_format_core::records::crc32c;
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};

use super::filter::{batch_of, payload};
use super::support::{EVERY_TYPE, LOGS, SEGMENT, all_logs, dumped, log, put};

/// The positions of the offset and the leader epoch in a batch header. No checksum covers them.
const OFFSET: std::ops::Range<usize> = 0..8;
const EPOCH: std::ops::Range<usize> = 12..16;

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("names_the_offset_and_the_position_of_damage", named)
        .case(
            "detects_a_wrong_last_offset_in_a_batch_header",
            last_offsets,
        )
        .plain("a_type_of_a_later_kafka_is_not_damage", later_type)
        .plain("a_version_of_a_later_kafka_is_not_damage", later_version)
        .plain("a_wrong_leader_epoch_is_one_fault", wrong_epoch)
        .plain("reports_every_fault_with_kafkas_text", kafkas_text)
        .plain("reads_every_prefix_of_a_log_to_its_last_batch", prefixes)
        .plain("slow_detects_every_flipped_bit", flips)
        .plain("detects_every_cut_snapshot", snapshots)
        .plain("reads_a_log_in_parts_with_the_same_result", parts)
        .plain("a_file_that_shrinks_is_read_to_its_end", shrinking)
        .plain("dumps_a_file_up_to_a_failed_read", failing)
}

fn named(context: &Context) {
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
        put(context, name);
        let run = context.run(&["dump", name]);
        run.assert_code(3)
            .assert_stderr_contains(&format!("{name}: {expected}"));
    }
}

/// The last type of Kafka 4.4.0 is 29, and it has no type 13.
fn later_type() {
    for (api_key, flip, expected) in [
        (30, 0, "not read: metadata record type 30 is not known"),
        (30, 1, "damaged, 2 errors"),
        (13, 0, "damaged, 1 error"),
    ] {
        let mut bytes = batch_of(&[payload(api_key, 0, &[])]);
        bytes[17] ^= flip; // the checksum
        let verdict = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Verdict);
        assert!(verdict.lines[0].contains(expected), "{verdict:?}");
        let text = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Text);
        let kafkas = format!("Unknown metadata id {api_key}");
        assert!(text.lines[3].ends_with(&kafkas), "{text:?}");
        assert_eq!((verdict.code, text.code), (3, 3));
    }
}

/// Type 20 is `NoOpRecord`, whose only version is 0. A later version may have further fields.
fn later_version() {
    let not_known = "not read: version 1 of NO_OP_RECORD is not known";
    for (version, fields, flip, expected) in [
        (1, &[0][..], 0, not_known),
        (1, &[7, 7, 0], 0, not_known),
        (1, &[0], 1, "damaged, 2 errors"),
        (0, &[7, 7, 0], 0, "damaged, 1 error"),
    ] {
        let mut bytes = batch_of(&[[&[1, 20, version], fields].concat()]);
        bytes[17] ^= flip; // the checksum
        let verdict = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Verdict);
        assert!(verdict.lines[0].contains(expected), "{verdict:?}");
        assert_eq!(verdict.code, 3);
    }
}

/// Checks a leader epoch with one flipped bit. The epoch is then too high, so the fault is reported
/// at the next batch, but not at the batches after it.
fn wrong_epoch() {
    let mut bytes = log(EVERY_TYPE);
    let second = batch_size(&bytes);
    let third = second + batch_size(&bytes[second..]);
    assert_eq!(number(&bytes[third..], EPOCH.start), 1);
    bytes[second + EPOCH.start + 2] ^= 4;
    let offset = i64::from_be_bytes(bytes[third..][OFFSET].try_into().expect("8 bytes"));
    let told = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Text);
    let expected = format!(
        "{SEGMENT}: offset {offset}, position {third}: the leader epoch goes back from 1025 to 1: it \
         is wrong in this batch or in the one before"
    );
    assert_eq!(told.diagnosis, [expected]);
}

/// Checks that our messages contain the texts of Kafka's exceptions. The texts of Java's own
/// exceptions are not compared, because they don't help the user.
fn kafkas_text() {
    let mut count = 0;
    for name in all_logs() {
        let stored = format!("{LOGS}/{name}.dump.err.txt");
        if !golden::exists(&stored) {
            continue;
        }
        let stored = golden::text(&stored);
        let told = CapturedDump::from_bytes(&log(&name), &name, Form::Text);
        assert_eq!(told.code, 3, "{name}");
        let Some((exception, text)) = stored.trim_end().split_once(": ") else {
            continue;
        };
        if exception.starts_with("org.apache.kafka") {
            let text = text.split(" in file ").next().unwrap_or(text);
            let text = text.trim_end_matches("still remaining");
            let is_told = told.diagnosis.iter().any(|line| line.contains(text));
            assert!(is_told, "{name}: {text}\n{:#?}", told.diagnosis);
            count += 1;
        }
    }
    assert!(count > 8, "{count}");
}

/// Checks the last offset of a batch header against the records. Compaction of a partition can
/// remove the last record of a batch, but keeps this offset. Nothing compacts the metadata log.
fn last_offsets(context: &Context) {
    let partition = golden::bytes(&format!("kafka-4.4.0/partitions/tx-0/{SEGMENT}"));
    for (directory, bytes, more_is_sound) in [
        ("__cluster_metadata-0", log(EVERY_TYPE), false),
        ("tx-0", partition, true),
    ] {
        let name = format!("{directory}/{SEGMENT}");
        let position = batch_of_several(&bytes);
        for (difference, is_sound) in [(0, true), (-1, false), (1, more_is_sound)] {
            let (bytes, last) = with_last_offset(&bytes, position, difference);
            context.write(&name, bytes);
            let run = context.run(&["dump", "--verify", &name]);
            let expected = if is_sound {
                format!("{name}: sound, ")
            } else {
                format!(
                    "{name}: damaged, 1 error, the first at offset {last}, position {position}: the \
                     last record has offset {last}, but the batch header says {}\n",
                    last + difference
                )
            };
            run.assert_code(if is_sound { 0 } else { 3 });
            assert!(run.stdout.starts_with(&expected), "{}", run.stdout);
        }
    }
}

/// Reads a number of a batch header.
fn number(batch: &[u8], at: usize) -> i64 {
    let bytes = batch[at..at + 4].try_into().expect("4 bytes");
    i64::from(i32::from_be_bytes(bytes))
}

fn batch_size(batch: &[u8]) -> usize {
    usize::try_from(number(batch, 8)).expect("a length") + 12
}

/// Returns the position of the first batch that has more than one record.
fn batch_of_several(log: &[u8]) -> usize {
    let mut position = 0;
    while number(&log[position..], 57) < 2 {
        position += batch_size(&log[position..]);
    }
    position
}

/// Returns the log up to the end of the batch at `position`, and the offset of that batch's last
/// record. The last offset in the batch header is changed by `difference`.
fn with_last_offset(log: &[u8], position: usize, difference: i64) -> (Vec<u8>, i64) {
    let end = position + batch_size(&log[position..]);
    let mut log = log[..end].to_vec();
    let batch = &mut log[position..];
    let delta = number(batch, 23);
    let claimed = i32::try_from(delta + difference).expect("a delta");
    batch[23..27].copy_from_slice(&claimed.to_be_bytes());
    let checksum = crc32c(&batch[21..]).to_be_bytes();
    batch[17..21].copy_from_slice(&checksum);
    let base = i64::from_be_bytes(batch[OFFSET].try_into().expect("8 bytes"));
    (log, base + delta)
}

/// Returns two numbers for each batch of [`EVERY_TYPE`]: its end in the file, and the number of
/// lines up to there.
fn ends(lines: &[&str]) -> Vec<(usize, usize)> {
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

fn prefixes() {
    let bytes = log(EVERY_TYPE);
    let expected = dumped(EVERY_TYPE);
    let expected: Vec<&str> = expected.lines().collect();
    let ends = ends(&expected);
    assert_eq!(ends.last(), Some(&(bytes.len(), expected.len())));
    for length in 0..=bytes.len() {
        let told = CapturedDump::from_bytes(&bytes[..length], EVERY_TYPE, Form::Text);
        let whole = ends.iter().rev().find(|(end, _)| *end <= length);
        let (end, lines) = *whole.expect("the first one ends at 0");
        let mut expected: Vec<String> = expected[..lines].iter().map(ToString::to_string).collect();
        if end < length {
            let left = length - end;
            expected.push(format!(
                "Found {left} invalid bytes at the end of {SEGMENT}"
            ));
        }
        assert_eq!(told.lines, expected, "{length}");
        assert_eq!(told.code, if end < length { 3 } else { 0 }, "{length}");
        // The size of a file that grows is unknown.
        let mut growing = MemoryFile::new(bytes[..length].to_vec()).with_size(u64::MAX);
        let followed = CapturedDump::from_file(&mut growing, EVERY_TYPE, Form::Text);
        assert_eq!(followed, told, "{length}");
    }
}

/// Checks that a snapshot without its last batches is detected by its missing footer.
fn snapshots() {
    let name = "00000000000000000000-0000000000.checkpoint";
    let folder = "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0";
    let bytes = golden::bytes(&format!("{folder}/{name}"));
    for length in 0..bytes.len() {
        let told = CapturedDump::from_bytes(&bytes[..length], name, Form::Text);
        assert_eq!(told.code, 3, "{length}");
        let last = told.diagnosis.last().expect("it is named");
        assert!(
            last.contains(": the snapshot does not end with its footer"),
            "{last}"
        );
    }
    assert_eq!(CapturedDump::from_bytes(&bytes, name, Form::Text).code, 0);
}

/// Checks each flipped bit. Every record must be unchanged or marked as invalid, or a fault must be
/// named. A wrong leader epoch can't be detected if the epochs still do not go back. In the log of
/// a partition, which may have gaps, a wrong offset can't be detected if the offsets still ascend.
fn flips() {
    for (name, fields, untold) in [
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
        let intact = CapturedDump::from_bytes(&bytes, name, Form::Json);
        let records: BTreeSet<String> = intact
            .lines
            .iter()
            .map(|line| without(line, fields))
            .collect();
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            let told = CapturedDump::from_bytes(&damaged, name, Form::Json);
            let is_new = |line: &String| !intact.diagnosis.contains(line);
            let is_named = told.diagnosis.iter().any(is_new);
            let is_right = |line: &&String| !line.contains("\"valid\":false");
            let right = told.lines.iter().filter(is_right);
            let right: BTreeSet<String> = right.map(|line| without(line, fields)).collect();
            if !is_named {
                assert_eq!(right, records, "{name}: bit {bit}");
                let at = place_in_header(&bytes, bit / 8);
                let is_untold = untold.iter().any(|range| range.contains(&at));
                assert!(is_untold, "{name}: bit {bit}");
            }
        }
    }
}

/// Removes the fields with these names from a JSON object.
fn without(object: &str, names: &[&str]) -> String {
    names.iter().fold(object.to_owned(), |object, name| {
        let field = format!("\"{name}\":");
        let (front, back) = object.split_once(&field).expect("it has the field");
        let (_, back) = back.split_once(',').expect("more follows");
        format!("{front}{back}")
    })
}

/// Returns the position of a byte within its batch.
fn place_in_header(bytes: &[u8], at: usize) -> usize {
    let mut begin = 0;
    loop {
        let length = bytes[begin + 8..begin + 12].try_into().expect("4 bytes");
        let end = begin + 12 + usize::try_from(u32::from_be_bytes(length)).expect("it fits");
        if at < end {
            return at - begin;
        }
        begin = end;
    }
}

fn parts() {
    for name in all_logs() {
        let bytes = log(&name);
        let at_once = CapturedDump::from_bytes(&bytes, &name, Form::Text);
        for most in [1, 7, 61, 100] {
            let mut file = MemoryFile::new(bytes.clone()).with_max_read(most);
            let in_parts = CapturedDump::from_file(&mut file, &name, Form::Text);
            assert_eq!(in_parts.lines, at_once.lines, "{name}: {most}");
            assert_eq!(in_parts.diagnosis, at_once.diagnosis, "{name}: {most}");
        }
    }
}

fn shrinking() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Text);
    let mut file = MemoryFile::new(bytes).with_size(1 << 30);
    let told = CapturedDump::from_file(&mut file, SEGMENT, Form::Text);
    assert_eq!(told.lines, intact.lines);
}

fn failing() {
    let bytes = log(EVERY_TYPE);
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Text);
    let mut file = MemoryFile::new(bytes).failing_at(2200).with_max_read(100);
    let told = CapturedDump::from_file(&mut file, SEGMENT, Form::Text);
    assert_eq!(told.code, 4);
    assert!(intact.lines.starts_with(&told.lines), "{told:?}");
    assert!(told.lines.len() > 40, "{told:?}");
    let error = format!("cannot read {SEGMENT}: input/output error");
    assert_eq!(told.diagnosis, [error]);
}
