//! Runs the model-labelled commands of `tests/data/other-machines`: owners, versions and messages
//! as other users and systems meet them.

use std::process::Command;
use std::{env, iter};

use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::require_program;
use krabka_format_tests::volumes::install_program;

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let table = golden::text("other-machines/cases.tsv");
    for row in table.lines().skip(1) {
        let [name, command, "pass", why, _basis] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let mut requirement = Ok(());
        if why.starts_with("Needs root") {
            requirement = require_root("the row acts as other users");
        }
        if command.contains("strace ") {
            requirement = requirement.and(require_program("strace"));
        }
        let command = command.to_owned();
        let why = why.to_owned();
        suite = suite.case_requiring(
            &requirement,
            &[Form::Native],
            "the rows name the binary",
            &name.replace('-', "_"),
            move |context| assert_passes(context, &command, &why),
        );
    }
    suite
}

fn assert_passes(context: &Context, command: &str, why: &str) {
    install_program(context.dir());
    context.create("row");
    let inherited = env::var_os("PATH").expect("PATH is set");
    let directories = iter::once(context.dir().join("bin")).chain(env::split_paths(&inherited));
    let output = Command::new("bash")
        .args(["--norc", "-c", command])
        .current_dir(context.path("row"))
        .env_clear()
        .env("PATH", env::join_paths(directories).expect("no colon"))
        .output()
        .expect("bash starts");
    assert!(output.status.success(), "{why}: {output:?}");
}
