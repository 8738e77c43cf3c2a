//! The checks for another process that changes the same log directories. They are needed if
//! the directories cannot be locked.

use super::error::{StepError, file};
use super::run::Run;
use crate::filesystem::{Directory, ErrorKind, Fault, Operation, in_blocks, join};
use crate::layout::Layout;
use crate::layout::METADATA_PARTITION;
use crate::log_directories::steps::Place;
use crate::meta_properties::{FILE_NAME, MetaProperties, ReadError};

const MOST_BYTES_AT_ONCE: usize = 1 << 20;

impl Run<'_> {
    /// Renames a file to its final name. If an entry with that name exists already, the error has
    /// the path of that entry.
    pub(super) fn publish(&mut self, place: Place, from: &str, to: &str) -> Result<(), StepError> {
        self.refuse_another_metadata_log(place)?;
        let path = self.path(place);
        let published = self.handle(place)?.rename_exclusively(from, to);
        published.map_err(|fault| match fault.kind {
            ErrorKind::AlreadyExists => {
                file(Fault::new(Operation::Create, fault.kind), join(&path, to))
            }
            _ => file(fault, join(&path, from)),
        })
    }

    /// Checks that a log directory holds no metadata log, unless this run wrote it. Another run may
    /// use the log directory as its metadata log directory. No node starts with a metadata log in
    /// a data directory.
    fn refuse_another_metadata_log(&mut self, place: Place) -> Result<(), StepError> {
        let written = self.written.iter().map(|(written, ..)| *written);
        let written = written.chain(self.copied.iter().copied());
        let mut below = written.filter(|written| *written != place);
        if self.keeps_metadata_log(place)
            || below.any(|written| self.log_directory(written) == Some(place))
        {
            return Ok(());
        }
        let path = self.path(place);
        match self.handle(place)?.lookup(METADATA_PARTITION) {
            Ok(None) => Ok(()),
            Ok(Some(_)) => Err(StepError::Formatted { path }),
            Err(fault) => Err(file(fault, join(&path, METADATA_PARTITION))),
        }
    }

    /// Checks that the files that this run wrote in a log directory still have the same
    /// content.
    pub(super) fn verify(&mut self, place: Place) -> Result<(), StepError> {
        for (directory, name, bytes) in self.written.clone() {
            if self.log_directory(directory) != Some(place) {
                continue;
            }
            let path = join(&self.path(directory), name);
            match has_bytes(self.handle(directory)?, name, bytes) {
                Ok(false)
                | Err(Fault {
                    kind: ErrorKind::FileTooLarge | ErrorKind::NotARegularFile,
                    ..
                }) => return Err(StepError::Replaced { path }),
                // The umask may keep a run from reading its own files.
                Ok(true)
                | Err(Fault {
                    kind: ErrorKind::PermissionDenied,
                    ..
                }) => {}
                Err(fault) => return Err(file(fault, path)),
            }
        }
        Ok(())
    }

    /// Checks, before a change in a log directory, that its `meta.properties` is as it was at the
    /// survey. Since then, another run may have published the directory, or a broker may have added
    /// a directory id at its start.
    pub(super) fn require_same_marker(&mut self, place: Place) -> Result<(), StepError> {
        let Some(place) = self.log_directory(place) else {
            return Ok(());
        };
        let path = self.path(place);
        let surveyed = self.surveyed_marker(place);
        let handle = self.handle(place)?;
        let is_same = match surveyed {
            None => handle.lookup(FILE_NAME).map(|found| found.is_none()),
            // Kafka reads every file that krabka reads.
            Some(surveyed) => match MetaProperties::read_for(Layout::Kafka, handle) {
                Ok(found) => Ok(found == *surveyed),
                Err(ReadError::Content(_)) => Ok(false),
                Err(ReadError::File(fault)) if fault.kind == ErrorKind::FileTooLarge => Ok(false),
                Err(ReadError::File(fault)) => Err(fault),
            },
        };
        match is_same {
            Ok(true) => Ok(()),
            Ok(false) => Err(StepError::Formatted { path }),
            Err(fault) => Err(file(fault, join(&path, FILE_NAME))),
        }
    }
}

/// Compares a file with its bytes. One with many seeded records is too large to be held twice.
fn has_bytes(directory: &dyn Directory, name: &str, bytes: &[u8]) -> Result<bool, Fault> {
    if bytes.len() <= MOST_BYTES_AT_ONCE {
        return Ok(directory.read(name, bytes.len())? == bytes);
    }
    let mut file = directory.open_file(name)?;
    let (size, mut rest) = (file.size(), Some(bytes));
    in_blocks(file.as_mut(), size, &mut |block| {
        rest = rest.and_then(|rest| rest.strip_prefix(block));
        Ok(())
    })?;
    Ok(rest.is_some_and(<[u8]>::is_empty))
}
