//! Tests `check` on whole deployments. `tests/data/deployments/cases.tsv` has the expected results,
//! which are model-labelled, and their sources.

use krabka_format_core::Code;
use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{Home, ScriptOutput};

/// The secret in the cases that have one.
const PLANTED: &str = "Zq7PLANTED9x";

/// The exit code and some words of each answer that the table only describes.
const DESCRIBED: [(&str, i64, &str); 16] = [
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
    ("restore-flag", 2, "cannot be used with '--standalone'"),
    ("secret-file", 2, "line 1"),
    ("secret-line", 2, "m.yaml:67"),
    ("secret-ref", 2, "***"),
    ("two-clusters", 0, "Cluster prod/server.properties"),
];

fn check(case: &str, flags: &str) -> ScriptOutput {
    let folder = golden::path(&format!("deployments/{case}"));
    let ran = Home::bare().bash(&format!(
        "cd '{}'; krabka-format check {flags}",
        folder.display()
    ));
    assert!(!format!("{ran:?}").contains(PLANTED), "{case}: {ran:?}");
    ran
}

#[test]
fn gives_each_case_its_right_answer() {
    let mut wrong = Vec::new();
    for row in golden::text("deployments/cases.tsv").lines().skip(1) {
        let [case, arguments, right, why, _] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        if right == "see-why" {
            match DESCRIBED.iter().find(|(name, ..)| *name == case) {
                Some((_, exit, words)) => drop(check(case, arguments).assert_output(*exit, words)),
                None if case == "unrelated-chart" => {
                    check(case, "--strict --exclude web .").assert_output(0, "3 nodes checked");
                }
                None => panic!("{row}"),
            }
            continue;
        }
        let ran = check(case, &format!("--strict --json {arguments}"));
        let checked = ran.json();
        assert_valid("check", &checked);
        let findings = checked["findings"].as_array().unwrap().iter();
        let mut codes = findings.map(|found| Code::from_name(found["code"].as_str().unwrap()));
        let has_fault = codes.any(|code| !code.unwrap().is_note());
        let is_right = match right {
            "fault" => has_fault && ran.exit != 0,
            "not-green" => ran.exit != 0,
            "green" => ran.exit == 0,
            "no-fault" => !has_fault,
            other => panic!("{other}"),
        };
        if !is_right || why.contains("VOLUME hides") != ran.stdout.contains("\"volume-hidden\"") {
            wrong.push(format!("{case} is not {right}: {}", ran.stdout));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
