//! What the restored cluster will be like: where each partition ends, which transactions are open, and
//! whether its clean-up has to be held.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;

use serde::Serialize;

use super::members::Reports;
use crate::ids::Uuid;
use crate::image::{Configured, Metadata};
use crate::node::partition_key;
use crate::restore::segment::TopicSetting;
use crate::rules::quorum::inputs::Inputs;
use crate::rules::quorum::leaders::{Loss, latest_of};
use crate::rules::quorum::losses::Lost;
use crate::rules::quorum::outlook::{Change, walk_image};

/// A held setting has this added to its value, so the cluster itself remembers the old one, also through
/// another restore. `finish.sh` knows these three numbers.
const HELD: i64 = 4_000_000_000_000_000_000;
const HELD_UNSET: i64 = 3_000_000_000_000_000_000;
/// Kafka demands that the longest lag is at least the shortest.
const HELD_UNSET_MAXIMUM: i64 = 5_000_000_000_000_000_000;

/// A limit of 30,000 years, or of a petabyte, needs no holding.
const UNLIMITED: i64 = 1_000_000_000_000_000;

/// Clients check `cleanup.policy`, so compaction is held by its lag.
const HELD_KEYS: [(&str, i64); 4] = [
    ("max.compaction.lag.ms", HELD_UNSET_MAXIMUM),
    ("min.compaction.lag.ms", HELD_UNSET),
    ("retention.bytes", HELD_UNSET),
    ("retention.ms", HELD_UNSET),
];

/// Kafka chooses the clean-up of these, and their coordinators need it.
const INTERNAL: [&str; 3] = [
    "__consumer_offsets",
    "__share_group_state",
    "__transaction_state",
];

#[derive(Default)]
pub(super) struct Aftermath {
    /// The end of each partition of a topic, from 0 on.
    pub(super) ends: BTreeMap<String, Vec<i64>>,
    pub(super) open_transactions: Vec<OpenTransaction>,
    /// The partitions that are led by a replica from before they were moved.
    pub(super) moved: BTreeMap<String, Vec<Lost>>,
    /// True if the disks have topics or elections that the source lacks.
    pub(super) outruns_source: bool,
    created: BTreeMap<Uuid, String>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct OpenTransaction {
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) producer_id: i64,
    pub(super) start_offset: i64,
    #[serde(skip)]
    pub(super) last_offset: Option<i64>,
}

impl Aftermath {
    pub(super) fn of(inputs: &Inputs<'_>, metadata: &Metadata, reports: &Reports) -> Self {
        let mut aftermath = Self::default();
        let Ok(_) = walk_image::<Infallible>(inputs, metadata, &mut |change| {
            aftermath.add(&change, metadata, reports);
            Ok(())
        });
        aftermath
    }

    fn add(&mut self, change: &Change<'_>, metadata: &Metadata, reports: &Reports) {
        if let Change::CreateTopic { name, id } = *change {
            self.created.insert(id, name.into());
        }
        let Change::Partition {
            topic_id,
            logged,
            next,
            held,
        } = *change
        else {
            return;
        };
        let known = metadata.topics.with_id(topic_id).map(|it| &it.name);
        let Some(topic) = self.created.get(&topic_id).or(known) else {
            return;
        };
        let (index, latest) = (logged.index, latest_of(held.iter().map(|it| it.end)));
        self.ends
            .entry(topic.clone())
            .or_default()
            .push(latest.map_or(0, |end| end.offset));
        let Some(leader) = held
            .iter()
            .filter(|it| Some(it.end) == latest)
            .max_by_key(|it| it.is_whole)
        else {
            return;
        };
        let is_later = logged
            .partition
            .is_none_or(|it| leader.end.epoch > it.leader_epoch);
        self.outruns_source |= is_later;
        if let Some(node_id) = next
            .added
            .first()
            .filter(|_| next.loss.is_none() && !is_later)
        {
            let loss = Loss::OutOfSync(*node_id);
            self.moved
                .entry(topic.clone())
                .or_default()
                .push(Lost { index, loss });
        }
        let details = reports
            .get(&leader.node_id)
            .and_then(|it| it.details.get(&partition_key(topic, index)));
        for (&producer_id, &start_offset) in details.iter().flat_map(|it| &it.open_transactions) {
            self.open_transactions.push(OpenTransaction {
                topic: topic.clone(),
                partition: index,
                producer_id,
                start_offset,
                last_offset: details.and_then(|it| it.open_until.get(&producer_id).copied()),
            });
        }
    }

    /// Returns the settings with which no topic loses a record. A broker begins its clean-up before it
    /// has read a default of the cluster, so each topic gets its own.
    pub(super) fn holds<'a>(&self, metadata: &'a Metadata) -> Vec<TopicSetting<'a>> {
        let created: BTreeSet<&String> = self.created.values().collect();
        let mut settings = Vec::new();
        for topic in metadata.topics.iter().map(|it| &it.name) {
            if INTERNAL.contains(&topic.as_str())
                || created.contains(topic)
                || !self.ends.contains_key(topic)
            {
                continue;
            }
            let stored = metadata
                .configurations
                .get(&(Configured::Topic, topic.clone()));
            for (key, unset) in HELD_KEYS {
                let value = match stored.and_then(|all| all.get(key)?.trim().parse().ok()) {
                    None => unset,
                    Some(old @ 0..UNLIMITED) => HELD.saturating_add(old),
                    Some(_) => continue,
                };
                settings.push(TopicSetting { topic, key, value });
            }
        }
        settings
    }
}
