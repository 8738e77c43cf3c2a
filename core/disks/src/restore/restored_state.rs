//! Predicts the state of the restored cluster: start and end offsets, and open transactions.
//!
//! The prediction uses the same `reconcile_image` as the writer of the new metadata segment, so
//! `finish.sh` and the restored log describe the same partitions.
//!
//! Stale metadata may have a shorter retention than the cluster last used. This module also
//! computes the topic settings that suspend retention and compaction until the operator has
//! reviewed them.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;

use krabka_format_formatter::ids::Uuid;
use serde::Serialize;

use super::deleted_records::ProbableStart;
use super::members::Reports;
use super::schema::ReplicaDetails;
use crate::cluster::forecast::{MetadataChange, reconcile_image};
use crate::cluster::inputs::RestoreInputs;
use crate::cluster::leaders::{Loss, NewLeadership, latest_log_end};
use crate::cluster::losses::LossyPartition;
use crate::cluster::survivors::SurvivingReplica;
use crate::metadata_log::image::{ConfigResourceType, Metadata};
use crate::node::partition_key;
use crate::restore::new_log::segment::TopicSetting;

/// Added to a setting to suspend it. The original value can be recovered by subtraction, even after
/// a second restore. `Retention.java` uses this constant and the next two.
const SUSPENDED: i64 = 4_000_000_000_000_000_000;
/// Suspends a setting that the topic did not override.
const SUSPENDED_UNSET: i64 = 3_000_000_000_000_000_000;
/// The same for `max.compaction.lag.ms`, which Kafka requires to be at least the minimum lag.
const SUSPENDED_UNSET_MAX_LAG: i64 = 5_000_000_000_000_000_000;

/// A limit of 30,000 years or a petabyte deletes nothing, and need not be suspended.
const UNLIMITED: i64 = 1_000_000_000_000_000;

/// Each retention limit, with its counterpart for the local segments of a tiered topic.
const RETENTION_KEYS: [[&str; 2]; 2] = [
    ["retention.bytes", "local.retention.bytes"],
    ["retention.ms", "local.retention.ms"],
];
/// Compaction is suspended through its lag, because clients validate `cleanup.policy`.
const MIN_COMPACTION_LAG: &str = "min.compaction.lag.ms";
const MAX_COMPACTION_LAG: &str = "max.compaction.lag.ms";

/// Kafka configures and cleans these topics itself. Their coordinators rely on cleanup, so it is
/// never suspended, and `kafka-delete-records` is refused for them.
const INTERNAL_TOPICS: [&str; 3] = [
    "__consumer_offsets",
    "__share_group_state",
    "__transaction_state",
];

#[derive(Default)]
pub(super) struct RestoredState {
    /// The end offsets of each topic, indexed by partition.
    pub(super) end_offsets: BTreeMap<String, Vec<i64>>,
    pub(super) topic_ids: BTreeMap<String, Uuid>,
    pub(super) open_transactions: Vec<OpenTransaction>,
    pub(super) probable_starts: Vec<ProbableStart>,
    /// The partitions that are led by a replica from before they were moved.
    pub(super) moved: BTreeMap<String, Vec<LossyPartition>>,
    /// True if the disks have topics or elections that the source lacks.
    pub(super) is_ahead_of_source: bool,
    /// The topics that the restore creates because only the disks know them.
    created_topics: BTreeMap<Uuid, String>,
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

impl RestoredState {
    pub(super) fn predict(
        inputs: &RestoreInputs<'_>,
        metadata: &Metadata,
        reports: &Reports,
    ) -> Self {
        let mut state = Self::default();
        let Ok(_) = reconcile_image::<Infallible>(inputs, metadata, &mut |change| {
            state.record_change(&change, metadata, reports);
            Ok(())
        });
        state
    }

    fn record_change(
        &mut self,
        change: &MetadataChange<'_>,
        metadata: &Metadata,
        reports: &Reports,
    ) {
        if let MetadataChange::CreateTopic { name, id } = *change {
            self.created_topics.insert(id, name.into());
        }
        let MetadataChange::Partition {
            topic_id,
            source: logged,
            leadership: next,
            on_disk: held,
        } = *change
        else {
            return;
        };
        let name_in_source = metadata.topics.with_id(topic_id).map(|topic| &topic.name);
        let Some(topic) = self.created_topics.get(&topic_id).or(name_in_source) else {
            return;
        };
        self.topic_ids.insert(topic.clone(), topic_id);
        let index = logged.index;
        let latest = latest_log_end(held.iter().map(|replica| replica.end));
        self.end_offsets
            .entry(topic.clone())
            .or_default()
            .push(latest.map_or(0, |end| end.offset));
        let Some(leader) = held
            .iter()
            .filter(|replica| Some(replica.end) == latest)
            .max_by_key(|replica| replica.is_intact)
        else {
            return;
        };
        let is_newer_than_source = logged
            .partition
            .is_none_or(|partition| leader.end.epoch > partition.leader_epoch);
        self.is_ahead_of_source |= is_newer_than_source;
        if let Some(node_id) = next.added.first()
            && next.loss.is_none()
            && !is_newer_than_source
        {
            let loss = Loss::OutOfSync(*node_id);
            self.moved
                .entry(topic.clone())
                .or_default()
                .push(LossyPartition { index, loss });
        }
        let key = partition_key(topic, index);
        let details_of =
            |replica: &SurvivingReplica| reports.get(&replica.node_id)?.details.get(&key);
        // A deletion applies to the whole partition, so the highest trace on any replica counts.
        let trimmed_start = held
            .iter()
            .filter_map(|replica| details_of(replica)?.trimmed_start)
            .max();
        // Kafka refuses to delete beyond the end of the log.
        if let Some(offset) = trimmed_start.min(Some(leader.end.offset))
            && may_serve_below(offset, next, held)
            && !INTERNAL_TOPICS.contains(&topic.as_str())
        {
            self.probable_starts.push(ProbableStart {
                topic: topic.clone(),
                partition: index,
                offset,
            });
        }
        if let Some(details) = details_of(leader) {
            let open = open_transactions(topic, index, details);
            self.open_transactions.extend(open);
        }
    }

    /// Returns the settings that suspend retention and compaction. They are set per topic, because
    /// a broker starts cleanup before it has read the cluster-wide defaults.
    pub(super) fn suspend_cleanup<'a>(&self, metadata: &'a Metadata) -> Vec<TopicSetting<'a>> {
        let created_topics: BTreeSet<&String> = self.created_topics.values().collect();
        let mut settings = Vec::new();
        for topic in metadata.topics.iter().map(|topic| &topic.name) {
            if INTERNAL_TOPICS.contains(&topic.as_str())
                || created_topics.contains(topic)
                || !self.end_offsets.contains_key(topic)
            {
                continue;
            }
            let stored = metadata
                .configurations
                .get(&(ConfigResourceType::Topic, topic.clone()));
            let setting = |key: &str| Some(stored?.get(key)?.trim());
            for (key, value) in suspended_settings(&setting) {
                settings.push(TopicSetting { topic, key, value });
            }
        }
        settings
    }
}

/// Returns whether a replica that Kafka may elect starts below `offset`.
fn may_serve_below(offset: i64, leadership: &NewLeadership, held: &[SurvivingReplica]) -> bool {
    let is_candidate = |id| leadership.isr.contains(id) || leadership.eligible.contains(id);
    held.iter()
        .any(|replica| is_candidate(&replica.node_id) && replica.log_start < offset)
}

/// Returns the changes that suspend one topic. They must pass Kafka's `LogConfig.validate`, or
/// Kafka would refuse every later change to the topic.
fn suspended_settings<'a>(
    setting: &dyn Fn(&str) -> Option<&'a str>,
) -> BTreeMap<&'static str, i64> {
    let number = |key| setting(key)?.parse::<i64>().ok();
    let is_on = |key| setting(key).is_some_and(|value| value.eq_ignore_ascii_case("true"));
    let mut changes = BTreeMap::new();
    let mut suspend = |key, current| {
        changes.extend(suspended_value(key, current).map(|value| (key, value)));
    };
    for key in [MAX_COMPACTION_LAG, MIN_COMPACTION_LAG] {
        suspend(key, number(key));
    }
    for [total_key, local_key] in RETENTION_KEYS {
        match number(local_key).filter(|_| is_on("remote.storage.enable")) {
            // The total limit is at least the local limit, so it is already unlimited.
            Some(-1 | UNLIMITED..) => {}
            // Without copying to the remote tier, Kafka requires the two limits to be equal.
            Some(local @ 0..) if is_on("remote.log.copy.disable") => {
                suspend(total_key, number(total_key).or(Some(local)));
                suspend(local_key, Some(local));
            }
            _ => suspend(total_key, number(total_key)),
        }
    }
    changes
}

/// Returns the value that suspends a setting, or `None` if the current value can stay.
fn suspended_value(key: &str, current: Option<i64>) -> Option<i64> {
    match current {
        None if key == MAX_COMPACTION_LAG => Some(SUSPENDED_UNSET_MAX_LAG),
        None => Some(SUSPENDED_UNSET),
        Some(value @ 0..UNLIMITED) => Some(SUSPENDED.saturating_add(value)),
        Some(_) => None,
    }
}

fn open_transactions(
    topic: &str,
    partition: i32,
    details: &ReplicaDetails,
) -> impl Iterator<Item = OpenTransaction> {
    let starts = details.open_transactions.iter();
    starts.map(move |(&producer_id, &start_offset)| OpenTransaction {
        topic: topic.into(),
        partition,
        producer_id,
        start_offset,
        last_offset: details.open_until.get(&producer_id).copied(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `docs/reference/restore.md`: a suspended setting has 19 digits, and ends with its old value.
    #[test]
    fn suspends_a_limit_once_and_keeps_its_value() {
        for (current, expected) in [
            (0, Some(4_000_000_000_000_000_000)),
            (604_800_000, Some(4_000_000_000_604_800_000)),
            (-1, None),
            (i64::MAX, None),
            (4_000_000_000_604_800_000, None),
        ] {
            assert_eq!(suspended_value("retention.ms", Some(current)), expected);
        }
    }

    /// The rules are those of Kafka's `LogConfig.validateTopicLogConfigValues`.
    #[test]
    fn a_tiered_topic_stays_valid() {
        let suspended = Some(4_000_000_000_000_000_500);
        let unset = Some(3_000_000_000_000_000_000);
        for (tiered, no_copy, local, expected) in [
            ("true", "false", "-1", [None, None]),
            ("true", "true", "500", [suspended, suspended]),
            ("true", "true", "-2", [unset, None]),
            ("true", "false", "500", [unset, None]),
            ("false", "false", "-1", [unset, None]),
        ] {
            let stored = BTreeMap::from([
                ("remote.storage.enable", tiered),
                ("remote.log.copy.disable", no_copy),
                ("local.retention.bytes", local),
                ("local.retention.ms", local),
            ]);
            let changes = suspended_settings(&|key| stored.get(key).copied());
            for keys in RETENTION_KEYS {
                assert_eq!(keys.map(|key| changes.get(key).copied()), expected);
            }
        }
    }

    #[test]
    fn an_unset_maximum_lag_stays_above_the_minimum_lag() {
        let maximum = suspended_value(MAX_COMPACTION_LAG, None).unwrap();
        for minimum in [None, Some(0), Some(604_800_000)] {
            assert!(suspended_value("min.compaction.lag.ms", minimum).unwrap() <= maximum);
        }
    }
}
