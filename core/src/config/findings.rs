//! What the rules about one node collect. Kafka stops at its first fault, but a check shows all.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::refusal::RefusedLine;

/// The findings about one node.
#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) found: Vec<RefusedLine>,
    pub(super) not_checked: BTreeSet<String>,
    /// Several rules may read one wrong value.
    seen: BTreeSet<(usize, String)>,
}

impl Findings {
    /// Adds a fault or a note, unless it is there already.
    pub(super) fn add(&mut self, found: RefusedLine) {
        if self.seen.insert((found.line, found.refusal.text.clone())) {
            self.found.push(found);
        }
    }

    pub(super) fn extend(&mut self, found: Option<RefusedLine>) {
        if let Some(found) = found {
            self.add(found);
        }
    }

    /// Returns the value, or else adds the reason why there is none.
    pub(super) fn keep<T>(&mut self, result: Result<T, RefusedLine>) -> Option<T> {
        result.map_err(|found| self.add(found)).ok()
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(super) fn leave_out(&mut self, what: impl Into<String>) {
        self.not_checked.insert(what.into());
    }
}
