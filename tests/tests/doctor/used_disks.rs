//! Compares the verdicts of `doctor` with what real nodes did on the disks of
//! `tests/data/used-disks`.

use krabka_format_tests::cases_in;
use krabka_format_tests::doctor::{HOST_FORMS, json};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::UsedDiskCase;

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
            if answer["verdict"] != **expected {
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
                assert_eq!(answer["verdict"], "starts", "{archive}: {answer:#}");
                assert!(codes(&answer).iter().all(|code| *code != "records-missing"));
            }
        }
    }
}
