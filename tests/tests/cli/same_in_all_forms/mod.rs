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

use fixture::Scene;
use outcome::{Limits, Outcome};
use rows::{ROWS, ROWS_AS_NOBODY, Row};

/// The forms that can run as another user.
const OWN_FORMS: [Form; 2] = [Form::Native, Form::Sandboxed];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for row in ROWS {
        suite = suite.case_across(&Form::ALL, row.name, |forms| compare(row, forms, false));
    }
    for row in ROWS_AS_NOBODY {
        suite = suite.case_across(&OWN_FORMS, row.name, |forms| compare(row, forms, true));
    }
    suite
}

fn compare(row: &Row, forms: &[Form], as_nobody: bool) {
    let scene = Scene::new();
    let mut first: Option<(Form, Outcome)> = None;
    let able = |form: &Form| row.limited != Some(*form);
    for form in forms.iter().copied().filter(able) {
        scene.rebuild(row.build);
        let before = Tree::capture(scene.root());
        let mut run = row.invocation(form, &scene);
        if as_nobody {
            run = run.as_nobody();
        }
        let run = run.run();
        run.assert_code(row.code);
        let limits = Limits {
            syncs: row.may_not_sync || !form.syncs_directories() && row.says_durability(),
            foresight: form.is_foreign() && row.plans_only(),
        };
        let outcome = Outcome::of(&run, limits, &scene, &before);
        match &first {
            None => first = Some((form, outcome)),
            Some((one, expected)) => assert!(
                *expected == outcome,
                "{one}:\n{expected}\n\n{form}:\n{outcome}"
            ),
        }
    }
}
