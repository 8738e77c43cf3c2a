//! The segment that a restore adds. Its bytes depend only on the [`RestoreInputs`], so planning twice
//! gives the same log.

use alloc::boxed::Box;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::slice;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::filesystem::ReadFile;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::format::voter_record;
use krabka_format_formatter::internal::records::ControlRecord;
use krabka_format_formatter::internal::records::kafka::EncodeError;

use super::changes;
use super::changes::PartitionState;
use super::changes::Resource;
use super::counters::Counters;
use super::error::RestoreRefusal;
use super::marker;
use super::packed::Packed;
use super::unclean::{self, UncleanElection};
use super::writer::Writer;
use crate::cluster::forecast::{self, MetadataChange, RestoreForecast, SourcePartition};
use crate::cluster::inputs::{InputsFingerprint, RestoreInputs};
use crate::cluster::leaders::{Loss, NO_LEADER, NewLeadership, NodeIds};
use crate::cluster::survivors::{SurvivingReplica, has_eligible_leaders};
use crate::metadata_log::image::{ClusterImage, Metadata, PartitionList};
use crate::node::segment_file;

/// Kafka's `DirectoryId.UNASSIGNED`: the broker chooses a log directory.
const UNASSIGNED: Uuid = Uuid::from_bytes(1_u128.to_be_bytes());

/// The topics that Kafka creates with compaction, and without retention.
const COMPACTED: [&str; 2] = ["__consumer_offsets", "__transaction_state"];

/// The new segment, and what it does.
#[derive(Debug)]
pub(crate) struct Segment {
    pub(crate) name: String,
    bytes: Packed,
    /// The Raft epoch of the segment.
    pub(crate) quorum_epoch: i32,
    /// The leader epoch of all partitions.
    pub(crate) leader_epoch: i32,
    /// The settings in which `unclean.leader.election.enable` is turned off.
    pub(crate) unclean_elections: Vec<UncleanElection>,
    pub(crate) outlook: RestoreForecast,
}

impl Segment {
    pub(crate) fn open(&self) -> Box<dyn ReadFile> {
        self.bytes.open()
    }
}

/// A further setting of a topic.
pub(crate) struct TopicSetting<'a> {
    pub(crate) topic: &'a str,
    pub(crate) key: &'static str,
    pub(crate) value: i64,
}

/// Turns the changes of the topics into records.
struct Topics<'a> {
    writer: &'a mut Writer,
    fences_survivors: bool,
    counters: Counters,
    version: MetadataVersion,
    /// The ids of the directories in the source, by their numbers.
    logged_directories: Vec<Uuid>,
    /// Those of the present partition.
    directories: Vec<Uuid>,
}

pub(crate) fn write(
    inputs: &RestoreInputs<'_>,
    fingerprint: &InputsFingerprint,
    image: &ClusterImage,
    version: MetadataVersion,
    settings: &[TopicSetting<'_>],
) -> Result<Segment, RestoreRefusal> {
    let (source, metadata) = (inputs.source, &image.metadata);
    let control = control_records(inputs, image);
    let fingerprint = fingerprint.with_control_records(control.len());
    let counters =
        Counters::after(metadata, inputs, &fingerprint).ok_or(RestoreRefusal::NoEpoch)?;
    let (offset, time_ms) = (source.end().offset, source.summary.last_time_ms);
    let mut writer = Writer::new(offset, counters.quorum_epoch, time_ms.unwrap_or(0));
    // The record names the broker that got the last block. A replay does not look at it.
    let first = metadata.brokers.first_key_value();
    let (id, epoch) = first.map_or((-1, -1), |(id, broker)| (*id, broker.epoch));
    writer.add(changes::producer_ids(id, epoch, counters.next_producer_id))?;
    // Followers learn a leader's address only at an election. Without ELR, a broker that registers
    // before the controller has fenced it can stay the leader, and its followers then keep fetching
    // from its old address. No disk shows whether an address will change, so all brokers are fenced.
    let fences_survivors = !has_eligible_leaders(metadata);
    let mut has_lost_broker = false;
    for (id, broker) in &metadata.brokers {
        let is_lost = inputs.lost.contains(id);
        has_lost_broker |= is_lost;
        if (is_lost || fences_survivors) && !broker.is_fenced {
            writer.add(changes::fence_broker(*id, broker.epoch))?;
        }
    }
    let mut topics = Topics {
        writer: &mut writer,
        fences_survivors,
        counters,
        version,
        logged_directories: metadata.topics.directory_ids(),
        directories: Vec::new(),
    };
    let outlook = topics.write_all(inputs, metadata)?;
    let has_short_replicas = has_lost_broker || outlook.has_lagging_replicas;
    let unclean_elections = if has_short_replicas || unclean::has_legacy_markers(metadata) {
        unclean::suspend(metadata, &outlook, &mut writer)?
    } else {
        Vec::new()
    };
    for TopicSetting { topic, key, value } in settings {
        let value = value.to_string();
        writer.add(changes::setting(Resource::Topic, topic, key, &value))?;
    }
    writer.add(marker::record(counters.quorum_epoch))?;
    let bytes = writer.finish(&control)?;
    i32::try_from(bytes.size).or(Err(RestoreRefusal::SegmentTooLarge))?;
    Ok(Segment {
        name: segment_file(offset, "log"),
        bytes,
        quorum_epoch: counters.quorum_epoch,
        leader_epoch: counters.leader_epoch,
        unclean_elections,
        outlook,
    })
}

fn control_records(inputs: &RestoreInputs<'_>, image: &ClusterImage) -> Vec<ControlRecord> {
    let mut records = Vec::new();
    if let Some(voters) = inputs.voters {
        // The snapshot of a broker can lack this record.
        if image.kraft_version.unwrap_or(0) == 0 {
            records.push(ControlRecord::KRaftVersion { level: 1 });
        }
        let voters = voters.iter().map(voter_record).collect();
        records.push(ControlRecord::KRaftVoters { voters });
    }
    records
}

impl Topics<'_> {
    fn write_all(
        &mut self,
        inputs: &RestoreInputs<'_>,
        metadata: &Metadata,
    ) -> Result<RestoreForecast, EncodeError> {
        forecast::reconcile_image(inputs, metadata, &mut |change| match change {
            MetadataChange::RemoveTopic(id) => self.writer.add(changes::remove_topic(id)),
            MetadataChange::CreateTopic { name, id } => self.create(name, id),
            MetadataChange::Partition {
                topic_id,
                source: logged,
                leadership: next,
                on_disk: held,
            } => self.partition(topic_id, logged, next, held),
        })
    }

    /// The settings of the topic are lost, and the defaults of the brokers could delete its records.
    fn create(&mut self, name: &str, id: Uuid) -> Result<(), EncodeError> {
        self.writer.add(changes::topic(name, id))?;
        let settings: &[[&str; 2]] = if COMPACTED.contains(&name) {
            &[["cleanup.policy", "compact"]]
        } else {
            &[
                ["cleanup.policy", "delete"],
                ["retention.bytes", "-1"],
                ["retention.ms", "-1"],
            ]
        };
        for [key, value] in settings {
            let record = changes::setting(Resource::Topic, name, key, value);
            self.writer.add(record)?;
        }
        Ok(())
    }

    /// Writes the whole partition: the record of a change raises the epochs only by one.
    fn partition(
        &mut self,
        topic_id: Uuid,
        logged: SourcePartition<'_>,
        next: &NewLeadership,
        held: &[SurvivingReplica],
    ) -> Result<(), EncodeError> {
        let list = |list| logged.partition.map_or(&[][..], |old| old.list(list));
        let mut replicas = NodeIds::from(logged.lists.replicas);
        replicas.extend(&next.added);
        self.directories.clear();
        for (place, id) in replicas.iter().enumerate() {
            let on_disk = held.iter().find(|held| held.node_id == *id);
            let number = list(PartitionList::Directories).get(place);
            let number = number.and_then(|number| usize::try_from(*number).ok());
            let logged = number.and_then(|number| self.logged_directories.get(number));
            // The controller elects no replica in a directory that its broker has not registered.
            let directory = if next.loss == Some(Loss::NoData) {
                Some(UNASSIGNED)
            } else {
                on_disk.and_then(|held| held.directory).or(logged.copied())
            };
            self.directories.push(directory.unwrap_or(Uuid::ZERO));
        }
        let mut state = PartitionState {
            topic_id,
            index: logged.index,
            replicas: &replicas,
            isr: &next.isr,
            removing: list(PartitionList::Removing),
            adding: list(PartitionList::Adding),
            leader: next.leader,
            leader_epoch: self.counters.leader_epoch,
            partition_epoch: self.counters.partition_epoch,
            directories: &self.directories,
            eligible: &next.eligible,
            last_known: &next.last_known,
        };
        // Kafka leaves this state when it fences the leader last, and elects that broker again.
        if self.fences_survivors && next.leader != NO_LEADER {
            state.isr = slice::from_ref(&next.leader);
            state.leader = NO_LEADER;
        }
        let buffer = self.writer.buffer();
        let record = state.encode(self.version.feature_level(), buffer);
        self.writer.add(record)
    }
}
