//! Tests that `doctor` predicts what a real node does on each state in `tests/data/node-states`.

use std::env;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::SavedLogs;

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

fn waits_for_timeout(state: &State) -> bool {
    [log::NEVER_READY, log::UNREGISTERED]
        .iter()
        .any(|line| state.fatal_line.contains(line))
}

fn compare(release: Release, states: &[State]) -> Vec<Comparison> {
    let remedies = env::var("REMEDIES").as_deref() != Ok("no");
    // Start the slow rows first, so that the other workers are busy while these wait.
    let mut states = states.to_vec();
    states.sort_by_key(|state| !waits_for_timeout(state));
    let mut all = workers::map(release, &states, |runner, state| {
        Comparison::measure(runner, release, state, remedies)
    });
    all.sort_by_key(|case| case.table);
    println!("{HEADER}");
    for table in all.chunk_by(|case, next| case.table == next.table) {
        println!("{}", row(release, table[0].table, table));
    }
    println!("{}", row(release, "all", &all));
    let untried = all.iter().filter(|case| case.remedy == Remedy::Untried);
    if !remedies {
        println!("{} remedies were NOT tried", untried.count());
    }
    all
}

fn row(release: Release, name: &str, all: &[Comparison]) -> String {
    let count = |has: fn(&Comparison) -> bool| all.iter().filter(|case| has(case)).count();
    format!(
        "| {release} | {name} | {} | {} | {} | {} | {} | {} of {} | {} of {} | {} |",
        all.len(),
        count(Comparison::is_equal),
        count(|case| case.plain == Some(case.node)),
        count(|case| case.has_verdicts(Starts, Fails)),
        count(|case| case.has_verdicts(Fails, Starts)),
        count(|case| case.logged == Some(true)),
        count(|case| case.logged.is_some()),
        count(|case| matches!(case.remedy, Remedy::Worked(_))),
        count(|case| matches!(case.remedy, Remedy::Worked(_) | Remedy::Failed)),
        count(|case| case.remedy == Remedy::Worked(Starts)),
    )
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn predicts_one_state_of_each_kind() {
    let all = compare(Release::V4_3_1, &SAMPLE.map(table::named));
    assert!(
        all.iter()
            .all(|case| case.is_equal() && case.has_correct_advice())
    );
}

/// Compares the states that `STATES` lists, or else all. `REMEDIES=no` leaves the remedies out.
fn assert_predicts_every_state(release: Release) {
    let logs = SavedLogs::new(&format!("disks-{release}"));
    let all = compare(release, &table::chosen().unwrap_or_else(table::all));
    let is_opposite =
        |case: &Comparison| case.has_verdicts(Starts, Fails) || case.has_verdicts(Fails, Starts);
    assert!(!all.iter().any(is_opposite), "a verdict is the opposite");
    let predictable = all.iter().filter(|case| case.is_predictable);
    let equal = predictable.clone().filter(|case| case.is_equal()).count();
    assert!(
        equal * 100 >= predictable.count() * 98,
        "under 98 per cent are equal"
    );
    let has_correct_advice = all.iter().all(Comparison::has_correct_advice);
    assert!(has_correct_advice, "a foretold line or a remedy is wrong");
    logs.score().assert_acceptable();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn predicts_every_state_on_4_3_1() {
    assert_predicts_every_state(Release::V4_3_1);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn predicts_every_state_on_4_4_0() {
    assert_predicts_every_state(Release::V4_4_0);
}
