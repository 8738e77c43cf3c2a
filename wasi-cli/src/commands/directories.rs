//! The flags that name log directories.

use clap::{ArgAction, Args};
use krabka_format_command::usage::Usage;
use krabka_format_formatter::internal::binder::{
    NO_DIRECTORY, log_directories, metadata_log_directory,
};

// The log directories of one node. Not a doc comment, because clap would print it in the help.
#[derive(Debug, Clone, Args)]
pub(crate) struct DirectoryArguments {
    /// A log directory; the first is the metadata log directory
    #[arg(value_name = "DIR", required_unless_present = "log_dir")]
    directories: Vec<String>,

    /// A log directory; repeatable or comma-separated
    #[arg(long, value_name = "DIR", action = ArgAction::Append)]
    log_dir: Vec<String>,

    /// The metadata log directory [default: the first log directory]
    #[arg(long, value_name = "DIR")]
    metadata_log_dir: Option<String>,
}

/// The log directories that the flags name.
pub(crate) struct LogDirectories {
    /// The paths without duplicates, with the metadata log directory first.
    pub(crate) paths: Vec<String>,
    /// True if the metadata log directory is among `log.dirs`, or `None` if no flag says.
    pub(crate) metadata_holds_partitions: Option<bool>,
}

impl DirectoryArguments {
    pub(crate) const fn names_metadata_dir(&self) -> bool {
        self.metadata_log_dir.is_some()
    }

    /// Combines the flags and operands. As in a format, a `--log-dir` may list several paths.
    pub(crate) fn resolve(&self) -> Result<LogDirectories, Usage> {
        if self.directories.iter().any(String::is_empty) {
            return Err(Usage::invalid_value("", "<DIR>", NO_DIRECTORY));
        }
        let mut listed = if self.log_dir.is_empty() {
            Vec::new()
        } else {
            log_directories(&self.log_dir).map_err(Usage::new)?
        };
        listed.extend_from_slice(&self.directories);
        let metadata = metadata_log_directory(self.metadata_log_dir.clone()).map_err(Usage::new)?;
        let metadata_holds_partitions = match &metadata {
            Some(metadata) => Some(listed.contains(metadata)),
            None => (!self.log_dir.is_empty()).then_some(true),
        };
        let mut paths: Vec<String> = Vec::new();
        for path in metadata.into_iter().chain(listed) {
            if !paths.contains(&path) {
                paths.push(path);
            }
        }
        Ok(LogDirectories {
            paths,
            metadata_holds_partitions,
        })
    }
}
