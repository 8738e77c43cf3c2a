//! Tests of the rules between files. Each changes the second of two sound nodes.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::node::ClusterNode;
use super::{Cluster, rules};
use crate::properties::surroundings::Surroundings;
use crate::properties::testing::{accepted, file_named};
use crate::report::Finding;

const TWO_REPLICAS: [&str; 2] = [
    "offsets.topic.replication.factor=2",
    "transaction.state.log.replication.factor=2",
];

fn check(changes: &[&str]) -> Vec<Finding> {
    let mut cluster = Cluster::default();
    for (id, changes) in [(1, &[][..]), (2, changes)] {
        let own = [
            format!("node.id={id}"),
            format!("listeners=PLAINTEXT://h{id}:9092,CONTROLLER://h{id}:9093"),
            "advertised.listeners".into(),
            "controller.quorum.voters=1@h1:9093,2@h2:9093".into(),
        ];
        let lines = own
            .iter()
            .map(String::as_str)
            .chain(changes.iter().copied());
        let lines: Vec<&str> = lines.chain(TWO_REPLICAS).collect();
        let path = format!("n{id}");
        cluster.add_file(&path, Ok(file_named(&path, "4.3.1", &lines)));
    }
    cluster.check().findings
}

#[track_caller]
fn assert_found(changes: &[&str], expected: &[&str]) {
    let placed = |Finding {
                      file, line, code, ..
                  }| format!("{}:{line} {code}", file.unwrap());
    let found: Vec<String> = check(changes).into_iter().map(placed).collect();
    assert_eq!(found, expected);
}

#[test]
fn finds_nothing_in_a_sound_cluster() {
    assert_found(&[], &[]);
}

#[test]
fn names_the_other_file_of_a_repeated_id() {
    let changes = ["node.id=1"];
    assert_found(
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
fn misses_no_voter_while_a_file_is_refused() {
    assert_found(&["process.roles=boss"], &["n2:1 server-properties"]);
}

#[test]
fn compares_the_quorums() {
    assert_found(
        &["controller.quorum.voters=2@h2:9093"],
        &["n2:3 voter-sets-differ"],
    );
    assert_found(
        &[
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers=h1:9093",
        ],
        &["n2:10 quorum-modes-mixed"],
    );
    assert_found(
        &["listeners=PLAINTEXT://h2:9092,CONTROLLER://h2:9094"],
        &["n2:4 listener-mismatch"],
    );
}

#[test]
fn compares_the_listeners_between_brokers() {
    assert_found(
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
    assert_found(
        &["listeners=PLAINTEXT://localhost:9092,CONTROLLER://h2:9093"],
        &["n2:4 localhost-among-hosts"],
    );
    assert_found(
        &[
            "listeners=PLAINTEXT://h2:9092,CONTROLLER://h2:9093,HOST://localhost:9094",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT",
        ],
        &[],
    );
}

/// Kafka 4.3.1 does not start with the first layout, but starts with the second.
#[test]
fn judges_the_directories_of_each_node() {
    assert_found(
        &["metadata.log.dir=data/metadata"],
        &["n2:9 nested-log-directories"],
    );
    assert_found(&["log.dirs=data/topics", "metadata.log.dir=data"], &[]);
    assert_found(&["log.dirs=/tmp/kafka"], &["n2:9 temporary-log-directory"]);
}

#[test]
fn reports_a_repeated_id_beside_nested_directories() {
    assert_found(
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
    assert_found(
        &["advertised.listeners=PLAINTEXT://H1:9092"],
        &["n2:10 address-advertised-twice"],
    );
    assert_found(&["advertised.listeners=PLAINTEXT://h1:9094"], &[]);
    assert_found(
        &["share.coordinator.state.topic.replication.factor=3"],
        &["n2:10 too-few-brokers"],
    );
}

/// Returns the codes for a controller and some brokers. Each broker is its machine, and its listeners
/// between brokers and for clients.
fn codes_on_machines(brokers: &[[&str; 3]]) -> Vec<&'static str> {
    let node = |machine: &str, lines: &[&str]| {
        let shared = [
            "controller.quorum.voters=9@c:9093",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT",
            "advertised.listeners",
        ];
        ClusterNode {
            surroundings: Surroundings {
                machine: Some(machine.into()),
                ..Surroundings::default()
            },
            ..ClusterNode::alone(accepted(&[&shared[..], lines].concat()))
        }
    };
    let controller = [
        "process.roles=controller",
        "node.id=9",
        "listeners=CONTROLLER://:9093",
    ];
    let mut nodes = Vec::from([node("c", &controller)]);
    for (id, [machine, between, clients]) in brokers.iter().enumerate() {
        let id = format!("node.id={id}");
        let listeners = format!("listeners=PLAINTEXT://{between},HOST://{clients}");
        nodes.push(node(machine, &["process.roles=broker", &id, &listeners]));
    }
    let found = rules::all(&nodes, false);
    found.iter().map(|found| found.code().name()).collect()
}

#[test]
fn gives_each_container_a_localhost_of_its_own() {
    let first = ["a", "a:1", "localhost:2"];
    for (second, expected) in [
        (["b", "b:1", "localhost:3"], &[][..]),
        (["b", "b:1", "127.0.0.1:2"], &["clients-miss-brokers"]),
        (["a", "a:3", "127.0.0.1:2"], &["address-advertised-twice"]),
        (["b", "localhost:1", "b:2"], &["localhost-among-hosts"]),
    ] {
        assert_eq!(codes_on_machines(&[first, second]), expected, "{second:?}");
    }
    // A sole broker finds itself there, and an empty host is the name of each container.
    assert_eq!(codes_on_machines(&[["a", "localhost:1", "a:2"]]), [""; 0]);
    assert_eq!(
        codes_on_machines(&[["a", ":1", ":2"], ["b", ":1", ":2"]]),
        [""; 0]
    );
}
