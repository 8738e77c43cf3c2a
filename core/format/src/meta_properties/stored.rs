//! Stores a `meta.properties` in a log directory atomically, and never changes an existing id.

use thiserror::Error;

use super::{FILE_NAME, MetaProperties, ReadError, TEMPORARY_FILE_NAME};
use crate::filesystem::{Directory, Durability, ErrorKind, Fault, Readers};

/// The result of comparing a log directory's `meta.properties` with the expected one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[non_exhaustive]
pub enum Comparison {
    /// The directory has no such file.
    #[display("it is missing")]
    Absent,
    /// The ids match, although their spelling may differ.
    #[display("it has the same ids")]
    Same,
    /// The cluster and node match, but the file has no directory id, as before Kafka 3.7.
    #[display("it lacks the directory id")]
    LacksDirectoryId,
    /// The cluster id differs.
    #[display("it has another cluster id")]
    OtherCluster,
    /// The cluster matches, but the node id differs.
    #[display("it has another node id")]
    OtherNode,
    /// The cluster and node match, but the directory id differs.
    #[display("it has another directory id")]
    OtherDirectory,
}

/// The reason why a `meta.properties` was not stored.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum StoreError {
    /// The directory has a file that cannot be read. It stays as it is.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The directory has a file with other ids. It stays as it is.
    #[error("{FILE_NAME} is not replaced, since {0}")]
    Conflict(Comparison),
    /// The file system failed, or another process has locked the directory.
    #[error("cannot store {FILE_NAME}: cannot {}: {}", .0.operation, .0.kind)]
    File(Fault),
}

impl MetaProperties {
    /// Like [`read`](Self::read), but returns `None` if the file does not exist.
    ///
    /// # Errors
    /// [`ReadError`].
    pub fn find(directory: &dyn Directory) -> Result<Option<Self>, ReadError> {
        match Self::read(directory) {
            Err(ReadError::File(fault)) if fault.kind == ErrorKind::NotFound => Ok(None),
            read => read.map(Some),
        }
    }

    /// Compares these ids with a stored file's. Unlike `==`, this ignores their spelling.
    pub fn compare_with(&self, stored: Option<&Self>) -> Comparison {
        match stored {
            None => Comparison::Absent,
            Some(stored) if stored.cluster_id != self.cluster_id => Comparison::OtherCluster,
            Some(stored) if stored.node_id != self.node_id => Comparison::OtherNode,
            Some(stored) if stored.directory_id == self.directory_id => Comparison::Same,
            Some(stored) if stored.directory_id.is_none() => Comparison::LacksDirectoryId,
            Some(_) => Comparison::OtherDirectory,
        }
    }

    /// Creates the file if it is missing, or adds a missing directory id. A crash leaves either the
    /// old state or the new file, and repeating the call finishes the job.
    ///
    /// # Errors
    /// [`StoreError`]. No id is ever changed.
    pub fn store_in(
        &self,
        directory: &dyn Directory,
        unix_seconds: i64,
    ) -> Result<Durability, StoreError> {
        directory.lock().map_err(StoreError::File)?;
        let stored = Self::find(directory)?;
        let comparison = self.compare_with(stored.as_ref());
        // Keep the stored spelling, because Apache Kafka compares cluster ids as text.
        let spelling = &stored.as_ref().unwrap_or(self).cluster_id_text;
        let bytes = self.write_spelled(unix_seconds, spelling);
        let written = match comparison {
            Comparison::Same => Ok(()),
            Comparison::Absent => write_temporary_file(directory, &bytes)
                .and_then(|()| directory.rename_exclusively(TEMPORARY_FILE_NAME, FILE_NAME)),
            Comparison::LacksDirectoryId => write_temporary_file(directory, &bytes)
                .and_then(|()| directory.rename_replacing(TEMPORARY_FILE_NAME, FILE_NAME)),
            other => return Err(StoreError::Conflict(other)),
        };
        // Sync even if nothing was written: an earlier call may have failed at this step.
        written
            .and_then(|()| directory.sync())
            .map_err(StoreError::File)
    }
}

fn write_temporary_file(directory: &dyn Directory, bytes: &[u8]) -> Result<(), Fault> {
    if directory.lookup(TEMPORARY_FILE_NAME)?.is_some() {
        directory.remove_file(TEMPORARY_FILE_NAME)?;
    }
    directory.create_file(TEMPORARY_FILE_NAME, bytes, Readers::Everybody)
}
