//! The command line of `dump`. Flags of the command `format` are refused.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{EVERY_TYPE, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            help_says_what_dump_does,
            a_command_line_that_does_not_parse_exits_2,
            escapes_the_arguments_in_messages,
            formats_a_directory_named_dump
        ]
    )
}

/// Checks that an argument is escaped. clap repeats the argument in a tip (`to pass … as a value,
/// use …`). In this tip, an escape sequence of the argument may be removed instead of escaped.
fn escapes_the_arguments_in_messages(context: &Context) {
    let run = context.run(&["dump", "--\u{1b}[2J\u{9b}1m\r\u{202e}x"]);
    run.assert_code(2).assert_stdout("");
    let shown = "--\\u{1b}[2J\\u{9b}1m\\r\\u{202e}x";
    run.assert_stderr_contains(shown);
    let is_raw = |c: char| c.is_control() && c != '\n' || c == '\u{202e}';
    assert!(!run.stderr.contains(is_raw), "{run}");
}

fn help_says_what_dump_does(context: &Context) {
    let run = context.run(&["dump", "--help"]);
    run.assert_code(0)
        .assert_stderr("")
        .assert_stdout_contains("kafka-dump-log");
    let run = context.run(&["--help"]);
    run.assert_code(0).assert_stdout_contains("\n  dump  ");
}

fn a_command_line_that_does_not_parse_exits_2(context: &Context) {
    write_log(context, EVERY_TYPE);
    for (arguments, expected) in [
        (&["dump"][..], "<FILE|DIR>..."),
        (&["dump", EVERY_TYPE, "--no-such-flag"], "--no-such-flag"),
        (
            &["dump", EVERY_TYPE, "--type", "NO_SUCH_RECORD"],
            "UNREGISTER_CONTROLLER_RECORD",
        ),
        (
            &["dump", EVERY_TYPE, "--from", "x"],
            "it must be a whole number",
        ),
        (&["dump", EVERY_TYPE, "--from", "-1"], "-1"),
        (
            &["dump", EVERY_TYPE, "--from", "7", "--to", "5"],
            "'--from 7' is after '--to 5': no record is shown",
        ),
        (
            &["dump", EVERY_TYPE, "--max-bytes", "2147483648"],
            "it must be a whole number",
        ),
        (
            &["dump", EVERY_TYPE, "--verify", "--summary"],
            "cannot be used with",
        ),
        (
            &["dump", EVERY_TYPE, "--verify", "--topic", "t"],
            "cannot be used with",
        ),
        (
            &["dump", EVERY_TYPE, "--json", "--skip-record-metadata"],
            "cannot be used with",
        ),
        (&["dump", EVERY_TYPE, "--node-id", "1"], "--node-id"),
        (
            &["--log-dir", "d", "--node-id", "1", "dump", EVERY_TYPE],
            "cannot be used with 'dump'",
        ),
        (
            &["--dry-run", "dump", EVERY_TYPE],
            "cannot be used with 'dump'",
        ),
        (
            &["--json", "dump", EVERY_TYPE],
            "write the flag '--json' after 'dump'",
        ),
        (&["--node-id", "1"], "--log-dir"),
    ] {
        let before = context.tree();
        let run = context.run(arguments);
        run.assert_code(2)
            .assert_stdout("")
            .assert_stderr_contains(expected);
        context.assert_unchanged(&before);
    }
}

fn formats_a_directory_named_dump(context: &Context) {
    let run = context.run(&["--node-id", "1", "--log-dir", "dump"]);
    run.assert_code(0);
    let run = context.run(&["dump", "dump"]);
    run.assert_code(0)
        .assert_stdout_contains("Dumping dump/meta.properties\n");
}
