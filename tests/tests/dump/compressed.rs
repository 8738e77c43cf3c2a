//! Compressed batches, sound and damaged, as Kafka's own classes and other
//! clients write them. `tests/data/compressed-logs/make` created the logs, and
//! dumped each log with `kafka-dump-log` of 4.4.0.

use krabka_format_core::dump::{Form, Options};
use krabka_format_core::records::kafka::batch::HEADER_LENGTH;
use krabka_format_core::records::kafka::log::Log;
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::forms::Run;
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{SEGMENT, logs_below};

const LOGS: &str = "compressed-logs";

/// The logs without damage that a dump can read completely.
const SOUND: [&str; 7] = [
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
    suite
        .case("dumps_compressed_batches_like_kafka", sound)
        .case("names_a_batch_that_cannot_be_decompressed", damaged)
        .case(
            "never_reports_a_log_as_sound_if_it_needs_too_much_memory",
            too_large,
        )
        .plain(
            "reads_compressed_batches_in_parts_with_the_same_result",
            parts,
        )
        .plain("detects_every_flipped_bit_of_a_compressed_batch", flips)
}

fn bytes(case: &str) -> Vec<u8> {
    golden::bytes(&format!("{LOGS}/{case}/{SEGMENT}"))
}

/// Returns the lines that Kafka printed for this case.
fn kafkas(case: &str) -> String {
    golden::text(&format!("{LOGS}/{case}/{SEGMENT}.dump.txt"))
}

/// Writes the log of a case, and dumps it with the options that Kafka's dump
/// had.
fn dump(context: &Context, case: &str, flags: &[&str]) -> Run {
    let name = format!("{case}/{SEGMENT}");
    context.write(&name, bytes(case));
    let decoder: &[&str] = match case {
        "metadata" => &[],
        _ => &["--deep-iteration"],
    };
    context.run(&[&["dump"], decoder, flags, &[&name]].concat())
}

fn sound(context: &Context) {
    for case in SOUND {
        let expected = kafkas(case);
        let run = dump(context, case, &[]);
        run.assert_code(0).assert_stderr("");
        assert_eq!(run.stdout, expected, "{case}");
        let count = |begin: &str| expected.matches(begin).count();
        let (records, batches) = (count("\n| "), count("\nbaseOffset: "));
        let verdict = format!(
            "{case}/{SEGMENT}: sound, {records} records in {batches} batches, offsets 0 to {}\n",
            records - 1
        );
        let run = dump(context, case, &["--verify"]);
        run.assert_code(0).assert_stderr("").assert_stdout(&verdict);
    }
}

/// Checks the logs that are neither in [`SOUND`] nor in [`TOO_LARGE`]. Each log has a sound batch,
/// and a damaged batch whose checksum is right.
fn damaged(context: &Context) {
    let mut named = 0;
    for log in logs_below(LOGS) {
        let (case, _) = log.split_once('/').expect("it is in a folder");
        let is_too_large = TOO_LARGE.iter().any(|(name, _)| *name == case);
        if SOUND.contains(&case) || is_too_large {
            continue;
        }
        let expected = kafkas(case);
        let run = dump(context, case, &[]);
        assert!(run.stdout.starts_with(&expected), "{case}: {run}");
        assert_eq!(
            run.stdout.matches(" isvalid: true\n").count(),
            2,
            "{case}: {run}"
        );
        let last = run.stdout.lines().last().expect("it has lines");
        assert!(last.starts_with("| offset: 3 "), "{case}: {run}");
        let thrown = format!("{LOGS}/{case}/{SEGMENT}.dump.err.txt");
        if !golden::exists(&thrown) {
            // Kafka threw no exception. If the batch header says that there are no records, Kafka
            // does not read them, but `dump` reports the damage. In the other logs without an
            // exception, `dump` finds no damage either.
            run.assert_code(if case.ends_with("-no-count") { 3 } else { 0 });
            continue;
        }
        run.assert_code(3);
        let thrown = golden::text(&thrown);
        let texts = thrown.lines().filter_map(|line| line.split_once(": "));
        let is_named = texts.clone().any(|(_, text)| run.stderr.contains(text));
        let is_unhelpful = UNHELPFUL.iter().any(|text| thrown.contains(text));
        assert!(is_named || is_unhelpful, "{case}: {thrown}\n{run}");
        named += usize::from(is_named);
        dump(context, case, &["--verify"])
            .assert_code(3)
            .assert_stdout_contains(": damaged, ");
    }
    assert!(named > 30, "{named}");
}

fn too_large(context: &Context) {
    for (case, expected) in TOO_LARGE {
        let run = dump(context, case, &[]);
        let expected = format!("{case}/{SEGMENT}: offset 0, position 0: {expected}\n");
        run.assert_code(3).assert_stderr(&expected);
        let run = dump(context, case, &["--verify"]);
        run.assert_code(3);
        assert!(!run.stdout.contains("sound"), "{run}");
    }
}

fn options(form: Form) -> Options {
    let mut options = Options::default();
    options.form = form;
    options.log = Log::Partition;
    options
}

fn parts() {
    for case in ["gzip", "lz4", "other-clients", "snappy", "zstd"] {
        let options = options(Form::Text);
        for most in [1000, 4099] {
            let mut file = MemoryFile::new(bytes(case)).with_max_read(most);
            let in_parts = CapturedDump::with_options(&mut file, SEGMENT, &options);
            let expected = kafkas(case);
            let expected: Vec<&str> = expected.lines().skip(1).collect();
            assert_eq!(in_parts.lines[1..], expected, "{case}: {most}");
        }
    }
}

/// Flips one bit in each byte of the compressed records. Checks that the checksum detects each
/// flip, and that the other batches are still read.
fn flips() {
    let options = options(Form::Json);
    let bytes = bytes("other-clients");
    let intact = CapturedDump::with_options(&mut MemoryFile::new(bytes.clone()), SEGMENT, &options);
    let mut begin = 0;
    while begin < bytes.len() {
        let length = bytes[begin + 8..begin + 12].try_into().expect("4 bytes");
        let end = begin + 12 + usize::try_from(u32::from_be_bytes(length)).expect("it fits");
        let field = format!(",\"position\":{begin},");
        let is_other = |line: &&String| !line.contains(&field);
        let others: Vec<&String> = intact.lines.iter().filter(is_other).collect();
        for at in begin + HEADER_LENGTH..end {
            let mut damaged = bytes.clone();
            damaged[at] ^= 1 << (at % 8);
            let told = CapturedDump::with_options(&mut MemoryFile::new(damaged), SEGMENT, &options);
            assert_eq!(told.code, 3, "{at}");
            let is_right = |line: &&String| line.contains("\"valid\":true");
            let right: Vec<&String> = told.lines.iter().filter(is_right).collect();
            assert_eq!(right, others, "{at}");
        }
        begin = end;
    }
}
