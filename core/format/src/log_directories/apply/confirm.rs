//! The syncs of directories that are formatted already.

use super::error::{StepError, file, overtaken};
use crate::filesystem::{Durability, ErrorKind, Fault, join};
use crate::log_directories::survey::{Survey, SurveyedDirectory};
use crate::meta_properties::FILE_NAME;

/// Syncs the directories that are formatted already. The run that published them may have failed at
/// its last sync, but this run reports them as formatted. This report has to be true after a crash
/// too.
///
/// # Errors
/// [`StepError::File`], [`StepError::Overtaken`].
pub fn confirm(survey: &Survey) -> Result<Durability, StepError> {
    let mut durability = Durability::Durable;
    for (directory, _) in survey.formatted() {
        if confirm_directory(directory)? == Durability::BestEffort {
            durability = Durability::BestEffort;
        }
    }
    Ok(durability)
}

/// Syncs one formatted directory, as [`confirm`] does.
pub(crate) fn confirm_directory(directory: &SurveyedDirectory) -> Result<Durability, StepError> {
    let Some((_, opened)) = &directory.opened else {
        return Ok(Durability::Durable);
    };
    let handle = opened.directory.as_ref();
    let marker = join(&directory.path, FILE_NAME);
    settled(handle.sync_file(FILE_NAME)).map_err(|fault| overtaken(file(fault, marker)))?;
    match settled(handle.sync()) {
        Ok(synced) => Ok(synced.unwrap_or(Durability::Durable)),
        // A user who may not open a directory cannot sync it either. The directory counts as
        // formatted nevertheless (INV-5).
        Err(Fault {
            kind: ErrorKind::PermissionDenied,
            ..
        }) => Ok(Durability::BestEffort),
        Err(fault) => Err(file(fault, directory.path.clone())),
    }
}

/// Ignores the error of a read-only file system: it has no changes that a sync could write.
pub(super) fn settled<T>(synced: Result<T, Fault>) -> Result<Option<T>, Fault> {
    match synced {
        Err(Fault {
            kind: ErrorKind::ReadOnly,
            ..
        }) => Ok(None),
        other => other.map(Some),
    }
}
