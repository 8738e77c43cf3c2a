//! Explores both outcomes of each *open condition*: a test whose result the input files do not
//! show, such as one for a generated file.
//!
//! An open condition hides nothing if every path that reaches Kafka starts the same node.

use alloc::vec::Vec;

use super::Interpretation;
use super::outcome::{Invocation, Stop, UNSUPPORTED_CONDITION};
use super::scope::Interpreter;

/// The maximum number of paths through one command.
const MAX_PATHS: usize = 32;

impl Interpreter<'_, '_> {
    /// Returns the outcome that the current path assumes for the next open condition.
    pub(super) fn assume_outcome(&mut self) -> bool {
        let conditions = &mut self.trace.open_conditions;
        let outcome = self.assumptions.get(conditions.len());
        conditions.push(self.place.clone());
        outcome.copied().unwrap_or(true)
    }
}

/// Calls `interpret` for each path, with the outcomes to assume, and merges the results.
pub(super) fn explore(mut interpret: impl FnMut(&[bool]) -> Interpretation) -> Interpretation {
    let mut assumptions = Vec::new();
    let mut merged = interpret(&assumptions);
    let mut condition_count = merged.trace.open_conditions.len();
    for _ in 0..MAX_PATHS {
        assumptions.resize(condition_count, true);
        let Some(last_true) = assumptions.iter().rposition(|outcome| *outcome) else {
            return merged;
        };
        assumptions.truncate(last_true);
        assumptions.push(false);
        let path = interpret(&assumptions);
        condition_count = path.trace.open_conditions.len();
        merged = merge(merged, path);
    }
    undecided(merged)
}

fn merge(mut kept: Interpretation, mut other: Interpretation) -> Interpretation {
    let exits = |path: &Interpretation| matches!(path.stop, Stop::Exited(_));
    if exits(&kept) && (!exits(&other) || other.trace.failure.is_some()) {
        core::mem::swap(&mut kept, &mut other);
    }
    kept.trace.scripts.append(&mut other.trace.scripts);
    let guard = if exits(&other) {
        other.trace.open_conditions.pop()
    } else if matches!(kept.stop, Stop::Unsupported(_)) || has_same_result(&kept, &other) {
        other.trace.guard
    } else {
        return undecided(kept);
    };
    kept.trace.guard = kept.trace.guard.or(guard);
    kept
}

fn undecided(mut path: Interpretation) -> Interpretation {
    if let Some(condition) = path.trace.open_conditions.first() {
        path.place = condition.clone();
    }
    path.stop = UNSUPPORTED_CONDITION;
    path
}

fn has_same_result(one: &Interpretation, other: &Interpretation) -> bool {
    if let (Stop::Error(error), Stop::Error(other_error)) = (&one.stop, &other.stop) {
        return error == other_error;
    }
    let parameters = one.stop.start_parameters();
    let calls = one.trace.storage_calls.iter().map(Invocation::parameters);
    parameters.is_some()
        && parameters == other.stop.start_parameters()
        && calls.eq(other.trace.storage_calls.iter().map(Invocation::parameters))
        && one.trace.failure == other.trace.failure
        && one.trace.created_directories == other.trace.created_directories
        && one.trace.steps.skips_format == other.trace.steps.skips_format
}
