//! Tests `check` on small repositories. `tests/data/repositories/cases.tsv` has the expected
//! results, which are model-labelled, and their sources.

use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use crate::support::{findings, is_error};

fn run_in(case: &str, script: &str) -> ScriptOutput {
    let directory = golden::path(&format!("repositories/{case}"));
    KafkaHome::without_jars().bash(&format!("cd '{}'; {script}", directory.display()))
}

/// Asserts the output of a case that `cases.tsv` describes only in prose.
fn assert_expected_output(case: &str) {
    let check = |arguments: &str| run_in(case, &format!("krabka-format check {arguments}"));
    match case {
        "sibling-vanishes" => {
            check("compose-kraft.yaml").assert_output(0, "1 node checked");
            check(".").assert_output(4, "Cluster compose-kraft.yaml: 1 node checked");
        }
        "image-withdrawn" => {
            check("--strict --ignore no-volume .").assert_output(0, "bitnamilegacy/kafka");
        }
        "overlay-port" => {
            let output = check("--strict .");
            assert_eq!(output.exit, 3, "{output:?}");
            assert!(output.stderr.contains("compose.debug.yaml:3"), "{output:?}");
        }
        "newer-tag" => {
            check(".").assert_output(0, "1 node checked");
            run_in(case, "ID=2 krabka-format check .")
                .assert_output(2, "the node id 2 must be included in the set of voters");
        }
        _ => panic!("{case} needs an assertion"),
    }
}

#[test]
fn each_repository_has_its_expected_result() {
    for row in golden::text("repositories/cases.tsv").lines().skip(1) {
        let [case, arguments, expected, _, _] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = run_in(
            case,
            &format!("krabka-format check --strict --json {arguments}"),
        );
        let report = output.json();
        assert_valid("check", &report);
        let has_error = findings(&report).any(is_error);
        match expected {
            "fault" => assert!(has_error && output.exit != 0, "{row}: {output:?}"),
            "not-green" => assert_ne!(output.exit, 0, "{row}: {output:?}"),
            "green" => assert_eq!(output.exit, 0, "{row}: {output:?}"),
            "no-fault" => assert!(!has_error, "{row}: {output:?}"),
            "see-why" => assert_expected_output(case),
            _ => panic!("{row}"),
        }
    }
}
