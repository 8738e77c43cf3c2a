//! INV-7: the forms, given the same inputs, print the same lines, exit with the
//! same code and leave the same bytes.
//!
//! Each row is run in every form that supports it, on the same tree at the same path. The tree
//! is rebuilt for each form.
//!
//! The forms differ where a platform has a limit, and the run has to say so: see `outcome::Limits`.
//! Credentials are such a case. WASI has no file modes, so in a foreign runtime their files do not
//! get mode 0600, and a note says that. The sandbox's host sets the mode itself.
//! `format/seeds/permissions.rs` checks both the modes and the note.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite builds real trees itself"
)]

mod fixture;
mod outcome;
mod rows;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;
use krabka_format_tests::tree::Tree;

use fixture::Fixture;
use outcome::{Limits, Outcome};
use rows::{ROWS, ROWS_AS_NOBODY, Row};

/// The forms that can run as another user.
const NATIVE_FORMS: [Form; 2] = [Form::Native, Form::Sandboxed];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for row in ROWS {
        suite = suite.case_across(&Form::ALL, row.name, |forms| compare(row, forms, false));
    }
    for row in ROWS_AS_NOBODY {
        suite = suite.case_across(&NATIVE_FORMS, row.name, |forms| compare(row, forms, true));
    }
    suite
}

fn compare(row: &Row, forms: &[Form], as_nobody: bool) {
    let fixture = Fixture::new();
    let mut first: Option<(Form, Outcome)> = None;
    let is_included = |form: &Form| row.excluded_form != Some(*form);
    for form in forms.iter().copied().filter(is_included) {
        fixture.rebuild(row.build);
        let before = Tree::capture(fixture.root());
        let mut run = row.invocation(form, &fixture);
        if as_nobody {
            run = run.as_nobody();
        }
        let run = run.run();
        run.assert_code(row.code);
        let limits = Limits {
            cannot_sync: row.may_not_sync || !form.syncs_directories() && row.syncs(),
            cannot_check_access: form.is_third_party() && row.is_successful_dry_run(),
        };
        let outcome = Outcome::capture(&run, limits, &fixture, &before);
        match &first {
            None => first = Some((form, outcome)),
            Some((first_form, expected)) => assert!(
                expected.within_reach_of(form) == outcome.within_reach_of(form),
                "{first_form}:\n{expected}\n\n{form}:\n{outcome}"
            ),
        }
    }
}
