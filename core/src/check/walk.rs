//! The files that `check` takes from a directory.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::file_kind::is_named_yaml;
use crate::filesystem::{Directory, EntryKind, ErrorKind, Fault, Filesystem, Operation, join};

/// The maximum number of entries of all directories together, and their maximum depth.
const MOST_ENTRIES: usize = 100_000;
const MOST_DEPTH: usize = 32;

/// What a directory and those below it hold, each in the order of the names.
#[derive(Default)]
pub(super) struct Walk {
    /// The files of YAML and JSON.
    pub(super) files: Vec<String>,
    /// The charts of Helm, whose files are templates.
    pub(super) charts: Vec<String>,
    entries: usize,
}

impl Walk {
    /// Leaves out hidden entries, and follows no link to a directory.
    pub(super) fn of(filesystem: &dyn Filesystem, path: &str) -> Result<Self, Fault> {
        let mut walk = Self::default();
        walk.add(&*filesystem.open(path)?.directory, path, 0)?;
        Ok(walk)
    }

    fn add(&mut self, directory: &dyn Directory, path: &str, depth: usize) -> Result<(), Fault> {
        let mut entries = directory.list(MOST_ENTRIES + 1)?;
        self.entries = self.entries.saturating_add(entries.len());
        if self.entries > MOST_ENTRIES || depth > MOST_DEPTH {
            let why = format!(
                "it has more than {MOST_ENTRIES} entries, or {MOST_DEPTH} levels of directories"
            );
            return Err(Fault::new(Operation::List, ErrorKind::Other(why)));
        }
        if entries.iter().any(|entry| entry.name == "Chart.yaml") {
            self.charts.push(path.into());
            return Ok(());
        }
        entries.sort();
        for entry in entries.iter().filter(|entry| !entry.name.starts_with('.')) {
            let (name, below) = (&entry.name, join(path, &entry.name));
            // Compose applies an override file to the file beside it.
            let is_wanted = (is_named_yaml(name) && !name.contains(".override."))
                || name.rsplit('.').next() == Some("json");
            match entry.kind {
                EntryKind::Directory => {
                    self.add(
                        &*directory.open_directory(name)?,
                        &below,
                        depth.saturating_add(1),
                    )?;
                }
                EntryKind::File | EntryKind::SymbolicLink if is_wanted => self.files.push(below),
                _ => {}
            }
        }
        Ok(())
    }
}
