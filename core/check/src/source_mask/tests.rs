//! Tests of what is masked and what stays visible. `tests/tests/check/secrets.rs` also searches
//! every output for secrets.

use krabka_format_config::mask::known::ValueSyntax;
use krabka_format_config::mask::value::mask_value;

use super::lines::{masked_lines, without_value};

#[track_caller]
fn assert_shown(key: &str, value: &str, expected: &str) {
    assert_eq!(
        mask_value(value, ValueSyntax::for_key(key).unwrap()),
        expected
    );
}

#[test]
fn hides_the_value_of_each_key_that_is_not_known_to_be_harmless() {
    for key in [
        "ssl.key.password",
        "listener.name.a.plain.sasl.jaas.config",
        "vendor.login",
        "config.providers.a.param.login",
    ] {
        assert_eq!(ValueSyntax::for_key(key), None, "{key}");
    }
}

#[test]
fn hides_a_secret_that_is_joined_to_a_harmless_value() {
    for (key, value, expected) in [
        ("node.id", "3login=a,b", "3login=***"),
        ("node.id", "3vendor.login:a", "3vendor.login:***"),
        ("node.id", "3vendor.login a", "3vendor.login ***"),
        ("node.id", "3 pin: 1234", "3 pin: ***"),
        ("log.dirs", "/d A_LOGIN: a", "/d A_LOGIN: ***"),
        ("log.dirs", "/dvendor.login=a", "/dvendor.login=***"),
        ("log.dirs", "/d user_a=\"a\";", "/d user_a=***"),
        ("node.id", "-----BEGIN PRIVATE KEY----- a", "-----BEGIN***"),
        ("listeners", "SSL://admin:a@h:1", "SSL://admin:***"),
        ("listeners", "https://token@h/a", "https://***"),
        ("listeners", "h:1,admin:a@b@h:2", "h:1,admin:***"),
    ] {
        assert_shown(key, value, expected);
    }
}

#[test]
fn shows_valid_values_in_full() {
    for (key, value) in [
        (
            "listeners",
            "TOKEN://secret.example:9092, PASSWORD://[::1]:9093",
        ),
        ("listener.security.protocol.map", "A_TOKEN: sasl_ssl,B:SSL"),
        (
            "controller.quorum.voters",
            "1@A://a.example:1,2@A://b.example:2",
        ),
        ("log.dirs", "/etc/kafka/secrets/password,/mnt/key=1,/a.b c"),
        (
            "log.dirs",
            "/Disks/Name1/IdeaProjects/MyKafkaCluster/Data/Broker12/KafkaLogs/Disk1",
        ),
        ("super.users", "User:kafka@EXAMPLE.COM;User:b"),
        ("super.users", "User:CN=a.b,OU=key;User:b"),
        ("listener.name.a.ssl.client.auth", "required"),
    ] {
        assert_shown(key, value, value);
    }
}

#[test]
fn shows_only_the_harmless_parts_of_a_line() {
    for (file, expected) in [
        ("node.id = 1\nx.login = s", "node.id = 1\nx.login = ***"),
        ("node.id=1 # s", "node.id=1 #***"),
        (
            "x.login=s\\\nt: u\nnode.id=1",
            "x.login=***\n***\nnode.id=1",
        ),
        ("admin:s\nssl.key.passwordsss", "***\n***"),
        (
            " A_B: |\n  user: t\n image: a",
            " A_B: ***\n  ***\n image: a",
        ),
        (
            "- name: KAFKA_NODE_ID\n  value: 1",
            "- name: KAFKA_NODE_ID\n  value: 1",
        ),
        ("- name: A\n  value: s", "- name: A\n  value: ***"),
        ("- {name: A, value: s}", "- {name: A, value: ***"),
        ("ports:\n- 1:1\nargs:\n- s", "ports:\n- 1:1\nargs:\n- ***"),
        ("kind: Secret\n---\nkind: Pod", "kind: ***\n---\nkind: Pod"),
        (
            "--node-id 1 -S 'M=[password=s --log-dir t]' -g u \\\n  --log-dir=d",
            "--node-id 1 -S *** *** -g *** \\\n  --log-dir=d",
        ),
    ] {
        assert_eq!(masked_lines(file.as_bytes()).join("\n"), expected);
    }
}

#[test]
fn keeps_only_the_name_of_a_refused_line() {
    assert_eq!(without_value("  - image: a"), "  - image: ***");
}

#[test]
fn decodes_a_file_as_its_readers_do() {
    assert_eq!(
        masked_lines(b"\xff\xfea\0.\0b\0=\0s\0\r\0"),
        ["a.b=***", ""]
    );
    assert_eq!(masked_lines(b"p\0\0\0w\0\0\0"), [""; 0]);
}

#[test]
fn shows_only_the_format_in_a_line_of_a_script() {
    for (line, expected) in [
        (
            "  sudo -u kafka bin/kafka-storage.sh format -c a --add-scram b",
            "  ***kafka-storage.sh format -c a --add-scram ***",
        ),
        (
            "Pin=1234 kafka-storage format -g",
            "*** kafka-storage format -g",
        ),
        ("echo 'a kafka-storage --pin'", "***"),
        ("run kafka-storage secret", "***"),
    ] {
        assert_eq!(masked_lines(line.as_bytes()), [expected]);
    }
}
