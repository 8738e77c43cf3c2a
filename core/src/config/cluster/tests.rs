//! Tests of the rules between files. Each changes the second of two sound nodes.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Cluster;
use crate::check::Finding;
use crate::config::testing::file;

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
        let lines: Vec<&str> = lines.collect();
        cluster.add(&format!("n{id}"), Ok(file("4.3.1", &lines)));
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
            "listeners=PLAINTEXT://h2:9092,CONTROLLER://h2:9093,SSL://localhost:9094",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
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
