//! Tests both sides of a rule's boundary, with small edits of the inputs in `tests/data/rules`.

use krabka_format_tests::golden;
use krabka_format_tests::storage::KafkaHome;

use crate::rules::OUTPUT_HEADING;
use crate::support::findings;

/// Checks an input after one replacement, and returns whether `rule` is among the findings.
fn reports(rule: &str, input: &str, old: &str, new: &str) -> bool {
    let text = golden::text(&format!("rules/{input}.txt"));
    let (text, _) = text.split_once(OUTPUT_HEADING).unwrap();
    assert!(text.contains(old), "{input} lacks {old}");
    let home = KafkaHome::without_jars();
    for file in text.replace(old, new).split("\n==> ").skip(1) {
        let (name, content) = file.split_once('\n').unwrap();
        home.write(name, content);
    }
    let report = home.bash("krabka-format check --json *.yaml").json();
    findings(&report).any(|finding| finding["rule"] == rule)
}

#[test]
fn every_suffix_of_a_kubernetes_quantity_is_valid() {
    for (quantity, is_malformed) in [("1E9", false), ("1Pi", false), ("1E", false), ("1GB", true)] {
        let limit = format!("resources: {{limits: {{memory: {quantity}}}}}\n          env:");
        let is_reported = reports(
            "kubernetes/quantity-malformed",
            "container/lost-and-found",
            "env:",
            &limit,
        );
        assert_eq!(is_reported, is_malformed, "{quantity}");
    }
}

/// kubectl reads YAML 1.1, in which `yes` is a boolean.
#[test]
fn yes_makes_a_reference_optional() {
    let rule = "kubernetes/key-missing";
    assert!(!reports(
        rule,
        rule,
        "key: rack",
        "key: rack, optional: yes"
    ));
    assert!(reports(rule, rule, "key: rack", "key: rack, optional: no"));
}

#[test]
fn removing_another_file_leaves_lost_and_found() {
    let rule = "container/lost-and-found";
    for (path, remains) in [("/data/lost+found", false), ("/data/old", true)] {
        let init = format!(
            "initContainers: [{{name: clean, image: busybox, command: [rm, -rf, {path}], \
             volumeMounts: [{{name: data, mountPath: /data}}]}}]\n      containers:"
        );
        assert_eq!(reports(rule, rule, "containers:", &init), remains, "{path}");
    }
}

#[test]
fn only_a_wasm_image_has_the_wasm_entrypoint() {
    for (image, is_missing) in [("krabka-format-wasm", false), ("krabka-format", true)] {
        let service = format!("{image}:0.4.0\n    entrypoint: /krabka-format.wasm");
        let is_reported = reports(
            "formatter/program-missing",
            "formatter/krabka-names",
            "krabka-format:0.4.0",
            &service,
        );
        assert_eq!(is_reported, is_missing, "{image}");
    }
}

#[test]
fn indentation_separates_the_words_of_a_dockerfile() {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", "services:\n  kafka:\n    build: .\n");
    let variables = [
        "KAFKA_NODE_ID=1",
        "KAFKA_PROCESS_ROLES=controller",
        "KAFKA_LISTENERS=CONTROLLER://:9093",
        "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
        "KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9093",
    ];
    let continued = variables.join("\\\n  ");
    home.write(
        "Dockerfile",
        format!("FROM apache/kafka:4.3.1\n  ENV {continued}\n"),
    );
    home.bash("krabka-format check compose.yaml")
        .assert_output(0, "1 node checked");
}
