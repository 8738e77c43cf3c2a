//! `--follow`, which prints the records that a node appends to its log.

use std::cell::Cell;
use std::fs;
use std::io::Write as _;
use std::path::Path;

use krabka_format::NativeFilesystem;
use krabka_format::filesystem::Filesystem as _;
use krabka_format_disks::dump::{Dump, OutputFormat};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_tests::dumped::CapturedDump;
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{forms, golden, plain_cases};

use super::support::{EVERY_TYPE, FIRST_BATCH_SIZE, SEGMENT, batch_at, log, options_for};

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = plain_cases!(
        suite,
        [
            follows_a_log_into_the_next_segment,
            follows_a_file_into_the_next_segment,
            reads_a_file_once_if_it_does_not_grow,
            follows_a_log_that_the_node_truncates,
            follows_a_log_that_the_node_rewrites,
            follows_a_log_whose_last_segment_is_removed,
            follows_a_log_that_a_snapshot_replaced,
            waits_for_the_first_segment,
            waits_for_the_first_segment_in_the_directory_of_the_metadata_log,
            does_not_follow_a_log_that_no_node_wrote,
            names_a_cut_batch_at_the_end_of_a_complete_segment,
            refuses_to_follow_for_a_caller_of_the_library
        ]
    );
    suite
        .case_in(
            &[forms::Form::Native],
            "the other forms refuse to follow a log",
            "stops_following_when_the_reader_of_stdout_is_gone",
            stops_following_when_the_reader_of_stdout_is_gone,
        )
        .case_in(
            &[forms::Form::Sandboxed, forms::Form::Node],
            "the native form follows the log until it is stopped",
            "refuses_to_follow_in_a_sandbox",
            refuses_to_follow_in_a_sandbox,
        )
}

/// Returns the first batch of [`EVERY_TYPE`], with the offset that follows the last record. No
/// checksum covers the offset.
fn next_batch(bytes: &[u8]) -> Vec<u8> {
    let mut batch = bytes[..FIRST_BATCH_SIZE].to_vec();
    batch[..8].copy_from_slice(&45_i64.to_be_bytes());
    batch
}

/// The segment after [`EVERY_TYPE`], which has 45 records.
const NEXT_SEGMENT: &str = "00000000000000000045.log";

/// A segment in the directory of the metadata log.
const PARTITION_SEGMENT: &str = "__cluster_metadata-0/00000000000000000000.log";

/// A [`Step`] with these bytes removes its file.
const REMOVED: &[u8] = b"removed";

/// A step that begins with these bytes removes the file, and writes its other bytes to the next
/// segment.
const REPLACED: &[u8] = b"replaced by ";

/// A step that begins with these bytes truncates the file after its first batch, and appends the
/// other bytes at once.
const REWRITTEN: &[u8] = b"rewritten as ";

/// Carries out a step: appends its bytes to the file. If there are no bytes, truncates the file
/// after its first batch.
fn apply_step(path: &Path, bytes: &[u8]) {
    if bytes == REMOVED {
        return fs::remove_file(path).expect("it is there");
    }
    if let Some(next) = bytes.strip_prefix(REPLACED) {
        apply_step(&path.with_file_name(NEXT_SEGMENT), next);
        return fs::remove_file(path).expect("it is there");
    }
    if let Some(bytes) = bytes.strip_prefix(REWRITTEN) {
        apply_step(path, b"");
        return apply_step(path, bytes);
    }
    fs::create_dir_all(path.parent().expect("a directory")).expect("a directory is made");
    if bytes.is_empty() {
        let file = fs::OpenOptions::new().write(true).open(path);
        return file.unwrap().set_len(FIRST_BATCH_SIZE as u64).unwrap();
    }
    let file = fs::OpenOptions::new().create(true).append(true).open(path);
    file.expect("it opens").write_all(bytes).expect("it writes");
}

/// A file, and the bytes for [`apply_step`].
type Step<'a> = (&'a str, &'a [u8]);

/// Dumps a directory that changes, like that of a running node. The first step is done before the
/// dump begins.
fn follow_steps(steps: &[Step<'_>]) -> (CapturedDump, CapturedDump) {
    let (first, later) = steps.split_at(1);
    follow_after(first, later)
}

/// Dumps a directory after the steps `first`. Each time the dump waits for new records, the next of
/// the `later` steps is done. Returns this dump, and an ordinary dump that is made afterwards.
fn follow_after(first: &[Step<'_>], later: &[Step<'_>]) -> (CapturedDump, CapturedDump) {
    follow_path("", first, later)
}

/// Does the same as [`follow_after`]. If `file` is not empty, the first of the two dumps gets the
/// path of this file instead of the directory.
fn follow_path(file: &str, first: &[Step<'_>], later: &[Step<'_>]) -> (CapturedDump, CapturedDump) {
    let temporary = temporary_directory();
    let options = options_for(OutputFormat::Text);
    let path = temporary.path().to_str().expect("UTF-8").to_owned();
    for (name, bytes) in first {
        apply_step(&temporary.path().join(name), bytes);
    }
    let steps_done = Cell::new(0);
    let wait = || {
        let step = later.get(steps_done.replace(steps_done.get() + 1));
        if let Some((name, bytes)) = step {
            apply_step(&temporary.path().join(name), bytes);
        }
        step.is_some()
    };
    let read = |mut dump: Dump<'_>, file: &str| {
        let directory = NativeFilesystem.open(&path).expect("it is there").directory;
        let mut output = CapturedDump::default();
        if file.is_empty() {
            dump.directory(&path, directory.as_ref(), &mut output);
        } else {
            let open = || directory.open_file(file);
            dump.follow_file(&join(&path, file), &NativeFilesystem, &open, &mut output)
                .expect("it opens");
        }
        output.code = dump.finish(&mut output).number();
        output
    };
    let followed = read(Dump::following(&options, &wait), file);
    (followed, read(Dump::new(&options), ""))
}

#[track_caller]
fn assert_truncation_reported(followed: &CapturedDump, rerun: &CapturedDump) {
    assert_eq!(followed.diagnosis.len(), 1, "{followed:?}");
    assert!(followed.diagnosis[0].contains("removed the last records"));
    assert!(followed.lines.ends_with(&rerun.lines), "{followed:?}");
}

/// Checks that a followed log has the same lines as a later dump.
fn follows_a_log_into_the_next_segment() {
    let bytes = log(EVERY_TYPE);
    let next = next_batch(&bytes);
    let (followed, rerun) = follow_steps(&[
        (SEGMENT, &bytes[..200]),
        (SEGMENT, &bytes[200..201]),
        (SEGMENT, &bytes[201..]),
        (NEXT_SEGMENT, &next[..60]),
        (NEXT_SEGMENT, &next[60..]),
    ]);
    assert_eq!(followed.diagnosis, [] as [String; 0]);
    assert_eq!(followed, rerun);
    assert!(followed.lines.len() > 45, "{followed:?}");
}

fn follows_a_file_into_the_next_segment() {
    let bytes = log(EVERY_TYPE);
    let next = next_batch(&bytes);
    let later: Step<'_> = (NEXT_SEGMENT, &next);
    let (followed, rerun) = follow_path(SEGMENT, &[(SEGMENT, &bytes)], &[later]);
    assert_eq!(followed.diagnosis, [] as [String; 0]);
    assert_eq!(followed, rerun);
}

/// Checks a snapshot. The dump does not wait for more records.
fn reads_a_file_once_if_it_does_not_grow() {
    let name = "bootstrap.checkpoint";
    let bytes = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    let (followed, rerun) = follow_path(name, &[(name, &bytes)], &[(name, b"more")]);
    assert_eq!(followed.code, 0);
    assert_eq!(followed, rerun);
}

/// Checks a node that removes its last segment, because the leader has none of
/// the segment's records.
fn follows_a_log_whose_last_segment_is_removed() {
    let bytes = log(EVERY_TYPE);
    let next = next_batch(&bytes);
    let last = NEXT_SEGMENT;
    let (followed, rerun) = follow_steps(&[(SEGMENT, &bytes), (last, &next), (last, REMOVED)]);
    assert_truncation_reported(&followed, &rerun);
}

/// Checks a truncated log. A step without bytes removes all batches except the
/// first.
fn follows_a_log_that_the_node_truncates() {
    let bytes = log(EVERY_TYPE);
    let (followed, rerun) = follow_steps(&[(SEGMENT, &bytes), (SEGMENT, b""), (SEGMENT, b"")]);
    assert_truncation_reported(&followed, &rerun);
}

/// Checks a truncated log that is as long as before when the dump looks at it again. The new batch
/// differs from the old one only in its leader epoch.
fn follows_a_log_that_the_node_rewrites() {
    let bytes = log(EVERY_TYPE);
    let old = batch_at(3);
    let mut new = old.clone();
    new[15] += 1;
    let first = [&bytes[..FIRST_BATCH_SIZE], &old].concat();
    let (followed, rerun) =
        follow_steps(&[(SEGMENT, &first), (SEGMENT, &[REWRITTEN, &new].concat())]);
    assert_truncation_reported(&followed, &rerun);
}

/// Checks a node that loads a snapshot, and then begins a new log at a later
/// offset.
fn follows_a_log_that_a_snapshot_replaced() {
    let bytes = log(EVERY_TYPE);
    let next = [REPLACED, &next_batch(&bytes)].concat();
    let (followed, rerun) = follow_steps(&[(SEGMENT, &bytes), (SEGMENT, &next)]);
    assert_eq!(followed.diagnosis, [] as [String; 0]);
    assert!(followed.lines.ends_with(&rerun.lines), "{followed:?}");
}

/// A log directory's `meta.properties`.
const PROPERTIES: Step<'_> = (
    "meta.properties",
    b"version=1\nnode.id=1\ncluster.id=AAECAwQFBgcICQoLDA0ODw\n",
);

fn waits_for_the_first_segment() {
    let bytes = log(EVERY_TYPE);
    let (followed, rerun) = follow_steps(&[PROPERTIES, (PARTITION_SEGMENT, &bytes)]);
    assert_eq!(followed, rerun);
    assert!(followed.lines.len() > 45, "{followed:?}");
}

/// Checks the directory of a metadata log that has only the zero checkpoint.
fn waits_for_the_first_segment_in_the_directory_of_the_metadata_log() {
    let name = "00000000000000000000-0000000000.checkpoint";
    let checkpoint = "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0";
    let checkpoint = golden::bytes(&format!("{checkpoint}/{name}"));
    let bytes = log(EVERY_TYPE);
    let (followed, rerun) = follow_steps(&[(name, &checkpoint), (SEGMENT, &bytes)]);
    assert_eq!(followed, rerun);
    assert!(followed.lines.len() > 45, "{followed:?}");
}

/// Checks a log directory with a file that looks like a segment, but has no offset in its name.
fn does_not_follow_a_log_that_no_node_wrote() {
    let bytes = log(EVERY_TYPE);
    let server: Step<'_> = ("server.log", b"[2026-11-30] INFO started");
    let (followed, rerun) = follow_after(&[PROPERTIES, server], &[(PARTITION_SEGMENT, &bytes)]);
    assert_eq!((followed.code, &followed.diagnosis), (0, &Vec::new()));
    assert_eq!(followed, rerun);
    assert!(followed.lines.len() > 45, "{followed:?}");
}

/// Checks a segment that ends inside its second batch. In the first two cases, the end is also
/// inside the header of that batch.
fn names_a_cut_batch_at_the_end_of_a_complete_segment() {
    let bytes = log(EVERY_TYPE);
    let next = next_batch(&bytes);
    for length in [192, 214, 300] {
        let (followed, rerun) = follow_steps(&[(SEGMENT, &bytes[..length]), (NEXT_SEGMENT, &next)]);
        assert_eq!(followed.code, 3);
        assert_eq!(followed.diagnosis, rerun.diagnosis);
        let expected = format!("truncated batch: {} of ", length - FIRST_BATCH_SIZE);
        assert!(followed.diagnosis[0].contains(&expected), "{followed:?}");
    }
}

/// Checks a log without new records. The dump prints nothing, so no write shows that the reader is
/// gone.
fn stops_following_when_the_reader_of_stdout_is_gone(context: &Context) {
    context.write(SEGMENT, log(EVERY_TYPE));
    let run = context.invocation(&["dump", "--follow", "--json", "--from", "45", SEGMENT]);
    let run = run.stdout(forms::Stdout::BrokenPipe).run();
    run.assert_code(0).assert_stderr("");
}

fn refuses_to_follow_in_a_sandbox(context: &Context) {
    let run = context.run(&["dump", "--follow", "."]);
    run.assert_code(2).assert_stderr_contains("--follow");
}

/// The library returns the lines when the run has ended, so this run would never return any.
fn refuses_to_follow_for_a_caller_of_the_library() {
    let outcome = krabka_format::run_from_args(["a-program", "dump", "--follow", "."]);
    assert_eq!(outcome.exit_code.number(), 2, "{outcome:?}");
    let mut lines = outcome.lines_of(krabka_format::Stream::Stderr);
    assert!(lines.next().is_some_and(|line| line.contains("--follow")));
}
