//! Tests restores from metadata logs that are older than the partitions: backups, and disks from
//! before an earlier restore.

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::steps::{self, RestoreResult};
use super::{Disaster, Order};
use crate::base::{Baseline, run_quorum};
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::ledger::History;
use crate::live_clients::LiveClients;
use crate::segments::{self, LOG};

impl Baseline {
    /// The disks in `base` are last night's backups. Since then, topics were created, created again,
    /// given more partitions, and moved, and every partition has had another leader.
    fn run_past_backup(&mut self) -> LiveClients {
        self.start_and_sync();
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
        LiveClients::prepare(cluster);
        let brokers = cluster.brokers();
        cluster.stop(&brokers);
        cluster.start(&brokers);
        ledger.wait_until_in_sync(cluster, &|_| true);
        for topic in ["again", "late", "grown", "moved", "ledger"] {
            ledger.write(cluster, topic, 12);
        }
        let (clients, written) = LiveClients::start(cluster);
        ledger.add(cluster, written);
        cluster.kill(&cluster.nodes());
        clients
    }

    fn start_and_resume(&mut self, restored: &RestoreResult, clients: &mut LiveClients) -> String {
        let starts = self.start_and_finish(Order::Mixed, restored);
        format!("{}, started {starts}", self.assert_clients_resume(clients))
    }

    /// All controllers come back from their backups, and the brokers have today's disks.
    fn controllers_from_backups(&mut self) -> String {
        let mut clients = self.run_past_backup();
        self.cluster.run("rm -r n[123]; cp -a base/n[123] .");
        let restored = restore_voters_behind(&self.cluster);
        self.start_and_resume(&restored, &mut clients)
    }

    /// One backup is left of the metadata. The brokers have lost their logs, and get copies of it.
    fn every_log_from_a_backup(&mut self) -> String {
        let mut clients = self.run_past_backup();
        self.cluster.run("rm -r n1; cp -a base/n1 .");
        self.forget_broker_6();
        for id in self.cluster.brokers() {
            self.cluster.run(&format!(
                "rm -r n{id}/{LOG}; cp -a base/n1/{LOG} n{id}/d1; rm n{id}/{LOG}/quorum-state"
            ));
        }
        let restored = steps::restore_after(&mut self.cluster, Disaster::OnlySurvivor(1));
        let kept = json!([
            {"topic": "grown", "partitions": [1]},
            {"topic": "__transaction_state", "partitions": [0]},
            {"topic": "again", "partitions": [0, 1]},
            {"topic": "late", "partitions": [0, 1]},
        ]);
        assert_eq!(restored.forecast["keptTopics"], kept);
        assert_eq!(restored.forecast["losses"], json!([]));
        let result = self.start_and_resume(&restored, &mut clients);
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
        let restored = steps::restore_after(&mut self.cluster, Disaster::OnlySurvivor(1));
        self.start_and_verify(&restored, Order::Mixed);
        let (mut clients, written) = LiveClients::start(&self.cluster);
        self.ledger.add(&self.cluster, written);
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
        self.cluster.kill(&VOTERS);
        self.cluster
            .run("rm -r n1 n2; mv aside/kept/n1 aside/lost/n2 .");
        let restored = restore_voters_behind(&self.cluster);
        self.start_and_resume(&restored, &mut clients)
    }
}

fn restore_voters_behind(cluster: &Cluster) -> RestoreResult {
    let plan = run_quorum(cluster, "n?/d?");
    assert_eq!(plan["exitCode"], 3, "{plan:#}");
    assert_eq!(plan["findings"][0]["code"], "voters-behind", "{plan:#}");
    steps::restore(cluster, "")
}

fn assert_restores_from_backups(release: Release, quorum: Quorum) {
    let cluster = Cluster::new(release, Roles::Dedicated, quorum);
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, |cluster, ledger| {
        for (topic, replicas) in [("again", &[4, 5][..]), ("grown", &[4, 5]), ("moved", &[4])] {
            let request = json!({"topic": topic, "assignment": [replicas]});
            ledger.call(cluster, "createTopic", &request);
            ledger.write(cluster, topic, 10);
        }
        ledger.partitions = ledger.describe(cluster).into_keys().collect();
    });
    base.trial("ControllersFromBackups", Baseline::controllers_from_backups);
    base.trial("EveryLogFromABackup", Baseline::every_log_from_a_backup);
    base.assert_passed();
}

fn old_disks(release: Release) {
    let mut base = Baseline::new(release, Roles::Combined, Quorum::Static, History::Killed);
    base.trial("OldDisks", Baseline::old_disks);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_from_backups_on_3_9_1() {
    assert_restores_from_backups(Release::V3_9_1, Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_from_backups_on_4_4_0() {
    assert_restores_from_backups(Release::V4_4_0, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_after_old_disks_return_on_3_9_1() {
    old_disks(Release::V3_9_1);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_after_old_disks_return_on_4_4_0() {
    old_disks(Release::V4_4_0);
}
