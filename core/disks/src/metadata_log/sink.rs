//! The interface through which a scan delivers files, batches and records.

use alloc::boxed::Box;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Record};
use krabka_format_formatter::internal::records::kafka::schema::Message;
use krabka_format_formatter::records::MetadataRecord;

use super::file_name::FileKind;
use super::output::Output;
use super::report::Report;
use super::verdict::Verdict;

/// A receiver of files, batches and records, in reading order. The scan checks the files for
/// damage, so a sink decodes only what it needs. It can add further errors to the [`Report`].
pub(crate) trait Sink {
    /// Receives everything in a file but the records of batches.
    fn event(&mut self, _event: Event<'_>, _report: &mut Report<'_>) {}

    /// Returns true to skip the records of a batch. The scan then verifies only its checksum.
    fn skips_records(&self, _: &Batch) -> bool {
        false
    }

    /// Receives a record of the last batch. Its key and its value are not decoded.
    fn record(&mut self, _: &Batch, _: &Record<'_>, _: &mut Report<'_>) -> Payload {
        Payload::Unchecked
    }

    /// Returns a copy of this sink that can render any batch of the current file on another thread.
    /// `None` if a record's line depends on earlier batches.
    fn fork(&self) -> Option<Box<dyn Sink + Send>> {
        None
    }

    /// Receives the result for a file or a directory.
    fn verdict(&mut self, _verdict: &Verdict, _output: &mut dyn Output) {}

    /// Called after the last file.
    fn finish(&mut self, _totals: &mut Totals, _output: &mut dyn Output) {}
}

/// A step in the reading of a file.
#[derive(Clone, Copy)]
pub(crate) enum Event<'a> {
    /// A file begins. If it is of a kind that is not read, nothing follows.
    File(FileKind),
    /// A segment or a snapshot begins, with its first offset if known. `report.tally.log` has the
    /// kind of the log. The sink can skip the file by calling `report.tally.set_not_read`.
    Log(Option<i64>),
    /// A batch begins.
    Batch(&'a Batch),
    /// The file ends with this number of bytes that are not a batch.
    Trailing(u64),
    /// `--max-bytes` ended the log at this position.
    ByteLimit(u64),
    /// A record of krabka's bootstrap files.
    BootstrapEntry(&'a BootstrapEntry<'a>),
    /// The bytes of `meta.properties`.
    Properties(&'a [u8]),
}

/// Tells the scan whether the sink has already validated a record's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Payload {
    /// The sink has read the whole value without error, and knows its version.
    Valid,
    /// The scan has to check the value.
    Unchecked,
}

/// A record of krabka's bootstrap files. A topic's configuration is split into one entry per key.
pub(crate) struct BootstrapEntry<'a> {
    /// The position in the file. `None` in `bootstrap.json`.
    pub(crate) position: Option<u64>,
    /// The number of the record in the file.
    pub(crate) index: i64,
    pub(crate) size: usize,
    pub(crate) record: &'a MetadataRecord,
    /// For a topic configuration, a quota or a features epoch: the record that krabka writes into
    /// the metadata log.
    pub(crate) message: Option<Message>,
}

/// The results of all files so far.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate fact")]
pub(crate) struct Totals {
    pub(crate) found_valid: bool,
    pub(crate) found_damage: bool,
    pub(crate) found_unreadable: bool,
    /// True if some records may not have been read.
    pub(crate) lacks_records: bool,
    /// True if the scan stopped early, usually because standard output was closed.
    pub(crate) stopped_early: bool,
}

impl Totals {
    /// Returns the exit code of the dump.
    pub(crate) const fn exit_code(&self) -> ExitCode {
        if self.found_unreadable {
            ExitCode::Write
        } else if self.found_damage {
            ExitCode::Directory
        } else {
            ExitCode::Success
        }
    }

    /// Returns whether standard output is still open, and remembers if it is not.
    pub(crate) fn should_continue(&mut self, output: &dyn Output) -> bool {
        let is_read = output.is_read();
        self.stopped_early |= !is_read;
        is_read
    }
}
