//! The remedies of `doctor` bring records back, take none out of service, and resurrect none.
//!
//! | variable | meaning |
//! |---|---|
//! | `KRABKA_FORMAT_SEED=7` | the seed of the first random accident; each further one has the next |
//! | `KRABKA_FORMAT_ACCIDENTS=1000` | the number of random accidents |
//! | `ACCIDENTS='cron- dup-'` | only the rows of the table whose names begin so |
//! | `UNCURED=1` | also print the accidents whose records are only named |
//! | `KRABKA_FORMAT_BIN=PATH` | the program under test |
#![allow(clippy::print_stdout, reason = "the results are reports")]

mod backups;
mod self_test;
mod tally;

use std::env;

use krabka_format_tests::accidents::{Accident, Operator, RemedyOutcome, Row};

use tally::Tally;

fn number(variable: &str, default: u64) -> u64 {
    env::var(variable).map_or(default, |value| value.parse().expect(variable))
}

#[test]
fn slow_random_accidents_lose_no_record() {
    let seed = number("KRABKA_FORMAT_SEED", 1);
    let mut tally = Tally::default();
    for index in 0..number("KRABKA_FORMAT_ACCIDENTS", 80) {
        let disk = tempfile::tempdir().unwrap();
        let accident = Accident::random(seed.wrapping_add(index), disk.path());
        let operator = Operator::new(disk.path());
        let mut judgement = RemedyOutcome::run_plain_remedies(accident.ledger(), &operator);
        judgement.accept_old_records(&operator);
        tally.add(&accident, &judgement);
    }
    tally.finish("random accidents");
}

#[test]
fn slow_random_accidents_with_backups_resurrect_no_record() {
    let seed = number("KRABKA_FORMAT_SEED", 1);
    let mut tally = Tally::default();
    for index in 0..number("KRABKA_FORMAT_ACCIDENTS", 80) {
        let disk = tempfile::tempdir().unwrap();
        let accident = Accident::random_with_backups(seed.wrapping_add(index), disk.path());
        let judgement =
            RemedyOutcome::run_plain_remedies(accident.ledger(), &Operator::new(disk.path()));
        tally.add(&accident, &judgement);
    }
    tally.finish("random accidents with backups");
}

#[test]
fn slow_live_snapshots_undo_no_later_change_without_consent() {
    let seed = number("KRABKA_FORMAT_SEED", 1);
    let mut tally = Tally::default();
    for index in 0..number("KRABKA_FORMAT_ACCIDENTS", 40) {
        let disk = tempfile::tempdir().unwrap();
        let accident = Accident::random_with_live_snapshot(seed.wrapping_add(index), disk.path());
        let operator = Operator::new(disk.path());
        let mut judgement = RemedyOutcome::run_plain_remedies(accident.ledger(), &operator);
        // The ledger has only the current topics, so it cannot judge a node with older metadata.
        if !accident.command.contains("__cluster_metadata") {
            judgement.accept_old_records(&operator);
        }
        tally.add(&accident, &judgement);
    }
    tally.finish("live snapshots");
}

#[test]
fn slow_measured_accidents_are_cured_if_their_records_are_there() {
    let rows = Row::selected(Row::measured()).into_iter();
    let (of_root, rows): (Vec<Row>, Vec<Row>) = rows.partition(Row::needs_root);
    println!(
        "{} rows of root are left to `make test-nodes SUITE=doctor`",
        of_root.len()
    );
    let mut tally = Tally::default();
    for row in rows {
        let disk = tempfile::tempdir().unwrap();
        row.accident.unpack(disk.path());
        tally.add(&row.accident, &row.run_remedies(Operator::new(disk.path())));
    }
    tally.finish("measured accidents");
}
