//! No output has a secret, or a part of one, however its file is damaged.

use krabka_format_core::config::masked_lines;
use krabka_format_tests::memory::MemoryFilesystem;
use krabka_format_tests::platform::MemoryPlatform;
use krabka_format_tests::random::Random;
use krabka_format_tests::storage::Home;

use super::{FORMAT, ID, STATIC, node};

/// Each part of a planted secret begins with these letters, which no message has.
const MARK: &str = "qzx";

/// The signs at which rules cut a value, or that YAML and Compose give a meaning.
const SIGNS: [&str; 12] = ["", ",", ":", "@", "$", "=", ";", "/", ".", "-", "!", "://"];

/// A `%` stands for a password, and a `^` for a line of a private key.
const PROPERTIES: &str = r#"process.roles=broker,controller
ssl.key.password=%
node.id=1
ssl.keystore.password = %
listeners=SASL_SSL://:9092,CONTROLLER://:9093
ssl.truststore.password:%
controller.listener.names=CONTROLLER
delegation.token.secret.key=%
controller.quorum.voters=1@localhost:9093
listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
  required username="a" password="%" \
  user_a="%";
listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
ssl.keystore.key=-----BEGIN PRIVATE KEY----- \
^ \
^ \
-----END PRIVATE KEY-----
log.dirs=/d1
confluent.license=%
inter.broker.listener.name=SASL_SSL
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
ssl.truststore.location=/t.jks
log.cleanup.policy=delete
metrics.recording.level=INFO
max.connections.per.ip.overrides=h:1
"#;

const COMPOSE_LIST: &str = r#"services:
  k:
    image: apache/kafka:4.3.1
    env_file:
      - k.env
    environment:
      - KAFKA_SSL_KEY_PASSWORD=%
      - KAFKA_NODE_ID=1
      - KAFKA_SSL_KEYSTORE_PASSWORD=%
      - KAFKA_PROCESS_ROLES=broker,controller
      - KAFKA_DELEGATION_TOKEN_SECRET_KEY=%
      - KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:9093
      - KAFKA_SASL_JAAS_CONFIG=M required password="%";
      - KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093
      - KAFKA_OPTS=-Djavax.net.ssl.keyStorePassword=%
      - KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_LOG_DIRS=/d1
      - DATABASE_PASSWORD=%
      - CLUSTER_ID=c
"#;

const COMPOSE_MAP: &str = r#"services:
  k:
    image: apache/kafka:4.3.1
    environment:
      KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://k:9092"
      KAFKA_SSL_KEY_PASSWORD: "%"
      KAFKA_NODE_ID: '1'
      KAFKA_SSL_KEYSTORE_PASSWORD: '%'
      KAFKA_PROCESS_ROLES: >-
        broker
      KAFKA_SSL_KEYSTORE_KEY: |
        -----BEGIN PRIVATE KEY-----
        ^
        -----END PRIVATE KEY-----
      KAFKA_CONTROLLER_QUORUM_VOTERS: 2@c:9093
      KAFKA_SASL_JAAS_CONFIG: >
        M required
        password="%"
        user_a="%";
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_SSL_TRUSTSTORE_PASSWORD: %
"#;

const MANIFEST: &str = r#"apiVersion: v1
kind: Pod
metadata: {name: k}
spec:
  containers:
    - image: apache/kafka:4.3.1
      command:
        - sh
        - -c
        - |
          export KAFKA_SSL_KEY_PASSWORD='%'
          export KAFKA_NODE_ID=1
          exec /etc/kafka/docker/run
      env:
        - value: "%"
          name: KAFKA_SSL_KEYSTORE_PASSWORD
        - {name: KAFKA_PROCESS_ROLES, value: broker}
        - {value: "%", name: API_TOKEN}
        - {name: KAFKA_SASL_JAAS_CONFIG, value: 'M required password="%";'}
        - {name: KAFKA_NUM_PARTITIONS, value: "3"}
"#;

const ENV_FILE: &str = r#"KAFKA_NUM_PARTITIONS="3"
KAFKA_SSL_TRUSTSTORE_PASSWORD="%"
KAFKA_LOG_CLEANUP_POLICY='delete'
export KAFKA_CLIENT_PASSWORDS='%'
KAFKA_NUM_IO_THREADS=8
KAFKA_CONFLUENT_LICENSE=%
"#;

const FLAGS: &str = r"--node-id 1 --log-dir /d1 --cluster-id 4L6g3nShT-eMCtK--X86sw \
  --add-scram 'SCRAM-SHA-256=[name=a,password=%]' \
  --release-version 4.0
krabka-format --node-id 2 --log-dir /d1 -S SCRAM-SHA-512=[name=a,password=%] --cluster-id x
";

/// Returns a file with secrets in it.
fn planted(template: &str, random: &mut Random) -> Vec<String> {
    let mut text = String::new();
    for character in template.chars() {
        match character {
            '%' => {
                let [first, second] = [random.pick(&SIGNS), random.pick(&SIGNS)];
                text.extend([MARK, "A1", first, MARK, "B2", second, MARK, "C3"]);
            }
            '^' => text.push_str(&[MARK, "MII0+", MARK, "EVw9/"].concat().repeat(4)),
            other => text.push(other),
        }
    }
    text.lines().map(String::from).collect()
}

/// Makes one slip of an editor. None changes the name of a secret.
fn damage(lines: &mut Vec<String>, random: &mut Random) {
    let mut any_line = || random.below(lines.len() as u64);
    let (at, other) = (any_line(), any_line());
    let line = lines[at].clone();
    match random.below(10) {
        0 | 1 => lines[at].push('\\'),
        2 => lines[at] = line.replacen("- ", "  ", 1),
        3 => lines[at] = line.trim_end_matches(['\\', '"', '\'']).into(),
        4 => lines[at].insert_str(0, "  "),
        5 => lines[at] = line.trim_start().into(),
        6 => lines.insert(other, line),
        7 => lines.swap(at, other),
        _ if at + 1 < lines.len() => {
            let next = lines.remove(at + 1);
            lines[at].extend([random.pick(&["", " "]), next.trim_start()]);
        }
        _ => {}
    }
}

/// Returns all that the commands print about a file.
fn outputs(name: &str, text: &str) -> Vec<String> {
    let disk = MemoryFilesystem::new();
    let mut platform = MemoryPlatform::new(&disk).input(name, text);
    let mut checked = name;
    if name == "k.env" {
        checked = "compose.yaml";
        platform = platform.input(checked, COMPOSE_LIST);
    }
    for style in ["--json", "--github"] {
        platform.run_storage(&["check", style, checked]);
    }
    platform.run(&["check", name]);
    platform.run(&["check", "--json", name]);
    if name == "server.properties" {
        platform.run_storage(&["format", "-t", ID, "-c", name]);
        platform.run_storage(&["format", "-t", ID, "-c", name, "-g", "--json"]);
        platform.run_storage(&["info", "-c", name]);
        platform.run_storage(&["doctor", "-c", name]);
        platform.run_storage(&["doctor", "-c", name, "--json"]);
        platform.run_storage(&["properties", "-c", name, "--output", "/written"]);
    }
    [platform.stdout, platform.stderr].concat()
}

#[test]
fn no_damage_brings_a_secret_into_any_output() {
    let mut random = Random::new(53);
    let mut with_a_mask = 0;
    for (name, template) in [
        ("server.properties", PROPERTIES),
        ("compose.yaml", COMPOSE_LIST),
        ("compose.yaml", COMPOSE_MAP),
        ("pod.yaml", MANIFEST),
        ("k.env", ENV_FILE),
        ("flags", FLAGS),
    ] {
        for _ in 0..100 {
            let mut lines = planted(template, &mut random);
            for _ in 0..=random.below(3) {
                damage(&mut lines, &mut random);
            }
            let text = lines.join("\n");
            let printed = outputs(name, &text);
            with_a_mask += usize::from(printed.iter().any(|line| line.contains("***")));
            let masked = masked_lines(text.as_bytes());
            assert_eq!(masked.len(), lines.len());
            for line in printed.iter().chain(&masked) {
                assert!(!line.to_lowercase().contains(MARK), "{line}\n\n{text}");
            }
        }
    }
    // The damage does move secrets into values that messages repeat.
    assert!(with_a_mask > 30, "{with_a_mask}");
}

#[test]
fn shows_the_value_of_a_variable_only_below_a_harmless_name() {
    let text = "- name: A_PASSWORD\n  value: a\n- name: B\n  value: b\n- value: c\n  name: C";
    let lines = masked_lines(text.as_bytes());
    assert_eq!(
        [&lines[1], &lines[3], &lines[4]],
        ["  ***", "  value: b", "***"]
    );
}

#[test]
fn a_forgotten_dash_shows_the_swallowed_name_only() {
    let home = Home::bare();
    let file = COMPOSE_LIST.replace('%', "hunter2");
    let file = file.replace("- KAFKA_SSL_KEYSTORE_PASS", "  KAFKA_SSL_KEYSTORE_PASS");
    home.write("compose.yaml", file);
    home.write("k.env", "");
    home.bash("kafka-storage check compose.yaml").says(
        2,
        "compose.yaml:8: k: Invalid value 1 KAFKA_SSL_KEYSTORE_PASSWORD=*** for configuration",
    );
}

#[test]
fn names_a_variable_in_a_password_only_if_it_has_braces() {
    let home = Home::bare();
    home.write("compose.yaml", COMPOSE_LIST.replace('%', "x"));
    for (password, expected) in [
        ("pa$S3CRET", "need a variable in KAFKA_A_PASSWORD"),
        ("${FROM_VAULT}", "need FROM_VAULT"),
    ] {
        home.write("k.env", format!("KAFKA_A_PASSWORD={password}"));
        let ran = home.bash("kafka-storage check compose.yaml");
        assert!(!ran.says(0, expected).stdout.contains("S3CRET"));
    }
}

#[test]
fn masks_no_command_that_follows_a_credential() {
    for first_words in ["", "format", "krabka-format", "krabka-format format", "-g"] {
        let line = |id| {
            format!(
                "{first_words} --node-id {id} --log-dir d --cluster-id {ID} --add-scram \
                 SCRAM-SHA-256=[name=a,password=hunter2]\n"
            )
        };
        let home = Home::bare();
        home.write("flags", line(1) + &line(2));
        let ran = home.bash("krabka-format check --json flags");
        assert_eq!(ran.says(0, "").json()["nodes"], 2, "{first_words}");
    }
}

#[test]
fn creates_no_directory_that_is_named_after_a_password() {
    let home = node(&[STATIC, "log.dirs=d2\\\nssl.key.password=hunter2"]);
    home.bash(FORMAT).says(1, "taken in the next line");
    assert_eq!(home.bash("ls -d d2*").stdout, "");
}

#[test]
fn hides_a_secret_in_a_variable_and_in_an_override() {
    let home = node(&[STATIC]);
    for command in [
        "KAFKA_NODE_ID='1 KAFKA_A_PASSWORD=hunter2' kafka-storage doctor --from-environment",
        "kafka-storage doctor -c server.properties --override 'node.id=1 KAFKA_A_PASSWORD=hunter2'",
    ] {
        home.bash(command).says(2, "1 KAFKA_A_PASSWORD=*** for");
    }
}
