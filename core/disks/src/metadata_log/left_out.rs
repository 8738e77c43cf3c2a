//! Counts the directory entries that `--verify` does not read, for the directory's verdict.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt;

use krabka_format_formatter::internal::shown::{Shown, counted};

use super::file_name::is_without_records;

/// The maximum number of names of unknown entries to keep.
const MAX_NAMES: usize = 5;

/// The suffix that a node adds to the name of a file before it removes the file.
const DELETED_SUFFIX: &str = ".deleted";

/// The entries of a directory that are not read. All entries are counted. The first unknown entries
/// are also named.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeftOut {
    /// The number of Kafka's files without records: indexes, checkpoints of offsets, locks.
    pub without_records: u64,
    /// The number of files that the node is about to remove:
    /// `00000000000000000000.log.deleted`.
    pub deleted: u64,
    /// The number of all other entries.
    pub unknown: u64,
    /// The names of the first unknown entries.
    pub names: Vec<String>,
}

impl LeftOut {
    /// Adds an entry.
    pub(crate) fn add(&mut self, name: String) {
        let add = |count: &mut u64| *count = count.saturating_add(1);
        if is_without_records(&name) {
            add(&mut self.without_records);
        } else if name.ends_with(DELETED_SUFFIX) {
            add(&mut self.deleted);
        } else {
            add(&mut self.unknown);
            if self.names.len() < MAX_NAMES {
                self.names.push(name);
            }
        }
    }
}

/// Formats the end of a verdict's line. The text is empty if no entry was left out.
impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts: Vec<String> = Vec::new();
        for (count, label) in [
            (self.without_records, "without records"),
            (self.deleted, "to be deleted"),
        ] {
            if count > 0 {
                parts.push(format!("{} {label}", counted(count, "file", "files")));
            }
        }
        parts.extend(self.names.iter().map(|name| Shown(name).to_string()));
        let named = u64::try_from(self.names.len()).unwrap_or(u64::MAX);
        let more = self.unknown.saturating_sub(named);
        if more > 0 {
            parts.push(format!("{more} more"));
        }
        if parts.is_empty() {
            return Ok(());
        }
        write!(f, "; left out: {}", parts.join(", "))
    }
}
