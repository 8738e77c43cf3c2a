//! Tests `check` on properties files.

use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tree::Tree;

/// Returns three controllers and a broker, in the files `n1` to `n4`.
fn cluster() -> KafkaHome {
    let home = KafkaHome::without_jars();
    for id in 1..=4 {
        let (role, listener) = match id {
            4 => ("broker", "PLAINTEXT://b4:9092".to_owned()),
            _ => ("controller", format!("CONTROLLER://c{id}:9093")),
        };
        let lines = [
            format!("process.roles={role}"),
            format!("node.id={id}"),
            format!("listeners={listener}"),
            "controller.listener.names=CONTROLLER".to_owned(),
            "controller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093".to_owned(),
            "log.dirs=data".to_owned(),
            "offsets.topic.replication.factor=1".to_owned(),
            "transaction.state.log.replication.factor=1".to_owned(),
        ];
        home.write(&format!("n{id}"), lines.join("\n"));
    }
    home
}

#[test]
fn accepts_a_valid_cluster_and_writes_nothing() {
    let home = cluster();
    let before = Tree::capture(home.path());
    let report = home
        .bash("kafka-storage check --json n*")
        .assert_output(0, "")
        .json();
    assert_eq!(report["findings"], serde_json::json!([]));
    assert_eq!(report["nodes"], 4);
    assert_eq!(before.differences(&Tree::capture(home.path())), "");
}
