//! Compares `kafka-storage properties --from-environment` with the Docker wrapper of the image
//! `apache/kafka`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use krabka_format_kafka_tests::cluster::tool;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use krabka_format_tests::storage::program;
use serde_json::{Value, json};

const CASES: usize = 150;

const NAME_PIECES: [&str; 16] = [
    "_", "_", "__", "___", "____", "LOG", "dirs", "A", "KAFKA_", "kafka_", ".", "-", "É", " ", ":",
    "#",
];

const VALUE_PIECES: [&str; 24] = [
    "a",
    "1",
    " ",
    "  ",
    "\t",
    "=",
    ":",
    "#",
    "!",
    ",",
    "\"",
    "\\",
    "\\\\",
    "\\n",
    "\\ ",
    "\\u00e9",
    "é",
    "日",
    "😀",
    "\u{1b}",
    "\u{c}",
    "${env:A}",
    "\\\n  b",
    "SSL://h:1",
];

/// The names that the wrapper leaves out, and some that it keeps although they are like them.
const SPECIAL: [&str; 17] = [
    "KAFKA_VERSION",
    "KAFKA_HEAP_OPTS",
    "KAFKA_LOG4J_OPTS",
    "KAFKA_OPTS",
    "KAFKA_JMX_OPTS",
    "KAFKA_JVM_PERFORMANCE_OPTS",
    "KAFKA_GC_LOG_OPTS",
    "KAFKA_LOG4J_ROOT_LOGLEVEL",
    "KAFKA_LOG4J_LOGGERS",
    "KAFKA_TOOLS_LOG4J_LOGLEVEL",
    "KAFKA_JMX_HOSTNAME",
    "KAFKA_JMX_PORT",
    "KAFKA_HOME",
    "KAFKA_",
    "KAFKA",
    "kafka_node_id",
    "CLUSTER_ID",
];

fn pieces(random: &mut Random, from: &[&str]) -> String {
    (0..random.below(6)).map(|_| random.pick(from)).collect()
}

/// Generates variables. The wrapper writes them in the order of a hash map, so no two set one key,
/// and no value ends with a backslash, which would join the next line to it.
fn random_variables(random: &mut Random) -> BTreeMap<String, String> {
    let mut variables = BTreeMap::new();
    for number in 0..=random.below(8) {
        let start = random.pick(&["KAFKA_", "KAFKA_", "KAFKA__", "KAFKA_KAFKA_"]);
        let name = format!("{start}N{number}N{}", pieces(random, &NAME_PIECES));
        let mut value = pieces(random, &VALUE_PIECES);
        match random.below(40) {
            0 => value.push_str("\\users"),
            1..4 => value.extend([
                random.pick(&["\n", "\r\n", "\r"]),
                &format!("line{number}=a"),
            ]),
            4 => value.push_str("\n# comment\n"),
            _ if value.ends_with('\\') => value.push('z'),
            _ => {}
        }
        variables.insert(name, value);
    }
    variables.insert(random.pick(&SPECIAL).into(), "special".into());
    variables
}

/// Runs our program, which must either write `ours.properties` or exit with 2.
fn write_ours(release: Release, directory: &Path, variables: &BTreeMap<String, String>) {
    let mut command = Command::new(program());
    command.args([
        "properties",
        "--from-environment",
        "--output",
        "ours.properties",
    ]);
    command.args(["--kafka-version", release.version()]);
    let output = command
        .current_dir(directory)
        .env_clear()
        .envs(variables)
        .output();
    let code = output.unwrap().status.code();
    let is_written = directory.join("ours.properties").exists();
    assert_eq!(code, Some(if is_written { 0 } else { 2 }), "{variables:?}");
}

fn assert_same_properties(release: Release) {
    let seed = std::env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let cases: Vec<_> = (0..CASES).map(|_| random_variables(&mut random)).collect();
    let scratch = tempfile::tempdir().unwrap();
    let directories: Vec<String> = (0..CASES).map(|number| number.to_string()).collect();
    for (directory, variables) in directories.iter().zip(&cases) {
        let directory = scratch.path().join(directory);
        fs::create_dir(&directory).unwrap();
        fs::write(
            directory.join("variables.json"),
            json!(variables).to_string(),
        )
        .unwrap();
        write_ours(release, &directory, variables);
    }
    let answers = tool::program(release, scratch.path(), "Wrapper", &directories);
    let answers: Vec<[Value; 2]> = serde_json::from_str(&answers).unwrap();
    assert_eq!(answers.len(), CASES);
    for ([kafka, ours], variables) in answers.iter().zip(&cases) {
        assert_eq!(ours, kafka, "seed {seed}: {variables:#?}");
    }
    let loaded = answers.iter().filter(|[kafka, _]| kafka.is_object());
    assert!((CASES / 2..CASES).contains(&loaded.count()), "seed {seed}");
}

#[test]
fn writes_the_properties_of_3_9_1() {
    assert_same_properties(Release::V3_9_1);
}

#[test]
fn writes_the_properties_of_4_3_1() {
    assert_same_properties(Release::V4_3_1);
}

#[test]
fn writes_the_properties_of_4_4_0() {
    assert_same_properties(Release::V4_4_0);
}
