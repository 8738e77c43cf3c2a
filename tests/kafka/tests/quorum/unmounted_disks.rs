//! Tests that a format with no safety flag refuses a real node whose disk is not mounted, and that
//! the cluster serves every acknowledged record after the remount (INV-17).

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

const CLUSTER_ID: &str = "Zk3u0v9cQ1a7bT5mW2xYqA";

/// Kafka puts the two topics into different log directories.
const TOPICS: [&str; 2] = ["orders", "payments"];

fn log_directories(home: &KafkaHome, node_id: u32) -> String {
    let disks =
        ["first", "second"].map(|disk| format!("{}/{disk}{node_id}/data", home.path().display()));
    disks.join(",")
}

fn drop_in(node_id: u32, quorum_flag: &str) -> String {
    format!("kafka-storage format -g -t {CLUSTER_ID} -c node-{node_id}.properties {quorum_flag}")
}

/// Node 1 is the only voter. It stops last, so it is also the only replica in sync.
fn assert_unmounted_disks_are_refused(release: Release) {
    let home = KafkaHome::with_version(release.version());
    let mut voter = Settings::combined(1, home.path());
    let mut broker = Settings::broker(2, home.path());
    broker.bootstrap(&[voter.controller_address()]);
    for (settings, quorum_flag) in [(&mut voter, "-s"), (&mut broker, "-N")] {
        let id = settings.id();
        settings
            .set("log.dirs", &log_directories(&home, id))
            .write();
        home.bash(&drop_in(id, quorum_flag)).assert_output(0, "");
    }
    let start = |settings| Node::start(release, settings).ready_with_retries();
    let mut client = Client::start(release, home.path());
    let config = json!({"bootstrap.servers": voter.client_address()});
    let ledger =
        |topic| -> Vec<String> { (0..100).map(|number| format!("{topic}-{number}")).collect() };

    let nodes = [start(&voter), start(&broker)];
    for topic in TOPICS {
        let replicas = json!({"topic": topic, "assignment": [[1, 2]]});
        client.succeed(&config, "createTopic", replicas);
        let records = json!({"topic": topic, "values": ledger(topic)});
        client.succeed(&config, "produce", records);
    }
    nodes.into_iter().rev().for_each(Node::stop);

    let with_flags = format!(
        "krabka-format --kafka-version {release} -g -t {CLUSTER_ID} --node-id 1 --log-dir {} \
         -s --controller-listener {}",
        log_directories(&home, 1),
        voter.controller_address()
    );
    let commands = [(drop_in(1, "-s"), 1), (with_flags, 3)];
    for disk in ["second1", "first1"] {
        let unmount = format!("mv {disk} unmounted && mkdir {disk}");
        home.bash(&unmount).assert_output(0, "");
        for (command, exit) in &commands {
            home.bash(command).assert_output(*exit, "refused as unsafe");
        }
        // `rmdir` fails if a format has written to the mount point.
        let remount = format!("rmdir {disk} && mv unmounted {disk}");
        home.bash(&remount).assert_output(0, "");
    }
    for (command, _) in &commands {
        home.bash(command).assert_output(0, "already formatted");
    }

    let _nodes = [start(&voter), start(&broker)];
    for topic in TOPICS {
        let served = client.succeed(&config, "consume", json!({"topic": topic, "count": 100}));
        assert_eq!(served, json!(ledger(topic)));
    }
}

#[test]
fn kafka_4_3_1_serves_all_records_after_a_refusal_and_a_remount() {
    assert_unmounted_disks_are_refused(Release::V4_3_1);
}

#[test]
fn kafka_3_9_1_serves_all_records_after_a_refusal_and_a_remount() {
    assert_unmounted_disks_are_refused(Release::V3_9_1);
}
