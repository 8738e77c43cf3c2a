//! Kills a format at each system call that opens, changes or syncs a file. A rerun must finish the
//! job.

use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use super::fixture::{self, Scene};
use super::strace;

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
    for scene in Scene::ALL {
        let name = format!(
            "slow_finishes_the_job_after_a_kill_at_any_call_over_{}",
            scene.name()
        );
        let forms = [Form::Native, Form::Sandboxed];
        suite = suite.case_where(traced, &forms, reason, &name, move |context| {
            killed_at_every_call(context, scene);
        });
    }
    suite
}

fn killed_at_every_call(context: &Context, scene: Scene) {
    let whole = fixture::undisturbed();
    let mut killed = 0;
    for call in CALLS {
        scene.set(context);
        let invocation = fixture::invocation(context);
        let calls = strace::calls(context, &invocation, call).len();
        for number in 1..=calls {
            scene.set(context);
            let run = strace::inject(&invocation, call, "signal=KILL", number);
            let what = format!("killed at {call} {number} of {calls}");
            assert_eq!(run.code, KILLED, "{what}\n{run}");
            fixture::check_left(context, &whole, &what);
            fixture::check_finished(context, &whole, &what);
            killed += 1;
        }
    }
    // The run opens, writes and syncs 5 files, which makes 15 calls. Further calls open and sync
    // directories, and rename files.
    assert!(killed >= 25, "killed only {killed} times");
}
