//! The recorded answers of the tools of ten releases, in `tests/data/kafka-releases`.

use krabka_format_tests::releases::{cases, recorded};
use krabka_format_tests::storage::Home;

/// The versions for which docs/reference/kafka-compatibility.md promises that a restart is also refused as by Kafka.
const COMPARED: [&str; 7] = [
    "3.9.1", "3.9.2", "4.0.0", "4.1.1", "4.2.0", "4.3.1", "4.4.0",
];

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
            let home = Home::of(version);
            let ours = case.play(|arguments| home.run(arguments));
            let is_exact = COMPARED.contains(&&**version) && !is_waived(&case.name, version);
            let fits = |kafkas, ours| kafkas == ours || kafkas != 0 && !is_exact;
            if (ours.first != kafkas.first) != case.differs_from(version)
                || !fits(kafkas.restart, ours.restart)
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
    assert_eq!(count, cases().len() * 10);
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
        let ours = row.case.play(|arguments| home.run(arguments));
        assert_eq!((ours.restart, ours.info), (0, 0), "{}", row.case.name);
    }
}
