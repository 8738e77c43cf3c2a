//! Tests how `format` and `check` validate configuration keys and values. `tests/kafka/tests/keys`
//! compares the validation with Kafka's.

use krabka_format_config::properties::{NodeEnvironment, Review};
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_tests::combined_node::{FORMAT, STATIC, node};
use krabka_format_tests::random::Random;
use krabka_format_tests::starts::{Keys, Outcome, SECRET, VERSIONS, cases, review_keys};

/// Kafka 4.3.1 refuses each of these lines with this message.
const INVALID_LINES: [(&str, &str); 4] = [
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
fn check_refuses_an_invalid_value_with_kafkas_message() {
    for (line, message) in INVALID_LINES {
        let output = node(&[STATIC, line]).bash("kafka-storage check server.properties");
        output
            .assert_output(2, "server.properties:7")
            .assert_output(2, message);
    }
}

#[test]
fn format_notes_an_invalid_value_and_continues() {
    let plain = node(&[STATIC]).bash(FORMAT);
    for (line, message) in INVALID_LINES {
        let output = node(&[STATIC, line]).bash(FORMAT);
        output
            .assert_output(0, "server.properties:7: Kafka refuses this value")
            .assert_output(0, message);
        assert_eq!(output.stdout, plain.stdout);
    }
}

#[test]
fn an_ignored_key_is_a_note_of_check_only() {
    let home = node(&[STATIC, "num.partition=3\nzookeeper.connect=localhost:2181"]);
    let output = home.bash("kafka-storage check server.properties");
    output
        .assert_output(0, "Did you mean num.partitions?")
        .assert_output(0, "was removed in Kafka 4.0");
    assert_eq!(home.bash(FORMAT), node(&[STATIC]).bash(FORMAT));
}

#[test]
fn check_refuses_a_value_from_kafka_3_5_on() {
    let home = node(&[STATIC, INVALID_LINES[1].0]);
    for version in ["3.5.2", "3.8.1", "7.5.0", "7.7.0"] {
        let check = format!("kafka-storage check --kafka-version {version} server.properties");
        home.bash(&check).assert_output(2, INVALID_LINES[1].1);
    }
}

#[test]
fn a_controller_on_every_interface_is_an_error_only_in_3_9_0() {
    let home = node(&[
        STATIC,
        "listeners=PLAINTEXT://:9092,CONTROLLER://0.0.0.0:9093",
    ]);
    for (version, exit, is_reported) in [
        ("3.8.1", 0, false),
        ("3.9.0", 2, true),
        ("3.9.1", 0, false),
        ("3.9", 0, true),
        ("7.9.0", 2, true),
        ("7.9.1", 0, true),
    ] {
        let check = format!("kafka-storage check --kafka-version {version} server.properties");
        let output = home.bash(&check);
        let has_message = format!("{output:?}").contains("nonroutable meta-address");
        assert_eq!(
            (output.exit, has_message),
            (exit, is_reported),
            "{version}: {output:?}"
        );
    }
}

#[test]
fn check_finds_conflict_markers_and_repeated_keys() {
    let lines = format!(
        "<<<<<<< HEAD\nnum.partitions=1\n=======\nnum.partitions=2\n>>>>>>> other\n\
         num.io.threads=2\nnum.io.threads = 2\n\
         ssl.key.password={SECRET}\nssl.key.password={SECRET}2\n{SECRET}=1\n{SECRET}=2\n"
    );
    let home = node(&[STATIC, &lines]);
    let output = home.bash("kafka-storage check --json server.properties");
    output.assert_output(3, "num.partitions has a different value in line 8");
    assert!(!format!("{output:?}").contains(SECRET), "{output:?}");
    let report = output.json();
    let lines_of = |code: &str| -> Vec<u64> {
        let all = report["findings"].as_array().unwrap().iter();
        let of_code = all.filter(|finding| finding["code"] == code);
        of_code
            .map(|finding| finding["line"].as_u64().unwrap())
            .collect()
    };
    assert_eq!(lines_of("conflict-markers"), [7]);
    assert_eq!(lines_of("repeated-key"), [10, 15, 17]);
    home.bash(FORMAT).assert_output(1, "refused as unsafe");
    let format = home.bash(&format!("{FORMAT} --ignore conflict-markers"));
    format.assert_output(
        0,
        "Warning: server.properties:7: the file has merge conflict markers",
    );
    assert_eq!(format.stdout, node(&[STATIC]).bash(FORMAT).stdout);
}

/// Checks a node without the values of the `unknown` keys. The `omitted` keys are left out, as if a
/// file that cannot be read set them.
fn review_without(version: &str, keys: &Keys, unknown: &[&str], omitted: &[&str]) -> Review {
    let node_environment = NodeEnvironment {
        is_complete: omitted.is_empty(),
        ..NodeEnvironment::default()
    };
    let given = keys
        .iter()
        .map(|(key, value)| (key.as_str(), value.as_str()));
    let given = given.filter(|(key, _)| !omitted.contains(key));
    let given = given.map(|(key, value)| (key, (!unknown.contains(&key)).then_some(value)));
    review_keys(version, given, &node_environment)
}

fn errors(review: &Review) -> Vec<&str> {
    let errors = review.findings.iter().filter(|it| !it.code().is_note());
    errors.map(Diagnostic::text).collect()
}

/// Replaces `$IP` and `$HERE` in the configuration of a recorded start.
fn expand_placeholders(keys: &Keys) -> Keys {
    let fill = |value: &str| value.replace("$IP", "127.0.0.1").replace("$HERE", "/here");
    let keys = keys.iter().map(|(key, value)| (key.clone(), fill(value)));
    keys.collect()
}

#[test]
fn unknown_values_cause_no_error_in_a_valid_node() {
    let mut random = Random::new(54);
    let mut nodes = 0;
    for (case, version) in cases()
        .iter()
        .flat_map(|case| VERSIONS.map(|it| (case, it)))
    {
        if case.outcome(version) != Outcome::Starts {
            continue;
        }
        for keys in case.nodes.iter().map(expand_placeholders) {
            nodes += 1;
            let assert_no_errors = |unknown: &[&str], omitted: &[&str]| {
                let name = case.name;
                let review = review_without(version, &keys, unknown, omitted);
                assert_eq!(
                    errors(&review),
                    [""; 0],
                    "{name} {version} {unknown:?} {omitted:?}"
                );
            };
            let names: Vec<&str> = keys.keys().map(String::as_str).collect();
            for name in &names {
                assert_no_errors(&[name], &[]);
                assert_no_errors(&[], &[name]);
            }
            for _ in 0..10 {
                let mut draw =
                    || -> Vec<&str> { (0..random.below(6)).map(|_| random.pick(&names)).collect() };
                assert_no_errors(&draw(), &draw());
            }
        }
    }
    assert!(nodes > 50);
}

/// An invalid line, a part of its error message, and the other keys that its rule needs.
const RULE_DEPENDENCIES: [(&str, &str, &str); 12] = [
    (
        "node.id=2",
        "must be included in the set of voters",
        "process.roles controller.quorum.voters",
    ),
    ("broker.id=2", "same value", "node.id"),
    ("process.roles=both", "must be one of", ""),
    ("controller.quorum.voters=a:1", "should be in the form", ""),
    ("log.dirs=${DATA}", "no config provider has expanded", ""),
    (
        "early.start.listeners=OTHER",
        "contains listener OTHER",
        "listeners",
    ),
    (
        "controller.listener.names=OTHER",
        "controller.listener.names must",
        "process.roles listeners",
    ),
    (
        "listeners=PLAINTEXT://:1,CONTROLLER://:1",
        "a different port",
        "",
    ),
    (
        "advertised.listeners=PLAINTEXT://0.0.0.0:1",
        "nonroutable",
        "",
    ),
    (
        "advertised.listeners=PLAINTEXT://a:1,B://a:2",
        "for listener B",
        "listener.security.protocol.map",
    ),
    (
        "inter.broker.listener.name=SSL",
        "defined in advertised.listeners",
        "process.roles advertised.listeners",
    ),
    (
        "listener.name.plaintext.ssl.client.auth=yes",
        "must be one of",
        "listeners",
    ),
];

#[test]
fn an_unknown_key_hides_only_the_rules_that_need_it() {
    let base = [
        "process.roles=broker,controller",
        "node.id=1",
        "controller.quorum.voters=1@a:9093",
        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
        "advertised.listeners=PLAINTEXT://a:9092",
        "controller.listener.names=CONTROLLER",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
        "inter.broker.listener.name=PLAINTEXT",
        "log.dirs=/data",
    ];
    let pair = |line: &'static str| line.split_once('=').unwrap();
    for (line, message, needed) in RULE_DEPENDENCIES {
        let pairs = base.into_iter().chain([line]).map(pair);
        let keys: Keys = pairs
            .map(|(key, value)| (key.into(), value.into()))
            .collect();
        for (key, _) in base.map(pair).into_iter().filter(|it| it.0 != pair(line).0) {
            let is_needed = needed.split(' ').any(|needed| needed == key);
            let unknown = review_without("4.3.1", &keys, &[key], &[]);
            for review in [&unknown, &review_without("4.3.1", &keys, &[], &[key])] {
                let is_found = errors(review).iter().any(|error| error.contains(message));
                assert_eq!(is_found, !is_needed, "{line} without {key}: {review:?}");
            }
            let mut notes = unknown
                .findings
                .iter()
                .filter(|it| it.code() == Code::NotChecked);
            assert!(
                notes.any(|note| note.text().contains(key)),
                "{line} without {key}"
            );
        }
    }
}

#[test]
fn an_unknown_provider_hides_the_values_that_it_gives() {
    let mut keys = expand_placeholders(&cases()[0].nodes[0]);
    let providers = "config.providers";
    let class = "config.providers.e.class";
    keys.extend([providers, class].map(|key| (key.into(), "e".into())));
    keys.insert("node.id".into(), "${e:ID}".into());
    for key in [providers, class] {
        let unknown = review_without("4.3.1", &keys, &[key], &[]);
        assert_eq!(errors(&unknown), [""; 0]);
        let omitted = review_without("4.3.1", &keys, &[], &[key]);
        assert_eq!(errors(&omitted), [""; 0]);
    }
}

/// The expected results come from the `ConfigDef` of each version.
#[test]
fn knows_the_keys_of_patch_releases() {
    const SIZE: &str = "max.decompressed.message.bytes=0";
    const POLICY: &str = "alter.config.policy.kraft.compatibility.enable=1";
    for (version, line, exit, text) in [
        ("4.3.2", SIZE, 2, "Value must be at least 1"),
        ("4.3", SIZE, 2, "Value must be at least 1"),
        ("4.3.1", SIZE, 0, "which was added in Kafka 4.3.2"),
        ("4.2.2", SIZE, 2, "Value must be at least 1"),
        ("4.2.0", SIZE, 0, "Kafka 4.2.0 ignores"),
        ("3.9.2", POLICY, 2, "either true or false"),
        ("3.9.1", POLICY, 0, "which was added in Kafka 3.9.2"),
        ("4.0.2", POLICY, 0, "was removed in Kafka 4.0"),
    ] {
        let check = format!("kafka-storage check --kafka-version {version} server.properties");
        node(&[STATIC, line]).bash(&check).assert_output(exit, text);
    }
}
