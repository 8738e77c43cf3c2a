//! Tests that `finish.sh` recognises its own restore, and that a failed step reports its cause and
//! does not skip the others.

use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::single_node::{NODE, OLD_END, SingleNode};
use crate::recovery::steps::{self, FINISHED};
use crate::segments::{self, LOG};
use crate::tools;

/// A `ConfigRecord` with a topic setting that Kafka 4.0 has removed.
const REMOVED_SETTING: &[u8] = b"\x01\x04\x00\x02\x07orders\x17message.format.version\x043.0\x00";

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_rejected_topic_is_named_and_the_other_steps_run() {
    let mut node = SingleNode::start(Release::V4_1_1, |_| ());
    let throttle = json!({"leader.replication.throttled.replicas": "*"});
    for topic in ["orders", "payments"] {
        node.fill(topic);
        node.configure("TOPIC", topic, &throttle);
    }
    node.commit("readers", "orders", OLD_END);
    node.cluster.stop(&[NODE]);
    let log = format!("{}/{LOG}", node.cluster.directory(NODE));
    segments::append(&log, &[REMOVED_SETTING]);
    node.restore("");

    let failed = node.finish("");
    failed
        .assert_output(1, "Cannot remove the replication throttle of topic orders")
        .assert_output(1, "message.format.version")
        .assert_output(1, "Removed the replication throttle of topic payments")
        .assert_output(1, "Reset group readers");
    assert!(!failed.stderr.contains("--bootstrap-server"), "{failed:#?}");
    tools::install_command_line_tools(&node.cluster.home);
    node.cluster.run(&format!(
        "kafka-configs.sh --bootstrap-server {} --alter --topic orders --delete-config message.format.version",
        node.cluster.client()["bootstrap.servers"]
    ));
    node.finish("")
        .assert_output(0, "Removed the replication throttle of topic orders");
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_kit_outlasts_elections_but_not_the_next_restore() {
    let mut node = SingleNode::start(Release::V3_9_1, |_| ());
    node.cluster.stop(&[NODE]);
    node.cluster
        .run(r"sed -i 's/^cluster.id=.*/cluster.id=my cluster\\r/' n1/d1/meta.properties");
    node.restore("");
    node.cluster.stop(&[NODE]);
    // The state of a controller that has been through millions of elections.
    node.cluster.run(&format!(
        r#"sed -i 's/"leaderEpoch":[0-9]*/"leaderEpoch":5000000/' n1/{LOG}/quorum-state
           grep 5000000 n1/{LOG}/quorum-state; cp -r aside/kit first"#
    ));
    node.cluster.start(&[NODE]);
    node.finish("").assert_output(0, FINISHED);

    node.restore("");
    steps::finish(&node.cluster, "--release-all");
    node.cluster.run("cp first/finish.facts aside/kit");
    node.finish("")
        .assert_output(2, "not run on the restored log");
}
