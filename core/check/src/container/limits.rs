//! Limits that bound the time and memory spent on one Compose project or one set of manifests.
//!
//! The caller limits the size of each file that it reads.

use core::cell::Cell;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

declare_rules! {
    fn file_too_large(mebibytes: usize) {
        name: "compose/file-too-large",
        code: ComposeFile,
        check: Error,
        message: "the file exceeds the limit of {mebibytes} MiB for a compose file.",
        help: "Split the file, or skip it with --exclude.",
    }

    pub(super) fn too_deep(what: StaticText, most: usize) {
        name: "compose/too-deep",
        code: ComposeFile,
        check: Error,
        message: "{what} is nested more than {most} levels deep, or refers to itself.",
        advice: "Remove the circular reference, or reduce the nesting.",
    }

    fn too_large(mebibytes: usize) {
        name: "compose/too-large",
        code: ComposeFile,
        check: Error,
        message: "with aliases and variables expanded, the files of this cluster have more than \
                  {mebibytes} MiB.",
        help: "Pass fewer files, or split this one.",
    }

    pub(crate) fn replicas_not_known() {
        name: "deployment/replicas-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: the other replicas, since the number of replicas is not known.",
        help: "Set the replica count to a number.",
    }
}

/// The maximum depth of YAML's collections, of `${…}`, of `extends` and of `include`.
pub(crate) const MAX_DEPTH: usize = 32;

/// The maximum number of files.
pub(crate) const MAX_FILES: usize = 2_000;

/// The maximum number of replicas of a workload.
pub(crate) const MAX_REPLICAS: u32 = 1_000;

/// The maximum total size of all text, counting each alias, variable and file at every use.
const MAX_EXPANDED_MIB: usize = 32;

/// A file above this size raises the budget by [`LARGE_FILE_FACTOR`] times its size, so that its
/// literal content does not exhaust the budget.
const LARGE_FILE_BYTES: usize = 1 << 20;
const LARGE_FILE_FACTOR: usize = 12;

/// The fixed overhead charged for each value, so that empty values count too.
pub(crate) const VALUE_BYTES: usize = 64;

/// A compose file is parsed whole, and its tree takes up to forty times its size.
pub(crate) const MAX_COMPOSE_BYTES: usize = 4 << 20;

/// Refuses a compose file by its size, before it is decoded.
pub(crate) fn check_compose_size(path: &str, bytes: &[u8]) -> Result<(), Diagnostic> {
    if bytes.len() <= MAX_COMPOSE_BYTES {
        return Ok(());
    }
    Err(file_too_large(MAX_COMPOSE_BYTES >> 20).at(&Place::file(path)))
}

/// Refuses a depth beyond the limit. `what` is the subject of the message.
pub(crate) fn check_depth(depth: usize, place: &Place, what: StaticText) -> Result<(), Diagnostic> {
    if depth <= MAX_DEPTH {
        return Ok(());
    }
    Err(too_deep(what, MAX_DEPTH).at(place))
}

/// Guards against "billion laughs" inputs, in which a small file expands to a huge amount of text.
#[derive(Debug, Default)]
pub(crate) struct ExpansionBudget {
    used: Cell<usize>,
    /// The extra bytes granted for large files.
    granted: usize,
}

impl ExpansionBudget {
    /// Raises the budget if a file of this size counts as large.
    pub(crate) const fn allow_for_file(&mut self, bytes: usize) {
        if bytes > LARGE_FILE_BYTES {
            let extra = bytes.saturating_mul(LARGE_FILE_FACTOR);
            self.granted = self.granted.saturating_add(extra);
        }
    }

    /// Charges for a value of this size. Fails with an error at `place` once the budget is
    /// exceeded.
    pub(crate) fn charge(&self, bytes: usize, place: &Place) -> Result<(), Diagnostic> {
        let bytes = bytes.saturating_add(VALUE_BYTES);
        self.used.set(self.used.get().saturating_add(bytes));
        if self.used.get().saturating_sub(self.granted) <= MAX_EXPANDED_MIB << 20 {
            return Ok(());
        }
        Err(too_large(MAX_EXPANDED_MIB).at(place))
    }
}
