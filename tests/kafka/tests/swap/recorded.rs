//! Checks `tests/data/kafka-releases/answers.tsv` against Kafka's real tools. If
//! `KRABKA_FORMAT_RECORD` lists versions, as `tests/kafka/definitions` sets it, their results are
//! written to the file instead.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::{env, fs};

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden;
use krabka_format_tests::releases::{Case, CaseResult, RESULTS_FILE, cases, recorded_results};

use crate::compare::run_kafka_tool;

fn answer(case: &Case, release: Release) -> CaseResult {
    case.run_with(|arguments| run_kafka_tool(release, arguments))
}

fn assert_recorded(releases: &[Release]) {
    let mut count = 0;
    for row in recorded_results() {
        let has_answered = |release: &&Release| row.versions.contains(&release.to_string());
        for release in releases.iter().filter(has_answered) {
            let found = answer(&row.case, *release);
            assert_eq!(found, row.answer, "{} of {release}", row.case.name);
            count += 1;
        }
    }
    assert_eq!(count, cases().len() * releases.len());
}

fn record(asked: &[Release]) {
    let rows = recorded_results();
    let mut table = String::from("case\tversions\trestart\tinfo\tfirst\n");
    for case in cases() {
        let mut answers = BTreeMap::new();
        for row in rows.iter().filter(|row| row.case.name == case.name) {
            let releases = row.versions.iter().map(|version| Release::named(version));
            answers.extend(releases.map(|release| (release, row.answer.clone())));
        }
        answers.extend(
            asked
                .iter()
                .map(|release| (*release, answer(&case, *release))),
        );
        let mut groups: Vec<(CaseResult, Vec<&str>)> = Vec::new();
        for (release, found) in answers {
            match groups.iter_mut().find(|(answer, _)| *answer == found) {
                Some((_, versions)) => versions.push(release.version()),
                None => groups.push((found, vec![release.version()])),
            }
        }
        for (
            CaseResult {
                first,
                restart,
                info,
            },
            versions,
        ) in groups
        {
            let name = &case.name;
            let versions = versions.join(" ");
            writeln!(table, "{name}\t{versions}\t{restart}\t{info}\t{first}").unwrap();
        }
    }
    fs::write(golden::path(RESULTS_FILE), table).unwrap();
}

#[test]
fn kafka_3_9_1_answers_as_recorded() {
    assert_recorded(&[Release::V3_9_1]);
}

#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn every_release_answers_as_recorded() {
    if let Ok(versions) = env::var("KRABKA_FORMAT_RECORD") {
        record(&versions.split(' ').map(Release::named).collect::<Vec<_>>());
    } else {
        assert_recorded(&Release::EVERY);
    }
}
