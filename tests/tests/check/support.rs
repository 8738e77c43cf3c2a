//! Helpers that run `check` and read its JSON report.

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

pub(crate) fn findings(report: &Value) -> impl Iterator<Item = &Value> {
    report["findings"].as_array().expect("findings").iter()
}

pub(crate) fn is_error(finding: &Value) -> bool {
    finding["severity"] == "error"
}

/// Returns the number of checked nodes, and the location and code of each finding.
pub(crate) fn summary(home: &KafkaHome, script: &str) -> String {
    let report = home.bash(script).json();
    assert_valid("check", &report);
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let findings = findings(&report).map(|finding| {
        let file = text(&finding["file"]);
        let code = text(&finding["code"]);
        format!(", {file}:{} {code}", finding["line"])
    });
    format!("{} nodes{}", report["nodes"], findings.collect::<String>())
}

/// The expected result of `check --strict`, with text that the output must contain.
#[derive(Clone, Copy)]
pub(crate) enum Expected {
    Pass,
    NotChecked(&'static str),
    Error(&'static str),
}

/// Applies the sed script `edit` to `k.yaml`, and runs `check --strict` with `arguments`.
#[track_caller]
pub(crate) fn assert_after_edit(home: &KafkaHome, edit: &str, arguments: &str, expected: Expected) {
    home.write("edit", edit);
    // The inputs have fewer brokers than the default replication factors need.
    let check = "krabka-format check --strict --ignore too-few-brokers";
    let script = format!("sed -i -f edit k.yaml; {check} {arguments} 2>&1");
    let output = home.bash(&script);
    let is_expected = match expected {
        Expected::Pass => output.exit == 0,
        Expected::NotChecked(text) => output.exit == 4 && output.stdout.contains(text),
        Expected::Error(text) => matches!(output.exit, 2 | 3) && output.stdout.contains(text),
    };
    assert!(is_expected, "{edit}: {output:?}");
}

/// Applies each sed script to a fresh copy of a valid file, and asserts the result.
#[track_caller]
pub(crate) fn assert_after_edits(valid: &str, cases: &[(&str, Expected)]) {
    for (edit, expected) in cases {
        let home = KafkaHome::without_jars();
        home.write("k.yaml", valid);
        assert_after_edit(&home, edit, "k.yaml", *expected);
    }
}

/// A manifest of `deploy/`, followed by the Secret that its user creates.
macro_rules! deployed {
    ($file:literal) => {
        concat!(
            include_str!(concat!("../../../deploy/", $file)),
            include_str!("../../data/manifests/first-users.yaml")
        )
    };
}

pub(crate) const KAFKA_YAML: &str = deployed!("kafka-statefulset.yaml");
pub(crate) const KRABKA_YAML: &str = deployed!("statefulset.yaml");
pub(crate) const WASM_POD: &str = deployed!("wasm-pod.yaml");
