//! The metadata log as Kafka loads it (`KafkaRaftLog`): it cuts the log at the first damage, and
//! replays the latest snapshot and the rest of the log.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::folder::{Folder, Obstacles};
use super::partition::{PartitionFiles, segment_file};
use super::small_files::{QuorumState, Refusal};
use super::topic_history::TopicHistory;
use super::transactions::{Check, TransactionIndex};
use crate::filesystem::{EntryKind, ErrorKind, Fault, FsError, Operation, join};
use crate::image::{Replay, key};
use crate::layout::QUORUM_STATE;
use crate::log::content::{Content, undecoded};
use crate::log::file_name::{FileKind, snapshot_id};
use crate::log::verdict::State;
use crate::log::{Event, Output, Payload, Purpose, Report, Scan, Sink, Totals};
use crate::records::ControlRecord;
use crate::records::kafka::batch::MAGIC;
use crate::records::kafka::control;
use crate::records::kafka::log::{Batch, Log, Record};
use crate::records::kafka::message::Reader;
use crate::records::kafka::schema::Frame;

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

/// The directory of the metadata log.
#[derive(Debug, Default)]
pub(crate) struct RaftLog {
    pub(crate) path: String,
    pub(crate) files: PartitionFiles,
    pub(crate) obstacles: Obstacles,
    pub(crate) quorum_state: Option<Result<QuorumState, Refusal>>,
    /// The end offset, the epoch and the name of each snapshot, the latest one last.
    pub(crate) snapshots: Vec<(i64, i32, String)>,
    /// The result for the latest snapshot.
    pub(crate) snapshot: Option<Replayed>,
    pub(crate) records: Records,
    /// The segments whose transaction index Kafka refuses.
    pub(crate) wrong_transactions: Vec<i64>,
}

/// A file that was replayed.
#[derive(Debug)]
pub(crate) struct Replayed {
    pub(crate) state: State,
    /// True if Kafka throws an exception on one of its batches, or finds no record in it.
    pub(crate) is_refused: bool,
}

/// The place from which on Kafka drops the log.
#[derive(Debug)]
pub(crate) struct Cut {
    /// The first offset of the segment.
    pub(crate) segment: i64,
    pub(crate) offset: i64,
    /// The number of records behind it that no node writes again, and that no snapshot has.
    pub(crate) lost: u64,
}

/// A batch that Kafka keeps, but cannot read.
#[derive(Debug)]
pub(crate) struct Misfit {
    pub(crate) path: String,
    pub(crate) text: String,
    /// True if its offset lies before its segment.
    pub(crate) is_early: bool,
}

/// What the records of the log show.
#[derive(Debug, Default)]
pub(crate) struct Records {
    pub(crate) replay: Replay,
    pub(crate) cut: Option<Cut>,
    /// The offsets that no segment has: the first of each range, and the one after it.
    pub(crate) gaps: Vec<(i64, i64)>,
    /// The first record on which the replay fails: its file, and the reason.
    pub(crate) rejected: Option<(String, String)>,
    /// The first batch whose offset or magic is wrong, which no checksum covers.
    pub(crate) misfit: Option<Misfit>,
    /// The offset up to which the log goes, if its last segment is empty and begins before that.
    pub(crate) hidden_to: Option<i64>,
    /// The first file that was not understood, and the reason.
    pub(crate) not_known: Option<(String, String)>,
    pub(crate) topics: TopicHistory,
    /// The voters of the last election.
    pub(crate) electors: Vec<i32>,
    /// The offset after the last batch that Kafka keeps.
    pub(crate) end: i64,
    /// The end offset and the epoch of the snapshot.
    snapshot: (i64, i32),
    /// The first offset of the present file, if it is a segment.
    segment: Option<i64>,
    /// The position after the last batch of the present file.
    position: u64,
    has_wrong_checksum: bool,
    has_undecodable: bool,
}

impl RaftLog {
    /// Reads the names and the small files.
    pub(super) fn list(folder: &Folder<'_>) -> Self {
        let mut log = Self {
            path: folder.path.clone(),
            files: PartitionFiles::observe(folder),
            quorum_state: folder.parse(QUORUM_STATE, QuorumState::parse),
            ..Self::default()
        };
        for name in folder.entries.iter().map(|entry| &entry.name) {
            let left = [".part", ".deleted"].map(|suffix| name.strip_suffix(suffix));
            let left = left.into_iter().flatten().next();
            match snapshot_id(name) {
                _ if !left.unwrap_or(name).ends_with(".checkpoint") => {}
                None => log.files.unparsed.push(name.clone()),
                Some((end, epoch)) if left.is_none() => {
                    log.snapshots.push((end, epoch, name.clone()));
                }
                Some(_) => {}
            }
        }
        log
    }

    pub(crate) fn observe(folder: &Folder<'_>, output: &mut dyn Output) -> Self {
        let mut log = Self::list(folder);
        let records = &mut log.records;
        if let Some((end, epoch, name)) = log.snapshots.last() {
            records.snapshot = (*end, *epoch);
            log.snapshot = records.read(folder, name, output);
            if let Some(snapshot) = &mut log.snapshot {
                snapshot.is_refused |= records.has_wrong_checksum;
            }
        }
        records.end = log.files.segments.keys().next().copied().unwrap_or(0);
        for (base, name) in &log.files.segments {
            if records.cut.is_none() && *base > records.end {
                records.gaps.push((records.end, *base));
                records.end = *base;
            }
            // Without the index of the offsets, Kafka builds this index anew.
            let aborted = TransactionIndex::read(folder, &segment_file(*base, "txnindex"), *base);
            if aborted.check == Check::Throws
                && folder.kind(&segment_file(*base, "index")).is_some()
            {
                log.wrong_transactions.push(*base);
            }
            records.segment = Some(*base);
            records.read(folder, name, output);
            let is_empty = records.position == 0 && *base < records.end;
            records.hidden_to = is_empty.then_some(records.end);
        }
        log.obstacles = folder.obstacles.take();
        log
    }

    /// Describes a directory that could not be listed.
    pub(crate) fn unread(error: FsError, user: Option<u32>) -> Self {
        Self {
            path: error.path.clone(),
            obstacles: Obstacles::of(error, user),
            ..Self::default()
        }
    }

    /// Returns the offset and the name of the snapshot that Kafka loads.
    pub(crate) fn latest_snapshot(&self) -> Option<(i64, &str)> {
        let (end, _, name) = self.snapshots.last()?;
        Some((*end, name))
    }

    /// Returns the offset at which the first segment begins.
    pub(crate) fn start(&self) -> i64 {
        self.files.segments.keys().next().copied().unwrap_or(0)
    }
}

/// Replays `bootstrap.checkpoint`. Kafka looks at no checksum there, but needs a `metadata.version`.
pub(crate) fn bootstrap_file(
    folder: &Folder<'_>,
    name: &str,
    output: &mut dyn Output,
) -> Option<Replayed> {
    let mut records = Records::default();
    let mut file = records.read(folder, name, output)?;
    file.is_refused |= !records.has_metadata_version();
    Some(file)
}

impl Records {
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
            });
        }
        self.position = 0;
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
        let state = state?;
        if self.position < size {
            self.cut_here();
        }
        if let State::NotRead(why) = &state {
            self.not_known.get_or_insert((path, why.to_string()));
        }
        let has_length_zero = matches!(&state, State::Damaged(found)
            if matches!(found.code, crate::Code::Zeros | crate::Code::BatchLength));
        let is_damaged = matches!(state, State::Damaged(_));
        Some(Replayed {
            is_refused: has_length_zero || is_damaged && self.has_undecodable || size == 0,
            state,
        })
    }

    fn cut_here(&mut self) {
        if let (Some(segment), None) = (self.segment, &self.cut) {
            self.cut = Some(Cut {
                segment,
                offset: self.end,
                lost: 0,
            });
        }
    }

    fn batch(&mut self, batch: &Batch, path: &str) {
        let (header, (snapshot_end, snapshot_epoch)) = (&batch.header, self.snapshot);
        let follows = core::mem::replace(
            &mut self.position,
            batch.position.saturating_add(batch.size()),
        ) == batch.position;
        if self.segment.is_none() {
            self.has_wrong_checksum |= !batch.is_valid || header.magic != MAGIC;
            self.has_undecodable |= !follows;
            return;
        }
        let is_replayed = self.end >= snapshot_end;
        // Kafka drops a log whose last epoch is below that of the snapshot.
        let is_older = is_replayed && (0..snapshot_epoch).contains(&header.partition_leader_epoch);
        let distance = header
            .last_offset()
            .saturating_sub(self.segment.unwrap_or(0));
        let is_in_range = i32::try_from(distance).is_ok_and(|distance| distance >= 0);
        if !batch.is_valid || !follows || is_older && is_in_range {
            self.cut_here();
        }
        if self.cut.is_some() {
            return;
        }
        if !is_in_range || is_replayed && header.magic != MAGIC {
            let (found, due, magic) = (header.base_offset, self.end, header.magic);
            self.misfit.get_or_insert_with(|| Misfit {
                path: path.into(),
                text: alloc::format!(
                    "the batch at offset {due} has the offset {found} and the magic {magic}"
                ),
                is_early: distance < 0,
            });
        }
        // The first batch may begin before the offset in the name of its segment.
        self.gaps.pop_if(|(first, _)| header.base_offset <= *first);
        self.end = header.last_offset().saturating_add(1);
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

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let is_control = batch.header.attributes.is_control();
        let mut value = Reader::new(record.value.unwrap_or_default());
        let kind = Frame::read(&mut value).ok().map(|frame| frame.api_key);
        if let Some(cut) = &mut self.cut {
            let is_read =
                || undecoded(batch, record, Log::Metadata).is_some_and(|one| one.is_sound());
            let lasts = kind.is_some_and(|kind| !PASSING.contains(&kind)) && is_read();
            let is_lost = lasts && record.offset >= self.snapshot.0;
            cut.lost = cut.lost.saturating_add(is_lost.into());
            return Payload::Sound;
        }
        let is_sound = undecoded(batch, record, Log::Metadata).is_some_and(|one| one.is_sound());
        let content = || Content::read(batch, record, Log::Metadata);
        let is_readable = is_sound || content().message().is_some();
        self.has_undecodable |= !is_readable;
        if is_control {
            match control::decode(record.key, record.value) {
                Ok(ControlRecord::LeaderChange(change)) => self.electors = change.voters,
                // Kafka refuses a second voter set in one snapshot.
                Ok(ControlRecord::KRaftVoters { .. }) if self.segment.is_none() => {
                    self.has_undecodable |= self
                        .replay
                        .image()
                        .is_ok_and(|image| !image.voters.is_empty());
                }
                _ => {}
            }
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
            let (offset, conflict) = (rejected.offset, rejected.conflict);
            self.rejected.get_or_insert_with(|| {
                let text = alloc::format!("the record at offset {offset} does not fit: {conflict}");
                (report.path.into(), text)
            });
        }
        if is_sound {
            Payload::Sound
        } else {
            Payload::Unchecked
        }
    }
}
