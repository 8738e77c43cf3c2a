//! A second crash, during the run that finishes the job after the first crash.

use std::collections::BTreeSet;

use krabka_format_tests::interruptions::{Baseline, crash_again, crash_states_at};
use krabka_format_tests::memory::Contents;

use crate::runs;

/// The maximum number of states that are visited after the first crash, for
/// each step at which it happens.
const MAX_FIRST_STATES: usize = 16;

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
        let expected = Baseline::record(run);
        let mut seen: BTreeSet<Contents> = BTreeSet::new();
        for step in 0..expected.steps.len() {
            for first in crash_states_at(&expected, None, step, MAX_FIRST_STATES) {
                if seen.insert(first.disk.contents()) {
                    visited += crash_again(&expected, &first);
                }
            }
        }
    }
    println!("{visited} crash states after two crashes");
    assert!(visited > 10_000, "only {visited} states were visited");
}
