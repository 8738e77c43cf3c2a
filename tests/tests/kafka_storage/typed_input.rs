//! Tests the hints for mistyped input. The expected results are model-labelled.

use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, run_in_copy};

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/format/files/{case}"), setup, arguments)
}

#[test]
fn names_each_typing_mistake_and_no_secret() {
    let repository = golden::path("../..");
    for row in golden::text("typed-input/cases.tsv").lines().skip(1) {
        let [case, command, message] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output =
            KafkaHome::without_jars().bash(&format!("REPO='{}'; {command}", repository.display()));
        let printed = output.stdout + &output.stderr;
        assert!(
            printed.contains(message) && !printed.contains("secretK2"),
            "{case}: {printed}"
        );
    }
}

#[test]
fn the_drop_in_adds_a_hint_after_kafkas_message() {
    const FORMAT: &str =
        "kafka-storage format --kafka-version 4.3.1 -t AQIDBAUGBwgJCgsMDQ4PEA -c server.properties";
    for (flags, hint) in [
        ("", "\nNote: Use --standalone or"),
        (
            "-s -S SCRAM-SHA-256=a",
            "\nNote: the refused value is number 1",
        ),
    ] {
        let output = run("dropin-hint-a", "", &format!("{FORMAT} {flags}"));
        assert!(
            output.exit == 1 && output.stderr.contains(hint),
            "{output:?}"
        );
    }
}
