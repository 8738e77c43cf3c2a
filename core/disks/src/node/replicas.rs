//! Reads the metadata logs of several nodes, and finds the offsets at which they diverge.
//!
//! A *replica* here is one node's copy of the metadata log. The logs are streamed side by side in
//! offset order, so the comparison's memory use does not depend on their length.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Depth, DirectoryFacts};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::log_directories::{State, Unreadable};
use krabka_format_formatter::internal::records::kafka::batch::BatchHeader;

use super::folder::Folder;
use super::walk::HeaderCursor;
use super::{
    Coverage, LoadedLog, LogEnd, NodeFiles, NodeOnDisk, OpenNode, ReplayScope, ReplicaKey, Summary,
};
use crate::metadata_log::Output;

/// The metadata log directory of one node.
#[derive(Debug)]
pub(crate) struct Replica {
    /// The index of its path among the given paths.
    pub(crate) number: usize,
    pub(crate) path: String,
    pub(crate) summary: Summary,
    /// True if the path is a report from another machine. `node` is then empty.
    pub(crate) is_reported: bool,
    pub(crate) node: NodeOnDisk,
}

/// The difference between two logs, within the offsets that both have.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Divergence {
    /// The first offset at which they differ.
    pub(crate) offset: i64,
    /// The first batch at which they differ within one epoch.
    pub(crate) conflict: Option<Conflict>,
}

/// Two different batches with the same offset and epoch, which Raft rules out.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Conflict {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
}

/// The replicas, in the order in which their paths were given.
#[derive(Debug, Default)]
pub(crate) struct Replicas {
    pub(crate) all: Vec<Replica>,
    /// The divergence of each pair of replicas, keyed by their numbers in ascending order.
    divergences: BTreeMap<[usize; 2], Divergence>,
}

/// Iterates over the batch headers of one replica's log.
struct Cursor<'a> {
    number: usize,
    folder: Folder<'a>,
    /// The segments that are not opened yet.
    segments: BTreeMap<i64, String>,
    /// The offset at which Kafka would end the log.
    end: i64,
    file: Option<HeaderCursor>,
    next: Option<BatchHeader>,
    last: Option<BatchHeader>,
}

impl Replicas {
    /// Reads each directory as `doctor` does, but replays only the records about nodes. `reported`
    /// has the summary of each path that is a report, by its index in `paths`.
    pub(crate) fn observe(
        files: NodeFiles<'_>,
        paths: &[String],
        mut reported: BTreeMap<usize, Summary>,
        output: &mut dyn Output,
    ) -> Self {
        let mut replicas = Self::default();
        let mut cursors = Vec::new();
        for (number, path) in paths.iter().enumerate() {
            if let Some(summary) = reported.remove(&number) {
                replicas.all.push(Replica::reported(number, path, summary));
                continue;
            }
            let (replica, open) = Replica::observe(number, files, path, ReplayScope::Nodes, output);
            cursors.extend(Cursor::new(&replica, &open));
            replicas.all.push(replica);
        }
        if cursors.len() > 1 {
            replicas.compare(cursors);
        }
        replicas
    }

    /// Reads a replica's log again and replays all its records, unless they are already replayed.
    pub(crate) fn replay(&mut self, number: usize, files: NodeFiles<'_>, output: &mut dyn Output) {
        let Some(replica) = self.all.get_mut(number) else {
            return;
        };
        let log = replica.node.log.as_ref();
        if log.is_some_and(|log| log.records.scope != ReplayScope::All) {
            replica.replace_log(
                NodeOnDisk::read_metadata_log_only(files, &replica.path, None, output).log,
            );
        }
    }

    /// Visits the batches of all logs in offset order, and compares each with the overlapping batch
    /// of every other log.
    fn compare(&mut self, mut cursors: Vec<Cursor<'_>>) {
        loop {
            let unfinished = cursors.iter_mut().filter(|cursor| cursor.next.is_some());
            let lowest =
                unfinished.min_by_key(|cursor| cursor.next.as_ref().map(|next| next.base_offset));
            let Some((number, batch)) =
                lowest.and_then(|cursor| Some((cursor.number, cursor.advance()?)))
            else {
                return;
            };
            let offset = batch.base_offset;
            let epoch = batch.partition_leader_epoch;
            for other in &cursors {
                let last = other.last.as_ref();
                // Comparing headers is enough, because they include the records' checksum.
                if let Some(last) =
                    last.filter(|last| last.last_offset() >= offset && **last != batch)
                {
                    let conflict = (last.partition_leader_epoch == epoch)
                        .then_some(Conflict { offset, epoch });
                    let divergence = self.divergences.entry(pair_key(number, other.number));
                    let divergence = divergence.or_insert(Divergence { offset, conflict });
                    divergence.conflict = divergence.conflict.or(conflict);
                }
            }
        }
    }

    pub(crate) fn divergence(&self, replica: &Replica, other: &Replica) -> Option<Divergence> {
        if replica.is_reported || other.is_reported {
            return divergence_by_epochs(&replica.summary, &other.summary);
        }
        self.divergences
            .get(&pair_key(replica.number, other.number))
            .copied()
    }
}

/// Compares two logs by their summaries. As in Raft, they diverge where an offset has different
/// epochs. They also diverge if an epoch's first batch differs, which means that it had two
/// leaders.
fn divergence_by_epochs(summary: &Summary, other: &Summary) -> Option<Divergence> {
    let mut divergence: Option<Divergence> = None;
    for ours in &summary.epochs {
        for theirs in &other.epochs {
            let offset = ours.from.max(theirs.from);
            let epoch = ours.epoch;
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

fn pair_key(number: usize, other: usize) -> [usize; 2] {
    [number.min(other), number.max(other)]
}

/// Reads the state of one log directory, which may be missing or unreadable.
pub(crate) fn observe_directory(files: NodeFiles<'_>, path: &str, depth: Depth) -> DirectoryFacts {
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
        files: NodeFiles<'a>,
        path: &str,
        scope: ReplayScope,
        output: &mut dyn Output,
    ) -> (Self, OpenNode<'a>) {
        let mut directories = Vec::from([observe_directory(files, path, Depth::Seed)]);
        let open = OpenNode::open(files, &mut directories);
        let node = open.read(open.infer_facts(directories), scope, output);
        let replica = Self {
            number,
            path: path.into(),
            summary: Summary::from_node(&node),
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
    pub(crate) fn replace_log(&mut self, log: Option<LoadedLog>) {
        self.node.log = log;
        self.summary = Summary::from_node(&self.node);
    }

    pub(crate) fn key(&self) -> ReplicaKey {
        ReplicaKey {
            node_id: self.node_id(),
            directory_id: self.directory_id(),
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

    /// Returns false if an I/O error or a missing permission hid part of the log.
    pub(crate) fn is_fully_read(&self) -> bool {
        self.summary.coverage != Coverage::Partial
    }

    /// Returns the highest epoch in the node's log or `quorum-state`.
    pub(crate) fn known_epoch(&self) -> i32 {
        let election = self.summary.election.as_ref();
        let elected = election.map_or(0, |election| election.leader_epoch);
        elected.max(self.end().epoch)
    }
}

impl<'a> Cursor<'a> {
    fn new(replica: &Replica, open: &OpenNode<'a>) -> Option<Self> {
        replica.cluster_id()?;
        let mut cursor = Self {
            number: replica.number,
            folder: open.open_metadata_partition()?.ok()?,
            segments: replica.node.log.as_ref()?.files.segments.clone(),
            end: replica.end().offset,
            file: None,
            next: None,
            last: None,
        };
        cursor.next = cursor.read_header();
        Some(cursor)
    }

    /// Returns the next batch, and reads the one after it.
    fn advance(&mut self) -> Option<BatchHeader> {
        self.last = self.next.take();
        self.next = self.read_header();
        self.last.clone()
    }

    /// Reads the next batch header. Errors are ignored, because loading the log has reported them.
    fn read_header(&mut self) -> Option<BatchHeader> {
        loop {
            if let Some(header) = self.file.as_mut().and_then(|file| file.next_header().ok()?) {
                return (header.last_offset() < self.end).then_some(header);
            }
            let (_, name) = self.segments.pop_first()?;
            self.file = Some(HeaderCursor::new(self.folder.open_file(&name).ok()?));
        }
    }
}
