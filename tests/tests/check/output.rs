//! Tests the order and length of the output of `check`, and `explain` for its rules.

use std::fmt::Write as _;

use krabka_format_tests::golden;
use krabka_format_tests::storage::KafkaHome;

use crate::support::{findings, is_error};

/// Writes compose files whose only service has an image that needs an unset variable.
fn unchecked_services(count: usize, variable: fn(usize) -> String) -> KafkaHome {
    let home = KafkaHome::without_jars();
    for number in 0..count {
        let service = format!(
            "image: '${{{}}}', environment: [KAFKA_PROCESS_ROLES=broker]",
            variable(number)
        );
        home.write(
            &format!("app{number}/compose.yaml"),
            format!("services:\n  kafka{number}: {{{service}}}\n"),
        );
    }
    home
}

#[test]
fn equal_reasons_share_a_line_unless_verbose() {
    let home = unchecked_services(3, |_| "IMAGE".into());
    for program in ["krabka-format", "kafka-storage"] {
        let check = |flags: &str| home.bash(&format!("{program} check --strict {flags}"));
        let short = check(".");
        short.assert_output(4, "(2 more in app1/compose.yaml, app2/compose.yaml)");
        short.assert_output(4, "--verbose shows 2 more notes.");
        assert_eq!(short.stderr.matches("IMAGE").count(), 1);
        assert_eq!(check("--verbose .").stderr.matches("IMAGE").count(), 3);
        assert_eq!(check("--json .").stdout.matches("IMAGE").count(), 3);
    }
}

#[test]
fn different_reasons_share_a_line_only_if_there_are_many() {
    let check = |count| {
        unchecked_services(count, |number| format!("IMAGE{number}")).bash("krabka-format check .")
    };
    assert_eq!(check(10).stderr.matches("IMAGE").count(), 10);
    check(11)
        .assert_output(4, "(10 similar in ")
        .assert_output(4, "11 clusters not checked: app0/");
}

#[test]
fn without_a_path_checks_the_working_directory() {
    let home = unchecked_services(1, |_| "IMAGE".into());
    for program in ["krabka-format", "kafka-storage"] {
        home.bash(&format!("{program} check --strict"))
            .assert_output(4, "app0/compose.yaml:2");
    }
}

#[test]
fn the_totals_count_the_paths_that_gitignore_excludes() {
    let home = unchecked_services(3, |_| "IMAGE".into());
    home.write(".gitignore", "app1/\napp2/\n");
    home.bash("krabka-format check")
        .assert_output(4, "2 paths excluded by .gitignore.\n");
}

#[test]
fn prints_every_error_first_and_at_most_15_other_lines() {
    let home = KafkaHome::without_jars();
    let directory = golden::path("deployments");
    let check = |flags: &str| {
        home.bash(&format!(
            "cd '{}'; krabka-format check {flags} 2>&1",
            directory.display()
        ))
    };
    let report = check("--json").json();
    let mut errors = String::new();
    for finding in findings(&report) {
        let [file, code, message] =
            ["file", "code", "message"].map(|key| finding[key].as_str().unwrap());
        if is_error(finding) {
            writeln!(errors, "{file}:{}: {message} [{code}]", finding["line"]).unwrap();
        }
    }
    let output = check("").stdout;
    let rest = output.strip_prefix(&errors).expect(&output);
    let others = rest
        .lines()
        .filter(|line| !line.contains("clusters with errors"));
    assert!(others.count() <= 15, "{rest}");
    let total = format!(": {} errors and ", errors.lines().count());
    assert!(rest.lines().last().unwrap().contains(&total), "{rest}");
}

#[test]
fn explains_a_rule_with_its_own_advice() {
    let home = KafkaHome::without_jars();
    let explain = |name: &str| home.bash(&format!("krabka-format explain {name}"));
    let claim = explain("container/claim-of-root");
    assert!(
        !claim
            .assert_output(0, "What to do: Set fsGroup: <uid>")
            .stdout
            .contains("Docker")
    );
    let directory = explain("container/directory-of-root");
    assert!(
        !directory
            .assert_output(0, "Docker")
            .stdout
            .contains("fsGroup")
    );
    explain("node/role-repeated").assert_output(0, "What to do: List each role once");
    explain("compose/interpolation-malformed").assert_output(0, "${NAME:-default}");
    explain("cluster/too-few-brokers").assert_output(0, "a note that fails --strict");
}
