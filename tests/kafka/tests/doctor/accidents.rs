//! Counts the records that real nodes serve after the remedies for `tests/data/accidents`.
//!
//! `ACCIDENTS='root- cron-'` chooses the rows whose names begin so. `KRABKA_FORMAT_SEED` and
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

/// Asserts what holds for any accident, and that `more` finds no fault.
fn assert_sound(all: &[Recovery], more: fn(&Recovery) -> Vec<String>) {
    let mut failed = Vec::new();
    for one in all {
        let mut faults = [one.harms(), more(one)].concat();
        let others = one.judgement.faults.iter().filter(|fault| {
            matches!(
                fault.property,
                Property::ServedOrNamed | Property::CommandsWork
            )
        });
        faults.extend(others.map(ToString::to_string));
        if !faults.is_empty() {
            println!("\n{}# {}", one.row.accident, faults.join("\n# "));
            failed.push(&one.row.accident.name);
        }
    }
    let count = |has: fn(&Recovery) -> bool| all.iter().filter(|one| has(one)).count();
    println!(
        "{} accidents: {} serve all records in the end, {} harmed, {} failed",
        all.len(),
        count(|one| one.after.verdict() == Verdict::Starts),
        count(|one| !one.harms().is_empty()),
        failed.len()
    );
    assert!(failed.is_empty(), "{failed:?}");
}

fn uncured(one: &Recovery) -> Vec<String> {
    let faults = one
        .judgement
        .faults
        .iter()
        .filter(|fault| fault.property == Property::Cured);
    let mut faults: Vec<String> = faults.map(ToString::to_string).collect();
    let is_due = one.row.must_recover(&one.judgement) && one.after.verdict() != Verdict::Starts;
    if is_due || one.is_silent() {
        faults.push(format!(
            "doctor says {}, the node {}",
            one.judgement.followed.last, one.after
        ));
    }
    faults
}

fn unlike_the_model(one: &Recovery) -> Vec<String> {
    let moments = [
        (
            "before",
            one.before.as_ref().unwrap(),
            &one.judgement.before,
        ),
        ("after", &one.after, &one.judgement.after),
    ];
    let differences = moments.into_iter().filter_map(|(moment, census, survey)| {
        let difference = census.difference(one.row.accident.ledger(), &survey.service)?;
        Some(format!("{moment} the remedies, {difference}"))
    });
    differences.collect()
}

#[test]
fn a_stray_partition_comes_back_without_its_aborted_records() {
    let mut rows = Row::measured();
    rows.retain(|row| row.accident.name == "stray-after-start");
    assert_eq!(rows.len(), 1);
    assert_sound(&Recovery::all(rows, Moment::AtOnce), uncured);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn every_row_is_cured_if_its_records_are_there() {
    assert_sound(
        &Recovery::all(Row::selected(Row::measured()), Moment::AtOnce),
        uncured,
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
    assert_sound(
        &Recovery::all(Row::selected(rows.into()), Moment::AfterAStart),
        uncured,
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
    assert_sound(
        &Recovery::all(Row::selected(rows.collect()), Moment::AtOnce),
        unlike_the_model,
    );
}
