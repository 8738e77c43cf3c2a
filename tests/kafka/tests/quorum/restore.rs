//! Tests that Kafka serves the metadata records that a restore tool passes to the library's format.

use krabka_format::records::{
    ClientQuota, FeatureLevel, LeaderRecoveryState, Partition, QuotaEntity, Topic, TopicConfig,
};
use krabka_format::{ExitCode, MetadataRecord, Uuid, run_from_args_with_records};
use krabka_format_kafka_tests::cluster::{Client, Node, Settings, tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

const RELEASE: Release = Release::V4_4_0;

/// `kafka-configs`.
const CONFIGS: &str = "org.apache.kafka.tools.ConfigCommand";

#[test]
fn kafka_serves_a_restore_in_krabkas_layout() {
    assert_served(&[]);
}

#[test]
fn kafka_serves_a_restore_in_its_own_layout() {
    assert_served(&["--kafka-version=4.4.0", "-r4.0"]);
}

fn assert_served(flags: &[&str]) {
    let context = Context::new(Form::Native);
    let data = context.path("data");
    let mut settings = Settings::combined(1, context.dir());
    settings.log_directories(&[&data]);
    let listener = format!("--controller-listener={}", settings.controller_address());
    let fixed = ["tool", "--node-id=1", "-s", &listener, "--log-dir", &data];
    let outcome = run_from_args_with_records([&fixed, flags].concat(), records());
    assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");

    let node = Node::start(RELEASE, &settings).ready_with_retries();
    let address = settings.client_address();
    let config = json!({ "bootstrap.servers": address });
    let mut client = Client::start(RELEASE, context.dir());
    assert_eq!(
        client.succeed(&config, "describeFeatures", json!({})),
        json!({"kraft.version": 1, "metadata.version": 25, "transaction.version": 2})
    );
    let record = json!({"topic": "orders", "values": ["one"]});
    assert_eq!(client.succeed(&config, "produce", record), json!([0]));
    let describe = |entity: &[&str]| {
        let arguments = [&["--bootstrap-server", &address, "--describe"], entity].concat();
        tool::succeed(RELEASE, context.dir(), CONFIGS, &arguments)
    };
    let shown = describe(&["--topic=orders"]) + &describe(&["--user=alice", "--client-defaults"]);
    for setting in ["retention.ms=-1", "flush.ms=5", "producer_byte_rate=1024"] {
        assert!(shown.contains(setting), "{shown}");
    }
    node.stop();
    context.run(&["dump", "--verify", &data]).assert_code(0);
}

/// Returns records in the form and the order of `krabka-restore`.
fn records() -> Vec<MetadataRecord> {
    let level = |name: &str, level| {
        let name = name.to_owned();
        MetadataRecord::FeatureLevel(FeatureLevel { name, level })
    };
    let settings = [("retention.ms", "-1"), ("flush.ms", "5")];
    let entity = vec![
        QuotaEntity::new("user", Some("alice")),
        QuotaEntity::new("client-id", None),
    ];
    vec![
        level("metadata.version", 25),
        level("group.version", 0),
        MetadataRecord::FeaturesEpoch(7),
        MetadataRecord::Topic(Topic {
            name: "orders".to_owned(),
            topic_id: Uuid::from_bytes([1; 16]),
            partitions: 1,
            replication_factor: 1,
        }),
        MetadataRecord::Partition(Partition {
            topic: "orders".to_owned(),
            topic_id: Uuid::ZERO,
            partition: 0,
            leader: Some(1),
            leader_recovery_state: LeaderRecoveryState::Recovered,
            leader_epoch: 0,
            partition_epoch: 0,
            replicas: vec![1],
            isr: vec![1],
            adding_replicas: Vec::new(),
            removing_replicas: Vec::new(),
            directories: Vec::new(),
            eligible_leader_replicas: None,
            last_known_elr: None,
        }),
        MetadataRecord::TopicConfig(TopicConfig::new("orders", settings)),
        MetadataRecord::ClientQuota(ClientQuota::new(entity, "producer_byte_rate", Some(1024.0))),
    ]
}
