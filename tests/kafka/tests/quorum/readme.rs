//! The README's example for Apache Kafka.

use std::process::Command;

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::suite::Context;
use serde_json::json;

const README: &str = include_str!("../../../../README.md");

/// Returns the first command that formats for Kafka.
fn example() -> String {
    let mut code = README.lines().filter_map(|line| line.strip_prefix("    "));
    let command = code.find(|line| line.starts_with("krabka-format --kafka-layout "));
    command.unwrap().into()
}

#[test]
fn a_node_starts_from_the_example_with_its_release() {
    for release in Release::ALL {
        let context = Context::new(Form::Native);
        let mut settings = Settings::combined(1, context.dir());
        settings.log_directories(&[&context.path("node-1")]);
        // Tests run side by side, so each node needs a port of its own.
        let script = example().replace("localhost:9093", &settings.controller_address());
        let programs = binary().parent().unwrap().display().to_string();
        let output = Command::new("/bin/sh")
            .args(["-euc", &script])
            .env("PATH", programs)
            .current_dir(context.dir())
            .output()
            .unwrap();
        assert!(output.status.success(), "{script}\n{output:?}");

        let node = Node::start(release, &settings).served();
        let mut client = Client::start(release, context.dir());
        let config = json!({"bootstrap.servers": settings.client_address()});
        // These are levels of 4.1. Kafka's defaults are a later version, and no other feature.
        let features = client.succeed(&config, "describeFeatures", json!({}));
        assert_eq!(features["metadata.version"], 27, "{features}");
        assert_eq!(features["group.version"], 1, "{features}");
        client.succeed(
            &config,
            "createTopic",
            json!({"topic": "t", "partitions": 1}),
        );
        client.succeed(&config, "produce", json!({"topic": "t", "values": ["one"]}));
        let read = client.succeed(&config, "consume", json!({"topic": "t", "count": 1}));
        assert_eq!(read, json!(["one"]));
        node.stop();
    }
}
