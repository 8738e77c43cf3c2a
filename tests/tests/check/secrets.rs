//! Tests that no output contains any part of a secret, however the file that holds it is damaged.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_check::source_mask::masked_lines;
use krabka_format_tests::combined_node::{FORMAT, ID, STATIC, node};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;

/// Each part of a planted secret begins with these letters, which no message has.
const MARKER: &str = "qzx";

const NUMERIC_SECRET: &str = "73519";

/// Characters at which rules split a value, or that are special in YAML or Compose.
const SEPARATORS: [&str; 12] = ["", ",", ":", "@", "$", "=", ";", "/", ".", "-", "!", "://"];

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
vendor.login=%
metrics.recording.level=INFO
rsm.config.storage.aws.access=%
config.providers.vault.param.login=%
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
      - KAFKA_LOG_DIRS=/tmp/d1
      - DATABASE_LOGIN=%
      - KAFKA_NUM_PARTITIONS=3
      - KAFKA_VENDOR_AUTH=%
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
      KAFKA_NUM_PARTITIONS: 3
      SENTRY_DSN: %
"#;

const COMPOSE_FLOW: &str = r#"x-login: &login "%"
services:
  k: {image: "apache/kafka:4.3.1", environment: {KAFKA_NODE_ID: x, A_LOGIN: "%", B_LOGIN: *login}}
  l:
    image: apache/kafka:4.3.1
    environment: [KAFKA_NODE_ID=1, "A_LOGIN=%", KAFKA_PROCESS_ROLES=none]
    command: [sh, -c, "login admin '%' && exec /etc/kafka/docker/run"]
    labels: {login: "%"}
    healthcheck: {test: "probe --as admin '%'"}
  m:
    image: apache/kafka:4.3.1
    environment: {KAFKA_NODE_ID: 2, KAFKA_PROCESS_ROLES: broker}
    command: kafka-server-start.sh /s.properties --override 'vendor.login=%'
  db:
    image: postgres
    environment:
      login: "%"
    command: serve --login '%'
"#;

/// Files that a user may name by mistake.
const USERS: &str = "admin:%\nbob %\nalice=%\n%\n";
const OTHER_FLAGS: &str = "--node-id 1 --log-dir /d1 --standalone %
--node-id 2 --log-dir /d1 --login %
--node-id 3 --log-dir /d1 --json=% -x%
--node-id 4 --log-dir /d1 --add-scram 'SCRAM-SHA-256=[name=a,password=% %
";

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
          export VENDOR_LOGIN='%'
          login admin '%'
          exec /etc/kafka/docker/run
      env:
        - name: VENDOR_AUTH
          value: "%"
        - value: "%"
          name: KAFKA_SSL_KEYSTORE_PASSWORD
        - {name: KAFKA_PROCESS_ROLES, value: broker}
        - {value: "%", name: API_TOKEN}
        - {name: KAFKA_SASL_JAAS_CONFIG, value: 'M required password="%";'}
        - {name: KAFKA_NUM_PARTITIONS, value: "3"}
---
apiVersion: v1
kind: Secret
metadata: {name: s}
stringData:
  admin: "%"
  bob: %
"#;

const ENV_FILE: &str = r#"KAFKA_NUM_PARTITIONS="3"
KAFKA_SSL_TRUSTSTORE_PASSWORD="%"
KAFKA_LOG_CLEANUP_POLICY='delete'
export KAFKA_CLIENT_PASSWORDS='%'
KAFKA_NUM_IO_THREADS=8
VENDOR_LOGIN=%
KAFKA_CONFLUENT_LICENSE=%
"#;

const FLAGS: &str = r"--node-id 1 --log-dir /d1 --cluster-id 4L6g3nShT-eMCtK--X86sw \
  --add-scram 'SCRAM-SHA-256=[name=a,password=%]' \
  --release-version 4.0
krabka-format --node-id 2 --log-dir /d1 -S SCRAM-SHA-512=[name=a,password=%] --cluster-id x
";

/// Returns the lines of a template, with `%` and `^` replaced by secrets.
fn plant_secrets(template: &str, random: &mut Random) -> Vec<String> {
    let mut text = String::new();
    for character in template.chars() {
        match character {
            '%' => {
                let [first, second] = [random.pick(&SEPARATORS), random.pick(&SEPARATORS)];
                text.extend([MARKER, "A1", first, MARKER, "B2", second, MARKER, "C3"]);
            }
            '^' => text.push_str(&[MARKER, "MII0+", MARKER, "EVw9/"].concat().repeat(4)),
            other => text.push(other),
        }
    }
    text.lines().map(String::from).collect()
}

/// Applies one random editing mistake. No mistake changes the name of a secret's key.
fn damage(lines: &mut Vec<String>, random: &mut Random) {
    let mut any_line = || random.below(lines.len() as u64);
    let at = any_line();
    let other = any_line();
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
    let disk = SimulatedFilesystem::new();
    let mut platform = SimulatedPlatform::new(&disk).input(name, text);
    let mut path = name;
    if name == "k.env" {
        path = "compose.yaml";
        platform = platform.input(path, COMPOSE_LIST);
    }
    for style in ["--json", "--github"] {
        platform.run_storage(&["check", style, path]);
    }
    platform.run(&["check", name]);
    platform.run(&["check", "--json", name]);
    platform.run_on_screen(&["check", path]);
    if name == "server.properties" {
        platform.run_storage(&["format", "-t", ID, "-c", name]);
        platform.run_storage(&["format", "-t", ID, "-c", name, "-g", "--json"]);
        platform.run_storage(&["info", "-c", name]);
        platform.run_storage(&["doctor", "-c", name]);
        platform.run_storage(&["doctor", "-c", name, "--json"]);
        platform.run_on_screen(&["doctor", "-c", name]);
        platform.run_storage(&["properties", "-c", name, "--output", "/written"]);
    }
    [platform.stdout, platform.stderr].concat()
}

#[track_caller]
fn assert_no_secret(printed: &[String], input: &str) {
    let reversed: String = MARKER.chars().rev().collect();
    for line in printed {
        let lower = line.to_lowercase();
        let has_secret = [MARKER, &reversed, NUMERIC_SECRET]
            .iter()
            .any(|it| lower.contains(it));
        assert!(!has_secret, "{line}\n\n{input}");
    }
}

#[test]
fn slow_damaged_files_leak_no_secret() {
    let mut random = Random::new(53);
    let mut masked_count = 0;
    for (name, template) in [
        ("server.properties", PROPERTIES),
        ("compose.yaml", COMPOSE_LIST),
        ("compose.yaml", COMPOSE_MAP),
        ("compose.yaml", COMPOSE_FLOW),
        ("pod.yaml", MANIFEST),
        ("k.env", ENV_FILE),
        ("flags", FLAGS),
        ("flags", OTHER_FLAGS),
        ("users", USERS),
    ] {
        for _ in 0..70 {
            let mut lines = plant_secrets(template, &mut random);
            for _ in 0..random.below(4) {
                damage(&mut lines, &mut random);
            }
            let text = lines.join("\n");
            let printed = outputs(name, &text);
            masked_count += usize::from(printed.iter().any(|line| line.contains("***")));
            let masked = masked_lines(text.as_bytes());
            assert_eq!(masked.len(), lines.len());
            assert_no_secret(&[printed, masked].concat(), &text);
        }
    }
    // The damage does move secrets into values that messages repeat.
    assert!(masked_count > 30, "{masked_count}");
}

/// Returns a valid Pod with extra container `fields` and `variables`, and a Secret that holds `key`
/// in `map`, which is `data` or `stringData`.
fn pod_with_secret(fields: &str, variables: &str, key: &str, secret: &str, map: &str) -> String {
    let value = match map {
        "data" => STANDARD.encode(secret),
        _ => serde_json::to_string(secret).unwrap(),
    };
    let valid = [
        ("NODE_ID", "1"),
        ("PROCESS_ROLES", "broker,controller"),
        ("LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9093"),
        ("CONTROLLER_LISTENER_NAMES", "CONTROLLER"),
        ("CONTROLLER_QUORUM_VOTERS", "1@localhost:9093"),
    ];
    let valid = valid
        .iter()
        .map(|(name, value)| (format!("KAFKA_{name}"), value));
    let valid = valid.filter(|(name, _)| name != key);
    let valid = valid.map(|(name, value)| format!("{{name: {name}, value: '{value}'}},\n"));
    let valid = valid.collect::<Vec<_>>().join("        ");
    format!(
        "apiVersion: v1
kind: Pod
metadata: {{name: k}}
spec:
  volumes: [{{name: s, secret: {{secretName: s}}}}]
  containers:
    - name: k
      image: apache/kafka:4.3.1
      {fields}
      env: [
        {valid}        {variables}]
---
apiVersion: v1
kind: Secret
metadata: {{name: s}}
{map}:
  {key}: {value}
"
    )
}

/// Returns a manifest for each way in which the value of a Secret reaches a key.
fn pods_using_secret(key: &str, secret: &str, map: &str) -> [String; 7] {
    let name = format!("KAFKA_{}", key.to_uppercase().replace('.', "_"));
    let from = |name: &str, key: &str| {
        format!("{{name: {name}, valueFrom: {{secretKeyRef: {{name: s, key: {key}}}}}}},")
    };
    let script = |value: &str| {
        format!("command: [sh, -c, 'export {name}={value}; exec /etc/kafka/docker/run']")
    };
    let other = from("OTHER", &name);
    let pod = pod_with_secret;
    let joined = format!("{other} {{name: {name}, value: 'a$(OTHER)b'}}");
    let mount = "volumeMounts: [{name: s, mountPath: /mnt/shared/config}]";
    let file = format!("{key}={secret}\n");
    [
        pod("", &from(&name, &name), &name, secret, map),
        pod("", &joined, &name, secret, map),
        pod("envFrom: [{secretRef: {name: s}}]", "", &name, secret, map),
        pod(&script("${OTHER##*-}"), &other, &name, secret, map),
        pod(&script("$(echo $OTHER | rev)"), &other, &name, secret, map),
        pod("command: [sh, -c, $(OTHER)]", &other, &name, secret, map),
        pod(mount, "", "server.properties", &file, map),
    ]
}

#[test]
fn slow_never_prints_the_value_of_a_kubernetes_secret() {
    let mut random = Random::new(67);
    let mut hidden = 0;
    for (key, value) in [
        ("node.id", "%"),
        ("node.id", NUMERIC_SECRET),
        ("num.partitions", "%"),
        ("log.segment.bytes", NUMERIC_SECRET),
        ("ssl.client.auth", "%"),
        ("process.roles", "broker,%"),
        ("listeners", "%://:9092,CONTROLLER://:9093"),
        ("advertised.listeners", "PLAINTEXT://%:9092"),
        ("controller.quorum.voters", "1@%:9093"),
        ("log.dirs", "/tmp/%"),
        ("authorizer.class.name", "org.apache.kafka.%"),
        ("inter.broker.protocol.version", "%"),
        ("metrics.recording.level", "%"),
    ] {
        for map in ["data", "stringData"] {
            let secret = plant_secrets(value, &mut random).concat();
            for text in pods_using_secret(key, &secret, map) {
                let printed = outputs("pod.yaml", &text);
                hidden += usize::from(printed.iter().any(|it| it.contains("on a Secret, and")));
                assert_no_secret(&printed, &text);
            }
        }
    }
    // Most of these values are refused, in messages that quote them.
    assert!(hidden > 80, "{hidden}");
}

#[test]
fn masks_only_the_values_that_come_from_a_secret() {
    let variables = "{name: KAFKA_NUM_PARTITIONS, value: many}, {name: KAFKA_NUM_IO_THREADS, \
                     valueFrom: {secretKeyRef: {name: s, key: a}}}";
    let home = KafkaHome::without_jars();
    home.write(
        "pod.yaml",
        pod_with_secret("", variables, "a", "many", "data"),
    );
    home.bash("krabka-format check pod.yaml")
        .assert_output(
            2,
            "Invalid value many for configuration num.partitions: Not",
        )
        .assert_output(2, "Invalid value *** for configuration num.io.threads: Not");
}

#[test]
fn quotes_no_value_of_a_line_that_did_not_parse() {
    for (name, text) in [
        (
            "compose.yaml",
            "services:\n  k:\n    image: a\n     hostname: qzx\n",
        ),
        (
            "compose.yaml",
            "services:\n  k:\n    hostname: \"qzx\\q\"\n",
        ),
        (
            "server.properties",
            "process.roles=broker\nlog.dirs=qzx\\uqzx\n",
        ),
    ] {
        let printed = outputs(name, text);
        assert!(
            printed.iter().any(|line| line.contains("***")),
            "{printed:#?}"
        );
        assert_no_secret(&printed, text);
    }
}

/// The core lists the flags that are safe to print, but the CLI crate defines the flags.
#[test]
fn masks_only_the_value_of_add_scram() {
    let command = krabka_format_cli::command();
    let mut spellings = Vec::new();
    for flag in command
        .get_arguments()
        .filter(|flag| flag.get_action().takes_values())
    {
        spellings.extend(flag.get_short().map(|short| format!("-{short}")));
        spellings.extend(flag.get_long().map(|long| format!("--{long}")));
    }
    let flags: Vec<&str> = spellings.iter().map(String::as_str).collect();
    assert!(flags.len() > 20, "{flags:?}");
    let is_hidden = |flag: &&str| masked_lines(format!("{flag} a").as_bytes())[0].contains("***");
    let hidden: Vec<&str> = flags.into_iter().filter(is_hidden).collect();
    assert_eq!(hidden, ["-S", "--add-scram"]);
}

#[test]
fn a_missing_yaml_dash_shows_only_the_name_of_the_joined_variable() {
    let home = KafkaHome::without_jars();
    let file = COMPOSE_LIST.replace('%', "hunter2");
    let file = file.replace("- KAFKA_SSL_KEYSTORE_PASS", "  KAFKA_SSL_KEYSTORE_PASS");
    home.write("compose.yaml", file);
    home.write("k.env", "");
    home.bash("kafka-storage check compose.yaml").assert_output(
        2,
        "compose.yaml:8: k: Invalid value 1 KAFKA_SSL_KEYSTORE_PASSWORD=*** for configuration",
    );
}

#[test]
fn names_a_variable_in_a_password_only_if_it_has_braces() {
    let home = KafkaHome::without_jars();
    home.write("compose.yaml", COMPOSE_LIST.replace('%', "x"));
    for (password, expected) in [
        ("pa$S3CRET", "need a variable in KAFKA_A_PASSWORD"),
        ("${FROM_VAULT}", "need FROM_VAULT"),
    ] {
        home.write("k.env", format!("KAFKA_A_PASSWORD={password}"));
        let output = home.bash("kafka-storage check --verbose compose.yaml");
        assert!(!output.assert_output(0, expected).stdout.contains("S3CRET"));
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
        let home = KafkaHome::without_jars();
        home.write("flags", line(1) + &line(2));
        let output = home.bash("krabka-format check --json flags");
        assert_eq!(
            output.assert_output(0, "").json()["nodes"],
            2,
            "{first_words}"
        );
    }
}

#[test]
fn creates_no_directory_that_is_named_after_a_password() {
    let home = node(&[STATIC, "log.dirs=d2\\\nssl.key.password=hunter2"]);
    home.bash(FORMAT)
        .assert_output(1, "the next line was probably joined");
    assert_eq!(home.bash("ls -d d2*").stdout, "");
}

#[test]
fn hides_a_secret_in_a_variable_and_in_an_override() {
    let home = node(&[STATIC]);
    for command in [
        "KAFKA_NODE_ID='1 KAFKA_A_PASSWORD=hunter2' kafka-storage doctor --from-environment",
        "kafka-storage doctor -c server.properties --override 'node.id=1 KAFKA_A_PASSWORD=hunter2'",
    ] {
        home.bash(command)
            .assert_output(2, "1 KAFKA_A_PASSWORD=*** for");
    }
}

#[test]
fn the_report_of_a_format_has_only_the_user_of_a_credential() {
    let home = node(&[STATIC]);
    let output = home.bash(&format!(
        "krabka-format -t {ID} --log-dir d1 --node-id 1 --json \
         -S 'SCRAM-SHA-256=[name=alice,password=hunter2]'"
    ));
    let report = &output.assert_output(0, "").stdout;
    assert!(report.contains("alice") && !report.contains("hunter2"));
    let dumped = home.bash("krabka-format dump --json d1 | grep -m1 storedKey");
    for name in ["salt", "storedKey", "serverKey"] {
        let record = dumped.json();
        assert!(!report.contains(record["data"][name].as_str().unwrap()));
    }
}

#[test]
fn prints_no_comment_and_no_part_of_a_joined_line() {
    let keys = crate::repository::properties(1, 1, "k")
        + "metric.reporters=a.B\nlog.cleanup.policy=delete\nmax.connections.per.ip.overrides=h:1\n";
    for line in keys.lines() {
        for end in [
            " # login qzxA,qzx.B:qzxC",
            " # login qzxA,qzxB://a:1",
            "\\\nvendor.login=qzxA,qzx.B,/tmp/qzxC",
        ] {
            let text = keys.replace(line, &format!("# qzxD\n! qzxE\n{line}{end}"));
            let disk = SimulatedFilesystem::new();
            let mut platform = SimulatedPlatform::new(&disk).input("a.properties", text.as_str());
            platform.run(&["check", "--json", "a.properties"]);
            platform.run_on_screen(&["check", "a.properties"]);
            assert_no_secret(&[platform.stdout, platform.stderr].concat(), &text);
        }
    }
}

#[test]
fn rules_see_unmasked_values() {
    let home = KafkaHome::without_jars();
    let keys = crate::repository::properties(1, 1, "k")
        + "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n";
    for first in ["CN=a,O=\"Acme, Inc.\"", "OID.x=a", "CN=a #1"] {
        for (second, exit) in [("User:ANONYMOUS", 0), ("ANONYMOUS", 2)] {
            home.write(
                "a.properties",
                format!("{keys}super.users=User:{first};{second}"),
            );
            home.bash("krabka-format check a.properties")
                .assert_output(exit, "");
        }
    }
}
