//! The metadata log directories of several nodes, and where their logs differ. The logs are compared
//! side by side and by rising offset, so memory does not depend on their length.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::folder::Folder;
use super::loaded_log::SegmentFile;
use super::{
    Depth, DirectoryFacts, Files, History, LoadedLog, LogEnd, NodeFacts, NodeOnDisk, OpenNode,
    QuorumState, Scope, Survivor,
};
use crate::ids::Uuid;
use crate::image::ClusterImage;
use crate::layout::Layout;
use crate::log::Output;
use crate::log_directories::{State, Unreadable};
use crate::meta_properties::MetaProperties;
use crate::records::kafka::batch::BatchHeader;
use crate::records::kafka::log::Steps;

/// The metadata log directory of one node.
#[derive(Debug)]
pub(crate) struct Replica {
    /// Its place among the given directories.
    pub(crate) number: usize,
    pub(crate) path: String,
    pub(crate) node: NodeOnDisk,
    /// What stands in for the history of a node without a log.
    no_history: History,
}

/// How two logs differ where both have records.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Parting {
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
    partings: BTreeMap<[usize; 2], Parting>,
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
    /// Reads each directory as `doctor` does, but replays only the records about nodes.
    pub(crate) fn observe(files: Files<'_>, paths: &[String], output: &mut dyn Output) -> Self {
        let (mut replicas, mut cursors) = (Self::default(), Vec::new());
        for (number, path) in paths.iter().enumerate() {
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

    /// Reads the log of a node again, and replays all its records.
    pub(crate) fn replay(&mut self, number: usize, files: Files<'_>, output: &mut dyn Output) {
        if let Some(Replica { path, node, .. }) = self.all.get_mut(number) {
            node.log = NodeOnDisk::of_log_alone(files, path, output).log;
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
                    let parting = self.partings.entry(pair(number, other.number));
                    let parting = parting.or_insert(Parting { offset, conflict });
                    parting.conflict = parting.conflict.or(conflict);
                }
            }
        }
    }

    pub(crate) fn parting(&self, replica: &Replica, other: &Replica) -> Option<Parting> {
        self.partings
            .get(&pair(replica.number, other.number))
            .copied()
    }
}

fn pair(number: usize, other: usize) -> [usize; 2] {
    [number.min(other), number.max(other)]
}

fn directory(files: Files<'_>, path: &str) -> DirectoryFacts {
    match files.filesystem.open(path) {
        Ok(opened) if opened.missing.is_empty() => {
            DirectoryFacts::observe(path, opened.directory.as_ref(), Depth::Seed)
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
        let mut directories = Vec::from([directory(files, path)]);
        let open = OpenNode::open(files, &mut directories);
        let replica = Self {
            number,
            path: path.into(),
            node: open.read(NodeFacts::of(directories), scope, output),
            no_history: History::default(),
        };
        (replica, open)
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

    fn properties(&self) -> Option<&MetaProperties> {
        self.facts()?.properties()
    }

    pub(crate) fn is_krabka(&self) -> bool {
        self.node.facts.broker == Layout::Krabka
    }

    pub(crate) fn cluster_id(&self) -> Option<&str> {
        self.properties().map(MetaProperties::cluster_id_text)
    }

    pub(crate) fn node_id(&self) -> i32 {
        self.properties().map_or(-1, MetaProperties::node_id)
    }

    pub(crate) fn directory_id(&self) -> Uuid {
        self.facts()
            .and_then(DirectoryFacts::directory_id)
            .unwrap_or(Uuid::ZERO)
    }

    pub(crate) fn history(&self) -> &History {
        self.node
            .log
            .as_ref()
            .map_or(&self.no_history, LoadedLog::history)
    }

    pub(crate) fn end(&self) -> LogEnd {
        self.history().end
    }

    /// Returns whether no file of the log was hidden.
    pub(crate) fn is_read(&self) -> bool {
        self.node
            .log
            .as_ref()
            .is_none_or(|log| !log.obstacles.hide_something())
    }

    pub(crate) fn election(&self) -> Option<&QuorumState> {
        self.node.log.as_ref()?.election()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.node.is_running()
    }

    pub(crate) fn last_segment(&self) -> Option<&SegmentFile> {
        self.node.log.as_ref()?.last_segment.as_ref()
    }

    fn image(&self) -> Option<&ClusterImage> {
        self.node.log.as_ref()?.image()
    }

    /// Returns the ids of the registered brokers, if the log could be replayed.
    pub(crate) fn brokers(&self) -> Option<BTreeSet<i32>> {
        Some(self.image()?.metadata.brokers.keys().copied().collect())
    }

    /// Returns the ids of the registered controllers.
    pub(crate) fn controllers(&self) -> BTreeSet<i32> {
        let images = self.image().into_iter();
        images
            .flat_map(|image| image.metadata.controllers.keys().copied())
            .collect()
    }

    /// Returns whether the log has the voters (KIP-853). The snapshot of a broker can lack them, and
    /// its election then still shows the kind.
    pub(crate) fn is_dynamic(&self) -> bool {
        let level = self.image().and_then(|image| image.kraft_version);
        level.is_some_and(|level| level > 0) || self.election().is_some_and(QuorumState::is_dynamic)
    }

    /// Returns the latest epoch that the node has heard of.
    pub(crate) fn known_epoch(&self) -> i32 {
        let elected = self.election().map_or(0, |election| election.leader_epoch);
        elected.max(self.end().epoch)
    }
}

impl<'a> Cursor<'a> {
    fn of(replica: &Replica, open: &OpenNode<'a>) -> Option<Self> {
        replica.properties()?;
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
