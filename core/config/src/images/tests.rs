//! Tests of the start script simulation. The expected values are those that the real scripts
//! compute. `tests/kafka` compares Apache's names and values with `KafkaDockerWrapper` itself.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::Place;

use super::shell::known_value;
use super::{Container, Translation, Variable, run_script};
use crate::image_table::Image;
use crate::properties::providers::Sources;
use crate::properties::release::parse_version;

/// The line of the service. The variables follow it.
const SERVICE_LINE: usize = 10;

/// `NAME=VALUE` is a variable, and `NAME` is one that cannot be resolved.
fn variables(texts: &[&str]) -> Vec<Variable> {
    let variable = |(line, text): (usize, &&str)| match text.split_once('=') {
        Some((name, value)) => {
            Variable::at(Place::line("c", line), name.into(), known_value(value))
        }
        None => Variable::at(Place::line("c", line), (*text).into(), None),
    };
    (SERVICE_LINE + 1..).zip(texts).map(variable).collect()
}

fn run_in(image: Image, version: &str, container: &Container<'_>) -> Translation {
    run_script(image, parse_version(version, "test").unwrap(), container).unwrap()
}

fn run(image: Image, version: &str, texts: &[&str]) -> Translation {
    run_in(
        image,
        version,
        &Container::at(&Place::Defaults, &variables(texts)),
    )
}

/// Returns the value of a key, `?` if it is not resolved, or `-` if there is no such key.
fn value<'a>(translation: &'a Translation, key: &str) -> &'a str {
    let entry = translation.entries.iter().rfind(|entry| entry.key == key);
    entry.map_or("-", |entry| {
        entry.value.as_deref().map_or("?", String::as_str)
    })
}

#[track_caller]
fn assert_refused(translation: &Translation, words: &[&str]) {
    let refusals = &translation.script_faults;
    assert_eq!(refusals.len(), words.len(), "{refusals:?}");
    for (refused, word) in refusals.iter().zip(words) {
        assert!(refused.text().contains(word), "{refused:?}");
    }
}

const BROKER: [&str; 3] = [
    "KAFKA_PROCESS_ROLES=broker",
    "CLUSTER_ID=c",
    "KAFKA_ADVERTISED_LISTENERS=A://a:1,B://:2",
];

const TLS: [&str; 4] = [
    "KAFKA_ADVERTISED_LISTENERS=SSL://a:1",
    "KAFKA_SSL_KEYSTORE_FILENAME=k.jks",
    "KAFKA_SSL_KEY_CREDENTIALS=password",
    "KAFKA_SSL_KEYSTORE_CREDENTIALS=password",
];

struct FakeSources;

impl Sources for FakeSources {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        match path {
            "/etc/kafka/secrets/password" => Ok("secret\n\n".into()),
            "/mnt/shared/config/server.properties" => Ok("node.id=1\nlisteners=A://:1".into()),
            _ => Err(Fault::new(Operation::Open, ErrorKind::NotFound)),
        }
    }
}

#[test]
fn one_key_disables_the_apache_defaults() {
    let plain = run(Image::Apache, "4.3.1", &["KAFKA_HEAP_OPTS=-Xmx1g"]);
    assert_eq!(value(&plain, "log.dirs"), "/tmp/kraft-combined-logs");
    assert_eq!(plain.java_options, known_value("-Xmx1g"));
    assert_refused(&plain, &[]);
    let id = plain.cluster_id.unwrap().value;
    assert_eq!(id, known_value("5L6g3nShT-eMCtK--X86sw"));
    let changed = run(Image::Apache, "4.3.1", &["KAFKA_NUM_PARTITIONS=3"]);
    assert_eq!(changed.entries.len(), 1);
}

#[test]
fn derives_listeners_in_the_line_of_the_advertised_ones() {
    for image in [Image::Apache, Image::Confluent, Image::ConfluentServer] {
        let broker = run(image, "3.9.1", &BROKER);
        assert_eq!(value(&broker, "listeners"), "A://0.0.0.0:1,B://0.0.0.0:2");
        let entry = broker.entries.iter().find(|entry| entry.key == "listeners");
        assert_eq!(entry.unwrap().place, Place::line("c", SERVICE_LINE + 3));
        assert_refused(&broker, &[]);
        let unresolved = run(image, "3.9.1", &[BROKER[0], "KAFKA_ADVERTISED_LISTENERS"]);
        assert_eq!(value(&unresolved, "listeners"), "?");
    }
}

#[test]
fn refuses_controllers_that_the_scripts_cannot_start() {
    let controller = [BROKER[1], BROKER[2], "KAFKA_PROCESS_ROLES=controller"];
    for image in [Image::Apache, Image::Confluent] {
        let refused = run(image, "4.0.0", &controller);
        assert_refused(&refused, &["not supported on a KRaft", "dynamic quorum"]);
    }
}

#[test]
fn reads_passwords_only_in_the_container() {
    let variables = variables(&TLS);
    let mut container = Container::at(&Place::Defaults, &variables);
    let outside = run_in(Image::Apache, "4.3.1", &container);
    let location = value(&outside, "ssl.keystore.location");
    assert_eq!(location, "/etc/kafka/secrets/k.jks");
    assert_eq!(value(&outside, "ssl.key.password"), "?");
    assert_refused(&outside, &[]);
    container.files = Some(&FakeSources);
    let inside = run_in(Image::Apache, "4.3.1", &container);
    assert_eq!(value(&inside, "ssl.keystore.password"), "secret");
}

#[test]
fn appends_the_variables_to_apaches_mounted_file() {
    let variables = variables(&["KAFKA_NODE_ID=2"]);
    let mut container = Container::at(&Place::Defaults, &variables);
    container.files = Some(&FakeSources);
    let node = run_in(Image::Apache, "4.3.1", &container);
    assert_eq!(value(&node, "node.id"), "2");
    assert_eq!(value(&node, "listeners"), "A://:1");
}

#[test]
fn notes_a_value_that_java_reads_in_another_way() {
    for (variable, notes) in [
        ("KAFKA_A=a\nb", 1),
        ("KAFKA_A=a\\\n b\n", 0),
        ("KAFKA_A=a\\", 1),
        ("KAFKA_A=a\\\\", 0),
        ("KAFKA_A=é", 1),
    ] {
        let node = run(Image::Apache, "4.3.1", &[variable]);
        assert_eq!(node.script_notes.len(), notes, "{variable}");
    }
}

#[test]
fn ssl_and_sasl_listener_names_require_more_variables() {
    let mutual = [&TLS[..], &["KAFKA_SSL_CLIENT_AUTH=required"]].concat();
    let mutual = run(Image::Apache, "4.3.1", &mutual);
    assert_refused(&mutual, &["TRUSTSTORE_FILENAME", "TRUSTSTORE_CREDENTIALS"]);
    let sasl = ["KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://a:1"];
    assert_refused(&run(Image::Apache, "4.3.1", &sasl), &["KAFKA_OPTS"]);
}

#[test]
fn assumes_nothing_if_variables_may_be_missing() {
    let variables = variables(&[TLS[0], "KAFKA_CFG_PROCESS_ROLES=controller"]);
    let mut container = Container::at(&Place::Defaults, &variables);
    container.has_all_variables = false;
    for image in Image::ALL {
        let translation = run_in(image, "3.9.1", &container);
        assert_refused(&translation, &[]);
        assert_eq!(value(&translation, "log.dirs"), "-", "{image:?}");
        assert!(!translation.is_complete && translation.java_options.is_none());
    }
}

#[test]
fn distinguishes_a_mounted_configuration_from_a_volume() {
    for (image, mount, is_complete) in [
        (Image::Apache, "/mnt/shared/config/", false),
        (Image::Apache, "/etc/kafka/secrets", true),
        (Image::Confluent, "/etc/confluent/docker/run", false),
        (
            Image::Bitnami,
            "/bitnami/kafka/config/server.properties",
            false,
        ),
        (Image::Bitnami, "/bitnami/kafka/config/certs", true),
        (Image::Bitnami, "/bitnami/kafka", true),
    ] {
        let mounts = [mount.into()];
        let mut container = Container::at(&Place::Defaults, &[]);
        container.mounts = &mounts;
        let translation = run_in(image, "4.0.0", &container);
        assert_eq!(translation.is_complete, is_complete, "{mount}");
    }
}

#[test]
fn follows_confluents_releases() {
    let refused = |version, texts: &[&str], words: &[&str]| {
        assert_refused(&run(Image::Confluent, version, texts), words);
    };
    refused("7.3.0", &BROKER, &["KAFKA_ZOOKEEPER_CONNECT"]);
    refused("7.9.0", &[BROKER[0], BROKER[2]], &["CLUSTER_ID"]);
    refused("7.9.0", &[BROKER[2], "KAFKA_ZOOKEEPER_CONNECT=z"], &[]);
    refused(
        "8.0.0",
        &[BROKER[2], "KAFKA_ZOOKEEPER_CONNECT=z"],
        &["ROLES"],
    );
    refused(
        "8.0.0",
        &[&BROKER[..], &["KAFKA_PORT=1"]].concat(),
        &["KAFKA_PORT"],
    );
    let names = ["KAFKA_AB__CD___EF_G_HI=1"];
    assert_eq!(
        value(&run(Image::Confluent, "8.0.0", &names), "ab_cd-ef.g.hi"),
        "1"
    );
    assert_eq!(
        value(&run(Image::Confluent, "8.1.0", &names), "ab_cd-ef.g_hi"),
        "1"
    );
}

#[test]
fn keeps_the_other_defaults_of_confluent_local() {
    let local = run(
        Image::ConfluentLocal,
        "7.9.0",
        &["KAFKA_NODE_ID=2", "KAFKA_REST_A=1"],
    );
    assert_eq!(value(&local, "node.id"), "2");
    assert_eq!(
        value(&local, "controller.quorum.voters"),
        "1@localhost:29093"
    );
    assert_eq!(value(&local, "rest.a"), "-");
    assert_refused(&local, &[]);
}

#[test]
fn knows_bitnamis_old_names_and_commands() {
    let texts = [
        "KAFKA_PROCESS_ROLES=broker",
        "KAFKA_CFG_PROCESS_ROLES=controller",
        "KAFKA_NODE_ID_COMMAND=hostname",
        "KAFKA_MIN_INSYNC_REPLICAS=2",
    ];
    let node = run(Image::Bitnami, "3.9.0", &texts);
    assert_eq!(value(&node, "process.roles"), "broker");
    assert_eq!(value(&node, "node.id"), "?");
    assert_eq!(value(&node, "min.insync.replicas"), "-");
    assert_eq!(value(&node, "offsets.topic.replication.factor"), "1");
    assert_eq!(value(&node, "log.dirs"), "/bitnami/kafka/data");
    assert_refused(&node, &["QUORUM_VOTERS"]);
    let bare = run(Image::Bitnami, "3.9.0", &texts[..1]);
    assert_refused(&bare, &["NODE_ID", "QUORUM_VOTERS"]);
    assert!(!run(Image::Bitnami, "3.4.0", &texts).is_complete);
}

#[test]
fn writes_bitnamis_login_entries_and_stores() {
    let texts = [
        "KAFKA_CFG_PROCESS_ROLES=broker",
        "KAFKA_CFG_NODE_ID=1",
        "KAFKA_CFG_LISTENERS=INTERNAL://:1,OUT://:2",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,OUT:SASL_SSL",
        "KAFKA_CLIENT_USERS=a;b",
        "KAFKA_CLIENT_PASSWORDS=x,y",
    ];
    let node = run(Image::Bitnami, "4.0.0", &texts);
    assert_refused(&node, &["SASL_MECHANISM_INTER_BROKER_PROTOCOL"]);
    assert_eq!(
        value(&node, "listener.name.internal.plain.sasl.jaas.config"),
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"user\" \
         password=\"bitnami\" user_a=\"x\" user_b=\"y\" user_user=\"bitnami\";"
    );
    assert_eq!(
        value(&node, "listener.name.out.scram-sha-512.sasl.jaas.config"),
        "org.apache.kafka.common.security.scram.ScramLoginModule required;"
    );
    assert_eq!(
        value(&node, "ssl.keystore.location"),
        "/opt/bitnami/kafka/config/certs/kafka.keystore.jks"
    );
}

const SASL: [&str; 6] = [
    "KAFKA_CFG_PROCESS_ROLES=broker",
    "KAFKA_CFG_NODE_ID=1",
    "KAFKA_CFG_LISTENERS=INTERNAL://:1,OUT://:2",
    "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
    "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN",
    "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN",
];

const BITNAMIS_PASSWORDS: [&str; 3] = [
    "KAFKA_INTER_BROKER_PASSWORD",
    "KAFKA_CLIENT_PASSWORDS",
    "KAFKA_CONTROLLER_PASSWORD",
];

#[test]
fn bitnami_requires_passwords_from_4_3() {
    let with_defaults = run(Image::Bitnami, "4.1.1", &SASL);
    assert_refused(&with_defaults, &[]);
    assert_eq!(
        with_defaults.script_notes.len(),
        3,
        "{:?}",
        with_defaults.script_notes
    );

    let not_known = run(Image::Bitnami, "4.2.0", &SASL);
    assert_refused(&not_known, &[]);
    assert_eq!(not_known.script_notes, []);
    for listener in ["internal", "out", "controller"] {
        let key = alloc::format!("listener.name.{listener}.plain.sasl.jaas.config");
        assert_eq!(value(&not_known, &key), "?");
    }

    assert_refused(&run(Image::Bitnami, "4.3.1", &SASL), &BITNAMIS_PASSWORDS);
}

const NODE: [&str; 6] = [
    "KAFKA_CFG_PROCESS_ROLES=broker,controller",
    "KAFKA_CFG_NODE_ID=1",
    "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=1@k:9093",
    "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER",
    "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093",
    "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://k:9092",
];

#[test]
fn knows_when_bitnami_generates_a_cluster_id() {
    for (version, variable, generates) in [
        ("3.9.0", "OTHER=1", true),
        ("3.9.0", "KAFKA_CLUSTER_ID=c", true),
        ("4.0.0", "KAFKA_CLUSTER_ID=c", false),
        ("3.9.0", "KAFKA_KRAFT_CLUSTER_ID", false),
        ("3.9.0", "KAFKA_KRAFT_CLUSTER_ID_FILE=/f", false),
        ("4.3.1", "KAFKA_SKIP_KRAFT_STORAGE_INIT=Yes", false),
    ] {
        let node = run(Image::Bitnami, version, &[&NODE[..], &[variable]].concat());
        assert_eq!(node.generates_cluster_id, generates, "{version} {variable}");
    }
}

#[test]
fn early_bitnami_is_complete_only_with_explicit_settings() {
    let node = run(Image::Bitnami, "3.4.0", &NODE);
    assert!(node.is_complete);
    assert_eq!(value(&node, "log.dirs"), "/bitnami/kafka/data");
    let partial = run(Image::Bitnami, "3.4.0", &NODE[1..]);
    assert!(!partial.is_complete);
    assert_refused(&partial, &[]);
    assert_refused(&run(Image::Bitnami, "3.5", &NODE[1..]), &["ROLES"]);
}

#[test]
fn unknown_listeners_keep_the_configuration_complete() {
    let map = "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=A:SSL,CONTROLLER:PLAINTEXT";
    let texts = [&NODE[..], &[map, "KAFKA_CFG_LISTENERS"]].concat();
    let node = run(Image::Bitnami, "3.9.0", &texts);
    assert!(node.is_complete);
    assert_eq!(value(&node, "ssl.keystore.location"), "?");
}

/// Java ends with "Invalid com.sun.management.jmxremote.port number".
#[test]
fn refuses_the_address_of_a_service_as_the_port_for_jmx() {
    for image in [Image::Apache, Image::Confluent] {
        let with = |more: &[&str]| run(image, "3.9.1", &[&BROKER[..], more].concat());
        assert_refused(&with(&["KAFKA_JMX_PORT=tcp://ADDRESS:1"]), &["JMX_PORT"]);
        let unknown = ["KAFKA_JMX_PORT", "KAFKA_JMX_SERVICE_HOST"];
        assert_refused(&with(&unknown), &["JMX_PORT"]);
        assert_refused(&with(&unknown[..1]), &[]);
        assert_refused(&with(&["KAFKA_JMX_PORT=9999"]), &[]);
    }
}
