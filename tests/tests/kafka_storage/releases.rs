//! Compares our `kafka-storage` with the recorded results of each Kafka release in
//! `tests/data/kafka-releases`.

use std::collections::BTreeSet;

use krabka_format_core::features::KafkaRelease;
use krabka_format_tests::releases::{cases, recorded};
use krabka_format_tests::storage::Home;

/// Returns whether the manual promises that a restart of this version is also refused as by Kafka.
fn is_compared(version: &str) -> bool {
    let numbers: Vec<u16> = version.split('.').map(|it| it.parse().unwrap()).collect();
    let release = KafkaRelease::new(numbers[0], numbers[1]).unwrap();
    release.tool().compared_patches.contains(&numbers[2])
}

/// The cases that these versions refuse, but whose restart continues. Credentials have another
/// grammar, 4.1.1 fails by accident, and Kafka 3.x has versions that are not in the table of levels.
fn is_waived(case: &str, version: &str) -> bool {
    let names_version = ["release-", "unstable-4", "protocol-", "metadata.version-"];
    case == "user-with-salt-only"
        || (case, version) == ("names-repeated", "4.1.1")
        || version.starts_with("3.") && names_version.iter().any(|front| case.starts_with(front))
}

#[test]
fn slow_formats_and_restarts_as_each_release_did() {
    let (mut count, mut differences) = (0, Vec::new());
    for row in recorded() {
        let (case, kafkas) = (&row.case, &row.answer);
        for version in &row.versions {
            let home = Home::with_version(version);
            let ours = case.run_with(|arguments| home.run(arguments));
            let is_exact = is_compared(version) && !is_waived(&case.name, version);
            let fits = |kafkas, ours| kafkas == ours || kafkas != 0 && !is_exact;
            // `info` shows that Kafka accepts the configuration, so only a flag has stopped its restart.
            let restart = if kafkas.info == 0 && kafkas.first == "refused" {
                0
            } else {
                kafkas.restart
            };
            if (ours.first != kafkas.first) != case.differs_from(version)
                || !fits(restart, ours.restart)
                || !fits(kafkas.info, ours.info)
            {
                differences.push(format!(
                    "{} of {version}: {kafkas:?}, ours {ours:?}",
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
    recorded()
        .into_iter()
        .flat_map(|row| row.versions)
        .collect()
}

#[test]
fn each_compared_version_has_recorded_answers() {
    let versions = recorded_versions();
    assert!(!KafkaRelease::LATEST.tool().compared_patches.is_empty());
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
fn restarts_whatever_a_release_restarted_if_the_release_is_not_known() {
    let home = Home::bare();
    let mut rows = recorded();
    // From 3.7 on, other ids are refused: they are more likely a wrong mount than an old script.
    rows.retain(|row| row.answer.restart == 0 && row.versions != ["3.6.2"]);
    rows.dedup_by_key(|row| row.case.name.clone());
    assert!(rows.len() > 70, "{}", rows.len());
    for row in rows {
        let ours = row.case.run_with(|arguments| home.run(arguments));
        assert_eq!((ours.restart, ours.info), (0, 0), "{}", row.case.name);
    }
}
