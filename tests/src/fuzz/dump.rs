//! Fuzzes `dump` with the input as a segment or snapshot. The text, JSON, `--verify` and `--state`
//! outputs must agree, with and without filters.

use std::collections::BTreeMap;

use krabka_format_disks::dump::{Options, OutputFormat};
use krabka_format_formatter::internal::records::crc32c;
use serde_json::Value;

use super::assert_printable;
use super::script::FuzzInput;
use crate::dumped::{CapturedDump, MemoryFile};

const NAMES: [&str; 4] = [
    "00000000000000000000.log",
    "00000000000000000000-0000000000.checkpoint",
    "a\u{1b}[2J\n-0/00000000000000000007.log",
    "x.log",
];

/// The maximum number of batches that are also dumped one by one.
const MAX_SINGLE_BATCHES: usize = 4;

/// The positions of the length and the checksum in a batch header.
const LENGTH: std::ops::Range<usize> = 8..12;
const CHECKSUM: std::ops::Range<usize> = 17..21;

/// Dumps a file. The first two bytes choose the options, and the other bytes are the file.
pub(super) fn check(bytes: &[u8]) {
    let (choices, file) = bytes.split_at(bytes.len().min(2));
    let mut input = FuzzInput::new(choices);
    let choice = input.byte();
    let name = NAMES[usize::from(choice & 3)];
    let mut file = file.to_vec();
    if choice & 4 != 0 {
        fix_checksums(&mut file);
    }
    let text = CapturedDump::from_bytes(&file, name, OutputFormat::Text);
    let json = CapturedDump::from_bytes(&file, name, OutputFormat::Json);
    let verdict = CapturedDump::from_bytes(&file, name, OutputFormat::Verdict);
    for dumped in [&text, &json, &verdict] {
        assert_well_formed(dumped);
    }
    assert_eq!(text.diagnosis, json.diagnosis);
    assert_eq!((text.code, text.code), (json.code, verdict.code));
    assert_eq!(verdict.lines.len(), 1, "{verdict:?}");
    let records: Vec<&String> = text
        .lines
        .iter()
        .filter(|line| line.starts_with("| "))
        .collect();
    assert_eq!(records.len(), json.lines.len(), "{text:?}\n{json:?}");
    let objects: Vec<Value> = json.lines.iter().map(|line| parse_json(line)).collect();
    check_single_batches(&file, &text, &objects);
    check_short_reads(&file, name, &text, input.byte());
    check_filters(&file, name, &json, &objects, choice);
    fix_checksums(&mut file);
    check_state(&file, name, choice);
}

/// Checks that both forms of the state can be printed, and report the same errors.
fn check_state(file: &[u8], name: &str, choice: u8) {
    let mut options = Options {
        form: OutputFormat::State,
        ..Options::default()
    };
    options.filter.to = (choice & 16 != 0).then_some(20);
    options.filter.topic = (choice & 32 != 0).then(|| "orders".to_owned());
    let [text, json] = [false, true].map(|as_json| {
        options.state_as_json = as_json;
        let dumped =
            CapturedDump::with_options(&mut MemoryFile::new(file.to_vec()), name, &options);
        assert_well_formed(&dumped);
        dumped
    });
    assert_eq!((text.code, &text.diagnosis), (json.code, &json.diagnosis));
    assert!(parse_json(&json.lines.join("\n")).is_object());
}

/// Checks that the exit code is 0 or 3, and that no line has control characters.
pub(super) fn assert_well_formed(dumped: &CapturedDump) {
    assert!([0, 3].contains(&dumped.code), "{dumped:?}");
    for line in dumped.lines.iter().chain(&dumped.diagnosis) {
        assert_printable(line);
    }
}

pub(super) fn parse_json(line: &str) -> Value {
    serde_json::from_str(line).expect(line)
}

/// Corrects the checksum of each batch up to the first invalid length, so that fuzzed bytes reach
/// the record decoder.
pub(super) fn fix_checksums(file: &mut [u8]) {
    let mut rest = file;
    while let Some(length) = rest.get(LENGTH) {
        let length = u32::from_be_bytes(length.try_into().expect("4 bytes"));
        let size = usize::try_from(length)
            .expect("fits in usize")
            .saturating_add(12);
        if size < CHECKSUM.end || size > rest.len() {
            return;
        }
        let (batch, after) = rest.split_at_mut(size);
        let (front, covered) = batch.split_at_mut(CHECKSUM.end);
        let checksum = front.get_mut(CHECKSUM).expect("in bounds");
        checksum.copy_from_slice(&crc32c(covered).to_be_bytes());
        rest = after;
    }
}

/// Checks that a valid batch has the same dump by itself as in its file.
fn check_single_batches(file: &[u8], text: &CapturedDump, objects: &[Value]) {
    let mut batches: BTreeMap<u64, Vec<Value>> = BTreeMap::new();
    for object in objects.iter().filter(|object| object["valid"] == true) {
        let position = object["position"].as_u64().expect("a position");
        batches.entry(position).or_default().push(object.clone());
    }
    for (position, records) in batches.into_iter().take(MAX_SINGLE_BATCHES) {
        let field = format!(" position: {position} ");
        let line = text
            .lines
            .iter()
            .find(|line| line.starts_with("baseOffset: ") && line.contains(&field));
        let (_, size) = line
            .and_then(|line| line.split_once(" size: "))
            .expect("its line");
        let size: usize = size
            .split(' ')
            .next()
            .and_then(|size| size.parse().ok())
            .expect("a size");
        let begin = usize::try_from(position).expect("fits in usize");
        let batch = file.get(begin..begin + size).expect("in bounds");
        let isolated = CapturedDump::from_bytes(batch, "alone.log", OutputFormat::Json);
        let isolated: Vec<Value> = isolated.lines.iter().map(|line| parse_json(line)).collect();
        let in_place = records.into_iter().map(|mut record| {
            record["file"] = "alone.log".into();
            record["position"] = 0.into();
            record
        });
        assert_eq!(isolated, in_place.collect::<Vec<Value>>());
    }
}

/// Checks that the output doesn't depend on the size of the reads.
fn check_short_reads(file: &[u8], name: &str, expected: &CapturedDump, max_read_bytes: u8) {
    let mut reader =
        MemoryFile::new(file.to_vec()).with_max_read(usize::from(max_read_bytes).max(1));
    let actual = CapturedDump::from_file(&mut reader, name, OutputFormat::Text);
    assert_eq!(&actual, expected);
}

/// Checks that a filter keeps exactly the lines that match. A dump with a filter must
/// report the same errors as a dump without a filter.
fn check_filters(
    file: &[u8],
    name: &str,
    unfiltered: &CapturedDump,
    objects: &[Value],
    choice: u8,
) {
    let middle = objects.get(objects.len() / 2);
    let offset = middle
        .and_then(|object| object["offset"].as_i64())
        .unwrap_or_default();
    let kind = middle.and_then(|object| object["type"].as_str());
    let mut options = Options {
        form: OutputFormat::Json,
        summary: choice & 64 != 0,
        ..Options::default()
    };
    options.filter.from = (choice & 8 != 0).then_some(offset);
    options.filter.to = (choice & 16 != 0).then_some(offset);
    if let Some(kind) = kind.filter(|_| choice & 32 != 0) {
        options.filter.types.push(kind.to_owned());
    }
    let mut dumped =
        CapturedDump::with_options(&mut MemoryFile::new(file.to_vec()), name, &options);
    assert_well_formed(&dumped);
    if options.summary {
        parse_json(&dumped.lines.pop().expect("a summary"));
    }
    let filter = &options.filter;
    let is_shown = |object: &Value| {
        let offset = object["offset"].as_i64().expect("an offset");
        filter.from.is_none_or(|from| offset >= from)
            && filter.to.is_none_or(|to| offset <= to)
            && (filter.types.is_empty() || filter.types.iter().any(|kind| object["type"] == **kind))
    };
    let lines = unfiltered.lines.iter().zip(objects);
    let expected: Vec<&String> = lines
        .filter(|(_, object)| is_shown(object))
        .map(|(line, _)| line)
        .collect();
    assert_eq!(dumped.lines.iter().collect::<Vec<_>>(), expected);
    assert_eq!(
        (dumped.code, &dumped.diagnosis),
        (unfiltered.code, &unfiltered.diagnosis)
    );
}
