//! Tests how `kafka-storage` detects the Kafka version to imitate. The expected metadata versions
//! are those of each release's own tool.

use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_tests::combined_node::{COMBINED, FORMAT, ID, STATIC, node};
use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

/// Removes the default jar, and defines the shell function `jar DIRECTORY VERSION` to create one.
const JAR: &str = "jar() { mkdir -p $1; touch $1/kafka-metadata-$2.jar; }; rm -r libs;";

#[test]
fn takes_the_version_from_the_first_source_that_has_one() {
    for (setup, flags, version) in [
        (
            "jar libs 4.4.0; KAFKA_VERSION=4.3",
            "--kafka-version 3.9.1",
            "3.9-IV0",
        ),
        (
            "jar libs 4.1.1; jar k/libs 4.4.0; KAFKA_HOME=k",
            "",
            "4.1-IV1",
        ),
        (
            "jar k/libs 4.4.0; KAFKA_HOME=k KAFKA_VERSION=3.9.1",
            "",
            "4.4-IV2",
        ),
        ("jar share/java/kafka 8.1.0-ce;", "", "4.1-IV1"),
        ("KAFKA_VERSION=4.3.1", "", "4.3-IV0"),
        ("", "-r 4.1", "4.1-IV1"),
        ("jar libs 5.0.0;", "-r 4.1", "4.1-IV1"),
    ] {
        let output = node(&[STATIC]).bash(&format!("{JAR} {setup} {FORMAT} {flags}"));
        output.assert_output(0, &format!("with metadata.version {version}."));
    }
}

#[test]
fn refuses_a_missing_ambiguous_or_unknown_version() {
    for (setup, flags, text) in [
        (
            "",
            "",
            "--kafka-version or --release-version, set KAFKA_HOME or KAFKA_VERSION",
        ),
        (
            "jar libs 4.1.1; jar libs 4.3.1;",
            "",
            "several Kafka versions",
        ),
        ("jar libs 5.0.0;", "", "'5.0.0'"),
        ("KAFKA_VERSION=latest", "", "'latest'"),
        ("jar libs 4.1.1;", "-r 4.3", "4.3"),
    ] {
        let home = node(&[STATIC]);
        home.bash(&format!("{JAR} {setup} {FORMAT} {flags}"))
            .assert_output(1, text);
        assert!(!home.path().join("d1").exists());
    }
}

#[test]
fn restarts_and_adds_a_disk_without_a_release() {
    let home = node(&[STATIC]);
    home.bash(&format!("{FORMAT} -r 3.9")).assert_output(0, "");
    let again = home.bash(&format!("{JAR} {FORMAT} -g"));
    assert_eq!(again.assert_output(0, "already formatted").stderr, "");
    home.bash(&format!(
        "echo log.dirs=d1,d2 >>server.properties; {FORMAT} -g"
    ))
    .assert_output(0, "Formatting data directory d2");
}

#[test]
fn names_the_release_that_works_for_a_later_kafka() {
    let newest = KafkaRelease::LATEST.name();
    for (setup, flags) in [
        ("jar libs 4.99.0;", ""),
        ("jar libs 4.99.0;", "-r 4.99"),
        ("", "--kafka-version 5.0.1 -r 5.0"),
    ] {
        let home = node(&[STATIC]);
        let format = format!("{FORMAT} {flags}");
        home.bash(&format!("{JAR} {setup} {format} -g"))
            .assert_output(1, &format!("pass --release-version {newest}"));
        home.bash(&format!("{format} -r {newest}"))
            .assert_output(0, &format!("with metadata.version {newest}-IV"));
        home.bash(&format!("{format} -g -f later.version=1"))
            .assert_output(0, "already formatted");
        home.bash(&format!("{format} -g -t other"))
            .assert_output(1, "Invalid cluster.id");
        home.bash(&format!(
            "echo log.dirs=d1,d2 >>server.properties; {format} -g"
        ))
        .assert_output(0, "Formatting data directory d2");
    }
}

/// 4.5-IV0 is an unstable version of Kafka 4.4.0, and unknown to Kafka 4.1.1.
#[test]
fn warns_only_if_the_installed_jars_lack_an_unstable_version() {
    let unstable = "echo unstable.feature.versions.enable=true >>server.properties";
    for (installed, should_warn) in [("4.4.0", false), ("4.1.1", true)] {
        let format = format!("{FORMAT} --kafka-version 4.4.0 -r 4.5-IV0 2>stderr");
        let home = node(&[STATIC]);
        home.bash(&format!("{JAR} jar libs {installed}; {unstable}; {format}"))
            .assert_output(0, "4.5-IV0");
        let stderr = std::fs::read_to_string(home.path().join("stderr")).unwrap();
        assert_eq!(stderr.contains("installed jars"), should_warn, "{stderr}");
    }
}

/// Kafka 4.4.0 stops on 4.5-IV0, unless its configuration allows unstable versions.
#[test]
fn doctor_never_passes_an_unknown_version() {
    let format = format!(
        "krabka-format --kafka-version=4.4.0 --unstable-feature-versions-enable -r 4.5-IV0 --log-dir d1 \
         --node-id 1 -t {ID}"
    );
    let doctor = "kafka-storage doctor -c server.properties --json";
    for (setup, flag, verdict, exit, code) in [
        (
            "",
            "--kafka-version 4.4.0",
            "fails",
            3,
            "level-not-supported",
        ),
        (
            "",
            "--kafka-version 4.99.0",
            "unknown",
            4,
            "unknown-release",
        ),
        (
            "",
            "--kafka-version 8.99.0",
            "unknown",
            4,
            "unknown-release",
        ),
        ("jar libs 5.0.0;", "", "unknown", 4, "unknown-release"),
        ("KAFKA_VERSION=latest", "", "unknown", 4, "unknown-release"),
    ] {
        let home = node(&[STATIC]);
        home.bash(&format).assert_output(0, "4.5-IV0");
        let output = home.bash(&format!("{JAR} {setup} {doctor} {flag}"));
        let report = output.assert_output(exit, code).json();
        assert_eq!(report["verdict"], verdict, "{output:#?}");
        assert_eq!(report["findings"][0]["code"], code, "{output:#?}");
    }
}

#[test]
fn distinguishes_patch_versions() {
    // The sources of `StorageTool` have this check from 3.9.2, 4.0.2 and 4.1.1 on.
    for (version, exit) in [
        ("3.9", 0),
        ("4.0.1", 0),
        ("4.0.2", 1),
        ("4.1.0", 0),
        ("4.1.2", 1),
    ] {
        node(&[STATIC])
            .bash(&format!("{FORMAT} -s --kafka-version {version}"))
            .assert_output(exit, "");
    }
}

#[test]
fn a_restart_notes_the_error_that_it_skips() {
    let home = node(&[STATIC]);
    home.bash(FORMAT).assert_output(0, "");
    let provided =
        "config.providers=x\nconfig.providers.x.class=org.example.Secrets\nnode.id=${x:id}";
    home.write("server.properties", [COMBINED, STATIC, provided].concat());
    let output = home.bash(&format!("{FORMAT} -g --json"));
    let report = output.assert_output(0, "needs the config provider").json();
    assert_eq!(
        (&report["nodeId"], &report["notes"][0]["code"]),
        (&json!(1), &json!("refusal-waived"))
    );
    home.bash("kafka-storage info -c server.properties")
        .assert_output(0, "needs the config provider");
    home.bash(FORMAT)
        .assert_output(1, "needs the config provider");
}

#[test]
fn refuses_to_add_a_directory_with_an_unexpanded_variable() {
    let home = node(&[STATIC]);
    home.bash(&format!(
        "{FORMAT} && echo 'log.dirs=d1,${{X}}' >>server.properties"
    ))
    .assert_output(0, "");
    home.bash(&format!("{FORMAT} -g"))
        .assert_output(1, "no config provider has expanded");
    assert!(!home.path().join("${X}").exists());
}

#[test]
fn only_info_accepts_a_zookeeper_configuration() {
    let home = KafkaHome::with_version("3.9.1");
    home.write(
        "server.properties",
        "zookeeper.connect=z:2181\nbroker.id=1\nlog.dirs=d1\n",
    );
    home.write(
        "d1/meta.properties",
        format!("version=0\nbroker.id=1\ncluster.id={ID}\n"),
    );
    home.bash("kafka-storage info -c server.properties")
        .assert_output(0, "Found metadata: {broker.id=1, ");
    home.bash(&format!("{FORMAT} -g"))
        .assert_output(1, "appears to be for a legacy cluster");
}

#[test]
fn info_prints_the_version_of_a_newer_meta_properties() {
    let home = KafkaHome::without_jars();
    home.write(
        "server.properties",
        "process.roles=controller\nnode.id=1\nlog.dirs=d1\ncontroller.listener.names=C\n\
         listeners=C://a:9093\ncontroller.quorum.voters=1@a:9093\n",
    );
    home.write(
        "d1/meta.properties",
        format!("version=2\nnode.id=1\ncluster.id={ID}\n"),
    );
    home.bash("kafka-storage info -c server.properties --kafka-version 9.0.0")
        .assert_output(0, "node.id=1, version=2}");
}
