//! The top level of a log directory that a node may have used.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts, ParserException};
use krabka_format_formatter::filesystem::{Access, EntryKind, Fault, Holder, Room, fill, join};
use krabka_format_formatter::layout::{
    BOOTSTRAP_CHECKPOINT, BROKER_LOCK, CLEAN_SHUTDOWN, CLEANER_OFFSETS, HIGH_WATERMARKS,
    LOG_START_OFFSETS, METADATA_TOPIC, RECOVERY_POINTS, REMOTE_INDEX_CACHE,
};
use krabka_format_formatter::log_directories::restoring::COMMENT;
use krabka_format_formatter::log_directories::{State, Unreadable};
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};
use krabka_format_formatter::partition_name::PartitionName;

use super::folder::{Files, Folder, Obstacles, whole};
use super::listing::Listing;
use super::small_files::{self, partition_key};

/// The offsets that the checkpoints of a log directory have for one partition.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Checkpointed {
    pub(crate) recovery_point: Option<i64>,
    pub(crate) high_watermark: Option<i64>,
    pub(crate) log_start: Option<i64>,
    /// The offset up to which the log cleaner has compacted the log.
    pub(crate) cleaned_to: Option<i64>,
}

impl Checkpointed {
    /// Returns the offset that the log is known to have reached.
    pub(crate) fn reached(self) -> Option<i64> {
        self.recovery_point.max(self.high_watermark)
    }
}

/// Whether a broker can remove the entry [`CLEAN_SHUTDOWN`], as it does at each start.
#[derive(Debug)]
pub(crate) enum ShutdownMark {
    Removable,
    FullDirectory,
    NotSeen(Obstacles),
}

/// A checkpoint that Kafka refuses.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RefusedFile {
    pub(crate) name: &'static str,
    pub(crate) refusal: ParserException,
}

/// A log directory that could be listed.
#[derive(Debug)]
pub(crate) struct Disk {
    pub(crate) listing: Rc<Listing>,
    pub(crate) obstacles: Obstacles,
    pub(crate) shutdown_mark: ShutdownMark,
    /// True if a broker has left the mark of a clean shutdown.
    pub(crate) is_clean: bool,
    /// The broker epoch in that mark, if it has a valid one.
    pub(crate) broker_epoch: Option<i64>,
    /// True if a restore has written its `meta.properties`.
    pub(crate) is_restored: bool,
    /// The node that runs on it.
    pub(crate) holder: Option<Holder>,
    /// True if the platform shows permissions and locks.
    pub(crate) shows_access: bool,
    /// What this user may do with `meta.properties`.
    pub(crate) marker_access: Option<Access>,
    /// The free space, if the platform shows it, or else why nothing can be created.
    pub(crate) room: Result<Option<Room>, Fault>,
    /// The entries of the checkpoints, by the name of the partition.
    pub(crate) offsets: BTreeMap<String, Checkpointed>,
    pub(crate) refused: Vec<RefusedFile>,
}

const CHECKPOINTS: [&str; 4] = [
    RECOVERY_POINTS,
    HIGH_WATERMARKS,
    LOG_START_OFFSETS,
    CLEANER_OFFSETS,
];

impl<'a> Folder<'a> {
    /// Lists a surveyed directory. If its `meta.properties` is a symbolic link, replaces the facts by
    /// those of the link's target.
    pub(super) fn of_log_directory(files: Files<'a>, facts: &mut DirectoryFacts) -> Option<Self> {
        let folder = match Folder::open(files, &facts.path) {
            Ok(folder) => folder,
            Err(_) if matches!(facts.state, State::Absent) => return None,
            Err(fault) => {
                facts.state = State::Unreadable(Unreadable::File(fault.at(&facts.path)));
                return None;
            }
        };
        if folder.is_linked(FILE_NAME)
            && let Some(bytes) = folder.with(FILE_NAME, whole)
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
        folder.doubt_links(|name| name == BROKER_LOCK);
        let has_lock = folder.kind(BROKER_LOCK).is_some();
        if has_lock {
            folder.check_access(Some(BROKER_LOCK), true);
        }
        let mut disk = Self {
            listing: Rc::clone(&folder.listing),
            obstacles: Obstacles::default(),
            shutdown_mark: ShutdownMark::observe(folder),
            is_clean: folder.kind(CLEAN_SHUTDOWN).is_some(),
            broker_epoch: broker_epoch(folder),
            is_restored: is_restored(folder),
            holder: has_lock
                .then(|| folder.handle.file_locked_by(BROKER_LOCK))
                .flatten(),
            shows_access: folder.check_access(None, true),
            marker_access: folder.handle.access(Some(FILE_NAME)),
            room: folder.handle.room(),
            offsets: BTreeMap::new(),
            refused: Vec::new(),
        };
        for name in [FILE_NAME, BOOTSTRAP_CHECKPOINT] {
            if folder.kind(name) == Some(EntryKind::File) {
                folder.check_access(Some(name), false);
            }
        }
        for name in CHECKPOINTS {
            // A broker writes each checkpoint through this file, and opens one that is left over.
            let temporary = alloc::format!("{name}.tmp");
            if folder.kind(&temporary) == Some(EntryKind::File) {
                folder.check_access(Some(&temporary), true);
            }
            let read = folder.checkpoint(name, |bytes| {
                for (topic, partition, offset) in small_files::offsets(bytes)? {
                    let key = partition_key(topic, partition);
                    let entry = disk.offsets.entry(key).or_default();
                    match name {
                        RECOVERY_POINTS => entry.recovery_point = Some(offset),
                        HIGH_WATERMARKS => entry.high_watermark = Some(offset),
                        LOG_START_OFFSETS => entry.log_start = Some(offset),
                        _ => entry.cleaned_to = Some(offset),
                    }
                }
                Ok(())
            });
            disk.refused.extend(
                read.and_then(Result::err)
                    .map(|refusal| RefusedFile { name, refusal }),
            );
        }
        disk.obstacles = folder.obstacles.take();
        disk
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

    pub(crate) fn is_used(&self) -> bool {
        self.is_brokers() || self.has_partitions()
    }

    /// Returns whether a broker has left its own files in it.
    pub(crate) fn is_brokers(&self) -> bool {
        let has = |name: &&str| self.listing.kind(name).is_some();
        self.is_clean || CHECKPOINTS.iter().any(has)
    }
}

/// Kafka ignores a mark that it cannot read, so a read error is no obstacle.
fn broker_epoch(folder: &Folder<'_>) -> Option<i64> {
    folder
        .kind(CLEAN_SHUTDOWN)
        .filter(|kind| *kind == EntryKind::File)?;
    let mut mark = folder.file(CLEAN_SHUTDOWN).ok()?;
    small_files::broker_epoch(&whole(mark.as_mut()).ok()?)
}

/// The survey has reported a `meta.properties` that cannot be read.
fn is_restored(folder: &Folder<'_>) -> bool {
    let mut beginning = [0; COMMENT.len()];
    let marker = folder.file(FILE_NAME);
    let read = marker.and_then(|mut marker| fill(marker.as_mut(), &mut beginning));
    read.is_ok() && beginning == *COMMENT
}

impl ShutdownMark {
    fn observe(folder: &Folder<'_>) -> Self {
        // A link is removed whatever it leads to.
        if folder.kind(CLEAN_SHUTDOWN) != Some(EntryKind::Directory)
            || folder.is_linked(CLEAN_SHUTDOWN)
        {
            return Self::Removable;
        }
        match folder.enter(CLEAN_SHUTDOWN) {
            Ok(mark) if mark.entries.is_empty() && mark.linked.is_empty() => Self::Removable,
            Ok(_) => Self::FullDirectory,
            Err(obstacles) => Self::NotSeen(obstacles),
        }
    }
}
