//! Runs the program under `strace`, which prints its system calls or injects faults into them.

use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Stdio};

use krabka_format_tests::forms::{Invocation, Run, Unavailable};
use krabka_format_tests::suite::Context;

/// An expression for `-e` that turns `prctl` into a no-op, if that call is traced. Otherwise the
/// program makes its memory private, and only root's `strace` can print its paths and structures.
pub(crate) const STAY_DUMPABLE: &str = "inject=prctl:retval=0";

/// Checks that processes can be traced here.
///
/// # Errors
/// If they can't. The error names what is missing.
pub(crate) fn available() -> Result<(), Unavailable> {
    let traced = Command::new("strace")
        .args(["-f", "-o", "/dev/null", "true"])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
    match traced {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(Unavailable {
            missing: "no ptrace",
            remedy: "this user may not trace a process".to_owned(),
        }),
        Err(error) => Err(Unavailable {
            missing: "no strace",
            remedy: format!("{error}; install the package strace"),
        }),
    }
}

/// Returns the calls of one kind that a run makes, as `strace` prints them.
pub(crate) fn calls(context: &Context, invocation: &Invocation, call: &str) -> Vec<String> {
    traced_calls(context, invocation, call, "--decode-fds=none")
}

/// Does what [`calls`] does, and shows the path of each file descriptor.
pub(crate) fn calls_with_paths(
    context: &Context,
    invocation: &Invocation,
    call: &str,
) -> Vec<String> {
    traced_calls(context, invocation, call, "--decode-fds=path")
}

fn traced_calls(
    context: &Context,
    invocation: &Invocation,
    call: &str,
    option: &str,
) -> Vec<String> {
    let log = context.path("trace");
    let filter = format!("trace={call},prctl");
    let run = invocation
        .clone()
        .under([
            "strace",
            "-f",
            option,
            "-o",
            &log,
            "-e",
            &filter,
            "-e",
            STAY_DUMPABLE,
        ])
        .run();
    run.assert_code(0);
    let text = fs::read_to_string(&log).expect("strace wrote its log");
    let is_call = |line: &&str| line.contains(&format!("{call}("));
    text.lines().filter(is_call).map(str::to_owned).collect()
}

/// Returns every call of a run. Each has its name, its number among the calls of that name (from 1
/// on), and its line as `strace` prints it. Calls of the loader and of std before the program
/// begins are left out, but the numbers count them too. The program itself begins with a handler
/// for SIGXFSZ, unless its arguments have credentials or name a file with credentials.
pub(crate) fn all_calls(
    context: &Context,
    invocation: &Invocation,
) -> Vec<(String, usize, String)> {
    let log = context.path("trace");
    let traced = ["strace", "-f", "-o", &log, "-e", STAY_DUMPABLE];
    let run = invocation.clone().under(traced).run();
    run.assert_code(0);
    let text = fs::read_to_string(&log).expect("strace wrote its log");
    fs::remove_file(&log).expect("it is ours");
    let mut numbers: BTreeMap<&str, usize> = BTreeMap::new();
    let mut calls = Vec::new();
    for line in text.lines() {
        let Some(name) = name(line) else { continue };
        let number = numbers.entry(name).or_default();
        *number += 1;
        calls.push((name.to_owned(), *number, line.to_owned()));
    }
    let is_first = |(_, _, line): &(String, usize, String)| line.contains("SIGXFSZ");
    let first = calls.iter().position(is_first);
    calls.split_off(first.expect("the program begins"))
}

/// Returns the name of the call in a line, which follows the process id.
fn name(line: &str) -> Option<&str> {
    let (call, _) = line.split_once('(')?;
    let name = call.split_whitespace().nth(1)?;
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    name.chars().all(is_name).then_some(name)
}

/// Runs a command, and injects `fault` at one of its calls named `call`. `number` selects the call,
/// counted from 1.
pub(crate) fn inject(invocation: &Invocation, call: &str, fault: &str, number: usize) -> Run {
    inject_into(invocation, "/dev/null", call, fault, number)
}

/// Runs like [`inject`], and also returns what `strace` printed for the calls of this kind.
pub(crate) fn inject_and_trace(
    context: &Context,
    invocation: &Invocation,
    call: &str,
    fault: &str,
    number: usize,
) -> (Run, String) {
    let log = context.path("trace");
    let run = inject_into(invocation, &log, call, fault, number);
    let traced = fs::read_to_string(&log).expect("strace wrote its log");
    fs::remove_file(&log).expect("it is ours");
    (run, traced)
}

fn inject_into(invocation: &Invocation, log: &str, call: &str, fault: &str, number: usize) -> Run {
    let trace = format!("trace={call}");
    let inject = format!("inject={call}:{fault}:when={number}");
    let strace = [
        "strace", "-f", "-qq", "-o", log, "-e", &trace, "-e", &inject,
    ];
    // The tests may run under `nohup`. A run keeps ignoring the signals that its parent ignored, so
    // `env` resets them.
    let wrapper = ["env", "--default-signal"].into_iter().chain(strace);
    invocation.clone().under(wrapper).run()
}
