//! Puts Kafka's tools into the `PATH` of a cluster's folder.

use krabka_format_kafka_tests::cluster::Client;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::Home;
use serde_json::json;

/// The tools work until the returned JVM is dropped. With `OWN_JVM=1`, each is a process, as for users.
pub(crate) fn install(release: Release, home: &Home) -> Client {
    let mut jvm = Client::of(release, home.path(), "Tools");
    let (port, jars) = (jvm.succeed(&json!({}), "port", json!({})), release.jars());
    for (name, class) in [
        ("configs", "ConfigCommand"),
        ("console-consumer", "consumer.ConsoleConsumer"),
        ("consumer-groups", "consumer.group.ConsumerGroupCommand"),
        ("leader-election", "LeaderElectionCommand"),
        ("metadata-quorum", "MetadataQuorumCommand"),
        ("topics", "TopicCommand"),
        ("transactions", "TransactionsCommand"),
    ] {
        let package = if name == "configs" && release != Release::V4_4_0 {
            "kafka.admin"
        } else {
            "org.apache.kafka.tools"
        };
        // The consumer counts its records in a static field.
        let script = format!(
            r#"#!/bin/bash
if [[ $OWN_JVM || {name} == console-consumer ]]; then
    exec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
        -cp '{}/*' {package}.{class} "$@"
fi
exec 3<>/dev/tcp/127.0.0.1/{port}
printf '%s\n' {package}.{class} $# "$@" >&3
read -r code <&3
cat <&3
exit "$code"
"#,
            jars.display()
        );
        home.write(&format!("bin/kafka-{name}.sh"), script);
        home.bash(&format!("chmod +x bin/kafka-{name}.sh"))
            .says(0, "");
    }
    jvm
}
