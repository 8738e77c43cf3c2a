//! Reads `tests/data/starts/cases.txt`: configurations, whether real nodes started with them, and
//! the findings that `check` and `doctor` must report.
//!
//! | line | meaning |
//! |---|---|
//! | `== NAME [like OTHER]` | begins a case, with the keys of another one's first start |
//! | `KEY=VALUE`, `-KEY` | sets or removes a key, on all nodes |
//! | `> node N` | limits the next keys to one node. A new node begins as a copy of the first |
//! | `> format FLAGS` | adds flags to the format |
//! | `> jaas [TEXT]` | passes a JAAS file to Java; without TEXT, the file does not exist |
//! | `> property NAME=VALUE` | sets a Java system property |
//! | `> try WHAT` | runs a workload after the first start: see `tests/kafka/java/Trial.java` |
//! | `> restart` | starts and stops the nodes, before the next keys apply |
//! | `> kafka OUTCOME`, `> VERSION OUTCOME` | `starts`, `starts, but: LOGGED` or `fails: LOGGED` |
//! | `> check CODES`, `> doctor CODES`, `> both CODES` | the findings; `VERSION:` limits a code |
//!
//! A value may have `$HERE` for the directory of the case, `$IP` for the loopback address, `$PLAIN`
//! and `$SCRAM` for Kafka's login modules, and `$KEY` and `$CERTIFICATE` in PEM.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use krabka_format_config::properties::{
    Entry, NodeEnvironment, Review, ServerProperties, Sources, parse_version,
};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::Place;

use crate::storage::{KafkaHome, ScriptOutput};

/// The versions whose nodes were started.
pub const VERSIONS: [&str; 2] = ["3.9.1", "4.4.0"];

/// A part of every password of the cases.
pub const SECRET: &str = "hunter2";

const CASES: &str = include_str!("../data/starts/cases.txt");
const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule";

/// The keys of a node.
pub type Keys = BTreeMap<String, String>;

/// The observed result of starting the nodes of a case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// The nodes started, and the client workload succeeded.
    Starts,
    /// The nodes started, but the client workload failed. A node or the client logged this message.
    StartsBut(&'static str),
    /// A node exited or timed out, and logged this message.
    Fails(&'static str),
}

/// A cluster configuration, its observed outcomes, and the expected findings.
#[derive(Debug, Clone, Default)]
pub struct Case {
    /// The name.
    pub name: &'static str,
    /// The keys of the nodes at an earlier start, if there is one.
    pub earlier: Option<Vec<Keys>>,
    /// The keys of the nodes.
    pub nodes: Vec<Keys>,
    /// The client workload, from `> try`.
    pub trial: Option<&'static str>,
    /// The text of the JAAS file, if the Java options name one.
    pub jaas: Option<&'static str>,
    /// The name and the value of a system property that the Java options set.
    pub property: Option<(&'static str, &'static str)>,
    format: &'static str,
    outcomes: BTreeMap<&'static str, Outcome>,
    check: &'static str,
    doctor: &'static str,
}

/// Returns all cases.
pub fn cases() -> Vec<Case> {
    let mut cases: Vec<Case> = Vec::new();
    for block in CASES.split("\n== ").skip(1) {
        let (title, lines) = block.split_once('\n').expect("a case has lines");
        let (name, nodes) = match title.split_once(" like ") {
            None => (title, vec![Keys::new()]),
            Some((name, like)) => {
                let like = cases.iter().find(|case| case.name == like).expect(title);
                (name, like.earlier.as_ref().unwrap_or(&like.nodes).clone())
            }
        };
        let mut case = Case {
            name,
            nodes,
            ..Case::default()
        };
        case.parse_lines(lines);
        cases.push(case);
    }
    cases
}

impl Case {
    fn parse_lines(&mut self, lines: &'static str) {
        let mut selected_node = None;
        for line in lines.lines() {
            if let Some(number) = line.strip_prefix("> node ") {
                let number: usize = number.parse().expect(line);
                if number > self.nodes.len() {
                    self.nodes.push(self.nodes[0].clone());
                }
                selected_node = Some(number - 1);
            } else if let Some(directive) = line.strip_prefix("> ") {
                self.apply_directive(directive);
            } else if !line.is_empty() && !line.starts_with('#') {
                let range = selected_node.map_or(0..self.nodes.len(), |index| index..index + 1);
                for keys in &mut self.nodes[range] {
                    match line.split_once('=') {
                        Some((key, value)) => keys.insert(key.into(), value.into()),
                        None => Some(keys.remove(&line[1..]).expect(line)),
                    };
                }
            }
        }
    }

    fn apply_directive(&mut self, directive: &'static str) {
        let (word, rest) = directive.split_once(' ').unwrap_or((directive, ""));
        match word {
            "format" => self.format = rest,
            "jaas" => self.jaas = Some(rest),
            "property" => self.property = rest.split_once('='),
            "try" => self.trial = Some(rest),
            "restart" => self.earlier = Some(self.nodes.clone()),
            "check" => self.check = rest,
            "doctor" => self.doctor = rest,
            "both" => (self.check, self.doctor) = (rest, rest),
            version => {
                let outcome = match rest.split_once(": ") {
                    Some(("fails", logged)) => Outcome::Fails(logged),
                    Some(("starts, but", logged)) => Outcome::StartsBut(logged),
                    None if rest == "starts" => Outcome::Starts,
                    _ => panic!("{directive}"),
                };
                self.outcomes.insert(version, outcome);
            }
        }
    }

    /// Returns the codes that the table has for the case, with `check` and `doctor` together.
    pub fn codes(&self) -> Vec<&'static str> {
        let words = self
            .doctor
            .split_whitespace()
            .chain(self.check.split_whitespace());
        let codes: BTreeSet<&str> = words.filter_map(|word| word.rsplit(':').next()).collect();
        codes.into_iter().collect()
    }

    /// Returns the observed outcome for a Kafka version.
    pub fn outcome(&self, version: &str) -> Outcome {
        let for_version = self.outcomes.get(version);
        *for_version.or(self.outcomes.get("kafka")).expect(self.name)
    }
}

/// A directory with the files of a case.
#[derive(Debug)]
pub struct CaseDirectory<'a> {
    /// The mock Kafka installation. The caller writes `key.p12` and `key.pem` there.
    pub home: KafkaHome,
    case: &'a Case,
    version: &'a str,
    /// Placeholders in the case, and their values.
    substitutions: Vec<(String, String)>,
}

impl<'a> CaseDirectory<'a> {
    /// Formats the nodes. `substitutions` has values for `$KEY`, `$CERTIFICATE` and any ports to
    /// replace.
    pub fn new(case: &'a Case, version: &'a str, mut substitutions: Vec<(String, String)>) -> Self {
        let home = KafkaHome::with_version(version);
        substitutions.push(("$HERE".into(), home.path().display().to_string()));
        substitutions.push(("$IP".into(), "127.0.0.1".into()));
        substitutions.push(("$PLAIN".into(), PLAIN.into()));
        substitutions.push(("$SCRAM".into(), SCRAM.into()));
        let directory = Self {
            home,
            case,
            version,
            substitutions,
        };
        if let Some(text) = case.jaas.filter(|text| !text.is_empty()) {
            directory
                .home
                .write("jaas.conf", directory.substitute(text));
        }
        let flags = directory.substitute(case.format);
        let nodes = directory.write(case.earlier.as_ref().unwrap_or(&case.nodes));
        for number in 1..=nodes.len() {
            let format = format!("kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c n{number}");
            directory
                .home
                .bash(&format!("{format} {flags}"))
                .assert_output(0, "");
        }
        directory
    }

    /// Replaces the placeholders in one pass, so that a value is never substituted again.
    pub fn substitute(&self, mut text: &str) -> String {
        let mut result = String::new();
        while let Some(character) = text.chars().next() {
            let mut substitutions = self.substitutions.iter();
            if let Some((old, new)) = substitutions.find(|(old, _)| text.starts_with(old)) {
                result.push_str(new);
                text = &text[old.len()..];
            } else {
                result.push(character);
                text = &text[character.len_utf8()..];
            }
        }
        result
    }

    /// Writes the files `n1`, `n2` and so on, and returns their keys.
    pub fn write(&self, nodes: &[Keys]) -> Vec<Keys> {
        let mut written = Vec::new();
        for node in nodes {
            let mut keys = node.clone();
            let mut text = String::new();
            for (key, value) in &mut keys {
                *value = self.substitute(value);
                writeln!(text, "{key}={value}").expect("a string write");
            }
            written.push(keys);
            self.home.write(&format!("n{}", written.len()), text);
        }
        written
    }

    /// Returns how the findings of `check` differ from the expected ones, if they do.
    pub fn check_mismatch(&self) -> Option<String> {
        let output = self.home.bash("kafka-storage check --json n?");
        self.compare_findings("check", &output, self.case.check)
    }

    /// Returns how the findings of `doctor` on the first node differ from the expected ones.
    pub fn doctor_mismatch(&self) -> Option<String> {
        self.compare_findings("doctor", &self.doctor(), self.case.doctor)
    }

    /// Runs `doctor` on the first node, with the Java options of the case.
    pub fn doctor(&self) -> ScriptOutput {
        let jaas = (self.case.jaas).map(|_| ("java.security.auth.login.config", "jaas.conf"));
        let mut options = String::from("-Xss1m");
        for (name, value) in jaas.into_iter().chain(self.case.property) {
            write!(options, " -D{name}={}", self.substitute(value)).expect("a string write");
        }
        self.home.bash(&format!(
            "KAFKA_OPTS='{options}' kafka-storage doctor --json -c n1"
        ))
    }

    fn compare_findings(
        &self,
        command: &str,
        output: &ScriptOutput,
        expected: &str,
    ) -> Option<String> {
        assert!(!format!("{output:?}").contains(SECRET), "{output:?}");
        let report = output.json();
        let findings = report["findings"].as_array().into_iter().flatten();
        // A static controller that has never run looks like one that has lost its log, and gets a
        // note from `doctor`. Any other node with that finding is a mismatch.
        let is_static = self.case.nodes[0].contains_key("controller.quorum.voters");
        let may_lack_log = command == "doctor" && is_static && self.case.earlier.is_none();
        let findings = findings.filter(|item| {
            !(may_lack_log
                && item["code"] == "metadata-log-missing"
                && item["consequence"] == "note")
        });
        let mut found: BTreeSet<&str> = findings.filter_map(|item| item["code"].as_str()).collect();
        // Tests always run in a temporary directory.
        found.remove("temporary-log-directory");
        let for_this_version = |code| match str::split_once(code, ':') {
            Some((version, code)) => (version == self.version).then_some(code),
            None => Some(code),
        };
        let expected = expected
            .split_whitespace()
            .filter_map(for_this_version)
            .collect();
        let is_expected = report["findings"].is_array() && found == expected;
        let name = self.case.name;
        let version = self.version;
        (!is_expected).then(|| format!("{name}, {version}: {command}: not {expected:?}: {report}"))
    }
}

/// A machine without variables and files.
struct EmptySources;

impl Sources for EmptySources {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

/// Runs the configuration rules on a node that logs in to its own controller with this JAAS line.
pub fn review_login(version: &str, line: &str) -> Review {
    let keys = [
        ("process.roles", "broker,controller"),
        ("node.id", "1"),
        ("log.dirs", "data"),
        ("listeners", "PLAINTEXT://a:1,C://a:2"),
        (
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,C:SASL_PLAINTEXT",
        ),
        ("controller.listener.names", "C"),
        ("controller.quorum.voters", "1@a:2"),
        ("sasl.enabled.mechanisms", "PLAIN"),
        ("sasl.mechanism.controller.protocol", "PLAIN"),
        ("listener.name.c.plain.sasl.jaas.config", line),
    ];
    let keys = keys.map(|(key, value)| (key, Some(value)));
    review_keys(version, keys, &NodeEnvironment::default())
}

/// Runs the configuration rules on these keys. `None` is a value that is not known.
pub fn review_keys<'a>(
    version: &str,
    keys: impl IntoIterator<Item = (&'a str, Option<&'a str>)>,
    node_environment: &NodeEnvironment,
) -> Review {
    let entry = |(number, (key, value)): (usize, (&str, Option<&str>))| {
        let value = value.map(|value| String::from(value).into());
        Entry::at(Place::line("keys", number), key.into(), value)
    };
    let entries = (1..).zip(keys).map(entry).collect();
    let dialect = parse_version(version, "test").expect(version);
    let file = ServerProperties::of_keys(Place::file("keys"), entries, dialect, &EmptySources);
    Review::of(file, node_environment)
}
