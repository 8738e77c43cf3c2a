//! Injects each possible I/O error into each step of a format. The run must stop with the right
//! message, and a rerun must finish the job.

use krabka_format_formatter::filesystem::{ErrorKind, Operation};
use krabka_format_formatter::internal::filesystem::join;

use super::expected::Baseline;
use crate::platform::SimulatedPlatform;

/// The possible errors of each kind of step. The key is the first word of the step's line in
/// [`crate::memory::SimulatedFilesystem::steps`], such as `write`.
const ERRORS_BY_STEP: [(&str, &[ErrorKind]); 9] = [
    ("create_directory", CREATE_ERRORS),
    ("create", CREATE_ERRORS),
    (
        "write",
        &[
            ErrorKind::NoSpace,
            ErrorKind::QuotaExceeded,
            ErrorKind::InputOutput,
            ErrorKind::FileTooLarge,
            ErrorKind::ReadOnly,
            ErrorKind::Interrupted,
        ],
    ),
    ("sync", SYNC_ERRORS),
    ("sync_file", SYNC_ERRORS),
    ("sync_parent", SYNC_ERRORS),
    (
        "rename",
        &[
            ErrorKind::NoSpace,
            ErrorKind::QuotaExceeded,
            ErrorKind::InputOutput,
            ErrorKind::PermissionDenied,
            ErrorKind::ReadOnly,
            ErrorKind::Busy,
            ErrorKind::Interrupted,
        ],
    ),
    ("remove_file", REMOVE_ERRORS),
    ("remove_directory", REMOVE_ERRORS),
];

const CREATE_ERRORS: &[ErrorKind] = &[
    ErrorKind::NoSpace,
    ErrorKind::QuotaExceeded,
    ErrorKind::InputOutput,
    ErrorKind::PermissionDenied,
    ErrorKind::ReadOnly,
    ErrorKind::TooManyOpenFiles,
    ErrorKind::OutOfMemory,
    ErrorKind::TooManyDirectories,
    ErrorKind::NameTooLong,
    ErrorKind::Interrupted,
];

/// The errors of a sync, which first opens the file or the directory.
const SYNC_ERRORS: &[ErrorKind] = &[
    ErrorKind::NoSpace,
    ErrorKind::QuotaExceeded,
    ErrorKind::InputOutput,
    ErrorKind::PermissionDenied,
    ErrorKind::ReadOnly,
    ErrorKind::TooManyOpenFiles,
    ErrorKind::Interrupted,
];

/// The errors of a removal. A removal fails with `Busy` if the entry is a mount point.
const REMOVE_ERRORS: &[ErrorKind] = &[
    ErrorKind::NoSpace,
    ErrorKind::InputOutput,
    ErrorKind::PermissionDenied,
    ErrorKind::ReadOnly,
    ErrorKind::Busy,
    ErrorKind::Interrupted,
];

fn possible_errors(step: &str) -> &'static [ErrorKind] {
    let verb = step.split(' ').next();
    let row = ERRORS_BY_STEP
        .iter()
        .find(|(known, _)| Some(*known) == verb);
    row.unwrap_or_else(|| panic!("unknown step: {step}")).1
}

/// Reads the operation and the path of a step from its line, such as `write /d1/bootstrap.json 95`.
fn operation_and_path(step: &str) -> (Operation, String) {
    let mut words = step.split(' ');
    let verb = words.next().unwrap();
    let path = words.next().unwrap().to_owned();
    let operation = match verb {
        "sync_parent" => return (Operation::Sync, join(&path, "..")),
        "create" | "create_directory" => Operation::Create,
        "write" => Operation::Write,
        "sync" | "sync_file" => Operation::Sync,
        "rename" => Operation::Rename,
        "remove_file" | "remove_directory" => Operation::Remove,
        other => panic!("unknown step: {other}"),
    };
    (operation, path)
}

/// Returns whether the same command can succeed later, without a change to the
/// command or to the machine's configuration.
const fn is_transient(kind: &ErrorKind) -> bool {
    matches!(
        kind,
        ErrorKind::NoSpace
            | ErrorKind::QuotaExceeded
            | ErrorKind::InputOutput
            | ErrorKind::TooManyOpenFiles
            | ErrorKind::OutOfMemory
            | ErrorKind::Interrupted
    )
}

/// Fails one step. Checks the message, and that the job can be finished.
fn check(expected: &Baseline, step: usize, kind: &ErrorKind, halfway: bool) {
    let disk = (expected.run.build)();
    if halfway {
        disk.fail_halfway_at(step, kind.clone());
    } else {
        disk.fail_at(step, kind.clone());
    }
    let mut platform = SimulatedPlatform::new(&disk);
    let code = platform.execute(&expected.invocation);
    let line = &expected.steps[step];
    let context = format!("{}, {line}, {kind}", expected.run.name);
    let (operation, path) = operation_and_path(line);
    let message = format!("cannot {operation} {path}: {kind}");
    assert_eq!(code, 4, "{context}");
    let [.., cause, retry] = platform.stderr.as_slice() else {
        panic!("{context}: {:?}", platform.stderr);
    };
    assert_eq!(*cause, message, "{context}");
    let can_help = if is_transient(kind) { "can" } else { "cannot" };
    let prefix = format!("A retry {can_help} help ");
    assert!(retry.starts_with(&prefix), "{context}: {retry}");
    assert_eq!(disk.steps().len(), step + 1, "{context}: the run continued");
    if let Err(violation) = expected.check(&disk, 2) {
        panic!("{context}: {violation}");
    }
}

/// Returns whether a run tolerates this fault. On a read-only file system nothing waits to be
/// synced, so a formatted directory counts as durable. So does the parent of an existing directory.
/// The run also succeeds if the user may not open a formatted directory, or a directory above a log
/// directory.
fn is_tolerated(expected: &Baseline, step: usize, kind: &ErrorKind) -> bool {
    if expected.steps[step].starts_with("sync_parent ") {
        return matches!(kind, ErrorKind::ReadOnly | ErrorKind::PermissionDenied);
    }
    let synced = expected.steps[step].strip_prefix("sync ");
    if *kind == ErrorKind::PermissionDenied
        && synced.is_some_and(|path| is_above_log_directory(expected, path))
    {
        return true;
    }
    let is_directory = synced.is_some();
    let tolerated =
        *kind == ErrorKind::ReadOnly || *kind == ErrorKind::PermissionDenied && is_directory;
    tolerated && step < initial_sync_count(expected)
}

/// Returns whether a run creates a log directory, or the parent of a log
/// directory, in `directory`. The directory of the metadata log does not count.
fn is_above_log_directory(expected: &Baseline, directory: &str) -> bool {
    let mut created = expected
        .steps
        .iter()
        .filter_map(|step| step.strip_prefix("create_directory "));
    created.any(|path| {
        !path.ends_with("/__cluster_metadata-0")
            && path
                .rsplit_once('/')
                .is_some_and(|(parent, _)| parent == directory.trim_end_matches('/'))
    })
}

/// Returns the number of steps at the beginning that sync formatted directories.
fn initial_sync_count(expected: &Baseline) -> usize {
    let is_sync = |step: &&String| {
        let verb = step.split(' ').next();
        matches!(verb, Some("sync" | "sync_file"))
    };
    expected.steps.iter().take_while(is_sync).count()
}

/// Fails each step of a run with each of its errors. Returns the number of faults.
pub fn check_each_fault(expected: &Baseline) -> usize {
    let mut checked_count = 0;
    for (step, line) in expected.steps.iter().enumerate() {
        for kind in possible_errors(line) {
            if is_tolerated(expected, step, kind) {
                continue;
            }
            check(expected, step, kind, false);
            checked_count += 1;
            if line.starts_with("write ") {
                check(expected, step, kind, true);
                checked_count += 1;
            }
        }
    }
    checked_count
}
