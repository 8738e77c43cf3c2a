//! Keeps `tests/data/kafka-releases/answers.tsv` true. With `KRABKA_FORMAT_RECORD=1`, the test
//! of all releases writes the file.

use std::fmt::Write as _;
use std::{env, fs};

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden;
use krabka_format_tests::releases::{ANSWERS, Answer, Case, cases, recorded};

use crate::compare::kafkas_tool;

fn answer(case: &Case, release: Release) -> Answer {
    case.play(|arguments| kafkas_tool(release, arguments))
}

fn assert_recorded(releases: &[Release]) {
    let mut count = 0;
    for row in recorded() {
        let has_answered = |release: &&Release| row.versions.contains(&release.to_string());
        for release in releases.iter().filter(has_answered) {
            let found = answer(&row.case, *release);
            assert_eq!(found, row.answer, "{} of {release}", row.case.name);
            count += 1;
        }
    }
    assert_eq!(count, cases().len() * releases.len());
}

fn record() {
    let mut table = String::from("case\tversions\trestart\tinfo\tfirst\n");
    for case in cases() {
        let mut groups: Vec<(Answer, Vec<&str>)> = Vec::new();
        for release in Release::EVERY {
            let found = answer(&case, release);
            match groups.iter_mut().find(|(answer, _)| *answer == found) {
                Some((_, versions)) => versions.push(release.version()),
                None => groups.push((found, vec![release.version()])),
            }
        }
        for (
            Answer {
                first,
                restart,
                info,
            },
            versions,
        ) in groups
        {
            let (name, versions) = (&case.name, versions.join(" "));
            writeln!(table, "{name}\t{versions}\t{restart}\t{info}\t{first}").unwrap();
        }
    }
    fs::write(golden::path(ANSWERS), table).unwrap();
}

#[test]
fn kafka_3_9_1_answers_as_recorded() {
    assert_recorded(&[Release::V3_9_1]);
}

#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn every_release_answers_as_recorded() {
    if env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        record();
    } else {
        assert_recorded(&Release::EVERY);
    }
}
