//! Puts Kafka's launchers into the `PATH` of a cluster's directory.

use krabka_format_kafka_tests::release::{Release, repository};
use krabka_format_tests::storage::KafkaHome;

/// Installs `kafka-run-class.sh`, the only program of Kafka that `finish.sh` needs.
pub(crate) fn install_run_class(release: Release, home: &KafkaHome) {
    let script = format!(
        r#"export STAND_IN_JARS='{jars}/*'
export STAND_IN_OPTIONS='-XX:+UseSerialGC
-XX:TieredStopAtLevel=1
-Xlog:disable
-XX:SharedArchiveFile={jars}/classes.jsa
-Djava.io.tmpdir={home}'
exec '{repository}/tests/kafka/kafka-run-class.sh' "$@""#,
        jars = release.jars().display(),
        home = home.path().display(),
        repository = repository().display(),
    );
    install(home, "run-class", &script);
}

/// Installs the tools of Kafka 4.3 that a restore names, or that `finish.sh` of 0.4.0 calls.
pub(crate) fn install_command_line_tools(home: &KafkaHome) {
    for (name, class) in [
        ("configs", "kafka.admin.ConfigCommand"),
        (
            "consumer-groups",
            "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
        ),
        (
            "delete-records",
            "org.apache.kafka.tools.DeleteRecordsCommand",
        ),
        (
            "metadata-quorum",
            "org.apache.kafka.tools.MetadataQuorumCommand",
        ),
        (
            "share-groups",
            "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
        ),
        ("topics", "org.apache.kafka.tools.TopicCommand"),
        ("transactions", "org.apache.kafka.tools.TransactionsCommand"),
    ] {
        install(
            home,
            name,
            &format!(r#"exec kafka-run-class.sh {class} "$@""#),
        );
    }
}

fn install(home: &KafkaHome, name: &str, script: &str) {
    let path = format!("bin/kafka-{name}.sh");
    // A child that another thread forks could inherit an open file, which then cannot be executed.
    home.write("launcher", format!("#!/bin/sh\n{script}\n"));
    home.bash(&format!("install launcher {path}"))
        .assert_output(0, "");
}
