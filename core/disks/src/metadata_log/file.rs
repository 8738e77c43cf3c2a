//! Scans one file: picks a reader by the file's name, feeds the sink, and checks the records.

use alloc::format;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::records::kafka::log::{
    Batch, ExpectedBatch, Log, LogDamage, ReadEnd, Record, Unread, Visitor, Window, read,
};
use krabka_format_formatter::internal::records::kafka::schema::ControlType;
use krabka_format_formatter::internal::shown::Shown;

use super::content::{Content, encoded_metadata, newer_version_damage};
use super::damage::Damage;
use super::file_name::{FileKind, file_name, is_without_records, java_path};
use super::parallel::{self, Prerendered, PrerenderedVisitor};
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
        let name = file_name(&path);
        let shown = Shown(&path);
        let (code, text) = match FileKind::from_name(name) {
            FileKind::Swap(_) if self.purpose == Purpose::Verify => return true,
            FileKind::Swap(_) | FileKind::Unknown => {
                (Code::UnknownFile, format!("Ignoring unknown file {shown}"))
            }
            FileKind::NoRecords => (
                Code::NoRecords,
                format!("Not reading {shown}: it holds no records"),
            ),
            _ => return true,
        };
        if self.purpose != Purpose::Verify {
            let (mut report, _) = self.begin_file(&path, FileKind::NoRecords, 0);
            report.diagnosis(code, text);
        } else if is_without_records(name) {
            self.emit_verdict(path, State::NotRead(NotRead::NoRecords));
        } else {
            self.emit_verdict(path, State::NotRead(NotRead::Unknown));
        }
        false
    }

    /// Reads a file, and emits its verdict. `listed` is the kind of log that the directory listing
    /// suggests, if any.
    pub(crate) fn file(&mut self, listed: Option<Log>, path: &str, file: &mut dyn ReadFile) {
        let path = java_path(path);
        match self.read(listed, &path, file) {
            Ok(Some(state)) => self.emit_verdict(path, state),
            Ok(None) => self.totals.stopped_early = true,
            Err(fault) => self.unreadable(&fault.at(path)),
        }
    }

    /// Reads a file as [`file`](Self::file) does, but returns the result. `None` if reading stopped
    /// early, as when standard output is closed.
    pub(crate) fn read(
        &mut self,
        listed: Option<Log>,
        path: &str,
        file: &mut dyn ReadFile,
    ) -> Result<Option<State>, Fault> {
        let kind = FileKind::from_name(file_name(path));
        let log = self.log;
        let purpose = self.purpose;
        let window = &mut Window::new(file, self.max_bytes.filter(|_| kind.is_log()));
        let (mut report, sink) = self.begin_file(path, kind, window.end());
        let contents = match kind {
            FileKind::MetaProperties => properties::read(window, sink, &mut report)?,
            FileKind::BootstrapRecords => {
                Some(bootstrap::read_records_file(window, sink, &mut report)?)
            }
            FileKind::BootstrapManifest => bootstrap::read_manifest(window, sink, &mut report)?,
            _ => {
                if !kind.is_snapshot() {
                    report.tally.log = recognise(path, listed, window, log, purpose)?;
                }
                let expects_metadata = log == Log::Metadata || purpose == Purpose::Verify;
                let file_scan = FileScan {
                    checks_values: expects_metadata && report.tally.log == Log::Metadata,
                    sink,
                    report: &mut report,
                    begins_with_header: false,
                    ends_with_footer: false,
                    prerendered: Prerendered::default(),
                };
                file_scan.read(window, kind)?;
                None
            }
        };
        let end = if report.tally.has_failed() {
            ReadEnd::Whole
        } else if report.should_continue(window.position()) {
            window.finish()?
        } else {
            return Ok(None);
        };
        let lacks_records = report.tally.lacks_records || window.is_limited();
        let state = report.finish(contents, end);
        self.totals.lacks_records |= lacks_records;
        Ok(Some(state))
    }

    /// Announces a file to the sink, and creates its report. The file will be read up to `end`.
    fn begin_file<'a>(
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
            emits_diagnostics: self.purpose != Purpose::Verify,
        };
        self.sink.event(Event::File(kind), &mut report);
        (report, self.sink)
    }
}

/// The scan of a segment or a snapshot.
struct FileScan<'a, 'r> {
    sink: &'a mut dyn Sink,
    report: &'a mut Report<'r>,
    /// True if record values must decode as metadata. Users may write anything to a topic, so a
    /// topic's values are never checked.
    checks_values: bool,
    /// True if the first record was the header of a snapshot.
    begins_with_header: bool,
    /// True if the last record was the footer of a snapshot.
    ends_with_footer: bool,
    /// The lines that a second core has rendered ahead.
    prerendered: Prerendered,
}

impl FileScan<'_, '_> {
    fn read(mut self, window: &mut Window<'_>, kind: FileKind) -> Result<(), Fault> {
        let first_offset = self.first_offset(kind);
        self.sink.event(Event::Log(first_offset), self.report);
        if self.report.tally.not_read.is_some() {
            return Ok(());
        }
        let expected = ExpectedBatch {
            is_snapshot: kind.is_snapshot(),
            ..ExpectedBatch::new(first_offset, self.report.tally.log)
        };
        if expected.log == Log::Metadata
            && parallel::is_worthwhile(window)
            && let Some(worker) = self.sink.fork()
            && let Some(join) = self.report.output.second_core()
        {
            parallel::read(window, expected, &mut self, worker, join)?;
        } else {
            read(window, expected, &mut self)?;
        }
        let report = self.report;
        if window.is_limited() {
            self.sink.event(Event::ByteLimit(window.end()), report);
        } else if kind.is_snapshot()
            && !window.has_shrunk()
            && report.should_continue(window.position())
        {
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
        let (first, missing_part) = match kind {
            FileKind::Segment(Some(offset)) | FileKind::Swap(offset) => return Some(offset),
            FileKind::BootstrapCheckpoint | FileKind::Checkpoint(Some(_)) => return Some(0),
            FileKind::Segment(None) => (None, "offset it begins"),
            _ => (Some(0), "offset and epoch it ends"),
        };
        let path = Shown(self.report.path);
        let text = format!("the name of {path} does not say at which {missing_part}");
        self.report.diagnosis(Code::OffsetNotInName, text);
        first
    }

    /// Tracks the snapshot header and footer, and returns the error in a control record, if any.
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

impl PrerenderedVisitor for FileScan<'_, '_> {
    fn prerendered(&mut self) -> &mut Prerendered {
        &mut self.prerendered
    }
}

impl Visitor for FileScan<'_, '_> {
    fn batch(&mut self, batch: &Batch) {
        let first = batch.header.base_offset;
        let last = batch.header.last_offset();
        self.report.tally.add_batch(first, last);
        self.sink.event(Event::Batch(batch), self.report);
    }

    fn skips_records(&mut self, batch: &Batch) -> bool {
        if !self.prerendered.copy(batch, self.report.output) {
            return self.sink.skips_records(batch);
        }
        // The second core has already checked and rendered these records, so only count them.
        let records = &mut self.report.tally.records;
        *records = records.saturating_add(batch.header.count.unsigned_abs().into());
        self.ends_with_footer = false;
        true
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>) {
        self.report.tally.add_record();
        self.ends_with_footer = false;
        let payload = self.sink.record(batch, record, self.report);
        let damage = if batch.header.attributes.is_control() {
            self.check_control(batch, record)
        } else if self.checks_values
            && payload == Payload::Unchecked
            && !encoded_metadata(batch, record, Log::Metadata)
                .is_some_and(|message| message.is_well_formed())
        {
            Content::read(batch, record, Log::Metadata).damage()
        } else {
            None
        };
        if let Some(damage) = damage {
            let newer = newer_version_damage(batch, record).filter(|_| batch.is_valid);
            let damage = newer.unwrap_or(damage);
            self.report.record_damage(batch, record.offset, &damage);
        }
    }

    fn unread(&mut self, position: u64, offset: i64, why: Unread) {
        if let Unread::OldFormat(_) = why {
            self.report.tally.add_batch(offset, offset); // `batch` is not called for the old format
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

    fn should_continue(&mut self, position: u64) -> bool {
        self.report.should_continue(position)
    }
}
