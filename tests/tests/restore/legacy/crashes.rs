//! Injects a crash or an I/O error at each step of `--restore-from` (INV-1 to INV-6).

use std::collections::BTreeSet;

use krabka_format_tests::interruptions::{
    Baseline, check_durable_after_run, check_each_fault, copy_disk, crash_again, crash_states_at,
    is_formatted,
};
use krabka_format_tests::memory::{CrashState, SimulatedFilesystem};
use krabka_format_tests::platform::{SimulatedPlatform, invocation};
use serde_json::Value;

use super::runs::{self, ZERO_CHECKPOINT, log_of};

/// Returns the different states that a crash may leave, at most `limit` for each step.
fn distinct_states(expected: &Baseline, limit: usize) -> Vec<CrashState> {
    let mut visited = BTreeSet::new();
    let all =
        (0..expected.steps.len()).flat_map(|step| crash_states_at(expected, None, step, limit));
    all.filter(|state| visited.insert(state.disk.contents()))
        .collect()
}

#[test]
fn slow_finishes_the_restore_after_a_crash_at_any_step() {
    for expected in runs::ALL.map(Baseline::record) {
        check_durable_after_run(&expected, None).unwrap();
        let states = distinct_states(&expected, 4096);
        println!("{:6} crash states: {}", states.len(), expected.run.name);
        assert!(states.len() > expected.steps.len());
        for state in states {
            let checked = expected.check(&state.disk, 2);
            assert_eq!(checked, Ok(()), "{}: {}", expected.run.name, state.id);
        }
    }
}

#[test]
fn slow_finishes_the_restore_after_a_fault_at_any_step() {
    for expected in runs::ALL.map(Baseline::record) {
        let checked = check_each_fault(&expected);
        println!("{checked:6} faults: {}", expected.run.name);
        assert!(checked > 4 * expected.steps.len());
    }
}

/// With two states for a step, the first crash loses all that was not synced, or none of it.
#[test]
fn slow_finishes_the_restore_after_a_crash_of_the_rerun() {
    for run in [runs::ONE_DIRECTORY, runs::OVER_A_FORMAT] {
        let expected = Baseline::record(run);
        let first = distinct_states(&expected, 2);
        let visited: usize = first.iter().map(|at| crash_again(&expected, at)).sum();
        println!("{visited:6} states after two: {}", expected.run.name);
        assert!(visited > 100);
    }
}

/// A failed run leaves changes that are not synced, which a later crash may undo.
#[test]
fn slow_finishes_the_restore_after_a_kill_and_then_a_power_cut() {
    let expected = Baseline::record(runs::BESIDE_FORMATTED);
    let mut visited = BTreeSet::new();
    for killed in 0..expected.steps.len() {
        for cut in 0.. {
            let disk = (expected.run.build)();
            for step in [killed, cut] {
                disk.restart_process();
                disk.crash_at(step);
                SimulatedPlatform::new(&disk).execute(&expected.invocation);
            }
            for state in disk.crash_states_up_to(4) {
                if visited.insert(state.disk.contents()) {
                    let checked = expected.check(&state.disk, 2);
                    assert_eq!(checked, Ok(()), "{killed}, {cut}: {}", state.id);
                }
            }
            // The rerun has cleared the log by then, and goes on as the first run does.
            let is_staging = |step: &String| step.starts_with("write /d1/__cluster");
            if disk.steps().len() <= cut || disk.steps().iter().any(is_staging) {
                break;
            }
        }
    }
    assert!(visited.len() > expected.steps.len());
}

/// Lists the states in which `/d1` has files of the restore, but is not published.
fn partial_logs(expected: &Baseline) -> impl Iterator<Item = CrashState> {
    distinct_states(expected, 16).into_iter().filter(|state| {
        !is_formatted(&state.disk.contents(), "/d1") && !log_of(&state.disk).is_empty()
    })
}

#[test]
fn no_other_run_touches_half_a_log() {
    let mut tried = 0;
    for expected in [runs::ONE_DIRECTORY, runs::TWO_DIRECTORIES].map(Baseline::record) {
        let directories = format!("--log-dir={}", expected.run.directories.join(","));
        let plain = ["--node-id=1", "-g", "--standalone", &directories];
        let plain = [&plain[..], &["--controller-listener=c1:9093"]].concat();
        let kafka = [&plain[..], &["--kafka-layout", "--release-version=4.3"]].concat();
        let mut storage = invocation(&kafka);
        storage.settings.like_kafka_storage = true;
        let others = [invocation(&plain), invocation(&kafka), storage];
        for state in partial_logs(&expected) {
            for other in &others {
                let disk = copy_disk(&state.disk);
                let mut platform = SimulatedPlatform::new(&disk);
                assert_eq!(platform.execute(other), 3, "{}", state.id);
                assert_eq!(disk.steps(), [""; 0], "{}", state.id);
                let refusal = platform.stderr.join("\n");
                assert!(
                    !refusal.contains("If only meta.properties was lost"),
                    "{refusal}"
                );
                // A zero checkpoint alone is no log: a format leaves one too.
                if log_of(&disk).keys().any(|path| path != ZERO_CHECKPOINT) {
                    assert!(refusal.ends_with("run its command again."), "{refusal}");
                }
                tried += 1;
            }
        }
    }
    assert!(tried > 100, "{tried}");
}

fn run_json(disk: &SimulatedFilesystem, arguments: &[&str]) -> Value {
    let mut platform = SimulatedPlatform::new(disk);
    assert_eq!(platform.run(arguments), 3, "{:?}", platform.stdout);
    serde_json::from_str(&platform.stdout.concat()).unwrap()
}

#[test]
fn doctor_and_info_only_say_to_restore_again() {
    let mut checked = 0;
    for expected in [runs::TWO_DIRECTORIES, runs::BESIDE_FORMATTED].map(Baseline::record) {
        for state in partial_logs(&expected) {
            let inspect = |command| {
                let arguments = [&[command, "--json"], expected.run.directories].concat();
                run_json(&state.disk, &arguments)
            };
            let doctor = inspect("doctor");
            let info = inspect("info");
            assert_eq!(doctor["verdict"], "fails");
            for found in [&doctor["findings"], &info["problems"]] {
                let [only] = &found.as_array().unwrap()[..] else {
                    panic!("{}: {found:#}", state.id);
                };
                assert_eq!(only["code"], "restore-unfinished");
                assert_eq!(only["command"], Value::Null);
                assert!(
                    only.to_string()
                        .contains("Rerun the same --restore-from command"),
                    "{only}"
                );
            }
            checked += 1;
        }
    }
    assert!(checked > 40, "{checked}");
}

/// The disk reports each write as done, but one file stays empty.
#[test]
fn publishes_no_log_that_was_written_wrongly() {
    for expected in runs::ALL.map(Baseline::record) {
        let steps = expected.steps.iter().enumerate();
        let writes: Vec<_> = steps
            .filter(|(_, line)| line.starts_with("write /d1/__cluster"))
            .collect();
        assert!(writes.len() >= 2);
        for (step, line) in writes {
            let disk = (expected.run.build)();
            disk.skip_at(step);
            let mut platform = SimulatedPlatform::new(&disk);
            assert_eq!(platform.execute(&expected.invocation), 4, "{line}");
            let printed = platform.stderr.join("\n");
            assert!(printed.contains("failed verification"), "{printed}");
            assert!(!disk.steps().iter().any(|step| step.starts_with("rename")));
            disk.restart_process();
            assert_eq!(expected.check(&disk, 2), Ok(()), "{line}");
        }
    }
}
