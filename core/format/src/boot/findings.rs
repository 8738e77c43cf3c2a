//! Reads the state of the log directories when a broker starts, without changing them.

use alloc::string::String;
use alloc::vec::Vec;

use crate::filesystem::{
    EntryKind, ErrorKind, Fault, Filesystem, FsError, Operation, UnmountedVolume, join,
};
use crate::ids::NodeId;
use crate::layout::{LOST_AND_FOUND, Layout, METADATA_PARTITION};
use crate::log_directories::unfinished::is_leftover;
use crate::log_directories::{
    LogEntry, Nesting, State, Survey, SurveyError, SurveyedDirectory, Unreadable, distinct_paths,
    observe_paths, refuse_unreachable, state_from_entries,
};
use crate::meta_properties::TEMPORARY_FILE_NAME;

/// A broker's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct BootSettings {
    /// The metadata log directory: Kafka's `metadata.log.dir` or, if that is not set, the first of
    /// `log.dirs`.
    pub metadata_log_directory: String,
    /// The log directories, in their order. The metadata log directory may be
    /// among them. [`observe`] ignores empty paths.
    pub log_directories: Vec<String>,
    /// The id of the node: Kafka's `node.id`.
    pub node_id: NodeId,
}

impl BootSettings {
    /// Creates the settings of a broker with these log directories. The metadata log
    /// directory may be among them.
    pub fn new<P: Into<String>>(
        metadata_log_directory: impl Into<String>,
        log_directories: impl IntoIterator<Item = P>,
        node_id: NodeId,
    ) -> Self {
        Self {
            metadata_log_directory: metadata_log_directory.into(),
            log_directories: log_directories.into_iter().map(Into::into).collect(),
            node_id,
        }
    }
}

/// The state of a broker's log directories, as [`observe`] found it.
#[derive(Debug)]
pub struct Findings {
    /// The log directories, each once, the metadata log directory first.
    pub survey: Survey,
    /// The directories whose declared volume is not mounted.
    pub unmounted: Vec<UnmountedVolume>,
}

/// Reads the state of a broker's log directories.
///
/// # Errors
/// [`SurveyError`]. Any other problem becomes the [`State`] of its directory.
pub fn observe(
    filesystem: &dyn Filesystem,
    settings: &BootSettings,
) -> Result<Findings, SurveyError> {
    let paths = distinct_paths(
        Some(settings.metadata_log_directory.clone()),
        settings.log_directories.clone(),
    );
    let mut survey = observe_paths(filesystem, &paths, Layout::Krabka, Nesting::default())?;
    for data_directory in survey.directories.iter_mut().skip(1) {
        ignore_lost_and_found(data_directory);
    }
    for directory in &mut survey.directories {
        if let Err(error) = inspect_formatted(directory) {
            directory.state = State::Unreadable(Unreadable::File(error));
        }
    }
    refuse_unreachable(&survey)?;
    let unmounted = filesystem.unmounted_volumes(&paths);
    Ok(Findings { survey, unmounted })
}

/// Reclassifies a directory whose only foreign entry is `lost+found`. The krabka operator uses the
/// root of an added disk as a log directory, and relies on the broker to format it.
fn ignore_lost_and_found(directory: &mut SurveyedDirectory) {
    if let (State::Foreign { entries, .. }, Some((_, opened))) =
        (&directory.state, &directory.opened)
        && matches!(entries.as_slice(), [only] if only.name == LOST_AND_FOUND)
    {
        let path = &directory.path;
        let handle = opened.directory.as_ref();
        directory.state = state_from_entries(path, handle, Layout::Krabka, Some(LOST_AND_FOUND))
            .unwrap_or_else(State::Unreadable);
    }
}

/// Records whether a formatted directory holds a metadata log. If its `meta.properties` must be
/// rewritten, also looks for a leftover `meta.properties.tmp`, which would block the rewrite.
fn inspect_formatted(directory: &mut SurveyedDirectory) -> Result<(), FsError> {
    let (State::Formatted(properties), Some((_, opened))) = (&directory.state, &directory.opened)
    else {
        return Ok(());
    };
    let path = &directory.path;
    let handle = opened.directory.as_ref();
    let lookup = |name| {
        handle
            .lookup(name)
            .map_err(|fault| fault.at(join(path, name)))
    };
    let holds_metadata_log = lookup(METADATA_PARTITION)?.is_some();
    if properties.directory_id().is_none() {
        directory.has_leftover = match lookup(TEMPORARY_FILE_NAME)? {
            None => false,
            Some(EntryKind::File) if is_leftover(path, handle, TEMPORARY_FILE_NAME)? => true,
            // The formatter did not write this entry, so it must not be removed. It blocks the new
            // file.
            Some(_) => {
                let fault = Fault::new(Operation::Create, ErrorKind::AlreadyExists);
                return Err(fault.at(join(path, TEMPORARY_FILE_NAME)));
            }
        };
    }
    directory.metadata_log = holds_metadata_log.then_some(LogEntry::Kept);
    Ok(())
}
