//! Compares a format with `--kafka-version` with the recorded results of each Kafka release's own
//! tool.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::releases::{RecordedResult, recorded_results};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            kafka_version_says_why_it_refuses,
            kafka_version_may_change_between_restarts,
            kafka_version_is_suggested_in_place_of_krabkas,
        ]
    )
    .case(
        "kafka_version_has_the_defaults_of_each_release",
        |context| {
            let mut rows = recorded_results();
            rows.retain(|row| row.case.name == "plain-combined");
            assert_eq!(assert_matches_recordings(context, &rows), 10);
        },
    )
    .case_in(
        &[Form::Native],
        "the table has hundreds of runs",
        "slow_kafka_version_writes_and_refuses_as_each_release",
        |context| assert!(assert_matches_recordings(context, &recorded_results()) > 400),
    )
}

/// Returns whether docs/reference/kafka-compatibility.md names this difference from the tool of a
/// version.
fn is_documented(case: &str, version: &str) -> bool {
    let is_of_feature = case.contains(".version-") || case.contains("kraft-");
    is_of_feature && version < "3.9" || (case, version) == ("unstable-4.2", "4.1.1")
}

/// Asserts that each format has the recorded levels or is refused too. Returns the number of
/// formats.
fn assert_matches_recordings(context: &Context, rows: &[RecordedResult]) -> usize {
    let mut count = 0;
    let mut differences = Vec::new();
    for RecordedResult {
        case,
        versions,
        answer,
    } in rows
    {
        let Some(flags) = case.as_flags() else {
            continue;
        };
        let mut expected: Vec<&str> = answer.first.split(' ').collect();
        expected.retain(|word| *word == "refused" || word.contains(".version="));
        for version in versions {
            if case.differs_from(version) || is_documented(&case.name, version) {
                continue;
            }
            count += 1;
            let flags = flags.replace("~/", &format!("@/{count}"));
            let run = run_line(context, &format!("--kafka-version {version} {flags}"));
            let actual = levels(context, &format!("{count}a"));
            if actual != expected {
                differences.push(format!(
                    "{version} {flags}: {actual:?}, not {expected:?} {}",
                    run.stderr
                ));
            }
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    count
}

fn levels(context: &Context, directory: &str) -> Vec<String> {
    if !context.dir().join(directory).exists() {
        return vec!["refused".into()];
    }
    assert!(
        context
            .dir()
            .join(directory)
            .join("bootstrap.checkpoint")
            .exists()
    );
    let run = run_line(context, &format!("info --json @/{directory}"));
    let info: Value = serde_json::from_str(&run.stdout).expect("JSON");
    let levels = info["metadata"]["features"].as_object().expect("levels");
    levels
        .iter()
        .map(|(name, level)| format!("{name}={level}"))
        .collect()
}

fn format(context: &Context, flags: &str) -> Run {
    let line = format!("--log-dir @/d --node-id 1 -t {CLUSTER} {flags}");
    run_line(context, &line)
}

fn kafka_version_says_why_it_refuses(context: &Context) {
    let before = context.tree();
    for (flags, exit, message) in [
        ("4.3.1 --krabka-version 1.2.0", 2, "cannot be used with"),
        ("latest", 2, "such as 4.3.1"),
        ("2.8.2", 2, "from 3.3 on"),
        ("5.0.0", 5, "--release-version 4.4"),
        ("5.0.0 -g", 5, "[unknown-release]"),
        ("3.8.1 -N", 2, "no dynamic quorum"),
        ("3.8.1 -f group.version=1", 5, "Kafka 3.8 (--kafka-version)"),
        ("4.1.1 -r 4.3", 5, "Kafka 4.1 (--kafka-version)"),
        ("4.1.1 -r 4.2-IV1", 5, "--unstable-feature-versions-enable"),
        ("4.1.1 -f streams.version=1", 5, "is not stable yet"),
        // No Kafka has this level, so the version is not to blame.
        ("4.1.1 -f group.version=9", 5, "the refused value is"),
    ] {
        format(context, &format!("--kafka-version {flags}"))
            .assert_code(exit)
            .assert_stderr_contains(message);
    }
    let unstable = "-f streams.version=1 --unstable-feature-versions-enable --dry-run";
    format(context, &format!("--kafka-version 4.1.1 {unstable}")).assert_code(0);
    context.assert_unchanged(&before);
}

fn kafka_version_may_change_between_restarts(context: &Context) {
    format(context, "--kafka-version 5.0.0 -r 4.1").assert_code(0);
    let before = context.tree();
    for version in ["4.1.1", "8.1.0", "4.3.1", "4.99.0", "5.0.0"] {
        let run = format(context, &format!("-g --kafka-version={version}"));
        assert_eq!(codes(run.assert_code(0)), [""; 0], "{version}");
    }
    context.assert_unchanged(&before);
}

fn kafka_version_is_suggested_in_place_of_krabkas(context: &Context) {
    for flag in [
        "kafka-verison",
        "kafkaversion",
        "kraft-version",
        "broker-version",
        "krafka-version",
    ] {
        let run = format(context, &format!("--{flag} 4.3.1"));
        run.assert_code(2);
        assert!(!run.stderr.contains("--krabka-version"), "{run}");
    }
    format(context, "-r 4.4").assert_stderr_contains("for Apache Kafka, pass --kafka-version");
    format(context, "--krabka-verison 1.2.0").assert_stderr_contains("--krabka-version");
}
