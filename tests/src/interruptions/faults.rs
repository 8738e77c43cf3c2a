//! Fails each step of a run with each possible error.

use krabka_format_core::filesystem::{ErrorKind, Operation, join};

use super::expected::Expected;
use crate::platform::MemoryPlatform;

/// The possible errors of each kind of step. The key is the first word of the step's line in
/// [`crate::memory::MemoryFilesystem::steps`], such as `write`.
const KINDS: [(&str, &[ErrorKind]); 9] = [
    ("create_directory", OF_A_NEW_ENTRY),
    ("create", OF_A_NEW_ENTRY),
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
    ("sync", OF_A_SYNC),
    ("sync_file", OF_A_SYNC),
    ("sync_parent", OF_A_SYNC),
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
    ("remove_file", OF_A_REMOVAL),
    ("remove_directory", OF_A_REMOVAL),
];

const OF_A_NEW_ENTRY: &[ErrorKind] = &[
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
const OF_A_SYNC: &[ErrorKind] = &[
    ErrorKind::NoSpace,
    ErrorKind::QuotaExceeded,
    ErrorKind::InputOutput,
    ErrorKind::PermissionDenied,
    ErrorKind::ReadOnly,
    ErrorKind::TooManyOpenFiles,
    ErrorKind::Interrupted,
];

/// The errors of a removal. A removal fails with `Busy` if the entry is a mount
/// point.
const OF_A_REMOVAL: &[ErrorKind] = &[
    ErrorKind::NoSpace,
    ErrorKind::InputOutput,
    ErrorKind::PermissionDenied,
    ErrorKind::ReadOnly,
    ErrorKind::Busy,
    ErrorKind::Interrupted,
];

fn kinds(step: &str) -> &'static [ErrorKind] {
    let verb = step.split(' ').next();
    let row = KINDS.iter().find(|(known, _)| Some(*known) == verb);
    row.unwrap_or_else(|| panic!("unknown step: {step}")).1
}

/// Reads the operation and the path of a step from its line, such as `write
/// /d1/bootstrap.json 95`.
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
const fn is_passing(kind: &ErrorKind) -> bool {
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
fn check(expected: &Expected, step: usize, kind: &ErrorKind, halfway: bool) {
    let disk = (expected.run.build)();
    if halfway {
        disk.fail_halfway_at(step, kind.clone());
    } else {
        disk.fail_at(step, kind.clone());
    }
    let mut platform = MemoryPlatform::new(&disk);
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
    let can_help = if is_passing(kind) { "can" } else { "cannot" };
    let begins = format!("A retry {can_help} help ");
    assert!(retry.starts_with(&begins), "{context}: {retry}");
    assert_eq!(disk.steps().len(), step + 1, "{context}: the run continued");
    if let Err(violation) = expected.check(&disk, 2) {
        panic!("{context}: {violation}");
    }
}

/// Returns whether a run tolerates this fault. On a read-only file system nothing waits to be
/// synced, so a formatted directory counts as durable. So does the parent of an existing directory.
/// The run also succeeds if the user may not open a formatted directory
/// (`accepts_a_formatted_directory_that_may_not_be_opened`), or a directory above a log directory.
fn is_tolerated(expected: &Expected, step: usize, kind: &ErrorKind) -> bool {
    if expected.steps[step].starts_with("sync_parent ") {
        return matches!(kind, ErrorKind::ReadOnly | ErrorKind::PermissionDenied);
    }
    let synced = expected.steps[step].strip_prefix("sync ");
    if *kind == ErrorKind::PermissionDenied && synced.is_some_and(|path| is_above(expected, path)) {
        return true;
    }
    let is_directory = synced.is_some();
    let tolerated =
        *kind == ErrorKind::ReadOnly || *kind == ErrorKind::PermissionDenied && is_directory;
    tolerated && step < confirmations(expected)
}

/// Returns whether a run creates a log directory, or the parent of a log
/// directory, in `directory`. The directory of the metadata log does not count.
fn is_above(expected: &Expected, directory: &str) -> bool {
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

/// Returns the number of steps at the beginning that sync formatted
/// directories.
fn confirmations(expected: &Expected) -> usize {
    let is_sync = |step: &&String| {
        let verb = step.split(' ').next();
        matches!(verb, Some("sync" | "sync_file"))
    };
    expected.steps.iter().take_while(is_sync).count()
}

/// Fails each step of a run with each of its errors. Returns the number of faults.
pub fn check_each(expected: &Expected) -> usize {
    let mut checked = 0;
    for (step, line) in expected.steps.iter().enumerate() {
        for kind in kinds(line) {
            if is_tolerated(expected, step, kind) {
                continue;
            }
            check(expected, step, kind, false);
            checked += 1;
            if line.starts_with("write ") {
                check(expected, step, kind, true);
                checked += 1;
            }
        }
    }
    checked
}
