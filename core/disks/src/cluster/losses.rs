//! A compact list of the partitions that lose records in a restore.
//!
//! The list is in memory together with the source's whole metadata image. Each distinct [`Loss`] is
//! therefore interned, so that a partition takes only 8 bytes.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::leaders::Loss;

#[derive(Debug, Default)]
pub(crate) struct Losses {
    topics: Vec<TopicLosses>,
    /// The distinct losses, indexed by loss id. A cluster has only a few.
    interned: Vec<Loss>,
    ids_by_loss: BTreeMap<Loss, u32>,
}

#[derive(Debug)]
struct TopicLosses {
    name: Box<str>,
    /// Sorted by loss, and then by partition index.
    partitions: Box<[CompactEntry]>,
}

#[derive(Debug)]
struct CompactEntry {
    index: i32,
    loss_id: u32,
}

/// A partition that loses records.
pub(crate) struct LossyPartition {
    pub(crate) index: i32,
    pub(crate) loss: Loss,
}

/// The partitions of one topic that have the same loss.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct LossGroup<'a> {
    pub(crate) topic: &'a str,
    pub(crate) partitions: Vec<i32>,
    pub(crate) loss: &'a Loss,
}

impl TopicLosses {
    fn groups(&self) -> impl Iterator<Item = &[CompactEntry]> {
        self.partitions
            .chunk_by(|left, right| left.loss_id == right.loss_id)
    }
}

impl Losses {
    pub(crate) fn add(&mut self, topic: &str, mut partitions: Vec<LossyPartition>) {
        if partitions.is_empty() {
            return;
        }
        partitions.sort_unstable_by(|left, right| {
            (left.loss.cmp(&right.loss)).then(left.index.cmp(&right.index))
        });
        let mut entries = Vec::with_capacity(partitions.len());
        for LossyPartition { index, loss } in partitions {
            let loss_id = self.intern(loss);
            entries.push(CompactEntry { index, loss_id });
        }
        self.topics.push(TopicLosses {
            name: topic.into(),
            partitions: entries.into(),
        });
    }

    fn intern(&mut self, loss: Loss) -> u32 {
        *self.ids_by_loss.entry(loss).or_insert_with_key(|loss| {
            let loss_id = u32::try_from(self.interned.len()).unwrap_or(u32::MAX);
            self.interned.push(loss.clone());
            loss_id
        })
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = LossGroup<'_>> {
        self.topics.iter().flat_map(move |topic| {
            topic.groups().filter_map(move |group| {
                let loss_id = usize::try_from(group.first()?.loss_id).ok()?;
                Some(LossGroup {
                    topic: &topic.name,
                    partitions: group.iter().map(|partition| partition.index).collect(),
                    loss: self.interned.get(loss_id)?,
                })
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_the_partitions_of_each_topic_by_their_loss() {
        let mut losses = Losses::default();
        let lost = |all: &[(i32, &Loss)]| {
            let all = all.iter().map(|(index, loss)| (*index, (*loss).clone()));
            all.map(|(index, loss)| LossyPartition { index, loss })
                .collect()
        };
        let stale = &Loss::OutOfSync(7);
        let rivals = &Loss::Undecided([4, 2].into());
        let mixed = [(0, rivals), (1, stale), (2, &Loss::NoData), (5, stale)];
        losses.add("a", lost(&mixed));
        losses.add("sound", Vec::new());
        losses.add("b", lost(&[(3, rivals)]));
        let expected: [(&str, &[i32], &Loss); 4] = [
            ("a", &[2], &Loss::NoData),
            ("a", &[1, 5], stale),
            ("a", &[0], rivals),
            ("b", &[3], rivals),
        ];
        let groups: Vec<_> = losses.iter().collect();
        let groups = groups.iter();
        let groups = groups.map(|group| (group.topic, &*group.partitions, group.loss));
        assert_eq!(groups.collect::<Vec<_>>(), expected);
        assert_eq!(losses.iter().count(), 4);
    }
}
