//! Lets a run format a *foreign* directory: one without `meta.properties` that has entries which no
//! interrupted run left.
//!
//! To *adopt* such a directory is to reclassify it as empty or interrupted. Its foreign entries are
//! never changed.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Leftovers, State, Survey, SurveyedDirectory, state_from_entries};
use crate::filesystem::{Directory, Entry, EntryKind, Fault, components};
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, Layout, METADATA_PARTITION, ZERO_CHECKPOINT,
    is_unfinished_zero_checkpoint, temporary_directory_name,
};
use crate::log_directories::unfinished::reads_as_left;
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The maximum number of entries that are read from the directory of a metadata log.
const MAX_METADATA_LOG_ENTRIES: usize = 100_000;

/// The existing content that a run preserves in a directory that it adopts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeptContent {
    /// Foreign entries, without a metadata log.
    Entries,
    /// A metadata log with segments, and any other entries. It needs no bootstrap records.
    MetadataLog,
}

/// The policy that selects the foreign directories to adopt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Adoption {
    /// All, as `kafka-storage` does.
    All,
    /// Those whose foreign entries only lead to other log directories of the node. An interrupted
    /// run may have created these entries (INV-2).
    ParentsOfLogDirectories,
    /// Those whose only foreign entry is a leftover `bootstrap.checkpoint`, for a run that adds this file
    /// to krabka's layout. A power cut can undo the creation of all other files (INV-2).
    KafkaCheckpoint,
}

impl Survey {
    /// Adopts the foreign directories that the policy selects, unless a broker is using them or
    /// their entries conflict with the new files.
    pub(crate) fn adopt_foreign(&mut self, adoption: Adoption) {
        self.adoption = Some(adoption);
        if adoption == Adoption::KafkaCheckpoint {
            let directories = self.directories.iter_mut();
            return directories.for_each(SurveyedDirectory::adopt_kafka_checkpoint);
        }
        let directories = self.directories.iter();
        let parent_flags: Vec<bool> = directories
            .map(|outer| self.holds_only_log_directories(outer))
            .collect();
        for (index, (directory, is_parent)) in
            self.directories.iter_mut().zip(parent_flags).enumerate()
        {
            if is_parent || adoption == Adoption::All {
                directory.adopt(index == 0, is_parent);
            }
        }
    }

    /// Returns whether a directory is foreign only because other log directories are inside it.
    fn holds_only_log_directories(&self, outer: &SurveyedDirectory) -> bool {
        let State::Foreign { entries, more } = &outer.state else {
            return false;
        };
        let is_expected = |entry| self.leads_to_log_directory(outer, entry);
        !more && entries.iter().all(is_expected)
    }

    /// Returns whether `entry` of `outer` is another log directory of this run, or an ancestor of
    /// one. An interrupted run may have left either under its temporary name.
    pub(super) fn leads_to_log_directory(&self, outer: &SurveyedDirectory, entry: &Entry) -> bool {
        let outer_path = components(&outer.path);
        let is_entry =
            |name: &&str| entry.name == *name || entry.name == temporary_directory_name(name);
        let is_below_entry = |path: &String| {
            let inner_path = components(path);
            let below = inner_path.strip_prefix(outer_path.as_slice());
            path.starts_with('/') == outer.path.starts_with('/')
                && below.and_then(<[&str]>::first).is_some_and(is_entry)
        };
        let mut paths = self.directories.iter().map(|inner| &inner.path);
        entry.kind == EntryKind::Directory && paths.any(is_below_entry)
    }
}

impl SurveyedDirectory {
    fn adopt_kafka_checkpoint(&mut self) {
        if self.state.has_only_kafka_checkpoint()
            && let Some(handle) = self.handle()
            && let Ok(state @ State::Interrupted(_)) =
                state_from_entries(&self.path, handle, Layout::Kafka, None)
        {
            self.state = state;
        }
    }

    fn adopt(&mut self, is_metadata: bool, is_parent: bool) {
        if let (State::Foreign { .. }, None, Some((_, opened))) =
            (&self.state, &self.in_use, &self.opened)
            && let Ok(Some(AdoptableContent { kept, leftovers })) =
                inspect_for_adoption(opened.directory.as_ref(), is_metadata)
        {
            self.kept = match kept {
                KeptContent::Entries if is_parent => None,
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

/// The content of a directory that can be adopted.
struct AdoptableContent {
    kept: KeptContent,
    /// The files of an interrupted run, which this run replaces.
    leftovers: Leftovers,
}

/// Inspects the names that a format writes. Returns `None` if a foreign entry has one of them, or
/// if a data directory has a metadata log.
fn inspect_for_adoption(
    directory: &dyn Directory,
    is_metadata: bool,
) -> Result<Option<AdoptableContent>, Fault> {
    let mut kept = KeptContent::Entries;
    let mut leftovers = Leftovers::default();
    match directory.lookup(METADATA_PARTITION)? {
        None => {}
        Some(EntryKind::Directory) if is_metadata => {
            let log = directory.open_directory(METADATA_PARTITION)?;
            let entries = log.list(MAX_METADATA_LOG_ENTRIES)?.into_iter();
            let names: Vec<String> = entries.map(|entry| entry.name).collect();
            let is_segment = |name: &String| matches!(name.rsplit_once('.'), Some((_, "log")));
            if names.iter().any(is_segment) {
                kept = KeptContent::MetadataLog;
            } else {
                leftovers.metadata_partition = Some(false);
                for name in names {
                    if !is_leftover_checkpoint(log.as_ref(), &name) {
                        return Ok(None);
                    }
                    leftovers.in_metadata_partition.push(name);
                }
            }
        }
        Some(_) => return Ok(None),
    }
    let bootstrap_file =
        (is_metadata && kept == KeptContent::Entries).then_some(BOOTSTRAP_CHECKPOINT);
    for name in bootstrap_file.into_iter().chain([TEMPORARY_FILE_NAME]) {
        match directory.lookup(name)? {
            None => {}
            Some(_) if has_signature(directory, name, name) => leftovers.files.push(name.into()),
            Some(_) => return Ok(None),
        }
    }
    Ok(directory
        .lookup(FILE_NAME)?
        .is_none()
        .then_some(AdoptableContent { kept, leftovers }))
}

/// Returns whether a file in `__cluster_metadata-0` is the zero checkpoint of an interrupted run.
fn is_leftover_checkpoint(log: &dyn Directory, name: &str) -> bool {
    let has_checkpoint_name = name == ZERO_CHECKPOINT || is_unfinished_zero_checkpoint(name);
    // For a static quorum, Kafka 4.4's zero checkpoint begins like `bootstrap.checkpoint`.
    has_checkpoint_name
        && (has_signature(log, name, ZERO_CHECKPOINT)
            || has_signature(log, name, BOOTSTRAP_CHECKPOINT))
}

/// Returns whether the file `name` begins like a formatter's file named `signature_name`.
fn has_signature(directory: &dyn Directory, name: &str, signature_name: &str) -> bool {
    let file = directory.open_file(name);
    file.and_then(|mut file| reads_as_left(signature_name, file.as_mut())) == Ok(true)
}
