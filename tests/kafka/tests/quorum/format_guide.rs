//! Real nodes run with the files and commands of `docs/guide/format.md`.
#![allow(
    clippy::disallowed_methods,
    reason = "the test reads the configuration that Kafka gets"
)]

use std::fs;

use krabka_format_kafka_tests::cluster::{Client, Node, ports, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::guide::{self, WORKSTATION};
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

const RELEASE: Release = Release::V4_3_1;

pub(super) fn free_address() -> String {
    format!("127.0.0.1:{}", ports::free())
}

/// Returns the guide with every listener on a free local port.
fn local_guide(client_address: &str) -> String {
    let mut page = guide::read("format");
    for address in ["localhost:9092", "b4:9092"] {
        page = page.replace(address, client_address);
    }
    for address in ["localhost:9093", "c1:9093", "c2:9093", "c3:9093", "b4:9094"] {
        page = page.replace(address, &free_address());
    }
    // The controllers' format notes that other machines cannot reach these addresses.
    page.replace(
        "--add-scram-file users.scram\n",
        "--add-scram-file users.scram\n    Note: …127.0.0.1…\n",
    )
}

fn start(context: &Context, host: &str, log: &str) -> Node {
    let config = fs::read_to_string(context.path(&format!("{host}/server.properties"))).unwrap();
    let root = context.path(host);
    let file = format!("{host}/absolute.properties");
    context.write(
        &file,
        config.replace("var/lib/", &format!("{root}/var/lib/")),
    );
    Node::start_with(
        RELEASE,
        &[context.path(&file)],
        &context.dir().join(host).join(log),
    )
}

/// Runs the guide's `kafka-metadata-quorum.sh` command for an action.
fn quorum_tool(context: &Context, page: &str, action: &str) -> String {
    let mut commands = page
        .lines()
        .filter_map(|line| line.strip_prefix("kafka-metadata-quorum.sh "));
    let command = commands
        .find(|line| line.contains(action))
        .expect(action)
        .replace(
            "admin.properties",
            &context.path(&format!("{WORKSTATION}/admin.properties")),
        )
        .replace("server.properties", &context.path("c3/absolute.properties"));
    let arguments: Vec<&str> = command.split(' ').collect();
    tool::succeed(RELEASE, context.dir(), tool::METADATA_QUORUM, &arguments)
}

/// Gives the stopped controller 3 a new disk, and makes it a voter again.
fn replace_controller(context: &Context, page: &str, client: &mut Client, config: &Value) {
    let directory_id = || context.meta_properties("c3/var/lib/kafka/data")["directory.id"].clone();
    let page = page.replace("OLD_ID", &directory_id());
    fs::remove_dir_all(context.path("c3/var")).unwrap();
    let format = page
        .split("\n### ")
        .find(|part| part.starts_with("Format the broker"))
        .unwrap();
    guide::run_guide(context, &format.replace("b4$", "c3$"), "");
    let _controller = start(context, "c3", "second.log").ready();
    until("the new observer", || {
        let quorum = client.call(config, "describeQuorum", json!({})).ok()?;
        quorum["observers"].get("3").cloned()
    });
    quorum_tool(context, &page, "remove-controller");
    quorum_tool(context, &page, "add-controller");
    let quorum = client.succeed(config, "describeQuorum", json!({}));
    assert_eq!(quorum["voters"]["3"], directory_id());
}

fn produce(client: &mut Client, config: &Value, topic: &str) {
    client.succeed(
        config,
        "createTopic",
        json!({"topic": topic, "partitions": 1}),
    );
    client.succeed(
        config,
        "produce",
        json!({"topic": topic, "values": [topic]}),
    );
}

fn assert_consumes(client: &mut Client, config: &Value, topic: &str) {
    let records = client.succeed(config, "consume", json!({"topic": topic, "count": 1}));
    assert_eq!(records, json!([topic]));
}

#[test]
fn the_single_node_serves_records() {
    let context = Context::new(Form::Native);
    let address = free_address();
    guide::run_guide(
        &context,
        guide::section(&local_guide(&address), "A single node"),
        "",
    );
    let _node = start(&context, WORKSTATION, "first.log").ready();
    let mut client = Client::start(RELEASE, context.dir());
    let config = json!({"bootstrap.servers": address});
    produce(&mut client, &config, "first");
    assert_consumes(&mut client, &config, "first");
}

#[test]
fn the_cluster_admits_its_user_and_takes_new_disks() {
    let context = Context::new(Form::Native);
    let address = free_address();
    let page = local_guide(&address);
    guide::run_guide(
        &context,
        guide::section(&page, "Three controllers and a broker"),
        "",
    );
    let [_first, _second, third] = ["c1", "c2", "c3"]
        .map(|host| start(&context, host, "first.log"))
        .map(Node::ready);
    let broker = start(&context, "b4", "first.log").ready();

    let login = context.path(&format!("{WORKSTATION}/admin.properties"));
    let quorum = quorum_tool(&context, &page, "describe");
    let counts = ["Leader", "Follower", "Observer"].map(|role| quorum.matches(role).count());
    assert_eq!(counts, [1, 2, 1], "{quorum}");

    let mut config = json!({"bootstrap.servers": address});
    for line in fs::read_to_string(&login).unwrap().lines() {
        let (key, value) = line.split_once('=').unwrap();
        config[key] = value.into();
    }
    let mut client = Client::start(RELEASE, context.dir());
    produce(&mut client, &config, "before");

    broker.stop();
    guide::run_guide(&context, guide::section(&page, "Add a disk"), "");
    let _broker = start(&context, "b4", "second.log").ready();
    produce(&mut client, &config, "after");
    assert!(
        context
            .dir()
            .join("b4/var/lib/kafka/disk2/data/after-0")
            .is_dir()
    );

    third.stop();
    replace_controller(&context, &page, &mut client, &config);
    assert_consumes(&mut client, &config, "before");
    assert_consumes(&mut client, &config, "after");
}
