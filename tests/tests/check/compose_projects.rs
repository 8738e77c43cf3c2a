//! Tests which Compose files `check` merges, and what it knows about their images and variables.

use krabka_format_tests::storage::KafkaHome;

use crate::support::findings;

const BASE: &str = "services:
  kafka:
    image: apache/kafka:4.3.1
    volumes: [/var/lib/kafka/data]
    environment:
      CLUSTER_ID: Zx3kT0aaQm2Jt1c9Vb7Lxg
      KAFKA_NODE_ID: ${ID:-1}
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
";

/// Kafka refuses the value, which is not a number.
const INVALID_OVERLAY: &str =
    "services:\n  kafka:\n    environment: {KAFKA_NUM_PARTITIONS: many}\n";

fn project() -> KafkaHome {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", BASE);
    home
}

/// Returns the file of each finding of a rule or a code.
fn files_with(home: &KafkaHome, arguments: &str, name: &str) -> Vec<String> {
    let report = home
        .bash(&format!("krabka-format check --json {arguments}"))
        .json();
    let findings =
        findings(&report).filter(|finding| finding["rule"] == name || finding["code"] == name);
    findings
        .map(|finding| finding["file"].as_str().unwrap().into())
        .collect()
}

#[test]
fn the_file_flag_selects_only_the_named_files() {
    let home = project();
    home.write("compose.override.yaml", INVALID_OVERLAY);
    for program in ["krabka-format", "kafka-storage"] {
        let check = |flags| home.bash(&format!("{program} check --strict -f compose.yaml {flags}"));
        check("").assert_output(0, "1 node");
        check("-f compose.override.yaml").assert_output(2, "many");
        check("-f missing.yaml").assert_output(4, "missing.yaml");
    }
}

#[test]
fn a_second_base_leaves_only_the_errors_that_hold_with_both() {
    let home = project();
    home.write("other.yaml", BASE.replace("1@", "2@").replace(":-1", ":-2"));
    home.write(
        "prod.yaml",
        INVALID_OVERLAY.replace("NUM_PARTITIONS: many", "NODE_ID: 2"),
    );
    home.bash("krabka-format check .").assert_output(
        0,
        "-f compose.yaml -f prod.yaml or -f other.yaml -f prod.yaml",
    );
    home.write("prod.yaml", INVALID_OVERLAY);
    assert_eq!(files_with(&home, ".", "server-properties"), ["prod.yaml"]);
}

#[test]
fn an_overlay_finds_its_base_in_a_parent_directory() {
    let home = project();
    home.write("overlays/prod.yaml", INVALID_OVERLAY);
    assert_eq!(
        files_with(&home, ".", "server-properties"),
        ["overlays/prod.yaml"]
    );
}

#[test]
fn a_sibling_removes_no_error() {
    let extends = "services:\n  kafka:\n    extends: {file: compose.yaml, service: kafka}\n";
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", format!("{BASE}    networks: [net]\n"));
    for sibling in [BASE, extends, "services:\n  kafka: {tty: true}\n"] {
        home.write(
            "compose.dev.yaml",
            format!("{sibling}networks: {{net: }}\n"),
        );
        assert_eq!(
            files_with(&home, ".", "compose/undefined"),
            ["compose.yaml"],
            "{sibling}"
        );
    }
}

#[test]
fn a_named_overlay_may_replace_the_image() {
    let home = project();
    home.write(
        "new.yaml",
        "services:\n  kafka: {image: 'confluentinc/cp-kafka:8.0.0'}\n",
    );
    home.bash("krabka-format check compose.yaml new.yaml")
        .assert_output(0, "1 node");
}

#[test]
fn a_health_check_needs_its_program() {
    let home = KafkaHome::without_jars();
    for (image, test, is_absent) in [
        (
            "confluentinc/cp-kafka:8.1.0",
            "nc -z localhost 9092 || exit -1",
            true,
        ),
        (
            "confluentinc/cp-kafka:8.1.0",
            "timeout 5 sh -c 'nc -z localhost 9092'",
            true,
        ),
        (
            "confluentinc/cp-kafka:8.1.0",
            "nc -z localhost 9092 || exit 0",
            false,
        ),
        ("confluentinc/cp-kafka:7.9.0", "nc -z localhost 9092", false),
        ("apache/kafka:4.3.1", "nc -z localhost 9092", false),
        ("apache/kafka:4.3.1", "kcat -L -b localhost", true),
    ] {
        let base = BASE.replace("apache/kafka:4.3.1", image);
        home.write(
            "compose.yaml",
            format!("{base}    healthcheck:\n      test: {test}\n"),
        );
        let finding = files_with(&home, ".", "container/healthcheck-lacks-program");
        assert_eq!(finding.len(), usize::from(is_absent), "{image}: {test}");
    }
}

#[test]
fn a_newer_tag_gets_the_rules_that_need_no_version() {
    let home = KafkaHome::without_jars();
    for image in ["apache/kafka:4.99.0", "confluentinc/cp-kafka:9.0.0"] {
        home.write("compose.yaml", BASE.replace("apache/kafka:4.3.1", image));
        home.bash("krabka-format check .").assert_output(0, "newer");
        home.bash("ID=one krabka-format check .")
            .assert_output(2, "node.id");
    }
}

#[test]
fn an_unknown_image_of_a_broker_is_listed() {
    let home = KafkaHome::without_jars();
    for (service, count) in [
        ("image: 'ubuntu/kafka:3.6'", 1),
        ("image: example/queue, environment: [KAFKA_BROKER_ID=1]", 1),
        ("image: ubuntu/kafka, command: kafka-topics.sh --list", 0),
        ("image: example/kafka-ui", 0),
    ] {
        home.write("compose.yaml", format!("services:\n  one: {{{service}}}\n"));
        assert_eq!(
            files_with(&home, ".", "compose/image-unknown").len(),
            count,
            "{service}"
        );
    }
}
