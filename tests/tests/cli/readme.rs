//! Tests that the README's commands, except builds, print the output that the README shows.

use std::process::Command;

use krabka_format_tests::forms::Form;
use krabka_format_tests::guide;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::require_sandbox;

use crate::examples::blocks;
use crate::rust_examples;

const README: &str = include_str!("../../../README.md");

const CONTROLLER: &str = "process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://c1:9093\n\
                          controller.listener.names=CONTROLLER\n\
                          controller.quorum.bootstrap.servers=c1:9093\n";

/// The init component exists only after its build, so the native binary gets its arguments.
const WASMTIME: &str = r#"wasmtime() { shift 6; krabka-format "$@"; }"#;

pub(crate) fn cases(suite: Suite) -> Suite {
    let native = &[Form::Native];
    let reason = "a shell runs the installed program";
    suite
        .case_in(
            native,
            reason,
            "readme_shows_what_make_run_does",
            readme_shows_what_make_run_does,
        )
        .case_requiring(
            &require_sandbox(),
            native,
            reason,
            "readme_shows_its_output",
            |context| {
                guide::run_guide(context, README, WASMTIME);
            },
        )
        .case_in(native, "a library", "readme_has_working_rust", |context| {
            rust_examples::with_settings(&context.path("node"), 9093).unwrap();
            let log_dirs = format!("log.dirs={}\n", context.path("other"));
            context.write("config", CONTROLLER.to_owned() + &log_dirs);
            rust_examples::with_configuration(&context.path("config"));
        })
}

fn readme_shows_what_make_run_does(context: &Context) {
    let blocks = blocks(README);
    assert_eq!(blocks[0], "make run\nmake test\n");
    let (command, output) = blocks[1].split_once('\n').unwrap();

    let recipe = Command::new("make")
        .args(["--dry-run", "--no-print-directory", "run"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .env_remove("CARGO_TARGET_DIR")
        .env_remove("MAKEFLAGS")
        .env_remove("ARGS")
        .output()
        .unwrap();
    let recipe = String::from_utf8(recipe.stdout).unwrap();
    assert_eq!(recipe.lines().last(), Some(command));

    let without_id = |text: &str| {
        let (before, id_and_rest) = text.split_once("cluster id ").expect("a summary");
        let (_, rest) = id_and_rest.split_once(' ').expect("an id");
        format!("{before}{rest}")
    };
    let arguments: Vec<&str> = command.split(' ').skip(1).collect();
    let first = context.run(&arguments);
    first.assert_code(0).assert_stderr("");
    assert_eq!(without_id(&first.stdout), without_id(output));
    context.run(&arguments).assert_code(0).assert_stderr("");
}
