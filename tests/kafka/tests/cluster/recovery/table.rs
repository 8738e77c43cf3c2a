//! The disasters, for each release and each kind of quorum.

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;

use super::starts::random_for;
use super::{Disaster, Order};
use crate::base::Base;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::ledger::History;
use crate::segments::{self, LOG};

/// Settings with which a small metadata log has snapshots and several segments, and loses the old.
const SHORT_LOG: [(&str, &str); 3] = [
    ("metadata.log.max.record.bytes.between.snapshots", "1500"),
    ("metadata.log.segment.ms", "500"),
    ("metadata.max.retention.bytes", "1"),
];

fn base(release: Release, roles: Roles, quorum: Quorum, history: History) -> Base {
    let mut cluster = Cluster::new(release, roles, quorum);
    for (key, value) in SHORT_LOG {
        cluster.set_all(key, value);
    }
    Base::filling(cluster, history, |cluster, _| {
        for id in cluster.nodes() {
            let log = format!("{}/{LOG}", cluster.directory(id));
            until("a snapshot", || {
                let has_snapshot = segments::snapshot_end(&log) > 0;
                has_snapshot.then_some(())
            });
            // A node first cleans its log after a minute (`KafkaRaftClient`).
            if history == History::Killed {
                until("a log without its beginning", || {
                    let first = segments::files(&log, "log").into_iter().next()?;
                    (!first.ends_with("00000000000000000000.log")).then_some(())
                });
            }
        }
    })
}

/// Returns each order once, from a drawn one on.
fn orders(base: &Base) -> [Order; 3] {
    let mut orders = Order::ALL;
    orders.rotate_left(random_for(&base.name()).below(3));
    orders
}

fn each_survivor(mut base: Base) -> Base {
    for (survivor, order) in VOTERS.into_iter().zip(orders(&base)) {
        base = base.recovery(Disaster::OnlySurvivor(survivor), order);
    }
    base
}

fn combined_killed(release: Release, quorum: Quorum) {
    each_survivor(base(release, Roles::Combined, quorum, History::Killed))
        .recovery(Disaster::AddressesChanged, Order::Mixed)
        .assert_passed();
}

fn combined_stopped(release: Release, quorum: Quorum) {
    each_survivor(base(release, Roles::Combined, quorum, History::Stopped)).assert_passed();
}

fn dedicated(release: Release, quorum: Quorum) {
    let base = base(release, Roles::Dedicated, quorum, History::Killed);
    let survivor = VOTERS[random_for(&format!("{release} {quorum:?}")).below(3)];
    let [first, second, third] = orders(&base);
    base.recovery(Disaster::OnlySurvivor(survivor), first)
        .recovery(Disaster::AllControllersLost, second)
        .recovery(Disaster::AddressesChanged, third)
        .assert_passed();
}

/// The brokers have stopped one after another, so their logs end at different offsets.
#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn dedicated_stopped() {
    base(
        Release::V4_4_0,
        Roles::Dedicated,
        Quorum::Dynamic,
        History::Stopped,
    )
    .recovery(Disaster::OnlySurvivor(2), Order::Mixed)
    .recovery(Disaster::AllControllersLost, Order::RestoredFirst)
    .assert_passed();
}

macro_rules! on_all_kinds {
    ($($trials:ident),*) => {$(
        mod $trials {
            on_all_kinds!($trials: static_3_9_1, V3_9_1, Static);
            on_all_kinds!($trials: static_4_4_0, V4_4_0, Static);
            on_all_kinds!($trials: dynamic_3_9_1, V3_9_1, Dynamic);
            on_all_kinds!($trials: dynamic_4_4_0, V4_4_0, Dynamic);
        }
    )*};
    ($trials:ident: $name:ident, $release:ident, $quorum:ident) => {
        #[test]
        #[ignore = "make test-nodes SUITE=recovery"]
        fn $name() {
            super::$trials(super::Release::$release, super::Quorum::$quorum);
        }
    };
}

on_all_kinds!(combined_killed, combined_stopped, dedicated);
