//! Tests the syncs of a format on three file systems, which run in threads of their own.

use std::collections::BTreeSet;
use std::fs;

use krabka_format_tests::cases_requiring;
use krabka_format_tests::forms::{Form, Run, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use super::strace::STAY_DUMPABLE;
use crate::disks::format;
use crate::disks::mount::Disk;

/// The mount points, which are the log directories too. The first has the metadata log.
const DISKS: [&str; 3] = ["a", "b", "c"];

/// Four files and two directories on the first disk, and a file and a directory on each other.
const SYNCS_BEFORE_THE_FIRST_RENAME: usize = 6 + 2 + 2;

pub(crate) fn add(suite: Suite, available: &Result<(), Unavailable>) -> Suite {
    cases_requiring!(
        suite,
        available,
        &[Form::Native],
        "the other forms have no threads",
        [
            every_sync_ends_before_the_next_rename,
            a_failed_sync_of_any_entry_keeps_the_node_unformatted,
            everything_is_synced_if_threads_are_refused,
        ]
    )
}

fn mount_disks(context: &Context) -> [Disk; 3] {
    DISKS.map(|name| {
        let root = context.dir().join(name);
        fs::create_dir_all(&root).unwrap();
        Disk::mount(root, "size=1m,mode=0755")
    })
}

/// Formats under `strace` with these further options, and returns the run and the trace.
fn traced_format(context: &Context, options: &[&str]) -> (Run, String) {
    let log = context.path("trace");
    let calls = "--trace=fsync,renameat2,clone,clone3,prctl";
    let strace = ["strace", "-f", "-o", &log, calls, "-e", STAY_DUMPABLE];
    let mut invocation = format(context, DISKS[0]);
    for name in &DISKS[1..] {
        invocation = invocation.argument(format!("--log-dir={}", context.path(name)));
    }
    let run = invocation.under([&strace, options].concat()).run();
    (run, fs::read_to_string(&log).unwrap())
}

/// Asserts the order of docs/internals/durability.md, and returns the number of threads that synced.
fn assert_order(trace: &str) -> usize {
    let mut threads = BTreeSet::new();
    let mut ended_syncs = 0;
    let mut syncs_before_renames = Vec::new();
    for line in trace.lines() {
        if line.contains("renameat2(") {
            syncs_before_renames.push(ended_syncs);
        } else if line.contains("fsync") && line.contains("= 0") {
            ended_syncs += 1;
            threads.insert(line.split(' ').next());
        }
    }
    // Both data directories are published and synced, and then the metadata log directory is.
    let staged = SYNCS_BEFORE_THE_FIRST_RENAME;
    assert_eq!(
        syncs_before_renames,
        [staged, staged, staged + 2],
        "{trace}"
    );
    assert_eq!(ended_syncs, staged + 3, "{trace}");
    threads.len()
}

fn every_sync_ends_before_the_next_rename(context: &Context) {
    let _disks = mount_disks(context);
    // Each thread's first sync is slow, so a rename that did not wait for it would overtake it.
    let (run, trace) = traced_format(context, &["--inject=fsync:delay_enter=100ms:when=1"]);
    run.assert_code(0);
    assert!(assert_order(&trace) >= DISKS.len(), "{trace}");
}

fn a_failed_sync_of_any_entry_keeps_the_node_unformatted(context: &Context) {
    let entries = [
        "a",
        "a/__cluster_metadata-0",
        "a/bootstrap.json",
        "b",
        "b/meta.properties.tmp",
        "c",
        "c/meta.properties.tmp",
    ];
    for entry in entries {
        let _disks = mount_disks(context);
        let path = context.path(entry);
        let (run, _) = traced_format(context, &["-P", &path, "--inject=fsync:error=EIO"]);
        run.assert_code(4)
            .assert_stderr_contains(&format!("cannot sync {path}:"));
        for name in DISKS {
            let published = context.dir().join(name).join("meta.properties");
            assert!(!published.exists(), "{entry}: {run}");
        }
    }
}

fn everything_is_synced_if_threads_are_refused(context: &Context) {
    let _disks = mount_disks(context);
    let (run, trace) = traced_format(context, &["--inject=clone,clone3:error=EAGAIN"]);
    run.assert_code(0);
    assert_eq!(assert_order(&trace), 1, "{trace}");
}
