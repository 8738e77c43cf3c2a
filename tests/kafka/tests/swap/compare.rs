//! Runs Kafka's `kafka-storage` and ours in turn on the same paths, and compares the results.

use std::fs;

use krabka_format_kafka_tests::cluster::tool::STORAGE;
use krabka_format_kafka_tests::oracle::run_tool;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, without_random_values};
use serde_json::Value;

/// The releases before 4.3 whose output and exit codes are compared too.
pub(crate) const EARLIER: [Release; 5] = [
    Release::V3_9_1,
    Release::V3_9_2,
    Release::V4_0_0,
    Release::V4_1_1,
    Release::V4_2_0,
];

/// A configuration, and the command lines that run on it in turn. `~` stands for the directory of
/// the node, and `-c` for the flag with the path of the configuration. A line that begins with `!`
/// is for the shell.
#[derive(Debug)]
pub(crate) struct Case {
    pub(crate) properties: String,
    pub(crate) lines: Vec<String>,
}

impl Case {
    /// Returns the rest of the last line with `process.roles`.
    fn roles(&self) -> Option<String> {
        let (_, rest) = self.properties.rsplit_once("process.roles")?;
        rest.replace("\\\n", "").lines().next().map(Into::into)
    }

    fn is_broker_only(&self) -> bool {
        !self.roles().unwrap_or_default().contains("controller")
    }

    /// Returns whether docs/reference/kafka-compatibility.md lists a difference from a release for this case.
    fn differs_from(&self, release: Release) -> bool {
        let has_no_role = self
            .roles()
            .is_some_and(|roles| !roles.contains(char::is_alphabetic));
        let uses_3_3_iv2 = self
            .lines
            .iter()
            .any(|line| line.ends_with("metadata.version=6"));
        match release {
            Release::V3_9_1 | Release::V3_9_2 => uses_3_3_iv2,
            Release::V4_0_0 | Release::V4_1_1 => has_no_role,
            _ => false,
        }
    }
}

/// Returns a tool's outputs, the ids in each directory, and the initial voters, features and users.
fn run_case(
    case: &Case,
    home: &KafkaHome,
    tool: impl Fn(&[String]) -> ScriptOutput,
) -> (Vec<ScriptOutput>, String, Value) {
    let node = home.path().join("node");
    let expand = |text: &str| text.replace('~', node.to_str().unwrap());
    home.write("node/f", expand(&case.properties));
    let mut answers = Vec::new();
    for line in &case.lines {
        if let Some(script) = line.strip_prefix('!') {
            home.bash(&expand(script)).assert_output(0, "");
            continue;
        }
        let word = |word| expand(if word == "-c" { "-c=~/f" } else { word });
        let mut output = tool(&line.split_whitespace().map(word).collect::<Vec<_>>());
        output.stdout = without_random_values(&output.stdout);
        answers.push(output);
    }
    let ids = home
        .bash("grep -rE '^(cluster.id|node.id|version)=' node --include meta.properties | sort");
    let metadata = home.bash(
        r#"for d in $(find node/*/__cluster_metadata-0 -maxdepth 0 ! -empty 2>/dev/null); do
             exec krabka-format info --json "${d%/*}"
           done; echo {}"#,
    );
    let mut metadata = metadata.json()["metadata"].take();
    let metadata = ["voters", "features", "users"].map(|key| metadata[key].take());
    fs::remove_dir_all(node).unwrap();
    (answers, ids.stdout, metadata.into_iter().collect())
}

/// Returns the voters without their directory ids, which `--standalone` generates.
fn voters(metadata: &mut Value) -> Vec<Value> {
    let mut voters = metadata[0].as_array().cloned().unwrap_or_default();
    for voter in &mut voters {
        voter["directoryId"].take();
    }
    voters
}

/// Runs Kafka's own tool. Of standard error, only the reason of a failure is kept.
pub(crate) fn run_kafka_tool(release: Release, arguments: &[String]) -> ScriptOutput {
    let run = run_tool(release, STORAGE, arguments);
    let stderr = run.message().to_owned();
    ScriptOutput {
        exit: run.exit,
        stdout: run.stdout,
        stderr,
    }
}

/// Returns 1 if the first run succeeded, or else 0. Fails with the first difference.
fn compare(case: &Case, release: Release) -> Result<usize, String> {
    let home = KafkaHome::with_version(release.version());
    let (expected, kafka_ids, mut kafka_metadata) =
        run_case(case, &home, |arguments| run_kafka_tool(release, arguments));
    let (found, ids, mut metadata) =
        run_case(case, &home, |arguments| home.run_with_consent(arguments));
    for (kafka, ours) in expected.iter().zip(&found) {
        // argparse4j wraps its messages, and fills the lines with blanks.
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        // Most refusals have the wording of 4.3, whatever the release is.
        let has_message = kafka.exit == 0
            || release < Release::V4_3_1
            || words(&ours.stderr).contains(&words(&kafka.stderr));
        if (kafka.exit, &kafka.stdout) != (ours.exit, &ours.stdout) || !has_message {
            return Err(format!("Kafka {kafka:?}\nours  {ours:?}"));
        }
    }
    // Kafka 4.4.0 writes no checkpoint for a broker.
    if kafka_metadata[1].is_null() && release == Release::V4_4_0 && case.is_broker_only() {
        metadata = kafka_metadata.clone();
    }
    if ids != kafka_ids || voters(&mut metadata) != voters(&mut kafka_metadata) {
        return Err(format!(
            "Kafka {kafka_ids} {kafka_metadata}\nours  {ids} {metadata}"
        ));
    }
    if !metadata[1].is_null()
        && (&metadata[1], &metadata[2]) != (&kafka_metadata[1], &kafka_metadata[2])
    {
        return Err(format!("Kafka {kafka_metadata}\nours  {metadata}"));
    }
    Ok(expected
        .iter()
        .take(1)
        .filter(|output| output.exit == 0)
        .count())
}

/// Asserts that 4.3.1 and 4.4.0 answer as we do. Returns the number of cases that began with a
/// success.
pub(crate) fn assert_conform(cases: &[Case]) -> usize {
    assert_conform_to(&Release::ALL, cases)
}

/// Does what [`assert_conform`] does, for these releases.
pub(crate) fn assert_conform_to(releases: &[Release], cases: &[Case]) -> usize {
    let mut succeeded = 0;
    let mut differences = Vec::new();
    for case in cases {
        for release in releases
            .iter()
            .copied()
            .filter(|release| !case.differs_from(*release))
        {
            match compare(case, release) {
                Ok(count) => succeeded += count,
                Err(text) => differences.push(format!("{release} {case:?}\n{text}")),
            }
        }
    }
    assert!(
        differences.is_empty(),
        "{} differences\n\n{}",
        differences.len(),
        differences.join("\n\n")
    );
    succeeded / releases.len()
}
