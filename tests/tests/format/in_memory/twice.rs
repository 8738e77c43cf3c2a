//! A second crash, during the run that finishes the job after the first crash.

use std::collections::BTreeSet;

use krabka_format_tests::memory::{Contents, CrashState, MemoryFilesystem};
use krabka_format_tests::platform::MemoryPlatform;

use crate::crash::states;
use crate::expected::Expected;
use crate::runs;

/// The maximum number of states that are visited after the first crash, for
/// each step at which it happens.
const FIRST_MAX: usize = 16;

/// The maximum number of states that are visited after the second crash.
const SECOND_MAX: usize = 6;

/// The runs that crash twice. The first begins without leftovers, the second
/// clears leftovers, and the third resumes another run.
const CRASHED_TWICE: [&str; 3] = [
    "standalone, two directories",
    "interrupted when a data directory was the metadata log directory",
    "interrupted while publishing",
];

#[test]
fn slow_finishes_the_job_after_a_crash_of_the_rerun() {
    let mut visited = 0;
    let mut runs = runs::all();
    runs.retain(|run| CRASHED_TWICE.contains(&run.name));
    assert_eq!(runs.len(), CRASHED_TWICE.len());
    for run in runs {
        let expected = Expected::of(run);
        let mut met: BTreeSet<Contents> = BTreeSet::new();
        for step in 0..expected.steps.len() {
            for first in states(&expected, None, step, FIRST_MAX) {
                if met.insert(first.disk.contents()) {
                    visited += crash_again(&expected, &first);
                }
            }
        }
    }
    println!("{visited} crash states after two crashes");
    assert!(visited > 10_000, "only {visited} states were visited");
}

/// Runs the same command on the disk that the first crash left, and crashes it
/// at each of its steps. Returns the number of checked states.
pub(crate) fn crash_again(expected: &Expected, first: &CrashState) -> usize {
    let mut visited = 0;
    for step in 0.. {
        let disk = copy(&first.disk);
        disk.crash_at(step);
        MemoryPlatform::new(&disk)
            .seeded(2)
            .execute(&expected.invocation);
        if disk.steps().len() <= step {
            break;
        }
        for second in disk.crash_states_up_to(SECOND_MAX) {
            visited += 1;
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
    visited
}

/// Copies a durable disk. The copy is the only state that a crash can leave.
pub(crate) fn copy(disk: &MemoryFilesystem) -> MemoryFilesystem {
    let mut states = disk.crash_states();
    assert_eq!(states.len(), 1, "only a durable disk is copied");
    states.remove(0).disk
}
