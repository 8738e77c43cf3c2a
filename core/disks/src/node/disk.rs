//! Reads the top level of a log directory: its lock, clean shutdown file and offset checkpoints.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Access, EntryKind, Fault, Holder, Room};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Depth, DirectoryFacts};
use krabka_format_formatter::internal::filesystem::{fill, join};
use krabka_format_formatter::internal::layout::{
    ASIDE, BOOTSTRAP_CHECKPOINT, BROKER_LOCK, CLEAN_SHUTDOWN, CLEANER_OFFSETS, HIGH_WATERMARKS,
    LOG_START_OFFSETS, METADATA_PARTITION, METADATA_TOPIC, RECOVERY_POINTS, REMOTE_INDEX_CACHE,
};
use krabka_format_formatter::internal::log_directories::restoring::MARKER_COMMENT;
use krabka_format_formatter::internal::log_directories::{State, Unreadable};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::MOVED;
use super::folder::{AccessProblems, Folder, NodeFiles, read_all};
use super::listing::Listing;
use super::small_files::{self, partition_key};
use crate::diagnostics::ParserException;

/// One partition's entries in the offset checkpoint files of a log directory.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct CheckpointedOffsets {
    pub(crate) recovery_point: Option<i64>,
    pub(crate) high_watermark: Option<i64>,
    pub(crate) log_start: Option<i64>,
    /// The offset up to which the log cleaner has compacted the log.
    pub(crate) cleaned_to: Option<i64>,
}

impl CheckpointedOffsets {
    /// Returns the offset that the log is known to have reached.
    pub(crate) fn known_end(self) -> Option<i64> {
        self.recovery_point.max(self.high_watermark)
    }
}

/// Whether a broker can delete the [`CLEAN_SHUTDOWN`] file, which it does at each start.
#[derive(Debug)]
pub(crate) enum ShutdownMark {
    Removable,
    /// A non-empty directory has the file's name.
    NonEmptyDirectory,
    /// A directory has the file's name, and cannot be listed.
    UnreadableDirectory(AccessProblems),
}

/// A checkpoint file that Kafka fails to parse.
#[derive(Debug, Clone, Copy)]
pub(crate) struct InvalidCheckpoint {
    pub(crate) name: &'static str,
    pub(crate) refusal: ParserException,
}

/// A log directory that could be listed.
#[derive(Debug)]
pub(crate) struct Disk {
    pub(crate) listing: Rc<Listing>,
    pub(crate) access_problems: AccessProblems,
    pub(crate) shutdown_mark: ShutdownMark,
    /// True if the clean shutdown file exists.
    pub(crate) was_shut_down_cleanly: bool,
    /// The broker epoch in the clean shutdown file, if it is valid.
    pub(crate) broker_epoch: Option<i64>,
    /// True if a restore has written its `meta.properties`.
    pub(crate) is_restored: bool,
    /// The directory ids of the `meta.properties` files that repairs have moved aside.
    pub(crate) former_ids: Vec<Uuid>,
    /// The process that holds the lock on the directory.
    pub(crate) lock_holder: Option<Holder>,
    /// True if permissions were checked, which needs a platform that reports permissions and locks.
    pub(crate) shows_access: bool,
    /// The current user's permissions on `meta.properties`.
    pub(crate) meta_properties_access: Option<Access>,
    /// The free space, if the platform reports it. An error says why no file can be created.
    pub(crate) free_space: Result<Option<Room>, Fault>,
    /// The checkpointed offsets, keyed by `<topic>-<partition>`.
    pub(crate) offsets: BTreeMap<String, CheckpointedOffsets>,
    pub(crate) invalid_checkpoints: Vec<InvalidCheckpoint>,
}

const CHECKPOINTS: [&str; 4] = [
    RECOVERY_POINTS,
    HIGH_WATERMARKS,
    LOG_START_OFFSETS,
    CLEANER_OFFSETS,
];

impl<'a> Folder<'a> {
    /// Lists the log directory that `facts` describes, and updates `facts` if it is unreadable or
    /// if its `meta.properties` is a symbolic link, which Kafka follows.
    pub(super) fn open_log_directory(
        files: NodeFiles<'a>,
        facts: &mut DirectoryFacts,
    ) -> Option<Self> {
        let folder = match Folder::open(files, &facts.path) {
            Ok(folder) => folder,
            Err(_) if matches!(facts.state, State::Absent) => return None,
            Err(fault) => {
                facts.state = State::Unreadable(Unreadable::File(fault.at(&facts.path)));
                return None;
            }
        };
        if folder.is_linked(FILE_NAME)
            && let Some(bytes) = folder.with_file(FILE_NAME, read_all)
        {
            let path = join(&facts.path, FILE_NAME);
            let state = MetaProperties::parse_for_kafka(&bytes).map_or_else(
                |cause| State::Unreadable(Unreadable::MetaProperties { path, cause }),
                State::Formatted,
            );
            let handle = Some(folder.handle.as_ref());
            *facts = DirectoryFacts::new(&facts.path, state, handle, Depth::Seed);
        }
        Some(folder)
    }
}

impl Disk {
    pub(super) fn observe(folder: &Folder<'_>) -> Self {
        folder.record_dangling_links(|name| name == BROKER_LOCK);
        let has_lock = folder.kind(BROKER_LOCK).is_some();
        if has_lock {
            folder.check_access(Some(BROKER_LOCK), true);
        }
        let mut disk = Self {
            listing: Rc::clone(&folder.listing),
            access_problems: AccessProblems::default(),
            shutdown_mark: ShutdownMark::observe(folder),
            was_shut_down_cleanly: folder.kind(CLEAN_SHUTDOWN).is_some(),
            broker_epoch: broker_epoch(folder),
            is_restored: is_restored(folder),
            former_ids: former_ids(folder),
            lock_holder: has_lock
                .then(|| folder.handle.file_locked_by(BROKER_LOCK))
                .flatten(),
            shows_access: folder.check_access(None, true),
            meta_properties_access: folder.handle.access(Some(FILE_NAME)),
            free_space: folder.handle.room(),
            offsets: BTreeMap::new(),
            invalid_checkpoints: Vec::new(),
        };
        for name in [FILE_NAME, BOOTSTRAP_CHECKPOINT] {
            if folder.kind(name) == Some(EntryKind::File) {
                folder.check_access(Some(name), false);
            }
        }
        for name in CHECKPOINTS {
            disk.read_checkpoint(folder, name);
        }
        disk.access_problems = folder.access_problems.take();
        disk
    }

    fn read_checkpoint(&mut self, folder: &Folder<'_>, name: &'static str) {
        // A broker writes each checkpoint through a temporary file, and reopens a leftover one.
        let temporary = alloc::format!("{name}.tmp");
        if folder.kind(&temporary) == Some(EntryKind::File) {
            folder.check_access(Some(&temporary), true);
        }
        let parsed = folder.parse_checkpoint(name, |bytes| {
            for entry in small_files::parse_offset_checkpoint(bytes)? {
                let key = partition_key(entry.topic, entry.partition);
                let offsets = self.offsets.entry(key).or_default();
                match name {
                    RECOVERY_POINTS => offsets.recovery_point = Some(entry.offset),
                    HIGH_WATERMARKS => offsets.high_watermark = Some(entry.offset),
                    LOG_START_OFFSETS => offsets.log_start = Some(entry.offset),
                    _ => offsets.cleaned_to = Some(entry.offset),
                }
            }
            Ok(())
        });
        if let Some(Err(refusal)) = parsed {
            self.invalid_checkpoints
                .push(InvalidCheckpoint { name, refusal });
        }
    }

    /// Lists the directories that a broker loads, each with its partition if Kafka can parse the
    /// name (`LogManager.loadLogs`).
    pub(crate) fn directories(&self) -> impl Iterator<Item = (&str, Option<PartitionName<'_>>)> {
        let names = self.listing.names(EntryKind::Directory);
        names
            .filter(|name| *name != REMOTE_INDEX_CACHE)
            .map(|name| (name, PartitionName::parse_as_kafka(name)))
            .filter(|(_, parsed)| parsed.is_none_or(|name| name.topic != METADATA_TOPIC))
    }

    pub(crate) fn has_partitions(&self) -> bool {
        self.directories().any(|(_, parsed)| parsed.is_some())
    }

    pub(crate) fn has_metadata_log(&self) -> bool {
        self.listing.kind(METADATA_PARTITION) == Some(EntryKind::Directory)
    }

    pub(crate) fn is_used(&self) -> bool {
        self.has_broker_files() || self.has_partitions()
    }

    /// Returns whether the directory has a clean shutdown file or an offset checkpoint.
    pub(crate) fn has_broker_files(&self) -> bool {
        let has = |name: &&str| self.listing.kind(name).is_some();
        self.was_shut_down_cleanly || CHECKPOINTS.iter().any(has)
    }
}

/// Reads the broker epoch from the clean shutdown file. Like Kafka, it ignores read errors.
fn broker_epoch(folder: &Folder<'_>) -> Option<i64> {
    folder
        .kind(CLEAN_SHUTDOWN)
        .filter(|kind| *kind == EntryKind::File)?;
    let mut file = folder.open_file(CLEAN_SHUTDOWN).ok()?;
    small_files::parse_broker_epoch(&read_all(file.as_mut()).ok()?)
}

/// Reads the ids from the folders of earlier repairs. Kafka does not open these, so an unreadable
/// one is no finding.
fn former_ids(folder: &Folder<'_>) -> Vec<Uuid> {
    // Only `doctor` needs them. The sandbox of `quorum` cannot enter these folders.
    let is_read = folder.files.checks_access && folder.has(ASIDE);
    let Some(Ok(aside)) = is_read.then(|| folder.enter(ASIDE)) else {
        return Vec::new();
    };
    let former_id = |repair: &str| {
        let moved = aside.enter(repair).ok()?.enter(MOVED).ok()?;
        let bytes = moved.with_file(FILE_NAME, read_all)?;
        Some(
            MetaProperties::parse_for_kafka(&bytes)
                .ok()?
                .directory_id()?
                .0,
        )
    };
    aside
        .names(EntryKind::Directory)
        .filter_map(former_id)
        .collect()
}

/// Returns whether `meta.properties` starts with the comment that a restore writes. Read errors are
/// ignored, because the directory survey has already reported them.
fn is_restored(folder: &Folder<'_>) -> bool {
    let mut prefix = [0; MARKER_COMMENT.len()];
    let file = folder.open_file(FILE_NAME);
    let read = file.and_then(|mut file| fill(file.as_mut(), &mut prefix));
    read.is_ok() && prefix == *MARKER_COMMENT
}

impl ShutdownMark {
    fn observe(folder: &Folder<'_>) -> Self {
        // Deleting a symbolic link works whatever its target is.
        if folder.kind(CLEAN_SHUTDOWN) != Some(EntryKind::Directory)
            || folder.is_linked(CLEAN_SHUTDOWN)
        {
            return Self::Removable;
        }
        match folder.enter(CLEAN_SHUTDOWN) {
            Ok(mark) if mark.entries.is_empty() && mark.linked.is_empty() => Self::Removable,
            Ok(_) => Self::NonEmptyDirectory,
            Err(obstacles) => Self::UnreadableDirectory(obstacles),
        }
    }
}
