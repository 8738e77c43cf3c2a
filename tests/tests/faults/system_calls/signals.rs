//! Tests that a termination signal ends a run at once, even as PID 1 of a container. The kernel
//! delivers a signal to PID 1 only if it has a handler.

use std::process::Command;

use krabka_format_tests::cases_requiring;
use krabka_format_tests::environment::require_command;
use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::suite::{Context, Suite};

use super::fixture::{self, InitialDisk};
use super::strace;
use crate::OWN_FORMS;

/// The wrapper that runs a program as the first process of its own PID namespace.
const AS_PID_1: [&str; 5] = ["unshare", "--user", "--map-root-user", "--pid", "--fork"];

/// The signals, each with the exit code.
const SIGNALS: [(&str, i32); 4] = [("HUP", 129), ("INT", 130), ("QUIT", 131), ("TERM", 143)];

/// More credentials than a run can derive before the signal is sent.
const CREDENTIAL_COUNT: usize = 5000;

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "a foreign runtime handles signals itself";
    let namespaces = require_command(&[&AS_PID_1[..], &["true"]].concat(), "no namespaces");
    let suite = cases_requiring!(
        suite,
        traced,
        &OWN_FORMS,
        reason,
        [
            ends_at_any_step_when_it_gets_a_signal,
            keeps_ignoring_a_signal_that_its_parent_ignored,
            a_shell_learns_that_a_signal_ended_the_run
        ]
    );
    cases_requiring!(
        suite,
        &namespaces,
        &OWN_FORMS,
        reason,
        [
            a_signal_ends_pid_1_while_it_computes,
            a_signal_ends_pid_1_while_it_reads_standard_input
        ]
    )
}

/// Sends a signal at each call. The call itself is still carried out.
fn ends_at_any_step_when_it_gets_a_signal(context: &Context) {
    let complete = fixture::complete_contents();
    let initial = InitialDisk::Interrupted;
    let mut ended = 0;
    let mut signals = SIGNALS.iter().cycle();
    for call in [
        "mkdirat",
        "write",
        "writev",
        "fsync",
        "unlinkat",
        "renameat2",
    ] {
        initial.create(context);
        let invocation = fixture::invocation(context);
        for number in 1..=strace::calls(context, &invocation, call).len() {
            let (signal, code) = signals.next().expect("the cycle is endless");
            initial.create(context);
            let run = strace::inject(&invocation, call, &format!("signal={signal}"), number);
            let label = format!("{signal} at {call} {number}");
            assert_eq!(run.code, *code, "{label}\n{run}");
            assert_eq!(run.stderr, "", "{label}\n{run}");
            fixture::assert_consistent(context, &complete, &label);
            fixture::assert_rerun_finishes(context, &complete, &label);
            ended += 1;
        }
    }
    assert!(ended >= 15, "ended only {ended} times");
}

/// Checks a signal that is ignored from the start, as under `nohup` or in a
/// background job of a shell.
fn keeps_ignoring_a_signal_that_its_parent_ignored(context: &Context) {
    for (signal, _) in SIGNALS {
        InitialDisk::Absent.create(context);
        let trap = format!("trap '' {signal}; exec \"$@\"");
        let inject = format!("inject=mkdirat:signal={signal}:when=1");
        let wrapper = [
            "sh",
            "-c",
            &trap,
            "sh",
            "strace",
            "-f",
            "-o",
            "/dev/null",
            "-e",
            &inject,
        ];
        let run = fixture::invocation(context).under(wrapper).run();
        run.assert_code(0);
    }
}

/// Checks that the signal itself ends the process. After Ctrl-C, a shell ends its script only if
/// its command was killed, and not if the command exited with 130. A shell prints a line about a
/// command that was killed by SIGTERM.
fn a_shell_learns_that_a_signal_ended_the_run(context: &Context) {
    InitialDisk::Absent.create(context);
    let wrapper = [
        "sh",
        "-c",
        "\"$@\"; exit $?",
        "sh",
        "strace",
        "-f",
        "-o",
        "/dev/null",
        "-e",
        "inject=mkdirat:signal=TERM:when=1",
    ];
    let run = fixture::invocation(context).under(wrapper).run();
    run.assert_code(143).assert_stderr_contains("Terminated");
}

/// Returns the wrapper that runs a program as PID 1, and sends it a
/// signal after half a second. If the program still runs ten seconds later, it
/// is killed.
fn signal_wrapper(signal: &str) -> Vec<String> {
    let timeout = [
        "timeout",
        "--preserve-status",
        "--kill-after=10",
        "--signal",
        signal,
        "0.5",
    ];
    timeout
        .into_iter()
        .chain(AS_PID_1)
        .map(str::to_owned)
        .collect()
}

fn a_signal_ends_pid_1_while_it_computes(context: &Context) {
    let users: Vec<String> = (0..CREDENTIAL_COUNT)
        .map(|user| format!("SCRAM-SHA-512=[name=u{user},password=p,iterations=16384]"))
        .collect();
    context.write("users", users.join("\n"));
    let arguments = ["--node-id=1", "--log-dir=d", "--add-scram-file=users"];
    let invocation = context.invocation(&arguments);
    for (signal, code) in [("TERM", 143), ("INT", 130)] {
        let run = invocation.clone().under(signal_wrapper(signal)).run();
        run.assert_code(code);
        assert!(!context.dir().join("d").exists(), "{signal}");
    }
}

/// Checks a run that waits for standard input: a pipe that nobody writes to or
/// closes.
fn a_signal_ends_pid_1_while_it_reads_standard_input(context: &Context) {
    let arguments = ["--node-id=1", "--log-dir=d", "--add-scram-file=-"];
    let pipe = context.path("pipe");
    let made = Command::new("mkfifo").arg(&pipe).status();
    assert!(made.expect("mkfifo starts").success());
    let endless = "exec 9<>\"$0\"; exec \"$@\" <&9";
    let shell = ["sh", "-c", endless, &pipe].map(str::to_owned);
    let wrapper = shell.into_iter().chain(signal_wrapper("TERM"));
    let run = context.invocation(&arguments).under(wrapper).run();
    run.assert_code(143);
    assert!(!context.dir().join("d").exists(), "{run}");
}
