//! What a restore makes of each topic, and what is lost. The plan and the run both ask here: the
//! plan for the losses alone, and the run for the records too.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;

use super::inputs::Inputs;
use super::leaders::{Succession, succession};
use super::losses::{Losses, Lost};
use super::remains::{Held, Remains};
use crate::metadata_log::image::{Metadata, Partition};
use crate::node::{HeldTopic, Lists};

/// The maximum number of empty partitions that are created between the kept ones, in one topic and in
/// all. A directory with a huge number in its name would otherwise ask for billions.
const MOST_GAPS_OF_A_TOPIC: usize = 10_000;
const MOST_GAPS: usize = 1_000_000;

/// The maximum length of a topic's name (`Topic.validate`).
const LONGEST_NAME: usize = 249;

/// A topic of the source.
pub(crate) struct LoggedTopic<'a, P> {
    pub(crate) name: &'a str,
    pub(crate) id: Uuid,
    /// By rising index.
    pub(crate) partitions: P,
}

/// A partition of the source.
#[derive(Clone, Copy, Default)]
pub(crate) struct Logged<'a> {
    pub(crate) index: i32,
    pub(crate) lists: Lists<'a>,
    /// The whole registration, if the log is at hand.
    pub(crate) partition: Option<&'a Partition>,
}

/// A record that a restore needs.
pub(crate) enum MetadataChange<'a> {
    RemoveTopic(Uuid),
    CreateTopic {
        name: &'a str,
        id: Uuid,
    },
    Partition {
        topic_id: Uuid,
        logged: Logged<'a>,
        next: &'a Succession,
        held: &'a [Held],
    },
}

/// Partitions that only the disks have, and that the restore adds to the metadata.
#[derive(Debug)]
pub(crate) struct KeptPartitions {
    pub(crate) topic: String,
    pub(crate) partitions: Vec<i32>,
    /// True if the source lacks the topic itself, and so its settings.
    pub(crate) is_new: bool,
}

/// A topic that only the disks have, and that the restore does not add.
#[derive(Debug)]
pub(crate) struct Stray {
    pub(crate) topic: String,
    pub(crate) id: Uuid,
    pub(crate) cause: StrayCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StrayCause {
    /// The log of a broker that has the topic knows it. The source is later, so it has deleted it.
    Deleted,
    /// Another topic has its name or its id.
    Taken,
    /// Kafka creates no such topic.
    Implausible,
}

#[derive(Debug, Default)]
pub(crate) struct Outlook {
    pub(crate) losses: Losses,
    pub(crate) kept: Vec<KeptPartitions>,
    pub(crate) strays: Vec<Stray>,
    /// The survivors that may have replicas in directories that were not read.
    pub(crate) unseen: BTreeSet<i32>,
    /// True if a surviving replica lacks records that its leader has.
    pub(crate) has_laggards: bool,
}

impl Outlook {
    pub(crate) fn has_created(&self, topic: &str) -> bool {
        let mut kept = self.kept.iter();
        kept.any(|kept| kept.is_new && kept.topic == topic)
    }
}

/// The name and the id of a topic on a disk.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key<'a> {
    name: &'a str,
    id: Uuid,
}

/// The part of a topic that one survivor has.
struct Share<'a> {
    node_id: i32,
    topic: &'a HeldTopic,
}

struct TopicWalk<'a, E> {
    remains: &'a Remains<'a>,
    /// The topics on the disks that the source has not claimed so far.
    on_disks: BTreeMap<Key<'a>, Vec<Share<'a>>>,
    names: BTreeSet<&'a str>,
    ids: BTreeSet<Uuid>,
    gaps_left: usize,
    take: &'a mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
    outlook: Outlook,
}

/// Does what [`walk`] does, for a log that is at hand.
pub(crate) fn walk_image<E>(
    inputs: &Inputs<'_>,
    metadata: &Metadata,
    take: &mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
) -> Result<Outlook, E> {
    let remains = Remains::new(inputs.survivors, inputs.lost, inputs.answers).with(metadata);
    let topics = metadata.topics.iter().map(|topic| LoggedTopic {
        name: &topic.name,
        id: topic.id,
        partitions: topic.partitions.iter().map(|(index, partition)| Logged {
            index,
            lists: Lists::of(partition),
            partition: Some(partition),
        }),
    });
    walk(&remains, topics, take)
}

/// Goes through the topics of the source, and then through those that only the disks have.
pub(crate) fn walk<'a, P: Iterator<Item = Logged<'a>>, E>(
    remains: &'a Remains<'a>,
    topics: impl Iterator<Item = LoggedTopic<'a, P>>,
    take: &'a mut dyn FnMut(MetadataChange<'_>) -> Result<(), E>,
) -> Result<Outlook, E> {
    let mut walk = TopicWalk {
        remains,
        on_disks: BTreeMap::new(),
        names: BTreeSet::new(),
        ids: BTreeSet::new(),
        gaps_left: MOST_GAPS,
        take,
        outlook: Outlook::default(),
    };
    for (&node_id, holdings) in remains.answers {
        if !holdings.is_complete {
            walk.outlook.unseen.insert(node_id);
        }
        for topic in &holdings.topics {
            let (name, id) = (&*topic.name, topic.id);
            let shares = walk.on_disks.entry(Key { name, id }).or_default();
            shares.push(Share { node_id, topic });
        }
    }
    for topic in topics {
        walk.logged_topic(topic)?;
    }
    while let Some((key, shares)) = walk.on_disks.pop_first() {
        walk.later_topic(key, &shares)?;
    }
    Ok(walk.outlook)
}

impl<'a, E> TopicWalk<'a, E> {
    /// Lists the replicas of a topic, by partition and then by node.
    fn held(&self, shares: &[Share<'_>]) -> Vec<Held> {
        let mut held = Vec::new();
        for share in shares {
            let holdings = self.remains.answers.get(&share.node_id);
            held.extend(share.topic.replicas.iter().map(|replica| Held {
                partition: replica.partition,
                node_id: share.node_id,
                log_start:
                    holdings.map_or(0, |all| all.log_start(&share.topic.name, replica.partition)),
                end: replica.end(),
                directory: holdings.and_then(|all| all.directory_of(replica)),
                is_whole: replica.is_whole,
            }));
        }
        held.sort_by_key(|held| held.partition);
        held.dedup_by_key(|held| [held.partition, held.node_id]);
        held
    }

    /// Lists the unclaimed topics on the disks that have this name, and that no log knows.
    fn later_topics_named(&self, name: &'a str) -> impl Iterator<Item = &Vec<Share<'a>>> {
        let id = Uuid::ZERO;
        let from = self.on_disks.range(Key { name, id }..);
        let named = from.take_while(move |(key, _)| key.name == name);
        named
            .map(|(_, shares)| shares)
            .filter(|shares| !is_logged(shares))
    }

    fn logged_topic(
        &mut self,
        topic: LoggedTopic<'a, impl Iterator<Item = Logged<'a>>>,
    ) -> Result<(), E> {
        let (name, id) = (topic.name, topic.id);
        let shares = self.on_disks.remove(&Key { name, id }).unwrap_or_default();
        let partitions: Vec<Logged<'_>> = topic.partitions.collect();
        let replicas = partitions.iter().flat_map(|logged| logged.lists.replicas);
        let mut unseen = replicas.filter(|id| self.remains.is_partly_unseen(**id));
        self.outlook.unseen.extend(unseen.clone());
        // The lost log has deleted the topic, and has given its name to another one.
        let is_gone = shares.is_empty() && unseen.next().is_none();
        if is_gone && self.later_topics_named(name).count() == 1 {
            return (self.take)(MetadataChange::RemoveTopic(id));
        }
        self.names.insert(name);
        self.ids.insert(id);
        let held = self.held(&shares);
        let (mut rest, mut lost, mut next_index) = (&*held, Vec::new(), 0);
        for logged in partitions {
            let held = split_off_partition(&mut rest, logged.index);
            lost.extend(self.partition(id, logged, held)?);
            next_index = logged.index.saturating_add(1);
        }
        if self.is_plausible(next_index, rest) {
            lost.extend(self.later_partitions(Key { name, id }, next_index, rest)?);
        } else {
            self.stray(Key { name, id }, StrayCause::Implausible);
        }
        self.outlook.losses.add(name, lost);
        Ok(())
    }

    fn later_topic(&mut self, key: Key<'a>, shares: &[Share<'a>]) -> Result<(), E> {
        let Key { name, id } = key;
        let held = self.held(shares);
        // Of two such topics with one name, nothing shows which is the later.
        let has_rival = self.later_topics_named(name).next().is_some();
        if is_logged(shares) {
            self.stray(key, StrayCause::Deleted);
        } else if !self.names.insert(name) || !self.ids.insert(id) || has_rival {
            self.stray(key, StrayCause::Taken);
        } else if held.is_empty()
            || id.is_reserved()
            || !is_legal(name)
            || !self.is_plausible(0, &held)
        {
            self.stray(key, StrayCause::Implausible);
        } else {
            (self.take)(MetadataChange::CreateTopic { name, id })?;
            let lost = self.later_partitions(key, 0, &held)?;
            self.outlook.losses.add(name, lost);
        }
        Ok(())
    }

    /// Adds the partitions from `first` up to the highest that a disk has. Each gets the brokers that
    /// have it as its replicas. One that no disk has gets those of the highest.
    fn later_partitions(
        &mut self,
        key: Key<'_>,
        first: i32,
        held: &[Held],
    ) -> Result<Vec<Lost>, E> {
        let (mut rest, mut lost) = (held, Vec::new());
        let Some(highest) = held.last().map(|held| held.partition) else {
            return Ok(lost);
        };
        let of_highest = held.iter().filter(|held| held.partition == highest);
        let of_highest: Vec<i32> = of_highest.map(|held| held.node_id).collect();
        for index in first..=highest {
            let held = split_off_partition(&mut rest, index);
            let holders: Vec<i32> = held.iter().map(|held| held.node_id).collect();
            let replicas = if held.is_empty() {
                &of_highest
            } else {
                &holders
            };
            self.gaps_left = self.gaps_left.saturating_sub(held.is_empty().into());
            let lists = Lists {
                leader: -1,
                replicas,
                isr: replicas,
                ..Lists::default()
            };
            let logged = Logged {
                index,
                lists,
                partition: None,
            };
            lost.extend(self.partition(key.id, logged, held)?);
        }
        self.outlook.kept.push(KeptPartitions {
            topic: key.name.into(),
            partitions: (first..=highest).collect(),
            is_new: first == 0,
        });
        Ok(lost)
    }

    fn partition(
        &mut self,
        topic_id: Uuid,
        logged: Logged<'_>,
        held: &[Held],
    ) -> Result<Option<Lost>, E> {
        let next = succession(logged.lists, held, self.remains);
        (self.take)(MetadataChange::Partition {
            topic_id,
            logged,
            next: &next,
            held,
        })?;
        self.outlook.has_laggards |= next.has_laggard;
        let index = logged.index;
        Ok(next.loss.map(|loss| Lost { index, loss }))
    }

    /// Returns whether these replicas go on from the partition `first` with few gaps.
    fn is_plausible(&self, first: i32, held: &[Held]) -> bool {
        let gaps = self.gaps_left.min(MOST_GAPS_OF_A_TOPIC);
        held.last().is_none_or(|last| {
            let span = usize::try_from(last.partition.saturating_sub(first));
            span.is_ok_and(|span| span <= held.len().saturating_add(gaps))
        })
    }

    fn stray(&mut self, Key { name, id }: Key<'_>, cause: StrayCause) {
        let topic = name.into();
        self.outlook.strays.push(Stray { topic, id, cause });
    }
}

fn is_logged(shares: &[Share<'_>]) -> bool {
    shares.iter().any(|share| share.topic.is_in_own_log)
}

fn is_legal(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    name.len() <= LONGEST_NAME && !["", ".", ".."].contains(&name) && name.bytes().all(is_allowed)
}

/// Takes the replicas up to this partition off the front, and returns those of the partition.
fn split_off_partition<'a>(rest: &mut &'a [Held], index: i32) -> &'a [Held] {
    let before = rest.iter().take_while(|held| held.partition < index);
    *rest = rest.get(before.count()..).unwrap_or_default();
    let own = rest.iter().take_while(|held| held.partition == index);
    rest.split_off(..own.count()).unwrap_or_default()
}
