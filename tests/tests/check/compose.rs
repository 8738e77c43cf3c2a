//! Tests how `check` reads Compose files: encodings, image tags, size limits and mounted files.

use krabka_format_tests::storage::KafkaHome;

use crate::support::summary;

const COMPOSE: &str = include_str!("../../data/compose/compose.yaml");

fn project() -> KafkaHome {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", COMPOSE);
    home.write("kafka.env", include_str!("../../data/compose/kafka.env"));
    home
}

/// Runs each shell command in a new project, then compares the [`summary`] of `compose.yaml`.
#[track_caller]
fn assert_after(cases: &[(&str, &str)]) {
    for (change, expected) in cases {
        let script = format!("{change}\nkafka-storage check --json compose.yaml");
        assert_eq!(summary(&project(), &script), *expected, "{change}");
    }
}

#[test]
fn accepts_crlf_a_byte_order_mark_and_standard_input() {
    assert_after(&[
        ("", "2 nodes"),
        (r"sed -i 's/$/\r/' compose.yaml kafka.env", "2 nodes"),
        (
            r"sed -i '1s/^/\xef\xbb\xbf/' compose.yaml kafka.env",
            "2 nodes",
        ),
    ]);
    let piped = "kafka-storage check --json - < compose.yaml";
    assert_eq!(summary(&project(), piped), "2 nodes");
}

#[test]
fn takes_the_kafka_version_from_the_image_tag() {
    let home = project();
    let broker = "services:\n  k:\n    image: confluentinc/cp-kafka$TAG\n    environment:\n      \
                  KAFKA_ZOOKEEPER_CONNECT: z:2181\n      \
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k:9092";
    home.write("old.yaml", broker);
    for (tag, flag, exit, text) in [
        (":7.9.0", "--kafka-version 4.3.1", 4, "ZooKeeper"),
        (":8.0.0@sha256:00", "", 2, "KAFKA_PROCESS_ROLES"),
        (":latest", "", 2, "no ZooKeeper mode"),
        (":latest", "--kafka-version 4.3.1", 2, "KAFKA_PROCESS_ROLES"),
        ("@sha256:00", "--kafka-version 3.9.1", 4, "ZooKeeper"),
    ] {
        let script = format!("TAG={tag} kafka-storage check {flag} old.yaml");
        home.bash(&script).assert_output(exit, text);
    }
}

#[test]
fn checks_each_file_by_itself() {
    let script = "cp compose.yaml b.yml; cp compose.yaml a.override.yml; \
                  kafka-storage check --json *.y*ml";
    let expected = "4 nodes, a.override.yml:1 not-checked";
    assert_eq!(summary(&project(), script), expected);
}

#[test]
fn refuses_a_file_beyond_the_limits() {
    let doubled = |line: fn(usize, usize) -> String| (1..31).map(|n| line(n, n - 1)).collect();
    let aliases: String = doubled(|new, old| format!("a{new}: &a{new} [*a{old}, *a{old}]\n"));
    let variables: String = doubled(|new, old| format!("A{new}=$A{old}$A{old}\n"));
    for (path, text, message) in [
        ("compose.yaml", format!("a0: &a0 x\n{aliases}"), "32 MiB"),
        ("kafka.env", format!("A0=x\n{variables}"), "32 MiB"),
        ("compose.yaml", "- ".repeat(100_000), "32 levels"),
        ("compose.yaml", "[".repeat(100_000), "32 levels"),
        (
            "kafka.env",
            format!("A={}{}", "${B:-".repeat(99), "}".repeat(99)),
            "32 levels",
        ),
        (
            "compose.yaml",
            "include: [compose.yaml]".into(),
            "32 levels",
        ),
        (
            "compose.yaml",
            "services: {a: {extends: a}}".into(),
            "32 levels",
        ),
        (
            "compose.yaml",
            format!("{COMPOSE}#{}", " ".repeat(64 << 20)),
            "64 MiB",
        ),
    ] {
        let home = project();
        home.write(path, text);
        let exit = if message == "64 MiB" { 3 } else { 2 };
        home.bash("kafka-storage check compose.yaml")
            .assert_output(exit, message);
    }
}

#[test]
fn reads_a_thousand_files_in_little_memory() {
    let script = "for id in {2..1001}; do printf '%s\\n' process.roles=broker node.id=$id \
                  listeners=PLAINTEXT://b$id:9092 controller.listener.names=CONTROLLER \
                  controller.quorum.bootstrap.servers=c:9093 log.dirs=data > n$id; done; \
                  ulimit -v 200000; kafka-storage check --json --outside-name c n*";
    assert_eq!(summary(&project(), script), "1000 nodes");
}

#[test]
fn a_template_or_fragment_is_not_checked_as_a_node() {
    let partial = "{image: apache/kafka:4.3.1, environment: [KAFKA_NUM_PARTITIONS=2]}";
    assert_after(&[
        (
            &format!("echo 'services: {{kafka-base: {partial}}}' > compose.yaml"),
            "0 nodes, compose.yaml:1 not-checked",
        ),
        (
            &format!("echo 'services: {{kafka: {partial}, db: {{ports: [1]}}}}' > compose.yaml"),
            "0 nodes, compose.yaml:1 not-checked",
        ),
    ]);
}

#[test]
fn reads_the_mounted_file_that_a_node_starts_with() {
    for service in [
        "image: bitnamilegacy/kafka:3.9, volumes: [./c:/bitnami/kafka/config]",
        "image: apache/kafka, volumes: [./c:/c], command: /opt/kafka/bin/kafka-server-start.sh /c/server.properties",
    ] {
        let change = format!(
            "mkdir c; printf 'process.roles=broker\\nnode.id=x' > c/server.properties; \
             echo 'services: {{k: {{{service}}}}}' > compose.yaml"
        );
        assert_after(&[(&change, "0 nodes, c/server.properties:2 server-properties")]);
    }
}
