//! The segment that a restore adds. Its bytes depend only on the source and the flags, so that runs on
//! different machines write the same log.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use super::Restore;
use super::error::Refusal;
use super::losses::{Losses, Lost};
use crate::features::MetadataVersion;
use crate::format::{Restored, UncleanElection, voter_record};
use crate::image::{ClusterImage, Configured, List, Metadata, Topic};
use crate::node::{LogEnd, Replica, segment_file};
use crate::records::kafka::EncodeError;
use crate::records::kafka::batch::{Attributes, Record};
use crate::records::kafka::metadata::changes::{self, PartitionChange, Resource};
use crate::records::kafka::snapshot::{FileWriter, control_record};
use crate::records::{ControlRecord, crc32c};
use crate::rules::quorum::leaders::succession;
use crate::voters::VoterSet;

/// The least distance to every epoch that a survivor knows. A survivor that was started meanwhile
/// has gone through epochs of its own.
const EPOCH_MARGIN: i32 = 1000;

/// The number of epochs among which the flags choose. Raft takes records with the same offset and
/// epoch for equal, so runs with different flags must not share an epoch. With different epochs, one
/// log replaces the other.
const EPOCH_CHOICES: u32 = 10_000;

/// With this many records, a batch stays far below the size that a follower fetches.
const BATCH_RECORDS: usize = 2000;

/// The size of the record of a partition with three replicas, rounded up.
const USUAL_CHANGE_BYTES: usize = 64;

const UNCLEAN: &str = "unclean.leader.election.enable";

/// The new segment, and what it does.
#[derive(Debug)]
pub(super) struct Segment {
    pub(super) name: String,
    pub(super) bytes: Vec<u8>,
    /// The end of the restored log.
    pub(super) end: LogEnd,
    /// Its list of losses is empty until the run ends.
    pub(super) restored: Restored,
    pub(super) losses: Losses,
}

/// Collects records into batches.
struct Writer {
    file: FileWriter,
    /// A node dies on a batch whose records have different times. The clock of this machine would
    /// make the logs differ.
    time_ms: i64,
    open: Vec<Record>,
    /// The records of the last batch, whose memory the next ones take.
    written: Vec<Record>,
}

impl Writer {
    fn add(&mut self, value: Result<Vec<u8>, EncodeError>) -> Result<(), EncodeError> {
        self.open.push(Record {
            value: Some(value?),
            ..Record::default()
        });
        if self.open.len() < BATCH_RECORDS {
            return Ok(());
        }
        self.end_batch(Attributes::DATA)
    }

    fn end_batch(&mut self, kind: Attributes) -> Result<(), EncodeError> {
        let records = mem::take(&mut self.open);
        self.written = self.file.batch(kind, self.time_ms, records)?;
        Ok(())
    }

    fn buffer(&mut self) -> Vec<u8> {
        let used = self.written.pop().and_then(|record| record.value);
        used.unwrap_or_default()
    }

    /// The voters come last, so that a node that knows them has the whole segment.
    fn add_voters(&mut self, voters: &VoterSet, image: &ClusterImage) -> Result<(), EncodeError> {
        if image.kraft_version.unwrap_or(0) == 0 {
            let version = ControlRecord::KRaftVersion { level: 1 };
            self.open.push(control_record(&version)?);
        }
        let voters = voters.iter().map(voter_record).collect();
        let record = ControlRecord::KRaftVoters { voters };
        self.open.push(control_record(&record)?);
        self.end_batch(Attributes::CONTROL)
    }
}

pub(super) fn write(
    source: &Replica,
    image: &ClusterImage,
    restore: &Restore,
    voters: Option<&VoterSet>,
    version: MetadataVersion,
) -> Result<Segment, Refusal> {
    let (offset, metadata) = (source.end().offset, &image.metadata);
    let is_lost = |id: &i32| restore.lost.contains(id);
    let lost: BTreeSet<i32> = metadata.brokers.keys().copied().filter(is_lost).collect();
    let mut restored = Restored {
        source_node_id: source.node_id(),
        offset,
        epoch: epoch(source, restore, voters).ok_or(Refusal::NoEpoch)?,
        changed_partitions: 0,
        unclean_elections: Vec::new(),
        losses: Vec::new(),
    };
    let mut losses = Losses::default();
    let mut writer = Writer {
        file: FileWriter::at(offset, restored.epoch),
        time_ms: source.history().last_time_ms.unwrap_or(0),
        open: Vec::new(),
        written: Vec::new(),
    };
    if !restore.lost.is_empty() {
        // Growing in steps would leave copies in memory. Room that is not used costs nothing.
        let room = metadata
            .topics
            .partitions()
            .saturating_mul(USUAL_CHANGE_BYTES);
        let reserved = writer.file.out.try_reserve_exact(room);
        reserved.or(Err(Refusal::NoMemory))?;
    }
    // Without a record, the log would not have the epoch.
    writer.add(changes::no_op())?;
    if !restore.lost.is_empty() {
        for (id, broker) in &metadata.brokers {
            if lost.contains(id) && !broker.is_fenced {
                writer.add(changes::fence_broker(*id, broker.epoch))?;
            }
        }
        for topic in metadata.topics.iter() {
            let hit = change_leaders(topic, &restore.lost, version, &mut writer, &mut restored)?;
            losses.add(&topic.name, hit);
        }
    }
    if !lost.is_empty() {
        restored.unclean_elections = forbid_unclean_elections(metadata, &mut writer)?;
    }
    writer.end_batch(Attributes::DATA)?;
    if let Some(voters) = voters {
        writer.add_voters(voters, image)?;
    }
    i32::try_from(writer.file.out.len()).or(Err(Refusal::SegmentTooLarge))?;
    Ok(Segment {
        name: segment_file(offset, "log"),
        end: LogEnd {
            epoch: restored.epoch,
            offset: writer.file.next_offset,
        },
        bytes: writer.file.out,
        restored,
        losses,
    })
}

fn epoch(source: &Replica, restore: &Restore, voters: Option<&VoterSet>) -> Option<i32> {
    let known = restore
        .survivors
        .iter()
        .map(|survivor| survivor.known_epoch);
    let known = known.fold(source.known_epoch(), i32::max);
    let lost = restore.lost.iter().map(|id| format!("{id},"));
    let voters = voters.into_iter().flatten().map(|voter| {
        let (endpoint, id) = (&voter.endpoint, voter.directory_id);
        format!("{}@{}://{endpoint}:{id},", voter.node_id, endpoint.listener)
    });
    let end = format!("{}", source.end().offset);
    let flags: String = lost.chain(voters).chain([end]).collect();
    let choice = i32::try_from(crc32c(flags.as_bytes()) % EPOCH_CHOICES).ok()?;
    let epoch = known.checked_add(EPOCH_MARGIN)?.checked_add(choice)?;
    // The quorum needs epochs for its elections too.
    (epoch < i32::MAX / 2).then_some(epoch)
}

/// Returns the partitions that have lost data.
fn change_leaders(
    topic: &Topic,
    lost: &BTreeSet<i32>,
    version: MetadataVersion,
    writer: &mut Writer,
    restored: &mut Restored,
) -> Result<Vec<Lost>, EncodeError> {
    let mut losses = Vec::new();
    for (index, partition) in topic.partitions.iter() {
        let next = succession(partition, lost);
        losses.extend(next.loss.map(|loss| Lost { index, loss }));
        let Some(new) = next.change else {
            continue;
        };
        // `!=` calls `memcmp`, which some processors take long for if a list is empty.
        let changed = |list, new| Some(new).filter(|new| partition.list(list).iter().ne(*new));
        let change = PartitionChange {
            topic_id: topic.id,
            index,
            leader: new.leader,
            isr: &new.isr,
            eligible: changed(List::Eligible, &*new.eligible),
            last_known: changed(List::LastKnownEligible, &[]),
        };
        let buffer = writer.buffer();
        writer.add(change.encode(version.feature_level(), buffer))?;
        restored.changed_partitions = restored.changed_partitions.saturating_add(1);
    }
    Ok(losses)
}

/// An unclean election takes any live replica, so an empty one if it starts before the survivor. The
/// controller reads the setting from the topic, from its own node, from the default of all brokers,
/// and last from its file (`ConfigurationControlManager.getTopicConfig`). No disk shows that file, so
/// the default is set in any case.
fn forbid_unclean_elections(
    metadata: &Metadata,
    writer: &mut Writer,
) -> Result<Vec<UncleanElection>, EncodeError> {
    let mut turned_off = Vec::new();
    let mut turn_off = |resource, owner: &str, was_stored| {
        let entity_type = match resource {
            Resource::Topic => "topics",
            Resource::Broker => "brokers",
        };
        turned_off.push(UncleanElection {
            entity_type: entity_type.into(),
            entity_name: owner.into(),
            was_stored,
        });
        writer.add(changes::setting(resource, owner, UNCLEAN, "false"))
    };
    let all = &metadata.configurations;
    let defaults = all.get(&(Configured::Broker, String::new()));
    if !defaults.is_some_and(|settings| settings.contains_key(UNCLEAN)) {
        turn_off(Resource::Broker, "", false)?;
    }
    for ((kind, owner), settings) in all {
        let is_on = |value: &String| value.trim().eq_ignore_ascii_case("true");
        match kind {
            _ if !settings.get(UNCLEAN).is_some_and(is_on) => {}
            Configured::Topic => turn_off(Resource::Topic, owner, true)?,
            Configured::Broker => turn_off(Resource::Broker, owner, true)?,
            _ => {}
        }
    }
    Ok(turned_off)
}
