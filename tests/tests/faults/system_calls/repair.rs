//! A repair that is killed at each of its system calls, and the node's lock during one (INV-10).

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use krabka_format_tests::cases_requiring;
use krabka_format_tests::forms::{Form, Invocation, Unavailable};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use super::strace;

const CALLS: [&str; 6] = [
    "mkdirat",
    "write",
    "fchmod",
    "fchownat",
    "fsync",
    "renameat2",
];

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    cases_requiring!(
        suite,
        traced,
        &[Form::Native],
        "only this form repairs",
        [
            slow_repair_finishes_the_job_after_a_kill_at_any_call,
            repair_holds_the_lock_of_the_node_until_its_last_rename
        ]
    )
}

/// Empties a `meta.properties`, and returns the command that `doctor` prints.
fn damage(context: &Context) -> Invocation {
    shell("rm -rf d1 d2", context.dir());
    node_state("meta-empty-d2", context.dir());
    // Any other user than root can create only files of its own.
    let script = "[ $(id -u) != 0 ] || chown -R 1234:5678 d1 d2";
    shell(script, context.dir());
    let answer = context.run(&["doctor", "--json", "d1", "d2"]).stdout;
    let answer: Value = serde_json::from_str(&answer).unwrap();
    let command = answer["findings"][0]["command"].as_str().unwrap();
    context.invocation(&command.split(' ').skip(1).collect::<Vec<_>>())
}

fn slow_repair_finishes_the_job_after_a_kill_at_any_call(context: &Context) {
    let mut killed = 0;
    for call in CALLS {
        for number in 1..=strace::calls(context, &damage(context), call).len() {
            let repair = damage(context);
            strace::inject(&repair, call, "signal=KILL", number).assert_code(128 + 9);
            repair.run().assert_code(0);
            context.run(&["doctor", "d1", "d2"]).assert_code(0);
            let owner = |path: &str| fs::metadata(context.path(path)).unwrap().uid();
            let tree = context.tree();
            for path in tree.paths() {
                if path.contains('/') && !path.contains("partial-") {
                    assert_eq!(owner(path), owner("d1"), "{call} {number}: {path}");
                }
            }
            killed += 1;
        }
    }
    // It creates three directories, and renames the record twice and two files once.
    assert!(killed > 7, "killed only {killed} times");
}

/// POSIX: a process loses its record locks on a file when it closes any descriptor of that file.
fn repair_holds_the_lock_of_the_node_until_its_last_rename(context: &Context) {
    let repair = damage(context);
    shell("touch d1/.lock d2/.lock", context.dir());
    let log = context.path("trace");
    let calls = "trace=fcntl,close,renameat2,prctl";
    let traced = [
        "strace",
        "-y",
        "-o",
        &log,
        "-e",
        calls,
        "-e",
        strace::STAY_DUMPABLE,
    ];
    repair.under(traced).run().assert_code(0);
    let text = fs::read_to_string(&log).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    let last = lines.iter().rposition(|line| line.starts_with("renameat2"));
    for lock in ["d1/.lock>", "d2/.lock>"] {
        let calls = lines[..last.unwrap()].iter().filter(|it| it.contains(lock));
        let held: Vec<_> = calls
            .skip_while(|line| !line.contains("F_SETLK, {l_type=F_WRLCK"))
            .collect();
        assert!(!held.is_empty(), "{text}");
        assert!(!held.iter().any(|line| line.starts_with("close")), "{text}");
    }
}
