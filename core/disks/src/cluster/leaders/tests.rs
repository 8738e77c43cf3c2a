use alloc::collections::BTreeSet;

use super::*;
use crate::metadata_log::image::{Metadata, Registration};
use crate::node::Holdings;

const ALL: Lists<'_> = Lists {
    leader: 2,
    replicas: &[1, 2, 3],
    isr: &[2, 3, 1],
    eligible: &[],
    last_known: &[],
};
const ALONE: Lists<'_> = Lists { isr: &[2], ..ALL };

/// Nodes 1 to 5, of which those survive that are not lost. The source does not know node 5.
struct Cluster {
    lost: &'static [i32],
    /// The survivors that have answered for all their directories.
    seen: &'static [i32],
    fenced: &'static [i32],
    elr_version: i16,
}

const SEEN: Cluster = Cluster {
    lost: &[],
    seen: &[1, 2, 3, 4, 5],
    fenced: &[],
    elr_version: 1,
};

const fn whole(node_id: i32, epoch: i32, offset: i64) -> Held {
    Held {
        partition: 0,
        node_id,
        log_start: 0,
        end: LogEnd { epoch, offset },
        directory: None,
        is_whole: true,
    }
}

const fn damaged(node_id: i32, epoch: i32, offset: i64) -> Held {
    Held {
        is_whole: false,
        ..whole(node_id, epoch, offset)
    }
}

impl Cluster {
    fn losing(lost: &'static [i32]) -> Self {
        Self {
            lost,
            seen: &[],
            ..SEEN
        }
    }

    fn decide(&self, lists: Lists<'_>, held: &[Held]) -> Succession {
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
        let holdings = self.seen.iter().map(|id| (*id, &complete)).collect();
        let remains = Remains::new(&survivors, &lost, &holdings).with(&metadata);
        succession(lists, held, &remains)
    }
}

#[track_caller]
#[expect(clippy::needless_pass_by_value, reason = "the cases are shorter")]
fn assert_led(next: &Succession, leader: i32, isr: &[i32], loss: Option<Loss>) {
    assert_eq!((next.leader, &*next.isr), (leader, isr));
    assert_eq!(next.loss, loss);
}

#[test]
fn an_unseen_survivor_in_sync_leads() {
    let decide = |lists, lost| Cluster::losing(lost).decide(lists, &[]);
    assert_led(&decide(ALL, &[2, 3]), 1, &[1], None);
    assert_led(&decide(ALL, &[3]), 2, &[2, 1], None);
    assert_led(&decide(ALL, &[4]), 2, ALL.isr, None);
    let eligible = Lists {
        eligible: &[3, 1],
        ..ALONE
    };
    assert_led(&decide(eligible, &[2, 3]), 1, &[1], None);
}

#[test]
fn an_unseen_replica_out_of_sync_leads_only_without_a_rival() {
    let decide = |lost| Cluster::losing(lost).decide(ALONE, &[]);
    assert_led(&decide(&[2, 3]), 1, &[1], Some(Loss::OutOfSync(1)));
    assert_led(&decide(&[2]), -1, &[], Some(Loss::Undecided([1, 3].into())));
}

#[test]
fn a_partition_without_records_begins_again() {
    let lost = Cluster::losing(&[1, 2, 3]).decide(ALONE, &[]);
    assert_led(&lost, 1, &[1], Some(Loss::NoData));
    let absent = Cluster {
        lost: &[1, 2],
        seen: &[3],
        ..SEEN
    };
    assert_led(&absent.decide(ALL, &[]), 3, &[3], Some(Loss::NoData));
}

#[test]
fn the_latest_replica_leads_by_epoch_and_then_by_offset() {
    let torn = SEEN.decide(ALL, &[whole(1, 3, 20), whole(2, 3, 10), whole(3, 3, 20)]);
    assert_led(&torn, 1, &[1, 3], None);
    assert!(torn.has_laggard);
    let diverged = SEEN.decide(ALL, &[whole(1, 3, 90), whole(2, 3, 90), whole(3, 4, 20)]);
    assert_led(&diverged, 3, &[3], None);
    let equal = SEEN.decide(ALL, &[whole(1, 3, 20), whole(2, 3, 20), whole(3, 3, 20)]);
    assert_led(&equal, 2, &[1, 2, 3], None);
    assert!(!equal.has_laggard);
    let behind = SEEN.decide(ALONE, &[whole(1, 3, 10), whole(3, 3, 20)]);
    assert_led(&behind, 3, &[3], Some(Loss::OutOfSync(3)));
}

#[test]
fn a_deletion_decides_only_between_equal_ends() {
    let trimmed = Held {
        log_start: 10,
        ..whole(3, 3, 20)
    };
    let decide = |offset| SEEN.decide(ALL, &[whole(1, 3, offset), trimmed]);
    assert_led(&decide(20), 3, &[3], None);
    assert_led(&decide(21), 1, &[1], None);
}

#[test]
fn an_emptied_log_leads_only_if_it_has_gone_further() {
    let decide = |offset| SEEN.decide(ALL, &[whole(1, 3, 20), whole(2, NO_EPOCH, offset)]);
    assert_led(&decide(20), 1, &[1], None);
    assert_led(&decide(21), 2, &[2], None);
}

#[test]
fn a_damaged_replica_leads_only_if_another_would_cut_it() {
    let decide = |offset| SEEN.decide(ALL, &[whole(1, 3, 20), damaged(2, 3, offset)]);
    assert_led(&decide(20), 1, &[1], None);
    assert_led(&decide(21), 2, &[2], Some(Loss::Damaged(2)));
}

#[test]
fn a_broker_becomes_a_replica_only_if_it_is_ahead_of_all() {
    let decide = |offset| SEEN.decide(ALL, &[whole(1, 3, 20), whole(4, 3, offset)]);
    assert_eq!(decide(20).added, Nodes::new());
    let moved = decide(21);
    assert_led(&moved, 4, &[4], None);
    assert_eq!(*moved.added, [4]);
}

#[test]
fn kafka_elects_a_broker_that_the_source_does_not_know() {
    let decide = |elr_version| {
        Cluster {
            elr_version,
            ..SEEN
        }
        .decide(ALL, &[whole(5, 3, 20)])
    };
    assert_led(&decide(0), -1, &[5], None);
    let eligible = decide(1);
    assert_led(&eligible, -1, &[], None);
    assert_eq!([&*eligible.eligible, &*eligible.last_known], [[5], [5]]);
}

#[test]
fn a_fenced_broker_is_in_the_isr_only_as_its_sole_member() {
    let held = [whole(1, 3, 20), whole(2, 3, 20), whole(3, 3, 20)];
    let decide = |fenced| Cluster { fenced, ..SEEN }.decide(ALL, &held);
    assert_led(&decide(&[2]), 1, &[1, 3], None);
    assert_led(&decide(&[1, 2, 3]), 2, &[2], None);
    let without_eligible_leaders = Cluster {
        fenced: &[1, 2, 3],
        elr_version: 0,
        ..SEEN
    };
    assert_led(&without_eligible_leaders.decide(ALL, &held), -1, &[2], None);
}

#[test]
fn no_doubtful_replica_cuts_an_unseen_one() {
    let cluster = Cluster {
        lost: &[2],
        seen: &[1],
        ..SEEN
    };
    assert_led(&cluster.decide(ALL, &[whole(1, 3, 20)]), 1, &[1], None);
    assert_led(&cluster.decide(ALL, &[damaged(1, 3, 20)]), 3, &[3], None);
    let undecided = Some(Loss::Undecided([1, 3].into()));
    assert_led(
        &cluster.decide(ALONE, &[whole(1, 3, 20)]),
        -1,
        &[],
        undecided,
    );
}
