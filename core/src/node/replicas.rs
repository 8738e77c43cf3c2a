//! The metadata logs of several nodes. They are read once, side by side and by rising offset, so
//! memory does not depend on their length.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::folder::Folder;
use super::small_files::QuorumState;
use super::{Depth, DirectoryFacts, Disk, Files, RaftLog};
use crate::filesystem::{Fault, FsError, join};
use crate::ids::Uuid;
use crate::layout::{Layout, METADATA_PARTITION, QUORUM_STATE};
use crate::log::Output;
use crate::log_directories::{State, Unreadable};
use crate::meta_properties::MetaProperties;
use crate::records::kafka::batch::BatchHeader;
use crate::records::kafka::control;
use crate::records::kafka::log::{Records, Step, Steps};
use crate::records::{ControlRecord, VoterRecord};

/// The maximum number of changes of the leader, and of voter sets, that are kept of one log.
const MOST_LEADERS: usize = 5;
const MOST_VOTER_SETS: usize = 200;

/// A control record, and its place in the log.
#[derive(Debug, Clone)]
pub(crate) struct Change<T> {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
    pub(crate) time_ms: i64,
    pub(crate) to: T,
}

/// The metadata log directory of one node.
#[derive(Debug)]
pub(crate) struct Replica {
    pub(crate) facts: DirectoryFacts,
    pub(crate) is_running: bool,
    pub(crate) election: Option<QuorumState>,
    /// The end offset and the epoch of the latest snapshot.
    pub(crate) snapshot: (i64, i32),
    /// The last epoch and the end offset. By Raft's rule, the greater pair is more up to date.
    pub(crate) end: (i32, i64),
    pub(crate) last_time_ms: Option<i64>,
    /// The voters with which the quorum began, if the disk still has them.
    pub(crate) founders: Vec<VoterRecord>,
    /// The voters of the latest snapshot, and then the latest ones of the log.
    pub(crate) snapshot_voters: Vec<VoterRecord>,
    pub(crate) voter_sets: VecDeque<Change<Vec<VoterRecord>>>,
    pub(crate) has_more_voter_sets: bool,
    /// The latest leaders, each with the voters of its time.
    pub(crate) leaders: VecDeque<Change<(i32, Vec<i32>)>>,
    /// The file at which the reading ended early, and whether more than a torn end is damaged.
    pub(crate) damage: Option<(String, bool)>,
    pub(crate) fault: Option<FsError>,
    /// The offset after the latest `LeaderChange` that a metadata record of its epoch follows.
    active_from: i64,
}

/// How two logs differ where both have records.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Parting {
    /// The first offset at which they differ.
    pub(crate) offset: i64,
    /// The first offset at which they differ within one epoch, and that epoch.
    pub(crate) conflict: Option<(i64, i32)>,
}

/// The nodes in the given order, and the pairs of them that differ, the lower index first.
#[derive(Debug, Default)]
pub(crate) struct Replicas {
    pub(crate) all: Vec<Replica>,
    pub(crate) partings: BTreeMap<(usize, usize), Parting>,
}

/// The position in one log.
struct Cursor<'a> {
    folder: Folder<'a>,
    segments: BTreeMap<i64, String>,
    file: Option<(String, Steps)>,
    next: Option<(BatchHeader, Vec<u8>)>,
    last: Option<BatchHeader>,
}

impl Replicas {
    pub(crate) fn observe(files: Files<'_>, paths: &[String]) -> Self {
        let opened = paths.iter().map(|path| Replica::open(files, path));
        let (mut all, mut cursors): (Vec<Replica>, Vec<Option<Cursor<'_>>>) = opened.unzip();
        let mut partings = BTreeMap::new();
        loop {
            let heads = cursors.iter().enumerate();
            let heads = heads.filter_map(|(at, one)| Some((one.as_ref()?.next.as_ref()?, at)));
            let Some(((batch, _), at)) = heads.min_by_key(|((one, _), _)| one.base_offset) else {
                return Self { all, partings };
            };
            for (other, cursor) in cursors.iter().enumerate() {
                let last = cursor.as_ref().and_then(|one| one.last.as_ref());
                let (offset, epoch) = (batch.base_offset, batch.partition_leader_epoch);
                if let Some(last) =
                    last.filter(|last| last.last_offset() >= offset && *last != batch)
                {
                    let conflict =
                        (last.partition_leader_epoch == epoch).then_some((offset, epoch));
                    let parting = partings.entry((at.min(other), at.max(other)));
                    let parting = parting.or_insert(Parting { offset, conflict });
                    parting.conflict = parting.conflict.or(conflict);
                }
            }
            if let (Some(Some(cursor)), Some(replica)) = (cursors.get_mut(at), all.get_mut(at)) {
                cursor.advance(replica);
            }
        }
    }
}

impl Replica {
    fn open<'a>(files: Files<'a>, path: &str) -> (Self, Option<Cursor<'a>>) {
        let mut facts = match files.filesystem.open(path) {
            Ok(opened) if opened.missing.is_empty() => {
                DirectoryFacts::observe(path, opened.directory.as_ref(), Depth::Names)
            }
            other => {
                let unreadable = |fault: Fault| State::Unreadable(Unreadable::File(fault.at(path)));
                DirectoryFacts::new(
                    path,
                    other.err().map_or(State::Absent, unreadable),
                    None,
                    Depth::Names,
                )
            }
        };
        let disk = Disk::observe(files, &mut facts);
        let mut replica = Self {
            is_running: disk.as_ref().is_some_and(|disk| disk.holder.is_some()),
            facts,
            election: None,
            snapshot: (0, 0),
            end: (0, 0),
            last_time_ms: None,
            founders: Vec::new(),
            snapshot_voters: Vec::new(),
            voter_sets: VecDeque::new(),
            has_more_voter_sets: false,
            leaders: VecDeque::new(),
            damage: None,
            fault: None,
            active_from: 0,
        };
        let has_log = |disk: &Disk<'_>| disk.folder.kind(METADATA_PARTITION).is_some();
        let disk = disk.filter(|disk| has_log(disk) && replica.facts.properties().is_some());
        let cursor = match disk
            .map(|disk| disk.folder.enter(METADATA_PARTITION))
            .transpose()
        {
            Ok(folder) => folder.map(|folder| replica.begin(folder)),
            Err(error) => replica.fault.replace(error).and(None),
        };
        (replica, cursor)
    }

    fn begin<'a>(&mut self, folder: Folder<'a>) -> Cursor<'a> {
        let mut log = RaftLog::list(&folder);
        self.election = log.quorum_state.take().and_then(Result::ok);
        self.fault = folder.obstacles.take().fault;
        if let Some((0, _, name)) = log.snapshots.first() {
            self.founders = self.read_snapshot(&folder, name, false);
        }
        if let Some((end, epoch, name)) = log.snapshots.last() {
            (self.snapshot, self.end) = ((*end, *epoch), (*epoch, *end));
            self.snapshot_voters = self.read_snapshot(&folder, name, true);
        }
        if self.election.is_none() && folder.kind(QUORUM_STATE).is_some() {
            self.damage = Some((join(&folder.path, QUORUM_STATE), true));
        }
        if log.start() > self.snapshot.0 {
            self.damage = Some((folder.path.clone(), true));
        }
        let mut cursor = Cursor {
            folder,
            segments: log.files.segments,
            file: None,
            next: None,
            last: None,
        };
        cursor.advance(self);
        cursor
    }

    /// Checks the batches of a snapshot, and returns its voters.
    fn read_snapshot(
        &mut self,
        folder: &Folder<'_>,
        name: &str,
        is_latest: bool,
    ) -> Vec<VoterRecord> {
        let (path, mut found, mut is_whole) = (join(&folder.path, name), Vec::new(), false);
        let read = folder.file(name).map(Steps::new).and_then(|mut steps| {
            while let Step::Batch(header, bytes) = steps.step()? {
                for (_, record) in control_records(&header, &bytes) {
                    is_whole = record == ControlRecord::SnapshotFooter;
                    match record {
                        ControlRecord::KRaftVoters { voters } => found = voters,
                        ControlRecord::SnapshotHeader {
                            last_contained_log_timestamp_ms: ms,
                        } if self.snapshot.0 > 0 => self.last_time_ms = Some(ms),
                        _ => {}
                    }
                }
            }
            Ok(())
        });
        match read {
            Err(fault) => self.fault = Some(fault.at(path)),
            Ok(()) if is_latest && !is_whole => self.damage = Some((path, true)),
            Ok(()) => {}
        }
        found
    }

    fn add(&mut self, header: &BatchHeader, bytes: &[u8]) {
        let (epoch, time_ms) = (header.partition_leader_epoch, header.max_timestamp_ms);
        let end = (epoch, header.last_offset().saturating_add(1));
        // Kafka drops a log that is behind its snapshot.
        if end >= self.end {
            (self.end, self.last_time_ms) = (end, Some(time_ms));
        }
        if let Some(change) = self.leaders.back()
            && change.epoch == epoch
            && !header.attributes.is_control()
        {
            self.active_from = change.offset.saturating_add(1);
        }
        for (offset, record) in control_records(header, bytes) {
            match record {
                ControlRecord::KRaftVoters { voters: to } => {
                    if header.base_offset == 0 {
                        self.founders.clone_from(&to);
                    }
                    self.voter_sets.push_back(Change {
                        offset,
                        epoch,
                        time_ms,
                        to,
                    });
                    if self.voter_sets.len() > MOST_VOTER_SETS {
                        self.has_more_voter_sets = self.voter_sets.pop_front().is_some();
                    }
                }
                ControlRecord::LeaderChange(change) => {
                    let to = (change.leader_id, change.voters);
                    self.leaders.push_back(Change {
                        offset,
                        epoch,
                        time_ms,
                        to,
                    });
                    if self.leaders.len() > MOST_LEADERS {
                        self.leaders.pop_front();
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns the offset before which the disk shows all records to be committed.
    ///
    /// A snapshot has only committed records. And a controller of Kafka writes nothing before the
    /// first record of its epoch is committed (`KafkaRaftClient.maybeFireLeaderChange`).
    pub(crate) fn committed_to(&self) -> i64 {
        match self.facts.layout {
            Some(Layout::Krabka) => self.snapshot.0,
            _ => self.snapshot.0.max(self.active_from),
        }
    }

    /// Reads the log again, and replays it.
    pub(crate) fn replay(&self, files: Files<'_>, output: &mut dyn Output) -> Option<RaftLog> {
        let directory = Folder::open(files, &self.facts.path).ok()?;
        let folder = directory.enter(METADATA_PARTITION).ok()?;
        Some(RaftLog::observe(&folder, output))
    }

    /// Returns the latest voter set of a dynamic quorum.
    pub(crate) fn voters(&self) -> &[VoterRecord] {
        let latest = self.voter_sets.back();
        let latest = latest.filter(|one| one.offset >= self.snapshot.0);
        latest.map_or(&self.snapshot_voters, |one| &one.to)
    }

    pub(crate) fn node_id(&self) -> i32 {
        self.facts.properties().map_or(-1, MetaProperties::node_id)
    }

    pub(crate) fn directory_id(&self) -> Uuid {
        let id = self
            .facts
            .properties()
            .and_then(MetaProperties::directory_id);
        id.map_or(Uuid::ZERO, |id| id.0)
    }

    pub(crate) fn knows_leader(&self) -> bool {
        self.election.as_ref().is_some_and(|one| one.leader_id >= 0)
    }

    /// Returns the latest epoch that the node has heard of.
    pub(crate) fn known_epoch(&self) -> i32 {
        let elected = self.election.as_ref().map_or(0, |one| one.leader_epoch);
        elected.max(self.end.0)
    }
}

fn control_records(header: &BatchHeader, bytes: &[u8]) -> Vec<(i64, ControlRecord)> {
    let mut found = Vec::new();
    if let Some(Ok(mut records)) = (!bytes.is_empty()).then(|| Records::new(header, bytes)) {
        while let Ok(Some(record)) = records.next() {
            let decoded = control::decode(record.key, record.value).ok();
            found.extend(decoded.map(|decoded| (record.offset, decoded)));
        }
    }
    found
}

impl Cursor<'_> {
    /// Hands the next batch to the replica, and reads the one after it.
    fn advance(&mut self, replica: &mut Replica) {
        if let Some((header, bytes)) = self.next.take() {
            replica.add(&header, &bytes);
            self.last = Some(header);
        }
        if let Err(error) = self.read(replica) {
            replica.fault = Some(error);
        }
    }

    fn read(&mut self, replica: &mut Replica) -> Result<(), FsError> {
        let due = self
            .last
            .as_ref()
            .map(|last| last.last_offset().saturating_add(1));
        // Segments before the snapshot may be missing.
        let follows = |one: &BatchHeader| {
            let is_next = |due| (due..=replica.snapshot.0.max(due)).contains(&one.base_offset);
            due.is_none_or(is_next) && one.last_offset_delta >= 0
        };
        loop {
            let Some((path, steps)) = &mut self.file else {
                let Some((_, name)) = self.segments.pop_first() else {
                    return Ok(());
                };
                let path = join(&self.folder.path, &name);
                let file = self.folder.file(&name).map_err(|fault| fault.at(&path))?;
                self.file = Some((path, Steps::new(file)));
                continue;
            };
            match steps.step().map_err(|fault| fault.at(&*path))? {
                Step::End => self.file = None,
                Step::Batch(header, bytes) if follows(&header) => {
                    self.next = Some((header, bytes));
                    return Ok(());
                }
                step => {
                    let is_torn = matches!(step, Step::Torn) && self.segments.is_empty();
                    replica.damage.get_or_insert((path.clone(), !is_torn));
                    return Ok(());
                }
            }
        }
    }
}
