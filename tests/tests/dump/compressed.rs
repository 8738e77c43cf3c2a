//! Compressed batches, valid and damaged, as Kafka's own classes and other
//! clients write them. `tests/data/compressed-logs/make` created the logs, and
//! dumped each log with `kafka-dump-log` of 4.4.0.

use krabka_format_disks::dump::{Options, OutputFormat};
use krabka_format_formatter::internal::records::kafka::batch::HEADER_LENGTH;
use krabka_format_formatter::internal::records::kafka::log::Log;
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, plain_cases};

use super::support::{SEGMENT, batch_ranges, logs_below, options_for};

const LOGS: &str = "compressed-logs";

/// The logs without damage that a dump can read completely.
const INTACT: [&str; 7] = [
    "gzip",
    "lz4",
    "metadata",
    "other-clients",
    "snappy",
    "zeros",
    "zstd",
];

/// Logs that Kafka reads, but that need more memory than a dump may use
/// (`docs/reference/dump.md`).
const TOO_LARGE: [(&str, &str); 2] = [
    (
        "large-window",
        "Failed to decompress record stream: a block or window exceeds the limit of 32 MiB",
    ),
    (
        "long-record",
        "a record of 40000009 bytes exceeds the limit of 32 MiB",
    ),
];

/// Messages of Java and of the codecs' libraries that are less helpful than
/// ours.
const UNHELPFUL: [&str; 5] = [
    "java.io.EOFException",
    "FAILED_TO_UNCOMPRESS(5)",
    "[EMPTY_INPUT] Cannot decompress empty stream",
    "[INVALID_CHUNK_SIZE] chunkSize is too big or negative",
    "[FAILED_TO_UNCOMPRESS] Received chunkSize",
];

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            dumps_compressed_batches_like_kafka,
            names_a_batch_that_cannot_be_decompressed,
            never_reports_a_log_as_sound_if_it_needs_too_much_memory
        ]
    );
    plain_cases!(
        suite,
        [
            reads_compressed_batches_in_parts_with_the_same_result,
            detects_every_flipped_bit_of_a_compressed_batch
        ]
    )
}

fn read_log(case: &str) -> Vec<u8> {
    golden::bytes(&format!("{LOGS}/{case}/{SEGMENT}"))
}

/// Returns the lines that Kafka printed for this case.
fn kafka_dump(case: &str) -> String {
    golden::text(&format!("{LOGS}/{case}/{SEGMENT}.dump.txt"))
}

/// Writes the log of a case, and dumps it with the options that Kafka's dump
/// had.
fn run_dump(context: &Context, case: &str, flags: &[&str]) -> Run {
    let name = format!("{case}/{SEGMENT}");
    context.write(&name, read_log(case));
    let decoder: &[&str] = match case {
        "metadata" => &[],
        _ => &["--deep-iteration"],
    };
    context.run(&[&["dump"], decoder, flags, &[&name]].concat())
}

fn dumps_compressed_batches_like_kafka(context: &Context) {
    for case in INTACT {
        let expected = kafka_dump(case);
        let run = run_dump(context, case, &[]);
        run.assert_code(0).assert_stderr("");
        assert_eq!(run.stdout, expected, "{case}");
        let count = |begin: &str| expected.matches(begin).count();
        let records = count("\n| ");
        let batches = count("\nbaseOffset: ");
        let verdict = format!(
            "{case}/{SEGMENT}: sound, {records} records in {batches} batches, offsets 0 to {}\n",
            records - 1
        );
        let run = run_dump(context, case, &["--verify"]);
        run.assert_code(0).assert_stderr("").assert_stdout(&verdict);
    }
}

/// Checks the logs that are neither in [`INTACT`] nor in [`TOO_LARGE`]. Each log has a valid batch,
/// and a damaged batch whose checksum is right.
fn names_a_batch_that_cannot_be_decompressed(context: &Context) {
    let mut matching_messages = 0;
    for log in logs_below(LOGS) {
        let (case, _) = log.split_once('/').expect("it is in a directory");
        let is_too_large = TOO_LARGE.iter().any(|(name, _)| *name == case);
        if INTACT.contains(&case) || is_too_large {
            continue;
        }
        let expected = kafka_dump(case);
        let run = run_dump(context, case, &[]);
        assert!(run.stdout.starts_with(&expected), "{case}: {run}");
        assert_eq!(
            run.stdout.matches(" isvalid: true\n").count(),
            2,
            "{case}: {run}"
        );
        let last = run.stdout.lines().last().expect("it has lines");
        assert!(last.starts_with("| offset: 3 "), "{case}: {run}");
        let exception = format!("{LOGS}/{case}/{SEGMENT}.dump.err.txt");
        if !golden::exists(&exception) {
            // Kafka threw no exception. If the batch header says that there are no records, Kafka
            // does not read them, but `dump` reports the damage. In the other logs without an
            // exception, `dump` finds no damage either.
            run.assert_code(if case.ends_with("-no-count") { 3 } else { 0 });
            continue;
        }
        run.assert_code(3);
        let exception = golden::text(&exception);
        let texts = exception.lines().filter_map(|line| line.split_once(": "));
        let has_kafka_message = texts.clone().any(|(_, text)| run.stderr.contains(text));
        let is_unhelpful = UNHELPFUL.iter().any(|text| exception.contains(text));
        assert!(
            has_kafka_message || is_unhelpful,
            "{case}: {exception}\n{run}"
        );
        matching_messages += usize::from(has_kafka_message);
        run_dump(context, case, &["--verify"])
            .assert_code(3)
            .assert_stdout_contains(": damaged, ");
    }
    assert!(matching_messages > 30, "{matching_messages}");
}

fn never_reports_a_log_as_sound_if_it_needs_too_much_memory(context: &Context) {
    for (case, expected) in TOO_LARGE {
        let run = run_dump(context, case, &[]);
        let expected = format!("{case}/{SEGMENT}: offset 0, position 0: {expected}\n");
        run.assert_code(3).assert_stderr(&expected);
        let run = run_dump(context, case, &["--verify"]);
        run.assert_code(3);
        assert!(!run.stdout.contains("sound"), "{run}");
    }
}

fn options(form: OutputFormat) -> Options {
    let mut options = options_for(form);
    options.log = Log::Partition;
    options
}

fn reads_compressed_batches_in_parts_with_the_same_result() {
    for case in ["gzip", "lz4", "other-clients", "snappy", "zstd"] {
        let options = options(OutputFormat::Text);
        for max_read in [1000, 4099] {
            let mut file = MemoryFile::new(read_log(case)).with_max_read(max_read);
            let in_parts = CapturedDump::with_options(&mut file, SEGMENT, &options);
            let expected = kafka_dump(case);
            let expected: Vec<&str> = expected.lines().skip(1).collect();
            assert_eq!(in_parts.lines[1..], expected, "{case}: {max_read}");
        }
    }
}

/// Flips one bit in each byte of the compressed records. Checks that the checksum detects each
/// flip, and that the other batches are still read.
fn detects_every_flipped_bit_of_a_compressed_batch() {
    let options = options(OutputFormat::Json);
    let bytes = read_log("other-clients");
    let intact = CapturedDump::with_options(&mut MemoryFile::new(bytes.clone()), SEGMENT, &options);
    for batch in batch_ranges(&bytes) {
        let begin = batch.start;
        let field = format!(",\"position\":{begin},");
        let is_other = |line: &&String| !line.contains(&field);
        let others: Vec<&String> = intact.lines.iter().filter(is_other).collect();
        for at in begin + HEADER_LENGTH..batch.end {
            let mut damaged = bytes.clone();
            damaged[at] ^= 1 << (at % 8);
            let output =
                CapturedDump::with_options(&mut MemoryFile::new(damaged), SEGMENT, &options);
            assert_eq!(output.code, 3, "{at}");
            let is_valid = |line: &&String| line.contains("\"valid\":true");
            let valid: Vec<&String> = output.lines.iter().filter(is_valid).collect();
            assert_eq!(valid, others, "{at}");
        }
    }
}
