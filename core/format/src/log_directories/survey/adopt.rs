//! The directories that are formatted although they have foreign entries. No foreign entry is
//! changed.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Leftovers, State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, Entry, EntryKind, Fault, components};
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, METADATA_PARTITION, ZERO_CHECKPOINT, is_unfinished_zero_checkpoint,
};
use crate::log_directories::unfinished::reads_as_left;
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The maximum number of entries that are read from the directory of a metadata log.
const MOST_ENTRIES: usize = 100_000;

/// What a run leaves as it is in a directory that it formats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kept {
    Entries,
    /// Also a metadata log to which a node has written. It needs no first records.
    MetadataLog,
}

/// The foreign directories that a run formats too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Adoption {
    /// All, as `kafka-storage` does.
    All,
    /// Those whose foreign entries only lead to other log directories of the node. An interrupted
    /// run may have created these entries (INV-2).
    AroundLogDirectories,
}

impl Survey {
    /// Lets the run format foreign directories, as far as it can without changing their entries.
    pub(crate) fn adopt_foreign(&mut self, adoption: Adoption) {
        self.adoption = Some(adoption);
        let directories = self.directories.iter();
        let around: Vec<bool> = directories.map(|outer| self.is_around(outer)).collect();
        for (index, (directory, is_around)) in self.directories.iter_mut().zip(around).enumerate() {
            if is_around || adoption == Adoption::All {
                directory.adopt(index == 0, is_around);
            }
        }
    }

    /// Returns whether a directory is foreign only because other log directories are inside it.
    fn is_around(&self, outer: &SurveyedDirectory) -> bool {
        let State::Foreign { entries, more } = &outer.state else {
            return false;
        };
        let leads_on = |entry| self.leads_to_log_directory(outer, entry);
        !more && entries.iter().all(leads_on)
    }

    pub(super) fn leads_to_log_directory(&self, outer: &SurveyedDirectory, entry: &Entry) -> bool {
        let mut way = components(&outer.path);
        way.push(&entry.name);
        let mut paths = self.directories.iter().map(|inner| &inner.path);
        entry.kind == EntryKind::Directory
            && paths.any(|path| {
                path.starts_with('/') == outer.path.starts_with('/')
                    && components(path).starts_with(&way)
            })
    }
}

impl SurveyedDirectory {
    fn adopt(&mut self, is_metadata: bool, is_around: bool) {
        if let (State::Foreign { .. }, None, Some((_, opened))) =
            (&self.state, &self.in_use, &self.opened)
            && let Ok(Some((kept, leftovers))) = room(opened.directory.as_ref(), is_metadata)
        {
            self.kept = match kept {
                Kept::Entries if is_around => None,
                kept => Some(kept),
            };
            self.state = if leftovers == Leftovers::default() {
                State::Empty
            } else {
                State::Interrupted(leftovers)
            };
        }
    }
}

/// Returns what unfinished runs left in the places that this run writes to. Returns `None` if
/// something else is in such a place, or if a data directory has a metadata log.
fn room(directory: &dyn Directory, is_metadata: bool) -> Result<Option<(Kept, Leftovers)>, Fault> {
    let (mut kept, mut leftovers) = (Kept::Entries, Leftovers::default());
    match directory.lookup(METADATA_PARTITION)? {
        None => {}
        Some(EntryKind::Directory) if is_metadata => {
            let log = directory.open_directory(METADATA_PARTITION)?;
            let entries = log.list(MOST_ENTRIES)?.into_iter();
            let names: Vec<String> = entries.map(|entry| entry.name).collect();
            if names.iter().any(|name| name.ends_with("log")) {
                kept = Kept::MetadataLog;
            } else {
                leftovers.metadata_partition = Some(false);
                for name in names {
                    let is_named = name == ZERO_CHECKPOINT || is_unfinished_zero_checkpoint(&name);
                    // The zero checkpoint of Kafka 4.4's static quorum begins like the second file.
                    let likes = [ZERO_CHECKPOINT, BOOTSTRAP_CHECKPOINT];
                    if !is_named || !likes.iter().any(|like| is_left(log.as_ref(), &name, like)) {
                        return Ok(None);
                    }
                    leftovers.in_metadata_partition.push(name);
                }
            }
        }
        Some(_) => return Ok(None),
    }
    let seeds = (is_metadata && kept == Kept::Entries).then_some(BOOTSTRAP_CHECKPOINT);
    for name in seeds.into_iter().chain([TEMPORARY_FILE_NAME]) {
        match directory.lookup(name)? {
            None => {}
            Some(_) if is_left(directory, name, name) => leftovers.files.push(name.into()),
            Some(_) => return Ok(None),
        }
    }
    Ok(directory
        .lookup(FILE_NAME)?
        .is_none()
        .then_some((kept, leftovers)))
}

/// Returns whether a file begins as a formatter begins the file `like`.
fn is_left(directory: &dyn Directory, name: &str, like: &str) -> bool {
    let file = directory.open_file(name);
    file.and_then(|mut file| reads_as_left(like, file.as_mut())) == Ok(true)
}
