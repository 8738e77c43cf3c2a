//! Runs command lines as a user types them, and reads their output.

use std::process::Command;

use krabka_format_formatter::Code;

use crate::forms::{Invocation, Run, binary};
use crate::suite::Context;

/// The cluster id that the cases share.
pub const CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// Runs a command line, in which `@/` stands for the directory of the case.
pub fn run_line(context: &Context, line: &str) -> Run {
    invocation(context, line).run()
}

/// Returns the invocation that [`run_line`] runs.
pub fn invocation(context: &Context, line: &str) -> Invocation {
    let words = line.split_whitespace().chain(["--codes"]);
    let words: Vec<String> = words
        .map(|word| word.replace("@/", &context.path("")))
        .collect();
    context.invocation(&words)
}

/// Returns the message codes on standard error. Omits `directories-not-synced`, which depends on
/// the WASI runtime.
pub fn codes(run: &Run) -> Vec<&str> {
    let lines = run.stderr.lines();
    let codes = lines.filter_map(|line| Some(line.strip_suffix(']')?.rsplit_once('[')?.1));
    codes
        .filter(|code| *code != "directories-not-synced")
        .collect()
}

/// Runs a script in the directory of the case, and returns whether it succeeded.
pub fn run_script(context: &Context, script: &str) -> bool {
    let bin_directory = binary().parent().expect("a parent directory").to_owned();
    let mut sh = Command::new("sh");
    sh.args(["-c", &format!("PATH=$PROGRAMS:$PATH\n{script}")]);
    let output = sh
        .env("PROGRAMS", bin_directory)
        .current_dir(context.dir())
        .output();
    output.expect("sh starts").status.success()
}

/// Returns the output in a terminal of 80 by 24, with this value of `NO_COLOR`.
pub fn terminal_output_with(context: &Context, no_color: &str, line: &str, exit: i32) -> String {
    let invocation = context.invocation(&line.split(' ').collect::<Vec<_>>());
    let invocation = invocation.variable("NO_COLOR", no_color);
    let run = invocation.in_terminal(80).run();
    run.assert_code(exit).stdout.replace('\r', "")
}

/// Returns the output in a terminal without colours, and asserts that each line fits.
pub fn terminal_output(context: &Context, line: &str, exit: i32) -> String {
    let text = terminal_output_with(context, "1", line, exit);
    assert!(!text.contains('\u{1b}'), "{text}");
    assert!(
        text.lines().all(|line| line.chars().count() <= 80),
        "{text}"
    );
    text
}

/// Returns the output that a document shows below `$ krabka-format {command}`.
pub fn documented_output<'a>(document: &'a str, command: &str) -> Vec<&'a str> {
    let prompt_line = format!("    $ krabka-format {command}");
    let after = document
        .lines()
        .skip_while(|line| *line != prompt_line)
        .skip(1);
    let block = after.take_while(|line| line.is_empty() || line.starts_with("    "));
    let lines: Vec<&str> = block
        .take_while(|line| !line.starts_with("    $ "))
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();
    assert!(lines.len() > 3, "{command}");
    lines
}

/// Returns a value of `KRABKA_FORMAT_IGNORE` with which no warning refuses a format.
pub fn all_codes() -> String {
    let names: Vec<&str> = Code::ALL.iter().map(|code| code.name()).collect();
    names.join(",")
}
