//! Compares the validation of every key with Kafka's, on valid, mistyped and boundary values.
//! `java/Values.java` derives them from Kafka's definitions, and reports Kafka's results.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write as _;
use std::process::Stdio;

use krabka_format_config::definitions::Scope;
use krabka_format_config::properties::{
    NodeEnvironment, Review, ServerProperties, Sources, parse_version,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_kafka_tests::release::{Release, repository};

use super::{CI_RELEASES, OLD_RELEASES, OTHER_RELEASES};

const BASE: [&str; 7] = [
    "process.roles=broker,controller",
    "node.id=1",
    "controller.quorum.voters=1@localhost:9093",
    "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
    "controller.listener.names=CONTROLLER",
    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "log.dirs=data",
];

const TIERED: &str =
    "remote.log.storage.system.enable=true remote.log.storage.manager.class.name=org.example.Tier";

/// The keys about which the answers may differ.
const KNOWN_DIFFERENCES: [&str; 8] = [
    // `KafkaConfig` loads these classes. A name that is not Kafka's may be that of a plugin.
    "group.consumer.assignors",
    "group.share.assignors",
    "group.streams.assignors",
    // Only a start fails, which `starts` shows.
    "metadata.log.segment.bytes",
    "metadata.log.segment.min.bytes",
    "remote.log.storage.system.enable",
    // These are refused on purpose if they are empty: see docs/reference/kafka-compatibility.md.
    "metadata.log.dir",
    "process.roles",
];

/// Settings, and Kafka's error for them, if any.
struct Trial<'a> {
    /// `broker` or `topic` for one key, and `between` for the rules between keys.
    kind: &'a str,
    refusal: Option<&'a str>,
    settings: Vec<&'a str>,
}

impl<'a> Trial<'a> {
    fn parse(line: &'a str) -> Self {
        let mut columns = line.split('\t');
        Self {
            kind: columns.next().unwrap(),
            refusal: columns.next().filter(|refusal| !refusal.is_empty()),
            settings: columns.collect(),
        }
    }

    fn first_setting(&self) -> (&'a str, &'a str) {
        self.settings[0].split_once('=').unwrap()
    }

    /// Returns our error messages.
    fn our_errors(&self, release: Release) -> Vec<String> {
        let dialect = parse_version(release.version(), "test").unwrap();
        if self.kind == "topic" {
            let (key, value) = self.first_setting();
            let checked = dialect
                .definitions()
                .unwrap()
                .check(Scope::Topic, key, value);
            return checked.err().iter().map(ToString::to_string).collect();
        }
        let text = [&BASE[..], &self.settings].concat().join("\n");
        let file = ServerProperties::of_file("test", text.into(), dialect, &EmptySources).unwrap();
        let found = Review::of(file, &NodeEnvironment::default()).findings;
        let errors = found
            .iter()
            .filter(|found| found.code() == Code::ServerProperties);
        errors.map(|error| error.text().to_owned()).collect()
    }
}

/// A machine without variables and files.
struct EmptySources;

impl Sources for EmptySources {
    fn variable(&self, _name: &str) -> Option<String> {
        None
    }

    fn file(&self, _path: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

fn kafka_results(release: Release) -> String {
    let mut java = release.java();
    java.arg("-Dorg.slf4j.simpleLogger.defaultLogLevel=off")
        .arg(repository().join("tests/kafka/java/Values.java"))
        .args(BASE);
    let mut java = java
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("java starts");
    let mut input = java.stdin.take().unwrap();
    for trial in include_str!("between.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
    {
        writeln!(
            input,
            "{}",
            trial.replace("TIERED", TIERED).replace(' ', "\t")
        )
        .unwrap();
    }
    drop(input);
    let output = java.wait_with_output().unwrap();
    assert!(output.status.success());
    String::from_utf8(output.stdout).unwrap()
}

/// Returns whether one of our messages has Kafka's. Kafka 3.9 has a typo, and earlier releases have
/// Scala's prefix in more messages.
fn has_kafka_message(errors: &[String], refusal: &str) -> bool {
    let words = refusal.replace("or equals to", "or equal to");
    let words = words.trim_start_matches("requirement failed: ");
    errors
        .iter()
        .any(|error| error.contains(words.trim_end_matches('.')))
}

fn assert_each_key_is_tried(release: Release, trials: &[Trial<'_>]) {
    let dialect = parse_version(release.version(), "test").unwrap();
    let definitions = dialect.definitions().unwrap();
    for (scope, kind) in [(Scope::Broker, "broker"), (Scope::Topic, "topic")] {
        let of_kind = trials.iter().filter(|trial| trial.kind == kind);
        let tried: BTreeSet<&str> = of_kind.map(|trial| trial.first_setting().0).collect();
        let is_class = |key: &&str| definitions.get(scope, key).unwrap().is_class();
        assert_eq!(
            tried,
            definitions
                .keys(scope)
                .filter(|key| !is_class(key))
                .collect()
        );
    }
}

fn assert_agrees(release: Release) {
    let answers = kafka_results(release);
    let trials: Vec<Trial<'_>> = answers.lines().map(Trial::parse).collect();
    assert_each_key_is_tried(release, &trials);
    let mut agreed = 0;
    let mut refused = 0;
    let mut same_message = 0;
    let mut report = String::new();
    let mut unexplained = BTreeSet::new();
    for trial in &trials {
        let errors = trial.our_errors(release);
        if trial.refusal.is_some() == errors.is_empty() {
            writeln!(
                report,
                "{:?}: Kafka {:?}, ours {errors:?}",
                trial.settings, trial.refusal
            )
            .unwrap();
            unexplained.insert(trial.first_setting().0);
            continue;
        }
        agreed += 1;
        if let Some(refusal) = trial.refusal {
            refused += 1;
            same_message += usize::from(has_kafka_message(&errors, refusal));
        }
    }
    let count = trials.len();
    println!(
        "{report}Kafka {release}: {agreed} of {count} trials agree. Both refuse {refused}, \
         {same_message} of them in the same words."
    );
    unexplained.retain(|key| !KNOWN_DIFFERENCES.contains(key));
    // Only this release compares a topic's two retentions as it parses them. They are not broker
    // keys.
    unexplained.retain(|key| release != Release::V3_5_2 || !key.starts_with("local.retention."));
    assert!(unexplained.is_empty(), "{unexplained:?}");
    assert!(agreed * 100 >= count * 99 && same_message * 100 >= refused * 95);
}

#[test]
fn agrees_with_the_usual_releases() {
    for release in CI_RELEASES {
        assert_agrees(release);
    }
}

#[test]
#[ignore = "needs the releases of make test-nodes SUITE=keys"]
fn agrees_with_the_other_releases() {
    for release in OTHER_RELEASES {
        assert_agrees(release);
    }
}

#[test]
#[ignore = "needs the releases of make test-nodes SUITE=keys"]
fn agrees_with_the_versions_before_3_9_1() {
    for release in OLD_RELEASES.into_iter().chain([Release::V3_9_0]) {
        assert_agrees(release);
    }
}
