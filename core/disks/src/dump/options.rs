//! The options of a dump.

use krabka_format_formatter::internal::layout::{METADATA_PARTITION, OBSERVER, is_aside};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::internal::records::kafka::log::Log;

use super::filter::Filter;

/// The output format of a dump, and its filters.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate flag")]
pub struct Options {
    /// The form of the output.
    pub form: OutputFormat,
    /// The kind of records to print: metadata or, with `--deep-iteration`, the records of a topic.
    pub log: Log,
    /// The records to print.
    pub filter: Filter,
    /// True if only the content of the records is printed (`--skip-record-metadata`).
    pub skip_record_metadata: bool,
    /// The maximum number of bytes to read from a log (`--max-bytes`); `None` for all.
    pub max_bytes: Option<u64>,
    /// True if the dump ends with a summary of the records that were shown.
    pub summary: bool,
    /// True if [`OutputFormat::Text`] prints times in the format of RFC 3339.
    pub iso_time: bool,
    /// True if keys of credentials and configured secrets are printed (`--no-redact`).
    pub shows_secrets: bool,
    /// True if [`OutputFormat::State`] prints one JSON object.
    pub state_as_json: bool,
    /// True if [`OutputFormat::State`] prints only the names of the topics, one in each line.
    pub topic_names: bool,
}

/// The output format of a dump.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum OutputFormat {
    /// The lines of `kafka-dump-log`.
    #[default]
    Text,
    /// One JSON object per record.
    Json,
    /// One line per file or directory: a [`Verdict`](super::Verdict).
    Verdict,
    /// The metadata of the cluster as of the last record. The files have to be read in the order of
    /// [`sort_paths`](super::sort_paths).
    State,
}

/// Returns whether a dump in this form reads the sub-directories with this name.
pub fn reads_directory(name: &str, form: OutputFormat) -> bool {
    match form {
        _ if name == METADATA_PARTITION => true,
        OutputFormat::Verdict => !is_aside(name) && PartitionName::parse(name).is_some(),
        OutputFormat::State => name == OBSERVER,
        OutputFormat::Text | OutputFormat::Json => false,
    }
}
