//! The interface for brokers and restore tools.

use std::ffi::OsString;

use krabka_format_command::render::{Line, Stream};
use krabka_format_command::system::Inputs;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::format::{self, FailedRun, Report, Request, RunOptions};
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_native::NativeFilesystem;
use krabka_format_os::ThisProcess;

use crate::dispatch::{self, Caller};

/// The result of a run: its exit code, its report and its output.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outcome {
    /// The exit code with which the program would end.
    pub exit_code: ExitCode,
    /// The report of a run that formats, if the run got as far as reading the log directories.
    pub report: Option<Report>,
    /// The lines that the program would print. The lines of each stream are in order.
    pub lines: Vec<Line>,
}

impl Outcome {
    /// Returns the lines of one stream.
    pub fn lines_of(&self, stream: Stream) -> impl Iterator<Item = &str> {
        let lines = self.lines.iter();
        lines
            .filter(move |line| line.stream() == stream)
            .map(Line::text)
    }
}

/// Formats the log directories of a request on the operating system's file system.
/// [`Settings::check`](crate::Settings::check) creates a request, and [`Request::with_seed`]
/// adds credentials and other records. [`format::run`] takes another file system or clock.
///
/// # Errors
/// [`FailedRun`], with the error and the report of the run up to this error.
///
/// ```
/// use krabka_format::{Error, NodeId, RunOptions, Settings, format};
///
/// # fn main() -> Result<(), Error> {
/// # let directory = tempfile::tempdir().expect("a temporary directory");
/// # let path = directory.path().to_str().expect("it is UTF-8");
/// let request = Settings::new([path], NodeId::new(1)?).check()?;
/// let mut options = RunOptions::default();
/// options.dry_run = true;
/// let report = format(&request, &options)?;
/// assert_eq!((report.planned(), report.changed), (1, false));
/// # Ok(())
/// # }
/// ```
pub fn format(request: &Request, options: &RunOptions) -> Result<Report, Box<FailedRun>> {
    let mut platform = ThisProcess::new(NativeFilesystem);
    format::run(request, options, &mut platform, &mut |_| {})
}

/// Runs a command line, as the program does. As in [`std::env::args_os`], the first argument
/// is the name of the program. No environment variable is read. `dump --follow` is a usage error,
/// since the lines are returned when the run has ended.
///
/// The lines of a native run that failed midway name the log directories that it had begun. With
/// `--sandbox`, they name all directories that the run was to format, or none.
///
/// With `--sandbox`, a failed system call can make wasmtime panic. The panic hook of the calling
/// program then runs, and the run ends with exit code 4.
///
/// ```
/// use krabka_format::{Stream, run_from_args};
///
/// let outcome = run_from_args(["krabka-format", "--node-id", "1"]);
/// assert_eq!(outcome.exit_code.number(), 2);
/// let usage = outcome.lines_of(Stream::Stderr).next().unwrap();
/// assert!(usage.contains("--log-dir"));
/// ```
pub fn run_from_args<A: Into<OsString>>(arguments: impl IntoIterator<Item = A>) -> Outcome {
    run_from_args_with_records(arguments, Vec::new())
}

/// Does what [`run_from_args`] does, and also writes records of the caller, such as restored
/// topics, configurations and quotas. Each topic must come before its partitions and its
/// configuration. The records are written after the feature levels, and before the credentials and
/// the access control entries.
///
/// With `--sandbox`, records are a usage error: the guest cannot get them.
///
/// The records can come from a backup. krabka's and Kafka's encodings leave out different fields,
/// and the run adds these fields. The names and values of settings and quotas are not checked.
///
/// Feature levels among the records replace the defaults, and level 0 turns a feature off. A
/// feature without a record gets its default for the metadata.version. A level is refused if it
/// contradicts `--feature`, the metadata.version of `--release-version`, or the quorum mode.
///
/// Node ids in the records must be from 0 to 2147483647. In a dynamic quorum or with
/// `--kafka-version`, records that name the directories of a partition need metadata.version 3.7-IV2
/// or later. If a record cannot be written, the run changes nothing and ends with exit code 4.
///
/// ```
/// use krabka_format::records::{Topic, read_records_file};
/// use krabka_format::{ExitCode, MetadataRecord, Uuid, run_from_args_with_records};
///
/// let directory = tempfile::tempdir()?;
/// let topic = MetadataRecord::Topic(Topic {
///     name: "orders".to_owned(),
///     topic_id: Uuid::from_bytes([1; 16]),
///     partitions: 3,
///     replication_factor: 1,
/// });
/// let path = directory.path().to_str().ok_or("it is not UTF-8")?;
/// let arguments = ["restore-tool", "--node-id", "1", "--log-dir", path];
/// let outcome = run_from_args_with_records(arguments, vec![topic.clone()]);
/// assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
///
/// let written = std::fs::read(directory.path().join("bootstrap.records.bin"))?;
/// assert!(read_records_file(&written)?.contains(&topic));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn run_from_args_with_records<A: Into<OsString>>(
    arguments: impl IntoIterator<Item = A>,
    records: Vec<MetadataRecord>,
) -> Outcome {
    let inputs = Inputs {
        arguments: arguments.into_iter().map(Into::into).collect(),
        ..Inputs::default()
    };
    let mut lines = Vec::new();
    let ended = dispatch::run(&inputs, records, Caller::Library, &mut lines);
    // The process continues, and the arguments may hold a password.
    inputs.wipe();
    Outcome {
        exit_code: ended.exit_code,
        report: ended.report,
        lines,
    }
}
