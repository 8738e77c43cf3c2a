//! Notices a node that starts during a repair. One with both roles holds an election, and appends to its
//! metadata log, before it takes `.lock` (`KafkaRaftServer.startup`), so no lock keeps it out.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::RepairError;
use super::disks::Disks;
use crate::filesystem::{EntryKind, Filesystem, join};
use crate::layout::{METADATA_PARTITION, QUORUM_STATE, is_snapshot_or_segment};
use crate::remedy::{Change, Edit, Work};

const MOST_ENTRIES: usize = 1_000_000;
const MOST_ELECTION_BYTES: usize = 1 << 20;

/// What a start changes in one file. A file that does not read has a finding of its own.
#[derive(PartialEq, Eq)]
enum Trace {
    Size(Option<u64>),
    Election(Option<Vec<u8>>),
}

/// The metadata log, before the node was judged.
pub(super) struct Watch<'a> {
    filesystem: &'a dyn Filesystem,
    path: String,
    traces: BTreeMap<String, Trace>,
}

impl<'a> Watch<'a> {
    pub(super) fn begin(filesystem: &'a dyn Filesystem, disks: &Disks) -> Option<Self> {
        let path = join(&disks.folder(0).ok()?.path, METADATA_PARTITION);
        let traces = traces(filesystem, &path).unwrap_or_default();
        Some(Self {
            filesystem,
            path,
            traces,
        })
    }

    /// Fails if a file has changed that the `done` work has left alone.
    pub(super) fn require_quiet(&self, done: &Work) -> Result<(), RepairError> {
        let now = traces(self.filesystem, &self.path).unwrap_or_default();
        let is_ours = |name: &str| {
            let file = join(METADATA_PARTITION, name);
            let mut spots = done.changes().flat_map(Change::spots);
            // Version 0.3.0 has put the log back by this kind of change.
            let renamed = Edit::Rename(METADATA_PARTITION.into());
            spots.any(|it| it.disk == 0 && (it.entry == file || it.entry == METADATA_PARTITION))
                || done.changes().any(|change| change.edit == renamed)
        };
        let mut names = now.keys().chain(self.traces.keys());
        if names.any(|name| now.get(name) != self.traces.get(name) && !is_ours(name)) {
            return Err(RepairError::Started(self.path.clone()));
        }
        Ok(())
    }
}

fn traces(filesystem: &dyn Filesystem, path: &str) -> Option<BTreeMap<String, Trace>> {
    let log = filesystem
        .open(path)
        .ok()
        .filter(|it| it.missing.is_empty())?
        .directory;
    let mut traces = BTreeMap::new();
    for entry in log.list(MOST_ENTRIES).ok()? {
        let name = &entry.name;
        let trace = if name == QUORUM_STATE {
            Trace::Election(log.read(name, MOST_ELECTION_BYTES).ok())
        } else if entry.kind == EntryKind::File && is_snapshot_or_segment(name) {
            Trace::Size(log.open_file(name).ok().map(|file| file.size()))
        } else {
            continue;
        };
        traces.insert(entry.name, trace);
    }
    Some(traces)
}
