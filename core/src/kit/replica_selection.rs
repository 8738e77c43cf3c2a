//! Which replicas stay in service, and what only the others have (INV-11).
//!
//! A replica with a hole joins the ISR as soon as it has the leader's end, and a rebalance then makes it
//! the leader. So it is set aside, unless it is the one that saves the most records.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use serde::Serialize;

use super::members::Reports;
use super::offsets::Offsets;
use super::schema::{Details, Flaw, Mend};
use crate::ids::Uuid;
use crate::node::{EpochStart, HeldTopic, LogEnd, NO_EPOCH, partition_key};
use crate::rules::quorum::leaders::latest_of;

/// What the plan does about the replicas of all nodes.
#[derive(Default)]
pub(super) struct Mends {
    pub(super) of_nodes: BTreeMap<i32, BTreeMap<String, Mend>>,
    pub(super) set_aside: Vec<SetAside>,
    pub(super) holes: Vec<Hole>,
}

/// A replica, or its tail, that goes out of service.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SetAside {
    pub(super) node_id: i32,
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) is_whole_replica: bool,
    /// The offsets of its records that the leader lacks.
    pub(super) only_here: Offsets,
    /// The number of its batches that are out of order, if the leader may lack their records.
    pub(super) misfits: u64,
    /// False if there are none of either, or if they are a tail that nothing shows to be committed.
    pub(super) is_loss: bool,
}

/// Offsets that a partition is known to have had, and that its leader lacks.
#[derive(Debug, Serialize)]
pub(super) struct Hole {
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) offsets: Offsets,
}

struct Candidate<'a> {
    node_id: i32,
    partition: i32,
    end: LogEnd,
    high_watermark: i64,
    details: Option<&'a Details>,
}

impl Candidate<'_> {
    fn flaw(&self) -> Option<&Flaw> {
        self.details?.flaw.as_ref()
    }

    fn holes(&self) -> Offsets {
        self.flaw().map(|it| it.holes.clone()).unwrap_or_default()
    }

    fn epochs(&self) -> &[EpochStart] {
        self.details.map_or(&[], |it| &it.epochs)
    }

    fn end_of(&self, epoch: i32) -> i64 {
        let later = self
            .epochs()
            .iter()
            .find(|it| it.epoch > epoch && it.epoch <= self.end.epoch);
        later.map_or(self.end.offset, |it| it.offset.min(self.end.offset))
    }

    /// Returns the offset up to which two logs have one history (`LeaderEpochFileCache.endOffsetFor`).
    fn parting(&self, other: &Self) -> i64 {
        let earlier = self.end.epoch.min(other.end.epoch);
        if earlier == NO_EPOCH || self.end.epoch == other.end.epoch {
            return self.end.offset.min(other.end.offset);
        }
        let is_common = |epoch: &i32| {
            *epoch <= earlier
                && other
                    .epochs()
                    .binary_search_by_key(epoch, |it| it.epoch)
                    .is_ok()
        };
        let epoch = self
            .epochs()
            .iter()
            .map(|it| it.epoch)
            .rfind(is_common)
            .unwrap_or(earlier);
        self.end_of(epoch).min(other.end_of(epoch))
    }

    /// What lies before the leader's start was deleted on purpose, unless it is a hole.
    fn beyond(&self, leader: &Self) -> Offsets {
        let shared = Offsets::of(0..self.parting(leader)).without(&leader.holes());
        let start = self.epochs().first().map_or(0, |it| it.offset);
        Offsets::of(start..self.end.offset)
            .without(&self.holes())
            .without(&shared)
    }
}

/// Returns the replica that the others have to match.
fn best<'a, 'b>(all: &'a [Candidate<'b>]) -> Option<&'a Candidate<'b>> {
    let sound = all.iter().filter(|it| it.holes().is_empty());
    let latest = latest_of(sound.clone().map(|it| it.end));
    let sound = sound
        .filter(|it| Some(it.end) == latest)
        .min_by_key(|it| it.flaw().is_some());
    let later = all
        .iter()
        .filter(|it| !it.holes().is_empty() && Some(it.end) > latest);
    let lost_with = |leader: &Candidate<'_>| {
        all.iter()
            .fold(Offsets::default(), |lost, it| lost.with(&it.beyond(leader)))
            .count()
    };
    sound
        .into_iter()
        .chain(later)
        .min_by_key(|it| (lost_with(it), !it.holes().is_empty(), Reverse(it.end)))
}

impl Mends {
    /// Takes the replicas that are set aside out of the reports, so that none of them leads.
    pub(super) fn choose(reports: &mut Reports) -> Self {
        let mut mends = Self::default();
        let mut topics: BTreeMap<(&str, Uuid), BTreeMap<i32, &HeldTopic>> = BTreeMap::new();
        for (node_id, report) in &*reports {
            for topic in &report.holdings.topics {
                topics
                    .entry((&topic.name, topic.id))
                    .or_default()
                    .insert(*node_id, topic);
            }
        }
        for ((name, _), shares) in topics {
            let mut all = Vec::new();
            for (node_id, topic) in shares {
                let details = |index| {
                    reports
                        .get(&node_id)?
                        .details
                        .get(&partition_key(name, index))
                };
                all.extend(
                    topic
                        .replicas
                        .iter()
                        .enumerate()
                        .map(|(place, it)| Candidate {
                            node_id,
                            partition: it.partition,
                            end: it.end(),
                            high_watermark: topic.high_watermark(place),
                            details: details(it.partition),
                        }),
                );
            }
            all.sort_by_key(|it| it.partition);
            for replicas in all.chunk_by(|one, next| one.partition == next.partition) {
                mends.partition(name, replicas);
            }
        }
        for (node_id, own) in &mends.of_nodes {
            let holdings = reports.get_mut(node_id).map(|it| &mut it.holdings);
            for topic in holdings.into_iter().flat_map(|it| &mut it.topics) {
                let mend = |index| own.get(&partition_key(&topic.name, index));
                topic
                    .replicas
                    .retain(|it| !matches!(mend(it.partition), Some(Mend::SetAside)));
                topic.high_watermarks.clear();
            }
        }
        mends
    }

    fn partition(&mut self, topic: &str, all: &[Candidate<'_>]) {
        let Some(leader) = best(all) else {
            return;
        };
        let partition = leader.partition;
        let committed = all.iter().map(|it| it.high_watermark).fold(0, i64::max);
        let offsets = leader
            .holes()
            .with(&Offsets::of(leader.end.offset..committed));
        if !offsets.is_empty() {
            self.holes.push(Hole {
                topic: topic.into(),
                partition,
                offsets,
            });
        }
        for replica in all {
            let (node_id, only_here) = (replica.node_id, replica.beyond(leader));
            let is_whole_replica = replica.holes() != leader.holes()
                || replica.flaw().is_some() && !only_here.is_empty();
            let mend = match (only_here.first(), replica.flaw()) {
                _ if is_whole_replica => Mend::SetAside,
                (Some(offset), _) => Mend::SaveFrom(offset),
                (None, Some(flaw)) => Mend::Salvage(flaw.salvage.clone()),
                (None, None) => continue,
            };
            let is_covered = leader.flaw().is_none()
                && (leader.end > replica.end || !replica.holes().is_empty());
            let misfits = replica
                .flaw()
                .filter(|_| !is_covered)
                .map_or(0, |it| it.misfits);
            if misfits > 0 || !matches!(mend, Mend::Salvage(_)) {
                let is_loss = misfits > 0
                    || only_here
                        .first()
                        .is_some_and(|first| is_whole_replica || first < replica.high_watermark);
                self.set_aside.push(SetAside {
                    node_id,
                    topic: topic.into(),
                    partition,
                    is_whole_replica,
                    only_here,
                    misfits,
                    is_loss,
                });
            }
            self.of_nodes
                .entry(node_id)
                .or_default()
                .insert(partition_key(topic, partition), mend);
        }
    }
}
