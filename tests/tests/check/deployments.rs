//! Tests `check` on whole deployments. `tests/data/deployments/cases.tsv` has the expected results,
//! which are model-labelled, and their sources.

use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use crate::support::{findings, is_error};

/// The secret in the cases that have one.
const SECRET: &str = "Zq7PLANTED9x";

/// The exit code and expected text of each case that `cases.tsv` describes only in prose.
const EXPECTED_OUTPUTS: [(&str, i64, &str); 15] = [
    (
        "advice-1-cluster-id",
        0,
        "only for a node that has never run",
    ),
    (
        "advice-2-log-dirs",
        0,
        "KAFKA_CFG_LOG_DIRS. Remove the variable.",
    ),
    ("advice-3-dollar", 0, "not set. Set that variable."),
    ("advice-4-deployment", 0, "mount a PersistentVolumeClaim"),
    ("cause-1-variable-order", 2, "Define OWN_IP earlier in env"),
    ("compose-image-volume-advice", 3, "[volume-hidden]"),
    ("compose-native-advice", 0, "mount a volume at /tmp."),
    ("init-no-guard", 0, "--found-until"),
    ("k8s-volume-root-apache", 0, "[lost-and-found]"),
    ("k8s-volume-root-confluent", 0, "[lost-and-found]"),
    ("mount-3-volume-root", 0, "[lost-and-found]"),
    ("secret-file", 2, "line 1"),
    ("secret-line", 2, "m.yaml:67"),
    ("secret-ref", 2, "***"),
    ("two-clusters", 0, "Cluster prod/server.properties"),
];

fn check(case: &str, flags: &str) -> ScriptOutput {
    let directory = golden::path(&format!("deployments/{case}"));
    let output = KafkaHome::without_jars().bash(&format!(
        "cd '{}'; krabka-format check {flags}",
        directory.display()
    ));
    assert!(
        !format!("{output:?}").contains(SECRET),
        "{case}: {output:?}"
    );
    output
}

#[test]
fn each_case_has_its_expected_result() {
    let mut failures = Vec::new();
    for row in golden::text("deployments/cases.tsv").lines().skip(1) {
        let [case, arguments, expected, why, _] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        if expected == "see-why" {
            match EXPECTED_OUTPUTS.iter().find(|(name, ..)| *name == case) {
                Some((_, exit, message)) => {
                    check(case, arguments).assert_output(*exit, message);
                }
                None if case == "unrelated-chart" => {
                    check(case, "--exclude web .").assert_output(0, "3 nodes checked");
                }
                None => panic!("{row}"),
            }
            continue;
        }
        let output = check(case, &format!("--strict --json {arguments}"));
        let report = output.json();
        assert_valid("check", &report);
        let has_error = findings(&report).any(is_error);
        let is_expected = match expected {
            "fault" => has_error && output.exit != 0,
            "not-green" => output.exit != 0,
            "green" => output.exit == 0,
            "no-fault" => !has_error,
            other => panic!("{other}"),
        };
        if !is_expected
            || why.contains("VOLUME hides") != output.stdout.contains("\"volume-hidden\"")
        {
            failures.push(format!("{case} is not {expected}: {}", output.stdout));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn reads_the_variables_of_the_disk_guard() {
    let until = "{name: KRABKA_FORMAT_FOUND_UNTIL, value: \"2099-01-01T00:00:00Z\"}";
    for (variables, exit, is_unguarded) in [
        (&["{name: OTHER, value: x}"][..], 0, true),
        (&[until], 0, false),
        (&["{name: KRABKA_FORMAT_FOUND_UNTIL, value: \"\"}"], 0, true),
        (
            &["{name: KRABKA_FORMAT_FOUND_UNTIL, value: soon}"],
            2,
            false,
        ),
        (
            &[
                until,
                "{name: KRABKA_FORMAT_REPLACED_NODES, value: \"1,2@2099-01-01T00:00:00Z\"}",
            ],
            2,
            false,
        ),
    ] {
        let home = KafkaHome::without_jars();
        let entries = format!(
            "- {}\n            - name: ORDINAL",
            variables.join("\n            - ")
        );
        let manifest = golden::text("deployments/init-no-guard/m.yaml");
        home.write("m.yaml", manifest.replacen("- name: ORDINAL", &entries, 1));
        let output = home.bash("krabka-format check m.yaml 2>&1");
        assert_eq!(output.exit, exit, "{variables:?}: {output:#?}");
        let notes = output.stdout.matches("[founding-unguarded]").count();
        assert_eq!(
            notes,
            usize::from(is_unguarded),
            "{variables:?}: {output:#?}"
        );
    }
}
