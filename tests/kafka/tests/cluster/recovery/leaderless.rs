//! Partitions that a restore leaves without a leader, and the commands that give them one.

use std::thread::sleep;

use krabka_format_kafka_tests::release::Release;
use serde::Deserialize;
use serde_json::{Value, json};

use super::starts::PAST_TIMEOUTS;
use super::steps::{self, Evidence};
use super::{Disaster, Order};
use crate::base::Base;
use crate::cluster::{Quorum, Roles};
use crate::ledger::History;
use crate::segments;

const REASSIGN_PARTITIONS: &str = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
const LEADER_ELECTION: &str = "org.apache.kafka.tools.LeaderElectionCommand";

/// An element of `restored.losses`.
#[derive(Debug, Deserialize)]
struct Loss {
    topic: String,
    partitions: Vec<u32>,
    replicas: Vec<u32>,
}

impl Base {
    fn leaderless(&mut self) -> String {
        let disaster = Disaster::MajorityAndBrokerLost;
        let restored = steps::follow(&mut self.cluster, disaster, Evidence::Directories);
        let mut losses = Vec::<Loss>::deserialize(&restored.report["losses"]).unwrap();
        losses.retain(|loss| loss.replicas.len() != 1);
        let left_of = |topic| Some(&*losses.iter().find(|loss| loss.topic == topic)?.replicas);
        assert_eq!(left_of("solo4"), Some(&[][..]));
        assert_eq!(left_of("split"), Some(&[5, 6][..]));

        let starts = self.start_in(Order::RestoredFirst, &restored.nodes);
        sleep(PAST_TIMEOUTS);
        let partitions = self.partitions_to_elect(&losses);
        self.cluster.run(
            "for file in n[56]/d?/split-0/*.log; do test -s $file; cmp $file base/$file; done",
        );
        self.elect(&partitions);
        let kept = self.assert_recovered(Some("solo4-0"));
        let topic = json!({"topic": "solo4", "count": 1});
        assert_eq!(self.ledger.call(&self.cluster, "write", &topic), 1);
        format!("{kept}, started {starts}, {} elections", partitions.len())
    }

    /// Asserts that exactly these partitions have no leader. Returns them, each with its latest
    /// replica first: an unclean election takes the first live one (`PartitionChangeBuilder`).
    fn partitions_to_elect(&mut self, losses: &[Loss]) -> Vec<Value> {
        let mut rows = self.ledger.describe(&self.cluster);
        rows.retain(|_, row| row.leader().is_none());
        let mut partitions = Vec::new();
        for loss in losses {
            for index in &loss.partitions {
                let name = format!("{}-{index}", loss.topic);
                let row = rows.remove(&name);
                let mut replicas = row.unwrap_or_else(|| panic!("{name} is led")).replicas;
                replicas.sort_by_key(|id| Some(segments::replica(&self.cluster, *id, &name)?.0));
                replicas.reverse();
                partitions
                    .push(json!({"topic": loss.topic, "partition": index, "replicas": replicas}));
            }
        }
        assert!(rows.is_empty(), "the run did not name {rows:?}");
        partitions
    }

    /// Runs the commands of `docs/RESTORE.md`.
    fn elect(&self, partitions: &[Value]) {
        let (cluster, file) = (&self.cluster, "leaders.json");
        let contents = json!({"version": 1, "partitions": partitions});
        cluster.home.write(file, contents.to_string());
        let order = format!("--execute --reassignment-json-file {file}");
        cluster.administer(REASSIGN_PARTITIONS, &order);
        let election = format!("--election-type unclean --path-to-json-file {file}");
        cluster.administer(LEADER_ELECTION, &election);
    }
}

fn run(release: Release, quorum: Quorum) {
    let mut base = Base::new(release, Roles::Dedicated, quorum, History::Scattered);
    base.trial("Leaderless", Base::leaderless);
    base.assert_passed();
}

#[test]
#[ignore = "make test-recovery"]
fn on_3_9_1() {
    run(Release::V3_9_1, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-recovery"]
fn on_4_4_0() {
    run(Release::V4_4_0, Quorum::Static);
}
