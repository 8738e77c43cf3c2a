//! Crashes a format at a chosen step, and lists the disk states that the crash may leave.

use super::expected::{Baseline, check_durable};
use crate::memory::{CrashState, SimulatedFilesystem};
use crate::platform::SimulatedPlatform;

/// The maximum number of states that are visited after the second crash.
const MAX_SECOND_CRASH_STATES: usize = 6;

/// Returns the states after a crash at step `step`, with step `skipped` left out.
pub fn crash_states_at(
    expected: &Baseline,
    skipped: Option<usize>,
    step: usize,
    max_states: usize,
) -> Vec<CrashState> {
    let disk = initial_disk(expected, skipped);
    disk.crash_at(step);
    let code = SimulatedPlatform::new(&disk).execute(&expected.invocation);
    assert_eq!(code, 4, "{}, step {step}", expected.run.name);
    disk.crash_states_up_to(max_states)
}

/// Checks that a successful run leaves only durable changes.
///
/// # Errors
/// Describes the violated invariant.
pub fn check_durable_after_run(expected: &Baseline, skipped: Option<usize>) -> Result<(), String> {
    let disk = initial_disk(expected, skipped);
    let code = SimulatedPlatform::new(&disk).execute(&expected.invocation);
    assert_eq!(code, 0, "{}", expected.run.name);
    check_durable(&disk)
}

/// Returns the initial disk of the run. The disk leaves out step `skipped`.
pub fn initial_disk(expected: &Baseline, skipped: Option<usize>) -> SimulatedFilesystem {
    let disk = (expected.run.build)();
    if let Some(skipped) = skipped {
        disk.skip_at(skipped);
    }
    disk
}

/// Runs the same command on the disk that the first crash left, and crashes it
/// at each of its steps. Returns the number of checked states.
pub fn crash_again(expected: &Baseline, first: &CrashState) -> usize {
    let mut checked_count = 0;
    for step in 0.. {
        let disk = copy_disk(&first.disk);
        disk.crash_at(step);
        SimulatedPlatform::new(&disk)
            .seeded(2)
            .execute(&expected.invocation);
        if disk.steps().len() <= step {
            break;
        }
        for second in disk.crash_states_up_to(MAX_SECOND_CRASH_STATES) {
            checked_count += 1;
            if let Err(violation) = expected.check(&second.disk, 3) {
                panic!(
                    "{}: crash state {}, then {}, before {:?}: {violation}",
                    expected.run.name,
                    first.id,
                    second.id,
                    disk.steps().last(),
                );
            }
        }
    }
    checked_count
}

/// Copies a durable disk. The copy is the only state that a crash can leave.
pub fn copy_disk(disk: &SimulatedFilesystem) -> SimulatedFilesystem {
    let mut states = disk.crash_states();
    assert_eq!(states.len(), 1, "only a durable disk is copied");
    states.remove(0).disk
}
