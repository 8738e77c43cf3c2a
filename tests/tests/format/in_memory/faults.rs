//! Faults at each step in turn, with each possible error. Afterwards, the same
//! command finishes the job.

use krabka_format_core::filesystem::{ErrorKind, Operation, join};
use krabka_format_tests::memory::MemoryFilesystem;
use krabka_format_tests::platform::MemoryPlatform;

use crate::expected::Expected;
use crate::runs::{self, marker};

/// The possible errors of each kind of step. The key is the first word of the step's line in
/// [`MemoryFilesystem::steps`], such as `write`.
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
pub(crate) fn check_each(expected: &Expected) -> usize {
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

#[test]
fn slow_finishes_the_job_after_a_fault_at_any_step() {
    let runs = runs::of_both_programs().into_iter();
    let checked: usize = runs.map(|run| check_each(&Expected::of(run))).sum();
    println!("{checked} faults");
    assert!(checked > 1500, "only {checked} faults");
}

#[test]
fn fails_if_a_formatted_directory_cannot_be_synced() {
    let build = || MemoryFilesystem::new().file("/d1/meta.properties", marker(1));
    let arguments = ["--node-id=1", "--log-dir=/d1"];
    for (step, operation, path) in [
        (0, "sync_file /d1/meta.properties", "/d1/meta.properties"),
        (1, "sync /d1", "/d1"),
    ] {
        for (flag, otherwise) in [(None, 3), (Some("--ignore-formatted"), 0)] {
            let arguments: Vec<&str> = arguments.into_iter().chain(flag).collect();
            let disk = build();
            disk.fail_at(step, ErrorKind::InputOutput);
            let mut platform = MemoryPlatform::new(&disk);
            assert_eq!(platform.run(&arguments), 4, "{operation}");
            let message = format!("cannot sync {path}: input/output error");
            let retry =
                "A retry can help if the device recovers: the system's log says what failed.";
            assert_eq!(platform.stderr, [message.as_str(), retry]);
            assert_eq!(platform.stdout, [""; 0]);
            assert_eq!(disk.steps().last().unwrap(), operation);

            let disk = build();
            disk.fail_at(step, ErrorKind::ReadOnly);
            let mut platform = MemoryPlatform::new(&disk);
            assert_eq!(platform.run(&arguments), otherwise, "{operation}");
        }
    }
}

/// Checks INV-5 for a user who may not open the directory. The run succeeds,
/// and a note says that directories cannot be synced.
#[test]
fn accepts_a_formatted_directory_that_may_not_be_opened() {
    let disk = MemoryFilesystem::new().file("/d1/meta.properties", marker(1));
    let before = disk.snapshot();
    disk.fail_at(1, ErrorKind::PermissionDenied);
    let mut platform = MemoryPlatform::new(&disk);
    let arguments = ["--node-id=1", "--log-dir=/d1", "--ignore-formatted"];
    assert_eq!(platform.run(&arguments), 0);
    assert_eq!(disk.steps().last().unwrap(), "sync /d1");
    let [note] = platform.stderr.as_slice() else {
        panic!("{:?}", platform.stderr);
    };
    assert!(
        note.starts_with("Note: directories cannot be synced"),
        "{note}"
    );
    assert_eq!(disk.snapshot(), before);

    // If the marker itself may not be opened, the run fails.
    let disk = MemoryFilesystem::new().file("/d1/meta.properties", marker(1));
    disk.fail_at(0, ErrorKind::PermissionDenied);
    assert_eq!(MemoryPlatform::new(&disk).run(&arguments), 4);
}

#[test]
fn prints_one_note_if_directories_cannot_be_synced() {
    let disk = MemoryFilesystem::new()
        .directory("/d1")
        .directory("/d2")
        .without_directory_sync();
    let mut platform = MemoryPlatform::new(&disk);
    assert_eq!(
        platform.run(&["--node-id=1", "--log-dir=/d1,/d2", "--krabka-version=1.0"]),
        0
    );
    let [note] = platform.stderr.as_slice() else {
        panic!("{:?}", platform.stderr);
    };
    assert!(
        note.starts_with("Note: directories cannot be synced here."),
        "{note}"
    );
    let published: Vec<String> = disk
        .operations()
        .into_iter()
        .skip_while(|operation| !operation.starts_with("rename"))
        .collect();
    assert_eq!(
        published,
        [
            "rename /d2/meta.properties.tmp /d2/meta.properties",
            "sync /d2",
            "sync_file /d2/meta.properties",
            "rename /d1/meta.properties.tmp /d1/meta.properties",
            "sync /d1",
            "sync_file /d1/meta.properties",
        ]
    );
}
