//! Tests `check` on Kubernetes manifests. `rules.rs` has an input for each rule.

use krabka_format_tests::storage::KafkaHome;

use crate::support::{KAFKA_YAML, KRABKA_YAML, summary};

const MANIFEST: &str = include_str!("../../data/manifests/kafka.yaml");

fn project() -> KafkaHome {
    let home = KafkaHome::without_jars();
    home.write("k.yaml", MANIFEST);
    home
}

#[test]
fn reads_manifests_however_they_are_given() {
    let list =
        r"(printf 'kind: List\napiVersion: v1\nitems:\n-\n'; sed 's/^/  /; s/^  ---/-/' k.yaml)";
    let split = "mkdir -p d/e; csplit -s -f d/e/ -b %d.yaml k.yaml /---/ '{*}'";
    for script in [
        "krabka-format check --json k.yaml",
        "kafka-storage check --json --strict - <k.yaml",
        r"sed 's/$/\r/' k.yaml | krabka-format check --json -",
        "iconv -t UTF-16 k.yaml | krabka-format check --json -",
        &format!("{list} | krabka-format check --json -"),
        &format!("{split}; echo 'a: 1' >d/other.yaml; krabka-format check --json --strict d"),
        &format!("{split}; krabka-format check --json --each d/e/*"),
    ] {
        assert_eq!(summary(&project(), script), "3 nodes", "{script}");
    }
}

#[test]
fn files_with_the_same_objects_are_separate_clusters() {
    for script in [
        "mkdir dev prod; cp k.yaml dev; mv k.yaml prod",
        "sed s/9093/9193/g k.yaml >other.yaml",
    ] {
        let script = format!("{script}; krabka-format check --json .");
        assert_eq!(summary(&project(), &script), "6 nodes", "{script}");
    }
}

/// Applies the sed script `change` to a manifest, and asserts the result of `check --strict`.
#[track_caller]
fn assert_edit(manifest: &str, change: &str, exit: i64, text: &str) {
    let home = KafkaHome::without_jars();
    home.write("k.yaml", manifest);
    home.write("edit", change);
    home.bash("sed -i -f edit k.yaml; krabka-format check --strict k.yaml")
        .assert_output(exit, text);
}

/// `tests/kafka/tests/starts/containers.rs` starts real nodes after such formats.
#[test]
fn compares_the_init_container_with_its_node() {
    assert_edit(KAFKA_YAML, "", 0, "3 nodes checked");
    assert_edit(
        KAFKA_YAML,
        "s/--ignore-formatted/--ignore-format/",
        2,
        "unexpected argument",
    );
    for (edit, text) in [
        ("/- --kafka-version/d", "formats for krabka"),
        (
            "s/version=4.3.1/version=4.4.0/",
            "Pass --kafka-version 4.3,",
        ),
        (
            r"s/node\.id=$(/node.id=1$(/",
            "formats for node 1, but the node has the id 11",
        ),
        (
            "s,log.dirs=/data/node,log.dirs=/data,",
            "does not format the node's log directory /data.",
        ),
        (
            "0,/name: data, mountPath/s//name: tmp, mountPath/",
            "does not format",
        ),
        (
            "s/replicas: 3/replicas: 2/",
            "names node 2, which has no pod",
        ),
        (
            "s/1@kafka-1/1@kafka-2/; s/2@kafka-2/2@kafka-1/",
            "but that host resolves to kafka-2",
        ),
        ("s/:9093:/:9099:/g", "records port 9099"),
        (
            r"s/--initial-controllers=.*/-s\n            - --controller-listener=k:9093/",
            "kafka-0 has --standalone too",
        ),
        ("/--cluster-id/d", "there is no --cluster-id"),
    ] {
        assert_edit(KAFKA_YAML, edit, 3, text);
    }
}

#[test]
fn compares_the_init_container_with_krabka() {
    assert_edit(KRABKA_YAML, "", 0, "3 nodes checked");
    let for_kafka = r"s/- --krabka-version=1.2/- --kafka-version=4.3.1\n            - -r4.3/";
    assert_edit(KRABKA_YAML, for_kafka, 3, "the node is krabka");
    assert_edit(
        KRABKA_YAML,
        "s/broker-id=$(ORDINAL)/broker-id=1/",
        3,
        "formats for node 0",
    );
}

#[test]
fn reports_the_manifest_line_of_an_embedded_property() {
    let home = KafkaHome::without_jars();
    let manifest = KAFKA_YAML.replace("min.insync.replicas=2", "min.insync.replicas=two");
    let mut lines = (1..).zip(manifest.lines());
    let (line, _) = lines.find(|(_, line)| line.ends_with("=two")).unwrap();
    home.write("k.yaml", &manifest);
    let place = format!("k.yaml:{line}: kafka-0, kafka-1, kafka-2: Invalid value two");
    home.bash("krabka-format check k.yaml")
        .assert_output(2, &place);
}
