//! The findings that one entry of an answer stands for.

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Remedy;

use super::Entry;

/// An entry, and those remedies of its findings that have actions.
pub(super) struct Group {
    pub(super) entry: Entry,
    pub(super) remedies: Vec<Remedy>,
}

impl Group {
    pub(super) const fn of(entry: Entry) -> Self {
        let remedies = Vec::new();
        Self { entry, remedies }
    }
}
