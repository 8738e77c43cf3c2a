//! Follows the advice for the disks of `tests/data/moved-disks` with a real node, and compares the
//! served records with each disk's `ledger.json`.

use std::collections::BTreeSet;
use std::fs;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden;
use serde_json::Value;

use crate::served_records::consume_partitions;
use crate::trial::Trial;

const PARTITIONS: [&str; 10] = [
    "big-0", "big-1", "orders-0", "orders-1", "orders-2", "orders-3", "pay-0", "pay-1", "users-0",
    "users-1",
];

fn trial(archive: &str) -> Trial {
    Trial::new(Release::V4_3_1, &format!("moved-disks/{archive}.tar.gz"))
}

/// Starts the node, and returns the acknowledged records that it does not serve, as
/// `PARTITION:OFFSET`. It must serve no other record, such as a deleted or an aborted one.
fn lost_records(trial: &mut Trial) -> BTreeSet<String> {
    let ledger = fs::read(trial.disk.path().join("ledger.json")).unwrap();
    let ledger: Value = serde_json::from_slice(&ledger).unwrap();
    let name = |row: &Value| format!("{}-{}:{}", row[0].as_str().unwrap(), row[1], row[2]);
    let acknowledged = ledger["keep"].as_array().unwrap().iter();
    let acknowledged: BTreeSet<String> = acknowledged.map(name).collect();
    assert_eq!(acknowledged.len(), 190);
    let served = consume_partitions(&mut trial.runner, PARTITIONS.into(), &trial.disk).unwrap();
    let served = served.iter();
    let served: BTreeSet<String> = served
        .map(|(name, offset)| format!("{name}:{offset}"))
        .collect();
    assert_eq!(&served - &acknowledged, BTreeSet::new(), "resurrected");
    &acknowledged - &served
}

fn assert_all_are_served(trial: &mut Trial) {
    assert_eq!(lost_records(trial), BTreeSet::new());
    trial.assert_verdict("starts");
}

fn big_1_from(first: u64) -> BTreeSet<String> {
    (first..25)
        .map(|offset| format!("big-1:{offset}"))
        .collect()
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_start_without_the_source_of_a_move_erases_the_future_log() {
    let mut trial = trial("source-removed-during-move");
    assert!(trial.assert_verdict("degraded").mentions("start erases"));
    assert_eq!(lost_records(&mut trial), big_1_from(0));
    trial.shell("test -z \"$(find d1 d2 -path '*/big-1*.log' -size +0)\"");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn the_source_of_a_move_comes_back_from_a_backup() {
    let mut trial = trial("source-removed-during-move");
    assert!(
        trial
            .assert_verdict("degraded")
            .mentions("First copy d1/big-1.")
    );
    trial.shell("cp -a d1/big-1.*-future saved; mkdir backup");
    // This archive has the same node before the move.
    let backup = trial.disk.path().join("backup");
    golden::unpack("moved-disks/cloned-disk-both-listed.tar.gz", &backup);
    trial.shell("cp -a backup/d2/big-1 d2");
    let diagnosis = trial.assert_verdict("degraded");
    assert!(diagnosis.mentions("If only this copy is left, the node starts"));
    assert_all_are_served(&mut trial);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn without_a_backup_the_records_of_the_future_log_are_served() {
    let mut trial = trial("source-removed-during-move");
    trial.shell("cp -a d1/big-1.*-future saved");
    trial.accept_old_records();
    assert!(
        trial
            .assert_verdict("degraded")
            .mentions("ends at offset 10")
    );
    assert_eq!(lost_records(&mut trial), big_1_from(10));
    trial.assert_verdict("starts");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_remounted_disk_serves_all_records() {
    let mut trial = trial("unmounted-started-remounted");
    trial.run_repairs();
    trial.assert_verdict("starts");
    assert_all_are_served(&mut trial);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn only_the_replacement_shows_writes_that_a_remounted_disk_has_missed() {
    let mut trial = trial("unmounted-started-remounted");
    trial.shell("mv d2 mounted; mv under d2");
    let port = trial.start();
    let probe = &mut trial.runner.probe;
    until("a write", || {
        let error = probe.write(port, ("pay", 1), "new");
        error.is_none().then_some(())
    });
    trial.runner.host.stop();
    trial.shell("mv d2 under; mv mounted d2");
    // The suite without a JVM uses this state too.
    if std::env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        let archive = golden::path("moved-disks").join("unmounted-written-remounted.tar.gz");
        trial.shell(&format!("tar czf '{}' *", archive.display()));
    }
    trial.run_repairs();
    assert!(trial.assert_verdict("unknown").mentions("the .log files"));
    trial.shell("test $(find under -name '*.log' -size +0) = under/pay-1/*0.log");
    assert_all_are_served(&mut trial);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_complete_drain_by_hand_loses_nothing() {
    let mut trial = trial("drained-by-hand-complete");
    trial.assert_verdict("starts");
    trial.shell("test ! -e retired/idle-1 -a ! -e retired/__transaction_state-1");
    assert_all_are_served(&mut trial);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_partition_that_a_drain_has_left_behind_comes_back() {
    let mut trial = trial("drained-by-hand-one-forgotten");
    trial.shell("test -s retired/pay-1/*.log");
    trial.set("log.dirs", "d1,retired");
    trial.accept_old_records();
    trial.assert_verdict("starts");
    assert_all_are_served(&mut trial);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_cloned_disk_leaves_log_dirs() {
    let mut trial = trial("cloned-disk-both-listed");
    assert!(trial.assert_verdict("fails").mentions("Take d3 out"));
    trial.set("log.dirs", "d1,d2");
    trial.assert_verdict("starts");
    assert_all_are_served(&mut trial);
}
