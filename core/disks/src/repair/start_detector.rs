//! Detects a node that starts during a repair, by comparing its metadata log before and after.
//!
//! The lock is not enough: a combined broker and controller holds an election and appends to its
//! metadata log before it takes `.lock` (`KafkaRaftServer.startup`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, Filesystem};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    METADATA_PARTITION, QUORUM_STATE, is_snapshot_or_segment,
};

use super::RepairError;
use super::disks::Disks;
use crate::remedy::{Change, Edit, Work};

const MAX_ENTRIES: usize = 1_000_000;
const MAX_QUORUM_STATE_BYTES: usize = 1 << 20;

/// The property of a file that a start changes. It is `None` for an unreadable file, which `doctor`
/// reports separately.
#[derive(PartialEq, Eq)]
enum FileState {
    Size(Option<u64>),
    QuorumState(Option<Vec<u8>>),
}

/// The state of the metadata log before the node was diagnosed.
pub(super) struct StartDetector<'a> {
    filesystem: &'a dyn Filesystem,
    path: String,
    file_states: BTreeMap<String, FileState>,
}

impl<'a> StartDetector<'a> {
    pub(super) fn begin(filesystem: &'a dyn Filesystem, disks: &Disks) -> Option<Self> {
        let path = join(&disks.folder(0).ok()?.path, METADATA_PARTITION);
        let file_states = read_file_states(filesystem, &path).unwrap_or_default();
        Some(Self {
            filesystem,
            path,
            file_states,
        })
    }

    /// Fails if a file has changed for any reason other than the work in `done`.
    pub(super) fn require_not_started(&self, done: &Work) -> Result<(), RepairError> {
        let current = read_file_states(self.filesystem, &self.path).unwrap_or_default();
        let entry_paths = done.changes().flat_map(Change::entry_paths);
        let changed: BTreeSet<&str> = entry_paths
            .filter(|path| path.disk == 0)
            .map(|path| path.entry.as_str())
            .collect();
        // Records of version 0.3.0 put the log back with `Edit::Rename`.
        let renamed = Edit::Rename(METADATA_PARTITION.into());
        if changed.contains(METADATA_PARTITION)
            || done.changes().any(|change| change.edit == renamed)
        {
            return Ok(());
        }
        let is_changed_by_repair =
            |name: &str| changed.contains(join(METADATA_PARTITION, name).as_str());
        let mut names = current.keys().chain(self.file_states.keys());
        if names.any(|name| {
            current.get(name) != self.file_states.get(name) && !is_changed_by_repair(name)
        }) {
            return Err(RepairError::Started(self.path.clone()));
        }
        Ok(())
    }
}

fn read_file_states(
    filesystem: &dyn Filesystem,
    path: &str,
) -> Option<BTreeMap<String, FileState>> {
    let log = filesystem
        .open(path)
        .ok()
        .filter(|opened| opened.missing.is_empty())?
        .directory;
    let mut file_states = BTreeMap::new();
    for entry in log.list(MAX_ENTRIES).ok()? {
        let name = &entry.name;
        let state = if name == QUORUM_STATE {
            FileState::QuorumState(log.read(name, MAX_QUORUM_STATE_BYTES).ok())
        } else if entry.kind == EntryKind::File && is_snapshot_or_segment(name) {
            FileState::Size(log.open_file(name).ok().map(|file| file.size()))
        } else {
            continue;
        };
        file_states.insert(entry.name, state);
    }
    Some(file_states)
}
