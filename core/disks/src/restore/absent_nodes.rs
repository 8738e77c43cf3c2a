//! Decides whether the cluster may start without some nodes, and what is unavailable meanwhile.
//!
//! A survivor may never be absent: it may be a chosen leader, and it could later start on its old
//! metadata. A node without disks has neither records nor a vote to lose, so it can apply the plan
//! at any later time and then catches up like any follower.

use alloc::collections::{BTreeMap, BTreeSet};
use core::convert::Infallible;

use super::error::KitError;
use super::format_nodes;
use super::schema::{Availability, PartitionsByTopic, Plan};
use crate::cluster::forecast::{MetadataChange, reconcile_image};
use crate::cluster::inputs::RestoreInputs;
use crate::metadata_log::image::Metadata;

/// Records the voters, and the partitions that only a lost node can lead.
pub(super) fn predict(
    inputs: &RestoreInputs<'_>,
    metadata: &Metadata,
    voters: &BTreeSet<i32>,
) -> Availability {
    let mut led_by_lost_nodes: BTreeMap<i32, PartitionsByTopic> = BTreeMap::new();
    let Ok(_) = reconcile_image::<Infallible>(inputs, metadata, &mut |change| {
        // Only a partition without a surviving replica has a lost node as its candidate for
        // leader, and then has no other candidate.
        if let MetadataChange::Partition {
            topic_id,
            source: logged,
            leadership: next,
            ..
        } = change
            && let Some(candidate) = next.isr.iter().chain(&next.eligible).next()
            && inputs.lost.contains(candidate)
            && let Some(topic) = metadata.topics.with_id(topic_id)
        {
            let topics = led_by_lost_nodes.entry(*candidate).or_default();
            topics
                .entry(topic.name.clone())
                .or_default()
                .push(logged.index);
        }
        Ok(())
    });
    Availability {
        voters: voters.clone(),
        led_by_lost_nodes,
    }
}

/// Checks that the cluster can start without the `absent` nodes.
pub(super) fn check(plan: &Plan, absent: &BTreeSet<i32>) -> Result<(), KitError> {
    if absent.is_empty() {
        return Ok(());
    }
    for &node_id in absent {
        let Some(node_plan) = plan.node_plans.get(&node_id) else {
            return Err(KitError::AbsentNodeUnknown {
                given: node_id,
                planned: format_nodes(plan.node_plans.keys().copied()),
            });
        };
        if node_plan.fingerprint.is_some() {
            return Err(KitError::AbsentSurvivor(node_id));
        }
    }
    let availability = plan
        .availability
        .as_ref()
        .ok_or(KitError::AbsenceUnsupported)?;
    let voters = &availability.voters;
    let present = voters.difference(absent).count();
    let majority = (voters.len() / 2).saturating_add(1);
    if present < majority {
        return Err(KitError::NoMajority {
            voters: format_nodes(voters.iter().copied()),
            present,
            majority,
        });
    }
    Ok(())
}

/// Lists the partitions that have no leader while these nodes are absent.
pub(super) fn unavailable_partitions(plan: &Plan, absent: &BTreeSet<i32>) -> PartitionsByTopic {
    let mut unavailable = PartitionsByTopic::new();
    let led_by = |node_id| plan.availability.as_ref()?.led_by_lost_nodes.get(node_id);
    for (topic, partitions) in absent.iter().filter_map(led_by).flatten() {
        let all = unavailable.entry(topic.clone()).or_default();
        all.extend(partitions);
        all.sort_unstable();
    }
    unavailable
}
