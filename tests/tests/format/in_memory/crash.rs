//! Crashes each run at each step, and tests that a rerun finishes the format from every disk state
//! that the crash may leave.

use krabka_format_tests::interruptions::{
    Baseline, check_durable_after_run, crash_states_at, initial_disk,
};
use krabka_format_tests::memory::CrashState;
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs;

/// The maximum number of states that are visited for one crash.
const MAX_STATES: usize = 4096;

/// That maximum in `make test`. A few crashes have most of the states.
const QUICK_MAX_STATES: usize = 64;

/// The quick test takes one in this many runs of the table.
const QUICK_RUN_INTERVAL: usize = 5;

/// The variable that limits the crash test to one state. Its value is the id
/// that a failure printed.
const REPLAY_VARIABLE: &str = "KRABKA_FORMAT_REPLAY";

/// Returns the id of a crash state: the number of the run in the table, and the state's own id. The
/// state's own id begins with the number of steps that were begun.
fn id(run: usize, state: &CrashState) -> String {
    format!("{run}:{}", state.id)
}

/// Creates the state with this id again.
fn replay(id: &str) -> Option<(Baseline, CrashState)> {
    let (run, state) = id.split_once(':')?;
    let run = runs::all_with_kafka_storage()
        .into_iter()
        .nth(run.parse().ok()?)?;
    let begun: usize = state.split('.').next()?.parse().ok()?;
    let expected = Baseline::record(run);
    let disk = initial_disk(&expected, None);
    disk.crash_at(begun.checked_sub(1)?);
    SimulatedPlatform::new(&disk).execute(&expected.invocation);
    let state = disk.crash_state(state)?;
    Some((expected, state))
}

fn check_state(id: &str, expected: &Baseline, state: &CrashState) {
    if let Err(violation) = expected.check(&state.disk, runs::RERUN_SEED) {
        panic!(
            "{}: {violation}\n{REPLAY_VARIABLE}={id} visits only this state",
            expected.run.name,
        );
    }
}

#[test]
fn finishes_the_job_after_a_crash_at_any_step() {
    if let Ok(id) = std::env::var(REPLAY_VARIABLE) {
        let (expected, state) = replay(&id).expect("an id that a failure printed");
        println!("{}: {:#?}", expected.run.name, state.disk.contents().keys());
        return check_state(&id, &expected, &state);
    }
    let visited = visit_crash_states(QUICK_RUN_INTERVAL, QUICK_MAX_STATES);
    assert!(visited > 100, "only {visited} states were visited");
}

#[test]
fn slow_finishes_every_kind_of_run_after_a_crash_at_any_step() {
    let visited = visit_crash_states(1, QUICK_MAX_STATES);
    assert!(visited > 500, "only {visited} states were visited");
}

#[test]
fn exhaustive_finishes_every_kind_of_run_from_every_crash_state() {
    let visited = visit_crash_states(1, MAX_STATES);
    assert!(visited > 4000, "only {visited} states were visited");
}

/// Checks the crash states of one in `interval` runs, and returns the number of states.
fn visit_crash_states(interval: usize, max_states: usize) -> usize {
    let mut visited = 0;
    let runs = runs::all_with_kafka_storage().into_iter().enumerate();
    for (number, run) in runs.step_by(interval) {
        let expected = Baseline::record(run);
        let mut state_count = 0;
        check_durable_after_run(&expected, None).unwrap();
        for step in 0..expected.steps.len() {
            for state in crash_states_at(&expected, None, step, max_states) {
                state_count += 1;
                check_state(&id(number, &state), &expected, &state);
            }
        }
        println!("{state_count:6} crash states: {}", expected.run.name);
        assert!(state_count >= expected.steps.len(), "{}", expected.run.name);
        visited += state_count;
    }
    println!("{visited:6} crash states in all");
    visited
}

#[test]
fn clears_another_runs_temporary_marker_after_any_crash() {
    let expected = Baseline::record(runs::resumed_after_a_race());
    let removal = "remove_file /d2/meta.properties.tmp".to_owned();
    assert!(expected.steps.contains(&removal), "{:?}", expected.steps);
    check_durable_after_run(&expected, None).unwrap();
    for step in 0..expected.steps.len() {
        for state in crash_states_at(&expected, None, step, MAX_STATES) {
            let checked = expected.check(&state.disk, runs::RERUN_SEED);
            assert_eq!(checked, Ok(()), "{}", state.id);
        }
    }
}

#[test]
fn replays_a_state_by_its_id() {
    let mut replayed = 0;
    for (number, run) in runs::all_with_kafka_storage().into_iter().enumerate() {
        let expected = Baseline::record(run);
        let step = expected.steps.len() / 2;
        for state in crash_states_at(&expected, None, step, 8) {
            let (again, found) = replay(&id(number, &state)).expect("its own id");
            assert_eq!(again.run.name, expected.run.name);
            assert_eq!(found.disk.contents(), state.disk.contents());
            replayed += 1;
        }
    }
    assert!(replayed > 50, "only {replayed} states were replayed");
    for unknown in ["", "0", "0:", "99:1.0.", "0:1.11111111.", "0:0..", "x:1.."] {
        assert!(replay(unknown).is_none(), "{unknown}");
    }
}
