//! `kafka-storage check`.

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Home;
use krabka_format_tests::tree::Tree;

/// Returns three controllers and a broker, in the files `n1` to `n4`.
fn cluster() -> Home {
    let home = Home::bare();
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
fn accepts_a_sound_cluster_and_touches_nothing() {
    let home = cluster();
    let before = Tree::of(home.path());
    let checked = home
        .bash("kafka-storage check --json n*")
        .says(0, "")
        .json();
    assert_eq!(checked["findings"], serde_json::json!([]));
    assert_eq!(checked["nodes"], 4);
    assert_eq!(before.differences(&Tree::of(home.path())), "");
}

#[test]
fn gives_the_file_and_the_line_of_each_fault() {
    for (change, exit, expected) in [
        ("sed -i s/,3@c3:9093// n2", 3, "n2:5 voter-sets-differ"),
        (
            "sed -i s,//c3:9093,//c3:9094, n3",
            3,
            "n3:3 listener-mismatch",
        ),
        (
            "sed -i s/CONTROLLER/QUORUM/ n4",
            3,
            "n4:4 listener-names-differ",
        ),
        ("sed -i s/b4/localhost/ n4", 3, "n4:3 localhost-among-hosts"),
        (
            "sed -i s,=data,=/tmp/kafka, n1",
            0,
            "n1:6 temporary-log-directory",
        ),
        ("cp n4 n5", 3, "n5:2 node-id-repeated"),
        ("rm n3", 3, "n1:5 voter-without-node"),
        (
            "sed -i '5s/.*/controller.quorum.bootstrap.servers=c1:9093/' n2",
            3,
            "n2:5 quorum-modes-mixed",
        ),
        (
            "sed -i s/=controller/=boss/ n2",
            2,
            "n2:1 server-properties",
        ),
    ] {
        let home = cluster();
        let checked = home
            .bash(&format!("{change}; kafka-storage check --json n*"))
            .json();
        assert_valid("check", &checked);
        let [one] = &checked["findings"].as_array().unwrap()[..] else {
            panic!("{change}: {checked}")
        };
        let place = format!("{}:{}", one["file"].as_str().unwrap(), one["line"]);
        assert_eq!(
            format!("{place} {}", one["code"].as_str().unwrap()),
            expected
        );
        home.bash("kafka-storage check n*")
            .says(exit, &format!("{place}: "));
    }
}
