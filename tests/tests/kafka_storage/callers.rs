//! Tests the command lines with which images, Kubernetes operators and Ansible roles call Kafka's
//! tool. Each runs twice, as at a first start and at a restart.

use krabka_format_tests::combined_node::{DYNAMIC, FORMAT, ID, STATIC, node};
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

/// Runs a script twice, asserts that the second run keeps `meta.properties`, and returns the
/// bootstrap metadata.
#[track_caller]
fn run_twice(home: &KafkaHome, script: &str) -> Value {
    let script = format!("set -e; ID={ID}; {script}");
    home.bash(&script).assert_output(0, "");
    let meta_properties = home.bash("cat d1/meta.properties");
    home.bash(&script).assert_output(0, "");
    assert_eq!(
        &home.bash("cat d1/meta.properties"),
        meta_properties.assert_output(0, "node.id=1")
    );
    home.bash("krabka-format info --json d1").json()["metadata"].take()
}

#[test]
fn strimzi_passes_a_release_version_and_custom_providers() {
    let home = node(&[
        STATIC,
        "config.providers=strimzienv,strimzisecrets\n",
        "config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n",
        "config.providers.strimzienv.param.allowlist.pattern=.*\n",
        "config.providers.strimzisecrets.class=io.strimzi.kafka.KubernetesSecretConfigProvider\n",
        "listener.name.controller.ssl.keystore.key=${strimzisecrets:ns/pod:key}\n",
    ]);
    let script = r#"./bin/kafka-storage.sh format -t="$ID" -r="4.1-IV1" -c=server.properties -g"#;
    assert_eq!(run_twice(&home, script)["features"]["metadata.version"], 27);
}

#[test]
fn bitnami_seeds_users_and_voters() {
    let home = node(&[DYNAMIC]);
    let metadata = run_twice(
        &home,
        r#"test -f id || kafka-storage.sh random-uuid >id
        kafka-storage.sh format --config server.properties --ignore-formatted --cluster-id="$ID" \
          --add-scram "SCRAM-SHA-256=[name=user,password=pw]" --add-scram "SCRAM-SHA-512=[name=user,password=pw]" \
          --feature=kraft.version=1 --initial-controllers="1@c1:9093:$(cat id)""#,
    );
    assert_eq!(metadata["users"].as_array().unwrap().len(), 2);
    assert_eq!(metadata["dynamic"], true);
    home.bash(r#"grep -x "directory.id=$(cat id)" d1/meta.properties"#)
        .assert_output(0, "directory.id");
}

#[test]
fn confluent_looks_for_the_words_already_formatted() {
    let home = node(&[STATIC]);
    home.bash("rm -r libs").assert_output(0, "");
    home.write("share/java/kafka/kafka-metadata-7.9.0-ccs.jar", "");
    let script = r#"result=$(kafka-storage format --cluster-id=MkU3OEVBNTcwNTJENDM2Qk -c server.properties 2>&1) ||
        echo $result | grep -i "already formatted""#;
    assert_eq!(run_twice(&home, script)["features"]["metadata.version"], 21);
    home.bash("cat d1/meta.properties")
        .assert_output(0, "cluster.id=MkU3OEVBNTcwNTJENDM2Qk\n");
}

#[test]
fn cp_ansible_runs_info_first() {
    let home = node(&[STATIC]);
    let script = r#"code=0; kafka-storage info -c server.properties || code=$?
        if [ $code = 1 ]; then
          kafka-storage format -t="$(kafka-storage random-uuid)" -c server.properties --ignore-formatted \
            --add-scram 'SCRAM-SHA-512=[name=admin,password=admin-secret]'
        fi"#;
    assert_eq!(
        run_twice(&home, script)["users"].as_array().unwrap().len(),
        1
    );
}

#[test]
fn testcontainers_stackable_debezium_nixos_and_entry_points_format() {
    for (quorum, script) in [
        (STATIC, r#"kafka-storage format --ignore-formatted -t "$ID" -c server.properties"#),
        (
            DYNAMIC,
            r#"bin/kafka-storage.sh format --cluster-id "$ID" --config server.properties --ignore-formatted \
              --initial-controllers 1@c1:9093:AQIDBAUGBwgJCgsMDQ4PEA"#,
        ),
        (
            DYNAMIC,
            "KAFKA_HOME=$PWD; test -f d1/meta.properties ||
              $KAFKA_HOME/bin/kafka-storage.sh format --standalone -t $ID -c $KAFKA_HOME/server.properties",
        ),
        (STATIC, r#"$PWD/bin/kafka-storage.sh format -t "$ID" -c server.properties --ignore-formatted"#),
        (
            DYNAMIC,
            "mkdir -p d1; if kafka-storage info -c server.properties | grep 'is not formatted'; then
              kafka-storage.sh format -t $(kafka-storage.sh random-uuid) -c server.properties -N; fi",
        ),
    ] {
        let metadata = run_twice(&node(&[quorum]), script);
        assert_eq!(metadata["features"]["metadata.version"], 30, "{script}");
    }
}

#[test]
fn prints_no_secret() {
    let home = node(&[STATIC, "ssl.key.password=hunter2\n"]);
    home.write("users", "SCRAM-SHA-256=[name=bob,password=hunter2]\n");
    for (flags, exit) in [
        ("-S 'SCRAM-SHA-256=[name=a,pasword=hunter2]'", 1),
        ("-S SCRAM-SHA-256=[name=a, password=hunter2]", 1),
        ("--add-sram 'SCRAM-SHA-256=[name=a,password=hunter2]'", 1),
        ("--add-scram-file users --dry-run", 0),
        ("--add-scram-file users", 0),
    ] {
        let output = home.bash(&format!("{FORMAT} {flags} 2>&1"));
        output.assert_output(exit, "");
        let keys = output.stdout.matches("Key=[").count();
        assert_eq!(keys, output.stdout.matches("Key=[hidden]").count());
        assert!(!output.stdout.contains("hunter2"), "{output:#?}");
    }
    home.bash("krabka-format info d1").assert_output(0, "bob");
}

#[test]
fn prints_a_json_report_and_identifies_itself() {
    let home = node(&[STATIC]);
    for (flags, changed) in [("--dry-run", false), ("", true), ("-g", false)] {
        let report = home
            .bash(&format!("{FORMAT} --json {flags}"))
            .assert_output(0, "")
            .json();
        krabka_format_tests::schema::assert_valid("report", &report);
        assert_eq!(report["changed"], json!(changed), "{flags}");
    }
    home.bash("kafka-storage --version")
        .assert_output(0, "of krabka-format");
}
