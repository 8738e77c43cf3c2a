//! Runs the model-labelled commands of provisioning scripts in `tests/data/provisioning`.

use krabka_format_tests::forms::require_root;
use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};
use krabka_format_tests::tools::skip_unless;

/// Asserts the output of a row that `cases.tsv` describes only in prose.
fn assert_expected_output(name: &str, output: &ScriptOutput) {
    let (exit, text) = match name {
        "kafka-before-3.3" => (1, "Before Kafka 3.3"),
        "advertised-port-forgotten" => (0, "advertises port 9092"),
        "lower-case-controller-listener" => (1, "upper case"),
        "short-ipv4-rewritten" => (2, "10.0.0.1"),
        "localhost-among-values" => (0, "localhost"),
        "nodes-windows-script" => (0, "1 node checked"),
        "x500-principal-message" => (2, "comma"),
        "oversized-config-exit-code" => (2, "1 MiB"),
        _ => panic!("{name} has no expected text"),
    };
    output.assert_output(exit, text);
}

fn assert_rows(needs_root: bool) {
    let table = golden::text("provisioning/cases.tsv");
    let rows = table.lines().skip(1);
    for row in rows.filter(|row| row.starts_with("root-") == needs_root) {
        let [name, command, expected, why, _basis] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = KafkaHome::without_jars().bash(command);
        match expected {
            "pass" => assert_eq!(output.exit, 0, "{name}: {why}: {output:#?}"),
            "refuse" => assert!((1..=5).contains(&output.exit), "{name}: {why}: {output:#?}"),
            _ => assert_expected_output(name, &output),
        }
    }
}

#[test]
fn each_row_has_its_expected_result() {
    assert_rows(false);
}

#[test]
fn each_row_for_root_has_its_expected_result() {
    if skip_unless(require_root("only root can change owners")) {
        return;
    }
    assert_rows(true);
}
