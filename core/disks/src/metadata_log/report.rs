//! Reports the errors in one file while it is read, and counts them for its verdict.

use alloc::format;
use alloc::string::String;
use core::fmt;

use krabka_format_formatter::internal::records::kafka::log::{Batch, ReadEnd, Unread};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::damage::Damage;
use super::output::Output;
use super::tally::Tally;
use super::verdict::{Contents, NotRead, State};

/// The maximum number of errors to print for one file, in which every record may be damaged.
const MAX_PRINTED_ERRORS: u64 = 1000;

/// The report on one file.
pub(crate) struct Report<'a> {
    pub(crate) output: &'a mut dyn Output,
    pub(crate) path: &'a str,
    pub(crate) tally: Tally,
    /// The position at which reading ends, for progress messages.
    pub(super) end: u64,
    /// True if each error and note is printed. With `--verify`, only the verdict is.
    pub(super) emits_diagnostics: bool,
    /// Set by the sink to stop reading the file.
    pub(crate) is_stopped: bool,
}

impl<'a> Report<'a> {
    /// Creates a report that forwards lines, but prints no errors.
    pub(super) fn lines_only(output: &'a mut dyn Output) -> Self {
        Self {
            output,
            path: "",
            tally: Tally::default(),
            end: 0,
            emits_diagnostics: false,
            is_stopped: false,
        }
    }

    /// Ends the report on a file that was read up to `end`, and returns the result. `contents`
    /// is `None` for a log.
    pub(crate) fn finish(mut self, contents: Option<Contents>, end: ReadEnd) -> State {
        let unprinted = self.tally.error_count().saturating_sub(MAX_PRINTED_ERRORS);
        if unprinted > 0 {
            let text = format!("{}: and {unprinted} more errors", Shown(self.path));
            self.diagnosis(Code::MoreFaults, text);
        }
        let state = core::mem::take(&mut self.tally).into_state(contents, end);
        if let State::NotRead(
            why @ (NotRead::Changed
            | NotRead::PartitionLog
            | NotRead::TooLarge(_)
            | NotRead::OtherRecord(_)),
        ) = &state
        {
            let text = format!("{}: not read: {why}", Shown(self.path));
            self.diagnosis(why.code(), text);
        }
        state
    }

    /// Reports progress. Returns false if standard output is closed, or the sink has asked to stop.
    pub(super) fn should_continue(&mut self, position: u64) -> bool {
        self.output.progress(self.path, position, self.end);
        self.output.is_read() && !self.is_stopped
    }

    /// Reports damage that has no position in the file.
    pub(crate) fn file_damage(&mut self, damage: &Damage) {
        self.tally.add_damage(None, damage);
        if self.tally.error_count() <= MAX_PRINTED_ERRORS {
            self.diagnosis(damage.code(), format!("{}: {damage}", Shown(self.path)));
        }
    }

    /// Reports damage in the batch or record with this file position and offset.
    pub(crate) fn damage_at(&mut self, position: u64, offset: i64, damage: &Damage) {
        self.tally.add_damage(Some((offset, position)), damage);
        if self.tally.error_count() <= MAX_PRINTED_ERRORS {
            self.diagnosis_at(position, offset, damage.code(), damage);
        }
    }

    /// Reports a record that cannot be decoded. If the checksum is valid, a type or version from a
    /// newer Kafka is not damage, and the file counts as not read instead.
    pub(super) fn record_damage(&mut self, batch: &Batch, offset: i64, damage: &Damage) {
        let Some(why) = damage.as_newer_format().filter(|_| batch.is_valid) else {
            return self.damage_at(batch.position, offset, damage);
        };
        self.tally.newer_records = self.tally.newer_records.saturating_add(1);
        if self.tally.newer_records <= MAX_PRINTED_ERRORS {
            self.diagnosis_at(batch.position, offset, why.code(), &why);
        }
        self.tally.set_not_read(why);
    }

    /// Reports damage in the krabka bootstrap record with this index.
    pub(crate) fn bootstrap_damage(&mut self, position: Option<u64>, index: i64, text: &str) {
        match position {
            Some(position) => self.damage_at(position, index, &Damage::BootstrapFile(text.into())),
            None => self.file_damage(&Damage::BootstrapFile(format!("record {index}: {text}"))),
        }
    }

    /// Notes that the records of the batch at this position are not read, from this offset on.
    pub(crate) fn unread(&mut self, position: u64, offset: i64, why: Unread) {
        self.diagnosis_at(position, offset, why.code(), &why);
        self.tally.add_unread_batch(why);
    }

    fn diagnosis_at(&mut self, position: u64, offset: i64, code: Code, text: &dyn fmt::Display) {
        let path = Shown(self.path);
        let text = format!("{path}: offset {offset}, position {position}: {text}");
        self.diagnosis(code, text);
    }

    /// Prints an error or a note, unless only the verdict is wanted.
    pub(crate) fn diagnosis(&mut self, code: Code, text: String) {
        if self.emits_diagnostics {
            self.output.diagnosis(&Note::new(code, text));
        }
    }
}
