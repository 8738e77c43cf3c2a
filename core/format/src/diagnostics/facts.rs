//! Collects the input of the diagnostic rules from the file names and the bootstrap files in a
//! node's log directories. No log is replayed.

use alloc::string::String;
use alloc::vec::Vec;

use super::bootstrap_files::{BootstrapFiles, Depth, UnreadReason};
use crate::filesystem::{Directory, Entry, EntryKind, Holder};
use crate::ids::Uuid;
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, Layout, METADATA_PARTITION,
};
use crate::log_directories::{
    BrokerData, ForeignDirectory, MAX_SURVEYED_ENTRIES, PathSource, State, Survey, read_state,
};
use crate::meta_properties::{FILE_NAME, MetaProperties};

/// The log directories of one node.
#[derive(Debug, Default)]
pub struct NodeFacts {
    /// The broker whose rules apply.
    pub broker: Layout,
    /// The directories, the metadata log directory first.
    pub directories: Vec<DirectoryFacts>,
    /// The input that lists the directories: flags, or a configuration.
    pub path_source: PathSource,
}

/// One log directory.
#[derive(Debug)]
pub struct DirectoryFacts {
    pub path: String,
    pub state: State,
    /// The broker that has locked a foreign directory.
    in_use: Option<Holder>,
    /// The layout, if there is a file that only one layout has.
    pub layout: Option<Layout>,
    /// A broker's files other than the metadata log, if the directory is formatted or about to be.
    pub broker_data: Option<BrokerData>,
    /// True if the directory is known to hold nothing but the files of a formatter.
    is_unused: bool,
    pub bootstrap: BootstrapFiles,
}

impl NodeFacts {
    /// Inspects the directories of a survey. `depth` applies to the metadata log directory only,
    /// since no node reads the bootstrap files of the others.
    pub fn observe(survey: &Survey, depth: Depth) -> Self {
        let directories = survey
            .directories
            .iter()
            .enumerate()
            .map(|(index, directory)| {
                let depth = if index == 0 { depth } else { Depth::Names };
                let handle = directory
                    .opened
                    .as_ref()
                    .map(|(_, opened)| opened.directory.as_ref());
                let mut facts =
                    DirectoryFacts::new(&directory.path, directory.state.clone(), handle, depth);
                facts.in_use.clone_from(&directory.in_use);
                if directory.kept.is_some() {
                    facts.is_unused = false;
                    facts.broker_data = handle.and_then(|it| BrokerData::list(it).ok()?);
                }
                if directory.has_obsolete_log() {
                    facts.bootstrap.log = Err(UnreadReason::Missing);
                }
                facts
            });
        Self {
            broker: survey.layout,
            directories: directories.collect(),
            path_source: survey.path_source,
        }
    }

    /// Creates the facts of a node, and infers its broker from the files.
    pub fn from_directories(directories: Vec<DirectoryFacts>) -> Self {
        Self::for_broker(directories, None)
    }

    /// Infers the broker: krabka if any directory has krabka's files, and otherwise Kafka.
    pub fn infer_broker(directories: &[DirectoryFacts]) -> Layout {
        let mut layouts = directories.iter().filter_map(|directory| directory.layout);
        let found = layouts.find(|layout| *layout == Layout::Krabka);
        found.unwrap_or(Layout::Kafka)
    }

    /// Creates the facts of a node that runs the `named` broker. Without one, the broker is
    /// inferred.
    pub fn for_broker(mut directories: Vec<DirectoryFacts>, named: Option<Layout>) -> Self {
        let broker = named.unwrap_or_else(|| Self::infer_broker(&directories));
        if broker == Layout::Krabka {
            for directory in &mut directories {
                directory.state.validate_for_krabka(&directory.path);
            }
        }
        Self {
            broker,
            directories,
            path_source: PathSource::Flags,
        }
    }

    /// Lists the formatted directories.
    pub fn formatted(&self) -> impl Iterator<Item = (&str, &MetaProperties)> {
        self.directories
            .iter()
            .filter_map(|directory| Some((directory.path.as_str(), directory.properties()?)))
    }

    /// Returns whether every directory is known to hold nothing but the files of a formatter. Only
    /// then is it safe to advise emptying one.
    pub(crate) fn is_unused(&self) -> bool {
        self.directories.iter().all(|directory| directory.is_unused)
    }

    /// Returns whether the node has started, but has neither a metadata record nor a partition.
    pub(crate) fn has_started_without_data(&self) -> bool {
        let metadata = self.directories.first();
        let lacks_partitions = |directory: &DirectoryFacts| {
            let data = directory.broker_data.as_ref();
            directory.properties().is_some()
                && data.is_none_or(|data| data.partitions == 0 && !data.more)
        };
        metadata.is_some_and(|metadata| metadata.bootstrap.has_empty_log)
            && self.directories.iter().all(lacks_partitions)
    }
}

impl DirectoryFacts {
    /// Describes a directory that does not exist.
    pub fn absent(path: &str) -> Self {
        Self::new(path, State::Absent, None, Depth::Names)
    }

    /// Inspects a directory that is not part of a survey.
    pub fn observe(path: &str, handle: &dyn Directory, depth: Depth) -> Self {
        let state = read_state(path, handle, Layout::Kafka).unwrap_or_else(State::Unreadable);
        Self::new(path, state, Some(handle), depth)
    }

    /// Creates the facts of a directory. Its files are read only if it is formatted and has a
    /// handle.
    pub fn new(path: &str, state: State, handle: Option<&dyn Directory>, depth: Depth) -> Self {
        let mut facts = Self {
            path: path.into(),
            is_unused: matches!(state, State::Absent | State::Empty | State::Interrupted(_)),
            state,
            in_use: None,
            layout: None,
            broker_data: None,
            bootstrap: BootstrapFiles::NOT_READ,
        };
        let (Some(handle), Some(_)) = (handle, facts.properties()) else {
            return facts;
        };
        let has = |name| matches!(handle.lookup(name), Ok(Some(EntryKind::File)));
        let krabka_layout = has(BOOTSTRAP_RECORDS).then_some(Layout::Krabka);
        facts.layout = krabka_layout.or_else(|| has(BOOTSTRAP_CHECKPOINT).then_some(Layout::Kafka));
        facts.bootstrap = BootstrapFiles::read(handle, depth);
        if let Ok(mut entries) = handle.list(MAX_SURVEYED_ENTRIES) {
            let more = entries.len() >= MAX_SURVEYED_ENTRIES;
            facts.bootstrap.has_unread_manifest = depth < Depth::Copies
                && entries.iter().any(|entry| entry.name == BOOTSTRAP_MANIFEST);
            entries.retain(|Entry { name, .. }| {
                let names = [FILE_NAME, METADATA_PARTITION].iter();
                !names
                    .chain(Layout::Kafka.unfinished_files())
                    .any(|known| known == name)
            });
            facts.broker_data = BrokerData::from_entries(&entries, more);
            facts.is_unused = entries.is_empty() && facts.bootstrap.first_voters().is_some();
        }
        facts
    }

    /// Returns the `meta.properties` of a formatted directory.
    pub const fn properties(&self) -> Option<&MetaProperties> {
        match &self.state {
            State::Formatted(properties) => Some(properties),
            _ => None,
        }
    }

    /// Returns the refusal of a foreign directory.
    pub fn foreign(&self) -> Option<ForeignDirectory> {
        let State::Foreign { entries, more } = &self.state else {
            return None;
        };
        let in_use = self.in_use.clone();
        Some(ForeignDirectory::new(&self.path, entries, *more, in_use))
    }

    pub fn directory_id(&self) -> Option<Uuid> {
        Some(self.properties()?.directory_id()?.0)
    }

    /// Returns whether a formatted directory has an entry `__cluster_metadata-0`.
    pub fn holds_metadata_log(&self) -> bool {
        !matches!(
            self.bootstrap.log,
            Err(UnreadReason::Missing | UnreadReason::NotRead)
        )
    }

    /// Returns whether a formatted directory has a `__cluster_metadata-0` that is not empty.
    pub(crate) fn has_log_files(&self) -> bool {
        self.holds_metadata_log() && !self.bootstrap.has_no_log_file()
    }

    /// Returns whether the files show a static quorum. Only krabka's layout reveals this.
    pub fn is_static(&self) -> bool {
        let has_no_log = !self.holds_metadata_log() || self.bootstrap.may_have_private_log();
        self.layout == Some(Layout::Krabka) && has_no_log
    }

    /// Returns whether a formatted directory has neither bootstrap records nor a metadata log.
    pub(crate) fn looks_like_data_directory(&self) -> bool {
        self.properties().is_some() && self.layout.is_none() && !self.holds_metadata_log()
    }
}
