//! Compares a `meta.properties` with the one of a log directory, and writes it there.

use thiserror::Error;

use super::{FILE_NAME, MetaProperties, ReadError, TEMPORARY_FILE_NAME};
use crate::filesystem::{Directory, Durability, ErrorKind, Fault, Readers};

/// How the `meta.properties` of a log directory compares with the expected one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[non_exhaustive]
pub enum Comparison {
    /// The directory has none.
    #[display("it is missing")]
    Absent,
    /// It has the same ids, in whichever spelling.
    #[display("it has the same ids")]
    Same,
    /// It has the same cluster and node, but no directory id, as Kafka before 3.7 writes it.
    #[display("it lacks the directory id")]
    LacksDirectoryId,
    /// It has another cluster id.
    #[display("it has another cluster id")]
    OtherCluster,
    /// It has the same cluster, and another node id.
    #[display("it has another node id")]
    OtherNode,
    /// It has the same cluster and node, and another directory id.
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
    /// Does what [`read`](Self::read) does, but returns `None` if the directory has no such file.
    ///
    /// # Errors
    /// [`ReadError`].
    pub fn find(directory: &dyn Directory) -> Result<Option<Self>, ReadError> {
        match Self::read(directory) {
            Err(ReadError::File(fault)) if fault.kind == ErrorKind::NotFound => Ok(None),
            read => read.map(Some),
        }
    }

    /// Compares the ids of a stored file with these. Unlike `==`, it ignores their spelling.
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

    /// Writes the file into a directory that has none, or adds the directory id. After a crash, the
    /// directory has the earlier file or the new one, and the same call finishes the job.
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
        // Nodes of Apache Kafka compare the cluster id as text.
        let spelling = &stored.as_ref().unwrap_or(self).cluster_id_text;
        let bytes = self.write_spelled(unix_seconds, spelling);
        let written = match comparison {
            Comparison::Same => Ok(()),
            Comparison::Absent => stage(directory, &bytes)
                .and_then(|()| directory.rename_exclusively(TEMPORARY_FILE_NAME, FILE_NAME)),
            Comparison::LacksDirectoryId => stage(directory, &bytes)
                .and_then(|()| directory.rename_replacing(TEMPORARY_FILE_NAME, FILE_NAME)),
            other => return Err(StoreError::Conflict(other)),
        };
        // An earlier call may have failed at this sync.
        written
            .and_then(|()| directory.sync())
            .map_err(StoreError::File)
    }
}

fn stage(directory: &dyn Directory, bytes: &[u8]) -> Result<(), Fault> {
    if directory.lookup(TEMPORARY_FILE_NAME)?.is_some() {
        directory.remove_file(TEMPORARY_FILE_NAME)?;
    }
    directory.create_file(TEMPORARY_FILE_NAME, bytes, Readers::Everybody)
}
