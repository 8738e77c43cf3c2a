//! Counts the batches, records and errors of a file, and derives its verdict from them.

use alloc::string::ToString as _;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::records::kafka::log::{Log, ReadEnd, Unread};

use super::damage::Damage;
use super::verdict::{Contents, Extent, Findings, NotRead, State};

/// The counts of a file.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    /// The kind of the log, as the dump recognised it. The output shows the records as
    /// `Options::log` says, which may be another kind.
    pub(crate) log: Log,
    pub(crate) batches: u64,
    pub(crate) records: u64,
    /// True if some records may not have been read.
    pub(super) lacks_records: bool,
    /// The first and the last offset of the batches.
    offsets: Option<(i64, i64)>,
    /// The number of batches with unread records, and the reason for the first of these batches.
    unread: Option<(u64, Unread)>,
    /// The reason why the file was not fully read, other than unread batches.
    pub(super) not_read: Option<NotRead>,
    /// The number of records from a newer Kafka version.
    pub(super) newer_records: u64,
    findings: Option<Findings>,
}

impl Tally {
    pub(crate) fn add_batch(&mut self, first: i64, last: i64) {
        self.batches = self.batches.saturating_add(1);
        let (begin, _) = self.offsets.unwrap_or((first, last));
        self.offsets = Some((begin, last));
    }

    pub(crate) fn add_record(&mut self) {
        self.records = self.records.saturating_add(1);
    }

    pub(crate) fn add_unread_batch(&mut self, why: Unread) {
        self.lacks_records = true;
        let (batches, _) = self.unread.get_or_insert((0, why));
        *batches = batches.saturating_add(1);
    }

    /// Marks the file as not read. The first reason is kept.
    pub(crate) fn set_not_read(&mut self, why: NotRead) {
        self.not_read.get_or_insert(why);
    }

    /// Counts an error. `place` is the offset and the file position of its batch or record, if any.
    ///
    /// Trailing zeros are reported twice: as a batch of length 0, and as zeros. The verdict
    /// describes the zeros, since they are the cause.
    pub(crate) fn add_damage(&mut self, place: Option<(i64, u64)>, damage: &Damage) {
        self.lacks_records |= damage.hides_records();
        let findings = self.findings.get_or_insert_with(|| Findings {
            count: 0,
            code: damage.code(),
            place,
            text: damage.to_string(),
        });
        let is_cause = damage.code() == Code::Zeros && findings.code == Code::BatchLength;
        if is_cause && findings.place == place {
            findings.code = damage.code();
            findings.text = damage.to_string();
        }
        findings.count = findings.count.saturating_add(1);
    }

    /// Returns the first and the last offset of the batches.
    pub(crate) const fn offsets(&self) -> Option<(i64, i64)> {
        self.offsets
    }

    pub(crate) fn error_count(&self) -> u64 {
        self.findings.as_ref().map_or(0, |findings| findings.count)
    }

    /// Returns whether the file is damaged or marked as not read. Unread batches do not count.
    pub(crate) const fn has_failed(&self) -> bool {
        self.findings.is_some() || self.not_read.is_some()
    }

    /// Returns the result for a file that was read up to `end`. `contents` is `None` for a
    /// log.
    pub(crate) fn into_state(self, contents: Option<Contents>, end: ReadEnd) -> State {
        if let Some(findings) = self.findings {
            return State::Damaged(findings);
        }
        if let Some(why) = self.not_read {
            return State::NotRead(why);
        }
        if let Some((batches, why)) = self.unread {
            let of = self.batches;
            return State::NotRead(NotRead::Batches { batches, of, why });
        }
        let extent = match end {
            ReadEnd::Whole => Extent::Whole,
            ReadEnd::AtLimit { end, .. } if self.batches == 0 => {
                return State::NotRead(NotRead::NoWholeBatch(end));
            }
            ReadEnd::AtLimit { position, size, .. } => Extent::UpTo { position, size },
            ReadEnd::Grown { size } if contents.is_none() => Extent::Growing { size },
            ReadEnd::Grown { .. } | ReadEnd::Shrunk => return State::NotRead(NotRead::Changed),
        };
        State::Sound(contents.unwrap_or(Contents::Log {
            log: self.log,
            records: self.records,
            batches: self.batches,
            offsets: self.offsets,
            extent,
        }))
    }
}
