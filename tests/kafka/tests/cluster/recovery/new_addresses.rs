//! Tests that followers catch up with a leader whose address changes during a restore.

use krabka_format_kafka_tests::release::Release;

use super::{Disaster, Order, steps};
use crate::base::Baseline;
use crate::cluster::{Quorum, Roles};
use crate::ledger::History;

impl Baseline {
    /// Each broker has the only replica of one partition. So whichever broker registers first, the
    /// fencing of the others causes no election in its partition.
    fn with_sole_replicas_at_new_addresses(&mut self) -> String {
        self.cluster
            .run("rm -r n[23]/d?/ledger-0 n[13]/d?/ledger-1 n[12]/d?/ledger-2");
        let restored = steps::restore_after(&mut self.cluster, Disaster::AddressesChanged);
        self.start_and_verify(&restored, Order::Mixed)
    }
}

fn run(release: Release, quorum: Quorum) {
    let mut base = Baseline::new(release, Roles::Combined, quorum, History::Killed);
    base.trial(
        "SoleReplicas",
        Baseline::with_sole_replicas_at_new_addresses,
    );
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn followers_catch_up_on_3_9_1() {
    run(Release::V3_9_1, Quorum::Static);
}

/// This version has eligible leader replicas, but does not enable them by default.
#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn followers_catch_up_on_4_0_0() {
    run(Release::V4_0_0, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn followers_catch_up_on_4_4_0() {
    run(Release::V4_4_0, Quorum::Dynamic);
}
