//! Tests that `repair` resumes or refuses the repairs in which version 0.4.0 was killed.
//! `scripts/record-interrupted-repairs` recorded the disks.

use std::fs;

use krabka_format_tests::cases_in;
use krabka_format_tests::command_line::run_line;
use krabka_format_tests::doctor::ASIDE;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

use crate::NATIVE_ONLY;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases_in!(
        suite,
        &[Form::Native],
        NATIVE_ONLY,
        [
            repair_finishes_what_0_4_0_began,
            repair_refuses_unsafe_steps_of_0_4_0
        ]
    )
}

const ARCHIVE: &str = "released/e69b76dc-interrupted.tar.gz";

/// Copies the disks that a case left after this many renames. The copy has no hard links.
fn disks_after(recorded: &Context, case: &str, renames: usize) -> Context {
    let context = Context::new(recorded.form());
    let source = recorded.path(case);
    shell(&format!("cp -r '{source}/{renames}/.' ."), context.dir());
    context
}

fn command(recorded: &Context, case: &str) -> String {
    fs::read_to_string(recorded.dir().join(case).join("command"))
        .unwrap()
        .trim()
        .into()
}

fn repair_finishes_what_0_4_0_began(recorded: &Context) {
    unpack(ARCHIVE, recorded.dir());
    // The first rename only stores the record. Expired archives need consent at that point (INV-13).
    for (case, first) in [("rotated", 1), ("duplicates", 1), ("archives", 2)] {
        let directory = recorded.dir().join(case);
        let last = fs::read_dir(&directory).unwrap().count() - ["command", "finished"].len();
        assert!(last > first, "{case}");
        for renames in first..=last {
            let context = &disks_after(recorded, case, renames);
            let run = run_line(context, &command(recorded, case));
            assert_eq!(run.stderr, "", "{case} after {renames} renames");
            let compare = format!(
                "diff -r -x {ASIDE} . '{}/finished'; test -f d?/{ASIDE}/*/done.json",
                directory.display()
            );
            shell(&compare, context.dir());
        }
    }
}

fn repair_refuses_unsafe_steps_of_0_4_0(recorded: &Context) {
    unpack(ARCHIVE, recorded.dir());
    let untouched = &disks_after(recorded, "archives", 1);
    let before = untouched.tree();
    run_line(untouched, &command(recorded, "archives")).assert_code(3);
    untouched.assert_unchanged(&before);
    for (case, change, message) in [
        (
            "nested",
            "true",
            "b2/controller is a log directory of node 1",
        ),
        (
            "duplicates",
            "rm -r d1/orders-0 d2/users-0",
            "the disks have changed",
        ),
        (
            "rotated",
            "for f in d1/__*-0/*.log; do :; done; echo >> $f",
            "the disks have changed",
        ),
    ] {
        let context = &disks_after(recorded, case, 2);
        shell(change, context.dir());
        let before = context.tree();
        run_line(context, &command(recorded, case))
            .assert_code(3)
            .assert_stderr_contains(message);
        context.assert_unchanged(&before);
    }
}
