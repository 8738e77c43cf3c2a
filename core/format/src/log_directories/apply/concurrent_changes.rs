//! Detects changes by a concurrent process. These checks protect log directories on platforms that
//! cannot lock them.

use super::error::{StepError, file_error};
use super::executor::{Executor, WrittenFile};
use crate::filesystem::{Directory, ErrorKind, Fault, Operation, in_blocks, join};
use crate::layout::Layout;
use crate::layout::METADATA_PARTITION;
use crate::log_directories::steps::Place;
use crate::meta_properties::{FILE_NAME, MetaProperties, ReadError};

/// Larger files are compared block by block, so that they are not in memory twice.
const MAX_SINGLE_READ_BYTES: usize = 1 << 20;

impl Executor<'_> {
    /// Renames a file to its final name. If an entry with that name exists already, the error has
    /// the path of that entry.
    pub(super) fn publish(&mut self, place: Place, from: &str, to: &str) -> Result<(), StepError> {
        self.refuse_another_metadata_log(place)?;
        let path = self.path(place);
        let published = self.handle(place)?.rename_exclusively(from, to);
        published.map_err(|fault| match fault.kind {
            ErrorKind::AlreadyExists => {
                file_error(Fault::new(Operation::Create, fault.kind), join(&path, to))
            }
            _ => file_error(fault, join(&path, from)),
        })
    }

    /// Checks that a log directory holds no metadata log, unless this run wrote it. Another run may
    /// use the log directory as its metadata log directory. No node starts with a metadata log in
    /// a data directory.
    fn refuse_another_metadata_log(&mut self, place: Place) -> Result<(), StepError> {
        let mut directories = self.written.iter().map(|file| file.directory);
        let has_written_log = directories
            .any(|directory| directory != place && self.log_directory(directory) == Some(place));
        if self.keeps_metadata_log(place)
            || has_written_log
            || self.with_private_log.contains(&place)
        {
            return Ok(());
        }
        let path = self.path(place);
        match self.handle(place)?.lookup(METADATA_PARTITION) {
            Ok(None) => Ok(()),
            Ok(Some(_)) => Err(StepError::Formatted { path }),
            Err(fault) => Err(file_error(fault, join(&path, METADATA_PARTITION))),
        }
    }

    /// Checks that the files that this run wrote in a log directory still have the same
    /// content.
    pub(super) fn verify_written_files(&mut self, place: Place) -> Result<(), StepError> {
        for WrittenFile {
            directory,
            name,
            bytes,
        } in self.written.clone()
        {
            if self.log_directory(directory) != Some(place) {
                continue;
            }
            let path = join(&self.path(directory), name);
            match has_content(self.handle(directory)?, name, bytes) {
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
                Err(fault) => return Err(file_error(fault, path)),
            }
        }
        Ok(())
    }

    /// Checks, before a change in a log directory, that its `meta.properties` is as it was at the
    /// survey. Since then, another run may have published the directory, or a broker may have added
    /// a directory id at its start.
    pub(super) fn require_unchanged_meta_properties(
        &mut self,
        place: Place,
    ) -> Result<(), StepError> {
        let Some(place) = self.log_directory(place) else {
            return Ok(());
        };
        let path = self.path(place);
        let surveyed = self.surveyed_meta_properties(place);
        let handle = self.handle(place)?;
        let is_same = match surveyed {
            None => handle.lookup(FILE_NAME).map(|found| found.is_none()),
            // Kafka's rules accept every file that krabka's do, so they serve both layouts.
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
            Err(fault) => Err(file_error(fault, join(&path, FILE_NAME))),
        }
    }
}

/// Returns whether the file `name` contains exactly `bytes`.
fn has_content(directory: &dyn Directory, name: &str, bytes: &[u8]) -> Result<bool, Fault> {
    if bytes.len() <= MAX_SINGLE_READ_BYTES {
        return Ok(directory.read(name, bytes.len())? == bytes);
    }
    let mut file = directory.open_file(name)?;
    let size = file.size();
    let mut rest = Some(bytes);
    in_blocks(file.as_mut(), size, &mut |block| {
        rest = rest.and_then(|rest| rest.strip_prefix(block));
        Ok(())
    })?;
    Ok(rest.is_some_and(<[u8]>::is_empty))
}
