//! Tests other cases of the kinds in `tests/data/wrong-verdicts`, and their opposites.
//!
//! `recorded.tar.gz` has the disks and logs of real nodes. Kafka 4.4.0's tool has formatted each
//! `QUORUM-on-VERSION-new`, and `QUORUM-on-VERSION` is that disk after a start of the version. Kafka
//! 3.9.1 has run on `waiting` with the migration enabled, and on `kraft` without it.

use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use crate::support::run_in_copy;

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("wrong-verdicts/{case}"), setup, arguments)
}

fn recorded() -> KafkaHome {
    let home = KafkaHome::without_jars();
    golden::unpack("wrong-verdicts/recorded.tar.gz", home.path());
    home
}

#[track_caller]
fn assert_printed(output: &ScriptOutput, exit: i64, text: &str, case: &str) {
    let is_printed = output.stdout.contains(text) || output.stderr.contains(text);
    assert!(output.exit == exit && is_printed, "{case}: {output:?}");
}

#[test]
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
#[test]
fn a_seed_in_the_older_file_is_not_lost() {
    recorded()
        .bash(
            "cp kraft/data/bootstrap.checkpoint static-on-4.3-new/data
             krabka-format doctor --kafka-version 4.3.1 static-on-4.3-new/data",
        )
        .assert_output(0, "starts");
}

/// No Kafka version reads `bootstrap.records.bin`, so a snapshot hides no removal of its users.
#[test]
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
#[test]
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
#[test]
fn a_later_format_of_a_controller_is_no_lost_seed() {
    recorded()
        .bash(
            "cp static-on-4.4-new/data/__cluster_metadata-0/*.checkpoint kraft/data/__cluster_metadata-0
             rm kraft/data/bootstrap.checkpoint; krabka-format doctor kraft/data",
        )
        .assert_output(0, "starts");
}

#[test]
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

#[test]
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

#[test]
fn a_broker_names_the_migration_without_the_lines_of_its_controller() {
    let setup = "sed -i '/QuorumController/d' server.log;";
    run("migration-left-on-a", setup, "doctor server.log")
        .assert_output(3, "Look for zookeeper.metadata.migration.enable");
    // The wait is harmless if the migration ends in time.
    let setup = "sed -i '150,$d' server.log; echo '[main] INFO Kafka Server started' >>server.log;";
    run("migration-left-on-a", setup, "doctor server.log").assert_output(4, "start succeeded");
}

#[test]
fn an_error_that_a_script_corrects_stands_until_it_is_accepted() {
    let output = run("appended-keys-a", "", "check .");
    assert_printed(&output, 2, "skip it with --exclude", "found");
    let comment = output
        .stderr
        .split('"')
        .find(|part| part.starts_with("# krabka-format"));
    let line = output.stderr.split(':').nth(1).unwrap();
    let setup = format!("sed -i '{line}i {}' server.properties;", comment.unwrap());
    for (setup, arguments, exit) in [
        (&*setup, "check .", 0),
        (&*setup, "kafka-storage check .", 0),
        (&*setup, "check --strict .", 4),
        ("", "kafka-storage check --exclude server.properties .", 0),
    ] {
        assert_printed(
            &run("appended-keys-a", setup, arguments),
            exit,
            "",
            arguments,
        );
    }
    let named = run("appended-keys-a", "", "check server.properties");
    assert!(
        named.exit == 2 && !named.stderr.contains("--exclude"),
        "{named:?}"
    );
}

#[test]
fn an_unread_env_file_withholds_only_the_errors_that_a_variable_can_cure() {
    const PROBE: &str = "/read_only/c\\    healthcheck: {test: kafka-topics.sh --list}";
    for (edit, exit, text) in [
        ("/env_file/d", 2, "Java writes its own logs"),
        (
            "s/env_file.*/env_file: []/; /CLUSTER_ID/a\\      LOG_DIR: $UNSET",
            0,
            "not checked",
        ),
        (
            "/CLUSTER_ID/a\\      LOG_DIR: /logs",
            2,
            "Java writes its own logs in /logs",
        ),
        (
            "/CLUSTER_ID/a\\      KAFKA_LOG_DIRS: /data",
            2,
            "stores its data in /data",
        ),
        (
            "s,/opt/kafka/config,/srv,",
            2,
            "writes the node's configuration",
        ),
        (PROBE, 0, "whether this build of the image has"),
    ] {
        let setup = format!("sed -i '{edit}' compose.yaml;");
        assert_printed(
            &run("log-dir-unread-a", &setup, "check ."),
            exit,
            text,
            edit,
        );
    }
}

#[test]
fn an_unread_variable_may_replace_a_value_of_a_mounted_file() {
    let setup = "rm start.sh; echo 'services: {bus: {image: apache/kafka:4.1.0, env_file: [a.env],
        volumes: [./server.properties:/mnt/shared/config/server.properties]}}' >compose.yaml;";
    let output = run("appended-keys-a", setup, "check compose.yaml");
    assert_printed(
        &output,
        0,
        "a variable that was not read may change",
        "unread",
    );
    let output = run(
        "appended-keys-a",
        &format!("{setup} touch a.env;"),
        "check compose.yaml",
    );
    assert_printed(&output, 2, "controller.listener.names must", "read");
}

#[test]
fn the_log_of_a_client_gets_advice_for_a_client() {
    recorded()
        .bash("krabka-format doctor client.log")
        .assert_output(3, "this client's SCRAM user");
    let line = |level: &str, author: &str, text: &str| {
        format!("echo '[2026-03-02 08:00:00,000] {level} [{author}] {text}' >client.log;")
    };
    let refused =
        "Connection to node -1 failed authentication due to: Invalid username or password";
    let handshake = "Connection to node 1 failed authentication due to: SSL handshake failed";
    let down = "Connection to node 1 (a/192.0.2.1:9092) could not be established.";
    for (setup, exit, text) in [
        (
            line("ERROR", "AdminClient clientId=a", refused),
            3,
            "this client's login",
        ),
        (
            line("ERROR", "Consumer clientId=a, groupId=b", handshake),
            3,
            "this client and a broker",
        ),
        (
            line("WARN", "Producer clientId=a", down),
            4,
            "This client cannot connect",
        ),
        (
            line("INFO", "Producer clientId=a", "Cluster ID: b"),
            4,
            "Pass the log of the broker",
        ),
        (
            line("ERROR", "RaftManager id=1", refused),
            3,
            "The node cannot authenticate",
        ),
    ] {
        let output = run("client-login-a", &setup, "doctor client.log");
        assert_printed(&output, exit, text, &setup);
    }
    // A plugin of a node may have a client.
    let setup = "sed -i '20a[main] INFO a.B - [Producer clientId=metrics] Starting' server.log;";
    run("migration-left-on-a", setup, "doctor server.log")
        .assert_output(3, "waits for a migration");
}

#[test]
fn the_summary_names_the_file_with_the_error() {
    let setup = "rm -r alpha; cd beta; sed -i 's/broker;/broker,/' server.properties
        sed 's/,controller//; s/,CONTROLLER.*//; s/id=1/id=2/; s/:22100/:22200/' server.properties >z.properties
        echo num.io.threads=many >>z.properties; cd ..;";
    run("cluster-misfiled-a", setup, "check .").assert_output(
        2,
        "Cluster beta/server.properties: 1 error, in beta/z.properties.",
    );
}

#[test]
fn only_a_file_of_helm_gets_the_advice_to_run_helm() {
    for (name, content, advice) in [
        ("values.yaml", "a: 1", "helm template"),
        ("prod.yaml", "kraft:\n  enabled: true", "helm template"),
        ("pod.yaml.tpl", "a: {{ .a }}", "helm template"),
        (
            "azure-pipelines.yml",
            "steps:\n- script: kafka-server-start.sh a",
            "CI pipeline",
        ),
        (
            ".gitlab-ci.yml",
            "test:\n  script: kafka-server-start.sh a",
            "CI pipeline",
        ),
        ("site.yml", "- hosts: all\n  tasks: []", "playbook"),
        (
            "cloud-init.yaml",
            "runcmd:\n- kafka-server-start.sh a",
            "that it produces",
        ),
        (
            "server.properties.j2",
            "node.id={{ id }}",
            "that it renders.",
        ),
    ] {
        let home = KafkaHome::without_jars();
        home.write(name, content);
        let output = home.bash(&format!("krabka-format check {name}"));
        assert_printed(&output, 4, advice, name);
        let names_helm = format!("{output:?}").contains("helm");
        assert_eq!(names_helm, advice == "helm template", "{name}: {output:?}");
    }
}
