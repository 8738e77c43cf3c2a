//! Tests the choice of leader for a partition that is assigned to nodes 1, 2 and 3, and led by 2.

use alloc::collections::BTreeSet;

use super::*;
use crate::metadata_log::image::{Metadata, Registration};
use crate::node::Holdings;

const ALL_IN_SYNC: ReplicaLists<'_> = ReplicaLists {
    leader: 2,
    replicas: &[1, 2, 3],
    isr: &[2, 3, 1],
    eligible: &[],
    last_known: &[],
};
const ONLY_LEADER_IN_SYNC: ReplicaLists<'_> = ReplicaLists {
    isr: &[2],
    ..ALL_IN_SYNC
};

/// Nodes 1 to 5, which survive unless they are in `lost`. Node 5 is not registered in the source.
struct Cluster {
    lost: &'static [i32],
    /// The survivors whose reports cover all their log directories.
    fully_read: &'static [i32],
    fenced: &'static [i32],
    elr_version: i16,
}

const ALL_READ: Cluster = Cluster {
    lost: &[],
    fully_read: &[1, 2, 3, 4, 5],
    fenced: &[],
    elr_version: 1,
};

const fn intact(node_id: i32, epoch: i32, offset: i64) -> SurvivingReplica {
    SurvivingReplica {
        partition: 0,
        node_id,
        log_start: 0,
        end: LogEnd { epoch, offset },
        directory: None,
        is_intact: true,
    }
}

const fn damaged(node_id: i32, epoch: i32, offset: i64) -> SurvivingReplica {
    SurvivingReplica {
        is_intact: false,
        ..intact(node_id, epoch, offset)
    }
}

impl Cluster {
    fn unread_with_lost(lost: &'static [i32]) -> Self {
        Self {
            lost,
            fully_read: &[],
            ..ALL_READ
        }
    }

    fn decide(&self, lists: ReplicaLists<'_>, on_disk: &[SurvivingReplica]) -> NewLeadership {
        let complete = Holdings {
            is_complete: true,
            ..Holdings::default()
        };
        let registered = |id| Registration {
            epoch: 0,
            endpoints: Vec::new(),
            rack: None,
            is_fenced: self.fenced.contains(&id),
            is_shutting_down: false,
            directories: Vec::new(),
        };
        let level = ("eligible.leader.replicas.version".into(), self.elr_version);
        let metadata = Metadata {
            brokers: (1..=4).map(|id| (id, registered(id))).collect(),
            features: [level].into(),
            ..Metadata::default()
        };
        let lost: BTreeSet<i32> = self.lost.iter().copied().collect();
        let survivors = (1..=5).filter(|id| !lost.contains(id)).collect();
        let holdings = self.fully_read.iter().map(|id| (*id, &complete)).collect();
        let brokers = SurvivingBrokers::new(&survivors, &lost, &holdings).with_metadata(&metadata);
        choose_leadership(lists, on_disk, &brokers)
    }
}

#[track_caller]
#[expect(clippy::needless_pass_by_value, reason = "the cases are shorter")]
fn assert_leadership(leadership: &NewLeadership, leader: i32, isr: &[i32], loss: Option<Loss>) {
    assert_eq!((leadership.leader, &*leadership.isr), (leader, isr));
    assert_eq!(leadership.loss, loss);
}

#[test]
fn an_unread_in_sync_survivor_leads() {
    let decide = |lists, lost| Cluster::unread_with_lost(lost).decide(lists, &[]);
    assert_leadership(&decide(ALL_IN_SYNC, &[2, 3]), 1, &[1], None);
    assert_leadership(&decide(ALL_IN_SYNC, &[3]), 2, &[2, 1], None);
    assert_leadership(&decide(ALL_IN_SYNC, &[4]), 2, ALL_IN_SYNC.isr, None);
    let eligible = ReplicaLists {
        eligible: &[3, 1],
        ..ONLY_LEADER_IN_SYNC
    };
    assert_leadership(&decide(eligible, &[2, 3]), 1, &[1], None);
}

#[test]
fn an_unread_out_of_sync_replica_leads_only_as_the_sole_survivor() {
    let decide = |lost| Cluster::unread_with_lost(lost).decide(ONLY_LEADER_IN_SYNC, &[]);
    assert_leadership(&decide(&[2, 3]), 1, &[1], Some(Loss::OutOfSync(1)));
    assert_leadership(&decide(&[2]), -1, &[], Some(Loss::Undecided([1, 3].into())));
}

#[test]
fn a_partition_without_replicas_restarts_empty() {
    let lost = Cluster::unread_with_lost(&[1, 2, 3]).decide(ONLY_LEADER_IN_SYNC, &[]);
    assert_leadership(&lost, 1, &[1], Some(Loss::NoData));
    let absent = Cluster {
        lost: &[1, 2],
        fully_read: &[3],
        ..ALL_READ
    };
    assert_leadership(
        &absent.decide(ALL_IN_SYNC, &[]),
        3,
        &[3],
        Some(Loss::NoData),
    );
}

#[test]
fn the_latest_replica_leads_by_epoch_and_then_by_offset() {
    let torn = ALL_READ.decide(
        ALL_IN_SYNC,
        &[intact(1, 3, 20), intact(2, 3, 10), intact(3, 3, 20)],
    );
    assert_leadership(&torn, 1, &[1, 3], None);
    assert!(torn.has_lagging_replica);
    let diverged = ALL_READ.decide(
        ALL_IN_SYNC,
        &[intact(1, 3, 90), intact(2, 3, 90), intact(3, 4, 20)],
    );
    assert_leadership(&diverged, 3, &[3], None);
    let equal = ALL_READ.decide(
        ALL_IN_SYNC,
        &[intact(1, 3, 20), intact(2, 3, 20), intact(3, 3, 20)],
    );
    assert_leadership(&equal, 2, &[1, 2, 3], None);
    assert!(!equal.has_lagging_replica);
    let behind = ALL_READ.decide(ONLY_LEADER_IN_SYNC, &[intact(1, 3, 10), intact(3, 3, 20)]);
    assert_leadership(&behind, 3, &[3], Some(Loss::OutOfSync(3)));
}

#[test]
fn the_higher_log_start_offset_only_breaks_ties() {
    let trimmed = SurvivingReplica {
        log_start: 10,
        ..intact(3, 3, 20)
    };
    let decide = |offset| ALL_READ.decide(ALL_IN_SYNC, &[intact(1, 3, offset), trimmed]);
    assert_leadership(&decide(20), 3, &[3], None);
    assert_leadership(&decide(21), 1, &[1], None);
}

#[test]
fn an_emptied_log_leads_only_with_a_higher_offset() {
    let decide = |offset| {
        ALL_READ.decide(
            ALL_IN_SYNC,
            &[intact(1, 3, 20), intact(2, NO_EPOCH, offset)],
        )
    };
    assert_leadership(&decide(20), 1, &[1], None);
    assert_leadership(&decide(21), 2, &[2], None);
}

#[test]
fn a_damaged_replica_leads_only_if_it_is_the_longest() {
    let decide = |offset| ALL_READ.decide(ALL_IN_SYNC, &[intact(1, 3, 20), damaged(2, 3, offset)]);
    assert_leadership(&decide(20), 1, &[1], None);
    assert_leadership(&decide(21), 2, &[2], Some(Loss::Damaged(2)));
}

#[test]
fn a_broker_becomes_a_replica_only_if_it_is_ahead_of_all() {
    let decide = |offset| ALL_READ.decide(ALL_IN_SYNC, &[intact(1, 3, 20), intact(4, 3, offset)]);
    assert_eq!(decide(20).added, NodeIds::new());
    let moved = decide(21);
    assert_leadership(&moved, 4, &[4], None);
    assert_eq!(*moved.added, [4]);
}

#[test]
fn kafka_elects_a_broker_that_the_source_does_not_know() {
    let decide = |elr_version| {
        Cluster {
            elr_version,
            ..ALL_READ
        }
        .decide(ALL_IN_SYNC, &[intact(5, 3, 20)])
    };
    assert_leadership(&decide(0), -1, &[5], None);
    let eligible = decide(1);
    assert_leadership(&eligible, -1, &[], None);
    assert_eq!([&*eligible.eligible, &*eligible.last_known], [[5], [5]]);
}

#[test]
fn a_fenced_broker_is_in_the_isr_only_as_its_sole_member() {
    let on_disk = [intact(1, 3, 20), intact(2, 3, 20), intact(3, 3, 20)];
    let decide = |fenced| Cluster { fenced, ..ALL_READ }.decide(ALL_IN_SYNC, &on_disk);
    assert_leadership(&decide(&[2]), 1, &[1, 3], None);
    assert_leadership(&decide(&[1, 2, 3]), 2, &[2], None);
    let without_eligible_leaders = Cluster {
        fenced: &[1, 2, 3],
        elr_version: 0,
        ..ALL_READ
    };
    assert_leadership(
        &without_eligible_leaders.decide(ALL_IN_SYNC, &on_disk),
        -1,
        &[2],
        None,
    );
}

#[test]
fn only_an_intact_in_sync_replica_beats_an_unread_one() {
    let cluster = Cluster {
        lost: &[2],
        fully_read: &[1],
        ..ALL_READ
    };
    assert_leadership(
        &cluster.decide(ALL_IN_SYNC, &[intact(1, 3, 20)]),
        1,
        &[1],
        None,
    );
    assert_leadership(
        &cluster.decide(ALL_IN_SYNC, &[damaged(1, 3, 20)]),
        3,
        &[3],
        None,
    );
    let undecided = Some(Loss::Undecided([1, 3].into()));
    assert_leadership(
        &cluster.decide(ONLY_LEADER_IN_SYNC, &[intact(1, 3, 20)]),
        -1,
        &[],
        undecided,
    );
}
