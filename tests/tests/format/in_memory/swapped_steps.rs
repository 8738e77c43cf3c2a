//! Mutation tests: the crash suite must notice if two steps of a plan are swapped.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::format::run_in_turn;
use krabka_format_formatter::internal::format::{Plan, plan};
use krabka_format_formatter::internal::log_directories::{
    Nesting, Progress, Step, apply, confirm, observe,
};
use krabka_format_tests::interruptions::Baseline;
use krabka_format_tests::memory::{Contents, CrashState, SimulatedFilesystem};
use krabka_format_tests::platform::{CountingEntropy, FIXED_MS};

use crate::runs;

/// The maximum number of states that are visited for one crash.
const MAX_STATES: usize = 24;

/// The runs in which any two steps are swapped, not only neighbours.
const SMALL_RUNS: [&str; 4] = [
    "an unreadable data directory",
    "static, one directory",
    "initial controllers, no voter",
    "killed after creating a log directory",
];

/// The pairs that can be swapped in some run without being noticed, each group
/// with its reason. A pair is named by the roles of its steps.
const HARMLESS_SWAPS: &[(&str, &[&str])] = &[
    (
        "staged files have no effect before they are published, so their order does not matter",
        &["stage, stage", "sync above, stage"],
    ),
    (
        "the entry is synced again after the rename",
        &["stage, sync data", "stage, sync metadata"],
    ),
    (
        "the order of syncs of different directories does not matter, nor the order of a sync of \
         the metadata log directory and a file that is staged later",
        &[
            "sync above, sync above",
            "sync above, sync data",
            "sync data, sync data",
            "sync metadata, stage",
            "sync metadata, sync data",
            "sync metadata, sync metadata",
        ],
    ),
    (
        "a data directory gets one entry: the sync that follows the rename is enough",
        &["sync data, publish data", "sync data, publish metadata"],
    ),
    (
        "data directories are published independently of each other, each before its own sync",
        &["publish data, publish data", PUBLISH_AND_OTHER_SYNC],
    ),
    (
        "the directory is still locked before anything is written in it",
        &["lock, stage", "lock, sync above"],
    ),
];

/// The pairs whose order the invariants need in at least one run, where the swap is noticed. In
/// another run, the order may not matter: such a pair is also in `HARMLESS_SWAPS`.
const HARMFUL_SWAPS: &[&str] = &[
    "publish data, publish metadata",
    "publish data, sync data",
    "publish metadata, sync metadata",
    "stage, publish metadata",
    "sync above, stage",
    "sync metadata, publish data",
    "sync metadata, publish metadata",
];

/// The rename in one data directory, and the sync of another.
const PUBLISH_AND_OTHER_SYNC: &str = "publish data, sync other data";

const PARTITION: &str = "__cluster_metadata-0";

/// Runs a command with two steps of its plan swapped, and returns the plan or the exit code.
fn run_swapped(
    expected: &Baseline,
    disk: &SimulatedFilesystem,
    swapped: Option<(usize, usize)>,
) -> Result<Plan, ExitCode> {
    let request = expected.invocation.settings.clone().check().unwrap();
    let mut survey = observe(
        disk,
        request.log_directories(),
        request.layout(),
        Nesting::default(),
    )
    .unwrap();
    survey.claim().unwrap();
    // Each run draws the same ids.
    let mut plan = plan(
        &request,
        &survey,
        &mut CountingEntropy(0),
        FIXED_MS,
        run_in_turn,
    )
    .unwrap();
    if let Some((one, other)) = swapped {
        plan.steps.swap(one, other);
    }
    confirm(&survey).map_err(|error| error.code().exit_code())?;
    match apply(&plan.steps, &plan.places, &survey, &mut |_: &Progress| {}) {
        Ok(_) => Ok(plan),
        Err(error) => Err(error.code().exit_code()),
    }
}

/// Returns whether a run with two swapped steps fails, leaves other files, or
/// does not survive a crash.
fn is_detected(expected: &Baseline, baseline: &Contents, swapped: (usize, usize)) -> bool {
    let disk = (expected.run.build)();
    if run_swapped(expected, &disk, Some(swapped)).is_err() || disk.contents() != *baseline {
        return true;
    }
    let differs = |state: &CrashState| state.disk.contents() != *baseline;
    if disk.crash_states_up_to(MAX_STATES).iter().any(differs) {
        return true;
    }
    (0..disk.steps().len()).any(|step| {
        let disk = (expected.run.build)();
        disk.crash_at(step);
        run_swapped(expected, &disk, Some(swapped)).expect_err("it crashed");
        let survives_power_loss = disk
            .crash_states_up_to(MAX_STATES)
            .iter()
            .all(|state| expected.check(&state.disk, runs::RERUN_SEED).is_ok());
        disk.restart_process();
        !survives_power_loss || expected.check(&disk, runs::RERUN_SEED).is_err()
    })
}

/// Returns the role of a step, by which pairs are listed.
fn role(expected: &Baseline, plan: &Plan, step: &Step) -> &'static str {
    let metadata = expected.run.directories[0];
    let is_metadata = |path: &str| path == metadata || path == format!("{metadata}/{PARTITION}");
    match step {
        Step::CreateDirectory { .. }
        | Step::WriteFile { .. }
        | Step::RemoveFile { .. }
        | Step::RemoveDirectory { .. } => "stage",
        Step::Lock { .. } => "lock",
        Step::SyncParent { .. } => "sync above",
        Step::SyncDirectory { directory, .. } => match plan.path(*directory) {
            path if is_metadata(path) => "sync metadata",
            path if expected.run.directories.contains(&path) => "sync data",
            _ => "sync above",
        },
        Step::Publish { directory, .. } if is_metadata(plan.path(*directory)) => "publish metadata",
        Step::Publish { .. } => "publish data",
        other => panic!("not a step of a plan: {other:?}"),
    }
}

fn pair_name(expected: &Baseline, plan: &Plan, steps: [&Step; 2]) -> String {
    let name = steps.map(|step| role(expected, plan, step)).join(", ");
    if name == "publish data, sync data"
        && let Step::Publish {
            directory: published,
            ..
        } = steps[0]
        && let Step::SyncDirectory {
            directory: synced, ..
        } = steps[1]
        && published != synced
    {
        return PUBLISH_AND_OTHER_SYNC.to_owned();
    }
    name
}

#[test]
#[ignore = "make check-release PART=cases runs it"]
fn slow_notices_every_swap_of_two_dependent_steps() {
    let mut noticed: BTreeMap<String, usize> = BTreeMap::new();
    let mut unnoticed: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for run in runs::all() {
        let expected = Baseline::record(run);
        let disk = (expected.run.build)();
        let plan = run_swapped(&expected, &disk, None).unwrap();
        let baseline = disk.contents();
        let steps: Vec<usize> = (0..plan.steps.len())
            .filter(|index| !matches!(plan.steps[*index], Step::Announce(_)))
            .collect();
        let max_distance = if SMALL_RUNS.contains(&expected.run.name) {
            steps.len()
        } else {
            1
        };
        for (position, one) in steps.iter().enumerate() {
            for other in steps.iter().skip(position + 1).take(max_distance) {
                let pair = pair_name(&expected, &plan, [&plan.steps[*one], &plan.steps[*other]]);
                if is_detected(&expected, &baseline, (*one, *other)) {
                    *noticed.entry(pair).or_default() += 1;
                } else {
                    unnoticed.entry(pair).or_default().insert(expected.run.name);
                }
            }
        }
    }
    println!("noticed: {noticed:#?}");
    println!("not noticed: {unnoticed:#?}");
    let found: BTreeSet<&str> = unnoticed.keys().map(String::as_str).collect();
    let listed: BTreeSet<&str> = HARMLESS_SWAPS
        .iter()
        .flat_map(|(_, pairs)| *pairs)
        .copied()
        .collect();
    assert_eq!(found, listed);
    for pair in HARMFUL_SWAPS {
        assert!(noticed.contains_key(*pair), "{pair} is never noticed");
    }
}
