//! Removes what a run has created, if the new entries themselves show a reason to refuse it (INV-4).

use super::error::StepError;
use super::executor::{CreatedEntry, Executor};
use crate::filesystem::{ErrorKind, FsError};
use crate::log_directories::steps::Place;
use crate::meta_properties::TEMPORARY_FILE_NAME;

impl Executor<'_> {
    /// Removes the created entries, except the `meta.properties.tmp` in `keeps_marker`.
    ///
    /// The latest entry goes first, and each removal is synced. So a crash leaves only a state that
    /// a crash during the creation could have left too.
    pub(super) fn take_back(&mut self, keeps_marker: Option<Place>) -> Result<(), StepError> {
        while let Some(entry) = self.created.pop() {
            let is_kept = keeps_marker == Some(entry.parent) && entry.name == TEMPORARY_FILE_NAME;
            if !is_kept {
                self.remove(entry)?;
                self.sync(entry.parent, None)?;
            }
        }
        Ok(())
    }

    fn remove(&mut self, entry: CreatedEntry<'_>) -> Result<(), StepError> {
        let CreatedEntry { parent, name, .. } = entry;
        self.require_unchanged_meta_properties(parent)?;
        if !entry.is_directory {
            return self.with_handle(parent, name, |handle| handle.remove_file(name));
        }
        self.close(parent, name);
        match self.with_handle(parent, name, |handle| handle.remove_directory(name)) {
            // Another node is being formatted below the same new ancestor.
            Err(StepError::File(FsError { fault, .. }))
                if fault.kind == ErrorKind::DirectoryNotEmpty =>
            {
                Ok(())
            }
            removed => removed,
        }
    }
}
