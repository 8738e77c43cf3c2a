//! Starts a real node on the directories that each form of the program has written.

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::login;

#[test]
fn kafka_starts_after_the_native_form() {
    assert_serves(Form::Native);
}

#[test]
fn kafka_starts_after_the_sandboxed_form() {
    assert_serves(Form::Sandboxed);
}

#[test]
fn kafka_starts_after_the_module_in_node_js() {
    assert_serves(Form::Node);
}

#[test]
fn kafka_starts_after_the_module_in_wasmtime() {
    assert_serves(Form::Wasmtime);
}

/// The login shows that the node has read the seeded records, and the leader that it has read the
/// voters.
fn assert_serves(form: Form) {
    let context = Context::new(form);
    let mut settings = Settings::combined(1, context.dir());
    login::require(&mut settings);
    let directories = ["first", "second"].map(|name| context.path(name));
    settings.set("log.dirs", &directories.join(","));
    context
        .run(&[
            "--kafka-version=4.3.1",
            "--node-id=1",
            "--standalone",
            &format!("--log-dir={}", directories.join(",")),
            &format!("--controller-listener={}", settings.controller_address()),
            "--add-scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
        ])
        .assert_code(0);
    let node = Node::start(Release::V4_3_1, &settings).ready_with_retries();
    let mut client = Client::start(Release::V4_4_0, context.dir());
    let admin = login::client(&settings, "SCRAM-SHA-512", "admin", "admin-secret");
    login::create_topic(&mut client, &admin, "orders", 2);
    client.succeed(
        &admin,
        "produce",
        json!({"topic": "orders", "values": ["one"]}),
    );
    node.stop();
}
