//! A power cut, in which one broker loses what it has not synced. Its disk alone does not show that.

use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::steps::{self, Evidence};
use super::{Disaster, Order};
use crate::base::Base;
use crate::cluster::{Quorum, Roles};
use crate::ledger::History;

/// Cuts each partition of the ledger in half, and takes what would show that it was longer.
const TEAR: &str = "for log in d?/ledger-*/*.log; do truncate -s $(($(stat -c%s $log) / 2)) $log; done
    rm -f d?/ledger-*/*.snapshot; truncate -s 0 d?/ledger-*/*index d?/replication-offset-checkpoint";

impl Base {
    fn torn(&mut self, broker: u32, order: Order) -> String {
        self.cluster.run(&format!("cd n{broker}; {TEAR}"));
        let question = steps::lose(&self.cluster, Disaster::OnlySurvivor(1));
        let restored = steps::ask_and_follow(&mut self.cluster, &question.by(Evidence::Reports));
        assert_eq!(restored.report["losses"], json!([]));
        self.start_and_judge(&restored, order)
    }
}

fn each_broker(release: Release, quorum: Quorum) {
    let mut base = Base::new(release, Roles::Dedicated, quorum, History::Killed);
    for (broker, order) in base.cluster.brokers().into_iter().zip(Order::ALL) {
        let name = format!("Torn({broker}), {order:?}");
        base.trial(&name, |base| base.torn(broker, order));
    }
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn on_3_9_1() {
    each_broker(Release::V3_9_1, Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn on_4_4_0() {
    each_broker(Release::V4_4_0, Quorum::Dynamic);
}
