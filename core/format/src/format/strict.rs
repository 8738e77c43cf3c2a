//! `--strict`: a warning refuses a run before it formats any directory. A run that has nothing to
//! format is never refused, so no restart is blocked (INV-14).

use alloc::vec::Vec;

use super::error::FormatError;
use super::options::RunOptions;
use super::plan::Plan;
use crate::Code;

/// How far a run has come.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Planned,
    /// Entries are created, but no `meta.properties` has its final name.
    Written,
}

/// Refuses a strict run that would write despite a warning that the user has not accepted.
pub(super) fn enforce(
    options: &RunOptions,
    plan: &Plan,
    warnings: impl Iterator<Item = Code>,
    stage: Stage,
) -> Result<(), FormatError> {
    let mut codes = Vec::new();
    for code in warnings {
        if options.refuses_warning(code) && !codes.contains(&code) {
            codes.push(code);
        }
    }
    if codes.is_empty() || plan.directories.is_empty() {
        return Ok(());
    }
    Err(FormatError::Strict {
        codes,
        node_id: plan.node_id,
        is_staged: stage == Stage::Written,
    })
}
