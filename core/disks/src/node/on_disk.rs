//! Reads the disks of a node into values. Its partitions are read on demand, since they can be many.

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{DirectoryFacts, NodeFacts};
use krabka_format_formatter::filesystem::{EntryKind, join};
use krabka_format_formatter::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_RECORDS, INCARNATION_ID, Layout, METADATA_PARTITION,
    PARTITION_METADATA,
};
use krabka_format_formatter::partition_name::{PartitionName, PartitionState};

use super::folder::{Files, Folder, Obstacles};
use super::transactions::Open;
use super::{Beginning, Disk, LoadedLog, PartitionFiles, Replayed, Scope, Segment, SegmentReader};
use crate::metadata_log::Output;

/// All that was read of a node, apart from its partitions.
#[derive(Debug, Default)]
pub(crate) struct NodeOnDisk {
    pub(crate) facts: NodeFacts,
    /// The directories that could be listed, in the order of the facts.
    pub(crate) disks: Vec<Option<Disk>>,
    pub(crate) log: Option<LoadedLog>,
    pub(crate) bootstrap_checkpoint: Option<Replayed>,
}

/// The directory of a partition.
#[derive(Debug, Default)]
pub(crate) struct PartitionFacts {
    pub(crate) files: PartitionFiles,
    pub(crate) segments: Vec<Segment>,
    /// The transactions without a marker, as far as the batches were read.
    pub(crate) open_transactions: Open,
    pub(crate) obstacles: Obstacles,
}

/// The log directories of a node, open for further reads.
pub(crate) struct OpenNode<'a> {
    folders: Vec<Option<Folder<'a>>>,
}

impl NodeOnDisk {
    /// Reads only the metadata log of a directory, whether or not it is formatted. The records of a
    /// `beginning` are not replayed again. If the log has others, its scope is [`Scope::Control`].
    pub(crate) fn of_log_alone(
        files: Files<'_>,
        path: &str,
        beginning: Option<Beginning>,
        output: &mut dyn Output,
    ) -> Self {
        let mut directories = Vec::from([DirectoryFacts::absent(path)]);
        let scope = beginning.as_ref().map_or(Scope::All, |_| Scope::Control);
        let log = OpenNode::open(files, &mut directories).log(scope, beginning, output);
        Self {
            facts: NodeFacts::for_broker(directories, Some(Layout::Kafka)),
            disks: [None].into(),
            log,
            bootstrap_checkpoint: None,
        }
    }

    pub(crate) fn is_running(&self) -> bool {
        self.disks
            .iter()
            .flatten()
            .any(|disk| disk.holder.is_some())
    }
}

impl PartitionFacts {
    /// Returns the end offset, or 0 if no segment has bytes.
    pub(crate) fn end(&self) -> i64 {
        let has_bytes = self.segments.iter().any(|segment| segment.size > 0);
        let last = self.segments.last().filter(|_| has_bytes);
        last.map_or(0, |last| last.end().max(1))
    }
}

impl<'a> OpenNode<'a> {
    pub(crate) fn open(files: Files<'a>, directories: &mut [DirectoryFacts]) -> Self {
        let each = directories.iter_mut();
        Self {
            folders: each
                .map(|facts| Folder::of_log_directory(files, facts))
                .collect(),
        }
    }

    fn folder(&self, disk: usize) -> Option<&Folder<'a>> {
        self.folders.get(disk)?.as_ref()
    }

    pub(super) fn folder_at(&self, path: &str) -> Option<&Folder<'a>> {
        self.folders.iter().flatten().find(|it| it.path == path)
    }

    pub(crate) fn read(
        &self,
        facts: NodeFacts,
        scope: Scope,
        output: &mut dyn Output,
    ) -> NodeOnDisk {
        let of_kafka = self.folder(0).filter(|_| facts.broker == Layout::Kafka);
        let bootstrap_checkpoint = of_kafka
            .and_then(|folder| Replayed::of_bootstrap_file(folder, BOOTSTRAP_CHECKPOINT, output));
        let folders = self.folders.iter();
        NodeOnDisk {
            facts,
            disks: folders
                .map(|folder| folder.as_ref().map(Disk::observe))
                .collect(),
            log: self.log(scope, None, output),
            bootstrap_checkpoint,
        }
    }

    /// Returns Kafka if it has run on krabka's layout, and krabka has not. Kafka gives the metadata
    /// log a topic id at its first start, and krabka never does.
    pub(crate) fn broker_despite_layout(&self) -> Option<Layout> {
        self.folder(0)?.kind(BOOTSTRAP_RECORDS)?;
        let mut folders = self.folders.iter().flatten();
        if folders.any(|folder| folder.kind(INCARNATION_ID).is_some()) {
            return None;
        }
        self.enter_log()?.ok()?.kind(PARTITION_METADATA)?;
        Some(Layout::Kafka)
    }

    /// Opens the directory of the metadata log, if there is one.
    pub(super) fn enter_log(&self) -> Option<Result<Folder<'a>, Obstacles>> {
        let folder = self.folder(0)?;
        let is_there = folder.kind(METADATA_PARTITION) == Some(EntryKind::Directory);
        is_there.then(|| folder.enter(METADATA_PARTITION))
    }

    pub(super) fn log(
        &self,
        scope: Scope,
        beginning: Option<Beginning>,
        output: &mut dyn Output,
    ) -> Option<LoadedLog> {
        Some(match self.enter_log()? {
            Ok(folder) => LoadedLog::observe(&folder, scope, beginning, output),
            Err(obstacles) => {
                LoadedLog::unread(join(&self.folder(0)?.path, METADATA_PARTITION), obstacles)
            }
        })
    }

    /// Reads a partition. `gaps_from` returns the offset from which on the neighbours of a gap are
    /// searched for signs of compaction, if they are.
    pub(crate) fn partition(
        &self,
        disk: usize,
        name: &str,
        reader: &mut SegmentReader<'_>,
        gaps_from: &dyn Fn(&PartitionFiles) -> Option<i64>,
    ) -> PartitionFacts {
        let mut facts = PartitionFacts::default();
        match self.folder(disk).map(|folder| folder.enter(name)) {
            None => {}
            Some(Err(obstacles)) => facts.obstacles = obstacles,
            Some(Ok(folder)) => {
                facts.files = PartitionFiles::observe(&folder);
                // Kafka loads no segment of a partition that it deletes (`LogLoader.load`).
                if PartitionName::parse(name)
                    .is_none_or(|name| name.state != PartitionState::Deleted)
                {
                    facts.segments = reader.read(&folder, &facts.files);
                    facts.open_transactions = core::mem::take(&mut reader.open);
                }
                if let Some(from) = gaps_from(&facts.files) {
                    reader.look_for_holes(&folder, &mut facts.segments, from);
                }
                facts.obstacles = folder.obstacles.take();
            }
        }
        facts
    }
}
