//! The metadata log directories of several nodes, and where their logs differ. The logs are compared
//! side by side and by rising offset, so memory does not depend on their length.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts, NodeFacts};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::log_directories::{State, Unreadable};
use krabka_format_formatter::records::kafka::batch::BatchHeader;
use krabka_format_formatter::records::kafka::log::Steps;

use super::folder::Folder;
use super::{
    Coverage, Files, LoadedLog, LogEnd, NodeOnDisk, OpenNode, ReplicaKey, Scope, Summary, Survivor,
};
use crate::metadata_log::Output;

/// The metadata log directory of one node.
#[derive(Debug)]
pub(crate) struct Replica {
    /// Its place among the given directories.
    pub(crate) number: usize,
    pub(crate) path: String,
    pub(crate) summary: Summary,
    /// True if the path is that of a report from another machine. The node then has no directory.
    pub(crate) is_reported: bool,
    pub(crate) node: NodeOnDisk,
}

/// How two logs differ where both have records.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Divergence {
    /// The first offset at which they differ.
    pub(crate) offset: i64,
    /// The first batch at which they differ within one epoch.
    pub(crate) conflict: Option<Conflict>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Conflict {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
}

/// The nodes in the given order.
#[derive(Debug, Default)]
pub(crate) struct Replicas {
    pub(crate) all: Vec<Replica>,
    /// The pairs whose logs differ, by their numbers, the lower one first.
    divergences: BTreeMap<[usize; 2], Divergence>,
}

/// The position in one log.
struct Cursor<'a> {
    number: usize,
    folder: Folder<'a>,
    segments: BTreeMap<i64, String>,
    end: i64,
    file: Option<Steps>,
    next: Option<BatchHeader>,
    last: Option<BatchHeader>,
}

impl Replicas {
    /// Reads each directory as `doctor` does, but replays only the records about nodes. `reported`
    /// has the summaries of those paths that are reports, by their numbers.
    pub(crate) fn observe(
        files: Files<'_>,
        paths: &[String],
        mut reported: BTreeMap<usize, Summary>,
        output: &mut dyn Output,
    ) -> Self {
        let (mut replicas, mut cursors) = (Self::default(), Vec::new());
        for (number, path) in paths.iter().enumerate() {
            if let Some(summary) = reported.remove(&number) {
                replicas.all.push(Replica::reported(number, path, summary));
                continue;
            }
            let (replica, open) = Replica::observe(number, files, path, Scope::Nodes, output);
            cursors.extend(Cursor::of(&replica, &open));
            replicas.all.push(replica);
        }
        if cursors.len() > 1 {
            replicas.compare(cursors);
        }
        replicas
    }

    /// Reads one directory, and replays all its records.
    pub(crate) fn of_one(files: Files<'_>, path: &str, output: &mut dyn Output) -> Self {
        let (replica, _) = Replica::observe(0, files, path, Scope::All, output);
        Self {
            all: [replica].into(),
            ..Self::default()
        }
    }

    /// Reads the log of a node again, and replays all its records, unless that is done.
    pub(crate) fn replay(&mut self, number: usize, files: Files<'_>, output: &mut dyn Output) {
        let Some(replica) = self.all.get_mut(number) else {
            return;
        };
        let log = replica.node.log.as_ref();
        if log.is_some_and(|log| log.records.scope != Scope::All) {
            replica.take_log(NodeOnDisk::of_log_alone(files, &replica.path, None, output).log);
        }
    }

    fn compare(&mut self, mut cursors: Vec<Cursor<'_>>) {
        loop {
            let waiting = cursors.iter_mut().filter(|cursor| cursor.next.is_some());
            let lowest =
                waiting.min_by_key(|cursor| cursor.next.as_ref().map(|next| next.base_offset));
            let Some((number, batch)) =
                lowest.and_then(|cursor| Some((cursor.number, cursor.advance()?)))
            else {
                return;
            };
            let (offset, epoch) = (batch.base_offset, batch.partition_leader_epoch);
            for other in &cursors {
                let last = other.last.as_ref();
                // The header has the checksum of the records.
                if let Some(last) =
                    last.filter(|last| last.last_offset() >= offset && **last != batch)
                {
                    let conflict = (last.partition_leader_epoch == epoch)
                        .then_some(Conflict { offset, epoch });
                    let divergence = self.divergences.entry(pair(number, other.number));
                    let divergence = divergence.or_insert(Divergence { offset, conflict });
                    divergence.conflict = divergence.conflict.or(conflict);
                }
            }
        }
    }

    pub(crate) fn divergence(&self, replica: &Replica, other: &Replica) -> Option<Divergence> {
        if replica.is_reported || other.is_reported {
            return divergence_of_epochs(&replica.summary, &other.summary);
        }
        self.divergences
            .get(&pair(replica.number, other.number))
            .copied()
    }
}

/// Compares logs as Raft does, by the epoch at each offset, and also by the first batch of each epoch.
/// That batch differs if two leaders have had the same epoch.
fn divergence_of_epochs(summary: &Summary, other: &Summary) -> Option<Divergence> {
    let mut divergence: Option<Divergence> = None;
    for ours in &summary.epochs {
        for theirs in &other.epochs {
            let (offset, epoch) = (ours.from.max(theirs.from), ours.epoch);
            let is_same_epoch = epoch == theirs.epoch;
            let conflicts =
                is_same_epoch && ours.from == theirs.from && ours.checksum != theirs.checksum;
            if offset < ours.to.min(theirs.to) && (conflicts || !is_same_epoch) {
                let conflict = conflicts.then_some(Conflict { offset, epoch });
                let first = divergence.get_or_insert(Divergence { offset, conflict });
                first.conflict = first.conflict.or(conflict);
            }
        }
    }
    divergence
}

fn pair(number: usize, other: usize) -> [usize; 2] {
    [number.min(other), number.max(other)]
}

/// Looks into one log directory.
pub(crate) fn directory(files: Files<'_>, path: &str, depth: Depth) -> DirectoryFacts {
    match files.filesystem.open(path) {
        Ok(opened) if opened.missing.is_empty() => {
            DirectoryFacts::observe(path, opened.directory.as_ref(), depth)
        }
        Ok(_) => DirectoryFacts::absent(path),
        Err(fault) => {
            let state = State::Unreadable(Unreadable::File(fault.at(path)));
            DirectoryFacts::new(path, state, None, Depth::Names)
        }
    }
}

impl Replica {
    fn observe<'a>(
        number: usize,
        files: Files<'a>,
        path: &str,
        scope: Scope,
        output: &mut dyn Output,
    ) -> (Self, OpenNode<'a>) {
        let mut directories = Vec::from([directory(files, path, Depth::Seed)]);
        let open = OpenNode::open(files, &mut directories);
        let node = open.read(NodeFacts::of(directories), scope, output);
        let replica = Self {
            number,
            path: path.into(),
            summary: Summary::of(&node),
            is_reported: false,
            node,
        };
        (replica, open)
    }

    fn reported(number: usize, path: &str, summary: Summary) -> Self {
        Self {
            number,
            path: path.into(),
            summary,
            is_reported: true,
            node: NodeOnDisk::default(),
        }
    }

    /// Replaces the log by one that was read again.
    pub(crate) fn take_log(&mut self, log: Option<LoadedLog>) {
        self.node.log = log;
        self.summary = Summary::of(&self.node);
    }

    pub(crate) fn key(&self) -> ReplicaKey {
        ReplicaKey {
            node_id: self.node_id(),
            directory_id: self.directory_id(),
        }
    }

    pub(crate) fn survivor(&self) -> Survivor {
        Survivor {
            node_id: self.node_id(),
            end: self.end(),
            known_epoch: self.known_epoch(),
        }
    }

    pub(crate) fn facts(&self) -> Option<&DirectoryFacts> {
        self.node.facts.directories.first()
    }

    pub(crate) fn is_krabka(&self) -> bool {
        self.summary.layout == Layout::Krabka
    }

    pub(crate) fn cluster_id(&self) -> Option<&str> {
        Some(&self.summary.owner.as_ref()?.cluster_id)
    }

    pub(crate) fn node_id(&self) -> i32 {
        let owner = self.summary.owner.as_ref();
        owner.map_or(-1, |owner| owner.node_id)
    }

    pub(crate) fn directory_id(&self) -> Uuid {
        let owner = self.summary.owner.as_ref();
        owner.map_or(Uuid::ZERO, |owner| owner.directory_id)
    }

    pub(crate) const fn end(&self) -> LogEnd {
        self.summary.end
    }

    /// Returns whether no file of the log was hidden.
    pub(crate) fn is_read(&self) -> bool {
        self.summary.coverage != Coverage::Partial
    }

    /// Returns the latest epoch that the node has heard of.
    pub(crate) fn known_epoch(&self) -> i32 {
        let election = self.summary.election.as_ref();
        let elected = election.map_or(0, |election| election.leader_epoch);
        elected.max(self.end().epoch)
    }
}

impl<'a> Cursor<'a> {
    fn of(replica: &Replica, open: &OpenNode<'a>) -> Option<Self> {
        replica.cluster_id()?;
        let mut cursor = Self {
            number: replica.number,
            folder: open.enter_log()?.ok()?,
            segments: replica.node.log.as_ref()?.files.segments.clone(),
            end: replica.end().offset,
            file: None,
            next: None,
            last: None,
        };
        cursor.next = cursor.read();
        Some(cursor)
    }

    /// Returns the next batch, and reads the one after it.
    fn advance(&mut self) -> Option<BatchHeader> {
        self.last = self.next.take();
        self.next = self.read();
        self.last.clone()
    }

    /// Loading has checked the batches up to the end, and has reported what it could not read.
    fn read(&mut self) -> Option<BatchHeader> {
        loop {
            if let Some(header) = self.file.as_mut().and_then(|file| file.step().ok()?) {
                return (header.last_offset() < self.end).then_some(header);
            }
            let (_, name) = self.segments.pop_first()?;
            self.file = Some(Steps::new(self.folder.file(&name).ok()?));
        }
    }
}
