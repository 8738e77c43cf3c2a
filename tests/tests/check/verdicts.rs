//! Tests the exit code and the summary line of `check`. `tests/data/check/cases.tsv` has the
//! expected results.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use krabka_format_core::Code;
use krabka_format_tests::random::Random;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Home;
use serde_json::Value;

/// The notes that sound cases have too.
const USUAL_NOTES: [&str; 2] = ["too-few-brokers", "listener-unusable"];

fn cases() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("data/check")
}

fn check(case: &str, flags: &str) -> String {
    let folder = cases().join(case);
    let files = if folder.join("compose.yaml").exists() {
        "compose.yaml"
    } else {
        "*"
    };
    let folder = folder.display();
    format!("cd '{folder}'; krabka-format check --kafka-version 4.3.1 {flags} {files}")
}

fn codes(checked: &Value) -> BTreeSet<&str> {
    let findings = checked["findings"].as_array().unwrap().iter();
    findings.map(|it| it["code"].as_str().unwrap()).collect()
}

#[test]
fn gives_each_case_its_right_answer() {
    let (home, table) = (Home::bare(), fs::read_to_string(cases().join("cases.tsv")));
    let mut answers = Vec::new();
    for row in table.unwrap().lines().skip(1) {
        let [case, right, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let ran = home.bash(&check(case, "--json"));
        let checked = ran.json();
        assert_valid("check", &checked);
        let codes = codes(&checked);
        let has_fault = (codes.iter()).any(|code| !Code::from_name(code).unwrap().is_note());
        let has_note = codes.iter().any(|code| !USUAL_NOTES.contains(code));
        let is_right = match right {
            "fault" => has_fault && ran.exit > 0,
            "note" => has_note && ran.exit == 0,
            "sound" => ran.exit == 0 && checked["nodes"] != 0,
            "not-read" => !has_fault && ran.exit == 4,
            other => panic!("{other}"),
        };
        assert!(
            is_right && !ran.stdout.contains("S3CRET"),
            "{case}: {ran:?}"
        );
        answers.push(format!("{case}: {codes:?}"));
    }
    // The table does not say which fault a case has.
    insta::with_settings!({snapshot_path => cases(), prepend_module_to_snapshot => false}, {
        insta::assert_snapshot!("codes", answers.join("\n"));
    });
}

#[test]
fn claims_nothing_without_a_node() {
    let home = Home::bare();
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
        for (command, exit) in [
            ("krabka-format check", 4),
            ("kafka-storage check", 0),
            ("kafka-storage check --strict", 4),
        ] {
            let ran = home.bash(&format!("{command} {file}"));
            ran.assert_output(exit, "[not-checked]");
            assert_eq!(ran.stderr.lines().count(), 1, "{ran:?}");
            assert_eq!(ran.stdout, "No node was checked.\n");
            let json = home.bash(&format!("{command} --json {file}")).json();
            assert_eq!(json["exitCode"], exit);
        }
    }
}

#[test]
fn strict_needs_each_node_fully_checked() {
    let home = Home::bare();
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
        check("--strict part.yaml").assert_output(4, "--strict needs each node fully checked");
        check("--strict --ignore not-checked part.yaml").assert_output(0, "1 finding is ignored");
    }
}

/// Returns the file with its services in another order.
fn shuffled(text: &str, random: &mut Random) -> String {
    let (head, rest) = text.split_once("services:\n").unwrap();
    let (mut services, mut tail) = (Vec::<String>::new(), String::new());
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
    let slips = [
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
    let (home, mut random, mut seen) = (Home::bare(), Random::new(54), BTreeSet::new());
    // A message begins with the services that share a line, and names lines. Both follow the order.
    let verdict = |text: &str| {
        home.write("compose.yaml", text);
        let checked = home.bash("krabka-format check --json compose.yaml").json();
        let findings = checked["findings"].as_array().unwrap().iter();
        let mut codes: Vec<String> = findings.map(|it| it["code"].to_string()).collect();
        codes.sort();
        (
            checked["exitCode"] == 0,
            checked["nodes"].to_string(),
            codes,
        )
    };
    for case in [
        "profile-order",
        "two-clusters-same-aliases",
        "separate-networks",
        "scaled",
    ] {
        let sound = fs::read_to_string(cases().join(case).join("compose.yaml")).unwrap();
        for _ in 0..15 {
            let mut text = sound.clone();
            for _ in 0..random.below(4) {
                let [from, to] = slips[random.below(slips.len() as u64)];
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
fn a_name_that_something_else_may_resolve_is_no_fault() {
    let home = Home::bare();
    let path = cases().join("voter-host-unknown/compose.yaml");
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
fn its_advice_on_volumes_leaves_nothing_to_note() {
    let home = Home::bare();
    for case in ["unused-volume", "volume-of-root"] {
        let setting = "KAFKA_LOG_DIRS=/var/lib/kafka/data";
        home.bash(&check(case, "")).assert_output(0, setting);
        let path = cases().join(case).join("compose.yaml");
        let advised = fs::read_to_string(path).unwrap();
        let advised = advised
            .replace("/tmp/kafka-logs", "/var/lib/kafka/data")
            .replace(
                "    environment:\n",
                "    environment:\n      KAFKA_LOG_DIRS: /var/lib/kafka/data\n",
            );
        home.write("compose.yaml", advised);
        let checked = home.bash("krabka-format check --json compose.yaml").json();
        assert!(
            codes(&checked)
                .iter()
                .all(|code| USUAL_NOTES.contains(code)),
            "{checked}"
        );
    }
}
