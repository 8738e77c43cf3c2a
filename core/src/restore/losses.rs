//! The partitions that have lost every replica in sync. They are held beside the image and the new
//! segment, so they take 8 bytes each, until the report needs them.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::format::PartitionLoss;
use crate::rules::quorum::leaders::Loss;

#[derive(Debug, Default)]
pub(super) struct Losses {
    topics: Vec<OfTopic>,
    /// The replicas that are left, by the number of the loss. A cluster has few different ones.
    replicas: Vec<Vec<i32>>,
    numbers: BTreeMap<Loss, u32>,
}

#[derive(Debug)]
struct OfTopic {
    name: Box<str>,
    /// Those with the same loss follow each other.
    partitions: Box<[Numbered]>,
}

#[derive(Debug)]
struct Numbered {
    index: i32,
    loss: u32,
}

/// A partition, and what it has lost.
pub(super) struct Lost {
    pub(super) index: i32,
    pub(super) loss: Loss,
}

impl OfTopic {
    fn groups(&self) -> impl Iterator<Item = &[Numbered]> {
        self.partitions.chunk_by(|one, next| one.loss == next.loss)
    }
}

impl Losses {
    pub(super) fn add(&mut self, topic: &str, mut partitions: Vec<Lost>) {
        if partitions.is_empty() {
            return;
        }
        partitions.sort_unstable_by(|one, other| {
            (one.loss.cmp(&other.loss)).then(one.index.cmp(&other.index))
        });
        let mut numbered = Vec::with_capacity(partitions.len());
        for Lost { index, loss } in partitions {
            let loss = self.number(loss);
            numbered.push(Numbered { index, loss });
        }
        self.topics.push(OfTopic {
            name: topic.into(),
            partitions: numbered.into(),
        });
    }

    fn number(&mut self, loss: Loss) -> u32 {
        *self.numbers.entry(loss).or_insert_with_key(|loss| {
            let number = u32::try_from(self.replicas.len()).unwrap_or(u32::MAX);
            self.replicas.push(match loss {
                Loss::NoData => Vec::new(),
                Loss::OutOfSync(id) => [*id].into(),
                Loss::Undecided(ids) => ids.clone(),
            });
            number
        })
    }

    /// Returns the number of items of [`iter`](Self::iter).
    pub(super) fn count(&self) -> usize {
        self.topics.iter().flat_map(OfTopic::groups).count()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = PartitionLoss> {
        self.topics.iter().flat_map(move |topic| {
            topic.groups().filter_map(move |group| {
                let number = usize::try_from(group.first()?.loss).ok()?;
                Some(PartitionLoss {
                    topic: (*topic.name).into(),
                    partitions: group.iter().map(|partition| partition.index).collect(),
                    replicas: self.replicas.get(number)?.clone(),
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
        let lost = |all: &[(i32, Loss)]| {
            let all = all.iter().cloned();
            all.map(|(index, loss)| Lost { index, loss }).collect()
        };
        let (stale, rivals) = (Loss::OutOfSync(7), Loss::Undecided([4, 2].into()));
        let mixed = [
            (0, rivals.clone()),
            (1, stale.clone()),
            (2, Loss::NoData),
            (5, stale),
        ];
        losses.add("a", lost(&mixed));
        losses.add("sound", Vec::new());
        losses.add("b", lost(&[(3, rivals)]));
        let expected: [(&str, &[i32], &[i32]); 4] = [
            ("a", &[2], &[]),
            ("a", &[1, 5], &[7]),
            ("a", &[0], &[4, 2]),
            ("b", &[3], &[4, 2]),
        ];
        let listed: Vec<_> = losses.iter().collect();
        let listed = listed.iter();
        let listed = listed.map(|loss| (&*loss.topic, &*loss.partitions, &*loss.replicas));
        assert_eq!(listed.collect::<Vec<_>>(), expected);
        assert_eq!(losses.count(), 4);
    }
}
