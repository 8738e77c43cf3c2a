//! Standard output that is full, closed or without a reader (docs/reference/cli.md).

use krabka_format_tests::cases;
use krabka_format_tests::forms::{Form, Stdout};
use krabka_format_tests::suite::{Context, Suite};

use super::{assert_formatted, format};
use crate::OWN_FORMS;

pub(crate) fn add(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            exits_4_when_lines_are_lost_after_a_success,
            keeps_the_exit_code_of_a_refusal_when_lines_are_lost
        ]
    );
    suite
        .case_in(
            &[Form::Native, Form::Sandboxed, Form::Node],
            "wasmtime reports an input/output error, as for a broken device",
            "finishes_when_the_reader_of_stdout_is_gone",
            finishes_when_the_reader_of_stdout_is_gone,
        )
        .case_in(
            &OWN_FORMS,
            "a foreign runtime itself decides what to do without standard output",
            "writes_no_line_into_a_file_when_stdout_is_closed",
            writes_no_line_into_a_file_when_stdout_is_closed,
        )
}

fn finishes_when_the_reader_of_stdout_is_gone(context: &Context) {
    let run = format(context, "d").stdout(Stdout::BrokenPipe).run();
    run.assert_code(0);
    assert_formatted(context, "d");
}

fn exits_4_when_lines_are_lost_after_a_success(context: &Context) {
    let run = format(context, "d").stdout(Stdout::Full).run();
    run.assert_code(4)
        .assert_stderr_contains("cannot write to standard output: no space left on the device\n");
    let last = run.stderr.lines().last();
    let done = "A retry is not needed: the log directories are formatted.";
    assert_eq!(last, Some(done), "{run}");
    assert_formatted(context, "d");
}

/// Checks that the refusal determines the exit code and the last line. The lost lines are reported
/// before it.
fn keeps_the_exit_code_of_a_refusal_when_lines_are_lost(context: &Context) {
    context.write("d/x", "x");
    let dry_run = format(context, "d").argument("--dry-run");
    let run = dry_run.stdout(Stdout::Full).run();
    run.assert_code(3)
        .assert_stderr_contains("cannot write to standard output: no space left on the device\n");
    let last = run.stderr.lines().last().expect("a line");
    assert!(last.contains(" it holds x, which "), "{run}");
}

/// Checks a closed standard output. The run must not open a file as descriptor
/// 1, because the printed lines would end up in that file.
fn writes_no_line_into_a_file_when_stdout_is_closed(context: &Context) {
    let run = format(context, "d").stdout(Stdout::Closed).run();
    run.assert_code(0).assert_stderr("");
    assert_formatted(context, "d");
}
