//! Tests a restore after each standard disaster, for each Kafka release and both kinds of quorum.

use krabka_format_kafka_tests::release::Release;

use super::start_order::random_for;
use super::{Disaster, Order};
use crate::base::Baseline;
use crate::cluster::{Quorum, Roles, VOTERS};
use crate::ledger::History;

/// Returns each order once, starting at a random one.
fn orders(base: &Baseline) -> [Order; 3] {
    let mut orders = Order::ALL;
    orders.rotate_left(random_for(&base.name()).below(3));
    orders
}

fn each_survivor(mut base: Baseline) -> Baseline {
    for (survivor, order) in VOTERS.into_iter().zip(orders(&base)) {
        base = base.recovery(Disaster::OnlySurvivor(survivor), order);
    }
    base
}

fn combined_killed(release: Release, quorum: Quorum) {
    each_survivor(Baseline::with_short_log(
        release,
        Roles::Combined,
        quorum,
        History::Killed,
    ))
    .recovery(Disaster::AddressesChanged, Order::Mixed)
    .assert_passed();
}

fn combined_stopped(release: Release, quorum: Quorum) {
    each_survivor(Baseline::with_short_log(
        release,
        Roles::Combined,
        quorum,
        History::Stopped,
    ))
    .assert_passed();
}

fn dedicated(release: Release, quorum: Quorum) {
    let base = Baseline::with_short_log(release, Roles::Dedicated, quorum, History::Killed);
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
fn restores_dedicated_nodes_after_a_shutdown() {
    Baseline::with_short_log(
        Release::V4_4_0,
        Roles::Dedicated,
        Quorum::Dynamic,
        History::Stopped,
    )
    .recovery(Disaster::OnlySurvivor(2), Order::Mixed)
    .recovery(Disaster::AllControllersLost, Order::RestoredFirst)
    .assert_passed();
}

macro_rules! on_both_releases {
    ($($trials:ident: $older:ident, $later:ident;)*) => {$(
        mod $trials {
            #[test]
            #[ignore = "make test-nodes SUITE=recovery"]
            fn loses_nothing_on_3_9_1() {
                super::$trials(super::Release::V3_9_1, super::Quorum::$older);
            }

            #[test]
            #[ignore = "make test-nodes SUITE=recovery"]
            fn loses_nothing_on_4_4_0() {
                super::$trials(super::Release::V4_4_0, super::Quorum::$later);
            }
        }
    )*};
}

on_both_releases! {
    combined_killed: Static, Dynamic;
    combined_stopped: Dynamic, Static;
    dedicated: Dynamic, Static;
}
