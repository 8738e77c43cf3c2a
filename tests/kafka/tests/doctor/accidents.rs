//! Counts the records that real nodes serve after the remedies for `tests/data/accidents`.
//!
//! `ACCIDENTS='root- cron-'` chooses the rows with these name prefixes. `KRABKA_FORMAT_SEED` and
//! `KRABKA_FORMAT_ACCIDENTS` choose the random ones, as in `tests/tests/repair/accidents`.

use std::env;

use krabka_format_tests::accidents::{Accident, Property, Row};

use crate::disk::Disk;
use crate::recovery::{Moment, Recovery};
use crate::table::Verdict;

/// Accidents of the disk `rich` after which the node comes up, and makes empty partitions.
const RESTARTED: [(&str, &str); 6] = [
    (
        "topic-id-lost",
        "rm d1/txc-0/partition.metadata d2/orders-1/partition.metadata",
    ),
    ("rotated", "for f in d2/orders-1/*.log; do mv $f $f.1; done"),
    ("transactions-gzipped", "gzip d2/tx-0/*.log"),
    (
        "middle-segment-rotated",
        "for f in d2/tx-0/*23.log; do mv $f $f.1; done",
    ),
    ("renamed-with-a-date", "mv d1/orders-0 d1/orders-0-20261227"),
    (
        "nested-in-itself",
        "mv d2/zstd-0 x; mkdir d2/zstd-0; mv x d2/zstd-0/zstd-0",
    ),
];

/// Asserts the properties that hold for every accident, and those of `extra_check`.
fn assert_no_violations(all: &[Recovery], extra_check: fn(&Recovery) -> Vec<String>) {
    let mut failed = Vec::new();
    for trial in all {
        let mut faults = [trial.harms(), extra_check(trial)].concat();
        let others = trial.outcome.violations.iter().filter(|fault| {
            matches!(
                fault.property,
                Property::ServedOrReported | Property::CommandsSucceed
            )
        });
        faults.extend(others.map(ToString::to_string));
        if !faults.is_empty() {
            println!("\n{}# {}", trial.row.accident, faults.join("\n# "));
            failed.push(&trial.row.accident.name);
        }
    }
    let count = |has: fn(&Recovery) -> bool| all.iter().filter(|trial| has(trial)).count();
    println!(
        "{} accidents: {} serve all records in the end, {} harmed, {} failed",
        all.len(),
        count(|trial| trial.after.verdict() == Verdict::Starts),
        count(|trial| !trial.harms().is_empty()),
        failed.len()
    );
    assert!(failed.is_empty(), "{failed:?}");
}

fn recovery_failures(trial: &Recovery) -> Vec<String> {
    let faults = trial
        .outcome
        .violations
        .iter()
        .filter(|fault| fault.property == Property::Recovered);
    let mut faults: Vec<String> = faults.map(ToString::to_string).collect();
    let is_unrecovered =
        trial.row.must_recover(&trial.outcome) && trial.after.verdict() != Verdict::Starts;
    if is_unrecovered || trial.is_undetected() {
        faults.push(format!(
            "doctor says {}, the node {}",
            trial.outcome.remedies.last, trial.after
        ));
    }
    faults
}

fn model_mismatches(trial: &Recovery) -> Vec<String> {
    let moments = [
        (
            "before",
            trial.before.as_ref().unwrap(),
            &trial.outcome.before,
        ),
        ("after", &trial.after, &trial.outcome.after),
    ];
    let differences = moments.into_iter().filter_map(|(moment, records, survey)| {
        let difference = records.difference(trial.row.accident.ledger(), &survey.prediction)?;
        Some(format!("{moment} the remedies, {difference}"))
    });
    differences.collect()
}

#[test]
fn a_stray_partition_comes_back_without_its_aborted_records() {
    let mut rows = Row::measured();
    rows.retain(|row| row.accident.name == "stray-after-start");
    assert_eq!(rows.len(), 1);
    assert_no_violations(&Recovery::run_all(rows, Moment::AtOnce), recovery_failures);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn every_accident_is_repaired_if_its_records_survive() {
    assert_no_violations(
        &Recovery::run_all(Row::selected(Row::measured()), Moment::AtOnce),
        recovery_failures,
    );
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn records_come_back_after_a_restart() {
    let rows = RESTARTED.map(|(name, command)| Row {
        accident: Accident {
            name: name.into(),
            archive: "used-disks/rich.tar.gz".into(),
            command: command.into(),
        },
        records: None,
    });
    assert_no_violations(
        &Recovery::run_all(Row::selected(rows.into()), Moment::AfterAStart),
        recovery_failures,
    );
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn nodes_agree_with_the_model_on_random_accidents() {
    let number =
        |name, default: u64| env::var(name).map_or(default, |value| value.parse().expect(name));
    let seed = number("KRABKA_FORMAT_SEED", 1);
    let rows = (0..number("KRABKA_FORMAT_ACCIDENTS", 12)).map(|index| Row {
        accident: Accident::random(seed.wrapping_add(index), Disk::empty().path()),
        records: None,
    });
    assert_no_violations(
        &Recovery::run_all(Row::selected(rows.collect()), Moment::AtOnce),
        model_mismatches,
    );
}
