//! Converts the flags of `dump` to the core's options.

use std::mem;

use krabka_format_command::console::Console;
use krabka_format_command::system;
use krabka_format_disks::dump::{Filter, GivenTime, Options, OutputFormat, sort_paths};
use krabka_format_formatter::internal::records::kafka::log::Log;
use krabka_format_formatter::{ExitCode, Note};

use super::arguments::DumpArguments;
use crate::commands::config_files::{
    ConfigFiles, ConfiguredDirectories, Selection, WithDirectories,
};

/// The maximum number of bytes that Kafka's tool reads of a segment. As the value of
/// `--max-bytes`, this number means that there is no limit.
const UNLIMITED_BYTES: u64 = 0x7fff_ffff;

/// One invocation of `dump`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DumpInvocation {
    /// The files and directories, in the order of reading. A run adds those of `-c`.
    pub paths: Vec<String>,
    /// The options of the dump.
    pub options: Options,
    /// True if `--json` was given. With `--verify`, all verdicts are then one JSON object.
    pub json: bool,
    /// True if the program waits for more records after the last record.
    pub follow: bool,
    /// The notes on the arguments.
    pub(super) notes: Vec<Note>,
    configs: ConfigFiles,
}

impl DumpInvocation {
    pub(crate) fn new(arguments: DumpArguments) -> Self {
        let notes = arguments.notes().collect();
        let filter = Filter {
            types: arguments.types,
            from: arguments.from,
            to: arguments.to,
            since_ms: arguments.since.map(GivenTime::ms),
            until_ms: arguments.until.map(GivenTime::ms),
            topic: arguments.topic,
        };
        let mut options = Options {
            form: if arguments.verify {
                OutputFormat::Verdict
            } else if arguments.state || arguments.topics {
                OutputFormat::State
            } else if arguments.json {
                OutputFormat::Json
            } else {
                OutputFormat::Text
            },
            ..Options::default()
        };
        if arguments.deep_iteration {
            options.log = Log::Partition;
        }
        options.filter = filter;
        options.skip_record_metadata = arguments.skip_record_metadata;
        options.max_bytes = arguments.max_bytes.filter(|bytes| *bytes < UNLIMITED_BYTES);
        options.summary = arguments.summary;
        options.iso_time = arguments.iso_time;
        options.shows_secrets = arguments.no_redact;
        options.state_as_json = arguments.json;
        options.topic_names = arguments.topics;
        let mut invocation = Self {
            paths: arguments.paths,
            options,
            json: arguments.json,
            follow: arguments.follow,
            notes,
            configs: arguments.configs,
        };
        if invocation.configs.files().is_empty() {
            invocation.order_paths();
        }
        invocation
    }

    /// Adds the directories of `-c` to the paths.
    ///
    /// # Errors
    /// The exit code, if a configuration names no log directories. The reason was printed.
    pub fn with_directories(
        &self,
        system: &mut dyn system::System,
        console: &mut dyn Console,
    ) -> Result<WithDirectories<Self>, ExitCode> {
        let selection = if self.options.form == OutputFormat::Verdict {
            Selection::AllDirectories
        } else {
            Selection::MetadataLogDirectory
        };
        let mut invocation = self.clone();
        let configs = mem::take(&mut invocation.configs);
        // `dump --json` does not print errors as JSON.
        let directories = configs.read_directories(selection, false, system, console)?;
        if !directories.is_empty() {
            configs.insert(&directories, &mut invocation.paths);
            invocation.order_paths();
        }
        Ok(WithDirectories {
            invocation,
            configured: ConfiguredDirectories(directories),
        })
    }

    /// Sorts the paths by offset, if the records are replayed or counted.
    fn order_paths(&mut self) {
        if self.options.form == OutputFormat::State || self.options.summary {
            sort_paths(&mut self.paths);
        }
    }
}
