//! Tests that the help texts are complete, and agree with what the commands do.

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in};

use crate::usability::run;

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            commands_that_change_used_disks_advise_a_snapshot,
            restore_names_its_last_step,
            version_mapping_names_its_default,
        ]
    );
    cases_in!(
        suite,
        &[Form::Native],
        "the sandbox does not run kafka-storage properties",
        [
            drop_in_help_wraps_in_a_pipe,
            the_example_of_properties_writes_the_file,
            properties_names_both_sources,
        ]
    )
}

fn commands_that_change_used_disks_advise_a_snapshot(context: &Context) {
    for command in ["repair", "restore", "restore apply"] {
        run(context, &format!("{command} --help"))
            .assert_code(0)
            .assert_stdout_contains("a snapshot of");
    }
}

fn restore_names_its_last_step(context: &Context) {
    let guide = include_str!("../../../docs/guide/restore.md");
    let last_step = guide.lines().find(|line| line.starts_with("sh kit/"));
    run(context, "restore --help")
        .assert_stdout_contains(last_step.unwrap())
        .assert_stdout_contains("Java");
}

fn version_mapping_names_its_default(context: &Context) {
    let help = run(context, "version-mapping --help").stdout;
    let (before, _) = help.split_once("]\n\n      --kafka-version").unwrap();
    let default = before.split_whitespace().next_back().unwrap();
    let named = run(context, &format!("version-mapping -r {default}"));
    run(context, "version-mapping").assert_stdout(&named.assert_code(0).stdout);
}

fn drop_in_help_wraps_in_a_pipe(context: &Context) {
    for command in ["", "format", "info", "doctor", "check", "properties"] {
        let help = run(context, &format!("kafka-storage {command} --help"));
        let mut lines = help.assert_code(0).stdout.lines();
        assert_eq!(lines.find(|line| line.chars().count() > 80), None);
    }
}

fn the_example_of_properties_writes_the_file(context: &Context) {
    let help = run(context, "kafka-storage properties --help").stdout;
    let (_, example) = help.split_once("Example:\n  krabka-format ").unwrap();
    let words = example.split_whitespace().filter(|word| *word != "\\");
    context
        .invocation(&words.collect::<Vec<_>>())
        .variable("KAFKA_NODE_ID", "1")
        .run()
        .assert_code(0);
    let written = std::fs::read_to_string(context.path("server.properties"));
    assert_eq!(written.unwrap(), "node.id=1\n");
}

fn properties_names_both_sources(context: &Context) {
    run(context, "kafka-storage properties")
        .assert_code(2)
        .assert_stderr_contains("(--from-environment | --config CONFIG)")
        .assert_stderr_contains("--from-environment or argument --config/-c is required");
}
