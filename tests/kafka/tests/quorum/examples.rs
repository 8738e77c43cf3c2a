//! Real nodes start on every example for Apache Kafka in the README and the help.

use std::process::Command;

use krabka_format_formatter::memory::MemoryFilesystem;
use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::suite::Context;
use serde_json::json;

#[path = "../../../tests/cli/rust_examples.rs"]
mod rust_examples;

#[expect(dead_code, reason = "the example's `main` has a fixed port")]
mod in_memory_example {
    include!("../../../../core/format/doc/example.rs");

    pub(super) fn run(disk: &MemoryFilesystem, port: u16) {
        format_node(disk, port).unwrap();
    }
}

const README: &str = include_str!("../../../../README.md");
const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
const DIRECTORY_ID: &str = "MvDxzVmcRsaTz33bUuRU6A";

/// Returns the arguments of each format for Apache Kafka in a text.
fn examples(text: &str) -> Vec<String> {
    let text = text.replace("\\\n", " ");
    let commands = text.lines().filter(|line| {
        line.contains("--kafka-version 4") || line.contains("krabka-format kafka-storage format -t")
    });
    let arguments = |line: &str| {
        let mut programs = [".wasm ", "krabka-format "].into_iter();
        let (_, rest) = programs.find_map(|end| line.split_once(end)).expect(line);
        rest.to_owned()
    };
    commands.map(arguments).collect()
}

fn all_examples() -> Vec<String> {
    let context = Context::new(Form::Native);
    let help = |arguments: &[&str]| context.run(arguments).stdout;
    // The later sections of the README show mistakes.
    let (readme, _) = README.split_once("## In CI").unwrap();
    let drop_in_help = help(&["kafka-storage", "format", "--help"]);
    let found = [readme, &help(&["--help"]), &help(&["-h"]), &drop_in_help].map(examples);
    assert_eq!(found.each_ref().map(Vec::len), [3, 3, 1, 1], "{found:?}");
    found.concat()
}

fn joins(example: &str) -> bool {
    example.contains("--no-initial-controllers")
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
        .log_directories(&[&context.path("node")]);
    settings
}

/// Runs an example with the paths and the address of a node, through a shell.
fn format(example: &str, settings: &Settings) {
    let controller = &settings.properties()["controller.quorum.bootstrap.servers"];
    let arguments = example
        .replace("localhost:9093", controller)
        .replace("host1:9093", controller)
        .replace("target/node-1", "$LOG_DIR")
        .replace("volume/node", "$LOG_DIR")
        .replace("/data/node", "$LOG_DIR")
        .replace("-c server.properties", "-c $CONFIG")
        .replace("-t ID -c FILE", "-t $CLUSTER_ID -c $CONFIG");
    let output = Command::new("/bin/sh")
        .args(["-euc", &format!("krabka-format {arguments}")])
        .env("PATH", binary().parent().unwrap())
        .env("CLUSTER_ID", CLUSTER_ID)
        .env("VOTERS", format!("1@{controller}:{DIRECTORY_ID}"))
        .env("LOG_DIR", &settings.properties()["log.dirs"])
        .env("CONFIG", settings.write())
        .output()
        .unwrap();
    assert!(
        output.status.success() && output.stderr.is_empty(),
        "{example}\n{output:?}"
    );
}

fn assert_serves(client: &mut Client, settings: &Settings) {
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
}

fn assert_bootstraps(example: &str, release: Release) {
    let context = Context::new(Form::Native);
    let settings = stock_settings(&context);
    format(example, &settings);
    let _node = Node::start(release, &settings).ready_with_retries();
    assert_serves(&mut Client::start(release, context.dir()), &settings);
}

#[test]
fn each_example_for_an_initial_controller_bootstraps_a_cluster() {
    for example in all_examples().iter().filter(|example| !joins(example)) {
        assert_bootstraps(example, Release::V4_3_1);
    }
}

#[test]
fn each_rust_example_bootstraps_a_cluster() {
    let examples: [fn(&Context, &Settings, u16); 3] = [
        |context, _, port| rust_examples::with_settings(&context.path("node"), port).unwrap(),
        |_, settings, _| rust_examples::with_configuration(settings.write().to_str().unwrap()),
        |context, _, port| {
            let disk = MemoryFilesystem::new();
            in_memory_example::run(&disk, port);
            for file in disk.files() {
                context.write(&file.path.replacen("/data", "node", 1), file.bytes.unwrap());
            }
        },
    ];
    for example in examples {
        let context = Context::new(Form::Native);
        let settings = stock_settings(&context);
        let address = settings.controller_address();
        let (_, port) = address.rsplit_once(':').unwrap();
        example(&context, &settings, port.parse().unwrap());
        let _node = Node::start(Release::V4_3_1, &settings).ready_with_retries();
        assert_serves(
            &mut Client::start(Release::V4_3_1, context.dir()),
            &settings,
        );
    }
}

#[test]
fn the_example_of_make_run_also_suits_a_later_kafka() {
    let (_, section) = README.split_once("## Run and test").unwrap();
    assert_bootstraps(&examples(section)[0], Release::V4_4_0);
}

#[test]
fn each_example_for_a_broker_joins_a_cluster() {
    let release = Release::V4_3_1;
    let examples = all_examples();
    let initial = examples
        .iter()
        .find(|example| example.contains("$VOTERS"))
        .unwrap();
    for example in examples.iter().filter(|example| joins(example)) {
        let context = Context::new(Form::Native);
        let mut controller = Settings::controller(1, context.dir());
        controller.log_directories(&[&context.path("controller")]);
        let mut broker = Settings::broker(4, context.dir());
        broker
            .log_directories(&[&context.path("broker")])
            .bootstrap(&[controller.controller_address()]);
        format(initial, &controller);
        format(example, &broker);
        let _controller = Node::start(release, &controller);
        let _broker = Node::start(release, &broker).ready_with_retries();
        assert_serves(&mut Client::start(release, context.dir()), &broker);
    }
}

#[test]
fn doctor_predicts_the_failure_of_a_controller_without_a_quorum_flag() {
    let release = Release::V4_3_1;
    let context = Context::new(Form::Native);
    let doctor = |settings: &Settings| {
        context.run(&["doctor", "--json", "-c", settings.write().to_str().unwrap()])
    };
    let without_flag = "--kafka-version 4.3.1 --node-id 1 --log-dir /data/node";
    let mut settings = stock_settings(&context);
    // By default, the node waits a minute for a leader.
    settings.set("initial.broker.registration.timeout.ms", "20000");
    format(without_flag, &settings);
    doctor(&settings)
        .assert_code(3)
        .assert_stdout_contains("no-first-voter");
    let log = Node::start(release, &settings).failed();
    assert!(
        log.contains("unable to register with the controller quorum"),
        "{log}"
    );
    doctor(&settings)
        .assert_code(3)
        .assert_stdout_contains("no-first-voter");

    let rerun =
        "--kafka-version 4.3.1 --node-id 1 --log-dir node -g -s --controller-listener c:9093";
    context
        .run(&rerun.split(' ').collect::<Vec<_>>())
        .assert_code(0)
        .assert_stderr_contains("was formatted with no voters");

    // One remedy is to name the controllers of an existing cluster.
    let mut leader = Settings::controller(2, context.dir());
    leader.log_directories(&[&context.path("leader")]);
    let cluster_id = &context.meta_properties("node")["cluster.id"];
    let flags = format!("kafka-storage format --kafka-version 4.3.1 -s -t={cluster_id} -c $CONFIG");
    format(&flags, &leader);
    settings
        .unset("initial.broker.registration.timeout.ms")
        .bootstrap(&[leader.controller_address()]);
    doctor(&settings).assert_code(0);
    let _leader = Node::start(release, &leader);
    let _node = Node::start(release, &settings).ready_with_retries();
}
