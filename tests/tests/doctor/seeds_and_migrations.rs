//! Tests seeds that a node has not read, and migrations from `ZooKeeper` that were left enabled.
//!
//! `seeds-and-migrations.tar.gz` has the disks and logs of real nodes. Kafka 4.4.0's tool has
//! formatted each `QUORUM-on-VERSION-new`, and `QUORUM-on-VERSION` is that disk after a start of the
//! version. Kafka 3.9.1 has run on `waiting` with the migration enabled, and on `kraft` without it.

use krabka_format_tests::golden;
use krabka_format_tests::plain_cases;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, assert_printed, run_in_copy};
use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    plain_cases!(
        suite,
        [
            a_seed_is_lost_if_the_running_kafka_does_not_read_its_file,
            a_seed_in_the_older_file_is_not_lost,
            a_static_quorum_has_lost_the_seed_of_krabka_whatever_its_snapshots_hide,
            a_controller_cannot_log_in_as_a_user_of_a_lost_seed,
            a_later_format_of_a_controller_is_no_lost_seed,
            the_disks_decide_whether_a_migration_stops_the_node,
            only_a_combined_node_of_kafka_3_cannot_begin_a_migration,
            a_broker_names_the_migration_without_the_lines_of_its_controller
        ]
    )
}

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/doctor/files/{case}"), setup, arguments)
}

pub(crate) fn recorded() -> KafkaHome {
    let home = KafkaHome::without_jars();
    golden::unpack(
        "commands/doctor/files/seeds-and-migrations.tar.gz",
        home.path(),
    );
    home
}

fn a_seed_is_lost_if_the_running_kafka_does_not_read_its_file() {
    let home = recorded();
    for (disk, flags, exit, text) in [
        (
            "static-on-4.3-new",
            "4.3.1",
            3,
            "bootstraps without the user alice",
        ),
        (
            "dynamic-on-4.3-new",
            "4.3.1",
            3,
            "bootstraps without the user alice",
        ),
        (
            "static-on-4.3",
            "4.3.1",
            3,
            "was bootstrapped without the user alice",
        ),
        (
            "dynamic-on-4.3",
            "4.4.0",
            3,
            "was bootstrapped without the user alice",
        ),
        ("static-on-4.2-new", "4.2.0", 3, "the nodes that join"),
        ("static-on-4.2", "4.2.0", 3, "the nodes that join"),
        ("static-on-4.3-new", "4.4.0", 0, "starts"),
        ("dynamic-on-4.3-new", "4.4.0", 0, "starts"),
        ("static-on-4.4", "4.4.0", 0, "starts"),
    ] {
        let doctor = format!("krabka-format doctor --kafka-version {flags} -c server.properties");
        let output = home.bash(&format!("cd {disk}; {doctor}"));
        assert_printed(&output, exit, text, disk);
        // Each of these nodes has started, although 4.3 does not support the levels of 4.4.
        assert!(!output.stdout.starts_with("fails"), "{disk}: {output:?}");
    }
    for (disk, flags, exit, text) in [
        ("static-on-4.3", "", 3, "was bootstrapped without"),
        ("static-on-4.3-new", "", 0, "starts"),
        (
            "static-on-4.4",
            "--kafka-version 4.3.1",
            3,
            "does not support",
        ),
    ] {
        let output = home.bash(&format!("krabka-format doctor {flags} {disk}/data"));
        assert_printed(&output, exit, text, disk);
    }
}

/// Every Kafka version reads `bootstrap.checkpoint`.
fn a_seed_in_the_older_file_is_not_lost() {
    recorded()
        .bash(
            "cp kraft/data/bootstrap.checkpoint static-on-4.3-new/data
             krabka-format doctor --kafka-version 4.3.1 static-on-4.3-new/data",
        )
        .assert_output(0, "starts");
}

/// No Kafka version reads `bootstrap.records.bin`, so a snapshot hides no removal of its users.
fn a_static_quorum_has_lost_the_seed_of_krabka_whatever_its_snapshots_hide() {
    let home = KafkaHome::without_jars();
    golden::unpack("used-disks/up39.tar.gz", home.path());
    home.bash(
        "krabka-format --log-dir new --node-id 1 -r 3.9 -S 'SCRAM-SHA-512=[name=zoe,password=z]'
         rm m/bootstrap.checkpoint; cp new/bootstrap.json new/bootstrap.records.bin m
         krabka-format doctor --kafka-version 3.9.1 m d1 d2",
    )
    .assert_output(3, "was bootstrapped without the user zoe");
}

/// Once the cluster has run, only the users in its metadata log can log in.
fn a_controller_cannot_log_in_as_a_user_of_a_lost_seed() {
    const LOGIN: &str = r#"
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
sasl.mechanism.controller.protocol=SCRAM-SHA-256
listener.name.controller.sasl.enabled.mechanisms=SCRAM-SHA-256
listener.name.controller.scram-sha-256.sasl.jaas.config=\
  org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="a";
"#;
    let home = recorded();
    home.write("login.properties", LOGIN);
    for (disk, is_refused) in [("static-on-4.3", true), ("static-on-4.4", false)] {
        let output = home.bash(&format!(
            "cd {disk}; cat ../login.properties >>server.properties
             krabka-format doctor --kafka-version 4.4.0 -c server.properties"
        ));
        let verdict = if is_refused { "fails" } else { "starts" };
        assert!(output.stdout.starts_with(verdict), "{disk}: {output:?}");
    }
}

/// A controller with a new disk has a later seed than its cluster.
fn a_later_format_of_a_controller_is_no_lost_seed() {
    recorded()
        .bash(
            "cp static-on-4.4-new/data/__cluster_metadata-0/*.checkpoint kraft/data/__cluster_metadata-0
             rm kraft/data/bootstrap.checkpoint; krabka-format doctor kraft/data",
        )
        .assert_output(0, "starts");
}

fn the_disks_decide_whether_a_migration_stops_the_node() {
    let home = recorded();
    for (disk, flags, exit, text) in [
        (
            "waiting",
            "-c on.properties --kafka-version 3.9.1",
            3,
            "waits for a migration",
        ),
        (
            "waiting",
            "-c off.properties --kafka-version 3.9.1",
            3,
            "is not enough",
        ),
        ("waiting", "-c off.properties", 4, "waits for a migration"),
        (
            "waiting",
            "-c off.properties --kafka-version 4.1.1",
            0,
            "starts",
        ),
        (
            "waiting",
            "data --roles controller --kafka-version 3.9.1",
            0,
            "starts",
        ),
        (
            "kraft",
            "-c on.properties --kafka-version 3.9.1",
            3,
            "created in KRaft mode",
        ),
        ("kraft", "-c on.properties", 4, "created in KRaft mode"),
        (
            "kraft",
            "-c on.properties --kafka-version 4.1.1",
            0,
            "starts",
        ),
        (
            "kraft",
            "-c off.properties --kafka-version 3.9.1",
            0,
            "starts",
        ),
        ("kraft", "server.log", 3, "created without a migration"),
    ] {
        let output = home.bash(&format!("cd {disk}; krabka-format doctor {flags}"));
        assert_printed(&output, exit, text, flags);
    }
}

fn only_a_combined_node_of_kafka_3_cannot_begin_a_migration() {
    const CONTROLLER: &str = "s/=broker,/=/; s/PLAINTEXT:[^,]*,//; /inter.broker/d";
    const BROKER: &str = "s/,controller//; s/,CONTROLLER.*//; s/node.id=1/node.id=2/";
    for (edit, version, exit, text) in [
        ("", "3.9.1", 2, "refuses this node's own broker"),
        ("", "3.6.2", 2, "refuses this node's own broker"),
        ("", "4.1.1", 0, "has no effect"),
        ("/^zookeeper.connect/d", "3.9.1", 2, "must also be set"),
        ("s/enable=true/enable=false/", "3.9.1", 0, "no errors found"),
        (CONTROLLER, "3.9.1", 0, "no errors found"),
        (BROKER, "3.9.1", 0, "no errors found"),
    ] {
        let setup = format!("sed -i '{edit}' server.properties;");
        let check = format!("check --kafka-version {version} server.properties");
        assert_printed(
            &run("migration-left-on-a", &setup, &check),
            exit,
            text,
            edit,
        );
    }
    let format = "krabka-format kafka-storage format -t q7RbTzKxQ1e8mWc2VdYh5A \
                  --kafka-version 3.9.1 -c server.properties >format.out 2>&1 &&";
    let doctor = "doctor --kafka-version 3.9.1 -c server.properties";
    run("migration-left-on-a", format, doctor).assert_output(3, "Remove the key");
    // Only the leader's setting counts, and another voter may win the election.
    let setup = format!("sed -i '/voters/s/$/,2@b:22111,3@c:22111/' server.properties; {format}");
    run("migration-left-on-a", &setup, doctor).assert_output(4, "Remove the key");
}

fn a_broker_names_the_migration_without_the_lines_of_its_controller() {
    let setup = "sed -i '/QuorumController/d' server.log;";
    run("migration-left-on-a", setup, "doctor server.log")
        .assert_output(3, "Look for zookeeper.metadata.migration.enable");
    // The wait is harmless if the migration ends in time.
    let setup = "sed -i '150,$d' server.log; echo '[main] INFO Kafka Server started' >>server.log;";
    run("migration-left-on-a", setup, "doctor server.log").assert_output(4, "start succeeded");
}
