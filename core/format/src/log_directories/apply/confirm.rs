//! Syncs log directories that are already formatted, so that reporting them as formatted stays true
//! after a crash.

use super::error::{StepError, classify_concurrent_change, file_error};
use crate::filesystem::{Durability, ErrorKind, Fault, join};
use crate::log_directories::survey::{Survey, SurveyedDirectory};
use crate::meta_properties::FILE_NAME;

/// Syncs the directories that are already formatted. The run that formatted them may have failed at
/// its last sync.
///
/// # Errors
/// [`StepError::File`], [`StepError::Overtaken`].
pub fn confirm(survey: &Survey) -> Result<Durability, StepError> {
    let mut durability = Durability::Durable;
    for (directory, _) in survey.formatted() {
        if sync_formatted_directory(directory)? == Durability::BestEffort {
            durability = Durability::BestEffort;
        }
    }
    Ok(durability)
}

/// Syncs one formatted directory, as [`confirm`] does.
pub(crate) fn sync_formatted_directory(
    directory: &SurveyedDirectory,
) -> Result<Durability, StepError> {
    let Some((_, opened)) = &directory.opened else {
        return Ok(Durability::Durable);
    };
    let handle = opened.directory.as_ref();
    let path = join(&directory.path, FILE_NAME);
    ignore_read_only(handle.sync_file(FILE_NAME))
        .map_err(|fault| classify_concurrent_change(file_error(fault, path)))?;
    match ignore_read_only(handle.sync()) {
        Ok(synced) => Ok(synced.unwrap_or(Durability::Durable)),
        // A user who may not open a directory cannot sync it either. The directory counts as
        // formatted nevertheless (INV-5).
        Err(Fault {
            kind: ErrorKind::PermissionDenied,
            ..
        }) => Ok(Durability::BestEffort),
        Err(fault) => Err(file_error(fault, directory.path.clone())),
    }
}

/// Ignores the error of a read-only file system: it has no changes that a sync could write.
pub(super) fn ignore_read_only<T>(synced: Result<T, Fault>) -> Result<Option<T>, Fault> {
    match synced {
        Err(Fault {
            kind: ErrorKind::ReadOnly,
            ..
        }) => Ok(None),
        other => other.map(Some),
    }
}
