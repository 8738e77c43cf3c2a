//! Answers the guest's questions about permissions, and takes its hint to read ahead. WASI has neither.
//!
//! The guest reads the symbolic link `NAME/QUESTION`, and the host makes up its target. No real link
//! is ever read. `wasi-cli/format/src/guest/directory.rs` asks the questions.

use krabka_format_formatter::filesystem::Readers;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::internal::meta_properties::TEMPORARY_FILE_NAME;
use krabka_format_native::internal::directory::{
    ReadAhead, entry_permissions, is_restricted, is_world_readable,
};
use wasi_common::{Error, ErrorExt};

use super::GuestDirectory;
use crate::files::errno::error;
use crate::grant::{ITSELF, Operation, PARENT};

impl GuestDirectory {
    pub(super) fn answer(&self, path: &str) -> Result<String, Error> {
        match path.split_once('/') {
            Some((name, "permissions")) if name != PARENT => {
                if name != ITSELF {
                    self.require(name, Operation::Inspect)?;
                }
                let permissions = entry_permissions(&self.directory, name).map_err(error)?;
                Ok(permissions.encode())
            }
            Some((ITSELF, "read-ahead")) => {
                self.require(ITSELF, Operation::Probe)?;
                let start = || ReadAhead::start(&self.directory);
                self.read_ahead.get_or_init(start);
                Ok(true.to_string())
            }
            Some((ITSELF, "try-file")) => self.try_file(Readers::Everybody),
            Some((ITSELF, "try-private-file")) => self.try_file(Readers::Owner),
            Some((name @ METADATA_PARTITION, "restrict")) => {
                self.require_change(name, Operation::CreateDirectory)?;
                let restricted = self.creator.restrict_directory(&self.directory, name);
                restricted.map_err(error)?;
                Ok("restricted".to_owned())
            }
            Some((name @ METADATA_PARTITION, "is-restricted")) => {
                self.require(name, Operation::Inspect)?;
                Ok(is_restricted(&self.directory, name).to_string())
            }
            Some((name, "is-world-readable")) if name != PARENT => {
                self.require(name, Operation::Inspect)?;
                Ok(is_world_readable(&self.directory, name).to_string())
            }
            Some((name, "try-owner")) => {
                self.require_change(name, Operation::CreateDirectory)?;
                let tried = self
                    .creator
                    .try_owner(&self.directory, name)
                    .map_err(error)?;
                Ok(tried.map_or_else(|| "accepted".to_owned(), |real| real.encode()))
            }
            _ => Err(Error::not_supported()),
        }
    }

    /// Makes a trial where the guest may stage a `meta.properties`. The guest never gets the file.
    fn try_file(&self, readers: Readers) -> Result<String, Error> {
        self.require_change(TEMPORARY_FILE_NAME, Operation::Create)?;
        let trial = self.creator.try_file(&self.directory, readers);
        Ok(trial.map_err(error)?.encode())
    }
}
