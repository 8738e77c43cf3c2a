//! Refuses `dump --state` if it was given only *data disks*: log directories without the metadata
//! log. Their state would be mistaken for that of an empty cluster.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::filesystem::Directory;
use krabka_format_formatter::internal::layout::{
    BROKER_FILES, METADATA_PARTITION, OBSERVER, SEEDED_FILES,
};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::{Code, Note};

use crate::metadata_log::file_name::FileKind;
use crate::metadata_log::order::list;

/// Tracks whether any input of `--state` may hold metadata.
#[derive(Debug, Default)]
pub(super) struct StateInputs {
    first_data_disk: Option<String>,
    has_other_input: bool,
}

impl StateInputs {
    pub(super) const fn add_file(&mut self) {
        self.has_other_input = true;
    }

    pub(super) fn add_directory(&mut self, path: &str, directory: &dyn Directory) {
        if is_data_disk(directory) {
            self.first_data_disk.get_or_insert_with(|| path.into());
        } else {
            self.has_other_input = true;
        }
    }

    /// Returns the reason why there is no state, if only data disks were given.
    pub(super) fn refusal(&self) -> Option<Note> {
        if self.has_other_input {
            return None;
        }
        let text = format!(
            "{} has no metadata log, so it does not show the cluster. Pass the log directory \
             that contains {METADATA_PARTITION}: metadata.log.dir, or the first of log.dirs.",
            Shown(self.first_data_disk.as_ref()?)
        );
        Some(Note::new(Code::NothingInIt, text))
    }
}

/// Returns whether a directory is formatted, but holds no current metadata. Kafka's tool may write
/// bootstrap records into every log directory, but they are current only until the first start.
fn is_data_disk(directory: &dyn Directory) -> bool {
    let entries = list(directory).unwrap_or_default();
    let has_any = |names: &[&str]| entries.iter().any(|entry| names.contains(&&*entry.name));
    let has_current_bootstrap_records = has_any(&SEEDED_FILES) && !has_any(&BROKER_FILES);
    let has_log = entries.iter().any(|entry| {
        matches!(
            FileKind::from_name(&entry.name),
            FileKind::Segment(_) | FileKind::Checkpoint(_)
        )
    });
    has_any(&[FILE_NAME])
        && !has_any(&[METADATA_PARTITION, OBSERVER])
        && !has_current_bootstrap_records
        && !has_log
}
