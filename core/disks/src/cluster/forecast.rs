//! Decides what a restore does to each topic, and lists what is lost.
//!
//! The *source* is the metadata log that is restored. It may be older than the partitions on the
//! surviving disks, so the two are reconciled:
//!
//! - Each partition of the source gets a leader among its surviving replicas.
//! - A *disk-only* topic or partition, which the source lacks, is added to the metadata.
//! - A disk-only topic that cannot be added is a *stray*, which Kafka will not serve.
//!
//! The plan and the restore itself share this code. The plan uses only the result, while the
//! restore also turns each [`MetadataChange`] into records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;

use super::inputs::RestoreInputs;
use super::leaders::{NewLeadership, choose_leadership};
use super::losses::{Losses, LossyPartition};
use super::survivors::{SurvivingBrokers, SurvivingReplica};
use crate::metadata_log::image::{Metadata, Partition};
use crate::node::{HeldTopic, ReplicaLists};

/// Limits the *gaps* in one topic: partitions that no disk has, but that must be created because a
/// higher-numbered partition survives. A directory with a huge number in its name would otherwise
/// create billions.
const MAX_GAPS_PER_TOPIC: usize = 10_000;
/// Limits the gaps in all topics together.
const MAX_TOTAL_GAPS: usize = 1_000_000;

/// The maximum length of a topic's name (`Topic.validate`).
const MAX_TOPIC_NAME_LENGTH: usize = 249;

/// A topic of the source.
pub(crate) struct SourceTopic<'a, P> {
    pub(crate) name: &'a str,
    pub(crate) id: Uuid,
    /// In ascending index order.
    pub(crate) partitions: P,
}

/// A partition of the source.
#[derive(Clone, Copy, Default)]
pub(crate) struct SourcePartition<'a> {
    pub(crate) index: i32,
    pub(crate) lists: ReplicaLists<'a>,
    /// The full `PartitionRegistration`. `None` if only the replica lists are known, or for a
    /// disk-only partition.
    pub(crate) partition: Option<&'a Partition>,
}

/// A change that the restore must append to the metadata log.
pub(crate) enum MetadataChange<'a> {
    RemoveTopic(Uuid),
    CreateTopic {
        name: &'a str,
        id: Uuid,
    },
    /// Emitted for every partition, even if its leadership stays the same.
    Partition {
        topic_id: Uuid,
        source: SourcePartition<'a>,
        leadership: &'a NewLeadership,
        on_disk: &'a [SurvivingReplica],
    },
}

/// Disk-only partitions that the restore adds to the metadata.
#[derive(Debug)]
pub(crate) struct KeptPartitions {
    pub(crate) topic: String,
    pub(crate) partitions: Vec<i32>,
    /// True if the source lacks the whole topic, whose settings are then lost.
    pub(crate) is_new: bool,
}

/// A topic with disk-only partitions that the restore does not add.
#[derive(Debug)]
pub(crate) struct Stray {
    pub(crate) topic: String,
    pub(crate) id: Uuid,
    pub(crate) cause: StrayCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StrayCause {
    /// The topic is in a broker's older metadata log, but not in the source, so it was deleted.
    Deleted,
    /// Another topic has its name or its id.
    NameOrIdInUse,
    /// Kafka would not create a topic with this name, this id or these partition numbers.
    Implausible,
}

/// The effect of a restore on the topics.
#[derive(Debug, Default)]
pub(crate) struct RestoreForecast {
    pub(crate) losses: Losses,
    pub(crate) kept: Vec<KeptPartitions>,
    pub(crate) strays: Vec<Stray>,
    /// The survivors that may have replicas in directories that were not read.
    pub(crate) unread_brokers: BTreeSet<i32>,
    /// True if a surviving replica lacks records that its leader has.
    pub(crate) has_lagging_replicas: bool,
}

impl RestoreForecast {
    /// Returns whether the restore adds this topic to the metadata.
    pub(crate) fn has_created(&self, topic: &str) -> bool {
        let mut kept = self.kept.iter();
        kept.any(|kept| kept.is_new && kept.topic == topic)
    }
}

/// A topic that was deleted and created again has the same name, but another id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct TopicKey<'a> {
    name: &'a str,
    id: Uuid,
}

/// One surviving broker's replicas of a topic.
struct BrokerTopic<'a> {
    node_id: i32,
    topic: &'a HeldTopic,
}

struct Reconciler<'a, E> {
    survivors: &'a SurvivingBrokers<'a>,
    /// The topics on the disks that have not been matched with a topic of the source yet.
    unmatched: BTreeMap<TopicKey<'a>, Vec<BrokerTopic<'a>>>,
    used_names: BTreeSet<&'a str>,
    used_ids: BTreeSet<Uuid>,
    gaps_left: usize,
    emit: &'a mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
    forecast: RestoreForecast,
}

/// Calls [`reconcile`] with the topics of a replayed metadata log.
pub(crate) fn reconcile_image<E>(
    inputs: &RestoreInputs<'_>,
    metadata: &Metadata,
    emit: &mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
) -> Result<RestoreForecast, E> {
    let survivors = SurvivingBrokers::new(inputs.survivors, inputs.lost, inputs.holdings)
        .with_metadata(metadata);
    let topics = metadata.topics.iter().map(|topic| SourceTopic {
        name: &topic.name,
        id: topic.id,
        partitions: topic
            .partitions
            .iter()
            .map(|(index, partition)| SourcePartition {
                index,
                lists: ReplicaLists::from_partition(partition),
                partition: Some(partition),
            }),
    });
    reconcile(&survivors, topics, emit)
}

/// Processes the topics of the source and then the disk-only topics, and passes each change to
/// `emit`. Fails only if `emit` does.
pub(crate) fn reconcile<'a, P: Iterator<Item = SourcePartition<'a>>, E>(
    survivors: &'a SurvivingBrokers<'a>,
    topics: impl Iterator<Item = SourceTopic<'a, P>>,
    emit: &'a mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
) -> Result<RestoreForecast, E> {
    let mut reconciler = Reconciler {
        survivors,
        unmatched: BTreeMap::new(),
        used_names: BTreeSet::new(),
        used_ids: BTreeSet::new(),
        gaps_left: MAX_TOTAL_GAPS,
        emit,
        forecast: RestoreForecast::default(),
    };
    for (&node_id, holdings) in survivors.holdings {
        if !holdings.is_complete {
            reconciler.forecast.unread_brokers.insert(node_id);
        }
        for topic in &holdings.topics {
            let name = &*topic.name;
            let id = topic.id;
            let holders = reconciler
                .unmatched
                .entry(TopicKey { name, id })
                .or_default();
            holders.push(BrokerTopic { node_id, topic });
        }
    }
    for topic in topics {
        reconciler.add_source_topic(topic)?;
    }
    while let Some((key, holders)) = reconciler.unmatched.pop_first() {
        reconciler.add_disk_only_topic(key, &holders)?;
    }
    Ok(reconciler.forecast)
}

impl<'a, E> Reconciler<'a, E> {
    /// Lists the replicas of a topic, by partition and then by node.
    fn surviving_replicas(&self, holders: &[BrokerTopic<'_>]) -> Vec<SurvivingReplica> {
        let mut on_disk = Vec::new();
        for holder in holders {
            let holdings = self.survivors.holdings.get(&holder.node_id);
            on_disk.extend(
                holder
                    .topic
                    .replicas
                    .iter()
                    .map(|replica| SurvivingReplica {
                        partition: replica.partition,
                        node_id: holder.node_id,
                        log_start: holdings.map_or(0, |holdings| {
                            holdings.log_start(&holder.topic.name, replica.partition)
                        }),
                        end: replica.end(),
                        directory: holdings.and_then(|holdings| holdings.directory_of(replica)),
                        is_intact: replica.is_whole,
                    }),
            );
        }
        on_disk.sort_by_key(|replica| replica.partition);
        on_disk.dedup_by_key(|replica| [replica.partition, replica.node_id]);
        on_disk
    }

    /// Lists the unmatched topics with this name that are in no broker's metadata log. They are
    /// assumed to have been created after the source ends.
    fn newer_topics_named(&self, name: &'a str) -> impl Iterator<Item = &Vec<BrokerTopic<'a>>> {
        let id = Uuid::ZERO;
        let from = self.unmatched.range(TopicKey { name, id }..);
        let named = from.take_while(move |(key, _)| key.name == name);
        named
            .map(|(_, holders)| holders)
            .filter(|holders| !is_in_a_broker_log(holders))
    }

    fn add_source_topic(
        &mut self,
        topic: SourceTopic<'a, impl Iterator<Item = SourcePartition<'a>>>,
    ) -> Result<(), E> {
        let name = topic.name;
        let id = topic.id;
        let holders = self
            .unmatched
            .remove(&TopicKey { name, id })
            .unwrap_or_default();
        let partitions: Vec<SourcePartition<'_>> = topic.partitions.collect();
        let replicas = partitions.iter().flat_map(|source| source.lists.replicas);
        let mut unread = replicas.filter(|id| self.survivors.is_partly_unread(**id));
        self.forecast.unread_brokers.extend(unread.clone());
        // If no replica survives and exactly one newer topic has the name, the topic was deleted
        // and created again in the lost part of the metadata log.
        let is_gone = holders.is_empty() && unread.next().is_none();
        if is_gone && self.newer_topics_named(name).count() == 1 {
            return (self.emit)(MetadataChange::RemoveTopic(id));
        }
        self.used_names.insert(name);
        self.used_ids.insert(id);
        let on_disk = self.surviving_replicas(&holders);
        let mut rest = &*on_disk;
        let mut losses = Vec::new();
        let mut next_index = 0;
        for source in partitions {
            let on_disk = split_off_partition(&mut rest, source.index);
            losses.extend(self.add_partition(id, source, on_disk)?);
            next_index = source.index.saturating_add(1);
        }
        // The remaining replicas belong to partitions that were added after the source ends.
        if self.is_within_gap_limit(next_index, rest) {
            losses.extend(self.add_disk_only_partitions(
                TopicKey { name, id },
                next_index,
                rest,
            )?);
        } else {
            self.add_stray(TopicKey { name, id }, StrayCause::Implausible);
        }
        self.forecast.losses.add(name, losses);
        Ok(())
    }

    fn add_disk_only_topic(
        &mut self,
        key: TopicKey<'a>,
        holders: &[BrokerTopic<'a>],
    ) -> Result<(), E> {
        let TopicKey { name, id } = key;
        let on_disk = self.surviving_replicas(holders);
        // If two newer topics have the same name, it is unknown which is current, so neither is
        // kept.
        let has_namesake = self.newer_topics_named(name).next().is_some();
        if is_in_a_broker_log(holders) {
            self.add_stray(key, StrayCause::Deleted);
        } else if !self.used_names.insert(name) || !self.used_ids.insert(id) || has_namesake {
            self.add_stray(key, StrayCause::NameOrIdInUse);
        } else if on_disk.is_empty()
            || id.is_reserved()
            || !is_valid_topic_name(name)
            || !self.is_within_gap_limit(0, &on_disk)
        {
            self.add_stray(key, StrayCause::Implausible);
        } else {
            (self.emit)(MetadataChange::CreateTopic { name, id })?;
            let losses = self.add_disk_only_partitions(key, 0, &on_disk)?;
            self.forecast.losses.add(name, losses);
        }
        Ok(())
    }

    /// Adds the partitions from `first` up to the highest one on any disk, and returns their
    /// losses. Each partition is assigned to the brokers that have it. A gap is assigned to the
    /// brokers of the highest partition.
    fn add_disk_only_partitions(
        &mut self,
        key: TopicKey<'_>,
        first: i32,
        on_disk: &[SurvivingReplica],
    ) -> Result<Vec<LossyPartition>, E> {
        let mut rest = on_disk;
        let mut losses = Vec::new();
        let Some(highest) = on_disk.last().map(|replica| replica.partition) else {
            return Ok(losses);
        };
        let brokers_of_highest: Vec<i32> = on_disk
            .iter()
            .filter(|replica| replica.partition == highest)
            .map(|replica| replica.node_id)
            .collect();
        for index in first..=highest {
            let on_disk = split_off_partition(&mut rest, index);
            let holders: Vec<i32> = on_disk.iter().map(|replica| replica.node_id).collect();
            let replicas = if on_disk.is_empty() {
                &brokers_of_highest
            } else {
                &holders
            };
            self.gaps_left = self.gaps_left.saturating_sub(on_disk.is_empty().into());
            let lists = ReplicaLists {
                leader: -1,
                replicas,
                isr: replicas,
                ..ReplicaLists::default()
            };
            let source = SourcePartition {
                index,
                lists,
                partition: None,
            };
            losses.extend(self.add_partition(key.id, source, on_disk)?);
        }
        self.forecast.kept.push(KeptPartitions {
            topic: key.name.into(),
            partitions: (first..=highest).collect(),
            is_new: first == 0,
        });
        Ok(losses)
    }

    /// Chooses and emits the leadership of one partition, and returns its loss.
    fn add_partition(
        &mut self,
        topic_id: Uuid,
        source: SourcePartition<'_>,
        on_disk: &[SurvivingReplica],
    ) -> Result<Option<LossyPartition>, E> {
        let leadership = choose_leadership(source.lists, on_disk, self.survivors);
        (self.emit)(MetadataChange::Partition {
            topic_id,
            source,
            leadership: &leadership,
            on_disk,
        })?;
        self.forecast.has_lagging_replicas |= leadership.has_lagging_replica;
        let index = source.index;
        Ok(leadership.loss.map(|loss| LossyPartition { index, loss }))
    }

    /// Returns whether the partitions from `first` on can be added without too many gaps. The
    /// number of replicas serves as an upper bound for the number of surviving partitions.
    fn is_within_gap_limit(&self, first: i32, on_disk: &[SurvivingReplica]) -> bool {
        let gaps = self.gaps_left.min(MAX_GAPS_PER_TOPIC);
        on_disk.last().is_none_or(|last| {
            let span = usize::try_from(last.partition.saturating_sub(first));
            span.is_ok_and(|span| span <= on_disk.len().saturating_add(gaps))
        })
    }

    fn add_stray(&mut self, TopicKey { name, id }: TopicKey<'_>, cause: StrayCause) {
        let topic = name.into();
        self.forecast.strays.push(Stray { topic, id, cause });
    }
}

/// Returns whether a broker that holds the topic also knows it from its own metadata log.
fn is_in_a_broker_log(holders: &[BrokerTopic<'_>]) -> bool {
    holders.iter().any(|holder| holder.topic.is_in_own_log)
}

fn is_valid_topic_name(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    name.len() <= MAX_TOPIC_NAME_LENGTH
        && !["", ".", ".."].contains(&name)
        && name.bytes().all(is_allowed)
}

/// Returns the replicas of partition `index`, and advances the sorted slice `rest` past them.
fn split_off_partition<'a>(
    rest: &mut &'a [SurvivingReplica],
    index: i32,
) -> &'a [SurvivingReplica] {
    let before = rest.iter().take_while(|replica| replica.partition < index);
    *rest = rest.get(before.count()..).unwrap_or_default();
    let matching = rest.iter().take_while(|replica| replica.partition == index);
    rest.split_off(..matching.count()).unwrap_or_default()
}
