//! Tests that a dump on two cores prints the same lines and errors, in the same order, as on one.
//! The other modules compare single-core output with Kafka's.

use krabka_format_disks::dump::{Both, Dump, Options, Output, OutputFormat, Verdict};
use krabka_format_formatter::Note;
use krabka_format_formatter::internal::records::kafka::batch::HEADER_LENGTH;
use krabka_format_tests::dumped::MemoryFile;
use krabka_format_tests::random::Random;
use krabka_format_tests::suite::Suite;
use krabka_format_tests::{golden, plain_cases};

use super::support::{SEGMENT, set_checksum};

pub(crate) fn cases(suite: Suite) -> Suite {
    plain_cases!(
        suite,
        [
            two_cores_print_a_sound_log_as_one_does,
            two_cores_report_damage_as_one_does,
            two_cores_meet_a_read_error_where_one_does,
            small_batches_take_one_core
        ]
    )
}

const LOG_BYTES: usize = 3 << 20;

/// Both streams of a dump as one text.
#[derive(Default)]
struct Transcript {
    text: String,
    has_second_core: bool,
    end_line_calls: usize,
}

impl Output for Transcript {
    fn text(&mut self) -> &mut String {
        &mut self.text
    }

    fn end_line(&mut self) {
        self.text.push('\n');
        self.end_line_calls += 1;
    }

    fn verdict(&mut self, verdict: &Verdict) {
        self.line(&verdict.to_string());
    }

    fn diagnosis(&mut self, diagnosis: &Note) {
        self.line(&format!("{diagnosis:?}"));
    }

    fn second_core(&self) -> Option<Both> {
        self.has_second_core.then_some(|first, second| {
            first();
            second();
        })
    }
}

fn read_u32(bytes: &[u8], at: usize) -> u32 {
    u32::from_be_bytes(bytes[at..at + 4].try_into().unwrap())
}

/// Returns the value of a positive varint, and its length.
fn varint(bytes: &[u8]) -> (usize, usize) {
    let length = bytes.iter().position(|byte| *byte < 128).unwrap() + 1;
    let digits = bytes[..length].iter().rev();
    let zigzag = digits.fold(0, |sum, byte| sum << 7 | usize::from(byte & 127));
    (zigzag / 2, length)
}

/// Repeats the records of a batch. Up to 64 records, each offset delta has one byte.
fn repeat_records(batch: &[u8], times: usize) -> Vec<u8> {
    let mut batch = [
        &batch[..HEADER_LENGTH],
        &batch[HEADER_LENGTH..].repeat(times),
    ]
    .concat();
    let mut at = HEADER_LENGTH;
    let mut count = 0;
    while at < batch.len() {
        let (size, length) = varint(&batch[at..]);
        let timestamp = at + length + 1;
        let offset_delta = timestamp + varint(&batch[timestamp..]).1;
        batch[offset_delta] = count * 2;
        at += length + size;
        count += 1;
    }
    let length = u32::try_from(batch.len() - 12).unwrap();
    // The header fields: batch length, last offset delta and record count.
    for (at, value) in [(8, length), (23, u32::from(count) - 1), (57, count.into())] {
        batch[at..at + 4].copy_from_slice(&value.to_be_bytes());
    }
    set_checksum(&mut batch);
    batch
}

/// Returns the batches of a log of Kafka 4.2.0, repeated. No checksum covers the offsets and the
/// epochs, which are replaced.
fn batches_with_each_record(times: usize) -> Vec<Vec<u8>> {
    let log = golden::bytes(&format!("metadata-logs/4.2.0/{SEGMENT}"));
    let mut batches = Vec::new();
    let mut size = 0;
    let mut at = 0;
    let mut offset = 0_u64;
    while size < LOG_BYTES {
        let recorded = &log[at..][..12 + read_u32(&log, at + 8) as usize];
        let mut batch = repeat_records(recorded, times);
        batch[..8].copy_from_slice(&offset.to_be_bytes());
        batch[12..16].copy_from_slice(&[0, 0, 0, 5]);
        offset += u64::from(read_u32(&batch, 57));
        at = (at + recorded.len()) % log.len();
        size += batch.len();
        batches.push(batch);
    }
    batches
}

fn batches() -> Vec<Vec<u8>> {
    batches_with_each_record(6)
}

fn on_one_core_and_two(file: impl Fn() -> MemoryFile, options: &Options) -> [(u8, Transcript); 2] {
    [false, true].map(|has_second_core| {
        let mut output = Transcript {
            has_second_core,
            ..Transcript::default()
        };
        let mut dump = Dump::new(options);
        dump.file(SEGMENT, &mut file(), &mut output);
        (dump.finish(&mut output).number(), output)
    })
}

/// Returns the exit code and the output, which one core and two have to agree on.
#[track_caller]
fn assert_same_output(file: impl Fn() -> MemoryFile, options: &Options) -> (u8, String) {
    let [(code, one), (code_of_two, two)] = on_one_core_and_two(file, options);
    let mut pairs = one.text.lines().zip(two.text.lines());
    assert_eq!(pairs.find(|(one, two)| one != two), None);
    assert_eq!((code, one.text.len()), (code_of_two, two.text.len()));
    assert!(
        two.end_line_calls < one.end_line_calls,
        "the second core has printed nothing"
    );
    (code, one.text)
}

fn options(change: impl Fn(&mut Options)) -> Options {
    let mut options = Options::default();
    change(&mut options);
    options
}

fn two_cores_print_a_sound_log_as_one_does() {
    let log = batches().concat();
    for options in [
        Options::default(),
        options(|options| options.form = OutputFormat::Json),
        options(|options| options.iso_time = true),
        options(|options| options.skip_record_metadata = true),
        options(|options| options.max_bytes = Some(2_500_000)),
    ] {
        assert_eq!(
            assert_same_output(|| MemoryFile::new(log.clone()), &options).0,
            0
        );
    }
}

/// Flips 60 bits in each log, and recomputes the checksum after every second flip.
fn two_cores_report_damage_as_one_does() {
    let intact = batches();
    for seed in 0..8 {
        let mut batches = intact.clone();
        let mut random = Random::new(seed);
        for change in 0..60 {
            let batch = &mut batches[random.below(intact.len() as u64)];
            let at = random.below(batch.len().min(100) as u64);
            batch[at] ^= 1 << random.below(8);
            if change % 2 == 0 {
                set_checksum(batch);
            }
        }
        let log = batches.concat();
        let form = if seed % 2 == 0 {
            OutputFormat::Text
        } else {
            OutputFormat::Json
        };
        let options = options(|options| options.form = form);
        assert_eq!(
            assert_same_output(|| MemoryFile::new(log.clone()), &options).0,
            3
        );
    }
}

fn two_cores_meet_a_read_error_where_one_does() {
    let log = batches().concat();
    let failing = || MemoryFile::new(log.clone()).failing_at(2_500_000);
    assert_eq!(assert_same_output(failing, &Options::default()).0, 4);
    let shrunk = || MemoryFile::new(log.clone()).with_size(2 * LOG_BYTES as u64);
    let (_, text) = assert_same_output(shrunk, &Options::default());
    assert!(text.lines().last().unwrap().contains("not read"));
}

fn small_batches_take_one_core() {
    let log = batches_with_each_record(1).concat();
    let file = || MemoryFile::new(log.clone());
    let [(code, one), (code_of_two, two)] = on_one_core_and_two(file, &Options::default());
    assert_eq!((code, code_of_two), (0, 0));
    assert!(one.text == two.text, "the texts differ");
    assert_eq!(one.end_line_calls, two.end_line_calls);
}
