//! Tests `check` on small repositories. `tests/data/repositories/cases.tsv` has the expected
//! results, which are model-labelled, and their sources.

use krabka_format_core::Code;
use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{Home, ScriptOutput};

fn run_in(case: &str, script: &str) -> ScriptOutput {
    let folder = golden::path(&format!("repositories/{case}"));
    Home::bare().bash(&format!("cd '{}'; {script}", folder.display()))
}

/// Asserts an answer that the table only describes.
fn assert_described_answer(case: &str) {
    let check = |arguments: &str| run_in(case, &format!("krabka-format check {arguments}"));
    match case {
        "sibling-vanishes" => {
            check("compose-kraft.yaml").assert_output(0, "1 node checked");
            check(".").assert_output(0, "Cluster compose-kraft.yaml: 1 node checked");
        }
        "image-withdrawn" => {
            check("--strict .").assert_output(0, "bitnamilegacy/kafka");
        }
        "overlay-port" => {
            let ran = check("--strict .");
            assert_ne!(ran.exit, 0, "{ran:?}");
            assert!(ran.stderr.contains("compose.debug.yaml:3"), "{ran:?}");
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
fn gives_each_repository_its_right_answer() {
    for row in golden::text("repositories/cases.tsv").lines().skip(1) {
        let [case, arguments, right, _, _] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let ran = run_in(
            case,
            &format!("krabka-format check --strict --json {arguments}"),
        );
        let checked = ran.json();
        assert_valid("check", &checked);
        let findings = checked["findings"].as_array().unwrap().iter();
        let mut codes = findings.map(|found| Code::from_name(found["code"].as_str().unwrap()));
        let has_fault = codes.any(|code| !code.unwrap().is_note());
        match right {
            "fault" => assert!(has_fault && ran.exit != 0, "{row}: {ran:?}"),
            "not-green" => assert_ne!(ran.exit, 0, "{row}: {ran:?}"),
            "green" => assert_eq!(ran.exit, 0, "{row}: {ran:?}"),
            "no-fault" => assert!(!has_fault, "{row}: {ran:?}"),
            "see-why" => assert_described_answer(case),
            _ => panic!("{row}"),
        }
    }
}
