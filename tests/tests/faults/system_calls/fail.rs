//! Fails each file system call of a format with each of its possible errors.

use std::fs;
use std::os::unix::fs::symlink;

use krabka_format_formatter::internal::layout::TRIAL_FILE;
use krabka_format_tests::cases_requiring;
use krabka_format_tests::forms::{Form, Run, Unavailable};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;

use super::fixture::{self, InitialDisk};
use super::strace;
use crate::OWN_FORMS;

/// The system calls of the native binary, with and without `--sandbox`. Each has the operation in
/// the message, and the possible errors.
const CALLS: [(&str, &str, &[&str]); 8] = [
    ("mkdirat", "create", CREATE_ERRORS),
    ("openat2", "create", CREATE_ERRORS),
    ("write", "write", WRITE_ERRORS),
    ("writev", "write", WRITE_ERRORS),
    ("fsync", "sync", SYNC_ERRORS),
    ("unlinkat", "remove", REMOVE_ERRORS),
    ("renameat", "rename", RENAME_ERRORS),
    ("renameat2", "rename", RENAME_ERRORS),
];

const CREATE_ERRORS: &[&str] = &[
    "ENOSPC",
    "EDQUOT",
    "EIO",
    "EACCES",
    "EROFS",
    "EMFILE",
    "ENFILE",
    "ENOMEM",
    "EMLINK",
    "ENAMETOOLONG",
    "ESTALE",
    "ETIMEDOUT",
    "EINTR",
    "ENOENT",
];
const WRITE_ERRORS: &[&str] = &[
    "ENOSPC",
    "EDQUOT",
    "EIO",
    "EFBIG",
    "ESTALE",
    "ENODEV",
    "EREMOTEIO",
];
const SYNC_ERRORS: &[&str] = &["EIO", "ENOSPC", "EDQUOT", "ESTALE", "ETIMEDOUT"];
const REMOVE_ERRORS: &[&str] = &[
    "EIO", "EACCES", "EROFS", "EPERM", "EBUSY", "ENOMEM", "ESTALE", "ENOTCONN", "EINTR",
];
const RENAME_ERRORS: &[&str] = &[
    "ENOSPC", "EDQUOT", "EIO", "EACCES", "EROFS", "EBUSY", "EUCLEAN", "EBADMSG", "EINTR",
];

/// Returns the text of the message for an error number.
fn cause(errno: &str) -> &'static str {
    match errno {
        "ENOSPC" => "no space left on the device",
        "EDQUOT" => "the disk quota is exceeded",
        "EIO" | "EREMOTEIO" => "input/output error",
        "ENOENT" => {
            "no such file or directory. Either another process removed its parent, or nothing can \
             be created there."
        }
        "EACCES" | "EPERM" => "permission denied",
        "EROFS" => "the file system is read-only",
        "EMFILE" | "ENFILE" => "too many open files",
        "ENOMEM" => "out of memory",
        "EMLINK" => "its parent directory cannot hold more directories",
        "ENAMETOOLONG" => "the file name is too long",
        "EFBIG" => "the file is too large",
        "EBUSY" => "the resource is busy",
        "EUCLEAN" | "EBADMSG" => "the file system is damaged",
        "ESTALE" => "stale file handle",
        "ETIMEDOUT" => "timed out",
        "ENOTCONN" => "the file system is not connected",
        "ENODEV" => "no such device",
        "EINTR" => "interrupted",
        other => panic!("no message for {other}"),
    }
}

/// Returns whether a retry can help without a manual change.
fn is_transient(errno: &str) -> bool {
    match errno {
        "ENOSPC" | "EDQUOT" | "EIO" | "EMFILE" | "ENFILE" | "ENOMEM" | "ESTALE" | "ETIMEDOUT"
        | "ENOTCONN" | "ENODEV" | "EINTR" | "ENOENT" | "EREMOTEIO" => true,
        "EACCES" | "EPERM" | "EROFS" | "EMLINK" | "ENAMETOOLONG" | "EFBIG" | "EBUSY"
        | "EUCLEAN" | "EBADMSG" => false,
        other => panic!("unknown error: {other}"),
    }
}

/// Returns the last lines of a failed run: the cause, and the advice about a
/// retry.
pub(crate) fn last_lines(run: &Run) -> (&str, &str) {
    let mut lines = run.stderr.lines().rev();
    let retry = lines.next().unwrap_or_default();
    (lines.next().unwrap_or_default(), retry)
}

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "a foreign runtime makes other calls too";
    cases_requiring!(
        suite,
        traced,
        &OWN_FORMS,
        reason,
        [
            slow_finishes_the_job_after_a_fault_in_the_trial,
            slow_finishes_the_job_after_a_fault_at_any_call,
            slow_advises_a_retry_after_an_interrupted_open,
            repeats_an_interrupted_lock,
            slow_refuses_a_nested_directory_even_if_a_call_fails,
            formats_even_if_a_line_cannot_be_printed
        ]
    )
}

/// Checks that a run does its work if it cannot print a line. Only a lost line of standard output
/// changes the exit code.
fn formats_even_if_a_line_cannot_be_printed(context: &Context) {
    let call = if context.form() == Form::Native {
        "write"
    } else {
        "writev"
    };
    // The id from Kafka's documentation leads to a note on standard error.
    let cluster_id = "5L6g3nShT-eMCtK--X86sw";
    let invocation = context.invocation(&["--node-id=1", "--log-dir=d", "-t", cluster_id]);
    let calls = strace::calls(context, &invocation, call);
    for (stream, code) in [("(1,", 4), ("(2,", 0)] {
        let before = calls.iter().take_while(|line| !line.contains(stream));
        let number = before.count() + 1;
        assert!(number <= calls.len(), "{stream} {calls:#?}");
        for errno in ["EROFS", "ENODEV", "EUCLEAN"] {
            fs::remove_dir_all(context.dir().join("d")).expect("the last run created it");
            let run = strace::inject(&invocation, call, &format!("error={errno}"), number);
            run.assert_code(code);
            if code == 4 {
                let lost = format!("cannot write to standard output: {}\n", cause(errno));
                run.assert_stderr_contains(&lost);
            }
            let marker = context.dir().join("d/meta.properties");
            assert!(marker.exists(), "{errno} {stream}\n{run}");
        }
    }
}

/// Checks that an interrupted lock is requested again, and that all directories
/// get locked.
fn repeats_an_interrupted_lock(context: &Context) {
    let complete = fixture::complete_contents();
    for initial in InitialDisk::ALL {
        initial.create(context);
        let invocation = fixture::invocation(context);
        let calls = strace::calls(context, &invocation, "flock").len();
        assert!(calls >= 2, "{calls} locks");
        for number in 1..=calls {
            initial.create(context);
            let (run, traced) =
                strace::inject_and_trace(context, &invocation, "flock", "error=EINTR", number);
            let label = format!("flock {number} of {calls} is interrupted");
            assert_eq!(run.code, 0, "{label}\n{run}");
            let ended = |end: &str| traced.lines().filter(|line| line.ends_with(end)).count();
            assert_eq!(ended("(INJECTED)"), 1, "{label}: {traced}");
            assert_eq!(ended(" = 0"), calls, "{label}: {traced}");
            fixture::assert_consistent(context, &complete, &label);
        }
    }
}

/// Checks a link into another log directory. Only the directories above the
/// link's target reveal the nesting. If they cannot be read, the run must fail.
fn slow_refuses_a_nested_directory_even_if_a_call_fails(context: &Context) {
    let inner = "outer/__cluster_metadata-0";
    context.create(inner);
    symlink(inner, context.dir().join("link")).expect("a link is made");
    let outer = context.path("outer");
    let link = context.path("link");
    let arguments = ["--node-id", "7", "--log-dir", &outer, "--log-dir", &link];
    let invocation = context.invocation(&arguments);
    let before = Tree::capture(&context.dir().join("outer"));
    let mut failed = 0;
    for call in ["openat", "openat2", "statx"] {
        for errno in ["EMFILE", "ENOMEM", "EINTR"] {
            for number in 1.. {
                let label = format!("error={errno}");
                let (run, traced) =
                    strace::inject_and_trace(context, &invocation, call, &label, number);
                if !traced.contains("(INJECTED)") {
                    break;
                }
                assert!(matches!(run.code, 3 | 4), "{call} {number}: {errno}\n{run}");
                failed += 1;
            }
        }
    }
    let differences = before.differences(&Tree::capture(&context.dir().join("outer")));
    assert!(
        differences.is_empty(),
        "the directory changed:\n{differences}"
    );
    assert!(failed >= 50, "only {failed} calls failed");
}

/// Checks that a run does not misjudge the state of a directory if a call is
/// interrupted. The run advises a retry, or succeeds if it does not need the
/// result of the call.
fn slow_advises_a_retry_after_an_interrupted_open(context: &Context) {
    let complete = fixture::complete_contents();
    let initial = InitialDisk::Interrupted;
    initial.create(context);
    let invocation = fixture::invocation(context);
    let calls = strace::calls(context, &invocation, "openat2").len();
    let mut ended = 0;
    for number in 1..=calls {
        initial.create(context);
        let run = strace::inject(&invocation, "openat2", "error=EINTR", number);
        let label = format!("openat2 {number} of {calls} is interrupted");
        let (cause, retry) = last_lines(&run);
        let advises_retry =
            cause.ends_with(": interrupted") && retry == "A retry can help at once.";
        assert!(
            run.code == 0 || run.code == 4 && advises_retry,
            "{label}\n{run}"
        );
        ended += usize::from(run.code == 4);
        fixture::assert_consistent(context, &complete, &label);
        fixture::assert_rerun_finishes(context, &complete, &label);
    }
    assert!(ended >= 10, "only {ended} of {calls} calls end a run");
}

fn slow_finishes_the_job_after_a_fault_at_any_call(context: &Context) {
    let complete = fixture::complete_contents();
    let initial = InitialDisk::Interrupted;
    let mut failed = 0;
    for (call, operation, errors) in CALLS {
        initial.create(context);
        let invocation = fixture::invocation(context);
        let calls = strace::calls(context, &invocation, call);
        let call_numbers: Vec<usize> = (1..)
            .zip(&calls)
            .filter(|(_, line)| changes_log_directory(call, line))
            .map(|(number, _)| number)
            .collect();
        // Each error is injected once, and each time at the next call.
        for (errno, number) in errors.iter().zip(call_numbers.iter().cycle()) {
            initial.create(context);
            let run = strace::inject(&invocation, call, &format!("error={errno}"), *number);
            let label = format!("{call} {number} fails with {errno}");
            let (line, retry) = last_lines(&run);
            assert_eq!(run.code, 4, "{label}\n{run}");
            assert!(
                line.starts_with(&format!("cannot {operation} {}", context.path("above")))
                    && line.ends_with(cause(errno)),
                "{label}\n{run}"
            );
            let can_help = if is_transient(errno) { "can" } else { "cannot" };
            let begins = format!("A retry {can_help} help ");
            assert!(retry.starts_with(&begins), "{label}\n{run}");
            fixture::assert_consistent(context, &complete, &label);
            fixture::assert_rerun_finishes(context, &complete, &label);
            failed += 1;
        }
    }
    assert!(failed >= 20, "only {failed} calls failed");
}

fn slow_finishes_the_job_after_a_fault_in_the_trial(context: &Context) {
    let complete = fixture::complete_contents();
    let initial = InitialDisk::Interrupted;
    let mut failed = 0;
    for call in ["openat2", "unlinkat"] {
        initial.create(context);
        let invocation = fixture::invocation(context);
        let calls = (1..).zip(strace::calls(context, &invocation, call));
        for (number, line) in calls.filter(|(_, line)| line.contains(TRIAL_FILE)) {
            initial.create(context);
            let run = strace::inject(&invocation, call, "error=EIO", number);
            failed += usize::from(run.code == 4);
            assert!(matches!(run.code, 0 | 4), "{line}\n{run}");
            fixture::assert_consistent(context, &complete, &line);
            fixture::assert_rerun_finishes(context, &complete, &line);
        }
    }
    assert!(failed >= 4, "only {failed} calls failed");
}

/// Returns whether a call changes a log directory.
fn changes_log_directory(call: &str, line: &str) -> bool {
    let is_stream = ["(1,", "(2,"].iter().any(|stream| line.contains(stream));
    match call {
        // `slow_finishes_the_job_after_a_fault_in_the_trial` has these calls.
        _ if line.contains(TRIAL_FILE) => false,
        "openat2" => line.contains("O_CREAT"),
        "write" | "writev" => !is_stream,
        _ => true,
    }
}
