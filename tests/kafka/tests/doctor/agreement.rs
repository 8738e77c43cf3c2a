//! Tests that `doctor` predicts what a real node does on each state in `tests/data/node-states`.

use std::env;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::KeptLogs;

use crate::comparison::{Comparison, Remedy};
use crate::table::Verdict::{Fails, Starts};
use crate::table::{self, State};
use crate::{log, workers};

/// One state of each kind, none of which depends on a race in the node.
const SAMPLE: [&str; 13] = [
    "replicated/quorum-state-missing",
    "broker/quorum-state-empty",
    "controller/lost-found",
    "states/unclean-shutdown",
    "states/lost-found",
    "states/foreign-log-in-partition",
    "states/duplicate-partition",
    "states/recovery-checkpoint-zeros-d2",
    "states/meta-missing-d2",
    "states/directory-id-changed-voter",
    "states/snapshot-bit-flip",
    "states/partition-metadata-missing",
    "states/topic-torn-tail-clean",
];

const HEADER: &str = "\
| Kafka | table | states | equal | equal without flags | `starts` where it fails \
| `fails` where it starts | foretold lines logged | remedies that worked | of these, it starts |
|---|---|---|---|---|---|---|---|---|---|";

fn waits_for_a_limit(state: &State) -> bool {
    [log::NEVER_READY, log::UNREGISTERED]
        .iter()
        .any(|line| state.fatal_line.contains(line))
}

fn compare(release: Release, states: &[State]) -> Vec<Comparison> {
    let remedies = env::var("REMEDIES").as_deref() != Ok("no");
    // The other judges work while these rows wait. At the end, they would be idle.
    let mut states = states.to_vec();
    states.sort_by_key(|state| !waits_for_a_limit(state));
    let mut all = workers::each(release, &states, |judge, state| {
        Comparison::of(judge, release, state, remedies)
    });
    all.sort_by_key(|one| one.table);
    println!("{HEADER}");
    for table in all.chunk_by(|one, next| one.table == next.table) {
        println!("{}", row(release, table[0].table, table));
    }
    println!("{}", row(release, "all", &all));
    let untried = all.iter().filter(|one| one.remedy == Remedy::Untried);
    if !remedies {
        println!("{} remedies were NOT tried", untried.count());
    }
    all
}

fn row(release: Release, name: &str, all: &[Comparison]) -> String {
    let count = |has: fn(&Comparison) -> bool| all.iter().filter(|one| has(one)).count();
    format!(
        "| {release} | {name} | {} | {} | {} | {} | {} | {} of {} | {} of {} | {} |",
        all.len(),
        count(Comparison::is_equal),
        count(|one| one.plain == Some(one.node)),
        count(|one| one.is(Starts, Fails)),
        count(|one| one.is(Fails, Starts)),
        count(|one| one.logged == Some(true)),
        count(|one| one.logged.is_some()),
        count(|one| matches!(one.remedy, Remedy::Worked(_))),
        count(|one| matches!(one.remedy, Remedy::Worked(_) | Remedy::Failed)),
        count(|one| one.remedy == Remedy::Worked(Starts)),
    )
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn one_state_of_each_kind() {
    let all = compare(Release::V4_3_1, &SAMPLE.map(table::named));
    assert!(all.iter().all(|one| one.is_equal() && one.is_sound()));
}

/// Compares the states that `STATES` lists, or else all. `REMEDIES=no` leaves the remedies out.
fn every_state(release: Release) {
    let kept = KeptLogs::new(&format!("disks-{release}"));
    let all = compare(release, &table::chosen().unwrap_or_else(table::all));
    let is_opposite = |one: &Comparison| one.is(Starts, Fails) || one.is(Fails, Starts);
    assert!(!all.iter().any(is_opposite), "a verdict is the opposite");
    let shown = all.iter().filter(|one| one.is_shown);
    let equal = shown.clone().filter(|one| one.is_equal()).count();
    assert!(
        equal * 100 >= shown.count() * 98,
        "under 98 per cent are equal"
    );
    let is_sound = all.iter().all(Comparison::is_sound);
    assert!(is_sound, "a foretold line or a remedy is wrong");
    kept.score().assert_acceptable();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn every_state_on_4_3_1() {
    every_state(Release::V4_3_1);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn every_state_on_4_4_0() {
    every_state(Release::V4_4_0);
}
