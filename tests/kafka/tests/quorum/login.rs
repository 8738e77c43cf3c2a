//! Settings for clients that log in with SCRAM, and for nodes that require such a login.

use std::path::Path;

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::volumes::User;
use serde_json::{Value, json};

/// Configures a broker to require a login. For each operation, a user other than `admin` also needs
/// an access control entry. The broker itself logs in as `admin`.
pub(super) fn require(settings: &mut Settings) {
    authorize(settings);
    settings.require_login();
    let listener = "listener.name.sasl_plaintext";
    for (key, value) in [
        ("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512"),
        ("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512"),
        (
            &format!("{listener}.scram-sha-512.sasl.jaas.config"),
            &jaas("admin", "admin-secret"),
        ),
        (
            &format!("{listener}.scram-sha-256.sasl.jaas.config"),
            "org.apache.kafka.common.security.scram.ScramLoginModule required;",
        ),
    ] {
        settings.set(key, value);
    }
}

/// Configures a node, whatever its role is, to enforce access control entries.
pub(super) fn authorize(settings: &mut Settings) {
    let authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    settings
        .set("authorizer.class.name", authorizer)
        // The controller's listener requires no login, so its clients are anonymous.
        .set("super.users", "User:admin;User:ANONYMOUS");
}

/// Returns the configuration of a client that logs in.
pub(super) fn client(settings: &Settings, mechanism: &str, user: &str, password: &str) -> Value {
    json!({
        "bootstrap.servers": settings.client_address(),
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": mechanism,
        "sasl.jaas.config": jaas(user, password),
    })
}

/// Creates a topic, and waits until the cluster's only broker knows it. Before that, a producer would
/// try to create the topic too, and be denied if its user may not.
pub(super) fn create_topic(session: &mut Client, admin: &Value, name: &str, partitions: u32) {
    let topic = json!({"topic": name, "partitions": partitions});
    session.succeed(admin, "createTopic", topic);
    until(name, || {
        let topic = json!({"topic": name});
        session.call(admin, "describeTopic", topic).ok()
    });
}

/// Starts a node of Kafka 4.3.1 as `user`, who must own `home` in `directory`. Asserts that `admin`
/// can produce, and only with the right password.
pub(super) fn assert_admin_logs_in(settings: &Settings, user: User, directory: &Path) {
    const RELEASE: Release = Release::V4_3_1;
    let mut host = Host::new(RELEASE, &directory.join("home/node.log"));
    host.run_as(user);
    host.start(settings.properties());
    let phase = until("the end of the start", || {
        Some(host.phase()).filter(|phase| *phase != Phase::Starting)
    });
    assert_eq!(phase, Phase::Ready, "{}", host.log());

    let mut session = Client::start(RELEASE, directory);
    let topic = json!({"topic": "first", "partitions": 1});
    let stranger = client(settings, "SCRAM-SHA-512", "admin", "wrong");
    assert!(
        session
            .call(&stranger, "createTopic", topic.clone())
            .is_err()
    );
    let admin = client(settings, "SCRAM-SHA-512", "admin", "admin-secret");
    session.succeed(&admin, "createTopic", topic);
    let record = json!({"topic": "first", "values": ["a"]});
    session.succeed(&admin, "produce", record);
}

fn jaas(user: &str, password: &str) -> String {
    let password = password.replace('"', "\\\"");
    format!(
        "org.apache.kafka.common.security.scram.ScramLoginModule required \
         username=\"{user}\" password=\"{password}\";"
    )
}
