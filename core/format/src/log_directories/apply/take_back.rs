//! Removes the directories that a run has created, if a trial in them shows a reason to refuse it
//! (INV-4). Only empty ones can be removed, so the files of a concurrent run are safe without a lock.

use super::error::StepError;
use super::executor::{CreatedDirectory, Executor};
use crate::filesystem::{ErrorKind, FsError};

impl Executor<'_> {
    /// The latest directory goes first, and each removal is synced. So a crash leaves only a state that
    /// a crash during the creation could have left too.
    pub(super) fn take_back(&mut self) -> Result<(), StepError> {
        while let Some(CreatedDirectory { parent, name }) = self.created.pop() {
            self.close(parent, name);
            match self.with_handle(parent, name, |handle| handle.remove_directory(name)) {
                // Another run uses it, for this node or for one below the same new ancestor.
                Err(StepError::File(FsError { fault, .. }))
                    if fault.kind == ErrorKind::DirectoryNotEmpty => {}
                removed => removed?,
            }
            self.sync(parent)?;
        }
        Ok(())
    }
}
