//! Chooses the leader and the ISR of one partition after a restore.
//!
//! After a cold start, the controller elects from the ISR, then from the eligible leader replicas
//! (ELR), and then the last known leader (`PartitionChangeBuilder`). It does not look at their
//! logs, and the other replicas truncate to match the leader. The restore therefore leaves only the
//! most up-to-date replicas in these lists.
//!
//! A replica is *intact* if it has no damage and has lost no records. It is *unread* if its broker
//! survives, but may have it in a log directory that was not read.

use alloc::vec::Vec;
use core::mem;

use smallvec::SmallVec;

use super::survivors::{SurvivingBrokers, SurvivingReplica};
use crate::node::{LogEnd, NO_EPOCH, ReplicaLists};

pub(crate) const NO_LEADER: i32 = -1;

/// A list of node ids, stored inline because a restore may process a million partitions.
pub(crate) type NodeIds = SmallVec<i32, 6>;

/// The leader and the election candidates of a partition after a restore.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct NewLeadership {
    pub(crate) leader: i32,
    pub(crate) isr: NodeIds,
    pub(crate) eligible: NodeIds,
    pub(crate) last_known: NodeIds,
    /// The brokers that are added to the assignment, because their logs are better than those of
    /// all assigned replicas.
    pub(crate) added: NodeIds,
    pub(crate) loss: Option<Loss>,
    /// True if a surviving replica is known to lack records that the leader has.
    pub(crate) has_lagging_replica: bool,
}

/// The way in which a partition loses records.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    /// Every replica is lost. The partition starts again empty.
    NoData,
    /// The replica on this node leads, but no surviving intact replica was in sync.
    OutOfSync(i32),
    /// The replica on this node leads because it is the most up to date, but it is not intact.
    Damaged(i32),
    /// The replicas on these nodes survive, but none was in sync and some are unread. The wrong
    /// leader would truncate the others, so the partition gets no leader.
    Undecided(Vec<i32>),
}

impl NewLeadership {
    /// Puts the partition in the state that Kafka leaves after it fences the last replica. The
    /// controller then elects that replica when its broker is back.
    fn defer_election(&mut self, has_eligible_leaders: bool) {
        let leader = mem::replace(&mut self.leader, NO_LEADER);
        if has_eligible_leaders {
            self.eligible = mem::take(&mut self.isr);
            self.last_known = NodeIds::from(&[leader]);
        }
    }
}

/// Chooses the leadership of a partition. `lists` is its state in the source log, and `on_disk` has
/// the replicas that were found on the surviving disks.
pub(super) fn choose_leadership(
    lists: ReplicaLists<'_>,
    on_disk: &[SurvivingReplica],
    survivors: &SurvivingBrokers<'_>,
) -> NewLeadership {
    let chooser = LeaderChooser {
        lists,
        on_disk,
        survivors,
    };
    let mut replicas = lists.replicas.iter();
    let has_unread = replicas.any(|id| chooser.is_unread(*id));
    // An intact in-sync replica has every acknowledged record, so unread replicas do not matter
    // then.
    let mut leadership = match latest_log_end(on_disk.iter().map(|replica| replica.end)) {
        Some(end) if !has_unread || chooser.has_intact_in_sync() => chooser.choose_by_log_end(end),
        _ => chooser.choose_by_metadata(),
    };
    let end_of = |id: i32| chooser.replica_on(id).map(|replica| replica.end);
    let leader_end = end_of(leadership.leader);
    let lags = |id: &i32| {
        let was_read = survivors.has_survived(*id) && !chooser.is_unread(*id);
        let is_caught_up = leader_end.is_some() && end_of(*id) == leader_end;
        was_read && *id != leadership.leader && !is_caught_up
    };
    leadership.has_lagging_replica = lists.replicas.iter().any(lags);
    if leadership.leader != NO_LEADER && survivors.needs_election(leadership.leader) {
        leadership.defer_election(survivors.has_eligible_leaders);
    }
    leadership
}

/// Returns the most up-to-date log end: by epoch, and then by offset. A log that retention has
/// emptied has no epoch, and wins if its offset is higher.
pub(crate) fn latest_log_end(ends: impl Iterator<Item = LogEnd> + Clone) -> Option<LogEnd> {
    let latest = ends.clone().max()?;
    let emptied = ends.filter(|end| end.epoch == NO_EPOCH && end.offset > latest.offset);
    emptied.max().or(Some(latest))
}

struct LeaderChooser<'a> {
    lists: ReplicaLists<'a>,
    on_disk: &'a [SurvivingReplica],
    survivors: &'a SurvivingBrokers<'a>,
}

impl LeaderChooser<'_> {
    fn replica_on(&self, id: i32) -> Option<&SurvivingReplica> {
        self.on_disk.iter().find(|replica| replica.node_id == id)
    }

    /// Returns whether a survivor may have the partition in a directory that was not read.
    fn is_unread(&self, id: i32) -> bool {
        self.survivors.is_partly_unread(id) && self.replica_on(id).is_none()
    }

    fn has_intact_in_sync(&self) -> bool {
        // An eligible leader has every committed record (KIP-966).
        let was_in_sync =
            |id: &i32| self.lists.isr.contains(id) || self.lists.eligible.contains(id);
        let mut intact = self.on_disk.iter().filter(|replica| replica.is_intact);
        intact.any(|replica| was_in_sync(&replica.node_id))
    }

    /// Chooses among the replicas that reach `end`, the most up-to-date log end on the disks.
    fn choose_by_log_end(&self, end: LogEnd) -> NewLeadership {
        let is_assigned =
            |replica: &SurvivingReplica| self.lists.replicas.contains(&replica.node_id);
        let mut latest: SmallVec<&SurvivingReplica, 6> = self
            .on_disk
            .iter()
            .filter(|replica| replica.end == end)
            .collect();
        narrow_to(&mut latest, |replica| replica.is_intact);
        narrow_to(&mut latest, is_assigned);
        // A leader that has missed a deletion would serve the deleted records again. As a follower,
        // the same replica adopts the leader's log start offset.
        let log_start = latest.iter().map(|replica| replica.log_start).max();
        narrow_to(&mut latest, |replica| Some(replica.log_start) == log_start);
        let is_intact = latest.iter().all(|replica| replica.is_intact);
        let unassigned = latest.iter().filter(|replica| !is_assigned(replica));
        let added = unassigned.map(|replica| replica.node_id).collect();
        let ids = |all: &[&SurvivingReplica]| -> NodeIds {
            all.iter().map(|replica| replica.node_id).collect()
        };
        let best = self.leader_among(&ids(&latest));
        // The source's ISR says nothing about a partition that has since moved to other brokers.
        let is_unassigned = !latest.iter().any(|replica| is_assigned(replica));
        let loss = if !is_intact {
            Some(Loss::Damaged(best))
        } else if is_unassigned || self.has_intact_in_sync() {
            None
        } else {
            Some(Loss::OutOfSync(best))
        };
        // If there is a loss, the leader must not depend on which brokers are fenced: the plan
        // names that leader, and does not know the registrations.
        let can_take_over = |replica: &SurvivingReplica| self.survivors.can_take_over(replica);
        let isr = if loss.is_none() && narrow_to(&mut latest, can_take_over) {
            ids(&latest)
        } else {
            NodeIds::from(&[best])
        };
        let leader = self.leader_among(&isr);
        NewLeadership {
            leader,
            isr,
            added,
            loss,
            ..NewLeadership::default()
        }
    }

    /// Chooses from the source's lists, if the replicas cannot be compared. Replicas that are lost
    /// or not intact are removed from the lists. Unread replicas are trusted.
    fn choose_by_metadata(&self) -> NewLeadership {
        let lists = self.lists;
        let may_survive = |id: i32| self.is_unread(id) || self.replica_on(id).is_some();
        let is_trusted = |id: i32| {
            self.is_unread(id) || self.replica_on(id).is_some_and(|replica| replica.is_intact)
        };
        let trusted =
            |ids: &[i32]| -> NodeIds { ids.iter().copied().filter(|id| is_trusted(*id)).collect() };
        let candidates = lists.isr.iter().chain(lists.eligible);
        let surviving: NodeIds = (lists.replicas.iter().copied())
            .filter(|id| may_survive(*id))
            .collect();
        // If every candidate is trusted, the partition stays as it is.
        if !surviving.is_empty() && candidates.chain(lists.last_known).all(|id| is_trusted(*id)) {
            return NewLeadership {
                leader: lists.leader,
                isr: lists.isr.into(),
                eligible: lists.eligible.into(),
                last_known: lists.last_known.into(),
                ..NewLeadership::default()
            };
        }
        let mut isr = trusted(lists.isr);
        let mut eligible = trusted(lists.eligible);
        let mut loss = None;
        // Refill an empty ISR from the ELR, or else from the last known leader or the sole
        // survivor.
        if isr.is_empty() && !eligible.is_empty() {
            isr.push(eligible.remove(0));
        } else if isr.is_empty() {
            loss = Some(match (&*trusted(lists.last_known), &*surviving) {
                ([only], _) | (_, [only]) => {
                    isr.push(*only);
                    Loss::OutOfSync(*only)
                }
                (_, []) => {
                    isr.extend(self.leader_of_empty_partition());
                    Loss::NoData
                }
                _ => Loss::Undecided(surviving.into_vec()),
            });
        }
        NewLeadership {
            leader: self.leader_among(&isr),
            isr,
            eligible,
            loss,
            ..NewLeadership::default()
        }
    }

    /// Chooses the leader of a partition with no known replica. A surviving broker is preferred,
    /// because it may have the records on a disk that its report left out.
    fn leader_of_empty_partition(&self) -> Option<i32> {
        let mut replicas = self.lists.replicas.iter().copied();
        let survivor = replicas.clone().find(|id| self.survivors.has_survived(*id));
        survivor.or_else(|| replicas.find(|id| self.survivors.is_lost(*id)))
    }

    /// Returns the old leader if it is in `isr`, or else the first member in assignment order.
    ///
    /// A non-empty ISR must get a leader, because Kafka records the last known leader only when it
    /// fences one. Without that record, a survivor that was killed would never be elected again.
    fn leader_among(&self, isr: &[i32]) -> i32 {
        let by_preference = [self.lists.leader].into_iter();
        let mut by_preference = by_preference.chain(self.lists.replicas.iter().copied());
        let preferred = by_preference.find(|id| isr.contains(id));
        preferred.or(isr.first().copied()).unwrap_or(NO_LEADER)
    }
}

/// Keeps only the preferred replicas and returns true, or keeps all and returns false if none is
/// preferred.
fn narrow_to(
    replicas: &mut SmallVec<&SurvivingReplica, 6>,
    is_preferred: impl Fn(&SurvivingReplica) -> bool,
) -> bool {
    let is_found = replicas.iter().any(|replica| is_preferred(replica));
    if is_found {
        replicas.retain(|replica| is_preferred(replica));
    }
    is_found
}

#[cfg(test)]
mod tests;
