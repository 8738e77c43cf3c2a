//! The README's example for Apache Kafka.

use std::process::Command;

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::suite::Context;
use serde_json::json;

const README: &str = include_str!("../../../../README.md");

/// Returns the first command, with the program in place of `make run`.
fn example() -> String {
    let command = README.lines().find_map(|line| line.strip_prefix("    "));
    let arguments = command.unwrap().strip_prefix("make run ARGS=").unwrap();
    format!("krabka-format {}", arguments.trim_matches('\''))
}

/// Returns the roles, the id, the quorum and the listeners of `config/server.properties` in Kafka 4.
/// Tests run side by side, so each node has ports of its own.
fn stock_settings(context: &Context) -> Settings {
    let mut settings = Settings::combined(1, context.dir());
    let [client, controller] = [settings.client_address(), settings.controller_address()]
        .map(|address| address.replace("127.0.0.1", "localhost"));
    let advertised = format!("PLAINTEXT://{client},CONTROLLER://{controller}");
    settings
        .set("advertised.listeners", &advertised)
        .set("inter.broker.listener.name", "PLAINTEXT")
        .bootstrap(&[controller])
        .log_directories(&[&context.path("target/node-1")]);
    settings
}

#[test]
fn a_node_starts_from_the_example_with_its_release() {
    for release in Release::ALL {
        let context = Context::new(Form::Native);
        let settings = stock_settings(&context);
        let controller = &settings.properties()["controller.quorum.bootstrap.servers"];
        let script = example().replace("localhost:9093", controller);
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
        // These are levels of 4.3. Without our files, Kafka has no feature but metadata.version.
        let features = client.succeed(&config, "describeFeatures", json!({}));
        assert_eq!(features["metadata.version"], 30, "{features}");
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
