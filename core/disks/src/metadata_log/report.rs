//! The report on a file while it is read: its faults and its counts.

use alloc::format;
use alloc::string::String;
use core::fmt;

use krabka_format_formatter::Code;
use krabka_format_formatter::records::kafka::log::{Batch, End, Unread};
use krabka_format_formatter::shown::Shown;

use super::damage::Damage;
use super::output::{Diagnosis, Output};
use super::tally::Tally;
use super::verdict::{Contents, NotRead, State};

/// The maximum number of faults to print for a file. A file can have a fault in each record.
const MOST_NAMED: u64 = 1000;

/// The report on one file.
pub(crate) struct Report<'a> {
    pub(crate) output: &'a mut dyn Output,
    pub(crate) path: &'a str,
    pub(crate) tally: Tally,
    /// The end of the part to read, for the progress.
    pub(super) end: u64,
    /// True if the output receives each fault and note.
    pub(super) names_faults: bool,
    /// True if the sink wants no more of the file.
    pub(crate) is_stopped: bool,
}

impl<'a> Report<'a> {
    /// Creates a report that only passes lines on.
    pub(super) fn unseen(output: &'a mut dyn Output) -> Self {
        Self {
            output,
            path: "",
            tally: Tally::default(),
            end: 0,
            names_faults: false,
            is_stopped: false,
        }
    }

    /// Ends the report on a file that was read up to `end`, and returns the result. `contents`
    /// is `None` for a log.
    pub(crate) fn finish(mut self, contents: Option<Contents>, end: End) -> State {
        let more = self.tally.faults().saturating_sub(MOST_NAMED);
        if more > 0 {
            let text = format!("{}: and {more} more errors", Shown(self.path));
            self.diagnosis(Code::MoreFaults, text);
        }
        let state = core::mem::take(&mut self.tally).state(contents, end);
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

    /// Reports the progress, and returns whether somebody still reads standard output.
    pub(super) fn goes_on(&mut self, position: u64) -> bool {
        self.output.progress(self.path, position, self.end);
        self.output.is_read() && !self.is_stopped
    }

    /// Notes a fault in a file without batches.
    pub(crate) fn file_damage(&mut self, damage: &Damage) {
        self.tally.damage(None, damage);
        if self.tally.faults() <= MOST_NAMED {
            self.diagnosis(damage.code(), format!("{}: {damage}", Shown(self.path)));
        }
    }

    /// Notes a fault in the batch or the record with this offset, at this position.
    pub(crate) fn damage_at(&mut self, position: u64, offset: i64, damage: &Damage) {
        self.tally.damage(Some((offset, position)), damage);
        if self.tally.faults() <= MOST_NAMED {
            self.diagnosis_at(position, offset, damage.code(), damage);
        }
    }

    /// Notes a record that cannot be decoded. If the checksum is right, a type or version of a later
    /// Kafka is not a fault, but it leaves the file without a verdict.
    pub(super) fn record_damage(&mut self, batch: &Batch, offset: i64, damage: &Damage) {
        let Some(why) = damage.of_later_kafka().filter(|_| batch.is_valid) else {
            return self.damage_at(batch.position, offset, damage);
        };
        self.tally.later_records = self.tally.later_records.saturating_add(1);
        if self.tally.later_records <= MOST_NAMED {
            self.diagnosis_at(batch.position, offset, why.code(), &why);
        }
        self.tally.not_read(why);
    }

    /// Notes a fault in krabka's bootstrap record with this number.
    pub(crate) fn seeded_damage(&mut self, position: Option<u64>, index: i64, text: &str) {
        match position {
            Some(position) => self.damage_at(position, index, &Damage::Krabka(text.into())),
            None => self.file_damage(&Damage::Krabka(format!("record {index}: {text}"))),
        }
    }

    /// Notes that the records of the batch at this position are not read, from this offset on.
    pub(crate) fn unread(&mut self, position: u64, offset: i64, why: Unread) {
        self.diagnosis_at(position, offset, why.code(), &why);
        self.tally.unread(why);
    }

    fn diagnosis_at(&mut self, position: u64, offset: i64, code: Code, text: &dyn fmt::Display) {
        let path = Shown(self.path);
        let text = format!("{path}: offset {offset}, position {position}: {text}");
        self.diagnosis(code, text);
    }

    /// Reports a fault or a note, unless only the verdict is wanted.
    pub(crate) fn diagnosis(&mut self, code: Code, text: String) {
        if self.names_faults {
            self.output.diagnosis(&Diagnosis::new(code, text));
        }
    }
}
