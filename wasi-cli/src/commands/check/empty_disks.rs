//! The machine on which `check` runs a format: its disks are empty, and its clock is before any deadline.

use krabka_format_config::properties::{Disks, StoredIds};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Operation, ReadFile};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_formatter::memory::MemoryFilesystem;

#[derive(Default)]
pub(super) struct EmptyDisks<'a> {
    filesystem: MemoryFilesystem,
    /// The only input file: that of `--add-scram-file`.
    pub(super) credentials: Option<&'a str>,
    draws: u64,
}

fn not_found() -> Fault {
    Fault::new(Operation::Open, ErrorKind::NotFound)
}

impl InputFiles for EmptyDisks<'_> {
    fn read_input_file(&self, _: &str, _: usize) -> Result<Vec<u8>, Fault> {
        self.credentials.map(Vec::from).ok_or_else(not_found)
    }

    fn is_input_file_exposed(&self, _: &str) -> bool {
        false
    }

    fn open_input_file(&self, _: &str) -> Result<Box<dyn ReadFile>, Fault> {
        Err(not_found())
    }
}

impl Platform for EmptyDisks<'_> {
    fn filesystem(&self) -> &dyn Filesystem {
        &self.filesystem
    }

    fn now_ms(&self) -> i64 {
        0
    }
}

/// The ids are never written, so they only have to differ.
impl Entropy for EmptyDisks<'_> {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.draws += 1;
        Ok((1 << 126 | u128::from(self.draws)).to_be_bytes())
    }
}

impl Disks for EmptyDisks<'_> {
    fn ids(&self, _: &str) -> Option<StoredIds> {
        None
    }

    fn metadata_level(&self, _: &str) -> Option<i16> {
        None
    }
}
