//! Tests how `check` groups files into clusters.

use krabka_format_tests::storage::KafkaHome;

use super::{INVALID_LINE, compose, properties, variables, verdicts};

#[test]
fn groups_properties_files_into_clusters() {
    let home = KafkaHome::without_jars();
    for stage in ["dev", "prod"] {
        for id in 1..=3 {
            let path = format!("{stage}/{id}/server.properties");
            home.write(&path, properties(id, 3, "k"));
        }
    }
    let valid = [
        "dev/1/server.properties sound 3",
        "prod/1/server.properties sound 3",
    ];
    assert_eq!(verdicts(&home, "."), valid);
    assert_eq!(verdicts(&home, "*/*/server.properties"), valid);
    home.write("prod/3/server.properties", properties(2, 3, "k"));
    let one_faulty = [valid[0], "prod/1/server.properties faulty 3"];
    assert_eq!(verdicts(&home, "."), one_faulty);
}

#[test]
fn files_belong_together_if_they_refer_to_the_same_controller() {
    let node = |role: &str, id: u32, listener: &str, quorum: &str| {
        format!(
            "process.roles={role}\nnode.id={id}\nlisteners={listener}\n\
             controller.listener.names=CONTROLLER\ncontroller.quorum.{quorum}\n"
        )
    };
    let controller = |quorum| node("controller", 1, "CONTROLLER://:9093", quorum);
    let broker = |quorum| node("broker", 2, "PLAINTEXT://:9092", quorum);
    let local = "voters=1@localhost:9093";
    let dynamic = "bootstrap.servers=localhost:9093";
    for (first, second, paths, clusters) in [
        // A mistyped port still refers to the voter, and so does another name of this machine.
        (
            controller("voters=1@c:9093"),
            broker("voters=1@c:9094"),
            ".",
            1,
        ),
        (controller(local), broker("voters=1@127.0.0.1:9093"), ".", 1),
        // Each of these files is a whole cluster.
        (controller(dynamic), controller(dynamic), ".", 2),
        (
            controller(local),
            controller("voters=1@c:9093"),
            "*.properties",
            2,
        ),
    ] {
        let home = KafkaHome::without_jars();
        home.write("a.properties", first);
        home.write("b.properties", &second);
        assert_eq!(verdicts(&home, paths).len(), clusters, "{second}");
    }
}

#[test]
fn checks_an_overlay_together_with_its_base() {
    let home = KafkaHome::without_jars();
    let overlay = |keys| {
        format!(
            "services:\n  k1:\n    environment:\n{}",
            variables(keys, "      ")
        )
    };
    home.write("compose.yaml", compose(""));
    home.write("compose.prod.yaml", overlay(INVALID_LINE));
    home.write("compose.web.yaml", "services: {web: {image: nginx}}");
    home.write("fix.yaml", overlay("num.partitions=3"));
    assert_eq!(
        verdicts(&home, "compose.yaml compose.prod.yaml"),
        ["compose.yaml + compose.prod.yaml faulty 1"]
    );
    assert_eq!(
        verdicts(&home, "compose.yaml compose.prod.yaml fix.yaml"),
        ["compose.yaml + compose.prod.yaml + fix.yaml sound 1"]
    );
    assert_eq!(
        verdicts(&home, "."),
        [
            "compose.yaml + compose.prod.yaml faulty 1",
            "compose.yaml + fix.yaml sound 1",
            "compose.yaml sound 1",
        ]
    );
    home.bash("rm fix.yaml; mv compose.prod.yaml compose.override.yaml");
    assert_eq!(verdicts(&home, "."), ["compose.yaml faulty 1"]);
}

#[test]
fn reads_variables_only_as_compose_does() {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", compose("num.partitions=${B:-many}"));
    // Compose 5.5.1 reads the first, takes the second for one line, and refuses the third.
    for (bytes, verdict) in [
        (&b"A=1\r\nB=2\r\n"[..], "sound 1"),
        (b"A=1\rB=2\r", "incomplete 0"),
        (b"\xff\xfeB\0=\x002\0\n\0", "faulty 0"),
    ] {
        home.write(".env", bytes);
        assert_eq!(
            verdicts(&home, "compose.yaml"),
            [format!("compose.yaml {verdict}")]
        );
    }
}
