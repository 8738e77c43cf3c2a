//! The partitions that have lost records. They are held beside the image of the source, so they take
//! 8 bytes each, until a report needs them.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::leaders::Loss;

#[derive(Debug, Default)]
pub(crate) struct Losses {
    topics: Vec<OfTopic>,
    /// The losses by their numbers. A cluster has few different ones.
    kinds: Vec<Loss>,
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
pub(crate) struct Lost {
    pub(crate) index: i32,
    pub(crate) loss: Loss,
}

/// Partitions of one topic that have lost the same.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Group<'a> {
    pub(crate) topic: &'a str,
    pub(crate) partitions: Vec<i32>,
    pub(crate) loss: &'a Loss,
}

impl OfTopic {
    fn groups(&self) -> impl Iterator<Item = &[Numbered]> {
        self.partitions.chunk_by(|one, next| one.loss == next.loss)
    }
}

impl Losses {
    pub(crate) fn add(&mut self, topic: &str, mut partitions: Vec<Lost>) {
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
            let number = u32::try_from(self.kinds.len()).unwrap_or(u32::MAX);
            self.kinds.push(loss.clone());
            number
        })
    }

    /// Returns the number of items of [`iter`](Self::iter).
    pub(crate) fn count(&self) -> usize {
        self.topics.iter().flat_map(OfTopic::groups).count()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Group<'_>> {
        self.topics.iter().flat_map(move |topic| {
            topic.groups().filter_map(move |group| {
                let number = usize::try_from(group.first()?.loss).ok()?;
                Some(Group {
                    topic: &topic.name,
                    partitions: group.iter().map(|partition| partition.index).collect(),
                    loss: self.kinds.get(number)?,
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
            all.map(|(index, loss)| Lost { index, loss }).collect()
        };
        let (stale, rivals) = (&Loss::OutOfSync(7), &Loss::Undecided([4, 2].into()));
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
        let listed: Vec<_> = losses.iter().collect();
        let listed = listed.iter();
        let listed = listed.map(|group| (group.topic, &*group.partitions, group.loss));
        assert_eq!(listed.collect::<Vec<_>>(), expected);
        assert_eq!(losses.count(), 4);
    }
}
