//! Tests `dump` when standard output is full or a broken pipe, and with newlines in file names.

use krabka_format_tests::cases;
use krabka_format_tests::forms::{Form, Stdout};
use krabka_format_tests::suite::{Context, Suite};

use super::support::{EVERY_TYPE, SEGMENT, batch_at, log, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            exits_4_when_output_is_lost,
            reports_lost_output_after_damage_too,
            escapes_a_line_end_in_a_name,
            escapes_the_name_of_a_segment
        ]
    );
    suite.case_in(
        &[Form::Native, Form::Sandboxed, Form::Node],
        "wasmtime reports an input/output error, as for a broken device",
        "exits_0_when_the_reader_of_stdout_is_gone",
        exits_0_when_the_reader_of_stdout_is_gone,
    )
}

/// Checks standard output without a reader. The log is longer than one write,
/// so the dump ends before the damage at the end of the log.
fn exits_0_when_the_reader_of_stdout_is_gone(context: &Context) {
    let mut long: Vec<u8> = (0..5000).flat_map(batch_at).collect();
    long.extend([0; 10]);
    context.write(SEGMENT, long);
    let run = context.invocation(&["dump", SEGMENT]);
    let run = run.stdout(Stdout::BrokenPipe).run();
    run.assert_code(0).assert_stderr("");
}

fn exits_4_when_output_is_lost(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context.invocation(&["dump", EVERY_TYPE]);
    let run = run.stdout(Stdout::Full).run();
    run.assert_code(4).assert_stderr_contains(
        "cannot write to standard output: no space left on the device\n\
         A retry can help when there are free blocks (df) and free inodes (df -i).\n",
    );
}

/// Checks a file with damage, which determines the exit code. Without the line on standard error,
/// the list of verdicts would be cut off for no visible reason.
fn reports_lost_output_after_damage_too(context: &Context) {
    let damaged = "log-4.4-trunk-crc/00000000000000000000.log";
    write_log(context, damaged);
    let run = context.invocation(&["dump", "--verify", damaged]);
    let run = run.stdout(Stdout::Full).run();
    run.assert_code(3)
        .assert_stderr("cannot write to standard output: no space left on the device\n");
}

fn escapes_a_line_end_in_a_name(context: &Context) {
    let name = format!("a\u{1b}[2J\nb/{SEGMENT}");
    context.write(&name, log(EVERY_TYPE));
    let run = context.run(&["dump", &name]);
    run.assert_code(0);
    let first = run.stdout.lines().next();
    let expected = format!("Dumping a\\u{{1b}}[2J\\nb/{SEGMENT}");
    assert_eq!(first, Some(expected.as_str()));
    assert!(!run.stderr.contains('\u{1b}'), "{}", run.stderr);
}

/// Checks a segment whose name has more than its offset. Kafka reads only the number before the
/// first dot.
fn escapes_the_name_of_a_segment(context: &Context) {
    let partition = "p/__cluster_metadata-0";
    context.write(&format!("{partition}/{SEGMENT}"), batch_at(0));
    let name = "00000000000000000003.\u{1b}[2J\n.log";
    context.write(&format!("{partition}/{name}"), batch_at(3));
    let run = context.run(&["dump", "--verify", partition]);
    run.assert_code(3).assert_stdout_contains(
        ": damaged: the records at offsets 1 to 2 are missing: a segment before \
         00000000000000000003.\\u{1b}[2J\\n.log is lost or truncated\n",
    );
    assert!(!run.stdout.contains('\u{1b}'), "{run}");
}
