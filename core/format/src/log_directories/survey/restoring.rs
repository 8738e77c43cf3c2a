//! The recognition of what an unfinished restore has left.
//!
//! Its files are those of a real metadata log, which no run may remove (INV-3). So a restore first
//! writes the temporary marker, with a comment that no other program writes. The rename that
//! publishes the directory takes this marker away, so no node has run where it is. Every other run
//! takes such a directory for foreign, and so never publishes half a log.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Leftovers, MOST_ENTRIES, State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, Entry, EntryKind, Fault, fill};
use crate::layout::{METADATA_PARTITION, ZERO_CHECKPOINT, is_snapshot_or_segment};
use crate::log_directories::unfinished::is_left;
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The first line of the `meta.properties` of a restored metadata log directory.
pub const COMMENT: &[u8; 30] = b"#restored from a metadata log\n";

/// The maximum number of files that a restore copies.
pub const MOST_FILES: usize = 10_000;

/// Returns the files of an unfinished restore in a directory, if it has the marker of one. Entries
/// beside the marker and the metadata log are not looked at.
///
/// # Errors
/// Those of reading the directory.
fn left_by_restore(directory: &dyn Directory) -> Result<Option<Leftovers>, Fault> {
    if directory.lookup(FILE_NAME)?.is_some()
        || directory.lookup(TEMPORARY_FILE_NAME)? != Some(EntryKind::File)
    {
        return Ok(None);
    }
    let mut beginning = [0; COMMENT.len()];
    let mut marker = directory.open_file(TEMPORARY_FILE_NAME)?;
    fill(marker.as_mut(), &mut beginning)?;
    // A crash leaves a prefix, and zeros after it.
    let pairs = beginning.iter().zip(COMMENT);
    let mut rest = pairs.skip_while(|(found, due)| found == due);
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
    let entries = log.list(MOST_FILES.saturating_add(MOST_ENTRIES))?;
    // The marker is on stable storage before the first of these files.
    let is_copy = |entry: &Entry| {
        beginning == *COMMENT
            && entry.kind == EntryKind::File
            && is_snapshot_or_segment(&entry.name)
    };
    if !entries.iter().all(is_copy) {
        return Ok(None);
    }
    let mut names: Vec<String> = entries.into_iter().map(|entry| entry.name).collect();
    names.sort_unstable();
    leftovers.in_metadata_partition = names;
    Ok(Some(leftovers))
}

/// Says whether a restore may write the metadata log of a directory. If so, returns the files of an
/// unfinished restore in that log. Returns `None` if the directory has another log, or cannot be read.
pub fn files_to_replace(directory: &dyn Directory) -> Option<Unfinished> {
    if let Some(leftovers) = left_by_restore(directory).ok()? {
        return Some(Unfinished {
            has_marker: true,
            files: leftovers.in_metadata_partition,
        });
    }
    if directory.lookup(METADATA_PARTITION).ok()?.is_some() {
        // An unfinished format leaves at most one file there.
        let log = directory.open_directory(METADATA_PARTITION).ok()?;
        let is_formatters = |entry: &Entry| {
            entry.name == ZERO_CHECKPOINT && is_left("", log.as_ref(), ZERO_CHECKPOINT) == Ok(true)
        };
        log.list(2).ok()?.iter().all(is_formatters).then_some(())?;
    }
    Some(Unfinished::default())
}

/// What a restore has left in a metadata log directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unfinished {
    /// True if `meta.properties.tmp` is that of a restore.
    pub has_marker: bool,
    /// The snapshot and the segments.
    pub files: Vec<String>,
}

impl Survey {
    /// Takes the metadata log directory for interrupted if it has only an unfinished restore.
    pub(crate) fn accept_unfinished_restore(&mut self) {
        self.accepts_unfinished_restore = true;
        let metadata = self.directories.first();
        if let Some(leftovers) = metadata.and_then(|metadata| self.restore_in(metadata))
            && let Some(metadata) = self.directories.first_mut()
        {
            metadata.state = State::Interrupted(leftovers);
        }
    }

    /// Returns the path of a log directory that has only an unfinished restore.
    pub(crate) fn unfinished_restore(&self) -> Option<&str> {
        let mut directories = self.directories.iter();
        let found = directories.find(|directory| self.restore_in(directory).is_some());
        found.map(|directory| directory.path.as_str())
    }

    fn restore_in(&self, directory: &SurveyedDirectory) -> Option<Leftovers> {
        let (State::Foreign { entries, .. }, Some((_, opened))) =
            (&directory.state, &directory.opened)
        else {
            return None;
        };
        let is_explained = |entry: &Entry| {
            let first = entry.name.split('/').next();
            matches!(first, Some(TEMPORARY_FILE_NAME | METADATA_PARTITION))
                || self.leads_to_log_directory(directory, entry)
        };
        entries.iter().all(is_explained).then_some(())?;
        // A directory that cannot be read stays foreign.
        left_by_restore(opened.directory.as_ref()).ok()?
    }
}
