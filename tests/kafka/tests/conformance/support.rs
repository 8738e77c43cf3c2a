//! The comparison of many cases, and random texts, for all tests.

use std::env;
use std::fmt::{Debug, Display};

use krabka_format_tests::memory::SEED_VARIABLE;
use krabka_format_tests::random::Random;

/// The maximum number of disagreements that a test prints.
const MAX_PRINTED: usize = 8;

/// The number of cases of one test, and the cases in which the product has the
/// wrong result.
pub(crate) struct Comparison {
    seed: u64,
    cases: usize,
    disagreements: Vec<String>,
    has_ended: bool,
}

impl Comparison {
    pub(crate) fn new() -> Self {
        let given = env::var(SEED_VARIABLE).unwrap_or_default();
        let seed = if given.is_empty() {
            1
        } else {
            given.parse().expect("a seed is a number")
        };
        Self {
            seed,
            cases: 0,
            disagreements: Vec::new(),
            has_ended: false,
        }
    }

    /// Returns the number of cases so far.
    pub(crate) const fn cases(&self) -> usize {
        self.cases
    }

    /// Returns the source of this test's random cases.
    pub(crate) fn random(&self) -> Random {
        Random::new(self.seed)
    }

    /// Compares the result of the product with the right result. The right result follows from
    /// Kafka's answer and the differences in `docs/reference/kafka-compatibility.md`.
    pub(crate) fn equal<T: Debug + PartialEq>(&mut self, case: impl Display, right: &T, ours: &T) {
        let said = || format!("right: {right:?}\nours:  {ours:?}");
        self.holds(case, right == ours, said);
    }

    /// Counts a case. If `holds` is false, keeps the text of `said`, and `end` fails.
    pub(crate) fn holds(&mut self, case: impl Display, holds: bool, said: impl FnOnce() -> String) {
        self.cases += 1;
        if !holds {
            self.disagreements.push(format!("{case}\n{}", said()));
        }
    }

    /// Fails if there were disagreements, or fewer than `least` cases.
    #[track_caller]
    pub(crate) fn end(mut self, least: usize) {
        self.has_ended = true;
        let Self {
            seed,
            cases,
            ref disagreements,
            ..
        } = self;
        let count = disagreements.len();
        let printed = &disagreements[..count.min(MAX_PRINTED)];
        assert!(
            disagreements.is_empty(),
            "{count} of {cases} cases ({SEED_VARIABLE}={seed}):\n\n{}",
            printed.join("\n\n")
        );
        assert!(cases >= least, "only {cases} cases");
    }
}

impl Drop for Comparison {
    fn drop(&mut self) {
        assert!(
            self.has_ended || std::thread::panicking(),
            "a comparison was dropped without `end`"
        );
    }
}

#[test]
#[should_panic(expected = "dropped without `end`")]
fn a_comparison_that_is_not_ended_fails() {
    Comparison::new().equal("a case", &1, &2);
}

/// Returns a text of up to `most` random pieces.
pub(crate) fn text(random: &mut Random, pieces: &[&str], most: u64) -> String {
    let count = random.below(most + 1);
    (0..count).map(|_| random.pick(pieces)).collect()
}
