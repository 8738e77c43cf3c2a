//! Compares `check` with `docker-compose config`. Compose must refuse a file exactly when `check`
//! reports `compose-file`, and `check` must report the same for a file and for Compose's normalised
//! version of it.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::report_missing;

use crate::support::findings;

/// A valid cluster. A case appends text, whose indentation decides whether it extends the second
/// node's environment, that node, or the file.
pub(crate) const NODES: &str = "x-shared: &shared
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@one:9093,2@two:9093
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
services:
  one:
    image: apache/kafka:4.3.1
    environment:
      <<: *shared
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://one:9092
  two:
    image: apache/kafka:4.3.1
    environment:
      <<: *shared
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://two:9092
";

/// Keys of a service, with values that Compose takes and values that it refuses.
const VALUES: [(&str, [&[&str]; 2]); 9] = [
    (
        "environment",
        [
            &["[]", "[A=1, B]", "{A: 1, B: true, C: }"],
            &["", "A=1", "[1]", "{A: [1]}"],
        ],
    ),
    (
        "volumes",
        [
            &[
                "[data:/a, ./b:/b:ro, /c]",
                "['C:\\a:/a']",
                "[{type: bind, source: a, target: /a}]",
            ],
            &[
                "",
                "data:/a",
                "[data: /a]",
                "[gone:/a]",
                "['./a:/a - ./b:/b:ro']",
                "[{target: /a}]",
                "[{type: volume, source: gone, target: /a}]",
            ],
        ],
    ),
    (
        "networks",
        [
            &["[default, net]", "{net: , default: {aliases: [a]}}"],
            &[
                "",
                "net",
                "[gone]",
                "{gone: }",
                "[net: {}]",
                "{net: {aliases: a}}",
            ],
        ],
    ),
    (
        "ports",
        [
            &[
                "[1, '2:2/udp', '127.0.0.1::3', '[::1]:4-5:4-5']",
                "[{target: 1, published: '1'}]",
            ],
            &[
                "'1:1'",
                "[1: 1]",
                "['1:99999']",
                "['1:1:1']",
                "[{published: 1}]",
            ],
        ],
    ),
    (
        "env_file",
        [
            &[".env", "[.env, {path: gone, required: false}]"],
            &["", "{path: .env}", "[{required: false}]"],
        ],
    ),
    (
        "command",
        [
            &["", "sleep 1", "[sleep, '1', yes, -]"],
            &["1", "[sleep, 1]", "[true]", "{a: b}"],
        ],
    ),
    (
        "depends_on",
        [
            &[
                "[one]",
                "{one: {condition: service_started, required: false}}",
            ],
            &[
                "one",
                "[gone]",
                "[app]",
                "{one: }",
                "{one: {}}",
                "{one: {condition: healthy}}",
                "{one: service_started}",
            ],
        ],
    ),
    (
        "healthcheck",
        [
            &["{test: a, interval: 1s, retries: 1}"],
            &["{interval: 1}", "{retrys: a, tests: a}"],
        ],
    ),
    ("user", [&["'1000'", "0:0", "!!str 1"], &["1000", ""]]),
];

/// The volume, network and `.env` file that [`VALUES`] refers to.
const RESOURCES: &str = "volumes: {data: }\nnetworks: {net: }\n==> .env\nA=1\n";

/// The parts of a report that do not depend on file names and line numbers.
#[derive(Debug, PartialEq)]
pub(crate) struct Verdict {
    nodes: String,
    pub(crate) codes: Vec<String>,
}

pub(crate) fn verdict(home: &KafkaHome, arguments: &str) -> Verdict {
    let report = home
        .bash(&format!("kafka-storage check --json {arguments}"))
        .json();
    let mut codes: Vec<String> = findings(&report)
        .map(|finding| finding["code"].as_str().unwrap().into())
        .collect();
    codes.sort();
    Verdict {
        nodes: report["nodes"].to_string(),
        codes,
    }
}

/// Writes [`NODES`] and `text` to `compose.yaml`. A line `==> PATH` starts another file.
fn project(text: &str) -> KafkaHome {
    let home = KafkaHome::without_jars();
    for file in format!("compose.yaml\n{NODES}{text}").split("==> ") {
        let (path, text) = file.split_once('\n').unwrap();
        home.write(path, text);
    }
    home
}

/// Returns how `check` differs from Compose, if it does.
fn difference(compose: &Path, text: &str, format: &str) -> Option<String> {
    let home = project(text);
    symlink(compose, home.path().join("bin/docker-compose")).unwrap();
    let real = home.bash(&format!(
        "HOME=$PWD docker-compose config --format {format} > printed"
    ));
    let original = verdict(&home, "compose.yaml");
    if (real.exit != 0) != original.codes.iter().any(|code| code == "compose-file") {
        return Some(format!("{text}Compose: {real:?}\ncheck: {original:?}"));
    }
    let normalised = (real.exit == 0).then(|| verdict(&home, "- < printed"))?;
    (normalised != original).then(|| format!("{text}file: {original:?}\n{format}: {normalised:?}"))
}

pub(crate) fn compose_binary() -> Option<PathBuf> {
    let version = include_str!("../../data/compose/version").trim();
    let program = format!("../target/runtimes/compose-{version}/bin/docker-compose");
    let compose = Path::new(env!("CARGO_MANIFEST_DIR")).join(program);
    if !compose.exists() {
        report_missing("docker-compose");
        return None;
    }
    Some(compose)
}

/// Compares each case, in turn through YAML and JSON.
fn assert_agrees_with_compose(cases: &[String]) {
    let Some(compose) = compose_binary() else {
        return;
    };
    assert!(!cases.is_empty(), "there are no cases");
    let cases = cases.iter().zip(["yaml", "json"].into_iter().cycle());
    let differences = cases.filter_map(|(text, format)| difference(&compose, text, format));
    let differences: Vec<String> = differences.collect();
    assert!(differences.is_empty(), "{}", differences.join("\n\n"));
}

#[test]
fn agrees_on_the_table() {
    let cases = include_str!("../../data/compose/cases.txt").split("\n=== ");
    let case = |case: &str| format!("# {case}\n");
    assert_agrees_with_compose(&cases.skip(1).map(case).collect::<Vec<_>>());
}

#[test]
fn slow_agrees_on_each_wrong_value() {
    let cases = VALUES.iter().flat_map(|(key, [_, invalid])| {
        let case =
            move |value| format!("  app:\n    image: alpine\n    {key}: {value}\n{RESOURCES}");
        invalid.iter().map(case)
    });
    assert_agrees_with_compose(&cases.collect::<Vec<_>>());
}

/// Generates a service whose keys are spread over the main file, a base and an override.
fn random_service(random: &mut Random) -> String {
    let mut places = [const { String::new() }; 3];
    for (key, [valid, invalid]) in VALUES {
        let values = if random.below(24) == 0 {
            invalid
        } else {
            valid
        };
        let line = ["    ", key, ": ", random.pick(values), "\n"].concat();
        places[random.below(3)].push_str(&line);
    }
    let [main, base, overlay] = places;
    let variable = random.pick(&[
        "KAFKA_NUM_PARTITIONS: 010",
        "KAFKA_NUM_PARTITIONS: ${A}x",
        "KAFKA_NUM_PARTITIONS: $${A}",
        "KAFKA_NUM_PARTITIONS: 1e3",
        "KAFKA_CONTROLLER_QUORUM_VOTERS: ${A}@one:9093,2@two:9093,3@three:9093",
    ]);
    format!(
        "      {variable}\n  app:\n    extends: {{file: base.yaml, service: base}}\n{main}{RESOURCES}\
         ==> base.yaml\nservices:\n  base:\n    image: alpine\n{base}\
         ==> compose.override.yml\nservices:\n  app:\n{overlay}"
    )
}

#[test]
fn slow_agrees_on_random_files() {
    let mut random = Random::new(54);
    assert_agrees_with_compose(
        &(0..20)
            .map(|_| random_service(&mut random))
            .collect::<Vec<_>>(),
    );
}

/// Changes to the second node. Some undo others, so the order of the files decides the verdict.
const CHANGES: [&str; 7] = [
    "environment: {KAFKA_NODE_ID: 1}",
    "environment: {KAFKA_NODE_ID: 2, KAFKA_NUM_PARTITIONS: 1}",
    "environment: [KAFKA_NUM_PARTITIONS=many]",
    "environment: {KAFKA_NODE_ID: '${ID:-2}'}",
    "environment: {KAFKA_NUM_PARTITIONS: !reset null}",
    "image: apache/kafka:4.1.1",
    "networks: [undefined]",
];

#[test]
fn agrees_on_random_file_combinations() {
    let Some(compose) = compose_binary() else {
        return;
    };
    let mut random = Random::new(85);
    for round in 0..30 {
        let home = KafkaHome::without_jars();
        symlink(&compose, home.path().join("bin/docker-compose")).unwrap();
        let base = random.pick(&["base.yaml", "sub/base.yaml"]);
        let paths = match round % 6 {
            0 => vec!["compose.yaml", "compose.override.yaml"],
            _ if random.below(2) == 0 => vec![base, "a.yaml", "sub/b.yaml"],
            _ => vec![base, "z.yaml", "a.yaml"],
        };
        home.write(paths[0], NODES);
        home.write("sub/.env", "ID=3\n");
        let mut changes = Vec::new();
        for path in &paths[1..] {
            let change = random.pick(&CHANGES);
            home.write(path, format!("services:\n  two:\n    {change}\n"));
            changes.push(change);
        }
        let mut flags = String::new();
        match round % 6 {
            0 => {}
            1 => {
                home.write(".env", format!("COMPOSE_FILE={}\n", paths.join(":")));
            }
            2 => {
                home.write(
                    ".env",
                    format!(
                        "ID=1\nCOMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE={}\n",
                        paths.join(",")
                    ),
                );
            }
            3 => {
                home.write("compose.yaml", format!("include:\n  - path: {paths:?}\n"));
            }
            _ => flags = format!("-f {}", paths.join(" -f ")),
        }
        let original = verdict(&home, if flags.is_empty() { "." } else { &flags });
        let real = home.bash(&format!(
            "HOME=$PWD docker-compose {flags} config > printed"
        ));
        let case = format!("round {round}: {paths:?} {changes:?} {real:?}");
        if real.exit == 0 {
            assert_eq!(original, verdict(&home, "- < printed"), "{case}");
        } else {
            assert!(original.codes.contains(&"compose-file".into()), "{case}");
        }
    }
}

#[test]
fn suggests_a_correction_for_a_misspelt_key() {
    let output = project("    enviroment: {A: a}\n").bash("kafka-storage check compose.yaml");
    output
        .assert_output(2, "compose.yaml:20: ")
        .assert_output(2, "Did you mean environment?");
}

/// Compose refuses each input, but a newer Compose or an additional file could make it valid.
#[test]
fn an_uncertain_error_is_only_a_note() {
    for (text, path) in [
        ("    teleport: true\n", "compose.yaml"),
        ("    env_file: secret.env\n", "compose.yaml"),
        ("    networks: [main]\n  app: {tty: true}\n", "compose.yaml"),
        (
            "    networks: [main]\n==> .env\nCOMPOSE_FILE=compose.yaml:a.yaml\n",
            "compose.yaml",
        ),
        ("    networks: [main]\n", "kafka.yaml"),
    ] {
        let home = project(text);
        home.bash(&format!("mv -n compose.yaml {path}"));
        let output = home.bash(&format!("kafka-storage check {path}"));
        output.assert_output(0, "not checked: ");
    }
}

#[test]
fn leaves_other_yaml_alone() {
    let home = KafkaHome::without_jars();
    home.write(
        "values.yaml",
        "service: {port: 1}\nservices: {api: {image: {tag: 1}, port: 1}}",
    );
    assert_eq!(verdict(&home, "values.yaml").codes, ["not-checked"]);
}
