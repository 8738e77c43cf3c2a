//! What the rules about one node collect. Kafka stops at its first fault, but a check shows all.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place, Suspicion};

use super::server_properties::ServerProperties;

/// The files that a node opens at its start, and that were not read.
#[derive(Debug, Default)]
pub(crate) struct NeededFiles {
    pub(crate) stores: Vec<NeededStore>,
    /// True if a login entry has to come from the JAAS file that the Java options name.
    pub(crate) has_jaas_file: bool,
}

/// A key store or a trust store.
#[derive(derive_more::Debug)]
pub(crate) struct NeededStore {
    pub(crate) place: Place,
    /// A user may have written the key itself in its place.
    #[debug(skip)]
    pub(crate) path: String,
}

/// The findings about one node.
#[derive(Debug, Default)]
pub(crate) struct NodeFindings {
    pub(crate) found: Vec<ConfigFinding>,
    pub(crate) suspicions: Vec<Suspicion>,
    pub(crate) not_checked: BTreeSet<String>,
    pub(crate) needed_files: NeededFiles,
    /// Several rules may read one wrong value.
    seen: BTreeSet<(Place, String)>,
}

impl NodeFindings {
    /// Adds a fault or a note, unless it is there already.
    pub(crate) fn add(&mut self, found: ConfigFinding) {
        if self
            .seen
            .insert((found.place().without_key(), found.text().into()))
        {
            self.found.push(found);
        }
    }

    pub(crate) fn extend(&mut self, found: Option<ConfigFinding>) {
        if let Some(found) = found {
            self.add(found);
        }
    }

    /// Returns the value, or else adds the reason why there is none.
    pub(crate) fn keep<T>(&mut self, result: Result<T, ConfigFinding>) -> Option<T> {
        result.map_err(|found| self.add(found)).ok()
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(crate) fn leave_out(&mut self, what: impl Into<String>) {
        self.not_checked.insert(what.into());
    }
}

/// Returns what `read` makes of a key, unless the key is refused, is not known, or may be set in a
/// place that was not read.
pub(crate) fn known<T>(
    file: &ServerProperties<'_>,
    key: &str,
    read: impl FnOnce(&ServerProperties<'_>) -> Result<T, ConfigFinding>,
    into: &mut NodeFindings,
) -> Option<T> {
    file.is_settled(key).then(|| into.keep(read(file)))?
}
