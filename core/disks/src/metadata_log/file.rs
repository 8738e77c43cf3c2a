//! Reads one file. Its name tells its kind.

use alloc::format;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::records::kafka::log::{
    Batch, End, Expected, Log, LogDamage, Record, Unread, Visitor, Window, read,
};
use krabka_format_formatter::records::kafka::schema::ControlType;
use krabka_format_formatter::shown::Shown;

use super::ahead::{self, Copying, Printed};
use super::content::{Content, of_later_version, undecoded};
use super::damage::Damage;
use super::file_name::{FileKind, file_name, is_without_records, java_path};
use super::recognition::recognise;
use super::report::Report;
use super::scan::{Purpose, Scan};
use super::sink::{Event, Payload, Sink};
use super::tally::Tally;
use super::verdict::{NotRead, State};
use super::{bootstrap, properties};

impl Scan<'_> {
    /// Returns whether the scan reads the file at `path`. If not, it reports the reason.
    pub(crate) fn reads(&mut self, path: &str) -> bool {
        let path = java_path(path);
        let (name, shown) = (file_name(&path), Shown(&path));
        let (code, text) = match FileKind::of(name) {
            FileKind::Swap(_) if self.purpose == Purpose::Verify => return true,
            FileKind::Swap(_) | FileKind::Unknown => {
                (Code::UnknownFile, format!("Ignoring unknown file {shown}"))
            }
            FileKind::NotRead => (
                Code::NoRecords,
                format!("Not reading {shown}: it holds no records"),
            ),
            _ => return true,
        };
        if self.purpose != Purpose::Verify {
            let (mut report, _) = self.begin(&path, FileKind::NotRead, 0);
            report.diagnosis(code, text);
        } else if is_without_records(name) {
            self.conclude(path, State::NotRead(NotRead::NoRecords));
        } else {
            self.conclude(path, State::NotRead(NotRead::Unknown));
        }
        false
    }

    /// Reads a file, and notes the result. `listed` is the kind of the log in its directory, if the
    /// names of the other files there show it.
    pub(crate) fn file(&mut self, listed: Option<Log>, path: &str, file: &mut dyn ReadFile) {
        let path = java_path(path);
        match self.read(listed, &path, file) {
            Ok(Some(state)) => self.conclude(path, state),
            Ok(None) => self.totals.is_cut_short = true,
            Err(fault) => self.unreadable(&fault.at(path)),
        }
    }

    /// Reads a file as [`file`](Self::file) does, but returns the result. `None` if nobody reads
    /// standard output any longer.
    pub(crate) fn read(
        &mut self,
        listed: Option<Log>,
        path: &str,
        file: &mut dyn ReadFile,
    ) -> Result<Option<State>, Fault> {
        let (kind, log, purpose) = (FileKind::of(file_name(path)), self.log, self.purpose);
        let window = &mut Window::new(file, self.max_bytes.filter(|_| kind.is_log()));
        let (mut report, sink) = self.begin(path, kind, window.end());
        let contents = match kind {
            FileKind::MetaProperties => properties::read(window, sink, &mut report)?,
            FileKind::BootstrapRecords => Some(bootstrap::records(window, sink, &mut report)?),
            FileKind::BootstrapManifest => bootstrap::manifest(window, sink, &mut report)?,
            _ => {
                if !kind.is_snapshot() {
                    report.tally.log = recognise(path, listed, window, log, purpose)?;
                }
                let expects_metadata = log == Log::Metadata || purpose == Purpose::Verify;
                let reading = FileScan {
                    checks_values: expects_metadata && report.tally.log == Log::Metadata,
                    sink,
                    report: &mut report,
                    begins_with_header: false,
                    ends_with_footer: false,
                    printed: Printed::default(),
                };
                reading.read(window, kind)?;
                None
            }
        };
        let end = if report.tally.has_verdict() {
            End::Whole
        } else if report.goes_on(window.position()) {
            window.ended()?
        } else {
            return Ok(None);
        };
        let lacks_records = report.tally.lacks_records || window.is_cut();
        let state = report.finish(contents, end);
        self.totals.lacks_records |= lacks_records;
        Ok(Some(state))
    }

    /// Begins a file that is read up to the position `end`.
    fn begin<'a>(
        &'a mut self,
        path: &'a str,
        kind: FileKind,
        end: u64,
    ) -> (Report<'a>, &'a mut dyn Sink) {
        let mut report = Report {
            output: self.output,
            path,
            tally: Tally::default(),
            end,
            is_stopped: false,
            names_faults: self.purpose != Purpose::Verify,
        };
        self.sink.event(Event::File(kind), &mut report);
        (report, self.sink)
    }
}

/// The scan of a segment or a snapshot.
struct FileScan<'a, 'r> {
    sink: &'a mut dyn Sink,
    report: &'a mut Report<'r>,
    /// True if the values have to be metadata. Users may write anything to a topic, so the content
    /// of its records is never a fault.
    checks_values: bool,
    /// True if the first record was the header of a snapshot.
    begins_with_header: bool,
    /// True if the last record was the footer of a snapshot.
    ends_with_footer: bool,
    printed: Printed,
}

impl FileScan<'_, '_> {
    fn read(mut self, window: &mut Window<'_>, kind: FileKind) -> Result<(), Fault> {
        let first_offset = self.first_offset(kind);
        self.sink.event(Event::Log(first_offset), self.report);
        if self.report.tally.not_read.is_some() {
            return Ok(());
        }
        let expected = Expected {
            is_snapshot: kind.is_snapshot(),
            ..Expected::new(first_offset, self.report.tally.log)
        };
        if expected.log == Log::Metadata
            && ahead::pays_for(window)
            && let Some(twin) = self.sink.twin()
            && let Some(both) = self.report.output.second_core()
        {
            ahead::read(window, expected, &mut self, twin, both)?;
        } else {
            read(window, expected, &mut self)?;
        }
        let report = self.report;
        if window.is_cut() {
            self.sink.event(Event::Cut(window.end()), report);
        } else if kind.is_snapshot() && !window.has_shrunk() && report.goes_on(window.position()) {
            if !self.begins_with_header {
                report.damage_at(0, 0, &Damage::NoHeader);
            }
            if !self.ends_with_footer {
                let (_, last) = report.tally.offsets().unwrap_or((0, -1));
                report.damage_at(window.position(), last.saturating_add(1), &Damage::NoFooter);
            }
        }
        Ok(())
    }

    /// Returns the expected first offset, if it is known. Reports a name without an offset.
    fn first_offset(&mut self, kind: FileKind) -> Option<i64> {
        let (first, what) = match kind {
            FileKind::Segment(Some(offset)) | FileKind::Swap(offset) => return Some(offset),
            FileKind::BootstrapCheckpoint | FileKind::Checkpoint(Some(_)) => return Some(0),
            FileKind::Segment(None) => (None, "offset it begins"),
            _ => (Some(0), "offset and epoch it ends"),
        };
        let path = Shown(self.report.path);
        let text = format!("the name of {path} does not say at which {what}");
        self.report.diagnosis(Code::OffsetNotInName, text);
        first
    }

    /// Returns the fault in a control record.
    fn check_control(&mut self, batch: &Batch, record: &Record<'_>) -> Option<Damage> {
        let tally = &self.report.tally;
        let content = Content::read(batch, record, tally.log);
        match content {
            Content::Control(ControlType::SnapshotHeader, _) => {
                self.begins_with_header |= tally.records == 1;
            }
            Content::Control(ControlType::SnapshotFooter, _) => self.ends_with_footer = true,
            // krabka writes control records that Kafka does not know, such as barrier markers.
            Content::UnknownControl(_) if tally.log == Log::Partition => return None,
            _ => {}
        }
        content.damage()
    }
}

impl Copying for FileScan<'_, '_> {
    fn printed(&mut self) -> &mut Printed {
        &mut self.printed
    }
}

impl Visitor for FileScan<'_, '_> {
    fn batch(&mut self, batch: &Batch) {
        let (first, last) = (batch.header.base_offset, batch.header.last_offset());
        self.report.tally.batch(first, last);
        self.sink.event(Event::Batch(batch), self.report);
    }

    fn skips_records(&mut self, batch: &Batch) -> bool {
        if !self.printed.copy(batch, self.report.output) {
            return self.sink.skips_records(batch);
        }
        let records = &mut self.report.tally.records;
        *records = records.saturating_add(batch.header.count.unsigned_abs().into());
        self.ends_with_footer = false;
        true
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>) {
        self.report.tally.record();
        self.ends_with_footer = false;
        let payload = self.sink.record(batch, record, self.report);
        let damage = if batch.header.attributes.is_control() {
            self.check_control(batch, record)
        } else if self.checks_values
            && payload == Payload::Unchecked
            && !undecoded(batch, record, Log::Metadata).is_some_and(|message| message.is_sound())
        {
            Content::read(batch, record, Log::Metadata).damage()
        } else {
            None
        };
        if let Some(damage) = damage {
            let later = of_later_version(batch, record).filter(|_| batch.is_valid);
            let damage = later.unwrap_or(damage);
            self.report.record_damage(batch, record.offset, &damage);
        }
    }

    fn unread(&mut self, position: u64, offset: i64, why: Unread) {
        if let Unread::OldFormat(_) = why {
            self.report.tally.batch(offset, offset); // `batch` is not called for the old format
        }
        self.report.unread(position, offset, why);
    }

    fn damage(&mut self, position: u64, offset: i64, damage: LogDamage) {
        self.report.damage_at(position, offset, &damage.into());
    }

    fn hidden(&mut self) {
        self.report.tally.lacks_records = true;
    }

    fn trailing(&mut self, bytes: u64) {
        self.sink.event(Event::Trailing(bytes), self.report);
    }

    fn goes_on(&mut self, position: u64) -> bool {
        self.report.goes_on(position)
    }
}
