//! The remedies of `doctor` bring records back, take none out of service, and resurrect none.
//!
//! | variable | meaning |
//! |---|---|
//! | `KRABKA_FORMAT_SEED=7` | the seed of the first random accident; each further one has the next |
//! | `KRABKA_FORMAT_ACCIDENTS=1000` | the number of random accidents |
//! | `ACCIDENTS='cron- dup-'` | only the rows of the table whose names have one of these prefixes |
//! | `UNCURED=1` | also print the accidents whose records are reported but not recovered |
//! | `KRABKA_FORMAT_BIN=PATH` | the program under test |
#![allow(clippy::print_stdout, reason = "the results are reports")]

mod backups;
mod self_test;
mod tally;

use std::env;

use krabka_format_tests::accidents::{Accident, Operator, RemedyOutcome, Row};
use krabka_format_tests::environment::temporary_directory;

use tally::Tally;

/// Returns one seed for each random accident.
fn seeds(default_count: u64) -> impl Iterator<Item = u64> {
    let number = |name, default| env::var(name).map_or(default, |text| text.parse().expect(name));
    let first: u64 = number("KRABKA_FORMAT_SEED", 1);
    (0..number("KRABKA_FORMAT_ACCIDENTS", default_count))
        .map(move |index| first.wrapping_add(index))
}

#[test]
fn slow_random_accidents_lose_no_record() {
    let mut tally = Tally::default();
    for seed in seeds(80) {
        let disk = temporary_directory();
        let accident = Accident::random(seed, disk.path());
        let operator = Operator::new(disk.path());
        let mut outcome = RemedyOutcome::run_plain_remedies(accident.ledger(), &operator);
        outcome.accept_old_records(&operator);
        tally.add(&accident, &outcome);
    }
    tally.finish("random accidents");
}

#[test]
fn slow_random_accidents_with_backups_resurrect_no_record() {
    let mut tally = Tally::default();
    for seed in seeds(80) {
        let disk = temporary_directory();
        let accident = Accident::random_with_backups(seed, disk.path());
        let outcome =
            RemedyOutcome::run_plain_remedies(accident.ledger(), &Operator::new(disk.path()));
        tally.add(&accident, &outcome);
    }
    tally.finish("random accidents with backups");
}

#[test]
fn slow_live_snapshots_undo_no_later_change_without_consent() {
    let mut tally = Tally::default();
    for seed in seeds(40) {
        let disk = temporary_directory();
        let accident = Accident::random_with_live_snapshot(seed, disk.path());
        let operator = Operator::new(disk.path());
        let mut outcome = RemedyOutcome::run_plain_remedies(accident.ledger(), &operator);
        // The ledger has only the current topics, so it cannot check a node with older metadata.
        if !accident.command.contains("__cluster_metadata") {
            outcome.accept_old_records(&operator);
        }
        tally.add(&accident, &outcome);
    }
    tally.finish("live snapshots");
}

#[test]
fn slow_measured_accidents_are_repaired_if_their_records_exist() {
    let rows = Row::selected(Row::measured()).into_iter();
    let (root_rows, rows): (Vec<Row>, Vec<Row>) = rows.partition(Row::needs_root);
    println!(
        "{} rows of root are left to `make test-nodes SUITE=doctor`",
        root_rows.len()
    );
    let mut tally = Tally::default();
    for row in rows {
        let disk = temporary_directory();
        row.accident.unpack(disk.path());
        tally.add(&row.accident, &row.run_remedies(Operator::new(disk.path())));
    }
    tally.finish("measured accidents");
}
