//! Tests the properties of `check --against` that hold for any input. `tests/data/commands/check/changes.tsv`
//! has the single edits, and `tests/kafka/tests/changes` has real clusters.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use krabka_format_tests::forms::binary;
use krabka_format_tests::golden;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

use crate::rules::OUTPUT_HEADING;

fn entries(directory: &str) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(golden::path(directory)).unwrap();
    entries.map(|entry| entry.unwrap().path())
}

fn check(arguments: &[&Path]) -> Value {
    let mut command = Command::new(binary());
    command
        .env_clear()
        .args(["check", "--json", "--strict", "--kafka-version", "4.3.1"]);
    let output = command.args(arguments).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{arguments:?}: {output:?}"))
}

/// Returns the number of nodes that were compared.
fn assert_unchanged(path: &Path) -> u64 {
    let alone = check(&[path]);
    let compared = check(&["--against".as_ref(), path, path]);
    for field in ["exitCode", "findings", "clusters"] {
        assert_eq!(compared[field], alone[field], "{}", path.display());
    }
    compared["comparedNodes"].as_u64().unwrap_or(0)
}

#[test]
fn slow_a_recorded_deployment_has_no_finding_against_itself() {
    let tables = [
        "check",
        "commands/check/files",
        "deployments",
        "first-starts",
        "repositories",
    ];
    let mut paths: Vec<PathBuf> = tables.into_iter().flat_map(entries).collect();
    paths.retain(|path| path.is_dir());
    paths.extend(entries("changes").flat_map(|edit| ["old", "new"].map(|side| edit.join(side))));
    paths.extend(["compose", "manifests", "../../deploy"].map(golden::path));
    let compared: u64 = paths.iter().map(|path| assert_unchanged(path)).sum();
    assert!(compared > 300, "only {compared} nodes were compared");
}

#[test]
fn exhaustive_the_input_of_a_rule_has_no_finding_against_itself() {
    let categories = entries("rules").filter(|path| path.is_dir());
    let cases = categories.flat_map(|category| fs::read_dir(category).unwrap());
    let mut compared = 0;
    for text in cases.filter_map(|case| fs::read_to_string(case.unwrap().path()).ok()) {
        let folder = tempfile::tempdir().unwrap();
        let input = text.split(OUTPUT_HEADING).next().unwrap();
        for (name, content) in input
            .split("\n==> ")
            .skip(1)
            .filter_map(|it| it.split_once('\n'))
        {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        compared += assert_unchanged(folder.path());
    }
    assert!(compared > 200, "only {compared} nodes were compared");
}

/// Writes a version of three pods whose variables come from a Secret.
fn write_with_secret(home: &KafkaHome, version: &str, id: &str, directory: &str) {
    let from_secret =
        |name: &str| format!("{name}, valueFrom: {{secretKeyRef: {{name: s, key: {name}}}}}");
    let manifest = golden::text("changes/memory/old/kafka.yaml")
        .replace(
            "CLUSTER_ID, value: q7RbTzKxQ1e8mWc2VdYh5A",
            &from_secret("CLUSTER_ID"),
        )
        .replace(
            "KAFKA_LOG_DIRS, value: \"/var/lib/kafka/data\"",
            &from_secret("KAFKA_LOG_DIRS"),
        );
    let secret = format!(
        "apiVersion: v1\nkind: Secret\nmetadata: {{name: s, namespace: shop}}\n\
         stringData: {{CLUSTER_ID: {id}, KAFKA_LOG_DIRS: /var/lib/kafka/data/{directory}}}\n"
    );
    home.write(
        &format!("{version}/kafka.yaml"),
        format!("{manifest}---\n{secret}"),
    );
}

#[test]
fn quotes_no_value_of_a_secret() {
    let old = ("q7RbTzKxQ1e8mWc2VdYh5A", "hunter2");
    for (id, directory, rule) in [
        ("Zk3pV0aRT6uXn1cQe8LmBw", old.1, "changes/cluster-id"),
        (old.0, "hunter3", "changes/metadata-log-lost"),
    ] {
        let home = KafkaHome::without_jars();
        write_with_secret(&home, "old", old.0, old.1);
        write_with_secret(&home, "new", id, directory);
        let output = home.bash("krabka-format check --json --against old new");
        output.assert_output(3, rule);
        for secret in [old.0, id, "hunter"] {
            assert!(!output.stdout.contains(secret), "{output:?}");
        }
    }
}

/// Checks a service whose command formats, before and after an edit of the cluster id.
fn check_new_id(script: &str) -> Value {
    let home = KafkaHome::without_jars();
    let config = golden::text("changes/dirs-swapped/old/server.properties");
    for (version, id) in [
        ("old", "q7RbTzKxQ1e8mWc2VdYh5A"),
        ("new", "Zk3pV0aRT6uXn1cQe8LmBw"),
    ] {
        let format =
            format!("/opt/kafka/bin/kafka-storage.sh format -t {id} -c /c/node.properties");
        let start = "exec /opt/kafka/bin/kafka-server-start.sh /c/node.properties";
        let script = script.replace("FORMAT", &format).replace("START", start);
        let service = serde_json::json!({
            "image": "apache/kafka:4.3.1",
            "command": ["bash", "-c", script],
            "volumes": ["./c:/c", "./data:/srv"],
        });
        home.write(&format!("{version}/c/node.properties"), &config);
        home.write(
            &format!("{version}/compose.yaml"),
            format!("services:\n  k1: {service}\n"),
        );
    }
    home.bash("krabka-format check --json --against old new")
        .json()
}

#[test]
fn a_refused_format_is_an_error_only_if_it_stops_the_command() {
    for (script, expected) in [
        ("FORMAT -g && START", "changes/cluster-id"),
        ("set -e; FORMAT -g; START", "changes/cluster-id"),
        ("FORMAT -g; START", "changes/cluster-id-unused"),
        ("FORMAT || true; START", "changes/cluster-id-unused"),
        (
            "set -e; [ -f /srv/disk1/kafka/meta.properties ] || FORMAT; START",
            "changes/cluster-id-unused",
        ),
    ] {
        let report = check_new_id(script);
        let rules = report["findings"].as_array().unwrap().iter();
        let rules = rules.filter_map(|finding| finding["rule"].as_str());
        let rules: Vec<&str> = rules.filter(|rule| rule.starts_with("changes/")).collect();
        assert_eq!(rules, [expected], "{script}: {report}");
    }
}
