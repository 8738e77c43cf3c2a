//! Recognises the files of an interrupted restore.
//!
//! They look like a real metadata log, which no run may remove (INV-3). So a restore first writes a
//! *marker*: a `meta.properties.tmp` that begins with a comment which no other program writes. Its
//! last step renames that file to `meta.properties`, so a marker proves that no node has run on the
//! directory.
//!
//! Only a restore replaces these files. Any other run refuses the directory as foreign, and so
//! never marks an incomplete log as formatted.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Leftovers, MAX_SURVEYED_ENTRIES, State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, Entry, EntryKind, Fault, fill};
use crate::layout::{METADATA_PARTITION, ZERO_CHECKPOINT, is_snapshot_or_segment};
use crate::log_directories::unfinished::is_leftover;
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The first line of the `meta.properties` of a restored metadata log directory.
pub const MARKER_COMMENT: &[u8; 30] = b"#restored from a metadata log\n";

/// The maximum number of files that a restore copies.
pub const MAX_FILES: usize = 10_000;

/// Returns the files of an interrupted restore, if the directory has a marker. Only the marker and
/// the metadata log are inspected.
///
/// # Errors
/// Those of reading the directory.
fn restore_leftovers(directory: &dyn Directory) -> Result<Option<Leftovers>, Fault> {
    if directory.lookup(FILE_NAME)?.is_some()
        || directory.lookup(TEMPORARY_FILE_NAME)? != Some(EntryKind::File)
    {
        return Ok(None);
    }
    let mut prefix = [0; MARKER_COMMENT.len()];
    let mut marker = directory.open_file(TEMPORARY_FILE_NAME)?;
    fill(marker.as_mut(), &mut prefix)?;
    // After a crash, the marker may be truncated and padded with zeros.
    let pairs = prefix.iter().zip(MARKER_COMMENT);
    let mut rest = pairs.skip_while(|(found, expected)| found == expected);
    if rest.any(|(found, _)| *found != 0) {
        return Ok(None);
    }
    let mut leftovers = Leftovers::default();
    leftovers.files.push(TEMPORARY_FILE_NAME.into());
    match directory.lookup(METADATA_PARTITION)? {
        None => return Ok(Some(leftovers)),
        Some(EntryKind::Directory) => leftovers.metadata_partition = Some(false),
        Some(_) => return Ok(None),
    }
    let log = directory.open_directory(METADATA_PARTITION)?;
    let entries = log.list(MAX_FILES.saturating_add(MAX_SURVEYED_ENTRIES))?;
    // The marker is synced before the first file is copied, so copies require a complete marker.
    let is_restored_file = |entry: &Entry| {
        prefix == *MARKER_COMMENT
            && entry.kind == EntryKind::File
            && is_snapshot_or_segment(&entry.name)
    };
    if !entries.iter().all(is_restored_file) {
        return Ok(None);
    }
    let mut names: Vec<String> = entries.into_iter().map(|entry| entry.name).collect();
    names.sort_unstable();
    leftovers.in_metadata_partition = names;
    Ok(Some(leftovers))
}

/// Returns the files that a restore must remove before it writes its metadata log here. Returns
/// `None` if it must not write: the directory has another log, or cannot be read.
pub fn files_to_replace(directory: &dyn Directory) -> Option<Unfinished> {
    if let Some(leftovers) = restore_leftovers(directory).ok()? {
        return Some(Unfinished {
            has_marker: true,
            files: leftovers.in_metadata_partition,
        });
    }
    if directory.lookup(METADATA_PARTITION).ok()?.is_some() {
        // An unfinished format leaves at most one file there.
        let log = directory.open_directory(METADATA_PARTITION).ok()?;
        let is_leftover_checkpoint = |entry: &Entry| {
            entry.name == ZERO_CHECKPOINT
                && is_leftover("", log.as_ref(), ZERO_CHECKPOINT) == Ok(true)
        };
        if !log.list(2).ok()?.iter().all(is_leftover_checkpoint) {
            return None;
        }
    }
    Some(Unfinished::default())
}

/// The files that an interrupted restore left in a metadata log directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unfinished {
    /// True if `meta.properties.tmp` is that of a restore.
    pub has_marker: bool,
    /// The snapshot and the segments.
    pub files: Vec<String>,
}

impl Survey {
    /// Reclassifies the metadata log directory as interrupted if it holds only an unfinished
    /// restore.
    pub(crate) fn accept_unfinished_restore(&mut self) {
        self.accepts_unfinished_restore = true;
        let metadata = self.directories.first();
        if let Some(leftovers) = metadata.and_then(|metadata| self.interrupted_restore_in(metadata))
            && let Some(metadata) = self.directories.first_mut()
        {
            metadata.state = State::Interrupted(leftovers);
        }
    }

    /// Returns the path of a log directory that has only an unfinished restore.
    #[doc(hidden)]
    pub fn unfinished_restore(&self) -> Option<&str> {
        let mut directories = self.directories.iter();
        let found = directories.find(|directory| self.interrupted_restore_in(directory).is_some());
        found.map(|directory| directory.path.as_str())
    }

    fn interrupted_restore_in(&self, directory: &SurveyedDirectory) -> Option<Leftovers> {
        let (State::Foreign { entries, .. }, Some((_, opened))) =
            (&directory.state, &directory.opened)
        else {
            return None;
        };
        let is_expected = |entry: &Entry| {
            let first = entry.name.split('/').next();
            matches!(first, Some(TEMPORARY_FILE_NAME | METADATA_PARTITION))
                || self.leads_to_log_directory(directory, entry)
        };
        if !entries.iter().all(is_expected) {
            return None;
        }
        // A directory that cannot be read stays foreign.
        restore_leftovers(opened.directory.as_ref()).ok()?
    }
}
