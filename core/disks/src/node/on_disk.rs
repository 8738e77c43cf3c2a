//! Opens the log directories of a node, and reads them. Partitions are read one at a time and on
//! demand, because there can be many.

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DirectoryFacts, DoctorEffect, NodeFacts, other_product,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_RECORDS, INCARNATION_ID, Layout, METADATA_PARTITION,
    PARTITION_METADATA,
};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::folder::{AccessProblems, Folder, NodeFiles};
use super::krabka_files::{KrabkaFiles, has_krabka_run};
use super::transactions::OpenTransactions;
use super::{
    Disk, LoadedLog, PartitionFiles, ReplayScope, ReplayedFile, ReplayedPrefix, Segment,
    SegmentReader,
};
use crate::metadata_log::Output;

/// Everything that was read from a node, except its partitions.
#[derive(Debug, Default)]
pub(crate) struct NodeOnDisk {
    pub(crate) facts: NodeFacts,
    /// One entry for each of `facts.directories`; `None` if the directory could not be listed.
    pub(crate) disks: Vec<Option<Disk>>,
    /// The metadata log, if its directory exists.
    pub(crate) log: Option<LoadedLog>,
    pub(crate) bootstrap_checkpoint: Option<ReplayedFile>,
}

/// Everything that was read from the directory of one partition.
#[derive(Debug, Default)]
pub(crate) struct PartitionFacts {
    pub(crate) files: PartitionFiles,
    pub(crate) segments: Vec<Segment>,
    /// The transactions without a commit or abort marker in the batches that were read.
    pub(crate) open_transactions: OpenTransactions,
    pub(crate) access_problems: AccessProblems,
}

/// The log directories of a node, open for further reads.
pub(crate) struct OpenNode<'a> {
    /// The metadata log directory comes first. `None` if a directory could not be listed.
    folders: Vec<Option<Folder<'a>>>,
}

impl NodeOnDisk {
    /// Reads only the metadata log of a directory, whether or not the directory is formatted.
    ///
    /// The records in `prefix` are not replayed again. If the log turns out not to start with
    /// `prefix`, only its control records are replayed.
    pub(crate) fn read_metadata_log_only(
        files: NodeFiles<'_>,
        path: &str,
        prefix: Option<ReplayedPrefix>,
        output: &mut dyn Output,
    ) -> Self {
        let mut directories = Vec::from([DirectoryFacts::absent(path)]);
        // The scope applies only to the records of a matching prefix. All later ones are replayed.
        let scope = prefix
            .as_ref()
            .map_or(ReplayScope::All, |_| ReplayScope::Control);
        let log = OpenNode::open(files, &mut directories).load_metadata_log(scope, prefix, output);
        Self {
            facts: NodeFacts::for_broker(directories, Some(Layout::Kafka)),
            disks: [None].into(),
            log,
            bootstrap_checkpoint: None,
        }
    }

    /// Returns the finding that replaces all others if another product has written the metadata.
    pub(crate) fn other_product(&self) -> Option<Diagnostic> {
        let path = &self.facts.directories.first()?.path;
        let in_bootstrap_file = self
            .bootstrap_checkpoint
            .iter()
            .flat_map(|file| &file.levels);
        let in_log = self
            .log
            .iter()
            .flat_map(|log| log.records.required_versions.levels.keys());
        in_bootstrap_file
            .chain(in_log)
            .any(|level| other_product::is_its_feature(&level.feature))
            .then(|| other_product::finding(DoctorEffect::Unknown, path))
    }

    pub(crate) fn is_running(&self) -> bool {
        self.disks
            .iter()
            .flatten()
            .any(|disk| disk.lock_holder.is_some())
    }
}

impl PartitionFacts {
    /// Returns the end offset, or 0 if no segment has bytes.
    pub(crate) fn end(&self) -> i64 {
        let has_bytes = self.segments.iter().any(|segment| segment.size > 0);
        let last = self.segments.last().filter(|_| has_bytes);
        // A log with only unreadable bytes must not count as empty.
        last.map_or(0, |last| last.end().max(1))
    }
}

impl<'a> OpenNode<'a> {
    pub(crate) fn open(files: NodeFiles<'a>, directories: &mut [DirectoryFacts]) -> Self {
        let folders = directories
            .iter_mut()
            .map(|facts| Folder::open_log_directory(files, facts))
            .collect();
        Self { folders }
    }

    /// Lets the platform load the partitions of all disks at once, before they are read in turn.
    pub(crate) fn read_ahead(&self) {
        for folder in self.folders.iter().flatten() {
            folder.handle.read_ahead();
        }
    }

    fn folder(&self, disk: usize) -> Option<&Folder<'a>> {
        self.folders.get(disk)?.as_ref()
    }

    pub(super) fn folder_at(&self, path: &str) -> Option<&Folder<'a>> {
        self.folders
            .iter()
            .flatten()
            .find(|folder| folder.path == path)
    }

    /// Reads the top level of each log directory, `bootstrap.checkpoint` and the metadata log.
    pub(crate) fn read(
        &self,
        facts: NodeFacts,
        scope: ReplayScope,
        output: &mut dyn Output,
    ) -> NodeOnDisk {
        let kafka_folder = self.folder(0).filter(|_| facts.broker == Layout::Kafka);
        let bootstrap_checkpoint = kafka_folder.and_then(|folder| {
            ReplayedFile::from_bootstrap_file(folder, BOOTSTRAP_CHECKPOINT, output)
        });
        let folders = self.folders.iter();
        NodeOnDisk {
            facts,
            disks: folders
                .map(|folder| folder.as_ref().map(Disk::observe))
                .collect(),
            log: self.load_metadata_log(scope, None, output),
            bootstrap_checkpoint,
        }
    }

    /// Returns whether krabka was the last broker to run on the directories.
    pub(crate) fn has_krabka_run(&self) -> bool {
        let directories: Vec<&Folder<'_>> = self.folders.iter().flatten().collect();
        let log = self.open_metadata_partition().and_then(Result::ok);
        has_krabka_run(&directories, log.as_ref())
    }

    /// Returns the broker that has run on the directories, or else that of their format. Every command
    /// that judges used disks decides it here.
    pub(crate) fn infer_broker(&self, directories: &[DirectoryFacts]) -> Layout {
        if self.has_krabka_run() {
            return Layout::Krabka;
        }
        (self.detect_kafka_on_krabka_layout())
            .unwrap_or_else(|| NodeFacts::infer_broker(directories))
    }

    /// Describes the node for the [inferred broker](Self::infer_broker).
    pub(crate) fn infer_facts(&self, directories: Vec<DirectoryFacts>) -> NodeFacts {
        let broker = self.infer_broker(&directories);
        NodeFacts::for_broker(directories, Some(broker))
    }

    /// Returns `Layout::Kafka` if the directories were formatted for krabka, but only Kafka has run
    /// on them. Kafka writes a topic id for the metadata log at its first start, and krabka never
    /// does.
    fn detect_kafka_on_krabka_layout(&self) -> Option<Layout> {
        self.folder(0)?.kind(BOOTSTRAP_RECORDS)?;
        let mut folders = self.folders.iter().flatten();
        if folders.any(|folder| folder.kind(INCARNATION_ID).is_some()) {
            return None;
        }
        self.open_metadata_partition()?
            .ok()?
            .kind(PARTITION_METADATA)?;
        Some(Layout::Kafka)
    }

    /// Opens the directory of the metadata log, if there is one.
    pub(super) fn open_metadata_partition(&self) -> Option<Result<Folder<'a>, AccessProblems>> {
        let folder = self.folder(0)?;
        let is_there = folder.kind(METADATA_PARTITION) == Some(EntryKind::Directory);
        is_there.then(|| folder.enter(METADATA_PARTITION))
    }

    pub(super) fn load_metadata_log(
        &self,
        scope: ReplayScope,
        prefix: Option<ReplayedPrefix>,
        output: &mut dyn Output,
    ) -> Option<LoadedLog> {
        Some(match self.open_metadata_partition()? {
            Ok(folder) => LoadedLog::observe(&folder, scope, prefix, output),
            Err(obstacles) => {
                LoadedLog::unreadable(join(&self.folder(0)?.path, METADATA_PARTITION), obstacles)
            }
        })
    }

    /// Lists a partition directory, and reads its topic id, but no segment.
    pub(crate) fn partition_files(&self, disk: usize, name: &str) -> Option<PartitionFiles> {
        let folder = self.folder(disk)?.enter(name).ok()?;
        Some(PartitionFiles::observe(&folder))
    }

    /// Reads a partition or the metadata log as krabka opens it: with all batches of its last segment.
    pub(crate) fn krabka_log(
        &self,
        disk: usize,
        name: &str,
        reader: &mut SegmentReader<'_>,
    ) -> PartitionFacts {
        reader.recovery_point = Some(i64::MAX);
        let mut facts = self.partition(disk, name, reader, &|_| None);
        if let Some(Ok(folder)) = self.folder(disk).map(|folder| folder.enter(name)) {
            facts.files.krabka = KrabkaFiles::observe(&folder);
        }
        facts
    }

    /// Reads the partition directory `name` of the log directory with the index `disk`.
    ///
    /// If `gaps_from` returns an offset, the segments around each gap from that offset on are also
    /// searched for signs of compaction.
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
            Some(Err(obstacles)) => facts.access_problems = obstacles,
            Some(Ok(folder)) => {
                facts.files = PartitionFiles::observe(&folder);
                // Kafka loads no segment of a partition that it deletes (`LogLoader.load`).
                if PartitionName::parse(name)
                    .is_none_or(|name| name.state != PartitionState::Deleted)
                {
                    facts.segments = reader.read(&folder, &facts.files);
                    facts.open_transactions = core::mem::take(&mut reader.open_transactions);
                }
                if let Some(from) = gaps_from(&facts.files) {
                    reader.detect_compaction(&folder, &mut facts.segments, from);
                }
                facts.access_problems = folder.access_problems.take();
            }
        }
        facts
    }
}
