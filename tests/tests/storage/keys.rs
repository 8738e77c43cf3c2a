//! Keys and values in `format` and `check`. `tests/kafka/tests/keys` compares them with Kafka.

use super::{FORMAT, STATIC, node};

/// Kafka 4.3.1 refuses each of these lines with this message.
const REFUSED: [(&str, &str); 4] = [
    (
        "message.max.bytes=",
        "for configuration message.max.bytes: Not a number of type INT",
    ),
    (
        "log.retention.bytes=10GB",
        "Invalid value 10GB for configuration log.retention.bytes: Not a number of type LONG",
    ),
    (
        "log.cleanup.policy=compacted",
        "Invalid value compacted for configuration log.cleanup.policy: String must be one of: \
         compact, delete",
    ),
    (
        "replica.fetch.wait.max.ms=40000",
        "requirement failed: replica.socket.timeout.ms should always be at least \
         replica.fetch.wait.max.ms to prevent unnecessary socket timeouts",
    ),
];

#[test]
fn check_refuses_a_value_in_kafkas_words() {
    for (line, message) in REFUSED {
        let ran = node(&[STATIC, line]).bash("kafka-storage check server.properties");
        assert_ne!(ran.exit, 0);
        ran.says(ran.exit, "server.properties:7")
            .says(ran.exit, message);
    }
}

#[test]
fn format_notes_such_a_value_and_continues() {
    let plain = node(&[STATIC]).bash(FORMAT);
    for (line, message) in REFUSED {
        let ran = node(&[STATIC, line]).bash(FORMAT);
        ran.says(0, "server.properties:7: Kafka refuses this value")
            .says(0, message);
        assert_eq!(ran.stdout, plain.stdout);
    }
}

#[test]
fn an_ignored_key_is_a_note_of_check_only() {
    let home = node(&[STATIC, "num.partition=3\nzookeeper.connect=localhost:2181"]);
    let checked = home.bash("kafka-storage check server.properties");
    checked
        .says(0, "Did you mean num.partitions?")
        .says(0, "was removed in Kafka 4.0");
    assert_eq!(home.bash(FORMAT), node(&[STATIC]).bash(FORMAT));
}
