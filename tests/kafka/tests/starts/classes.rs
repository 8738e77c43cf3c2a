//! Compares the table of Kafka's classes in `check` with the jars of each release.

use std::fs;

use krabka_format_kafka_tests::release::{Release, repository};

/// Returns Kafka's own jars as one text. A jar has the names of its classes uncompressed.
fn jars(release: Release) -> String {
    let mut text = String::new();
    for entry in fs::read_dir(release.jars()).unwrap().map(Result::unwrap) {
        if entry.file_name().to_string_lossy().starts_with("kafka") {
            text += &String::from_utf8_lossy(&fs::read(entry.path()).unwrap());
        }
    }
    text
}

#[test]
#[ignore = "needs ten releases: make test-nodes SUITE=starts"]
fn each_release_has_the_classes_of_the_table() {
    let table = repository().join("core/config/src/properties/security/classes.tsv");
    let table = fs::read_to_string(table).unwrap();
    for release in Release::EVERY {
        let jars = jars(release);
        let is_since = |first: &str| release.version() >= first;
        for row in table.lines().skip(1) {
            let [class, since, removed, _] = row.split('\t').collect::<Vec<_>>()[..] else {
                panic!("{row}");
            };
            let is_listed =
                (since == "-" || is_since(since)) && (removed == "-" || !is_since(removed));
            let file = format!("{}.class", class.replace('.', "/"));
            assert_eq!(jars.contains(&file), is_listed, "{release}: {class}");
        }
    }
}
