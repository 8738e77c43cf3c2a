//! Shared parts of the rows: ids, expected lines, and runs that must succeed or be refused.

use krabka_format_formatter::ids::Uuid;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::suite::Context;

/// A cluster id that no documentation uses: the bytes of "format me please".
pub(crate) const CLUSTER: &str = "Zm9ybWF0IG1lIHBsZWFzZQ";

/// The id with the bytes 1 to 16, in its canonical form.
pub(crate) const ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// [`ID`] in its hyphenated form.
pub(crate) const ID_HYPHENATED: &str = "01020304-0506-0708-090a-0b0c0d0e0f10";

/// The zero checkpoint, by its path below the metadata log directory.
pub(crate) const CHECKPOINT: &str =
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

pub(crate) const ALL_FORMATTED: &str = "All of the log directories are already formatted.";

/// The forms of a case with a long table of values. They include only one foreign runtime, Node.js,
/// because it starts faster than wasmtime.
pub(crate) const TABLE_FORMS: [Form; 3] = [Form::Native, Form::Sandboxed, Form::Node];

pub(crate) const TABLE_REASON: &str =
    "a long table: the .wasm is run in one foreign runtime, not in two";

/// The last line of a run whose command is wrong, if the exit code is 4. Runs with other exit codes
/// do not print this line.
const NO_RETRY: &str = "A retry cannot help until the command is corrected.";

/// The last line of a run that `KRABKA_FORMAT_FAIL_AFTER` ended.
pub(crate) const NO_RETRY_AFTER_INJECTION: &str =
    "A retry cannot help until KRABKA_FORMAT_FAIL_AFTER is unset.";

const CANNOT_SYNC: &str = "Note: directories cannot be synced here. The files are synced, but a \
                           power failure can undo recent renames.";

/// Returns the arguments that format `log_dirs` as node 1, followed by `flags`.
pub(crate) fn node_1<'a>(log_dirs: &'a str, flags: &[&'a str]) -> Vec<&'a str> {
    [&["--log-dir", log_dirs, "--node-id", "1"], flags].concat()
}

/// Returns the notes at the end of standard error after a run that syncs directories. Only wasmtime
/// has a note, because it can't sync them.
pub(crate) fn platform_notes(form: Form) -> Vec<String> {
    if form.syncs_directories() {
        return Vec::new();
    }
    vec![CANNOT_SYNC.to_owned()]
}

/// Runs a command that must succeed and print these lines on standard output. Standard error must
/// have only the lines of [`platform_notes`].
#[track_caller]
pub(crate) fn assert_succeeds(
    context: &Context,
    arguments: &[&str],
    stdout: &[impl AsRef<str>],
) -> Run {
    assert_succeeds_with_stderr(context, arguments, stdout, &[] as &[&str])
}

/// Runs a command like [`assert_succeeds`], but expects these additional lines on standard error.
#[track_caller]
pub(crate) fn assert_succeeds_with_stderr(
    context: &Context,
    arguments: &[&str],
    stdout: &[impl AsRef<str>],
    stderr: &[impl AsRef<str>],
) -> Run {
    let run = context.run(arguments);
    let mut lines: Vec<String> = stderr.iter().map(|line| line.as_ref().to_owned()).collect();
    lines.extend(platform_notes(context.form()));
    run.assert_code(0)
        .assert_stdout_lines(stdout)
        .assert_stderr_lines(&lines);
    run
}

/// Runs a command that must be refused, with these lines on standard error. It must print nothing
/// on standard output, and change nothing on disk (INV-4). Notes may come before these lines. Exit
/// code 4 always means an invalid voter set here.
#[track_caller]
pub(crate) fn assert_refused(
    context: &Context,
    arguments: &[&str],
    code: i32,
    stderr: &[impl AsRef<str>],
) {
    let before = context.tree();
    let run = context.run(arguments);
    run.assert_code(code).assert_stdout("");
    let lines = run.stderr.lines();
    let causes: Vec<&str> = lines.filter(|line| !line.starts_with("Note: ")).collect();
    let mut expected: Vec<&str> = stderr.iter().map(AsRef::as_ref).collect();
    expected.extend((code == 4).then_some(NO_RETRY));
    assert_eq!(causes, expected, "\n{run}");
    context.assert_unchanged(&before);
}

/// Runs a command that must exit with 2, with this usage error.
#[track_caller]
pub(crate) fn assert_usage_error(context: &Context, arguments: &[&str], message: &str) {
    let error = format!("error: {message}");
    let lines = [&error, "", "For more information, try '--help'."];
    assert_refused(context, arguments, 2, &lines);
}

/// Returns the progress line of a directory at the default metadata.version.
pub(crate) fn progress_line(kind: &str, path: &str) -> String {
    format!("Formatting {kind} {path} with metadata.version 4.3-IV0.")
}

/// Returns the last line of a run that formatted `count` directories, the metadata log directory
/// among them, at the default features.
pub(crate) fn summary_line(count: usize, cluster_id: &str) -> String {
    let noun = if count == 1 {
        "directory"
    } else {
        "directories"
    };
    format!("Formatted {count} log {noun} with cluster id {cluster_id} (6 seed records).")
}

/// Asserts that `text` is an id like those of Kafka's `Uuid.randomUuid`. It must be canonical, of
/// version 4 and variant 2, not reserved, and without a leading `-`.
#[track_caller]
pub(crate) fn assert_random(text: &str) {
    let id = Uuid::parse(text).unwrap_or_else(|error| panic!("{text:?} is not an id: {error}"));
    assert_eq!(id.to_string(), text);
    let [.., version, _, variant, _, _, _, _, _, _, _] = id.as_bytes();
    assert_eq!(version >> 4, 4, "the version of {text}");
    assert_eq!(variant >> 6, 0b10, "the variant of {text}");
    assert!(!text.starts_with('-'), "{text}");
    assert!(!id.is_reserved(), "{text}");
}
