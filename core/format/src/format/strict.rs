//! `--strict`: a warning refuses a run before its first write. A run that has nothing to format is
//! never refused, so no restart is blocked (INV-14).

use alloc::vec::Vec;

use super::error::FormatError;
use super::options::RunOptions;
use super::plan::Plan;
use crate::Code;

/// Refuses a strict run that would write despite a warning that the user has not accepted.
pub(super) fn enforce(
    options: &RunOptions,
    plan: &Plan,
    warnings: impl Iterator<Item = Code>,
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
    })
}
