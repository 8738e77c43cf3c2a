//! Mutation tests: the crash suite must notice each sync that is left out.

use std::collections::BTreeSet;

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_tests::interruptions::{
    Baseline, check_durable, check_durable_after_run, crash_states_at,
};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs;

/// The maximum number of states that are visited for one crash.
const MAX_STATES: usize = 32;

/// The syncs that can be left out without an effect after any crash, each group with its reason.
const REDUNDANT_SYNCS: [(&str, &[&str]); 6] = [
    (
        "the test creates the log directory as durable; the runs named `killed ...` cover the \
         other case",
        &[
            "a marker of krabka 0.x: sync_parent /d1",
            "an unreadable data directory: sync_parent /d1",
            "initial controllers, a voter, a separate metadata log directory: sync_parent /d2",
            "initial controllers, five directories: sync_parent /d1",
            "initial controllers, no voter: sync_parent /d1",
            "interrupted when a data directory was the metadata log directory: sync_parent /d2",
            "interrupted while publishing: sync_parent /d1",
            "interrupted while resuming: sync_parent /d1",
            "interrupted: sync_parent /d1",
            "killed after creating the second log directory: sync_parent /d1",
            "no initial controllers: sync_parent /d1",
            "resumed in another quorum mode: sync_parent /d1",
            "resumed with another metadata log directory: sync_parent /d3",
            "standalone, ids given: sync_parent /d1",
            "standalone, two directories: sync_parent /d1",
            "static, one directory: sync_parent /d1",
            "static, three directories: sync_parent /d1",
            "Kafka, static: sync_parent /d1",
            "Kafka, a voter: sync_parent /d1",
            "Kafka, after a run for krabka: sync_parent /d1",
            "Kafka, resumed: sync_parent /d1",
        ],
    ),
    (
        "a data directory gets only one entry, which is then renamed: the sync after the rename \
         is enough. The formatter still syncs every directory before it publishes anything, \
         because this rule is simpler",
        &[
            "static, three directories: sync /d2",
            "static, three directories: sync /d3",
            "initial controllers, five directories: sync /d2",
            "initial controllers, five directories: sync /d3",
            "initial controllers, five directories: sync /d4",
            "initial controllers, five directories: sync /d5",
            "standalone, two directories: sync /d2",
            "standalone, ids given: sync /d2",
            "initial controllers, a voter, a separate metadata log directory: sync /d1",
            "no initial controllers: sync /d2",
            "an unreadable data directory: sync /d2",
            "absent directories with shared missing parents: sync /x/y/d2",
            "absent directories with shared missing parents: sync /x/z/d3",
            "mixed, a data directory is formatted: sync /d3",
            "mixed, the metadata log directory is formatted: sync /d2",
            "interrupted: sync /d2",
            "interrupted while publishing: sync /d3",
            "resumed in another quorum mode: sync /d3",
            "resumed with one more directory: sync /d3",
            "resumed with one more directory: sync /d4",
            "killed after creating the second log directory: sync /x/d2",
            "Kafka, static: sync /d2",
            "Kafka, a voter: sync /d2",
            "Kafka, resumed: sync /d3",
            "Kafka, after a run for krabka: sync /d2",
        ],
    ),
    (
        "the directory was already synced when only its marker was left to replace: the sync after \
         the rename of the marker is enough",
        &[
            "interrupted while publishing: sync /d1 (2)",
            "resumed in another quorum mode: sync /d1 (2)",
            "resumed with another metadata log directory: sync /d3 (2)",
            "resumed with one more directory: sync /d1 (2)",
            "Kafka, resumed: sync /d1 (2)",
        ],
    ),
    (
        "the test creates the directory as durable; \
         syncs_a_directory_that_a_failed_run_published covers the other case",
        &[
            "mixed, a data directory is formatted: sync_file /d2/meta.properties",
            "mixed, a data directory is formatted: sync /d2",
            "mixed, the metadata log directory is formatted: sync_file /d1/meta.properties",
            "mixed, the metadata log directory is formatted: sync /d1",
            "all are formatted: sync_file /d1/meta.properties",
            "all are formatted: sync /d1",
            "all are formatted: sync_file /d2/meta.properties",
            "all are formatted: sync /d2",
            "interrupted while publishing: sync_file /d2/meta.properties",
            "interrupted while publishing: sync /d2",
            "resumed in another quorum mode: sync_file /d2/meta.properties",
            "resumed in another quorum mode: sync /d2",
            "resumed with another metadata log directory: sync_file /d2/meta.properties",
            "resumed with another metadata log directory: sync /d2",
            "resumed with one more directory: sync_file /d2/meta.properties",
            "resumed with one more directory: sync /d2",
            "interrupted while resuming: sync_file /d2/meta.properties",
            "interrupted while resuming: sync /d2",
            "Kafka, resumed: sync_file /d2/meta.properties",
            "Kafka, resumed: sync /d2",
        ],
    ),
    (
        "the kept metadata log shows that the node is unfinished, and the test creates it as durable",
        &[
            "interrupted while publishing: sync /d1",
            "resumed with one more directory: sync /d1",
        ],
    ),
    (
        "the platform can't sync directories",
        &[
            "standalone, directories can't be synced: sync_parent /d1",
            "standalone, directories can't be synced: sync /d1",
            "standalone, directories can't be synced: sync /d1/__cluster_metadata-0",
            "standalone, directories can't be synced: sync /d2",
            "standalone, directories can't be synced: sync /d2 (2)",
            "standalone, directories can't be synced: sync /d1 (2)",
        ],
    ),
];

#[test]
fn slow_notices_every_missing_sync() {
    let mut detected = 0;
    let mut undetected = BTreeSet::new();
    for run in runs::all() {
        let expected = Baseline::record(run);
        for (index, step) in expected.steps.iter().enumerate() {
            if !step.starts_with("sync") {
                continue;
            }
            if is_detected(&expected, index) {
                detected += 1;
            } else {
                undetected.insert(sync_label(&expected, index));
            }
        }
    }
    println!("{detected} missing syncs are noticed");
    let listed: BTreeSet<String> = REDUNDANT_SYNCS
        .iter()
        .flat_map(|(_, syncs)| syncs.iter().map(|&sync| sync.to_owned()))
        .collect();
    let unlisted: Vec<_> = undetected.symmetric_difference(&listed).collect();
    assert!(
        unlisted.is_empty(),
        "unnoticed and not listed, or noticed and listed: {unlisted:#?}"
    );
    assert!(detected > 100, "only {detected} missing syncs are noticed");
}

/// Returns the name of the run and the sync, with a number if the sync is repeated.
fn sync_label(expected: &Baseline, index: usize) -> String {
    let before = &expected.steps[..index];
    let step = &expected.steps[index];
    let number = before.iter().filter(|earlier| *earlier == step).count() + 1;
    let number = if number == 1 {
        String::new()
    } else {
        format!(" ({number})")
    };
    format!("{}: {step}{number}", expected.run.name)
}

/// Returns whether a later crash, or a crash after the end of the run, reveals
/// that a sync was skipped.
fn is_detected(expected: &Baseline, skipped: usize) -> bool {
    check_durable_after_run(expected, Some(skipped)).is_err()
        || (skipped + 1..expected.steps.len()).any(|step| {
            crash_states_at(expected, Some(skipped), step, MAX_STATES)
                .iter()
                .any(|state| expected.check(&state.disk, runs::RERUN_SEED).is_err())
        })
}

/// The first run fails at its last sync. The second run reports the directory as already formatted.
/// So it must sync the directory itself, because a crash could otherwise undo the formatting.
#[test]
fn syncs_a_directory_that_a_failed_run_published() {
    let arguments = ["--node-id=1", "--log-dir=/d1"];
    for syncs_directories in [true, false] {
        let build = || {
            let disk = SimulatedFilesystem::new().directory("/d1");
            if syncs_directories {
                disk
            } else {
                disk.without_directory_sync()
            }
        };
        // Whether the second run needs the sync of the file, and whether it
        // needs the sync of the directory.
        let needed = [!syncs_directories, syncs_directories];
        let baseline = build();
        assert_eq!(SimulatedPlatform::new(&baseline).run(&arguments), 0);
        let steps = baseline.steps().len();
        for skipped in [None, Some(0), Some(1)] {
            let disk = build();
            disk.fail_at(steps - 1, ErrorKind::InputOutput);
            assert_eq!(SimulatedPlatform::new(&disk).run(&arguments), 4);
            assert!(
                check_durable(&disk).is_err(),
                "the first run left a durable disk"
            );
            if let Some(skipped) = skipped {
                disk.skip_at(steps + skipped);
            }
            assert_eq!(SimulatedPlatform::new(&disk).run(&arguments), 3);
            let is_durable = skipped.is_none_or(|skipped| !needed[skipped]);
            assert_eq!(check_durable(&disk).is_ok(), is_durable, "{skipped:?}");
        }
    }
}
