//! System calls that are not about files: memory, signals, entropy, limits. If
//! such a call fails, the run ends with a message, or succeeds without the
//! call.

use krabka_format_tests::cases_requiring;
use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use super::fail::last_lines;
use super::fixture::{self, InitialDisk};
use super::strace;
use crate::OWN_FORMS;

/// The calls that get no injected error. Most of them are about files. The module `fail` tests
/// those that open, lock, change or sync something. Three other calls can't fail in a way that
/// matters: `brk`, `exit_group` and `futex`. `getegid` and `geteuid` cannot fail at all, so an injected
/// error would only be another id.
const SKIPPED_CALLS: [&str; 23] = [
    "brk",
    "close",
    "exit_group",
    "fcntl",
    "flock",
    "fsync",
    "futex",
    "getdents64",
    "getegid",
    "geteuid",
    "mkdirat",
    "newfstatat",
    "openat",
    "openat2",
    "read",
    "readlink",
    "renameat",
    "renameat2",
    "statfs",
    "statx",
    "unlinkat",
    "write",
    "writev",
];

/// The beginnings of the messages if a failed call ends a run.
const REASONS: [&str; 5] = [
    "cannot create ",
    "no random bytes: ",
    "stopped: ",
    "stopped in the sandbox: ",
    "the sandbox can't be set up: ",
];

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "a foreign runtime makes other calls too";
    let suite = cases_requiring!(
        suite,
        traced,
        &OWN_FORMS,
        reason,
        [
            slow_never_panics_after_a_failed_call,
            makes_its_memory_private_before_it_reads_credentials
        ]
    );
    suite
        .case_requiring(
            traced,
            &[Form::Sandboxed],
            "the other forms run no compiled guest",
            "starts_no_thread_and_makes_no_memory_executable",
            starts_no_thread_and_makes_no_memory_executable,
        )
        .case_requiring(
            traced,
            &[Form::Native],
            "the sandbox also makes the calls of its host",
            "writes_and_syncs_each_file_once",
            writes_and_syncs_each_file_once,
        )
}

fn slow_never_panics_after_a_failed_call(context: &Context) {
    let complete = fixture::complete_contents();
    let initial = InitialDisk::Interrupted;
    initial.create(context);
    let invocation = fixture::invocation(context);
    let calls = strace::all_calls(context, &invocation).into_iter();
    let calls: Vec<_> = calls
        .filter(|(name, ..)| !SKIPPED_CALLS.contains(&name.as_str()))
        .collect();
    let mut failed = 0;
    for (name, number, line) in &calls {
        for errno in ["ENOMEM", "EPERM"] {
            initial.create(context);
            let run = strace::inject(&invocation, name, &format!("error={errno}"), *number);
            let label = format!("{errno} for {line}");
            let (cause, retry) = last_lines(&run);
            let says_why = REASONS.iter().any(|reason| cause.starts_with(reason));
            assert!(
                run.code == 0 && retry.is_empty()
                    || run.code == 4 && says_why && retry.starts_with("A retry "),
                "{label}\n{run}"
            );
            fixture::assert_consistent(context, &complete, &label);
            fixture::assert_rerun_finishes(context, &complete, &label);
            failed += usize::from(run.code == 4);
        }
    }
    let expected = if context.form() == Form::Native {
        2
    } else {
        12
    };
    assert!(failed >= expected, "only {failed} of {calls:#?} end a run");
}

/// Checks that the sandbox needs neither executable memory nor threads. So it
/// works under systemd's `MemoryDenyWriteExecute`, and if the process may not
/// start threads.
fn starts_no_thread_and_makes_no_memory_executable(context: &Context) {
    InitialDisk::Absent.create(context);
    let calls = strace::all_calls(context, &fixture::invocation(context));
    assert!(calls.len() > 100, "{calls:#?}");
    for (name, _, line) in &calls {
        assert!(!name.starts_with("clone"), "{line}");
        assert!(!line.contains("PROT_EXEC"), "{line}");
    }
}

/// Checks the calls that change or sync something, and the number of all calls.
fn writes_and_syncs_each_file_once(context: &Context) {
    let arguments = ["--log-dir=d", "--node-id=1", "-t", "AQIDBAUGBwgJCgsMDQ4PEA"];
    let calls = strace::all_calls(context, &context.invocation(&arguments));
    // The search for declared volumes takes a few calls for each of this host's unit directories.
    let first = calls.iter().position(|call| call.2.contains("/etc/fstab"));
    let first = first.expect("the search");
    let search = calls[first..].iter();
    let search = search.take_while(|(_, _, line)| !line.contains("meta.properties"));
    let count = calls.len() - search.count();
    assert!(count <= 148, "{count} calls: {calls:#?}");
    let changes: Vec<String> = calls
        .iter()
        .filter_map(|(name, _, line)| change(name, line))
        .collect();
    let expected = [
        // The first sync makes the entry of the directory above `d` durable.
        "fsync",
        "mkdirat d",
        "fsync",
        "create .krabka-format-trial.tmp",
        "unlinkat .krabka-format-trial.tmp",
        "create bootstrap.records.bin",
        "write",
        "create bootstrap.json",
        "write",
        "create meta.properties.tmp",
        "write",
        // The three files.
        "fsync",
        "fsync",
        "fsync",
        // The log directory, before and after it is published.
        "fsync",
        "renameat2 meta.properties.tmp",
        "fsync",
    ];
    assert_eq!(changes, expected);
}

/// Describes a call that changes or syncs a file or a directory.
fn change(name: &str, line: &str) -> Option<String> {
    let path = line.split('"').nth(1).unwrap_or_default();
    let is_stream = line.contains("write(1,") || line.contains("write(2,");
    match name {
        "openat2" if line.contains("O_CREAT") => Some(format!("create {path}")),
        "mkdirat" | "renameat2" | "unlinkat" => Some(format!("{name} {path}")),
        "write" if !is_stream => Some(name.to_owned()),
        "fsync" => Some(name.to_owned()),
        _ => None,
    }
}

fn makes_its_memory_private_before_it_reads_credentials(context: &Context) {
    context.write("users", "SCRAM-SHA-256=[name=a,password=p]");
    let users = context.path("users");
    let arguments = [
        "--node-id",
        "1",
        "--log-dir",
        "d",
        "--add-scram-file",
        &users,
    ];
    let invocation = context.invocation(&arguments);
    for call in ["prctl", "prlimit64"] {
        let log = context.path("trace");
        let filter = format!("trace={call},openat");
        let traced = ["strace", "-f", "-o", &log, "-e", &filter];
        invocation
            .clone()
            .argument("--dry-run")
            .under(traced)
            .run()
            .assert_code(0);
        let text = std::fs::read_to_string(&log).expect("strace wrote its log");
        let at = |needle: &str| text.lines().position(|line| line.contains(needle));
        let done = match call {
            "prctl" => at("PR_SET_DUMPABLE, SUID_DUMP_DISABLE"),
            _ => at("RLIMIT_CORE, "),
        };
        // After the call of `prctl`, `strace` can't read paths unless it runs as root.
        let read = at(&users).unwrap_or(usize::MAX);
        assert!(done.is_some_and(|done| done < read), "{call}:\n{text}");
    }
}
