//! Tests of the messages for operators: each says what happened, and whether a retry can help.

use alloc::borrow::ToOwned as _;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};

use super::Code;
use crate::filesystem::{ErrorKind, Fault, Operation};
use crate::format::FormatError;
use crate::ids::EntropyError;
use crate::log_directories::{StepError, SurveyError, classify_concurrent_change};

fn retry_advice(code: Code) -> String {
    code.retry().expect("the error ends a run").to_string()
}

#[test]
fn code_names_are_unique_and_round_trip() {
    let names: BTreeSet<&str> = Code::ALL.iter().map(|code| code.name()).collect();
    assert_eq!(names.len(), Code::ALL.len());
    for code in Code::ALL {
        assert_eq!(Code::from_name(code.name()), Some(*code));
    }
    assert_eq!(Code::from_name("no-such-code"), None);
}

/// Returns the lines that are printed for a failed step: the cause, then the advice on a retry.
fn printed_lines(operation: Operation, path: &str, kind: ErrorKind) -> String {
    let error = classify_concurrent_change(StepError::File(Fault::new(operation, kind).at(path)));
    format!("{error}\n{}", retry_advice(error.code()))
}

/// Some of the errors that can stop a step, each with its two lines.
const FAULTS: [(Operation, &str, ErrorKind, &str, &str); 12] = [
    (
        Operation::Create,
        "/proc/d",
        ErrorKind::NotFound,
        "cannot create /proc/d: no such file or directory. Either another process removed its \
             parent, or nothing can be created there.",
        "A retry can help if another process removed the directory.",
    ),
    (
        Operation::Create,
        "/a/d",
        ErrorKind::PermissionDenied,
        "cannot create /a/d: permission denied",
        "A retry cannot help until the parent directory is writable: check its mode, owner and \
             attributes (lsattr -d).",
    ),
    (
        Operation::Create,
        "/a/d",
        ErrorKind::ReadOnly,
        "cannot create /a/d: the file system is read-only",
        "A retry cannot help until the file system is mounted read-write. In a systemd unit, add it to ReadWritePaths=.",
    ),
    (
        Operation::Create,
        "/a/d/bootstrap.json",
        ErrorKind::NoSpace,
        "cannot create /a/d/bootstrap.json: no space left on the device",
        "A retry can help when there are free blocks (df) and free inodes (df -i).",
    ),
    (
        Operation::Write,
        "/a/d/bootstrap.json",
        ErrorKind::QuotaExceeded,
        "cannot write /a/d/bootstrap.json: the disk quota is exceeded",
        "A retry can help when the quota has room.",
    ),
    (
        Operation::Write,
        "/a/d/bootstrap.json",
        ErrorKind::FileTooLarge,
        "cannot write /a/d/bootstrap.json: the file is too large",
        "A retry cannot help until larger files are allowed (ulimit -f).",
    ),
    (
        Operation::Sync,
        "/a/d/bootstrap.json",
        ErrorKind::InputOutput,
        "cannot sync /a/d/bootstrap.json: input/output error",
        "A retry can help if the device recovers: check the system log.",
    ),
    (
        Operation::Sync,
        "/a/d",
        ErrorKind::StaleHandle,
        "cannot sync /a/d: stale file handle",
        "A retry can help at once.",
    ),
    (
        Operation::Create,
        "/a/d",
        ErrorKind::NameTooLong,
        "cannot create /a/d: the file name is too long",
        "A retry cannot help until the path is corrected.",
    ),
    (
        Operation::Create,
        "/a/d",
        ErrorKind::TooManyLinks,
        "cannot create /a/d: too many levels of symbolic links",
        "A retry cannot help until the path is corrected.",
    ),
    (
        Operation::Open,
        "/a/d",
        ErrorKind::TooManyOpenFiles,
        "cannot open /a/d: too many open files",
        "A retry can help when more files can be opened (ulimit -n).",
    ),
    (
        Operation::Remove,
        "/a/d/bootstrap.json",
        ErrorKind::Busy,
        "cannot remove /a/d/bootstrap.json: the resource is busy",
        "A retry cannot help until nothing is mounted on it.",
    ),
];

#[test]
fn each_fault_says_what_happened_and_what_to_do() {
    for (operation, path, kind, cause, retry) in FAULTS {
        assert_eq!(
            printed_lines(operation, path, kind),
            format!("{cause}\n{retry}")
        );
    }
}

/// `ulimit -f` limits only the files that a process writes.
#[test]
fn distinguishes_a_file_that_is_too_large_to_be_read() {
    let code = |operation| Fault::new(operation, ErrorKind::FileTooLarge).code();
    assert_eq!(code(Operation::Read), Code::TooLarge);
    assert_eq!(code(Operation::Write), Code::FileTooLarge);
}

/// These errors contradict what the run has just seen, so another process must have changed the
/// directory.
#[test]
fn distinguishes_a_concurrent_change_from_a_fault() {
    use ErrorKind as Kind;
    use Operation::{Create, Lock, Open, Remove, Rename, Sync};
    for (operation, kind) in [
        (Create, Kind::AlreadyExists),
        (Remove, Kind::NotFound),
        (Remove, Kind::DirectoryNotEmpty),
        (Remove, Kind::IsADirectory),
        (Rename, Kind::NotFound),
        (Open, Kind::NotFound),
        (Open, Kind::NotADirectory),
        (Sync, Kind::NotARegularFile),
        (Lock, Kind::Busy),
    ] {
        let cause = format!("cannot {operation} /a/d: {kind}");
        assert_eq!(
            printed_lines(operation, "/a/d", kind),
            format!(
                "{cause}. Another process changed the log directories during this run.\nA retry \
                 can help when the other process has exited."
            )
        );
    }
}

#[test]
fn gives_advice_on_causes_other_than_the_disk() {
    let path = || "/a/d".to_owned();
    let in_use = SurveyError::InUse {
        path: path(),
        holder: crate::filesystem::Holder::Unknown,
    };
    let too_many = Fault::new(Operation::Open, ErrorKind::TooManyOpenFiles).at(path());
    for (error, retry) in [
        (
            FormatError::from(in_use),
            "A retry can help when the other process has exited.",
        ),
        (
            SurveyError::Unreachable(too_many).into(),
            "A retry can help when more files can be opened (ulimit -n).",
        ),
        (
            StepError::Formatted { path: path() }.into(),
            "A retry can help when the other process has exited.",
        ),
        (
            StepError::Injected { path: path() }.into(),
            "A retry cannot help until KRABKA_FORMAT_FAIL_AFTER is unset.",
        ),
        (
            EntropyError::Unfit.into(),
            "A retry cannot help until the system's random source works.",
        ),
        (
            crate::records::krabka::EncodeError::NegativeNodeId(-1).into(),
            "A retry cannot help until the command is corrected.",
        ),
    ] {
        assert_eq!(retry_advice(error.code()), retry, "{error}");
    }
}
