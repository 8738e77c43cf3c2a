//! Tests the restore of partitions that lost all in-sync replicas. They must recover without a
//! manual election.

use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::{Disaster, Order, steps};
use crate::base::Baseline;
use crate::cluster::{Quorum, Roles};
use crate::ledger::History;

impl Baseline {
    /// Broker 6 has died after broker 5, and so has more of the topic `split`.
    fn out_of_sync(&mut self) -> String {
        let restored = steps::restore_after(&mut self.cluster, Disaster::MajorityAndBrokerLost);
        let losses = restored.forecast["losses"].as_array().unwrap();
        for loss in [
            json!({"topic": "solo4", "partitions": [0], "replicas": [], "cause": "noReplica"}),
            json!({"topic": "split", "partitions": [0], "replicas": [6], "cause": "outOfSync"}),
        ] {
            assert!(losses.contains(&loss), "{loss} is not in {losses:?}");
        }
        let starts = self.start_and_finish(Order::RestoredFirst, &restored);
        let kept = self.assert_recovered(Some("solo4-0"));
        self.ledger.write(&self.cluster, "solo4", 1);
        format!("{kept}, started {starts}")
    }
}

fn run(release: Release, quorum: Quorum) {
    let mut base = Baseline::new(release, Roles::Dedicated, quorum, History::Scattered);
    base.trial("OutOfSync", Baseline::out_of_sync);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn recovers_without_a_manual_election_on_3_9_1() {
    run(Release::V3_9_1, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn recovers_without_a_manual_election_on_4_4_0() {
    run(Release::V4_4_0, Quorum::Static);
}
