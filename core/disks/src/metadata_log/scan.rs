//! A scan, and the results of its files.

use alloc::format;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::filesystem::{ErrorKind, Fault, FsError};
use krabka_format_formatter::records::kafka::log::Log;
use krabka_format_formatter::shown::Shown;

use super::file_name::file_name;
use super::left_out::LeftOut;
use super::output::{Diagnosis, Output};
use super::sink::{Sink, Totals};
use super::verdict::{NotRead, State, Verdict};

/// A function that waits for a node to write more. It returns false if nobody wants to read on.
pub type Wait<'a> = &'a dyn Fn() -> bool;

/// The reason for a scan. It decides in case of doubt whether a log belongs to a topic.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Print,
    /// The faults of a file are only in its verdict: the output does not receive each of them.
    Verify,
    Replay,
}

/// A scan of files and directories.
pub(crate) struct Scan<'a> {
    pub(crate) sink: &'a mut dyn Sink,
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
    pub(crate) fn goes_on(&mut self) -> bool {
        self.totals.goes_on(self.output)
    }

    /// Notes that a file or a directory cannot be read.
    pub(crate) fn unreadable(&mut self, error: &FsError) {
        let diagnosis = Diagnosis::new(error.fault.code(), error.to_string());
        self.output.diagnosis(&diagnosis);
        self.conclude(error.path.clone(), State::Unreadable(error.fault.clone()));
    }

    /// Notes that an entry cannot be read, and returns whether it exists. A node may remove
    /// segments and partitions at any time, so a missing entry is not a fault. An entry whose name
    /// is not UTF-8 exists, but cannot be opened by its converted name.
    pub(crate) fn missed(&mut self, path: &str, mut fault: Fault) -> bool {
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
            self.output.diagnosis(&Diagnosis::new(why.code(), text));
        }
        self.conclude(path.into(), State::NotRead(why));
        false
    }

    /// Notes the result for a file.
    pub(crate) fn conclude(&mut self, path: String, state: State) {
        self.conclude_with(path, state, LeftOut::default());
    }

    /// Notes the result for a file or a directory.
    pub(crate) fn conclude_with(&mut self, path: String, state: State, left_out: LeftOut) {
        match &state {
            State::Sound(_) => self.totals.found_sound = true,
            State::Damaged(_) => self.totals.found_damage = true,
            State::NotRead(why) => self.totals.found_damage |= why.leaves_a_doubt(),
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
