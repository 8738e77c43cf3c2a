//! What is hidden, and what stays. `tests/tests/storage/secrets.rs` looks for secrets in every output.

use super::{masked, masked_lines};

#[test]
fn hides_a_value_from_its_first_secret_on() {
    for (value, expected) in [
        ("3ssl.key.password=a,b", "3ssl.key.password=***"),
        ("3ssl.keystore.key:a", "3ssl.keystore.key:***"),
        ("3ssl.key.password a", "3ssl.key.password ***"),
        ("3 API_TOKEN: a", "3 API_TOKEN: ***"),
        ("3 user_admin=\"a\";", "3 user_admin=***"),
        ("-----BEGIN PRIVATE KEY----- a", "-----BEGIN***"),
        ("SSL://admin:a@h:1", "SSL://admin:***"),
    ] {
        assert_eq!(masked(value), expected);
    }
}

#[test]
fn leaves_sound_values_whole() {
    for value in [
        "TOKEN://kafka-secret:9092,PASSWORD://api-key:9093",
        "SASL_TOKEN: SASL_SSL,PASSWORD:SSL",
        "1@A://h:1,2@A://h:2",
        "/etc/kafka/secrets/password,/mnt/key=1",
        "/Disks/Name1/IdeaProjects/MyKafkaCluster/Data/Broker12/KafkaLogs/Disk1",
        "User:CN=a,OU=key;User:b",
    ] {
        assert_eq!(masked(value), value);
    }
}

#[test]
fn hides_each_line_of_a_secret_and_no_other() {
    for (file, expected) in [
        (
            "a.b=1\nx.pasword = s\nc.d=2",
            "a.b=1\nx.pasword =***\nc.d=2",
        ),
        ("x.password=s\\\nt.u=v\nc.d=2", "x.password=***\n***\nc.d=2"),
        ("x.password=\nsss\nc.d=2", "x.password=\n***\nc.d=2"),
        ("x.passwordsss\nc.d=2", "x.password***\nc.d=2"),
        (
            " A_KEY: |\n  s: t\n\n  u\n B: 1",
            " A_KEY: ***\n  ***\n\n  ***\n B: 1",
        ),
        ("PW=\"s\nT_U=v\"\nB_C=1", "PW=***\n***\nB_C=1"),
        (
            "- name: A_PASSWORD\n  value: s",
            "- name: A_PASSWORD\n  ***",
        ),
        ("x-a: &a s\nx-b: &b\n  c: 1", "x-a: &a ***\nx-b: &b\n  c: 1"),
        (
            "-----BEGIN A\ns.t=\n-----END A\nc.d=2",
            "-----BEGIN***\n***\n***\nc.d=2",
        ),
        (
            "--node-id 1 --add-scram 'M=[password=s --t]' --standalone \\\n  --log-dir d",
            "--node-id 1 --add-scram *** --standalone \\\n  --log-dir d",
        ),
        (
            "format --add-scram M=[password=s]\nformat --node-id 2",
            "format --add-scram ***\nformat --node-id 2",
        ),
        ("a.b=1\np\0w\0=\0s\0", "a.b=1\n***"),
    ] {
        assert_eq!(masked_lines(file.as_bytes()).join("\n"), expected);
    }
}

#[test]
fn decodes_a_file_as_its_readers_do() {
    assert_eq!(masked_lines(b"\xff\xfep\0w\0=\0s\0\r\0"), ["pw=***", ""]);
    assert_eq!(masked_lines(b"p\0\0\0w\0\0\0"), [""; 0]);
}
