//! Tests that a termination signal ends a run at once, even as PID 1 of a container. The kernel
//! delivers a signal to PID 1 only if it has a handler.

use std::process::{Command, Stdio};

use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use super::fixture::{self, Scene};
use super::strace;

/// The words that run a program as the first process of its own PID namespace.
const FIRST: [&str; 5] = ["unshare", "--user", "--map-root-user", "--pid", "--fork"];

/// The signals, each with the exit code.
const SIGNALS: [(&str, i32); 4] = [("HUP", 129), ("INT", 130), ("QUIT", 131), ("TERM", 143)];

/// More credentials than a run can derive before the signal is sent.
const MANY: usize = 5000;

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "a foreign runtime handles signals itself";
    let forms = [Form::Native, Form::Sandboxed];
    let separate = available();
    suite
        .case_where(
            traced,
            &forms,
            reason,
            "ends_at_any_step_when_it_gets_a_signal",
            at_every_step,
        )
        .case_where(
            traced,
            &forms,
            reason,
            "keeps_ignoring_a_signal_that_its_parent_ignored",
            ignored,
        )
        .case_where(
            traced,
            &forms,
            reason,
            "a_shell_learns_that_a_signal_ended_the_run",
            killed,
        )
        .case_where(
            &separate,
            &forms,
            reason,
            "ends_as_the_first_process_while_it_computes",
            computing,
        )
        .case_where(
            &separate,
            &forms,
            reason,
            "ends_as_the_first_process_while_it_reads_standard_input",
            reading,
        )
}

fn available() -> Result<(), Unavailable> {
    let (program, words) = FIRST.split_first().expect("a program");
    let ended = Command::new(program)
        .args(words)
        .arg("true")
        .stderr(Stdio::null())
        .status();
    match ended {
        Ok(status) if status.success() => Ok(()),
        _ => Err(Unavailable {
            missing: "no namespaces",
            remedy: "this user may not create a PID namespace with unshare".to_owned(),
        }),
    }
}

/// Sends a signal at each call. The call itself is still carried out.
fn at_every_step(context: &Context) {
    let whole = fixture::undisturbed();
    let scene = Scene::Interrupted;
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
        scene.set(context);
        let invocation = fixture::invocation(context);
        for number in 1..=strace::calls(context, &invocation, call).len() {
            let (signal, code) = signals.next().expect("the cycle is endless");
            scene.set(context);
            let run = strace::inject(&invocation, call, &format!("signal={signal}"), number);
            let what = format!("{signal} at {call} {number}");
            assert_eq!(run.code, *code, "{what}\n{run}");
            assert_eq!(run.stderr, "", "{what}\n{run}");
            fixture::check_left(context, &whole, &what);
            fixture::check_finished(context, &whole, &what);
            ended += 1;
        }
    }
    assert!(ended >= 15, "ended only {ended} times");
}

/// Checks a signal that is ignored from the start, as under `nohup` or in a
/// background job of a shell.
fn ignored(context: &Context) {
    for (signal, _) in SIGNALS {
        Scene::Absent.set(context);
        let trap = format!("trap '' {signal}; exec \"$@\"");
        let inject = format!("inject=mkdirat:signal={signal}:when=1");
        let words = [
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
        let run = fixture::invocation(context).under(words).run();
        run.assert_code(0);
    }
}

/// Checks that the signal itself ends the process. After Ctrl-C, a shell ends its script only if
/// its command was killed, and not if the command exited with 130. A shell prints a line about a
/// command that was killed by SIGTERM.
fn killed(context: &Context) {
    Scene::Absent.set(context);
    let words = [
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
    let run = fixture::invocation(context).under(words).run();
    run.assert_code(143).assert_stderr_contains("Terminated");
}

/// Returns the words that run a program as the first process, and send it a
/// signal after half a second. If the program still runs ten seconds later, it
/// is killed.
fn signalled(signal: &str) -> Vec<String> {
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
        .chain(FIRST)
        .map(str::to_owned)
        .collect()
}

fn computing(context: &Context) {
    let users: Vec<String> = (0..MANY)
        .map(|user| format!("SCRAM-SHA-512=[name=u{user},password=p,iterations=16384]"))
        .collect();
    context.write("users", users.join("\n"));
    let arguments = ["--node-id=1", "--log-dir=d", "--add-scram-file=users"];
    let invocation = context.invocation(&arguments);
    for (signal, code) in [("TERM", 143), ("INT", 130)] {
        let run = invocation.clone().under(signalled(signal)).run();
        run.assert_code(code);
        assert!(!context.dir().join("d").exists(), "{signal}");
    }
}

/// Checks a run that waits for standard input: a pipe that nobody writes to or
/// closes.
fn reading(context: &Context) {
    let arguments = ["--node-id=1", "--log-dir=d", "--add-scram-file=-"];
    let pipe = context.path("pipe");
    let made = Command::new("mkfifo").arg(&pipe).status();
    assert!(made.expect("mkfifo starts").success());
    let endless = "exec 9<>\"$0\"; exec \"$@\" <&9";
    let shell = ["sh", "-c", endless, &pipe].map(str::to_owned);
    let words = shell.into_iter().chain(signalled("TERM"));
    let run = context.invocation(&arguments).under(words).run();
    run.assert_code(143);
    assert!(!context.dir().join("d").exists(), "{run}");
}
