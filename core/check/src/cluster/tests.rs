//! Tests of the cross-node rules. Most start with two valid nodes, and change the second.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::cluster::node::ClusterNode;
use krabka_format_config::properties::NoSources;
use krabka_format_config::properties::node_environment::NodeEnvironment;
use krabka_format_config::properties::{NodeConfig, ServerProperties, parse_version};

use super::{Cluster, rules};
use crate::report::Finding;

const TWO_REPLICAS: [&str; 2] = [
    "offsets.topic.replication.factor=2",
    "transaction.state.log.replication.factor=2",
];

/// Kafka 4.3.1 starts with these lines.
const BASE: [&str; 9] = [
    "process.roles=broker,controller",
    "node.id=1",
    "controller.quorum.voters=1@localhost:23093",
    "listeners=PLAINTEXT://localhost:23092,CONTROLLER://localhost:23093",
    "advertised.listeners=PLAINTEXT://localhost:23092",
    "controller.listener.names=CONTROLLER",
    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name=PLAINTEXT",
    "log.dirs=data",
];

/// Returns [`BASE`] with changes. `KEY=VALUE` replaces or adds a line, and `KEY` blanks one.
fn file_named(path: &str, changes: &[&str]) -> ServerProperties<'static> {
    let mut lines = Vec::from(BASE);
    for change in changes {
        let start = format!("{}=", change.split('=').next().unwrap());
        let line = if change.contains('=') { change } else { "" };
        match lines.iter().position(|line| line.starts_with(&start)) {
            Some(index) => lines[index] = line,
            None => lines.push(line),
        }
    }
    let dialect = parse_version("4.3.1", "test").unwrap();
    ServerProperties::of_file(path, lines.join("\n").into(), dialect, &NoSources).unwrap()
}

fn accepted(changes: &[&str]) -> NodeConfig {
    NodeConfig::read(&file_named("test", changes)).unwrap()
}

fn check(changes: &[&str]) -> Vec<Finding> {
    let mut cluster = Cluster::default();
    for (id, changes) in [(1, &[][..]), (2, changes)] {
        let base = [
            format!("node.id={id}"),
            format!("listeners=PLAINTEXT://h{id}:9092,CONTROLLER://h{id}:9093"),
            "advertised.listeners".into(),
            "controller.quorum.voters=1@h1:9093,2@h2:9093".into(),
        ];
        let lines = base
            .iter()
            .map(String::as_str)
            .chain(changes.iter().copied());
        let lines: Vec<&str> = lines.chain(TWO_REPLICAS).collect();
        let path = format!("n{id}");
        cluster.add_file(&path, Ok(file_named(&path, &lines)));
    }
    cluster.check().findings
}

#[track_caller]
fn assert_findings(changes: &[&str], expected: &[&str]) {
    let summarize = |Finding {
                         file, line, code, ..
                     }| format!("{}:{line} {code}", file.unwrap());
    let found: Vec<String> = check(changes).into_iter().map(summarize).collect();
    assert_eq!(found, expected);
}

#[test]
fn finds_nothing_in_a_valid_cluster() {
    assert_findings(&[], &[]);
}

#[test]
fn names_the_other_file_of_a_repeated_id() {
    let changes = ["node.id=1"];
    assert_findings(
        &changes,
        &["n1:3 voter-without-node", "n2:2 node-id-repeated"],
    );
    assert!(check(&changes)[1].message.starts_with("n1:2 has node id 1"));
    let Finding { key, other, .. } = check(&changes).remove(1);
    assert_eq!(key.as_deref(), Some("node.id"));
    let other = other.unwrap();
    assert_eq!((other.file.as_deref(), other.line), (Some("n1"), 2));
}

#[test]
fn an_invalid_file_is_not_a_missing_voter() {
    assert_findings(&["process.roles=boss"], &["n2:1 server-properties"]);
}

#[test]
fn compares_the_quorums() {
    assert_findings(
        &["controller.quorum.voters=2@h2:9093"],
        &["n2:3 voter-sets-differ"],
    );
    assert_findings(
        &[
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers=h1:9093",
        ],
        &["n2:10 quorum-modes-mixed"],
    );
    assert_findings(
        &["listeners=PLAINTEXT://h2:9092,CONTROLLER://h2:9094"],
        &["n2:4 listener-mismatch"],
    );
}

#[test]
fn compares_the_listeners_between_brokers() {
    assert_findings(
        &[
            "listeners=INTERNAL://h2:9092,CONTROLLER://h2:9093",
            "listener.security.protocol.map=INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name=INTERNAL",
        ],
        &["n1:8 listener-names-differ", "n2:8 listener-names-differ"],
    );
}

#[test]
fn accepts_localhost_only_for_clients() {
    assert_findings(
        &["listeners=PLAINTEXT://localhost:9092,CONTROLLER://h2:9093"],
        &["n2:4 localhost-among-hosts"],
    );
    assert_findings(
        &[
            "listeners=PLAINTEXT://h2:9092,CONTROLLER://h2:9093,HOST://localhost:9094",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT",
        ],
        &[],
    );
}

/// Kafka 4.3.1 does not start with the first layout, but starts with the second.
#[test]
fn checks_the_directories_of_each_node() {
    assert_findings(
        &["metadata.log.dir=data/metadata"],
        &["n2:9 nested-log-directories"],
    );
    assert_findings(&["log.dirs=data/topics", "metadata.log.dir=data"], &[]);
    assert_findings(&["log.dirs=/tmp/kafka"], &["n2:9 temporary-log-directory"]);
}

#[test]
fn reports_a_repeated_id_beside_nested_directories() {
    assert_findings(
        &["node.id=1", "metadata.log.dir=data/metadata"],
        &[
            "n1:3 voter-without-node",
            "n2:2 node-id-repeated",
            "n2:9 nested-log-directories",
        ],
    );
}

#[test]
fn compares_addresses_and_protocols() {
    assert_findings(
        &["advertised.listeners=PLAINTEXT://H1:9092"],
        &["n2:10 address-advertised-twice"],
    );
    assert_findings(&["advertised.listeners=PLAINTEXT://h1:9094"], &[]);
    assert_findings(
        &["share.coordinator.state.topic.replication.factor=3"],
        &["n2:10 too-few-brokers"],
    );
}

/// Returns the finding codes for one controller and some brokers. Each broker is given as
/// `[machine, inter-broker address, client address]`.
fn codes_on_machines(brokers: &[[&str; 3]]) -> Vec<&'static str> {
    let node = |machine: &str, lines: &[&str]| {
        let shared = [
            "controller.quorum.voters=9@c:9093",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT",
            "advertised.listeners",
        ];
        ClusterNode {
            node_environment: NodeEnvironment {
                machine: Some(machine.into()),
                ..NodeEnvironment::default()
            },
            ..ClusterNode::from_config(accepted(&[&shared[..], lines].concat()))
        }
    };
    let controller = [
        "process.roles=controller",
        "node.id=9",
        "listeners=CONTROLLER://:9093",
    ];
    let mut nodes = Vec::from([node("c", &controller)]);
    for (id, [machine, inter_broker, clients]) in brokers.iter().enumerate() {
        let id = format!("node.id={id}");
        let listeners = format!("listeners=PLAINTEXT://{inter_broker},HOST://{clients}");
        nodes.push(node(machine, &["process.roles=broker", &id, &listeners]));
    }
    let found = rules::check_all(&nodes, false);
    found.iter().map(|found| found.code().name()).collect()
}

#[test]
fn localhost_differs_between_containers() {
    let first = ["a", "a:1", "localhost:2"];
    for (second, expected) in [
        (["b", "b:1", "localhost:3"], &[][..]),
        (["b", "b:1", "127.0.0.1:2"], &["clients-miss-brokers"]),
        (["a", "a:3", "127.0.0.1:2"], &["address-advertised-twice"]),
        (["b", "localhost:1", "b:2"], &["localhost-among-hosts"]),
    ] {
        assert_eq!(codes_on_machines(&[first, second]), expected, "{second:?}");
    }
    // A sole broker may use `localhost`. An empty host resolves to each container's own name.
    assert_eq!(codes_on_machines(&[["a", "localhost:1", "a:2"]]), [""; 0]);
    assert_eq!(
        codes_on_machines(&[["a", ":1", ":2"], ["b", ":1", ":2"]]),
        [""; 0]
    );
}
