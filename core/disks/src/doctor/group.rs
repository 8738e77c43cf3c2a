//! An entry of `doctor`'s result, together with the remedies from which its repair is built.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Remedy;

use super::Entry;

/// The findings that were merged into one entry.
pub(super) struct Group {
    pub(super) entry: Entry,
    /// The remedies of those findings, if they have actions.
    pub(super) remedies: Vec<Remedy>,
}

impl Group {
    pub(super) const fn new(entry: Entry) -> Self {
        let remedies = Vec::new();
        Self { entry, remedies }
    }
}
