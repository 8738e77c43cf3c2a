//! The settings of a scan, and the reporting of each file's verdict. The methods that read are in
//! `file`, `directory` and `follow`.

use alloc::format;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::Note;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, FsError};
use krabka_format_formatter::internal::records::kafka::log::Log;
use krabka_format_formatter::internal::shown::Shown;

use super::file_name::file_name;
use super::left_out::LeftOut;
use super::output::Output;
use super::sink::{Sink, Totals};
use super::verdict::{NotRead, State, Verdict};

/// A function that waits for a node to write more. It returns false to stop following the log.
pub type Wait<'a> = &'a dyn Fn() -> bool;

/// The purpose of a scan. It also decides how to treat a file that could belong either to the
/// metadata log or to a topic partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Prints the records.
    Print,
    /// Checks the files. Errors appear in each file's verdict instead of one by one.
    Verify,
    /// Builds a metadata image (`--state`).
    Replay,
}

/// A scan of files and directories.
pub(crate) struct Scan<'a> {
    /// Receives the batches and records.
    pub(crate) sink: &'a mut dyn Sink,
    /// Receives the text for the user.
    pub(crate) output: &'a mut dyn Output,
    pub(crate) totals: &'a mut Totals,
    pub(crate) purpose: Purpose,
    /// The kind of log that the user expects.
    pub(crate) log: Log,
    /// The maximum number of bytes to read from a log.
    pub(crate) max_bytes: Option<u64>,
    /// If it is set, the last segment is read as it grows.
    pub(crate) wait: Option<Wait<'a>>,
}

impl Scan<'_> {
    pub(crate) fn should_continue(&mut self) -> bool {
        self.totals.should_continue(self.output)
    }

    /// Reports that a file or a directory cannot be read.
    pub(crate) fn unreadable(&mut self, error: &FsError) {
        let diagnosis = Note::new(error.fault.code(), error.to_string());
        self.output.diagnosis(&diagnosis);
        self.emit_verdict(error.path.clone(), State::Unreadable(error.fault.clone()));
    }

    /// Reports that a listed entry could not be read, and returns whether the entry still exists.
    ///
    /// A node may delete segments and partitions at any time, so a missing entry is not an error. A
    /// name that is not UTF-8 also fails with `NotFound`, but that entry does exist.
    pub(crate) fn report_listed_entry_error(&mut self, path: &str, mut fault: Fault) -> bool {
        if fault.kind == ErrorKind::NotFound
            && file_name(path).contains(char::REPLACEMENT_CHARACTER)
        {
            fault.kind = ErrorKind::Other("its name is not UTF-8".into());
        }
        if fault.kind != ErrorKind::NotFound {
            self.unreadable(&fault.at(path));
            return true;
        }
        let why = NotRead::Removed;
        if self.purpose != Purpose::Verify {
            let text = format!("{}: not read: {why}", Shown(path));
            self.output.diagnosis(&Note::new(why.code(), text));
        }
        self.emit_verdict(path.into(), State::NotRead(why));
        false
    }

    /// Adds a file's result to the totals, and passes it to the sink.
    pub(crate) fn emit_verdict(&mut self, path: String, state: State) {
        self.emit_verdict_with(path, state, LeftOut::default());
    }

    /// Like `emit_verdict`, but also names the entries of a directory that were skipped.
    pub(crate) fn emit_verdict_with(&mut self, path: String, state: State, left_out: LeftOut) {
        match &state {
            State::Sound(_) => self.totals.found_valid = true,
            State::Damaged(_) => self.totals.found_damage = true,
            State::NotRead(why) => self.totals.found_damage |= why.fails_verification(),
            State::Unreadable(_) => self.totals.found_unreadable = true,
        }
        self.totals.lacks_records |= matches!(state, State::NotRead(_) | State::Unreadable(_));
        let verdict = Verdict {
            path,
            state,
            left_out,
        };
        self.sink.verdict(&verdict, self.output);
    }
}
