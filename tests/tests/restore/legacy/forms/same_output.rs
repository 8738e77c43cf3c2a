//! Tests that `--restore-from` prints and writes the same in every form (INV-7).

use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::shell;
use krabka_format_tests::memory::Contents;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;

use super::{FIRST_SEGMENT, FLAGS, command, unpack_cluster};

/// The beginnings and the ends of the lines about the limits of a foreign runtime.
const LIMITS: [&str; 3] = [
    "[directories-not-synced]",
    "[modes-not-set]",
    "Not checked: ",
];

/// The output of a run, and the contents of its directory afterwards.
#[derive(Debug, PartialEq, Eq)]
struct Outcome {
    lines: Vec<String>,
    written: Contents,
}

pub(super) fn cases(suite: Suite) -> Suite {
    suite.case_across(&Form::ALL, "each_form_restores_alike", |forms| {
        let first = run_scenario(forms[0]);
        for form in &forms[1..] {
            for (expected, found) in first.iter().zip(run_scenario(*form)) {
                assert_eq!(expected.lines, found.lines, "{form}");
                assert!(*expected == found, "{form} writes other bytes: {found:?}");
            }
        }
    })
}

/// Interrupts a restore, finishes it, and repeats it when the source is gone.
fn run_scenario(form: Form) -> [Outcome; 5] {
    let context = &Context::new(form);
    unpack_cluster(context);
    let run = |flags: &str, fails_after: &str, code| {
        let line = format!("{FLAGS} --node-id 2 --log-dir new/d1 {flags}");
        let invocation = command(context, &line).at(0).failing_after(fails_after);
        let run = invocation.run();
        run.assert_code(code);
        let is_limit =
            |line: &str| form.is_third_party() && LIMITS.iter().any(|at| line.contains(at));
        let lines = run.stdout.lines().chain(run.stderr.lines());
        Outcome {
            lines: lines
                .filter(|line| !is_limit(line))
                .map(Into::into)
                .collect(),
            written: Tree::capture(&context.dir().join("new")).contents(),
        }
    };
    let interrupted = run("", FIRST_SEGMENT, 4);
    let planned = run("--dry-run", "none", 0);
    assert!(planned.written == interrupted.written);
    let finished = run("", "none", 0);
    shell("rm -r n1", context.dir());
    let before = context.tree();
    let repeated = run("-g", "none", 0);
    let refused = run("", "none", 3);
    context.assert_unchanged(&before);
    [interrupted, planned, finished, repeated, refused]
}
