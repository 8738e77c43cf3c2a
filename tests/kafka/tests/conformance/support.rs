//! Collects the mismatches of a differential test, and generates random strings.

use std::env;
use std::fmt::{Debug, Display};

use krabka_format_tests::memory::SEED_VARIABLE;
use krabka_format_tests::random::Random;

/// The maximum number of disagreements that a test prints.
const MAX_PRINTED: usize = 8;

/// The number of cases of one test, and the cases in which krabka-format has the wrong result.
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

    /// Compares the result of krabka-format with the expected one, which follows from Kafka's
    /// answer and the differences in `docs/reference/kafka-compatibility.md`.
    pub(crate) fn equal<T: Debug + PartialEq>(
        &mut self,
        case: impl Display,
        expected: &T,
        ours: &T,
    ) {
        let details = || format!("right: {expected:?}\nours:  {ours:?}");
        self.check(case, expected == ours, details);
    }

    /// Counts a case. Unless it has `passed`, records `details`, and `end` fails.
    pub(crate) fn check(
        &mut self,
        case: impl Display,
        passed: bool,
        details: impl FnOnce() -> String,
    ) {
        self.cases += 1;
        if !passed {
            self.disagreements.push(format!("{case}\n{}", details()));
        }
    }

    /// Fails if there were disagreements, or fewer than `min_cases` cases.
    #[track_caller]
    pub(crate) fn end(mut self, min_cases: usize) {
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
        assert!(cases >= min_cases, "only {cases} cases");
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

/// Returns a text of up to `max_pieces` random pieces.
pub(crate) fn random_text(random: &mut Random, pieces: &[&str], max_pieces: u64) -> String {
    let count = random.below(max_pieces + 1);
    (0..count).map(|_| random.pick(pieces)).collect()
}
