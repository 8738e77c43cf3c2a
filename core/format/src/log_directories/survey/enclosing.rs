//! Finds existing log directories above the directories to be formatted. A Kafka broker does not
//! start if a subdirectory of its log directory is not named like a partition.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::{State, Survey};
use crate::filesystem::{Directory, EntryKind, Identity, Opened, join};
use crate::meta_properties::{FILE_NAME, KafkaMetaProperties, MOST_BYTES};

/// A log directory that contains a directory that is to be formatted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EnclosingLogDirectory {
    /// The path. If it was reached from an existing directory `/a/b`, this is `/a/b/..`, not
    /// `/a`, since `/a/b` may be a symbolic link.
    pub path: String,
    /// The id of its node, if its `meta.properties` can be read.
    pub node_id: Option<i32>,
    /// The id of its cluster, if the file has one.
    pub(crate) cluster_id: Option<String>,
}

impl Survey {
    /// Finds the log directories that contain a directory that is to be formatted, as far up as
    /// this process may look. Each log directory is listed once, even if it contains several
    /// directories that are to be formatted. The search ends at a log directory of this run, since
    /// the survey has accepted that nesting.
    pub fn enclosing(&self) -> Vec<EnclosingLogDirectory> {
        let mut seen = BTreeSet::new();
        for (directory, _) in self.formatted() {
            seen.extend(directory.opened.as_ref().map(|(identity, _)| *identity));
        }
        let mut found = Vec::new();
        for directory in &self.directories {
            if let (
                State::Absent | State::Empty | State::Interrupted(_),
                Some((identity, opened)),
            ) = (&directory.state, &directory.opened)
            {
                search_ancestors(*identity, opened, &mut seen, &mut found);
            }
        }
        found
    }
}

/// Checks the directories above a log directory, up to the first one that was checked
/// already.
fn search_ancestors(
    identity: Identity,
    opened: &Opened,
    seen: &mut BTreeSet<Identity>,
    found: &mut Vec<EnclosingLogDirectory>,
) {
    let mut path = opened.path.clone();
    // If the log directory is missing, the opened directory is above it.
    if !opened.missing.is_empty() {
        if !seen.insert(identity) {
            return;
        }
        found.extend(as_log_directory(&path, opened.directory.as_ref()));
    }
    let mut current: Option<Box<dyn Directory>> = None;
    for identity in &opened.above {
        let child = current.as_deref().unwrap_or(opened.directory.as_ref());
        if !seen.insert(*identity) {
            return;
        }
        let Some(parent) = child.open_parent() else {
            return;
        };
        path = join(&path, "..");
        found.extend(as_log_directory(&path, parent.as_ref()));
        current = Some(parent);
    }
}

fn as_log_directory(path: &str, directory: &dyn Directory) -> Option<EnclosingLogDirectory> {
    let kind = directory.lookup(FILE_NAME).ok()??;
    // Kafka also reads a `meta.properties` that is a symbolic link.
    if !matches!(kind, EntryKind::File | EntryKind::SymbolicLink) {
        return None;
    }
    let bytes = directory.read(FILE_NAME, MOST_BYTES).unwrap_or_default();
    let properties = KafkaMetaProperties::parse(&bytes).ok();
    Some(EnclosingLogDirectory {
        path: path.into(),
        node_id: properties.as_ref().and_then(KafkaMetaProperties::node_id),
        cluster_id: match properties {
            Some(KafkaMetaProperties::V0 { cluster_id, .. }) => cluster_id,
            Some(KafkaMetaProperties::V1 { cluster_id, .. }) => Some(cluster_id),
            None => None,
        },
    })
}
