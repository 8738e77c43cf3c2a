//! Removes a log directory from a real node, by accident and on purpose, and follows the advice.

use std::collections::BTreeSet;
use std::fs;
use std::thread::sleep;

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use crate::node_runner::SETTLE_TIME;
use crate::served_records::consume_partitions;
use crate::trial::Trial;

const DROPPED: &str = "false-starts/disk-dropped-then-started.tar.gz";
const HEALTHY: &str = "backups/life.tar.gz";

/// The partitions in the ledgers of `tests/data/false-starts`.
const PARTITIONS: [&str; 9] = [
    "drained-0",
    "idle-0",
    "late-0",
    "orders-0",
    "orders-1",
    "purged-0",
    "reborn-0",
    "tx-0",
    "users-0",
];

impl Trial {
    fn put_the_disk_back(&self) {
        assert!(self.assert_verdict("degraded").mentions("back in log.dirs"));
        self.set("log.dirs", "d1,d2");
        let rounds = self.operator().follow_remedies();
        assert!(rounds.failures.is_empty(), "{:?}", rounds.failures);
    }

    /// Requires every acknowledged record, and none that was deleted or aborted.
    fn assert_ledger_is_served(&mut self) {
        self.assert_verdict("starts");
        let ledger = fs::read(self.disk.path().join("ledger.json")).unwrap();
        let ledger: Value = serde_json::from_slice(&ledger).unwrap();
        let records = |list: &str| -> BTreeSet<String> {
            let entries = ledger[list].as_object().unwrap().iter();
            entries
                .map(|(key, offset)| format!("{}:{offset}", key.split(':').next().unwrap()))
                .collect()
        };
        let served = consume_partitions(&mut self.runner, PARTITIONS.into(), &self.disk).unwrap();
        let served: BTreeSet<String> = served
            .iter()
            .map(|(name, offset)| format!("{name}:{offset}"))
            .collect();
        let kept = records("keep");
        assert_eq!(kept.len(), 195);
        assert_eq!(&kept - &served, BTreeSet::new(), "lost");
        // The topic `reborn` uses the offsets of its deleted predecessor.
        assert_eq!(
            &(&records("gone") - &kept) & &served,
            BTreeSet::new(),
            "resurrected"
        );
        self.assert_verdict("starts");
    }
}

#[test]
fn a_dropped_disk_comes_back_with_all_records() {
    let mut trial = Trial::new(Release::V4_3_1, DROPPED);
    trial.put_the_disk_back();
    trial.assert_ledger_is_served();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_dropped_disk_is_still_found_after_a_restart_and_a_snapshot() {
    let mut trial = Trial::new(Release::V4_4_0, DROPPED);
    trial.set("metadata.log.max.record.bytes.between.snapshots", "1");
    trial.start_and_stop();
    trial.put_the_disk_back();
    trial.accept_old_records();
    trial.assert_ledger_is_served();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn no_repair_chooses_between_old_and_new_records() {
    let mut trial = Trial::new(Release::V4_3_1, DROPPED);
    let port = trial.start();
    let probe = &mut trial.runner.probe;
    until("a write", || {
        probe
            .write(port, ("orders", 1), "new")
            .is_none()
            .then_some(())
    });
    trial.runner.host.stop();
    assert!(trial.assert_verdict("degraded").mentions("Keep that disk"));
    trial.put_the_disk_back();
    trial.accept_old_records();
    trial.assert_verdict("fails");
    trial.shell("test -d d1/orders-1 && test -d d2/orders-1 && test ! -d d1/users-0");
    trial.shell("mv d1/orders-1 new-records");
    trial.assert_ledger_is_served();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_dropped_disk_is_reported_before_during_and_after_the_start() {
    let mut trial = Trial::new(Release::V4_3_1, HEALTHY);
    trial.set("log.dirs", "d1");
    assert!(trial.assert_verdict("degraded").mentions("log.dirs"));
    trial.start();
    assert!(trial.operator().run_doctor().mentions("was recreated"));
    trial.runner.host.kill();
    assert!(trial.assert_verdict("degraded").mentions("was recreated"));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_merged_disk_serves_no_deleted_record() {
    let mut trial = Trial::new(Release::V4_3_1, "false-starts/merged-disks.tar.gz");
    assert!(trial.assert_verdict("degraded").mentions("'purged 0 25'"));
    trial.shell("sed -i -e 2s/1/2/ -e '$a purged 0 25' big/log-start-offset-checkpoint");
    // The note about the directory id asks for a restart.
    trial.start_and_stop();
    trial.assert_ledger_is_served();
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_drained_disk_may_be_removed() {
    let mut trial = Trial::new(Release::V4_3_1, HEALTHY);
    let port = trial.start();
    let config = json!({"bootstrap.servers": format!("127.0.0.1:{port}")});
    let mut client = Client::start(Release::V4_3_1, trial.runner.directory());
    let root = trial.disk.path().to_owned();
    // A moved partition without records looks exactly like a recreated one.
    let topic = json!({"topic": "empty", "partitions": 8});
    client.succeed(&config, "createTopic", topic);
    sleep(SETTLE_TIME);
    trial.shell("ls -d d2/empty-* >/dev/null");
    for path in trial.disk.paths() {
        let name = path
            .strip_prefix("d2/")
            .and_then(|name| name.rsplit_once('-'));
        if let Some((topic, partition)) = name
            && let Ok(partition) = partition.parse::<u32>()
        {
            let replica = json!({"topic": topic, "partition": partition, "broker": 1, "logDir": root.join("d1")});
            client.succeed(&config, "moveReplica", replica);
            until("the move", || (!root.join(&path).exists()).then_some(()));
        }
    }
    trial.runner.host.stop();
    trial.set("log.dirs", "d1");
    for _ in 0..2 {
        trial.assert_verdict("starts");
        trial.start_and_stop();
    }
    trial.assert_verdict("starts");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_disk_may_be_removed_after_its_partitions_were_moved_by_hand() {
    let mut trial = Trial::new(Release::V4_3_1, HEALTHY);
    trial.shell("mv d2/*-[0-9] d1");
    trial.operator().follow_remedies();
    trial.set("log.dirs", "d1");
    for _ in 0..2 {
        trial.start_and_stop();
        trial.assert_verdict("starts");
    }
}
