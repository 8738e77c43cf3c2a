//! Finds the partitions in which groups have lost offsets (INV-15).
//!
//! The running cluster cannot list a group that has vanished, so `finish.sh` learns of the loss only
//! from the plan.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::forecast::{Forecast, IncompleteLog};
use super::topic_notes;

const CONSUMER_OFFSETS: &str = "__consumer_offsets";
const SHARE_STATE: &str = "__share_group_state";

pub(super) fn find_incomplete(
    forecast: &Forecast,
    end_offsets: &BTreeMap<String, Vec<i64>>,
    has_backups: bool,
) -> Vec<IncompleteLog> {
    let mut logs = Vec::new();
    for topic in [CONSUMER_OFFSETS, SHARE_STATE] {
        let partition_count = end_offsets.get(topic).map_or(0, Vec::len);
        // A backup lacks all later commits, although it shows no loss.
        let partitions: Vec<i32> = if has_backups {
            (0..i32::MAX).take(partition_count).collect()
        } else {
            partitions_with_losses(forecast, topic)
                .into_iter()
                .collect()
        };
        if !partitions.is_empty() {
            logs.push(IncompleteLog {
                topic,
                partitions,
                partition_count,
            });
        }
    }
    logs
}

fn partitions_with_losses(forecast: &Forecast, topic: &str) -> BTreeSet<i32> {
    let losses = forecast.losses.iter().filter(|loss| loss.topic == topic);
    let holes = forecast.holes.iter().filter(|hole| hole.topic == topic);
    let set_aside = forecast
        .set_aside
        .iter()
        .filter(|replica| replica.is_loss && replica.topic == topic);
    losses
        .flat_map(|loss| loss.partitions.iter().copied())
        .chain(holes.map(|hole| hole.partition))
        .chain(set_aside.map(|replica| replica.partition))
        .collect()
}

impl IncompleteLog {
    pub(super) fn warning(&self) -> String {
        let groups = if self.topic == CONSUMER_OFFSETS {
            format!(
                "A group is in partition abs(id.hashCode()) % {}",
                self.partition_count
            )
        } else {
            "Any share group may be affected".into()
        };
        format!(
            "group offsets are lost or stale in {}, {}. {groups}. finish.sh lists those that are \
             left, and needs --accept-lost-offsets.",
            self.topic,
            topic_notes::format_partitions(&self.partitions)
        )
    }
}
