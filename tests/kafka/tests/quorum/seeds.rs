//! Tests that a real node enforces the credentials and ACLs of `--add-scram` and `--add-acl`.

use krabka_format_kafka_tests::cluster::{Client, Node, Settings, tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

use super::login;

/// A password that Kafka's own grammar cannot express.
const PASSWORD: &str = r#"a, b] "c" = d"#;

#[test]
fn kafka_4_4_0_enforces_what_a_format_without_a_version_has_seeded() {
    assert_seed_is_enforced(Release::V4_4_0);
}

/// This release reads the records only from `bootstrap.checkpoint`.
#[test]
fn kafka_4_3_1_enforces_what_a_format_without_a_version_has_seeded() {
    assert_seed_is_enforced(Release::V4_3_1);
}

/// The node requires a login from everybody. Without a seeded credential, nobody could log in to
/// create the first credential, and the broker itself could not log in.
fn assert_seed_is_enforced(release: Release) {
    let context = Context::new(Form::Native);
    let settings = secure_settings(&context);
    format(&context, &settings);
    let node = Node::start(release, &settings).ready_with_retries();

    let mut client = Client::start(release, context.dir());
    let admin = login::client(&settings, "SCRAM-SHA-512", "admin", "admin-secret");
    for topic in ["orders", "ledger"] {
        login::create_topic(&mut client, &admin, topic, 1);
    }

    // Alice may write to `orders`, but not to `ledger`.
    let alice = login::client(&settings, "SCRAM-SHA-256", "alice", PASSWORD);
    let mut write = |config: &Value, topic: &str| {
        let records = json!({"topic": topic, "values": ["one"]});
        client
            .call(config, "produce", records)
            .map_err(|error| error.error)
    };
    assert_eq!(write(&alice, "orders"), Ok(json!([0])));
    let expected = Err("TopicAuthorizationException".to_owned());
    assert_eq!(write(&alice, "ledger"), expected);

    // A wrong password and a wrong mechanism are refused.
    let expected = Err("SaslAuthenticationException".to_owned());
    let wrong = login::client(&settings, "SCRAM-SHA-256", "alice", "wrong");
    assert_eq!(write(&wrong, "orders"), expected);
    let other = login::client(&settings, "SCRAM-SHA-512", "alice", PASSWORD);
    assert_eq!(write(&other, "orders"), expected);

    // An entry that denies an operation takes precedence over an entry that allows it.
    let read = json!({"topic": "orders", "count": 1});
    let read = client
        .call(&alice, "consume", read)
        .map_err(|error| error.error);
    assert_eq!(read, Err("TopicAuthorizationException".to_owned()));

    // The administrator can list both the credentials and the entries.
    let users = client.succeed(&admin, "describeScram", json!({}));
    let mut users: Vec<String> = serde_json::from_value(users).unwrap();
    users.sort();
    assert_eq!(users, ["admin", "alice"]);
    assert_listed(release, &context, &settings, &admin);
    node.stop();
}

/// Returns the settings of a node whose clients have to log in with SCRAM, as the node itself does.
fn secure_settings(context: &Context) -> Settings {
    let mut settings = Settings::combined(1, context.dir());
    login::require(&mut settings);
    settings.log_directories(&[&context.path("data")]);
    settings
}

fn format(context: &Context, settings: &Settings) {
    let escaped = PASSWORD.replace('"', "\\\"");
    let alice = format!("SCRAM-SHA-256=[name=alice,password=\"{escaped}\",iterations=8192]\n");
    context.write("credentials", alice);
    let entry = |operation: &str, permission: &str, resource: &str| {
        format!(
            "--add-acl=principal=User:alice,host=*,operation={operation},\
             permission={permission},resource={resource}"
        )
    };
    context
        .invocation(&[
            "--node-id=1",
            "--standalone",
            &format!("--log-dir={}", context.path("data")),
            &format!("--controller-listener={}", settings.controller_address()),
            "--add-scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
            &format!("--add-scram-file={}", context.path("credentials")),
            &entry("All", "Allow", "Topic:ord:Prefixed"),
            &entry("Read", "Deny", "Topic:orders"),
        ])
        .variable("KRABKA_VERSION", "")
        .run()
        .assert_code(0);
}

/// Asserts that `kafka-acls --list` shows the seeded entries, and nothing else.
fn assert_listed(release: Release, context: &Context, settings: &Settings, admin: &Value) {
    let lines = |(key, value): (&String, &Value)| format!("{key}={}\n", value.as_str().unwrap());
    let config: Vec<String> = admin.as_object().unwrap().iter().map(lines).collect();
    context.write("admin.properties", config.concat());
    let address = settings.client_address();
    let config = context.path("admin.properties");
    let arguments = [
        "--bootstrap-server",
        &address,
        "--command-config",
        &config,
        "--list",
    ];
    let listed = tool::succeed(release, context.dir(), tool::ACLS, &arguments);
    let mut lines: Vec<&str> = listed.lines().map(str::trim).collect();
    lines.retain(|line| !line.is_empty());
    lines.sort_unstable();
    assert_eq!(
        lines,
        [
            "(principal=User:alice, host=*, operation=ALL, permissionType=ALLOW)",
            "(principal=User:alice, host=*, operation=READ, permissionType=DENY)",
            "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=ord, patternType=PREFIXED)`:",
            "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`:",
        ]
    );
}
