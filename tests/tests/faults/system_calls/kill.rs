//! Kills a format at each system call that opens, changes or syncs a file. A rerun must finish the
//! job.

use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::suite::{Context, Suite};

use super::fixture::{self, InitialDisk};
use super::strace;
use crate::OWN_FORMS;

/// The calls of both forms. Each form makes some of them.
const CALLS: [&str; 8] = [
    "mkdirat",
    "openat2",
    "write",
    "writev",
    "fsync",
    "unlinkat",
    "renameat",
    "renameat2",
];

/// The exit code of a process that SIGKILL ended.
const KILLED: i32 = 128 + 9;

pub(crate) fn add(mut suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "a foreign runtime makes other calls too";
    for initial in InitialDisk::ALL {
        let name = format!(
            "slow_finishes_the_job_after_a_kill_at_any_call_over_{}",
            initial.name()
        );
        suite = suite.case_requiring(traced, &OWN_FORMS, reason, &name, move |context| {
            kill_at_every_call(context, initial);
        });
    }
    suite
}

fn kill_at_every_call(context: &Context, initial: InitialDisk) {
    let complete = fixture::complete_contents();
    let mut killed = 0;
    for call in CALLS {
        initial.create(context);
        let invocation = fixture::invocation(context);
        let calls = strace::calls(context, &invocation, call).len();
        for number in 1..=calls {
            initial.create(context);
            let run = strace::inject(&invocation, call, "signal=KILL", number);
            let label = format!("killed at {call} {number} of {calls}");
            assert_eq!(run.code, KILLED, "{label}\n{run}");
            fixture::assert_consistent(context, &complete, &label);
            fixture::assert_rerun_finishes(context, &complete, &label);
            killed += 1;
        }
    }
    // The run opens, writes and syncs 5 files, which makes 15 calls. Further calls open and sync
    // directories, and rename files.
    assert!(killed >= 25, "killed only {killed} times");
}
