//! Tracks the log directories that brokers have registered without, and the replicas that were on
//! them.
//!
//! A broker that starts without a directory recreates its replicas on the others, and reports their
//! new places. The metadata image then looks as if the directory had been drained. Only the order of
//! the records differs: a drained replica moves while it is in service, and a *displaced* one before
//! it is back in service, because the controller elects no replica on an unregistered directory
//! (`ReplicationControlManager.LeaderAcceptor`).
//!
//! The rule needs no image, so it also holds for segments that a snapshot covers. The image adds the
//! reports whose segments are gone.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::message::Reader;
use krabka_format_formatter::internal::records::kafka::schema::{Frame, decode_metadata};

use crate::metadata_log::image::{ClusterImage, PartitionUpdate, key};

/// One broker's replica of a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ReplicaId {
    pub(crate) topic: Uuid,
    pub(crate) partition: i32,
    pub(crate) broker: i32,
}

/// One run of a broker.
#[derive(Debug)]
struct Registration {
    epoch: i64,
    directories: Vec<Uuid>,
}

/// The directories that one broker has dropped.
#[derive(Debug, Default)]
pub(crate) struct DroppedDirectories {
    pub(crate) ids: BTreeSet<Uuid>,
    /// The number of registrations from the latest drop on.
    pub(crate) registrations: u32,
    /// The last registration before each drop.
    runs_before_drops: Vec<Registration>,
    /// The replicas that have been leader or in the ISR since the latest drop.
    back_in_service: BTreeSet<ReplicaId>,
}

impl DroppedDirectories {
    /// Returns the broker epochs that ended with a drop, and in which no directory had this id. A
    /// disk from such a run was dropped, and has since received the id of its replacement.
    pub(crate) fn runs_without(&self, id: Uuid) -> impl Iterator<Item = i64> {
        let runs = self.runs_before_drops.iter();
        runs.filter(move |run| !run.directories.contains(&id))
            .map(|run| run.epoch)
    }
}

#[derive(Debug, Default)]
pub(crate) struct DirectoryHistory {
    /// Each broker's latest registration.
    registered: BTreeMap<i32, Registration>,
    /// The broker of each directory.
    owners: BTreeMap<Uuid, i32>,
    dropped: BTreeMap<i32, DroppedDirectories>,
    /// The displaced replicas, with the number of leader changes since.
    displaced: BTreeMap<ReplicaId, i32>,
    /// The topic and index of the partitions that were reported on each unregistered directory, in
    /// segments that a snapshot covers.
    early_reports: BTreeMap<Uuid, BTreeSet<(Uuid, i32)>>,
}

impl DirectoryHistory {
    pub(crate) fn dropped_by(&self, broker: i32) -> Option<&DroppedDirectories> {
        self.dropped.get(&broker)
    }

    /// Returns by how much the leader epoch has risen since a replica was displaced, if it was.
    pub(crate) fn epochs_since_displacement(&self, replica: ReplicaId) -> Option<i32> {
        self.displaced.get(&replica).copied()
    }

    /// Adds a well-formed record of a segment. `image` is the state before the record, unless a
    /// snapshot covers the record.
    pub(super) fn add(&mut self, api_key: i16, value: &[u8], image: Option<&ClusterImage>) {
        match api_key {
            key::REGISTER_BROKER | key::BROKER_REGISTRATION_CHANGE => {
                self.add_registration(api_key, value, image);
            }
            key::PARTITION | key::PARTITION_CHANGE => {
                let is_change = api_key == key::PARTITION_CHANGE;
                let may_be_early = is_change && image.is_none() && !self.registered.is_empty();
                // Most logs have no drop, and then most of these many records cost nothing.
                if self.dropped.is_empty() && !may_be_early {
                    return;
                }
                let mut reader = Reader::new(value);
                if let Ok(frame) = Frame::read(&mut reader)
                    && let Ok(update) =
                        PartitionUpdate::read(reader.rest(), frame.version, is_change)
                {
                    self.add_update(&update, may_be_early);
                }
            }
            _ => {}
        }
    }

    /// Returns `None` for a record that lacks a field, which the replay reports.
    fn add_registration(
        &mut self,
        api_key: i16,
        value: &[u8],
        image: Option<&ClusterImage>,
    ) -> Option<()> {
        let mut message = decode_metadata(Some(value)).ok()?;
        let fields = message.body_mut();
        let broker: i32 = fields.int("brokerId").ok()?;
        // The earlier registration may be only in the snapshot. A change record removes a failed
        // directory from the image, so the list is saved first.
        if let Some(earlier) = image.and_then(|image| image.metadata.brokers.get(&broker)) {
            let saved = self.registered.entry(broker);
            saved.or_insert_with(|| Registration {
                epoch: earlier.epoch,
                directories: earlier.directories.clone(),
            });
        }
        let directories: Vec<Uuid> = fields.each("logDirs", Ok).ok()?;
        // Before metadata.version 3.7-IV2, a registration lists no directories.
        if api_key == key::REGISTER_BROKER && !directories.is_empty() {
            let epoch = fields.int("brokerEpoch").ok()?;
            self.register(broker, Registration { epoch, directories }, image);
        }
        Some(())
    }

    fn register(&mut self, broker: i32, registration: Registration, image: Option<&ClusterImage>) {
        let current: BTreeSet<Uuid> = registration.directories.iter().copied().collect();
        self.owners.extend(current.iter().map(|id| (*id, broker)));
        if let Some(earlier) = self.registered.insert(broker, registration) {
            let listed = earlier.directories.iter().copied();
            let absent: Vec<Uuid> = listed.filter(|id| !current.contains(id)).collect();
            if !absent.is_empty() {
                let added = current
                    .iter()
                    .filter(|id| !earlier.directories.contains(id));
                self.add_early_reports(broker, &added.copied().collect::<Vec<_>>(), image);
                let dropped = self.dropped.entry(broker).or_default();
                dropped.ids.extend(absent);
                dropped.registrations = 0;
                dropped.runs_before_drops.push(earlier);
                dropped.back_in_service.clear();
            }
        }
        if let Some(dropped) = self.dropped.get_mut(&broker) {
            dropped.registrations = dropped.registrations.saturating_add(1);
        }
    }

    /// Finds the replicas that were reported on `added` directories before those were registered.
    /// After a kill, the controller refuses the new registration until the old session has expired,
    /// and the broker meanwhile recreates its replicas.
    fn add_early_reports(&mut self, broker: i32, added: &[Uuid], image: Option<&ClusterImage>) {
        let reported = added.iter().filter_map(|id| self.early_reports.remove(id));
        let mut partitions: Vec<(Uuid, i32)> = reported.flatten().collect();
        if let Some(topics) = image.map(|image| &image.metadata.topics) {
            let is_added = |text| Uuid::parse(text).is_ok_and(|id| added.contains(&id));
            for topic in topics.iter() {
                for (index, partition) in topic.partitions.iter() {
                    if topics.directories(partition).any(is_added) {
                        partitions.push((topic.id, index));
                    }
                }
            }
        }
        for (topic, partition) in partitions {
            let replica = ReplicaId {
                topic,
                partition,
                broker,
            };
            self.displaced.insert(replica, 0);
        }
    }

    fn add_update(&mut self, update: &PartitionUpdate<'_>, may_be_early: bool) {
        let replica_on = |broker| ReplicaId {
            topic: update.topic,
            partition: update.index,
            broker,
        };
        if update.leader.is_some() {
            let replicas = replica_on(i32::MIN)..=replica_on(i32::MAX);
            for (_, epochs) in self.displaced.range_mut(replicas) {
                *epochs = epochs.saturating_add(1);
            }
        }
        for broker in update.isr().chain(update.leader) {
            if let Some(dropped) = self.dropped.get_mut(&broker) {
                dropped.back_in_service.insert(replica_on(broker));
            }
        }
        for directory in update.reported_directories() {
            let Some(replica) = self.owners.get(&directory).copied().map(replica_on) else {
                if may_be_early {
                    let partitions = self.early_reports.entry(directory).or_default();
                    partitions.insert((update.topic, update.index));
                }
                continue;
            };
            match self.dropped.get(&replica.broker) {
                Some(dropped) if !dropped.back_in_service.contains(&replica) => {
                    self.displaced.insert(replica, 0);
                }
                Some(_) | None => _ = self.displaced.remove(&replica),
            }
        }
    }
}
