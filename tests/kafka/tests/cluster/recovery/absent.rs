//! Tests a restore in which two of three machines are lost, and the cluster serves clients before
//! the second is replaced.

use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::audit::{consume, consume_as};
use super::{Disaster, steps};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::ledger::{History, Ledger};

/// The group has an offset on each lost machine.
const GROUP: &str = "readers";

fn fill_unreplicated_topics(cluster: &mut Cluster, ledger: &mut Ledger) {
    for id in [2, 3] {
        let topic = format!("solo{id}");
        ledger.call(
            cluster,
            "createTopic",
            &json!({"topic": topic, "assignment": [[id]]}),
        );
        ledger.write(cluster, &topic, 10);
        commit(cluster, ledger, &topic, 10);
    }
}

fn commit(cluster: &Cluster, ledger: &mut Ledger, topic: &str, offset: i64) {
    let offset = json!({"group": GROUP, "partition": format!("{topic}-0"), "offset": offset});
    ledger.call(cluster, "commit", &offset);
}

impl Baseline {
    fn assert_group_gets_new_records(&mut self, topic: &str) {
        self.ledger.forget(&format!("{topic}-0"));
        self.ledger.write(&self.cluster, topic, 30);
        assert_eq!(
            consume_as(&self.cluster, GROUP, topic),
            (0..30).collect::<Vec<_>>()
        );
    }

    fn with_an_absent_node(&mut self) -> String {
        steps::lose_disks(&self.cluster, Disaster::OnlySurvivor(1));
        steps::plan(&self.cluster, "");
        steps::apply(&self.cluster, &[1, 2]);
        steps::succeed(&self.cluster, "verify aside/kit --absent-nodes 3");
        self.cluster.start(&[1, 2]);
        steps::run_script(&self.cluster, "sh", "--absent-nodes 3 --release-all")
            .assert_output(3, steps::CLIENTS_MAY_RUN)
            .assert_output(3, "solo3-0");
        self.assert_group_gets_new_records("solo2");
        commit(&self.cluster, &mut self.ledger, "solo2", 25);
        self.ledger.acknowledged();
        self.ledger.write(&self.cluster, "ledger", 30);
        self.ledger.add(&self.cluster, [].into());

        steps::apply(&self.cluster, &[3]);
        steps::succeed(&self.cluster, "verify aside/kit");
        self.cluster.start(&[3]);
        steps::run_script(&self.cluster, "sh", "--release-all").assert_output(0, steps::FINISHED);
        self.assert_group_gets_new_records("solo3");
        assert_eq!(
            consume_as(&self.cluster, GROUP, "solo2"),
            (25..30).collect::<Vec<_>>()
        );
        self.assert_recovered(None)
    }
}

/// Broker 4 is unregistered, and the only other replica of `frozen` has an old high watermark.
#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn an_unregistered_broker_can_be_retired_and_a_frozen_partition_blocks_no_reset() {
    let mut cluster = Cluster::unformatted(
        Release::V4_4_0,
        Roles::Combined,
        Quorum::Static,
        &[1, 2, 3, 4],
    );
    for id in cluster.nodes() {
        cluster.format(id, "");
    }
    let mut ledger = Ledger::new(&cluster);
    cluster.start(&VOTERS);
    ledger.call(
        &cluster,
        "createTopic",
        &json!({"topic": "other", "assignment": [[1]]}),
    );
    commit(&cluster, &mut ledger, "other", 0);
    cluster.start(&[4]);
    ledger.call(
        &cluster,
        "createTopic",
        &json!({"topic": "frozen", "assignment": [[1, 4]]}),
    );
    ledger.write(&cluster, "frozen", 10);
    commit(&cluster, &mut ledger, "frozen", 15);
    cluster.kill(&[4]);
    ledger.call(&cluster, "unregister", &json!({"broker": 4}));
    cluster.kill(&VOTERS);
    cluster.run("mkdir aside; sed -i '/^frozen/s/[0-9]*$/0/' n1/d?/replication-offset-checkpoint");

    for id in VOTERS {
        steps::succeed(
            &cluster,
            &format!("collect aside/kit -c node-{id}.properties"),
        );
    }
    let plan = steps::run_json(&cluster, "plan aside/kit");
    assert!(plan["error"].to_string().contains("node 4"), "{plan}");
    steps::succeed(&cluster, "plan aside/kit --retired-brokers 4");
    steps::apply(&cluster, &VOTERS);
    cluster.start(&VOTERS);
    steps::run_script(&cluster, "sh", "--release-all")
        .assert_output(3, "from offset 15 to 10 in frozen-0")
        .assert_output(3, "frozen-0 is below min.insync.replicas");

    let served = |cluster: &Cluster| consume(cluster, [&"frozen".to_owned()], "-o 0").len();
    assert_eq!(served(&cluster), 0);
    let lowered = json!({"topic": "frozen", "key": "min.insync.replicas", "value": "1"});
    ledger.call(&cluster, "configure", &lowered);
    cluster.stop(&[1]);
    cluster.start(&[1]);
    assert_eq!(served(&cluster), 10);
    steps::run_script(&cluster, "sh", "").assert_output(0, steps::FINISHED);
}

fn run(release: Release, quorum: Quorum) {
    let cluster = Cluster::new(release, Roles::Combined, quorum);
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, fill_unreplicated_topics);
    base.trial("AbsentNode", Baseline::with_an_absent_node);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn serves_clients_while_a_node_is_absent_on_3_5_2() {
    run(Release::V3_5_2, Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn serves_clients_while_a_node_is_absent_on_4_4_0() {
    run(Release::V4_4_0, Quorum::Dynamic);
}
