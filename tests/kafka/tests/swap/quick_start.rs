//! Runs Kafka's quick start with our `kafka-storage`, in a directory whose `libs` has the real
//! jars.

use std::os::unix::fs::symlink;

use krabka_format_kafka_tests::cluster::{Client, Node, ports};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

use crate::stock_config;

fn quick_start(release: Release, config: &str, version: &str) {
    let home = KafkaHome::without_jars();
    let path = |name: &str| home.path().join(name).to_str().unwrap().to_owned();
    symlink(release.jars(), path("libs")).unwrap();
    let ports = [ports::free(), ports::free()];
    // The tests listen only on this machine.
    let properties = stock_config("server", ports, &path("kraft-combined-logs"));
    home.write(config, properties.replace("//:", "//localhost:"));
    home.bash(&format!(
        r#"KAFKA_CLUSTER_ID="$(bin/kafka-storage.sh random-uuid)"
        bin/kafka-storage.sh format --standalone -t $KAFKA_CLUSTER_ID -c {config}"#
    ))
    .assert_output(0, &format!("with metadata.version {version}."));
    let _node = Node::start_with(release, &[path(config)], &home.path().join("log")).ready();
    let mut client = Client::start(Release::V4_4_0, home.path());
    let server = json!({"bootstrap.servers": format!("localhost:{}", ports[0])});
    let topic = "quickstart-events";
    client.succeed(
        &server,
        "createTopic",
        json!({"topic": topic, "partitions": 1}),
    );
    client.succeed(
        &server,
        "produce",
        json!({"topic": topic, "values": ["one"]}),
    );
    let read = client.succeed(&server, "consume", json!({"topic": topic, "count": 1}));
    assert_eq!(read, json!(["one"]));
}

#[test]
fn runs_on_3_9_1() {
    quick_start(
        Release::V3_9_1,
        "config/kraft/reconfig-server.properties",
        "3.9-IV0",
    );
}

#[test]
fn runs_on_4_4_0() {
    quick_start(Release::V4_4_0, "config/server.properties", "4.4-IV2");
}
