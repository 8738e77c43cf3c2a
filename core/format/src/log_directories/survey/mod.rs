//! Opens the log directories and classifies each into a [`State`]. The result is a *survey*.
//! Nothing is changed on disk.
//!
//! *Leftovers* are the files of an interrupted run, which the next run may remove. Any other entry
//! in a directory without `meta.properties` is *foreign*. A directory is *marked* if it has an
//! entry named `meta.properties`.

use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::unfinished;
use crate::filesystem::{
    self, Directory, Entry, EntryKind, ErrorKind, Fault, Filesystem, FsError, Holder, Identity,
    Lock, Opened,
};
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_RECORDS, BROKER_LOCK, LEGACY_META_PROPERTIES, Layout,
    METADATA_PARTITION, TRIAL_FILE, ZERO_CHECKPOINT,
};
use crate::meta_properties::{self, MetaProperties, MetaPropertiesError, ReadError};
use crate::shown::Shown;

mod adopt;
mod broker_data;
mod directory_state;
mod enclosing;
mod error;
mod history;
mod misplaced;
mod nesting;
mod newer_versions;
pub mod restoring;
mod subdirectories;
mod unmarked;

pub(crate) use adopt::{Adoption, KeptContent};
pub use broker_data::BrokerData;
pub(crate) use broker_data::MAX_SURVEYED_ENTRIES;
pub use directory_state::DirectoryState;
pub use enclosing::EnclosingLogDirectory;
pub use error::{ForeignDirectory, SurveyError};
pub(crate) use history::LogEntry;
pub use history::{DirectoryHistory, FormerId};
pub use misplaced::{LogRemedy, MisplacedLog, PathSource};
pub use nesting::{AllowedParents, Nesting, refuse_nested_paths};
use subdirectories::Subdirectories;
pub use unmarked::observe_unmarked;

/// The log directories and their states.
#[derive(Debug)]
pub struct Survey {
    /// The log directories, each once, the metadata log directory first.
    pub directories: Vec<SurveyedDirectory>,
    /// The layout of the run. It decides which leftovers the run removes, and whether
    /// `meta.properties` is validated by krabka's rules or by Kafka's.
    pub(crate) layout: Layout,
    pub(crate) path_source: PathSource,
    /// The policy for formatting foreign directories. `None` if all of them are refused.
    adoption: Option<Adoption>,
    /// False if the platform cannot set the mode of a new entry.
    pub(crate) sets_modes: bool,
    /// Whether a metadata log in a data directory has this node as its only voter. Only a command that
    /// reads the log knows that.
    pub is_only_voter_in_log: Option<bool>,
}

/// A log directory and its state.
#[derive(Debug)]
pub struct SurveyedDirectory {
    /// The path, in the first spelling that was given.
    pub path: String,
    /// The second spelling that was given, if there is one.
    pub second_spelling: Option<String>,
    /// The state.
    pub state: State,
    /// The process that has locked the file `.lock` in the directory, as a running broker does.
    /// Only foreign directories are checked: other directories have no such file, or are left as
    /// they are.
    pub in_use: Option<Holder>,
    /// True if the directory is formatted, but still has the `meta.properties.tmp` of an
    /// interrupted run. This is checked only if the present run finishes the interrupted run.
    pub(crate) has_leftover: bool,
    /// The entry named `__cluster_metadata-0`, if the directory is formatted and has one.
    pub(crate) metadata_log: Option<LogEntry>,
    /// How a node has used the directory. It is read only if the run formats some directory.
    pub history: DirectoryHistory,
    /// The id that the directory had, if it is new only because it has lost its `meta.properties`.
    pub(crate) former_id: FormerId,
    /// The content to preserve, if this is a foreign directory that the run formats anyway.
    pub(crate) kept: Option<KeptContent>,
    /// The subdirectories among the foreign entries.
    pub(crate) subdirectories: Subdirectories,
    /// The owner that the run gives to what it creates here, if that is not the process's own.
    pub(crate) new_owner: Option<filesystem::Owner>,
    /// The permissions of `opened`. They are read only if the run formats some directory.
    pub(crate) volume: Option<filesystem::Volume>,
    /// True if an interrupted run has left a `__cluster_metadata-0` with the wrong owner or mode.
    pub(crate) has_unusable_leftover_log: bool,
    /// The opened directory, or its nearest existing ancestor. `None` if neither could be opened.
    pub opened: Option<(Identity, Opened)>,
}

/// The six states of a log directory. No other state will be added, so a `match` can name
/// them all.
#[derive(Debug, Clone)]
pub enum State {
    /// It does not exist.
    Absent,
    /// It exists, and is empty or has only the `meta.properties.json` of krabka 0.x.
    Empty,
    /// It has only files that an unfinished run left.
    Interrupted(Leftovers),
    /// It has a `meta.properties` that can be read.
    Formatted(MetaProperties),
    /// The `meta.properties` cannot be read, or the directory itself cannot be opened or
    /// listed.
    Unreadable(Unreadable),
    /// It has entries that no unfinished run left, or its `meta.properties` is a symbolic link.
    Foreign {
        /// The foreign entries, sorted by name.
        entries: Vec<Entry>,
        /// True if there may be more entries, which were not listed.
        more: bool,
    },
}

impl State {
    /// Returns whether `bootstrap.checkpoint` is the only foreign entry.
    fn has_only_kafka_checkpoint(&self) -> bool {
        matches!(self, Self::Foreign { entries, .. } if matches!(entries.as_slice(), [entry]
            if entry.name == BOOTSTRAP_CHECKPOINT && entry.kind == EntryKind::File))
    }

    /// Applies krabka's stricter rules to a `meta.properties` that was parsed by Kafka's rules. If
    /// it fails them, the state becomes unreadable.
    pub(crate) fn validate_for_krabka(&mut self, path: &str) {
        if let Self::Formatted(properties) = self
            && let Err(cause) = properties.check_for_krabka()
        {
            let path = filesystem::join(path, meta_properties::FILE_NAME);
            *self = Self::Unreadable(Unreadable::MetaProperties { path, cause });
        }
    }
}

/// The files that an unfinished run left in a directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Leftovers {
    /// The names of the files.
    pub files: Vec<String>,
    /// `None` if the directory of the metadata log does not exist. Otherwise, true if the
    /// zero checkpoint is in it.
    pub metadata_partition: Option<bool>,
    /// The other leftovers in that directory, from Kafka's formatter.
    pub(crate) in_metadata_partition: Vec<String>,
}

impl Leftovers {
    /// Returns whether `meta.properties.tmp` is among the files.
    pub(crate) fn has_temporary_file(&self) -> bool {
        self.files
            .iter()
            .any(|name| name == meta_properties::TEMPORARY_FILE_NAME)
    }
}

/// The reason why a directory cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// An operation on the file system failed.
    #[error(transparent)]
    File(FsError),
    /// The content of its `meta.properties` is invalid.
    #[error("cannot read {}: {cause}", Shown(path))]
    MetaProperties {
        /// The path of the file.
        path: String,
        /// The fault.
        cause: MetaPropertiesError,
    },
}

impl Survey {
    fn new(paths: impl Iterator<Item = OpenedPath>, layout: Layout) -> Self {
        let mut survey = Self {
            directories: paths.map(|path| classify(path, layout)).collect(),
            layout,
            path_source: PathSource::Flags,
            adoption: None,
            sets_modes: true,
            is_only_voter_in_log: None,
        };
        survey.list_subdirectories();
        survey
    }

    /// Returns the path of the metadata log directory and the reason, if it cannot be read.
    pub(crate) fn unreadable_metadata(&self) -> Option<(String, &Unreadable)> {
        let metadata = self.directories.first()?;
        match &metadata.state {
            State::Unreadable(cause) => Some((metadata.path.clone(), cause)),
            _ => None,
        }
    }

    /// Lists the formatted directories.
    pub fn formatted(&self) -> impl Iterator<Item = (&SurveyedDirectory, &MetaProperties)> {
        self.directories
            .iter()
            .filter_map(|directory| match &directory.state {
                State::Formatted(properties) => Some((directory, properties)),
                _ => None,
            })
    }

    /// Lists the directory ids in use, which must not be generated again.
    pub(crate) fn directory_ids(&self) -> impl Iterator<Item = crate::ids::DirectoryId> {
        self.formatted()
            .filter_map(|(_, properties)| properties.directory_id())
    }

    /// Returns whether the cluster id of a formatted directory has exactly this text.
    pub(crate) fn has_cluster_id(&self, text: &str) -> bool {
        self.formatted()
            .any(|(_, found)| found.cluster_id_text() == text)
    }

    /// Lists the unreadable directories, each with the reason.
    pub fn unreadable(&self) -> impl Iterator<Item = (&SurveyedDirectory, &Unreadable)> {
        self.directories
            .iter()
            .filter_map(|directory| match &directory.state {
                State::Unreadable(cause) => Some((directory, cause)),
                _ => None,
            })
    }
}

impl Survey {
    /// Locks the directories that the run may change, and surveys them again, since another
    /// run may have changed them meanwhile. The locks last until the survey is dropped.
    ///
    /// An absent directory is locked when it is created. A formatted directory is not locked,
    /// because the run removes at most a leftover `meta.properties.tmp` from it.
    ///
    /// # Errors
    /// [`SurveyError::InUse`], [`SurveyError::Unreachable`].
    pub fn claim(&mut self) -> Result<(), SurveyError> {
        let layout = self.layout;
        self.directories
            .iter_mut()
            .try_for_each(|directory| directory.lock_and_refresh(layout))?;
        refuse_unreachable(self)?;
        self.list_subdirectories();
        if let Some(adoption) = self.adoption {
            self.adopt_foreign(adoption);
        }
        self.detect_temporary_files();
        Ok(())
    }

    /// Checks that no other process has locked the directories that [`claim`](Self::claim)
    /// would lock, as far as the platform can tell. Locks nothing.
    ///
    /// # Errors
    /// [`SurveyError::InUse`].
    pub(crate) fn require_unlocked(&mut self) -> Result<(), SurveyError> {
        self.detect_temporary_files();
        let mut conflicts = self.directories.iter().filter_map(|directory| {
            let holder = directory.lockable_handle()?.directory.locked_by()?;
            let path = directory.path.clone();
            Some(SurveyError::InUse { path, holder })
        });
        conflicts.next().map_or(Ok(()), Err)
    }

    /// Gives everything that the run creates to the owner of the nearest existing directory
    /// (INV-16), wherever the platform can.
    pub(crate) fn inherit_owners(&mut self) {
        for directory in &mut self.directories {
            if let Some((_, opened)) = directory.opened.as_ref().filter(|_| directory.is_new()) {
                directory.new_owner = opened.directory.inherit_owner();
            }
        }
    }

    /// Reads the permissions of all directories before the run changes any, and lets the writers of
    /// each new directory read its credentials. Does nothing if no directory is new.
    pub(crate) fn prepare_permissions(&mut self, filesystem: &dyn Filesystem) {
        if !self.directories.iter().any(SurveyedDirectory::is_new) {
            return;
        }
        for directory in &mut self.directories {
            if let Some((_, opened)) = &directory.opened {
                directory.volume = filesystem.volume(&directory.path, &opened.path);
                opened.directory.share_credentials();
                directory.has_unusable_leftover_log = directory.is_leftover_log_unusable();
            }
        }
    }

    fn detect_temporary_files(&mut self) {
        if self.unfinished_publication().is_some() {
            self.directories
                .iter_mut()
                .for_each(SurveyedDirectory::detect_temporary_file);
        }
    }

    /// Returns the leftovers in the metadata log directory, if another log directory is formatted.
    /// This is the state after a crash between the final renames of `meta.properties.tmp`, since
    /// the metadata log directory is renamed last.
    pub(crate) fn unfinished_publication(&self) -> Option<&Leftovers> {
        self.formatted().next()?;
        match &self.directories.first()?.state {
            State::Interrupted(leftovers) => Some(leftovers),
            _ => None,
        }
    }

    /// Returns the refusal of the first foreign directory.
    pub fn foreign(&self) -> Option<ForeignDirectory> {
        self.directories.iter().find_map(|directory| {
            let State::Foreign { entries, more } = &directory.state else {
                return None;
            };
            let in_use = directory.in_use.clone();
            let mut foreign = ForeignDirectory::new(&directory.path, entries, *more, in_use);
            foreign.may_be_unfinished =
                self.layout == Layout::Krabka && directory.state.has_only_kafka_checkpoint();
            if let Some(name) = &directory.subdirectories.log_directory {
                foreign.set_log_directory_below(name);
            }
            Some(foreign)
        })
    }
}

impl SurveyedDirectory {
    /// Returns the handle of a directory that exists and could be opened.
    pub(crate) fn handle(&self) -> Option<&dyn Directory> {
        let (_, opened) = self.opened.as_ref()?;
        opened
            .missing
            .is_empty()
            .then_some(opened.directory.as_ref())
    }

    /// Returns whether a leftover `__cluster_metadata-0` is known to be of less use than a new one,
    /// since another user or another umask has made it.
    fn is_leftover_log_unusable(&self) -> bool {
        let has_log = matches!(
            &self.state,
            State::Interrupted(leftovers) if leftovers.metadata_partition.is_some()
        );
        let (true, Some(volume), Some(handle)) = (has_log, self.volume, self.handle()) else {
            return false;
        };
        // Root gives its own empty directory to the new owner, together with the first file.
        let is_expected = |user: u32| {
            user == volume.process_user || self.new_owner.is_some_and(|owner| owner.user == user)
        };
        match handle.permissions(METADATA_PARTITION) {
            Ok(Some(log)) => !log.owner_may_use || !is_expected(log.owner.user),
            Ok(None) => false,
            Err(_) => true,
        }
    }

    /// Returns whether a run formats this directory.
    pub const fn is_new(&self) -> bool {
        matches!(
            self.state,
            State::Absent | State::Empty | State::Interrupted(_)
        )
    }

    /// Returns whether the directory is formatted, or has a link in place of `meta.properties`.
    pub fn is_marked(&self) -> bool {
        matches!(self.state, State::Formatted(_)) || self.has_symlinked_meta_properties()
    }

    /// Returns whether `meta.properties` is a symbolic link. No other entry with this name is
    /// foreign.
    pub(crate) fn has_symlinked_meta_properties(&self) -> bool {
        let is_link = |entry: &Entry| entry.name == meta_properties::FILE_NAME;
        matches!(&self.state, State::Foreign { entries, .. } if entries.iter().any(is_link))
    }

    /// Returns the handle of a directory that exists and that the run may change.
    fn lockable_handle(&self) -> Option<&Opened> {
        match (&self.state, &self.opened) {
            (State::Empty | State::Interrupted(_), Some((_, opened))) => Some(opened),
            _ => None,
        }
    }

    fn lock_and_refresh(&mut self, layout: Layout) -> Result<(), SurveyError> {
        let Some(opened) = self.lockable_handle() else {
            return Ok(());
        };
        match opened.directory.lock() {
            Ok(Lock::Held) => {
                self.state = read_state(&self.path, opened.directory.as_ref(), layout)
                    .unwrap_or_else(State::Unreadable);
                self.kept = None;
                self.detect_metadata_log_and_broker();
                Ok(())
            }
            Ok(Lock::Unsupported) => Ok(()),
            Err(fault) if fault.kind == ErrorKind::Busy => Err(SurveyError::InUse {
                path: self.path.clone(),
                holder: opened.directory.locked_by().unwrap_or(Holder::Unknown),
            }),
            Err(fault) => Err(SurveyError::Unreachable(fault.at(self.path.clone()))),
        }
    }

    /// Checks whether a formatted directory has a `meta.properties.tmp` of an unfinished
    /// run. A file that can't be read is left there: it does no harm.
    fn detect_temporary_file(&mut self) {
        if let (State::Formatted(_), Some((_, opened))) = (&self.state, &self.opened) {
            let directory = opened.directory.as_ref();
            let name = meta_properties::TEMPORARY_FILE_NAME;
            self.has_leftover = matches!(directory.lookup(name), Ok(Some(EntryKind::File)))
                && unfinished::is_leftover(&self.path, directory, name).unwrap_or(false);
        }
    }

    /// Updates the two facts that [`State`] lacks, and must follow each change of the state.
    ///
    /// The boot of a broker must not call this: probing `.lock` closes a descriptor of the file,
    /// which would release the broker's own lock.
    fn detect_metadata_log_and_broker(&mut self) {
        self.detect_metadata_log();
        self.detect_running_broker();
    }

    /// Checks whether a broker has locked the `.lock` of a foreign directory. This file may not be
    /// among the entries that were listed.
    fn detect_running_broker(&mut self) {
        if let (State::Foreign { .. }, Some((_, opened))) = (&self.state, &self.opened) {
            self.in_use = opened.directory.file_locked_by(BROKER_LOCK);
        }
    }
}

/// Lists the metadata log directory first, then the log directories in their order.
/// Empty and repeated paths are left out.
pub(crate) fn distinct_paths(
    metadata: Option<String>,
    log_directories: Vec<String>,
) -> Vec<String> {
    let mut known = BTreeSet::new();
    let paths = metadata.into_iter().chain(log_directories);
    paths
        .filter(|path| !path.is_empty() && known.insert(path.clone()))
        .collect()
}

/// Surveys the log directories that are to be formatted. The first path is the metadata log
/// directory.
///
/// # Errors
/// [`SurveyError`]. Any other problem becomes the [`State`] of its directory.
pub fn observe(
    filesystem: &dyn Filesystem,
    paths: &[String],
    layout: Layout,
    nesting: Nesting,
) -> Result<Survey, SurveyError> {
    let mut survey = observe_paths(filesystem, paths, layout, nesting)?;
    survey
        .directories
        .iter_mut()
        .for_each(SurveyedDirectory::detect_metadata_log_and_broker);
    Ok(survey)
}

/// Surveys the log directories of a broker that is to start on them. Unlike [`observe`],
/// does not look for a running broker.
///
/// # Errors
/// [`SurveyError`].
pub(crate) fn observe_paths(
    filesystem: &dyn Filesystem,
    paths: &[String],
    layout: Layout,
    nesting: Nesting,
) -> Result<Survey, SurveyError> {
    let opened_paths = open_distinct(filesystem, paths);
    nesting::check(&opened_paths, nesting)?;
    let survey = Survey::new(opened_paths.into_iter(), layout);
    refuse_unreachable(&survey)?;
    Ok(survey)
}

/// Fails if a directory could not be read for a reason outside of it, such as too many open
/// files. Otherwise, the directory would be left out, as if its disk had failed.
pub(crate) fn refuse_unreachable(survey: &Survey) -> Result<(), SurveyError> {
    for (_, cause) in survey.unreadable() {
        let Unreadable::File(error) = cause else {
            continue;
        };
        if error.fault.kind.is_process_level() {
            return Err(SurveyError::Unreachable(error.clone()));
        }
    }
    Ok(())
}

/// The same key for all paths to one directory.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum PathKey {
    Opened {
        nearest_existing: Identity,
        missing_components: Vec<String>,
    },
    /// The cleaned text of a path that cannot be opened.
    Inaccessible(String),
}

/// A path as it was given, and the result of opening it.
#[derive(Debug)]
pub(super) struct OpenedPath {
    pub(super) path: String,
    /// The second spelling that was given, if there is one.
    second_spelling: Option<String>,
    pub(super) opened: Result<(Identity, Opened), Fault>,
}

impl OpenedPath {
    fn open(filesystem: &dyn Filesystem, path: &str) -> Self {
        let opened = filesystem
            .open(path)
            .and_then(|opened| Ok((opened.directory.identity()?, opened)));
        Self {
            path: path.to_owned(),
            second_spelling: None,
            opened,
        }
    }

    /// Returns whether the directory has an entry `meta.properties`.
    fn is_marked(&self) -> bool {
        self.opened.as_ref().is_ok_and(|(_, opened)| {
            let entry = opened.directory.lookup(meta_properties::FILE_NAME);
            opened.missing.is_empty() && matches!(entry, Ok(Some(_)))
        })
    }

    fn key(&self) -> PathKey {
        match &self.opened {
            Ok((identity, opened)) => PathKey::Opened {
                nearest_existing: *identity,
                missing_components: opened.missing.clone(),
            },
            Err(_) => PathKey::Inaccessible(filesystem::clean(&self.path)),
        }
    }
}

/// Opens the directories, and keeps each only once, even if it was given in several
/// spellings. The first spelling is kept as the path.
fn open_distinct(filesystem: &dyn Filesystem, paths: &[String]) -> Vec<OpenedPath> {
    let mut index_by_key = BTreeMap::new();
    let mut distinct: Vec<OpenedPath> = Vec::new();
    for path in paths {
        let opened_path = OpenedPath::open(filesystem, path);
        let index = *index_by_key
            .entry(opened_path.key())
            .or_insert(distinct.len());
        match distinct.get_mut(index) {
            None => distinct.push(opened_path),
            Some(first) => drop(first.second_spelling.get_or_insert(opened_path.path)),
        }
    }
    distinct
}

fn classify(opened_path: OpenedPath, layout: Layout) -> SurveyedDirectory {
    let OpenedPath {
        path,
        second_spelling,
        opened,
    } = opened_path;
    let state = match &opened {
        Err(fault) => State::Unreadable(Unreadable::File(fault.clone().at(path.as_str()))),
        Ok((_, opened)) if opened.missing.is_empty() => {
            read_state(&path, opened.directory.as_ref(), layout).unwrap_or_else(State::Unreadable)
        }
        Ok(_) => State::Absent,
    };
    SurveyedDirectory {
        path,
        second_spelling,
        state,
        in_use: None,
        has_leftover: false,
        metadata_log: None,
        history: DirectoryHistory::Unused,
        former_id: FormerId::Unknown,
        kept: None,
        subdirectories: Subdirectories::default(),
        new_owner: None,
        volume: None,
        has_unusable_leftover_log: false,
        opened: opened.ok(),
    }
}

/// Returns the state of a directory that exists.
pub(crate) fn read_state(
    path: &str,
    directory: &dyn Directory,
    layout: Layout,
) -> Result<State, Unreadable> {
    let file_path = filesystem::join(path, meta_properties::FILE_NAME);
    let found = directory
        .lookup(meta_properties::FILE_NAME)
        .map_err(|fault| Unreadable::File(fault.at(file_path)))?;
    match found {
        None => state_from_entries(path, directory, layout, None),
        Some(kind) => state_from_meta_properties(path, directory, kind, layout),
    }
}

/// Returns the state of a directory that has an entry `meta.properties`.
fn state_from_meta_properties(
    path: &str,
    directory: &dyn Directory,
    kind: EntryKind,
    layout: Layout,
) -> Result<State, Unreadable> {
    if kind == EntryKind::SymbolicLink {
        let name = meta_properties::FILE_NAME.to_owned();
        return Ok(State::Foreign {
            entries: vec![Entry { name, kind }],
            more: false,
        });
    }
    let file_path = filesystem::join(path, meta_properties::FILE_NAME);
    MetaProperties::read_for(layout, directory)
        .map(State::Formatted)
        .map_err(|error| match error {
            ReadError::File(fault) => Unreadable::File(fault.at(file_path)),
            ReadError::Content(cause) => Unreadable::MetaProperties {
                path: file_path,
                cause,
            },
        })
}

/// Returns the state of a directory that had no `meta.properties` when it was looked up. A
/// sub-directory with the name `ignored` does not count.
pub(crate) fn state_from_entries(
    path: &str,
    directory: &dyn Directory,
    layout: Layout,
    ignored: Option<&str>,
) -> Result<State, Unreadable> {
    let unreadable = |fault: Fault| Unreadable::File(fault.at(path));
    let entries = directory.list(MAX_SURVEYED_ENTRIES).map_err(unreadable)?;
    // Another run may have finished formatting the directory meanwhile.
    let mut names = entries.iter();
    if let Some(entry) = names.find(|entry| entry.name == meta_properties::FILE_NAME) {
        return state_from_meta_properties(path, directory, entry.kind, layout);
    }
    let more = entries.len() >= MAX_SURVEYED_ENTRIES;
    // Kafka's tool never writes krabka's records, so a `bootstrap.checkpoint` beside them is ours.
    let has_krabka_records = entries.iter().any(|entry| entry.name == BOOTSTRAP_RECORDS);
    let leftover_names = if has_krabka_records {
        Layout::Kafka.unfinished_files()
    } else {
        layout.unfinished_files()
    };
    let mut leftovers = Leftovers::default();
    let mut foreign = Vec::new();
    for entry in entries {
        match (entry.name.as_str(), entry.kind) {
            (LEGACY_META_PROPERTIES | TRIAL_FILE, EntryKind::File) => {}
            (name, EntryKind::Directory) if Some(name) == ignored => {}
            (METADATA_PARTITION, EntryKind::Directory) => {
                if let Some(partition) = inspect_metadata_partition(path, directory)? {
                    leftovers.metadata_partition = Some(partition.has_checkpoint);
                    foreign.extend(partition.foreign_entries);
                }
            }
            (known, EntryKind::File)
                if leftover_names.contains(&known)
                    && unfinished::is_leftover(path, directory, known)
                        .map_err(Unreadable::File)? =>
            {
                leftovers.files.push(entry.name);
            }
            _ => foreign.push(entry),
        }
    }
    leftovers.files.sort_unstable();
    foreign.sort_unstable();
    Ok(if !foreign.is_empty() {
        State::Foreign {
            entries: foreign,
            more,
        }
    } else if leftovers == Leftovers::default() {
        State::Empty
    } else {
        State::Interrupted(leftovers)
    })
}

/// The content of `__cluster_metadata-0` in a directory that is not formatted.
struct MetadataPartition {
    /// True if an interrupted run left the zero checkpoint.
    has_checkpoint: bool,
    /// All other entries, with paths relative to the log directory.
    foreign_entries: Vec<Entry>,
}

/// Lists `__cluster_metadata-0`. Returns `None` if another run has removed it meanwhile.
fn inspect_metadata_partition(
    path: &str,
    directory: &dyn Directory,
) -> Result<Option<MetadataPartition>, Unreadable> {
    let path = filesystem::join(path, METADATA_PARTITION);
    let unreadable = |fault: Fault| Unreadable::File(fault.at(path.clone()));
    let partition: Box<dyn Directory> = match directory.open_directory(METADATA_PARTITION) {
        Err(fault) if fault.kind == ErrorKind::NotFound => return Ok(None),
        opened => opened.map_err(unreadable)?,
    };
    let mut has_checkpoint = false;
    let mut foreign_entries = Vec::new();
    for entry in partition.list(MAX_SURVEYED_ENTRIES).map_err(unreadable)? {
        let is_checkpoint = entry.name == ZERO_CHECKPOINT
            && entry.kind == EntryKind::File
            && unfinished::is_leftover(&path, partition.as_ref(), ZERO_CHECKPOINT)
                .map_err(Unreadable::File)?;
        if is_checkpoint {
            has_checkpoint = true;
        } else {
            foreign_entries.push(Entry {
                name: filesystem::join(METADATA_PARTITION, &entry.name),
                ..entry
            });
        }
    }
    Ok(Some(MetadataPartition {
        has_checkpoint,
        foreign_entries,
    }))
}
