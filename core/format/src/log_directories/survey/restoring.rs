//! Recognises the files of an interrupted `--restore-from`, a flag of versions 0.2.0 to 0.9.0.
//!
//! They look like a real metadata log, but may be only a part of one. That restore first wrote a
//! *marker*: a `meta.properties.tmp` that begins with a comment which no other program writes. Its
//! last step renamed that file to `meta.properties`, so a marker proves that no node has run on the
//! directory. A format refuses the directory as foreign, and so never marks such a log as formatted.

use super::{MAX_SURVEYED_ENTRIES, State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, Entry, EntryKind, Fault, fill};
use crate::layout::{METADATA_PARTITION, is_snapshot_or_segment};
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The first line of the `meta.properties` of a restored metadata log directory.
pub const MARKER_COMMENT: &[u8; 30] = b"#restored from a metadata log\n";

/// The maximum number of files that a restore copies.
pub const MAX_FILES: usize = 10_000;

/// Returns whether the directory has a marker, and at most the copied files in its metadata log.
fn has_unfinished_restore(directory: &dyn Directory) -> Result<bool, Fault> {
    if directory.lookup(FILE_NAME)?.is_some()
        || directory.lookup(TEMPORARY_FILE_NAME)? != Some(EntryKind::File)
    {
        return Ok(false);
    }
    let mut prefix = [0; MARKER_COMMENT.len()];
    let mut marker = directory.open_file(TEMPORARY_FILE_NAME)?;
    fill(marker.as_mut(), &mut prefix)?;
    // After a crash, the marker may be truncated and padded with zeros.
    let pairs = prefix.iter().zip(MARKER_COMMENT);
    let mut rest = pairs.skip_while(|(found, expected)| found == expected);
    if rest.any(|(found, _)| *found != 0) {
        return Ok(false);
    }
    match directory.lookup(METADATA_PARTITION)? {
        None => return Ok(true),
        Some(EntryKind::Directory) => {}
        Some(_) => return Ok(false),
    }
    let log = directory.open_directory(METADATA_PARTITION)?;
    let entries = log.list(MAX_FILES.saturating_add(MAX_SURVEYED_ENTRIES))?;
    let is_copy =
        |entry: &Entry| entry.kind == EntryKind::File && is_snapshot_or_segment(&entry.name);
    // The marker was synced before the first file was copied, so copies require a complete marker.
    Ok(entries.is_empty() || prefix == *MARKER_COMMENT && entries.iter().all(is_copy))
}

impl Survey {
    /// Returns the path of a log directory that has only an unfinished restore.
    pub fn unfinished_restore(&self) -> Option<&str> {
        let mut directories = self.directories.iter();
        let found = directories.find(|directory| self.has_only_unfinished_restore(directory));
        found.map(|directory| directory.path.as_str())
    }

    fn has_only_unfinished_restore(&self, directory: &SurveyedDirectory) -> bool {
        let (State::Foreign { entries, .. }, Some((_, opened))) =
            (&directory.state, &directory.opened)
        else {
            return false;
        };
        let is_expected = |entry: &Entry| {
            let first = entry.name.split('/').next();
            matches!(first, Some(TEMPORARY_FILE_NAME | METADATA_PARTITION))
                || self.leads_to_log_directory(directory, entry)
        };
        // A directory that cannot be read stays foreign.
        entries.iter().all(is_expected)
            && has_unfinished_restore(opened.directory.as_ref()) == Ok(true)
    }
}
