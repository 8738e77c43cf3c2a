//! The replay of a metadata log's files, and what Kafka meets in them.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Fault, Operation, join};
use krabka_format_formatter::records::kafka::batch::MAGIC;
use krabka_format_formatter::records::kafka::control;
use krabka_format_formatter::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::records::kafka::message::Reader;
use krabka_format_formatter::records::kafka::schema::Frame;
use krabka_format_formatter::records::{ControlRecord, crc32c_append};

use super::demands::{Demands, Level};
use super::folder::Folder;
use super::history::{History, LogEnd};
use super::topic_history::TopicHistory;
use crate::metadata_log::content::{Content, undecoded};
use crate::metadata_log::continuity::Seam;
use crate::metadata_log::file_name::FileKind;
use crate::metadata_log::image::{Replay, key};
use crate::metadata_log::verdict::State;
use crate::metadata_log::{Event, Output, Payload, Purpose, Report, Scan, Sink, Totals};

/// The records that nodes write again by themselves.
const PASSING: [i16; 8] = [
    key::PRODUCER_IDS,
    key::NO_OP,
    key::REGISTER_BROKER,
    key::FENCE_BROKER,
    key::UNFENCE_BROKER,
    key::BROKER_REGISTRATION_CHANGE,
    key::REGISTER_CONTROLLER,
    key::PARTITION_CHANGE,
];

/// The records that say which nodes the cluster has, and those that enclose them.
const OF_NODES: [i16; 9] = [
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

/// Which records are replayed. The batches are checked in any case.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Scope {
    #[default]
    All,
    /// Only those of the voters, brokers and features. Memory then does not depend on the topics.
    Nodes,
    /// Only control records. The others are not even read.
    Control,
}

/// A file that was replayed.
#[derive(Debug)]
pub(crate) struct Replayed {
    pub(crate) state: State,
    /// True if Kafka throws an exception on one of its batches, or finds no record in it.
    pub(crate) is_refused: bool,
    /// The feature levels of a bootstrap file.
    pub(crate) levels: Vec<Level>,
}

/// The place from which on Kafka drops the log.
#[derive(Debug)]
pub(crate) struct Cut {
    /// The first offset of the segment.
    pub(crate) segment: i64,
    pub(crate) offset: i64,
    /// The number of records behind it that no node writes again, and that no snapshot has.
    pub(crate) lost: u64,
    /// The offset after the last sound batch behind it.
    pub(crate) read_to: i64,
    /// True if no whole batch follows in the segment.
    pub(crate) is_torn: bool,
}

/// A batch that Kafka keeps, but cannot read.
#[derive(Debug)]
pub(crate) struct Misfit {
    pub(crate) path: String,
    /// The offset that the batch should have.
    pub(crate) due: i64,
    pub(crate) found: i64,
    pub(crate) magic: i8,
    /// True if its offset lies before its segment.
    pub(crate) is_early: bool,
}

/// A record that contradicts those before it.
#[derive(Debug)]
pub(crate) struct RejectedRecord {
    pub(crate) path: String,
    pub(crate) offset: i64,
    pub(crate) conflict: String,
}

/// A file that was not understood.
#[derive(Debug)]
pub(crate) struct UnknownFile {
    pub(crate) path: String,
    pub(crate) why: String,
}

/// The replay of a log. A copy of that log with further segments need not be replayed again.
#[derive(Debug)]
pub(crate) struct Beginning {
    replay: Replay,
    fingerprint: u32,
    /// The offset at which the further segments begin.
    pub(super) end: i64,
}

impl From<Records> for Beginning {
    fn from(records: Records) -> Self {
        Self {
            replay: records.replay,
            fingerprint: records.fingerprint,
            end: records.history.end.offset,
        }
    }
}

/// What the records of the log show.
#[derive(Debug, Default)]
pub(crate) struct Records {
    pub(crate) replay: Replay,
    pub(crate) cut: Option<Cut>,
    /// The offsets between the segments that none of them has.
    pub(crate) gaps: Vec<Range<i64>>,
    /// The first record on which the replay fails.
    pub(crate) rejected: Option<RejectedRecord>,
    /// The first batch whose offset or magic is wrong, which no checksum covers.
    pub(crate) misfit: Option<Misfit>,
    /// The offset up to which the log goes, if its last segment is empty and begins before that.
    pub(crate) hidden_to: Option<i64>,
    pub(crate) not_known: Option<UnknownFile>,
    /// The first file with a record of a newer Kafka. All other records were read.
    pub(crate) newer: Option<UnknownFile>,
    pub(crate) topics: TopicHistory,
    pub(crate) history: History,
    pub(crate) demands: Demands,
    /// The offset after the last batch that Kafka keeps.
    pub(crate) end: i64,
    /// True if it keeps any.
    pub(crate) has_batches: bool,
    pub(crate) scope: Scope,
    /// The size of all files that were read.
    pub(crate) bytes: u64,
    /// The checksum of the checksums of all batches that were loaded.
    fingerprint: u32,
    /// The first offset of the present file, if it is a segment.
    segment: Option<i64>,
    /// The size of the present file, if it could be opened.
    size: Option<u64>,
    /// The position after the last batch of the present file.
    position: u64,
    has_wrong_checksum: bool,
    has_undecodable: bool,
}

impl Replayed {
    /// Replays `bootstrap.checkpoint`. Kafka looks at no checksum there, but needs a
    /// `metadata.version`.
    pub(super) fn of_bootstrap_file(
        folder: &Folder<'_>,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<Self> {
        let mut records = Records::default();
        let mut file = records.read(folder, name, output)?;
        file.is_refused |= !records.has_metadata_version();
        file.levels = records.demands.levels.into_keys().collect();
        Some(file)
    }
}

impl Records {
    pub(super) fn new(scope: Scope, snapshot: LogEnd) -> Self {
        Self {
            scope,
            history: History::after(snapshot),
            ..Self::default()
        }
    }

    /// Replays all further records on `beginning`, if that is the replay of the batches so far.
    /// Otherwise, the scope stays as it is.
    pub(super) fn go_on_from(&mut self, beginning: Beginning) {
        if beginning.fingerprint == self.fingerprint {
            (self.replay, self.scope) = (beginning.replay, Scope::All);
        }
    }

    pub(super) fn read_snapshot(
        &mut self,
        folder: &Folder<'_>,
        name: &str,
        output: &mut dyn Output,
    ) -> Option<Replayed> {
        let mut file = self.read(folder, name, output)?;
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
        if let (Seam::Gap(gap), None) = (Seam::between(self.end, base), &self.cut) {
            self.gaps.push(gap);
            self.end = base;
        }
        self.segment = Some(base);
        self.read(folder, name, output);
        let is_hiding = self.position == 0 && Seam::between(self.end, base) == Seam::Overlap;
        self.hidden_to = is_hiding.then_some(self.end);
        self.size.take()
    }

    /// Returns the position after the last whole batch of the last segment.
    pub(crate) const fn whole_bytes(&self) -> u64 {
        self.position
    }

    pub(crate) fn has_metadata_version(&self) -> bool {
        let image = self.replay.image();
        image.is_ok_and(|image| image.metadata.features.contains_key("metadata.version"))
    }

    fn read(&mut self, folder: &Folder<'_>, name: &str, out: &mut dyn Output) -> Option<Replayed> {
        let path = join(&folder.path, name);
        if self.segment.is_none() && folder.kind(name)? == EntryKind::Directory {
            let fault = Fault::new(Operation::Open, ErrorKind::IsADirectory);
            return Some(Replayed {
                state: State::Unreadable(fault),
                is_refused: true,
                levels: Vec::new(),
            });
        }
        (self.position, self.size) = (0, None);
        let (size, state) = folder.with(name, |file| {
            let mut scan = Scan {
                sink: self,
                output: out,
                totals: &mut Totals::default(),
                purpose: Purpose::Verify,
                log: Log::Metadata,
                max_bytes: None,
                wait: None,
            };
            Ok((file.size(), scan.read(Some(Log::Metadata), &path, file)?))
        })?;
        self.size = Some(size);
        self.bytes = self.bytes.saturating_add(size);
        let state = state?;
        if self.position < size {
            self.cut_here(true);
        }
        if let State::NotRead(why) = &state {
            let first = if why.is_newer() {
                &mut self.newer
            } else {
                &mut self.not_known
            };
            let why = why.to_string();
            first.get_or_insert(UnknownFile { path, why });
        }
        let has_length_zero = matches!(&state, State::Damaged(found)
            if matches!(found.code, krabka_format_formatter::Code::Zeros | krabka_format_formatter::Code::BatchLength));
        let is_damaged = matches!(state, State::Damaged(_));
        Some(Replayed {
            is_refused: has_length_zero || is_damaged && self.has_undecodable || size == 0,
            state,
            levels: Vec::new(),
        })
    }

    fn control_record(&mut self, batch: &Batch, record: &Record<'_>) {
        let Ok(decoded) = control::decode(record.key, record.value) else {
            return;
        };
        if self.segment.is_some() {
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
        self.history.add_of_snapshot(decoded);
    }

    fn cut_here(&mut self, is_torn: bool) {
        if let (Some(segment), None) = (self.segment, &self.cut) {
            self.cut = Some(Cut {
                segment,
                offset: self.end,
                lost: 0,
                read_to: self.end,
                is_torn,
            });
        }
    }

    fn batch(&mut self, batch: &Batch, path: &str) {
        let (header, snapshot) = (&batch.header, self.history.snapshot);
        let follows = core::mem::replace(
            &mut self.position,
            batch.position.saturating_add(batch.size()),
        ) == batch.position;
        if self.segment.is_none() {
            self.has_wrong_checksum |= !batch.is_valid || header.magic != MAGIC;
            self.has_undecodable |= !follows;
            self.add_to_fingerprint(batch);
            return;
        }
        let is_replayed = self.end >= snapshot.offset;
        // Kafka drops a log whose last epoch is below that of the snapshot.
        let is_older = is_replayed && (0..snapshot.epoch).contains(&header.partition_leader_epoch);
        let distance = header
            .last_offset()
            .saturating_sub(self.segment.unwrap_or(0));
        let is_in_range = i32::try_from(distance).is_ok_and(|distance| distance >= 0);
        if !batch.is_valid || !follows || is_older && is_in_range {
            self.cut_here(false);
        }
        if self.cut.is_some() {
            return;
        }
        if !is_in_range || is_replayed && header.magic != MAGIC {
            self.misfit.get_or_insert_with(|| Misfit {
                path: path.into(),
                due: self.end,
                found: header.base_offset,
                magic: header.magic,
                is_early: distance < 0,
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

impl Sink for Records {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        report.is_stopped = self.replay.image().is_err();
        match event {
            Event::File(FileKind::Swap(base)) => self.replay.begin(FileKind::Segment(Some(base))),
            Event::File(kind) => self.replay.begin(kind),
            Event::Batch(batch) => self.batch(batch, report.path),
            _ => {}
        }
    }

    fn skips_records(&self, batch: &Batch) -> bool {
        self.scope == Scope::Control && !batch.header.attributes.is_control()
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let is_control = batch.header.attributes.is_control();
        let mut value = Reader::new(record.value.unwrap_or_default());
        let frame = Frame::read(&mut value).ok().filter(|_| !is_control);
        let kind = frame.map(|frame| frame.api_key);
        if let Some(cut) = &mut self.cut {
            let is_read = || {
                undecoded(batch, record, Log::Metadata).is_some_and(|content| content.is_sound())
            };
            let lasts = kind.is_some_and(|kind| !PASSING.contains(&kind)) && is_read();
            let is_lost = lasts && record.offset >= self.history.snapshot.offset;
            cut.lost = cut.lost.saturating_add(is_lost.into());
            if batch.is_valid {
                cut.read_to = cut.read_to.max(record.offset.saturating_add(1));
            }
            return Payload::Sound;
        }
        let is_loaded = self.segment.is_none() || record.offset >= self.history.snapshot.offset;
        if let (Some(frame), Some(value), true) = (frame, record.value, is_loaded) {
            self.demands.add(frame, value, report.path);
        }
        if self.scope == Scope::Nodes && kind.is_some_and(|kind| !OF_NODES.contains(&kind)) {
            return Payload::Sound;
        }
        let is_sound =
            undecoded(batch, record, Log::Metadata).is_some_and(|content| content.is_sound());
        let content = || Content::read(batch, record, Log::Metadata);
        let is_readable = is_sound || content().message().is_some();
        self.has_undecodable |= !is_readable;
        if is_control {
            self.control_record(batch, record);
        } else if let (Some(key::REMOVE_TOPIC), Ok(id)) = (kind, value.uuid()) {
            self.topics.delete(id, self.replay.image().ok());
        } else if kind == Some(key::TOPIC)
            && self.segment.is_some()
            && let Some(topic) = content().message()
            && let (Some(name), Some(id)) = (topic.get::<String>("name"), topic.get("topicId"))
        {
            self.topics.create(name, *id);
        }
        self.replay.add(batch, record, is_readable);
        while let Some(rejected) = self.replay.rejected.pop_front() {
            self.rejected.get_or_insert_with(|| RejectedRecord {
                path: report.path.into(),
                offset: rejected.offset,
                conflict: rejected.conflict.to_string(),
            });
        }
        if is_sound {
            Payload::Sound
        } else {
            Payload::Unchecked
        }
    }
}
