//! Collects the findings about one node. Kafka stops at the first error, but a check reports all.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use super::server_properties::ServerProperties;
use crate::finding::Suspicion;

/// The files that a node opens at startup, and that the check has not read.
#[derive(Debug, Default)]
pub struct NeededFiles {
    pub stores: Vec<NeededStore>,
    /// True if a login entry has to come from the JAAS file that the Java options name.
    pub has_jaas_file: bool,
}

/// A key store or a trust store.
#[derive(derive_more::Debug)]
pub struct NeededStore {
    pub place: Place,
    /// Kept out of `Debug` output, because a user may have pasted a private key here.
    #[debug(skip)]
    pub path: String,
}

/// The findings about one node.
#[derive(Debug, Default)]
pub(crate) struct NodeFindings {
    pub(crate) reported: Vec<Diagnostic>,
    /// The findings that depend on the node's disks or on its format command.
    pub(crate) suspicions: Vec<Suspicion>,
    pub(crate) not_checked: BTreeSet<String>,
    pub(crate) needed_files: NeededFiles,
    /// Prevents duplicates, since several rules may read the same invalid value.
    seen: BTreeSet<(Place, String)>,
}

impl NodeFindings {
    /// Adds a finding, unless it is a duplicate.
    pub(crate) fn add(&mut self, finding: Diagnostic) {
        if self
            .seen
            .insert((finding.place().without_key(), finding.text().into()))
        {
            self.reported.push(finding);
        }
    }

    pub(crate) fn extend(&mut self, finding: Option<Diagnostic>) {
        if let Some(finding) = finding {
            self.add(finding);
        }
    }

    /// Returns the value, or reports the error and returns `None`.
    pub(crate) fn ok_or_report<T>(&mut self, result: Result<T, Diagnostic>) -> Option<T> {
        result.map_err(|finding| self.add(finding)).ok()
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(crate) fn mark_unchecked(&mut self, what: impl Into<String>) {
        self.not_checked.insert(what.into());
    }
}

/// Reads `key` with `read`, and reports any error. Skips a key that is absent but may be set in a
/// source that was not read.
pub(crate) fn read_if_known<T>(
    file: &ServerProperties<'_>,
    key: &str,
    read: impl FnOnce(&ServerProperties<'_>) -> Result<T, Diagnostic>,
    findings: &mut NodeFindings,
) -> Option<T> {
    file.is_final(key)
        .then(|| findings.ok_or_report(read(file)))?
}
