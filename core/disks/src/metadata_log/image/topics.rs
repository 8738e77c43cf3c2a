//! Stores the topics of an image, and applies their records (Kafka's `TopicsDelta`, `TopicDelta`).

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::{iter, mem};

use krabka_format_formatter::ids::Uuid;
use smallvec::SmallVec;

use super::error::Conflict;
use super::partition::{Partition, PartitionList, PartitionUpdate};
use super::partitions::Partitions;

#[derive(Debug)]
pub(crate) struct Topic {
    pub(crate) name: String,
    pub(crate) id: Uuid,
    pub(crate) partitions: Partitions,
    /// False if the replay leaves out the partitions.
    keeps_partitions: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Topics {
    #[expect(clippy::vec_box, reason = "`Replay::has_room` needs small steps")]
    all: Vec<Box<Topic>>,
    /// The index in `all` of the last topic used. Records of one topic are mostly consecutive.
    last_used: usize,
    /// Indexes into `all`. The key is the topic id as a number, which is faster to compare.
    by_id: BTreeMap<u128, usize>,
    by_name: BTreeMap<String, u128>,
    packer: Packer,
    /// The total number of partitions of all topics.
    pub(super) partition_count: usize,
}

const fn key(id: Uuid) -> u128 {
    u128::from_be_bytes(*id.as_bytes())
}

fn unknown_topic(id: Uuid) -> Conflict {
    Conflict::NotFound("topic with the id", id.to_string())
}

impl Topics {
    /// Returns the topics in the order of their names.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Topic> {
        self.by_name.values().filter_map(|id| self.with_key(*id))
    }

    pub(crate) fn named(&self, name: &str) -> Option<&Topic> {
        self.with_key(*self.by_name.get(name)?)
    }

    pub(crate) fn with_id(&self, id: Uuid) -> Option<&Topic> {
        self.with_key(key(id))
    }

    fn with_key(&self, key: u128) -> Option<&Topic> {
        Some(self.all.get(*self.by_id.get(&key)?)?)
    }

    /// Returns the id of each replica's directory. If no record named one, each is the zero id,
    /// which Kafka calls `MIGRATING`.
    pub(crate) fn directories(&self, partition: &Partition) -> impl Iterator<Item = &str> {
        let numbers = partition.list(PartitionList::Directories);
        let unassigned = if numbers.is_empty() {
            partition.list(PartitionList::Replicas)
        } else {
            &[]
        };
        let id = |number: &i32| Some(&**self.packer.ids.get(usize::try_from(*number).ok()?)?);
        let ids = numbers.iter().filter_map(id);
        ids.chain(iter::repeat_n("AAAAAAAAAAAAAAAAAAAAAA", unassigned.len()))
    }

    /// Returns all directory ids, indexed by the numbers that partitions store for them.
    pub(crate) fn directory_ids(&self) -> Vec<Uuid> {
        let texts = self.packer.ids.iter();
        texts
            .map(|text| Uuid::parse(text).unwrap_or(Uuid::ZERO))
            .collect()
    }

    /// Returns an upper bound for the next single allocation, which is the growth of a vector.
    pub(super) fn max_next_allocation(&self) -> usize {
        let Packer { ids, scratch, .. } = &self.packer;
        let longest = ids.capacity().max(scratch.capacity());
        longest.max(self.all.capacity() / 4).saturating_mul(64)
    }

    pub(super) fn create(&mut self, name: String, id: Uuid, keeps_partitions: bool) {
        if self.by_id.contains_key(&key(id)) {
            self.remove(id).ok();
        }
        self.by_name.insert(name.clone(), key(id));
        // A topic's partitions directly follow its record, so the previous topic is complete.
        if let Some(previous) = self.all.last_mut() {
            previous.partitions.shrink_to_fit();
        }
        self.last_used = self.all.len();
        self.by_id.insert(key(id), self.last_used);
        self.all.push(Box::new(Topic {
            name,
            id,
            partitions: Partitions::default(),
            keeps_partitions,
        }));
    }

    /// Removes a topic, and returns its name.
    pub(super) fn remove(&mut self, id: Uuid) -> Result<String, Conflict> {
        let slot = self
            .by_id
            .remove(&key(id))
            .ok_or_else(|| unknown_topic(id))?;
        let topic = self.all.swap_remove(slot);
        if let Some(moved) = self.all.get(slot) {
            self.by_id.insert(key(moved.id), slot);
        }
        self.by_name.remove(&topic.name);
        self.partition_count = self.partition_count.saturating_sub(topic.partitions.len());
        Ok(topic.name)
    }

    /// Adds, replaces or changes a partition.
    pub(super) fn update(
        &mut self,
        update: &PartitionUpdate<'_>,
        is_krabka: bool,
    ) -> Result<(), Conflict> {
        let id = update.topic;
        let index = update.index;
        if self
            .all
            .get(self.last_used)
            .is_none_or(|topic| topic.id != id)
        {
            self.last_used = *self.by_id.get(&key(id)).ok_or_else(|| unknown_topic(id))?;
        }
        let topic = self
            .all
            .get_mut(self.last_used)
            .ok_or_else(|| unknown_topic(id))?;
        if !topic.keeps_partitions {
            return Ok(());
        }
        let mut new = Partition::default();
        let partition = match update.epochs {
            Some(_) => &mut new,
            None => (topic.partitions.get_mut(index)).ok_or(Conflict::NoPartition(id, index))?,
        };
        check_directories(partition, update, is_krabka)?;
        if update.epochs.is_none() {
            partition.track_election(update);
        }
        self.packer.merge(partition, &update.lists);
        partition.is_recovering = update.is_recovering.unwrap_or(partition.is_recovering);
        if let Some(leader) = update.leader {
            partition.leader = leader;
            partition.leader_epoch = partition.leader_epoch.wrapping_add(1);
        }
        // krabka has one value for node 0 and for no leader, and stores it as -1. Clients see node 0.
        if is_krabka && partition.leader == -1 && partition.list(PartitionList::Isr).contains(&0) {
            partition.leader = 0;
        }
        if let Some(epochs) = update.epochs {
            (new.leader_epoch, new.epoch) = epochs;
            let is_added = topic.partitions.insert(index, new);
            self.partition_count = self.partition_count.saturating_add(is_added.into());
        }
        Ok(())
    }

    /// Clears the eligible leaders of a topic, or of all topics if the name is empty.
    pub(super) fn clear_eligible(&mut self, name: String) -> Result<(), Conflict> {
        let ids = match self.by_name.get(&name) {
            _ if name.is_empty() => 0..=u128::MAX,
            Some(id) => *id..=*id,
            None => return Err(Conflict::NotFound("topic", name)),
        };
        let cleared = [None, None, None, Some(&[][..]), Some(&[]), None, None];
        let lists = [PartitionList::Eligible, PartitionList::LastKnownEligible];
        for (_, slot) in self.by_id.range(ids) {
            let Some(topic) = self.all.get_mut(*slot) else {
                continue;
            };
            for partition in topic.partitions.values_mut() {
                if lists.iter().any(|list| !partition.list(*list).is_empty()) {
                    self.packer.merge(partition, &cleared);
                }
            }
        }
        Ok(())
    }
}

/// Checks that an update leaves exactly one directory per replica.
///
/// krabka checks only a change record that sets directories. Kafka resizes an all-zero directory
/// list to match the replicas, unless the same record sets both lists.
fn check_directories(
    old: &Partition,
    update: &PartitionUpdate<'_>,
    is_krabka: bool,
) -> Result<(), Conflict> {
    let [replicas, _, directories, ..] = update.lists;
    if replicas.or(directories).is_none() {
        return Ok(());
    }
    let replica_count =
        replicas.map_or(old.list(PartitionList::Replicas).len(), |ids| ids.len() / 4);
    let count = directories.map_or(old.list(PartitionList::Directories).len(), |ids| {
        ids.len() / 16
    });
    let is_checked = if is_krabka {
        update.epochs.is_none() && directories.is_some()
    } else {
        count > 0 && (replicas.is_some() || !directories.is_some_and(are_zero))
    };
    if is_checked && count != replica_count {
        return Err(Conflict::Directories(count, replica_count));
    }
    Ok(())
}

fn are_zero(ids: &[u8]) -> bool {
    ids.as_chunks().0.iter().all(|id| *id == [0; 16])
}

/// Writes `Partition::packed`. A cluster has few log directories, so their ids are interned as
/// small numbers.
#[derive(Debug, Default)]
struct Packer {
    /// The number of each directory id.
    numbers: BTreeMap<u128, i32>,
    /// A cache of `numbers`, indexed by the last byte of the id.
    cache: Vec<Option<CachedDirectory>>,
    /// The text of each directory id, indexed by its number.
    ids: Vec<String>,
    scratch: Vec<i32>,
}

#[derive(Debug, Clone, Copy)]
struct CachedDirectory {
    id: [u8; 16],
    number: i32,
}

impl Packer {
    /// Replaces the lists that are `Some` in `lists`, and increments the partition epoch.
    fn merge(&mut self, partition: &mut Partition, lists: &[Option<&[u8]>; 7]) {
        let mut packed = mem::take(&mut self.scratch);
        packed.clear();
        // The index of the last element of the last non-empty list.
        let mut end = 0;
        let mut old_lists = partition.lists();
        for (list_index, new) in lists.iter().enumerate() {
            let old = old_lists.next().unwrap_or_default();
            let begin = packed.len();
            // A placeholder for the list's length.
            packed.push(0);
            // The lists are so short that `extend` takes longer than these loops.
            match new {
                Some([]) => continue,
                None if old.is_empty() => continue,
                None => {
                    for id in old {
                        packed.push(*id);
                    }
                }
                Some(ids) if list_index != PartitionList::Directories.index() => {
                    for id in ids.as_chunks().0 {
                        packed.push(i32::from_be_bytes(*id));
                    }
                }
                Some(ids) if are_zero(ids) => {}
                Some(ids) => {
                    for id in ids.as_chunks().0 {
                        packed.push(self.intern(*id));
                    }
                }
            }
            if let Some([length, elements @ ..]) = packed.get_mut(begin..)
                && let Ok(count @ 1..) = i32::try_from(elements.len())
            {
                *length = count;
                end = begin.saturating_add(elements.len());
            }
        }
        drop(old_lists);
        let used = packed.get(..=end).unwrap_or_default();
        match partition.packed.split_at_mut_checked(used.len()) {
            Some((front, rest)) => {
                front.copy_from_slice(used);
                rest.fill(0);
            }
            None => partition.packed = SmallVec::from(used),
        }
        partition.epoch = partition.epoch.wrapping_add(1);
        self.scratch = packed;
    }

    #[inline]
    fn intern(&mut self, id: [u8; 16]) -> i32 {
        let [.., last] = id;
        match self.cache.get(usize::from(last)) {
            Some(Some(cache)) if cache.id == id => cache.number,
            _ => self.intern_uncached(id, last),
        }
    }

    #[inline(never)]
    fn intern_uncached(&mut self, id: [u8; 16], slot: u8) -> i32 {
        let uuid = Uuid::from_bytes(id);
        let number = *self.numbers.entry(key(uuid)).or_insert_with(|| {
            let number = i32::try_from(self.ids.len()).unwrap_or(i32::MAX);
            self.ids.push(uuid.to_string());
            number
        });
        self.cache.resize(256, None);
        if let Some(cache) = self.cache.get_mut(usize::from(slot)) {
            *cache = Some(CachedDirectory { id, number });
        }
        number
    }
}
