//! Compares the verdicts of `doctor` with what real nodes did on the disks of
//! `tests/data/used-disks`.

use krabka_format_tests::cases_in;
use krabka_format_tests::doctor::{HOST_FORMS, json};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::UsedDiskCase;
use serde_json::Value;

use crate::findings::codes;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases_in!(
        suite,
        &HOST_FORMS,
        "the same guest takes long to start elsewhere",
        [
            slow_doctor_agrees_on_used_disks,
            slow_doctor_agrees_on_large_segments,
            slow_doctor_gives_no_alarm_on_any_replica
        ]
    )
}

fn slow_doctor_agrees_on_used_disks(context: &Context) {
    assert_verdicts_match(context, "states");
}

fn slow_doctor_agrees_on_large_segments(context: &Context) {
    assert_verdicts_match(context, "more");
}

/// Some disks were recorded just after a deletion of records. These records come back on the
/// unchanged disk too, so the tables do not show them.
fn verdict_apart_from_purges(answer: &Value) -> &str {
    let findings = answer["findings"].as_array().unwrap().iter();
    let mut others = findings.filter(|finding| finding["code"] != "deleted-records-return");
    match others
        .next()
        .and_then(|worst| worst["consequence"].as_str())
    {
        None | Some("note") => "starts",
        Some(consequence) => consequence,
    }
}

/// Runs `doctor` with the arguments of each row, and also with `--deep`.
fn assert_verdicts_match(context: &Context, table: &str) {
    let mut failures = Vec::new();
    for state in UsedDiskCase::all(table) {
        let context = &Context::new(context.form());
        state.unpack(context.dir());
        let expected = &state.node;
        let mut given: Vec<&str> = state.arguments.iter().map(String::as_str).collect();
        given.extend(["--kafka-version", &state.kafka_version]);
        let deep = (!given.contains(&"--deep")).then(|| [&["--deep"], &given[..]].concat());
        for arguments in deep.into_iter().chain([given]) {
            let answer = json(context, &arguments);
            assert_valid("doctor", &answer);
            if verdict_apart_from_purges(&answer) != expected {
                failures.push(format!(
                    "{} {arguments:?}: {expected}, but {answer}",
                    state.name
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

/// A follower has the gaps of a topic that was compacted earlier, but no entry of the cleaner.
fn slow_doctor_gives_no_alarm_on_any_replica(context: &Context) {
    for archive in ["cl", "cl-kill"] {
        let context = &Context::new(context.form());
        krabka_format_tests::golden::unpack(&format!("used-disks/{archive}.tar.gz"), context.dir());
        for node in ["n1", "n2", "n3"] {
            let [first, second] = ["d1", "d2"].map(|disk| format!("{node}/{disk}"));
            for flags in [&[][..], &["--deep"]] {
                let answer = json(context, &[flags, &[&first, &second]].concat());
                assert_eq!(
                    verdict_apart_from_purges(&answer),
                    "starts",
                    "{archive}: {answer:#}"
                );
                assert!(codes(&answer).iter().all(|code| *code != "records-missing"));
            }
        }
    }
}
