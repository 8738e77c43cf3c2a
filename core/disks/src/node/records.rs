//! Replays the snapshot and the segments of a metadata log, and records the problems that Kafka
//! would run into: damage that makes it truncate the log, gaps, and records that it rejects.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::records::kafka::batch::MAGIC;
use krabka_format_formatter::internal::records::kafka::control;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::records::kafka::message::Reader;
use krabka_format_formatter::internal::records::kafka::schema::Frame;
use krabka_format_formatter::internal::records::{ControlRecord, crc32c_append};

use super::directory_history::DirectoryHistory;
use super::folder::Folder;
use super::history::{History, LogEnd};
use super::required_versions::{RequiredLevel, RequiredVersions};
use super::topic_history::TopicHistory;
use crate::metadata_log::content::{Content, encoded_metadata};
use crate::metadata_log::continuity::Continuity;
use crate::metadata_log::file_name::FileKind;
use crate::metadata_log::image::{Replay, key};
use crate::metadata_log::verdict::State;
use crate::metadata_log::{Event, Output, Payload, Purpose, Report, Scan, Sink, Totals};

/// The record types that running nodes write again, so that losing them does not count as a loss.
const TRANSIENT_TYPES: [i16; 8] = [
    key::PRODUCER_IDS,
    key::NO_OP,
    key::REGISTER_BROKER,
    key::FENCE_BROKER,
    key::UNFENCE_BROKER,
    key::BROKER_REGISTRATION_CHANGE,
    key::REGISTER_CONTROLLER,
    key::PARTITION_CHANGE,
];

/// The record types that describe nodes and features, and the transaction markers around them.
const NODE_TYPES: [i16; 9] = [
    key::FEATURE_LEVEL,
    key::REGISTER_BROKER,
    key::UNREGISTER_BROKER,
    key::BROKER_REGISTRATION_CHANGE,
    key::REGISTER_CONTROLLER,
    key::UNREGISTER_CONTROLLER,
    key::BEGIN_TRANSACTION,
    key::END_TRANSACTION,
    key::ABORT_TRANSACTION,
];

/// The records to replay. Batch headers and checksums are checked in every scope.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ReplayScope {
    #[default]
    All,
    /// Only records about voters, nodes and features, so memory use is independent of the topics.
    Nodes,
    /// Only control records. The others are not even read.
    Control,
}

/// The result of replaying one file.
#[derive(Debug)]
pub(crate) struct ReplayedFile {
    pub(crate) state: State,
    /// True if Kafka throws an exception on one of its batches, or finds no record in it.
    pub(crate) is_refused: bool,
    /// The feature levels of a bootstrap file.
    pub(crate) levels: Vec<RequiredLevel>,
}

/// The point at which Kafka would truncate the log.
#[derive(Debug)]
pub(crate) struct LogTruncation {
    /// The base offset of the damaged segment.
    pub(crate) segment_base: i64,
    /// The first offset that Kafka drops.
    pub(crate) offset: i64,
    /// The number of dropped records that are neither transient nor in the snapshot.
    pub(crate) lost_records: u64,
    /// The offset after the last valid batch that is dropped.
    pub(crate) valid_end: i64,
    /// True if no complete batch follows in the segment.
    pub(crate) is_torn: bool,
}

/// A batch with a wrong offset or magic. The checksum covers neither field, so Kafka keeps the
/// batch and then fails to read it.
#[derive(Debug)]
pub(crate) struct BadBatchHeader {
    pub(crate) path: String,
    /// The offset that the batch should have.
    pub(crate) expected_offset: i64,
    pub(crate) actual_offset: i64,
    pub(crate) magic: i8,
    /// True if the batch ends below the segment's base offset.
    pub(crate) is_before_segment: bool,
}

/// A record that contradicts those before it.
#[derive(Debug)]
pub(crate) struct RejectedRecord {
    pub(crate) path: String,
    pub(crate) offset: i64,
    pub(crate) conflict: String,
}

/// A file that could not be fully decoded, and the reason.
#[derive(Debug)]
pub(crate) struct UnknownFile {
    pub(crate) path: String,
    pub(crate) why: String,
}

/// The finished replay of a log. Loading a copy of that log with additional segments can resume
/// from it.
#[derive(Debug)]
pub(crate) struct ReplayedPrefix {
    replay: Replay,
    fingerprint: u32,
    /// The offset at which the additional segments begin.
    pub(super) end: i64,
}

impl From<LogReplay> for ReplayedPrefix {
    fn from(records: LogReplay) -> Self {
        Self {
            replay: records.replay,
            fingerprint: records.fingerprint,
            end: records.history.end.offset,
        }
    }
}

/// The state of a replay, and the problems found so far.
#[derive(Debug, Default)]
pub(crate) struct LogReplay {
    pub(crate) replay: Replay,
    pub(crate) truncation: Option<LogTruncation>,
    /// The offset ranges that are missing between segments.
    pub(crate) gaps: Vec<Range<i64>>,
    /// The first record on which the replay fails.
    pub(crate) rejected: Option<RejectedRecord>,
    /// The first batch with a wrong offset or magic.
    pub(crate) bad_header: Option<BadBatchHeader>,
    /// The true end of the log, if the last segment is empty and has a lower base offset. Kafka
    /// takes that base offset for the end.
    pub(crate) hidden_end: Option<i64>,
    /// The first file that was not fully read, for another reason than a newer Kafka version.
    pub(crate) unread_file: Option<UnknownFile>,
    /// The first file with a record from a newer Kafka version. Its other records were read.
    pub(crate) newer_file: Option<UnknownFile>,
    pub(crate) topics: TopicHistory,
    pub(crate) directories: DirectoryHistory,
    pub(crate) history: History,
    pub(crate) required_versions: RequiredVersions,
    /// The offset after the last batch that Kafka keeps.
    pub(crate) end: i64,
    /// True if Kafka keeps at least one batch.
    pub(crate) has_batches: bool,
    pub(crate) scope: ReplayScope,
    /// The size of all files that were read.
    pub(crate) bytes: u64,
    /// The checksum of the checksums of all batches that were loaded.
    fingerprint: u32,
    /// The base offset of the current file. `None` while a snapshot is read.
    segment_base: Option<i64>,
    /// The size of the current file, if it could be read.
    file_size: Option<u64>,
    /// The position after the last batch of the current file.
    position: u64,
    has_wrong_checksum: bool,
    has_undecodable: bool,
}

impl ReplayedFile {
    /// Replays `bootstrap.checkpoint`. Kafka ignores the checksums in this file, but requires a
    /// `metadata.version` record.
    pub(super) fn from_bootstrap_file(
        folder: &Folder<'_>,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<Self> {
        let mut records = LogReplay::default();
        let mut file = records.read_file(folder, name, output)?;
        file.is_refused |= !records.has_metadata_version();
        file.levels = records.required_versions.levels.into_keys().collect();
        Some(file)
    }
}

impl LogReplay {
    pub(super) fn new(scope: ReplayScope, snapshot: LogEnd) -> Self {
        Self {
            scope,
            history: History::from_snapshot(snapshot),
            ..Self::default()
        }
    }

    /// Adopts the state of `prefix`, and replays all further records. Does nothing if `prefix` was
    /// built from other batches than those read so far.
    pub(super) fn resume_from(&mut self, prefix: ReplayedPrefix) {
        if prefix.fingerprint == self.fingerprint {
            self.replay = prefix.replay;
            self.scope = ReplayScope::All;
        }
    }

    pub(super) fn read_snapshot(
        &mut self,
        folder: &Folder<'_>,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<ReplayedFile> {
        let mut file = self.read_file(folder, name, output)?;
        file.is_refused |= self.has_wrong_checksum;
        Some(file)
    }

    /// Reads the next segment, and returns its size.
    pub(super) fn read_segment(
        &mut self,
        folder: &Folder<'_>,
        base: i64,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<u64> {
        if let (Continuity::Gap(gap), None) =
            (Continuity::between(self.end, base), &self.truncation)
        {
            self.gaps.push(gap);
            self.end = base;
        }
        self.segment_base = Some(base);
        self.read_file(folder, name, output);
        let hides_records =
            self.position == 0 && Continuity::between(self.end, base) == Continuity::Overlap;
        self.hidden_end = hides_records.then_some(self.end);
        self.file_size.take()
    }

    /// Returns the position after the last whole batch of the last segment.
    pub(crate) const fn whole_bytes(&self) -> u64 {
        self.position
    }

    pub(crate) fn has_metadata_version(&self) -> bool {
        let image = self.replay.image();
        image.is_ok_and(|image| image.metadata.features.contains_key("metadata.version"))
    }

    fn read_file(
        &mut self,
        folder: &Folder<'_>,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<ReplayedFile> {
        let path = join(&folder.path, name);
        if self.segment_base.is_none() && folder.kind(name)? == EntryKind::Directory {
            let fault = Fault::new(Operation::Open, ErrorKind::IsADirectory);
            return Some(ReplayedFile {
                state: State::Unreadable(fault),
                is_refused: true,
                levels: Vec::new(),
            });
        }
        self.position = 0;
        self.file_size = None;
        let (size, state) = folder.with_file(name, |file| {
            let mut scan = Scan {
                sink: self,
                output,
                totals: &mut Totals::default(),
                purpose: Purpose::Verify,
                log: Log::Metadata,
                max_bytes: None,
                wait: None,
            };
            Ok((file.size(), scan.read(Some(Log::Metadata), &path, file)?))
        })?;
        self.file_size = Some(size);
        self.bytes = self.bytes.saturating_add(size);
        let state = state?;
        if self.position < size {
            self.record_truncation(true);
        }
        if let State::NotRead(why) = &state {
            let first = if why.is_newer() {
                &mut self.newer_file
            } else {
                &mut self.unread_file
            };
            let why = why.to_string();
            first.get_or_insert(UnknownFile { path, why });
        }
        let has_length_zero = matches!(&state, State::Damaged(findings)
            if matches!(findings.code, Code::Zeros | Code::BatchLength));
        let is_damaged = matches!(state, State::Damaged(_));
        Some(ReplayedFile {
            is_refused: has_length_zero || is_damaged && self.has_undecodable || size == 0,
            state,
            levels: Vec::new(),
        })
    }

    fn add_control_record(&mut self, batch: &Batch, record: &Record<'_>) {
        let Ok(decoded) = control::decode(record.key, record.value) else {
            return;
        };
        if self.segment_base.is_some() {
            return self
                .history
                .add_record(&batch.header, record.offset, decoded);
        }
        // Kafka refuses a second voter set in one snapshot.
        let has_voters = self
            .replay
            .image()
            .is_ok_and(|image| !image.voters.is_empty());
        self.has_undecodable |= has_voters && matches!(decoded, ControlRecord::KRaftVoters { .. });
        self.history.add_snapshot_record(decoded);
    }

    fn record_truncation(&mut self, is_torn: bool) {
        if let (Some(segment), None) = (self.segment_base, &self.truncation) {
            self.truncation = Some(LogTruncation {
                segment_base: segment,
                offset: self.end,
                lost_records: 0,
                valid_end: self.end,
                is_torn,
            });
        }
    }

    fn add_batch(&mut self, batch: &Batch, path: &str) {
        let header = &batch.header;
        let snapshot = self.history.snapshot;
        let is_adjacent = self.position == batch.position;
        self.position = batch.position.saturating_add(batch.size());
        if self.segment_base.is_none() {
            self.has_wrong_checksum |= !batch.is_valid || header.magic != MAGIC;
            self.has_undecodable |= !is_adjacent;
            self.add_to_fingerprint(batch);
            return;
        }
        let is_replayed = self.end >= snapshot.offset;
        // Kafka drops a log whose last epoch is below that of the snapshot.
        let has_stale_epoch =
            is_replayed && (0..snapshot.epoch).contains(&header.partition_leader_epoch);
        let relative_offset = header
            .last_offset()
            .saturating_sub(self.segment_base.unwrap_or(0));
        let is_in_range =
            i32::try_from(relative_offset).is_ok_and(|relative_offset| relative_offset >= 0);
        if !batch.is_valid || !is_adjacent || has_stale_epoch && is_in_range {
            self.record_truncation(false);
        }
        if self.truncation.is_some() {
            return;
        }
        if !is_in_range || is_replayed && header.magic != MAGIC {
            self.bad_header.get_or_insert_with(|| BadBatchHeader {
                path: path.into(),
                expected_offset: self.end,
                actual_offset: header.base_offset,
                magic: header.magic,
                is_before_segment: relative_offset < 0,
            });
        }
        // The first batch may begin before the offset in the name of its segment.
        self.gaps.pop_if(|gap| header.base_offset <= gap.start);
        self.history.add_batch(header, path);
        self.has_batches = true;
        self.end = header.last_offset().saturating_add(1);
        if self.end > snapshot.offset {
            self.add_to_fingerprint(batch);
        }
    }

    fn add_to_fingerprint(&mut self, batch: &Batch) {
        self.fingerprint = crc32c_append(self.fingerprint, &batch.header.checksum.to_be_bytes());
    }
}

impl Sink for LogReplay {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        report.is_stopped = self.replay.image().is_err();
        match event {
            Event::File(FileKind::Swap(base)) => {
                self.replay.begin_file(FileKind::Segment(Some(base)));
            }
            Event::File(kind) => self.replay.begin_file(kind),
            Event::Batch(batch) => self.add_batch(batch, report.path),
            _ => {}
        }
    }

    fn skips_records(&self, batch: &Batch) -> bool {
        self.scope == ReplayScope::Control && !batch.header.attributes.is_control()
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let is_control = batch.header.attributes.is_control();
        let mut value = Reader::new(record.value.unwrap_or_default());
        let frame = Frame::read(&mut value).ok().filter(|_| !is_control);
        let api_key = frame.map(|frame| frame.api_key);
        if let Some(cut) = &mut self.truncation {
            // Kafka drops this record, so it is only counted.
            let is_decodable = || {
                encoded_metadata(batch, record, Log::Metadata)
                    .is_some_and(|content| content.is_well_formed())
            };
            let is_durable = api_key.is_some_and(|api_key| !TRANSIENT_TYPES.contains(&api_key))
                && is_decodable();
            let is_lost = is_durable && record.offset >= self.history.snapshot.offset;
            cut.lost_records = cut.lost_records.saturating_add(is_lost.into());
            if batch.is_valid {
                cut.valid_end = cut.valid_end.max(record.offset.saturating_add(1));
            }
            return Payload::Valid;
        }
        let is_loaded =
            self.segment_base.is_none() || record.offset >= self.history.snapshot.offset;
        if let (Some(frame), Some(value), true) = (frame, record.value, is_loaded) {
            self.required_versions.add(frame, value, report.path);
        }
        if self.scope == ReplayScope::Nodes
            && api_key.is_some_and(|api_key| !NODE_TYPES.contains(&api_key))
        {
            return Payload::Valid;
        }
        let matches_schema = encoded_metadata(batch, record, Log::Metadata)
            .is_some_and(|content| content.is_well_formed());
        let content = || Content::read(batch, record, Log::Metadata);
        let is_readable = matches_schema || content().message().is_some();
        self.has_undecodable |= !is_readable;
        if is_control {
            self.add_control_record(batch, record);
        } else if let (Some(key::REMOVE_TOPIC), Ok(id)) = (api_key, value.uuid()) {
            self.topics.delete(id, self.replay.image().ok());
        } else if api_key == Some(key::TOPIC)
            && self.segment_base.is_some()
            && let Some(topic) = content().message()
            && let (Some(name), Some(id)) = (topic.get::<String>("name"), topic.get("topicId"))
        {
            self.topics.create(name, *id);
        }
        if matches_schema
            && self.segment_base.is_some()
            && let (Some(api_key), Some(value)) = (api_key, record.value)
        {
            let image = self.replay.image().ok().filter(|_| is_loaded);
            self.directories.add(api_key, value, image);
        }
        self.replay.add(batch, record, is_readable);
        while let Some(rejected) = self.replay.rejected.pop_front() {
            self.rejected.get_or_insert_with(|| RejectedRecord {
                path: report.path.into(),
                offset: rejected.offset,
                conflict: rejected.conflict.to_string(),
            });
        }
        if matches_schema {
            Payload::Valid
        } else {
            Payload::Unchecked
        }
    }
}
