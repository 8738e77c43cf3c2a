//! Lists the subdirectories of each *foreign* directory, which is neither formatted nor empty. They
//! reveal a path that is one level too high, and names on which a broker fails.

use alloc::string::String;
use alloc::vec::Vec;

use super::{State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, EntryKind};
use crate::layout::METADATA_PARTITION;
use crate::meta_properties::FILE_NAME;

/// The maximum number of entries that are listed.
const MAX_ENTRIES: usize = 100_000;

/// The subdirectories of a foreign directory, except those that lead to another log directory of
/// the run.
#[derive(Debug, Default)]
pub(crate) struct Subdirectories {
    /// The names, sorted.
    pub(crate) names: Vec<String>,
    /// The first subdirectory that is itself a log directory. The given path is then probably one
    /// level above the node's data.
    pub(crate) log_directory: Option<String>,
}

impl Survey {
    /// Lists the subdirectories of each foreign directory, so that planning needs no I/O.
    pub(super) fn list_subdirectories(&mut self) {
        let listed: Vec<Option<Subdirectories>> = self
            .directories
            .iter()
            .map(|directory| self.subdirectories_of(directory))
            .collect();
        for (directory, subdirectories) in self.directories.iter_mut().zip(listed) {
            if let Some(subdirectories) = subdirectories {
                directory.subdirectories = subdirectories;
            }
        }
    }

    fn subdirectories_of(&self, parent: &SurveyedDirectory) -> Option<Subdirectories> {
        let is_foreign = matches!(parent.state, State::Foreign { .. });
        let handle = parent.handle().filter(|_| is_foreign)?;
        let mut entries = handle.list(MAX_ENTRIES).unwrap_or_default();
        entries.retain(|entry| {
            entry.kind == EntryKind::Directory && !self.leads_to_log_directory(parent, entry)
        });
        let mut names: Vec<String> = entries.into_iter().map(|entry| entry.name).collect();
        names.sort_unstable();
        let log_directory = names.iter().find(|name| is_log_directory(handle, name));
        Some(Subdirectories {
            log_directory: log_directory.cloned(),
            names,
        })
    }
}

fn is_log_directory(parent: &dyn Directory, name: &str) -> bool {
    parent.open_directory(name).is_ok_and(|subdirectory| {
        let has = |entry| matches!(subdirectory.lookup(entry), Ok(Some(_)));
        has(FILE_NAME) || has(METADATA_PARTITION)
    })
}
