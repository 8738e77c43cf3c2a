//! Tests the exit code and the summary line of `check`. `tests/data/check/cases.tsv` has the
//! expected results.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use krabka_format_tests::golden;
use krabka_format_tests::random::Random;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

use crate::support::{findings, is_error};

/// The notes that valid cases have too.
const USUAL_NOTES: [&str; 2] = ["too-few-brokers", "listener-unusable"];

fn cases_dir() -> PathBuf {
    golden::path("check")
}

fn check_command(case: &str, flags: &str) -> String {
    let directory = cases_dir().join(case);
    let files = if directory.join("compose.yaml").exists() {
        "compose.yaml"
    } else {
        "*"
    };
    let directory = directory.display();
    format!("cd '{directory}'; krabka-format check --kafka-version 4.3.1 {flags} {files}")
}

fn codes(report: &Value) -> BTreeSet<&str> {
    findings(report)
        .map(|it| it["code"].as_str().unwrap())
        .collect()
}

#[test]
fn each_case_has_its_expected_result() {
    let home = KafkaHome::without_jars();
    let mut code_lines = Vec::new();
    for row in golden::text("check/cases.tsv").lines().skip(1) {
        let [case, expected, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = home.bash(&check_command(case, "--json"));
        let report = output.json();
        assert_valid("check", &report);
        let codes = codes(&report);
        let has_error = findings(&report).any(is_error);
        let has_note = codes.iter().any(|code| !USUAL_NOTES.contains(code));
        let is_expected = match expected {
            "fault" => has_error && output.exit > 0,
            "note" => has_note && output.exit == 0,
            "sound" => output.exit == 0 && report["nodes"] != 0,
            "not-read" => !has_error && output.exit == 4,
            other => panic!("{other}"),
        };
        assert!(
            is_expected && !output.stdout.contains("S3CRET"),
            "{case}: {output:?}"
        );
        code_lines.push(format!("{case}: {codes:?}"));
    }
    // The table does not say which error a case has.
    insta::with_settings!({snapshot_path => cases_dir(), prepend_module_to_snapshot => false}, {
        insta::assert_snapshot!("codes", code_lines.join("\n"));
    });
}

#[test]
fn says_so_if_no_node_was_checked() {
    let home = KafkaHome::without_jars();
    home.write("values.yaml", "replicaCount: 3\nimage:\n  tag: 4.0.0\n");
    home.write("compose.yaml", "services: {db: {image: postgres}}");
    home.write("chart/Chart.yaml", "name: kafka");
    home.write("chart/templates/a.yaml", "{{ if a }}");
    home.write("run", "#!/bin/sh\nkafka-server-start.sh a.properties");
    for file in [
        "values.yaml",
        "- <values.yaml",
        "compose.yaml",
        "chart",
        "run",
    ] {
        for command in ["krabka-format check", "kafka-storage check"] {
            let output = home.bash(&format!("{command} {file}"));
            output.assert_output(4, "[not-checked]");
            assert_eq!(output.stderr.lines().count(), 1, "{output:?}");
            assert!(
                output.stdout.starts_with("No node was checked"),
                "{output:?}"
            );
            let json = home.bash(&format!("{command} --json {file}")).json();
            assert_eq!(json["exitCode"], 4);
        }
    }
}

#[test]
fn strict_needs_each_node_fully_checked() {
    let home = KafkaHome::without_jars();
    home.write(
        "compose.yaml",
        include_str!("../../data/compose/compose.yaml"),
    );
    home.write("kafka.env", include_str!("../../data/compose/kafka.env"));
    home.write("db-compose.yaml", "services: {db: {image: postgres}}");
    for program in ["krabka-format", "kafka-storage"] {
        let check = |flags: &str| home.bash(&format!("{program} check {flags}"));
        check("--strict compose.yaml db-compose.yaml")
            .assert_output(0, "2 nodes checked: no errors");
        home.bash("sed s/SECOND:-2/SECOND/ compose.yaml >part.yaml");
        check("part.yaml").assert_output(0, "1 node checked, and 1 in part: no errors");
        check("--strict part.yaml").assert_output(4, "--strict fails on reading/not-known-yet");
        check("--strict --ignore not-checked part.yaml").assert_output(0, "1 finding is ignored");
    }
}

/// Returns the file with its services in another order.
fn shuffled(text: &str, random: &mut Random) -> String {
    let (head, rest) = text.split_once("services:\n").unwrap();
    let mut services = Vec::<String>::new();
    let mut tail = String::new();
    for line in rest.split_inclusive('\n') {
        if !tail.is_empty() || line.starts_with(char::is_alphabetic) {
            tail.push_str(line);
        } else if line.starts_with("   ") || line == "\n" {
            services.last_mut().unwrap().push_str(line);
        } else {
            services.push(line.into());
        }
    }
    for last in (1..services.len()).rev() {
        services.swap(last, random.below(last as u64 + 1));
    }
    [head, "services:\n", &services.concat(), &tail].concat()
}

#[test]
fn slow_the_order_of_services_changes_no_verdict() {
    let mistakes = [
        ["9093", "9094"],
        ["\"2\"", "\"1\""],
        ["2@k2", "2@k1"],
        ["k3:", "k4:"],
        [",3@k3:9093", ""],
        ["CONTROLLER:PLAINTEXT", "CONTROLLER:SSL"],
        ["    environment", "    profiles: [p]\n    environment"],
        ["    environment", "    profiles: [q]\n    environment"],
        ["    environment", "    scale: 2\n    environment"],
    ];
    let home = KafkaHome::without_jars();
    let mut random = Random::new(54);
    let mut seen = BTreeSet::new();
    // Messages are not compared, because their service lists and line numbers depend on the order.
    let verdict = |text: &str| {
        home.write("compose.yaml", text);
        let report = home.bash("krabka-format check --json compose.yaml").json();
        let mut codes: Vec<String> = findings(&report).map(|it| it["code"].to_string()).collect();
        codes.sort();
        (report["exitCode"] == 0, report["nodes"].to_string(), codes)
    };
    for case in [
        "profile-order",
        "two-clusters-same-aliases",
        "separate-networks",
        "scaled",
    ] {
        let valid = fs::read_to_string(cases_dir().join(case).join("compose.yaml")).unwrap();
        for _ in 0..15 {
            let mut text = valid.clone();
            for _ in 0..random.below(4) {
                let [from, to] = mistakes[random.below(mistakes.len() as u64)];
                let places: Vec<usize> = text.match_indices(from).map(|(at, _)| at).collect();
                if let Some(&at) = places.get(random.below(places.len() as u64 + 1)) {
                    text.replace_range(at..at + from.len(), to);
                }
            }
            let expected = verdict(&text);
            for _ in 0..3 {
                let other = shuffled(&text, &mut random);
                assert_eq!(verdict(&other), expected, "{text}\n{other}");
            }
            seen.extend(expected.2);
        }
    }
    assert!(seen.len() >= 8, "{seen:?}");
}

#[test]
fn a_host_that_may_resolve_elsewhere_is_not_an_error() {
    let home = KafkaHome::without_jars();
    let path = cases_dir().join("voter-host-unknown/compose.yaml");
    home.write("compose.yaml", fs::read(path).unwrap());
    for edit in [
        "s/@kafka-0/@kafka-0.example/",
        "s/@kafka-0/@project-kafka-1/",
        "/image:/a\\    extra_hosts: [\"kafka-0:10.0.0.1\"]",
        "/image:/a\\    container_name: kafka-0",
        "/image:/a\\    ports: [\"9093:9093\"]",
        "/image:/a\\    network_mode: host",
        "/^services:/a\\  kafka-0: {image: haproxy}",
    ] {
        home.bash(&format!(
            "sed '{edit}' compose.yaml | krabka-format check -"
        ))
        .assert_output(0, "1 node checked");
    }
}

#[test]
fn following_the_volume_advice_clears_the_note() {
    let home = KafkaHome::without_jars();
    for case in ["unused-volume", "volume-of-root"] {
        let setting = "KAFKA_LOG_DIRS=/var/lib/kafka/data";
        home.bash(&check_command(case, ""))
            .assert_output(3, setting);
        let path = cases_dir().join(case).join("compose.yaml");
        let advised = fs::read_to_string(path).unwrap();
        let advised = advised
            .replace("/tmp/kafka-logs", "/var/lib/kafka/data")
            .replace(
                "    environment:\n",
                "    environment:\n      KAFKA_LOG_DIRS: /var/lib/kafka/data\n",
            );
        home.write("compose.yaml", advised);
        let report = home.bash("krabka-format check --json compose.yaml").json();
        assert!(
            codes(&report).iter().all(|code| USUAL_NOTES.contains(code)),
            "{report}"
        );
    }
}
