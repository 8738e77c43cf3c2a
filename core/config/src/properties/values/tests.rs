//! Tests of the value rules. The expected error messages are Kafka's. `tests/kafka/tests/keys`
//! compares every key with Kafka itself.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::properties::dialect::Dialect;
use crate::properties::findings::NodeFindings;
use crate::properties::node::NodeConfig;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::server_properties::ServerProperties;
use crate::properties::testing::file;

const PROVIDER: [&str; 2] = [
    "config.providers=e",
    "config.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
];

fn run_rules(file: &ServerProperties<'_>, node_environment: &NodeEnvironment) -> NodeFindings {
    let mut findings = NodeFindings::default();
    let config = findings.ok_or_report(NodeConfig::read(file));
    let view = config.as_ref().map(NodeConfig::view);
    super::review(file, view, node_environment, &mut findings);
    findings
}

fn lines(findings: &NodeFindings) -> Vec<String> {
    let found = findings.reported.iter();
    found
        .map(|found| {
            format!(
                "{} {}: {}",
                found.place().in_file().unwrap().number,
                found.code().name(),
                found.text()
            )
        })
        .collect()
}

fn messages(version: &str, changes: &[&str]) -> Vec<String> {
    lines(&run_rules(
        &file(version, changes),
        &NodeEnvironment::default(),
    ))
}

#[track_caller]
fn assert_silent(version: &str, changes: &[&str]) {
    assert_eq!(messages(version, changes), [""; 0]);
}

#[test]
fn reports_each_error_once_at_its_line() {
    let changes = [
        "node.id=one",
        "log.retention.bytes=10GB",
        "replica.socket.timeout.ms=100",
    ];
    let found = messages("4.3.1", &changes);
    assert!(found[0].starts_with("2 server-properties: Invalid value one"));
    assert_eq!(
        found[1..],
        [
            "10 server-properties: Invalid value 10GB for configuration log.retention.bytes: Not a \
             number of type LONG",
            "11 server-properties: requirement failed: replica.socket.timeout.ms should always be \
             at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts. Here, \
             replica.fetch.wait.max.ms is 500 by default, and replica.socket.timeout.ms is 100."
        ]
    );
}

#[test]
fn without_a_version_an_error_needs_all_versions_to_agree() {
    let mut file = file("4.4.0", &["log.segment.bytes=4000", "num.partitions=0"]);
    file.dialect = Dialect::NOT_KNOWN;
    let found = lines(&run_rules(&file, &NodeEnvironment::default()));
    assert_eq!(found.len(), 2);
    assert!(found[0].starts_with("10 value-refused: every Apache Kafka 4.x"));
    assert!(found[1].starts_with("11 server-properties: Invalid value 0"));
}

#[test]
fn a_vendors_build_may_accept_what_another_release_does() {
    let change = ["group.coordinator.rebalance.protocols=classic,streams"];
    assert!(messages("4.0.0", &change)[0].starts_with("10 server-properties"));
    assert!(messages("8.0.0", &change)[0].starts_with("10 value-refused"));
    assert_silent("8.1.0", &change);
}

#[test]
fn a_version_without_definitions_reports_invalid_values_as_unchecked() {
    assert_silent("3.4.1", &["num.partitions=1"]);
    let findings = messages("3.4.1", &["num.partitions=0"]);
    assert_eq!(findings.len(), 1, "{findings:?}");
    assert!(findings[0].contains(" not-checked: "), "{findings:?}");
}

#[test]
fn assumes_no_default_if_keys_may_be_missing() {
    let node_environment = NodeEnvironment {
        is_complete: false,
        ..NodeEnvironment::default()
    };
    let count_findings =
        |changes| lines(&run_rules(&file("4.3.1", changes), &node_environment)).len();
    assert_eq!(
        count_findings(&["replica.fetch.wait.max.ms=40000", "log.retention.hours=0"]),
        0
    );
    assert_eq!(
        count_findings(&["replica.fetch.wait.max.ms=2", "replica.lag.time.max.ms=1"]),
        1
    );
}

#[test]
fn resolves_a_provider_only_on_the_node() {
    let file = file(
        "4.3.1",
        &[PROVIDER[0], PROVIDER[1], "num.partitions=${e:DATA}"],
    );
    let elsewhere = run_rules(&file, &NodeEnvironment::default());
    assert!(elsewhere.reported.is_empty(), "{:?}", elsewhere.reported);
    assert!(
        elsewhere
            .not_checked
            .contains("values from config providers")
    );
    let on_node = NodeEnvironment {
        reads_files: true,
        ..NodeEnvironment::default()
    };
    assert!(lines(&run_rules(&file, &on_node))[0].contains("Invalid value /from/variable"));
}

#[test]
fn shows_no_secret() {
    let changes = [
        "ssl.key.password=hunter2",
        "ssl.keystore.pasword=hunter2",
        "password.encoder.secret=hunter2",
        "num.partitions=3\\\nssl.truststore.password=hunter2",
    ];
    let found = messages("4.3.1", &changes);
    assert_eq!(found.len(), 3);
    assert!(!found.concat().contains("hunter2"), "{found:?}");
}

#[test]
fn suggests_the_intended_key() {
    for (line, end) in [
        ("log.retention.hour=1", "Did you mean log.retention.hours?"),
        ("num.partitoins=1", "Did you mean num.partitions?"),
        (
            "AUTO_CREATE_TOPICS_ENABLE=true",
            "Did you mean auto.create.topics.enable?",
        ),
        (
            "auto.create.topic.enabled=true",
            "Did you mean auto.create.topics.enable?",
        ),
        ("max.message.bytes=1", "Did you mean message.max.bytes?"),
        ("retention.ms=1", "Did you mean log.retention.ms?"),
        ("log.remote.copy.lag.ms=1", "which was added in Kafka 4.4."),
    ] {
        let found = messages("4.3.1", &[line]).concat();
        assert!(
            found.starts_with("10 unknown-key") && found.ends_with(end),
            "{found}"
        );
    }
}

#[test]
fn notes_a_key_that_the_release_has_removed() {
    let change = ["zookeeper.connect=localhost:2181"];
    assert_silent("3.9.1", &change);
    assert_eq!(
        messages("4.3.1", &change),
        ["10 removed-key: zookeeper.connect was removed in Kafka 4.0, and has no effect."]
    );
}

#[test]
fn is_silent_about_the_keys_of_vendors_plugins_and_images() {
    let lines = [
        "confluent.license.topic.replication.factor=1",
        "confluent.metrics.reporter.bootstrap.servers=localhost:9092",
        "listener.name.plaintext.plain.sasl.jaas.config=x",
        "listener.name.other.ssl.client.auth=x",
        "super.users=User:admin",
        "allow.everyone.if.no.acl.found=true",
        "remote.log.metadata.topic.replication.factor=1",
        "rsm.config.chunk.size=1",
        "cruise.control.metrics.topic=x",
        "leader.replication.throttled.rate=1",
        "cluster.id=x",
        "heap.opts=-Xmx1G",
        "jmx.port=9101",
        "log4j.loggers=x",
        "port=tcp://localhost:9092",
        "ssl.keystore.filename=x",
        "ssl.key.credentials=x",
        "version=1",
    ];
    for version in ["3.9.1", "4.4.0", "7.9.0"] {
        assert_silent(version, &lines);
        assert_silent(version, &PROVIDER);
    }
}
