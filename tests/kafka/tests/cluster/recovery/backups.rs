//! Tests restores from metadata logs that are older than the partitions: backups, and disks from
//! before an earlier restore.

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::steps::{self, Restored};
use super::{Disaster, Order};
use crate::base::{Base, ask_quorum};
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::ledger::History;
use crate::live_clients::Living;
use crate::segments::{self, LOG};

impl Base {
    /// The disks in `base` are last night's backups. Since then, topics were created, created again,
    /// given more partitions, and moved, and every partition has had another leader.
    fn a_day_later(&mut self) -> Living {
        self.start_as_it_was();
        self.ledger.forget("again-0");
        let cluster = &mut self.cluster;
        let ledger = &mut self.ledger;
        ledger.call(cluster, "deleteTopic", &json!({"topic": "again"}));
        for topic in ["again", "late"] {
            let topic = json!({"topic": topic, "assignment": [[5, 6], [6, 4]]});
            ledger.call(cluster, "createTopic", &topic);
        }
        let more = json!({"topic": "grown", "count": 2, "replicas": [4, 6]});
        ledger.call(cluster, "addPartition", &more);
        let moved = json!({"partition": "moved-0", "replicas": [6]});
        ledger.call(cluster, "reassign", &moved);
        until("the partition to have moved", || {
            (ledger.describe(cluster)["moved-0"].replicas == [6]).then_some(())
        });
        Living::prepare(cluster);
        let brokers = cluster.brokers();
        cluster.stop(&brokers);
        cluster.start(&brokers);
        ledger.wait_until_in_sync(cluster, &|_| true);
        for topic in ["again", "late", "grown", "moved", "ledger"] {
            ledger.write(cluster, topic, 12);
        }
        let (living, written) = Living::start(cluster);
        ledger.add(cluster, written);
        cluster.kill(&cluster.nodes());
        living
    }

    fn start_and_go_on(&mut self, restored: &Restored, living: &mut Living) -> String {
        let starts = self.start_and_finish(Order::Mixed, restored);
        format!("{}, started {starts}", self.assert_clients_go_on(living))
    }

    /// All controllers come back from their backups, and the brokers have today's disks.
    fn controllers_from_backups(&mut self) -> String {
        let mut living = self.a_day_later();
        self.cluster.run("rm -r n[123]; cp -a base/n[123] .");
        let restored = restore_voters_behind(&self.cluster);
        self.start_and_go_on(&restored, &mut living)
    }

    /// One backup is left of the metadata. The brokers have lost their logs, and get copies of it.
    fn every_log_from_a_backup(&mut self) -> String {
        let mut living = self.a_day_later();
        self.cluster.run("rm -r n1; cp -a base/n1 .");
        self.forget_broker_6();
        for id in self.cluster.brokers() {
            self.cluster.run(&format!(
                "rm -r n{id}/{LOG}; cp -a base/n1/{LOG} n{id}/d1; rm n{id}/{LOG}/quorum-state"
            ));
        }
        let restored = steps::follow(&mut self.cluster, Disaster::OnlySurvivor(1));
        let kept = json!([
            {"topic": "grown", "partitions": [1]},
            {"topic": "__transaction_state", "partitions": [0]},
            {"topic": "again", "partitions": [0, 1]},
            {"topic": "late", "partitions": [0, 1]},
        ]);
        assert_eq!(restored.forecast["keptTopics"], kept);
        assert_eq!(restored.forecast["losses"], json!([]));
        let result = self.start_and_go_on(&restored, &mut living);
        let retention = json!({"topic": "late", "key": "retention.ms"});
        assert_eq!(self.ledger.call(&self.cluster, "setting", &retention), "-1");
        result
    }

    /// Makes the backup one from before broker 6 has joined, with an `UnregisterBrokerRecord`.
    fn forget_broker_6(&self) {
        let state = self
            .cluster
            .home
            .bash("krabka-format dump --state --json n1/d1");
        let epoch = state.json()["brokers"]["6"]["epoch"].as_i64().unwrap();
        let record = [&[1, 1, 0, 0, 0, 0, 6][..], &epoch.to_be_bytes(), &[0]].concat();
        segments::append(&format!("{}/{LOG}", self.cluster.directory(1)), &[&record]);
    }

    /// After a restore, two nodes come back with the disks that they had before it.
    fn old_disks(&mut self) -> String {
        let restored = steps::follow(&mut self.cluster, Disaster::OnlySurvivor(1));
        self.start_and_judge(&restored, Order::Mixed);
        let (mut living, written) = Living::start(&self.cluster);
        self.ledger.add(&self.cluster, written);
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
        self.cluster.kill(&VOTERS);
        self.cluster
            .run("rm -r n1 n2; mv aside/kept/n1 aside/lost/n2 .");
        let restored = restore_voters_behind(&self.cluster);
        self.start_and_go_on(&restored, &mut living)
    }
}

fn restore_voters_behind(cluster: &Cluster) -> Restored {
    let plan = ask_quorum(cluster, "n?/d?");
    assert_eq!(plan["exitCode"], 3, "{plan:#}");
    assert_eq!(plan["findings"][0]["code"], "voters-behind", "{plan:#}");
    steps::restore(cluster, "")
}

fn backups(release: Release, quorum: Quorum) {
    let cluster = Cluster::new(release, Roles::Dedicated, quorum);
    let mut base = Base::filling(cluster, History::Killed, |cluster, ledger| {
        for (topic, replicas) in [("again", &[4, 5][..]), ("grown", &[4, 5]), ("moved", &[4])] {
            let topic_with = json!({"topic": topic, "assignment": [replicas]});
            ledger.call(cluster, "createTopic", &topic_with);
            ledger.write(cluster, topic, 10);
        }
        ledger.partitions = ledger.describe(cluster).into_keys().collect();
    });
    base.trial("ControllersFromBackups", Base::controllers_from_backups);
    base.trial("EveryLogFromABackup", Base::every_log_from_a_backup);
    base.assert_passed();
}

fn old_disks(release: Release) {
    let mut base = Base::new(release, Roles::Combined, Quorum::Static, History::Killed);
    base.trial("OldDisks", Base::old_disks);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn on_3_9_1() {
    backups(Release::V3_9_1, Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn on_4_4_0() {
    backups(Release::V4_4_0, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn old_disks_on_3_9_1() {
    old_disks(Release::V3_9_1);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn old_disks_on_4_4_0() {
    old_disks(Release::V4_4_0);
}
