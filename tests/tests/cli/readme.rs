//! Tests that the README's commands, except builds, print the output that the README shows.

use std::error::Error;
use std::process::Command;

use krabka_format::{NodeId, RunOptions, Settings, format};
use krabka_format_tests::forms::Form;
use krabka_format_tests::guide;
use krabka_format_tests::suite::{Context, Suite};

use crate::examples::blocks;

const README: &str = include_str!("../../../README.md");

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
        .case_in(native, reason, "readme_shows_its_output", |context| {
            guide::run_guide(context, README, WASMTIME);
        })
        .case_in(native, "a library", "readme_has_working_rust", |context| {
            rust_example(context.path("node")).unwrap();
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

fn rust_example(log_dir: String) -> Result<(), Box<dyn Error>> {
    let settings = Settings::new([log_dir], NodeId::new(1)?).with_kafka_version("4.3.1".parse()?);
    let report = format(&settings.check()?, &RunOptions::default())?;
    assert!(report.changed);

    // Each line of the example is a line of this file.
    let (_, rest) = README.split_once("```rust\n").unwrap();
    let (example, _) = rest.split_once("```").unwrap();
    for line in example.lines() {
        assert!(include_str!("readme.rs").contains(line), "{line}");
    }
    Ok(())
}
