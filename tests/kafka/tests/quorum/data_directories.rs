//! Tests log directories that are added to a node with `--ignore-formatted`, and a log directory
//! that lost its `meta.properties`.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

const RELEASE: Release = Release::V4_4_0;

#[test]
fn directories_that_are_added_later_are_used_after_a_restart() {
    let context = Context::new(Form::Native);
    let [first, second, third] = ["first", "second", "third"].map(|name| context.path(name));
    let mut settings = Settings::combined(1, context.dir());
    let address = format!("--controller-listener={}", settings.controller_address());
    let mut client = Client::start(RELEASE, context.dir());
    let config = json!({"bootstrap.servers": settings.client_address()});

    let log_directory = format!("--log-dir={first}");
    let arguments = ["--node-id=1", "--standalone", &address, &log_directory];
    context.run(&arguments).assert_code(0);
    settings.log_directories(&[&first]);
    let node = Node::start(RELEASE, &settings).ready_with_retries();
    let topic = json!({"topic": "before", "partitions": 1});
    client.succeed(&config, "createTopic", topic);
    let records = json!({"topic": "before", "values": ["kept"]});
    client.succeed(&config, "produce", records);
    node.stop();

    let log_directories = format!("--log-dir={first},{second},{third}");
    let arguments = [
        "--node-id=1",
        "--no-initial-controllers",
        &log_directories,
        "--ignore-formatted",
        // A format for krabka reads no registration, so it needs consent.
        "--replaced-nodes=1",
    ];
    context.run(&arguments).assert_code(0);
    settings.log_directories(&[&first, &second, &third]);
    let node = Node::start(RELEASE, &settings).ready_with_retries();
    let topic = json!({"topic": "after", "partitions": 4});
    client.succeed(&config, "createTopic", topic);
    let records = json!({"topic": "after", "values": ["one", "two"]});
    client.succeed(&config, "produce", records);

    // Kafka creates a partition in the log directory with the fewest partitions.
    let used = client.succeed(&config, "describeLogDirs", json!({"broker": 1}));
    let used: BTreeMap<String, Vec<String>> = serde_json::from_value(used).unwrap();
    let directories: BTreeSet<&String> = used.keys().collect();
    assert_eq!(directories, [&first, &second, &third].into());
    for added in [&second, &third] {
        assert!(!used[added].is_empty(), "{added} is not used: {used:?}");
    }
    let kept = json!({"topic": "before", "count": 1});
    assert_eq!(client.succeed(&config, "consume", kept), json!(["kept"]));
    node.stop();

    // The broker registered with the directory ids that the formatter wrote.
    let registered = registered_directories(&context);
    let written = ["first", "second", "third"].map(|name| {
        let properties = context.meta_properties(name);
        properties["directory.id"].clone()
    });
    assert_eq!(registered, written.into());
}

/// Checks with a real node that two messages of krabka-format are right. The first message refuses
/// a log directory without `meta.properties`, and says how to restore the file. The second message
/// is a note: a node does not start if another log directory is inside one of its log directories.
#[test]
fn a_lost_meta_properties_is_restored_and_a_nested_directory_prevents_a_start() {
    let context = Context::new(Form::Native);
    let [first, second] = ["first", "second"].map(|name| context.path(name));
    let mut settings = Settings::combined(1, context.dir());
    settings.log_directories(&[&first, &second]);
    let address = format!("--controller-listener={}", settings.controller_address());
    let log_directories = format!("--log-dir={first},{second}");
    let arguments = ["--node-id=1", "--standalone", &address, &log_directories];
    context.run(&arguments).assert_code(0);
    let node = Node::start(RELEASE, &settings).ready_with_retries();
    let mut client = Client::start(RELEASE, context.dir());
    let config = json!({"bootstrap.servers": settings.client_address()});
    let topic = json!({"topic": "orders", "partitions": 4});
    client.succeed(&config, "createTopic", topic);
    let values = ["a", "b", "c", "d", "e", "f", "g", "h"];
    let records = json!({"topic": "orders", "values": values});
    client.succeed(&config, "produce", records);
    node.stop();

    #[expect(clippy::disallowed_methods, reason = "the test removes the file")]
    std::fs::remove_file(context.dir().join("second/meta.properties")).expect("it was written");
    context
        .run(&[&arguments[..], &["--ignore-formatted"]].concat())
        .assert_code(3)
        .assert_stderr_contains(" with 2 partitions of orders. ")
        .assert_stderr_contains(" shows that id in the broker's registration ");
    let mut copied = context.meta_properties("first");
    let mut ids = dumped_directory_ids(&context, "first");
    ids.remove(&copied["directory.id"]);
    copied.extend(ids.into_iter().map(|id| ("directory.id".to_owned(), id)));
    let lines = copied.iter().map(|(key, value)| format!("{key}={value}\n"));
    context.write("second/meta.properties", lines.collect::<String>());
    let node = Node::start(RELEASE, &settings).ready_with_retries();
    let request = json!({"topic": "orders", "count": values.len()});
    let read = client.succeed(&config, "consume", request);
    let read: BTreeSet<String> = serde_json::from_value(read).unwrap();
    assert_eq!(read, values.map(str::to_owned).into());
    node.stop();

    let nested = format!("--log-dir={second}/new");
    context
        .run(&["--node-id=2", &nested])
        .assert_code(0)
        .assert_stderr_contains(&format!("is inside {second}, a log directory of node 1."));
    let log = Node::start(RELEASE, &settings).failed();
    assert!(log.contains("'new' is not in the form of topic-partition"));
}

/// Returns the directory ids in the broker's last registration, as
/// `krabka-format dump` prints them.
fn dumped_directory_ids(context: &Context, log_directory: &str) -> BTreeSet<String> {
    let arguments = ["dump", "--json", "--type=REGISTER_BROKER_RECORD"];
    let path = context.path(log_directory);
    let run = context.run(&[&arguments[..], &[&path]].concat());
    let last = run
        .stdout
        .lines()
        .last()
        .expect("the broker has registered");
    let registration: serde_json::Value = serde_json::from_str(last).expect("it is JSON");
    serde_json::from_value(registration["data"]["logDirs"].clone()).unwrap()
}

/// Returns the directory ids in the broker's last registration, as `kafka-dump-log` prints them.
fn registered_directories(context: &Context) -> BTreeSet<String> {
    let log = context.path("first/__cluster_metadata-0/00000000000000000000.log");
    let records = krabka_format_kafka_tests::cluster::dump::records(RELEASE, context.dir(), &log);
    let registration = records
        .into_iter()
        .rfind(|record| record["type"] == "REGISTER_BROKER_RECORD")
        .expect("the broker has registered");
    serde_json::from_value(registration["data"]["logDirs"].clone()).unwrap()
}
