//! Compares our `kafka-storage` with the recorded results of each Kafka release in
//! `tests/data/kafka-releases`.

use std::collections::BTreeSet;

use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_tests::releases::{cases, recorded_results};
use krabka_format_tests::storage::KafkaHome;

/// Returns whether the manual promises to refuse the same restarts as this Kafka version.
fn is_compared(version: &str) -> bool {
    let numbers: Vec<u16> = version.split('.').map(|it| it.parse().unwrap()).collect();
    let release = KafkaRelease::new(numbers[0], numbers[1]).unwrap();
    release.tool().compared_patches.contains(&numbers[2])
}

/// Returns whether a restart may continue although Kafka refuses it. The credential grammar
/// differs, 4.1.1 fails by accident, and Kafka 3.x has metadata versions that our table lacks.
fn is_waived(case: &str, version: &str) -> bool {
    let names_version = ["release-", "unstable-4", "protocol-", "metadata.version-"];
    case == "user-with-salt-only"
        || (case, version) == ("names-repeated", "4.1.1")
        || version.starts_with("3.") && names_version.iter().any(|prefix| case.starts_with(prefix))
}

#[test]
fn slow_formats_and_restarts_as_each_release_did() {
    let mut count = 0;
    let mut differences = Vec::new();
    for row in recorded_results() {
        let case = &row.case;
        let expected = &row.answer;
        for version in &row.versions {
            let home = KafkaHome::with_version(version);
            let actual = case.run_with(|arguments| home.run(arguments));
            let is_exact = is_compared(version) && !is_waived(&case.name, version);
            let agrees = |expected, actual| expected == actual || expected != 0 && !is_exact;
            // `info` shows that Kafka accepts the configuration, so only a flag has stopped its restart.
            let restart = if expected.info == 0 && expected.first == "refused" {
                0
            } else {
                expected.restart
            };
            if (actual.first != expected.first) != case.differs_from(version)
                || !agrees(restart, actual.restart)
                || !agrees(expected.info, actual.info)
            {
                differences.push(format!(
                    "{} of {version}: {expected:?}, ours {actual:?}",
                    case.name
                ));
            }
            count += 1;
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert_eq!(count, cases().len() * recorded_versions().len());
}

fn recorded_versions() -> BTreeSet<String> {
    recorded_results()
        .into_iter()
        .flat_map(|row| row.versions)
        .collect()
}

#[test]
fn each_compared_version_has_recorded_results() {
    let versions = recorded_versions();
    assert!(
        !KafkaRelease::LATEST.tool().compared_patches.is_empty(),
        "no patch release was compared"
    );
    for release in KafkaRelease::all() {
        for patch in release.tool().compared_patches {
            let version = format!("{}.{patch}", release.name());
            assert!(
                versions.contains(&version),
                "run tests/kafka/definitions {version}"
            );
        }
    }
}

/// Without jars, the program cannot know which release runs the node.
#[test]
fn an_unknown_version_allows_each_restart_that_any_release_allows() {
    let home = KafkaHome::without_jars();
    let mut rows = recorded_results();
    // From 3.7 on, other ids are refused: they are more likely a wrong mount than an old script.
    rows.retain(|row| row.answer.restart == 0 && row.versions != ["3.6.2"]);
    rows.dedup_by_key(|row| row.case.name.clone());
    assert!(rows.len() > 70, "{}", rows.len());
    for row in rows {
        let actual = row.case.run_with(|arguments| home.run(arguments));
        assert_eq!((actual.restart, actual.info), (0, 0), "{}", row.case.name);
    }
}
