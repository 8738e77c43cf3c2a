//! Compares our translation of environment variables into properties with the recorded results of
//! the Docker images' own scripts (`tests/data/images`).

use std::collections::BTreeMap;

use krabka_format_config::image_table::Image;
use krabka_format_config::images::{Container, Translation, Variable, run_script};
use krabka_format_config::properties::{
    Dialect, NodeEnvironment, Review, ServerProperties, Sources, parse_version,
};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

const CASES: &str = include_str!("../../data/images/cases.tsv");
const RECORDED: &str = include_str!("../../data/images/answers.tsv");

/// The prefixes of the keys in the images' default configuration, which the recordings omit.
const DEFAULT_KEY_PREFIXES: [&str; 7] = [
    "num.",
    "socket.",
    "log.retention.",
    "log.segment.",
    "offsets.topic.",
    "transaction.state.",
    "share.coordinator.",
];

type Pairs = BTreeMap<&'static str, &'static str>;

fn rows<const N: usize>(table: &'static str) -> impl Iterator<Item = [&'static str; N]> {
    let lines = table.lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| line.split('\t').collect::<Vec<_>>().try_into().unwrap())
}

/// Returns the variables of a case: those of its base, with `NAME=VALUE` set and `-NAME` removed.
fn variables_of(case: &str) -> Pairs {
    let [_, base, changes] = rows::<3>(CASES).find(|row| row[0] == case).unwrap();
    let mut pairs = match base {
        "-" => Pairs::new(),
        _ => variables_of(base),
    };
    for change in changes.split(' ') {
        match change.split_once('=') {
            Some((name, value)) => pairs.insert(name, value),
            None => pairs.remove(change.trim_start_matches('-')),
        };
    }
    pairs
}

/// The files of the container in which the scripts ran.
struct Secrets;

impl Sources for Secrets {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        match path {
            "/etc/kafka/secrets/password" => Ok("secret\n".into()),
            _ => Err(Fault::new(Operation::Open, ErrorKind::NotFound)),
        }
    }
}

/// One run of a real script.
struct RecordedRun {
    name: String,
    image: Image,
    dialect: Dialect,
    variables: Pairs,
    outcome: &'static str,
    id: &'static str,
    keys: Pairs,
}

fn recorded_runs() -> Vec<RecordedRun> {
    let mut runs = Vec::new();
    for [image, versions, case, outcome, id, _, keys] in rows(RECORDED) {
        let pairs = keys.split('|').filter_map(|pair| pair.split_once('='));
        runs.extend(versions.split(' ').map(|version| RecordedRun {
            name: format!("{image} {version} {case}"),
            image: *Image::ALL.iter().find(|one| one.name() == image).unwrap(),
            dialect: parse_version(version, "the answers").unwrap(),
            variables: variables_of(case),
            outcome,
            id,
            keys: pairs.clone().collect(),
        }));
    }
    for image in Image::ALL {
        assert!(runs.iter().any(|run| run.image == image), "{image:?}");
    }
    runs
}

impl RecordedRun {
    /// Translates the variables, of which `hidden` has no known value.
    fn translate(&self, files: Option<&dyn Sources>, hidden: &str) -> Translation {
        let variable = |(line, (name, value)): (usize, (&&str, &&str))| {
            let value = (*name != hidden).then(|| value.to_string().into());
            Variable::at(Place::line("case", line), name.to_string(), value)
        };
        let variables: Vec<Variable> = (1..).zip(&self.variables).map(variable).collect();
        let mut container = Container::at(&Place::Defaults, &variables);
        container.files = files;
        run_script(self.image, self.dialect, &container).unwrap()
    }
}

fn keys_of(translation: &Translation) -> BTreeMap<&str, Option<&str>> {
    let entries = translation.entries.iter();
    entries
        .filter(|entry| {
            !DEFAULT_KEY_PREFIXES
                .iter()
                .any(|prefix| entry.key.starts_with(prefix))
        })
        .map(|entry| (&*entry.key, entry.value.as_deref().map(String::as_str)))
        .collect()
}

/// Fails with the differences of all runs.
fn assert_no_differences(difference: impl Fn(&RecordedRun) -> Option<String>) {
    let named = |run: &RecordedRun| Some(format!("{}: {}", run.name, difference(run)?));
    let differences: Vec<String> = recorded_runs().iter().filter_map(named).collect();
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn reports_an_error_exactly_if_the_node_did_not_start() {
    assert_no_differences(|run| {
        let actual = run.translate(None, "");
        let exits = !actual.script_faults.is_empty();
        let is_warned = |code| actual.script_notes.iter().any(|note| note.code() == code);
        let may_exit = is_warned(krabka_format_formatter::Code::StartScriptVaries);
        let file =
            ServerProperties::of_keys(Place::Defaults, actual.entries, run.dialect, &Secrets);
        let review = Review::of(file, &NodeEnvironment::default());
        let is_refused = review.findings.iter().any(|one| !one.code().is_note());
        // If the builds of a version differ, a note replaces the error.
        let agrees = match run.outcome {
            "starts" => !exits,
            "ends" => exits || may_exit,
            _ => exits || may_exit || is_refused,
        };
        (!agrees).then(|| format!("{}, but {:?}", run.outcome, actual.script_faults))
    });
}

#[test]
fn writes_the_keys_of_each_node_that_starts() {
    assert_no_differences(|run| {
        let actual = run.translate(Some(&Secrets), "");
        let mut actual = keys_of(&actual);
        // `seven` is a command that printed 7 in the recording. `check` cannot know its output.
        let has_command = run.variables.values().any(|value| *value == "seven");
        for value in actual.values_mut().filter(|_| has_command) {
            value.get_or_insert("7");
        }
        let expected = run.keys.iter().map(|(key, value)| (*key, Some(*value)));
        let mut expected: BTreeMap<_, _> = expected.collect();
        // Confluent's scripts write these by accident, and they have no effect.
        expected.retain(|key, value| match *key {
            "zookeeper.connect" | "advertised.listeners" => *value != Some(""),
            _ => *key != "heap.opts",
        });
        let differs = |key: &&&str| actual.get(**key) != expected.get(**key);
        let keys: Vec<_> = actual
            .keys()
            .chain(expected.keys())
            .filter(differs)
            .collect();
        (run.outcome == "starts" && !keys.is_empty()).then(|| format!("{keys:?}"))
    });
}

#[test]
fn knows_the_cluster_id_of_each_format() {
    assert_no_differences(|run| {
        let id = run.translate(None, "").cluster_id.and_then(|id| id.value);
        let actual = id.as_deref().map(String::as_str);
        let expected = Some(run.id).filter(|id| !["random", "empty"].contains(id));
        (run.id != "-" && actual != expected).then(|| format!("{actual:?}, not {expected:?}"))
    });
}

#[test]
fn an_unknown_variable_causes_no_error_or_wrong_value() {
    assert_no_differences(|run| {
        let all = run.translate(None, "");
        let all = keys_of(&all);
        let misleads = |hidden: &&&str| {
            let actual = run.translate(None, hidden);
            let changed = keys_of(&actual).into_iter().any(|(key, value)| {
                value.is_some() && all.get(key).is_some_and(|known| *known != value)
            });
            changed || !actual.script_faults.is_empty()
        };
        let names: Vec<_> = run.variables.keys().filter(misleads).collect();
        (run.outcome == "starts" && !names.is_empty()).then(|| format!("{names:?}"))
    });
}

/// Checks a compose file with one service `k` that has the variables of a case.
fn check(image: &str, case: &str) -> ScriptOutput {
    let line = |(name, value)| format!("      {name}: '{value}'\n");
    let lines: String = variables_of(case).into_iter().map(line).collect();
    let home = KafkaHome::without_jars();
    let head = format!("services:\n  k:\n    image: {image}\n    environment:\n");
    home.write("compose.yaml", head + &lines);
    home.bash("kafka-storage check compose.yaml")
}

#[test]
fn names_the_cause_in_one_error() {
    for (image, case, cause) in [
        ("apache/kafka:4.4.0", "cfg", "does not read KAFKA_CFG_*"),
        ("confluentinc/cp-kafka:7.5.0", "cfg", "read KAFKA_CFG_*"),
        ("confluentinc/cp-server:8.2.0", "cfg", "read KAFKA_CFG_*"),
        ("bitnami/kafka:3.9", "plain", "read KAFKA_CONTROLLER_LIS"),
        (
            "confluentinc/cp-kafka:8.1.0",
            "plain-broker",
            "listeners without names",
        ),
        (
            "confluentinc/cp-kafka:7.9.0",
            "plain-service",
            "Links: false",
        ),
        ("apache/kafka:4.4.0", "empty-service", "Links: false"),
        ("bitnami/kafka:4.3", "cfg", "KAFKA_KRAFT_VERSION=0"),
        ("bitnami/kafka:4.1.1-debian-12-r3", "cfg", "--standalone"),
        ("bitnami/kafka:4.3", "cfg-servers", "INITIAL_CONTROLLERS"),
        ("bitnami/kafka:4.3", "cfg-sasl", "KAFKA_CLIENT_USERS"),
    ] {
        let output = check(image, case);
        let lines = output.stdout.lines().chain(output.stderr.lines());
        let codes = ["[start-script]", "[server-properties]"];
        let is_error = |line: &&str| codes.iter().any(|code| line.ends_with(code));
        let errors: Vec<&str> = lines.filter(is_error).collect();
        let is_named = matches!(errors[..], [error] if error.contains(cause));
        assert!(is_named, "{image} {case}: {output:#?}");
    }
}

#[test]
fn only_notes_an_unread_variable_of_a_node_that_starts() {
    for (image, case, name) in [
        ("apache/kafka:4.4.0", "plain-names", "KAFKA_CFG_MIN_INSYNC"),
        ("bitnami/kafka:3.9", "cfg-new-id", "KAFKA_CLUSTER_ID"),
    ] {
        check(image, case).assert_output(0, &format!("this image does not read {name}"));
    }
}
