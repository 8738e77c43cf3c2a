//! Suspended settings stay valid for Kafka, and come back even after a second restore.

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use super::single_node::{NEW, OLD_END, SingleNode, assert_stopped, extra_jars};
use crate::cluster::Cluster;
use crate::recovery::steps::{CLIENTS_MAY_RUN, FINISHED};

const UNCLEAN: &str = "unclean.leader.election.enable";
const HOUR: &str = "3600000";
const DAY: &str = "86400000";

fn configure_broker(cluster: &mut Cluster) {
    cluster.set_all(UNCLEAN, "true");
    cluster.set_all("log.retention.ms", "-1");
    cluster.set_all("remote.log.storage.system.enable", "true");
    for (plugin, class) in [
        ("storage", "NoOpRemoteStorageManager"),
        ("metadata", "NoOpRemoteLogMetadataManager"),
    ] {
        let key = format!("remote.log.{plugin}.manager.class");
        cluster.set_all(
            &format!("{key}.name"),
            &format!("org.apache.kafka.server.log.remote.storage.{class}"),
        );
        cluster.set_all(&format!("{key}.path"), &extra_jars());
    }
}

/// Kafka compares the two compaction lags, and each local limit with its total limit.
fn topics() -> Value {
    json!({
        "orders": {"retention.ms": DAY, UNCLEAN: "true"},
        "compacted": {"cleanup.policy": "compact", "min.compaction.lag.ms": HOUR, "max.compaction.lag.ms": DAY},
        "corrected": {"cleanup.policy": "compact", "max.compaction.lag.ms": HOUR},
        "tiered": {"remote.storage.enable": "true", "local.retention.ms": HOUR, "retention.ms": DAY},
        "tiered-any-age": {"remote.storage.enable": "true", "local.retention.ms": "-1"},
        "tiered-any-size": {"remote.storage.enable": "true", "local.retention.bytes": "-1"},
    })
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn settings_can_be_corrected_and_released_after_two_restores() {
    let mut topics = topics();
    let mut node = SingleNode::start(Release::V4_4_0, configure_broker);
    node.fill("orders");
    node.commit("readers", "orders", OLD_END);
    for (topic, settings) in topics.as_object().unwrap() {
        node.create(topic);
        node.configure("TOPIC", topic, settings);
    }
    node.restore("--from-backups");
    node.restore("--from-backups");

    assert_stopped(&node.finish(""), 3, "--accept-lost-offsets");
    node.finish("--accept-lost-offsets")
        .assert_output(3, CLIENTS_MAY_RUN)
        .assert_output(3, "--release-all");
    node.write("orders", NEW);
    node.assert_group_gets("readers", "orders", NEW);
    assert_eq!(
        node.overrides("TOPIC", "orders")["retention.ms"],
        "4000000000086400000"
    );
    for (topic, settings) in topics.as_object_mut().unwrap() {
        // Kafka validates all settings of a topic when one changes.
        node.configure("TOPIC", topic, &json!({"segment.ms": DAY}));
        settings["segment.ms"] = DAY.into();
        settings["min.insync.replicas"] = "1".into();
    }
    // As the script advises: Kafka refuses a maximum lag below the suspended minimum.
    node.configure(
        "TOPIC",
        "corrected",
        &json!({"min.compaction.lag.ms": "0", "max.compaction.lag.ms": DAY}),
    );
    topics["corrected"]["min.compaction.lag.ms"] = "0".into();
    topics["corrected"]["max.compaction.lag.ms"] = DAY.into();

    node.finish("--release orders")
        .assert_output(3, "--release-all");
    node.finish_from_a_copy("--release-all --accept-lost-offsets")
        .assert_output(0, FINISHED);
    for (topic, settings) in topics.as_object().unwrap() {
        until(&format!("{topic} to have {settings}"), || {
            (node.overrides("TOPIC", topic) == *settings).then_some(())
        });
    }
    let inherited = json!({"topic": "compacted", "key": UNCLEAN});
    assert_eq!(
        node.ledger.call(&node.cluster, "setting", &inherited),
        "true"
    );
}
