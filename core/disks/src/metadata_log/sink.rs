//! The receiver of what a scan reads.

use alloc::boxed::Box;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_formatter::records::kafka::log::{Batch, Record};
use krabka_format_formatter::records::kafka::schema::Message;

use super::file_name::FileKind;
use super::output::Output;
use super::report::Report;
use super::verdict::Verdict;

/// A receiver of files, batches and records, in the order of reading. The scan finds the faults of
/// the files, so a sink decodes only what it needs. It adds its own faults to the [`Report`].
pub(crate) trait Sink {
    /// Receives everything in a file but the records of batches.
    fn event(&mut self, _event: Event<'_>, _report: &mut Report<'_>) {}

    /// Returns whether the scan is to check only the checksum of this batch, and not its records.
    fn skips_records(&self, _: &Batch) -> bool {
        false
    }

    /// Receives a record of the last batch. Its key and its value are not decoded.
    fn record(&mut self, _: &Batch, _: &Record<'_>, _: &mut Report<'_>) -> Payload {
        Payload::Unchecked
    }

    /// Returns a sink that prints the same lines for the records of any batch of this file, if those
    /// lines depend on no other batch.
    fn twin(&self) -> Option<Box<dyn Sink + Send>> {
        None
    }

    /// Receives the result for a file or a directory.
    fn verdict(&mut self, _verdict: &Verdict, _output: &mut dyn Output) {}

    /// Ends the work after the last file.
    fn finish(&mut self, _totals: &mut Totals, _output: &mut dyn Output) {}
}

/// A step in the reading of a file.
#[derive(Clone, Copy)]
pub(crate) enum Event<'a> {
    /// A file begins. If it is of a kind that is not read, nothing follows.
    File(FileKind),
    /// A segment or a snapshot begins, at this offset if that is known. The tally has the kind of
    /// the log. If the sink notes there that the file is not read, the scan leaves it out.
    Log(Option<i64>),
    /// A batch begins.
    Batch(&'a Batch),
    /// The file ends with this number of bytes that are not a batch.
    Trailing(u64),
    /// The limit of bytes ended the log at this position.
    Cut(u64),
    Seeded(&'a Seeded<'a>),
    /// The bytes of `meta.properties`.
    Properties(&'a [u8]),
}

/// What a sink has learned about the value of a metadata record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Payload {
    /// The sink has read the whole value, in a known version and without a fault.
    Sound,
    /// The scan has to check the value.
    Unchecked,
}

/// A record of krabka's bootstrap files. Each setting of a topic is a record of its own here.
pub(crate) struct Seeded<'a> {
    /// The position in the file. `None` in `bootstrap.json`.
    pub(crate) position: Option<u64>,
    /// The number of the record in the file.
    pub(crate) index: i64,
    pub(crate) size: usize,
    pub(crate) record: &'a MetadataRecord,
    /// For a setting, a quota or an epoch: the record that krabka writes into the metadata log.
    pub(crate) message: Option<Message>,
}

/// The results of all files so far.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate fact")]
pub(crate) struct Totals {
    pub(crate) found_sound: bool,
    pub(crate) found_damage: bool,
    pub(crate) found_unreadable: bool,
    /// True if some records may not have been read.
    pub(crate) lacks_records: bool,
    /// True if something was left out because nobody reads standard output.
    pub(crate) is_cut_short: bool,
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
}

impl Totals {
    /// Returns whether somebody still reads standard output.
    pub(crate) fn goes_on(&mut self, output: &dyn Output) -> bool {
        let is_read = output.is_read();
        self.is_cut_short |= !is_read;
        is_read
    }
}
