//! The subdirectories of a directory that is not formatted.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Survey, SurveyedDirectory};
use crate::filesystem::{Entry, EntryKind};
use crate::layout::METADATA_PARTITION;
use crate::meta_properties::FILE_NAME;
use crate::ordered;

/// The maximum number of entries that are listed.
const MAX_ENTRIES: usize = 100_000;

impl Survey {
    /// Lists the names of the subdirectories, sorted, except those that lead to another log
    /// directory of this run.
    pub(crate) fn other_subdirectories(&self, parent: &SurveyedDirectory) -> Vec<String> {
        let listed = parent
            .handle()
            .and_then(|handle| handle.list(MAX_ENTRIES).ok());
        let mut entries: Vec<Entry> = listed.unwrap_or_default();
        entries.retain(|entry| {
            entry.kind == EntryKind::Directory && !self.leads_to_log_directory(parent, entry)
        });
        ordered::sort_by(&mut entries, Ord::cmp);
        entries.into_iter().map(|entry| entry.name).collect()
    }

    /// Returns the name of the first subdirectory that is itself a log directory. The given path is
    /// then probably one level above the node's data.
    pub(crate) fn log_directory_below(&self, parent: &SurveyedDirectory) -> Option<String> {
        let handle = parent.handle()?;
        let is_log_directory = |name: &String| {
            handle.open_directory(name).is_ok_and(|subdirectory| {
                let has = |entry| matches!(subdirectory.lookup(entry), Ok(Some(_)));
                has(FILE_NAME) || has(METADATA_PARTITION)
            })
        };
        let mut names = self.other_subdirectories(parent).into_iter();
        names.find(is_log_directory)
    }
}
