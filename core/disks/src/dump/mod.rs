//! Reads a metadata log offline, prints the lines of `kafka-dump-log --cluster-metadata-decoder`,
//! and reports the damage in the log.
//!
//! [`Dump`] reads files in turn, and prints each to an [`Output`]. [`OutputFormat::Text`] has the lines of
//! Kafka 4.4's tool; `docs/reference/dump.md` lists the differences. Unlike that tool, which may
//! end in a stack trace, [`Dump`] continues after damage.
//!
//! The memory of a dump is bounded, except that [`OutputFormat::State`] holds the state that it prints.

mod data_disks;
mod directory_checks;
mod filter;
mod options;
mod sinks;
mod verified;
mod verify;

use alloc::boxed::Box;
use alloc::vec::Vec;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{Directory, Fault, Filesystem, FsError, ReadFile};
use krabka_format_formatter::internal::diagnostics::DirectoryFacts;

use crate::metadata_log::{Purpose, Scan, Sink, Totals};

pub use crate::metadata_log::content::CONTROL_TYPES;
pub use crate::metadata_log::left_out::LeftOut;
pub use crate::metadata_log::order::{reads_file, sort_paths};
pub use crate::metadata_log::output::{Both, Output};
pub use crate::metadata_log::scan::Wait;
pub use crate::metadata_log::verdict::{Contents, Extent, Findings, NotRead, State, Verdict};
pub use filter::{Filter, GivenTime};
pub(crate) use krabka_format_formatter::internal::date_time::IsoTime;
pub use krabka_format_formatter::internal::date_time::parse_time;
pub use options::{Options, OutputFormat, reads_directory};
pub use verified::{FileState, Verified, VerifiedFile};

/// A dump of several files.
#[derive(derive_more::Debug)]
#[debug("Dump {{ options: {options:?}, .. }}")]
pub struct Dump<'a> {
    options: &'a Options,
    purpose: Purpose,
    sink: Box<dyn Sink>,
    totals: Totals,
    /// The log directories that were verified.
    directories: Vec<DirectoryFacts>,
    state_inputs: data_disks::StateInputs,
    wait: Option<Wait<'a>>,
}

impl<'a> Dump<'a> {
    /// Begins a dump.
    pub fn new(options: &'a Options) -> Self {
        let (purpose, sink) = sinks::from_options(options);
        Self {
            options,
            purpose,
            sink,
            totals: Totals::default(),
            directories: Vec::new(),
            state_inputs: data_disks::StateInputs::default(),
            wait: None,
        }
    }

    /// Begins a dump of a log that a node writes to. After the last record, the dump waits for more
    /// records.
    pub fn following(options: &'a Options, wait: Wait<'a>) -> Self {
        Self {
            wait: Some(wait),
            ..Self::new(options)
        }
    }

    /// Returns whether standard output is still open. If not, the caller should read no more files.
    pub fn goes_on(&mut self, output: &dyn Output) -> bool {
        self.totals.should_continue(output)
    }

    /// Notes that a file or a directory cannot be read. The dump continues with the other files.
    pub fn unreadable(&mut self, error: &FsError, output: &mut dyn Output) {
        self.scan(output).unreadable(error);
    }

    /// Returns whether the dump reads the file at `path`. If not, it reports the reason. The text
    /// for an unknown file is Kafka's.
    pub fn reads(&mut self, path: &str, output: &mut dyn Output) -> bool {
        self.scan(output).reads(path)
    }

    /// Reads the file at `path`. If the file system fails midway, the error is reported, and
    /// the rest of the file is left out.
    pub fn file(&mut self, path: &str, file: &mut dyn ReadFile, output: &mut dyn Output) {
        self.state_inputs.add_file();
        self.scan(output).file(None, path, file);
    }

    /// Reads the file at `path`. If it is a segment, and if the dump was created by
    /// [`Dump::following`], reads it as it grows, and then the later segments of its directory.
    /// `open` opens the file.
    ///
    /// # Errors
    /// The file system's error, if the file or its directory cannot be opened, or if the directory
    /// cannot be listed. An error while reading is reported to `output`.
    pub fn follow_file(
        &mut self,
        path: &str,
        filesystem: &dyn Filesystem,
        open: &dyn Fn() -> Result<Box<dyn ReadFile>, Fault>,
        output: &mut dyn Output,
    ) -> Result<(), Fault> {
        self.scan(output).follow_file(path, filesystem, open)
    }

    /// Reads a log directory: `meta.properties`, the bootstrap records, the snapshots, and
    /// then the segments, each in the order of their names. Then it reads the same files in
    /// `__cluster_metadata-0`. With [`OutputFormat::Verdict`], it also reads all other partitions.
    pub fn directory(&mut self, path: &str, directory: &dyn Directory, output: &mut dyn Output) {
        match self.purpose {
            Purpose::Verify => {
                let facts = self.scan(output).verify(path, directory);
                self.directories.extend(facts);
            }
            Purpose::Print => self.scan(output).directory(path, directory),
            Purpose::Replay => {
                self.state_inputs.add_directory(path, directory);
                self.scan(output).directory(path, directory);
            }
        }
    }

    fn scan<'s>(&'s mut self, output: &'s mut dyn Output) -> Scan<'s> {
        Scan {
            sink: self.sink.as_mut(),
            output,
            totals: &mut self.totals,
            purpose: self.purpose,
            log: self.options.log,
            max_bytes: self.options.max_bytes,
            wait: self.wait,
        }
    }

    /// Ends the dump, and returns the exit code. It is [`ExitCode::Write`] if something cannot be
    /// read. Otherwise, it is [`ExitCode::Directory`] if something is damaged, or if the dump did
    /// not verify everything that it should.
    pub fn finish(mut self, output: &mut dyn Output) -> ExitCode {
        self.totals.found_damage |=
            directory_checks::check_across_directories(self.directories, output);
        if let Some(refusal) = self.state_inputs.refusal() {
            self.totals.found_damage = true;
            output.diagnosis(&refusal);
        } else {
            self.sink.finish(&mut self.totals, output);
        }
        self.totals.exit_code()
    }
}
