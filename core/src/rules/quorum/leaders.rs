//! Who may lead a partition once some brokers have lost their disks.
//!
//! After a cold start, the controller elects from the ISR, then from the eligible leaders, and then
//! the last known leader (`PartitionChangeBuilder`). It cannot see that a replica is empty, and the
//! other replicas truncate to the leader. So no list keeps a lost broker.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use smallvec::SmallVec;

use crate::image::{List, Partition};

const NO_LEADER: i32 = -1;

/// A list of replicas. Those of a million partitions should need no allocation.
type Nodes = SmallVec<[i32; 6]>;

/// The new leader and lists of a partition. The last known leader is cleared.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Leadership {
    pub(crate) leader: i32,
    pub(crate) isr: Nodes,
    pub(crate) eligible: Nodes,
}

/// What a partition has lost.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    /// Every replica is lost. The partition gets no leader.
    NoData,
    /// This replica leads, but was out of sync.
    OutOfSync(i32),
    /// These replicas survive, and none was in sync. The metadata does not show which has most, and
    /// the wrong leader would cut the others. The partition gets no leader.
    Undecided(Vec<i32>),
}

/// The result for one partition.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Succession {
    /// `None` if no list has a lost broker.
    pub(crate) change: Option<Leadership>,
    pub(crate) loss: Option<Loss>,
}

/// The fields of a partition that decide an election.
#[derive(Clone, Copy, Default)]
struct Lists<'a> {
    leader: i32,
    replicas: &'a [i32],
    isr: &'a [i32],
    eligible: &'a [i32],
    last_known: &'a [i32],
}

pub(crate) fn succession(partition: &Partition, lost: &BTreeSet<i32>) -> Succession {
    let lists = Lists {
        leader: partition.leader,
        replicas: partition.list(List::Replicas),
        isr: partition.list(List::Isr),
        eligible: partition.list(List::Eligible),
        last_known: partition.list(List::LastKnownEligible),
    };
    lists.without(lost)
}

impl Lists<'_> {
    fn without(self, lost_nodes: &BTreeSet<i32>) -> Succession {
        let is_lost = |id: &i32| lost_nodes.contains(id);
        let kept = |nodes: &[i32]| -> Nodes {
            let ids = nodes.iter().copied();
            ids.filter(|id| !is_lost(id)).collect()
        };
        let mut candidates = self.isr.iter().chain(self.eligible).chain(self.last_known);
        if !is_lost(&self.leader) && !candidates.any(is_lost) {
            let loss = self.replicas.iter().all(is_lost).then_some(Loss::NoData);
            return Succession { change: None, loss };
        }
        let (mut isr, mut eligible) = (kept(self.isr), kept(self.eligible));
        let mut loss = None;
        if isr.is_empty() && !eligible.is_empty() {
            // An eligible leader has every committed record (KIP-966).
            isr.push(eligible.remove(0));
        } else if isr.is_empty() {
            let (last_known, replicas) = (kept(self.last_known), kept(self.replicas));
            loss = Some(match (&*last_known, &*replicas) {
                ([only], _) | (_, [only]) => {
                    isr.push(*only);
                    Loss::OutOfSync(*only)
                }
                (_, []) => Loss::NoData,
                _ => Loss::Undecided(replicas.into_vec()),
            });
        }
        // Kafka notes the leader as the last known one when it fences it. Without that, a survivor
        // that was killed would never be elected again.
        let leader = Some(self.leader).filter(|leader| isr.contains(leader));
        let leader = leader.or(isr.first().copied()).unwrap_or(NO_LEADER);
        let change = Some(Leadership {
            leader,
            isr,
            eligible,
        });
        Succession { change, loss }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: Lists<'_> = Lists {
        leader: 2,
        replicas: &[1, 2, 3],
        isr: &[2, 3, 1],
        eligible: &[],
        last_known: &[],
    };

    fn led_by(leader: i32, isr: &[i32], loss: Option<Loss>) -> Succession {
        let change = Some(Leadership {
            leader,
            isr: isr.into(),
            eligible: Nodes::new(),
        });
        Succession { change, loss }
    }

    #[test]
    fn a_survivor_in_sync_leads() {
        assert_eq!(ALL.without(&[2, 3].into()), led_by(1, &[1], None));
        assert_eq!(ALL.without(&[3].into()), led_by(2, &[2, 1], None));
        assert_eq!(ALL.without(&[4].into()), Succession::default());
        let eligible = Lists {
            isr: &[2],
            eligible: &[3, 1],
            ..ALL
        };
        assert_eq!(eligible.without(&[2, 3].into()), led_by(1, &[1], None));
    }

    #[test]
    fn a_replica_out_of_sync_leads_only_without_a_rival() {
        let alone = Lists { isr: &[2], ..ALL };
        let out_of_sync = Some(Loss::OutOfSync(1));
        assert_eq!(alone.without(&[2, 3].into()), led_by(1, &[1], out_of_sync));
        let undecided = Some(Loss::Undecided([1, 3].into()));
        assert_eq!(alone.without(&[2].into()), led_by(-1, &[], undecided));
        let no_data = Some(Loss::NoData);
        assert_eq!(alone.without(&[1, 2, 3].into()), led_by(-1, &[], no_data));
    }
}
