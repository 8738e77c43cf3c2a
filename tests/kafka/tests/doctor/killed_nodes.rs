//! Follows the advice for the disks of killed nodes in `tests/data/commands/doctor/files` with a
//! real node, and compares the served records with each disk's ledger.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;

use krabka_format_kafka_tests::cluster::Client;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::binary;
use krabka_format_tests::golden;
use serde_json::{Value, json};

use crate::served_records::consume_partitions;
use crate::trial::Trial;

/// Records as `PARTITION:OFFSET`.
pub(crate) type Records = BTreeSet<String>;

const PARTITIONS: [&str; 4] = ["orders-0", "orders-1", "pay-0", "pay-1"];

fn trial(archive: &str) -> Trial {
    Trial::new(
        Release::V4_3_1,
        &format!("commands/doctor/files/{archive}.tar.gz"),
    )
}

fn records(partition: &str, offsets: Range<u64>) -> Records {
    offsets
        .map(|offset| format!("{partition}:{offset}"))
        .collect()
}

pub(crate) fn ledger(trial: &Trial) -> Records {
    let bytes = fs::read(trial.disk.path().join("ledger.json")).unwrap();
    let rows: Vec<Value> = serde_json::from_slice(&bytes).unwrap();
    let name = |row: &Value| format!("{}-{}:{}", row[0].as_str().unwrap(), row[1], row[2]);
    rows.iter().map(name).collect()
}

pub(crate) fn served(trial: &mut Trial, partitions: &[&'static str]) -> Records {
    let served = consume_partitions(&mut trial.runner, partitions.into(), &trial.disk).unwrap();
    let served = served.iter();
    served
        .map(|(name, offset)| format!("{name}:{offset}"))
        .collect()
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn the_records_behind_a_zeroed_page_are_saved() {
    let mut trial = trial("page-lost-after-kill");
    assert!(trial.assert_verdict("degraded").mentions("at offset 18"));
    trial.shell("cp -a d1/big-0 before");
    trial.run_repairs();
    let mut partitions = PARTITIONS.to_vec();
    partitions.push("big-0");
    let lost = &ledger(&trial) - &served(&mut trial, &partitions);
    assert_eq!(lost, records("big-0", 18..300));
    trial.shell("diff -r before d1/__cluster_metadata-999/*/*/big-0");
}

/// The archive has no configuration, and 143 acknowledged records in one partition.
fn trial_with_future_log() -> Trial {
    let trial = trial("healthy-killed");
    trial.shell("rm -r d1 d2; sed -i /^controller.quorum.bootstrap/d server.properties");
    golden::unpack(
        "commands/doctor/files/future-log-behind.tar.gz",
        trial.disk.path(),
    );
    trial.set("log.dirs", "a,b");
    trial.set("controller.quorum.voters", "1@127.0.0.1:23102");
    trial.assert_verdict("degraded");
    trial
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_short_future_log_replaces_the_live_one() {
    let mut trial = trial_with_future_log();
    assert_eq!(served(&mut trial, &["t-0"]), records("t-0", 0..120));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn the_live_log_is_served_once_the_future_log_is_aside() {
    let mut trial = trial_with_future_log();
    trial.run_repairs();
    trial.assert_verdict("starts");
    assert_eq!(served(&mut trial, &["t-0"]), records("t-0", 0..143));
    trial.assert_verdict("starts");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn the_source_of_a_short_future_log_comes_back() {
    let mut trial = trial("short-future-log");
    assert!(
        trial
            .assert_verdict("degraded")
            .mentions("restore d2/pay-1")
    );
    // This archive has the same partition, with the same records.
    let backup = trial.disk.path().join("backup");
    fs::create_dir(&backup).unwrap();
    golden::unpack("commands/doctor/files/purged-then-killed.tar.gz", &backup);
    trial.shell("cp -a backup/d2/pay-1 d2");
    trial.run_repairs();
    assert_eq!(served(&mut trial, &PARTITIONS), ledger(&trial));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_disk_that_returns_after_a_kill_keeps_its_records() {
    let mut trial = trial("killed-replaced-remounted");
    trial.run_repairs();
    assert!(
        trial
            .assert_verdict("unknown")
            .mentions("save that directory first")
    );
    trial.shell("cp -a under saved");
    let on_returned_disk = served(&mut trial, &PARTITIONS);
    // The replacement has reused offsets, so the ledger has 240 rows for these 220.
    assert_eq!(on_returned_disk.len(), 220);
    assert_eq!(on_returned_disk, ledger(&trial));
    for partition in ["orders-1", "pay-1"] {
        let dump = format!(
            "'{}' dump --deep-iteration saved/{partition}/*.log",
            binary().display()
        );
        trial.shell(&format!("test $({dump} | grep -c '^| offset') = 10"));
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_returned_disk_is_recognised_behind_a_snapshot() {
    let mut trial = trial("killed-replaced-remounted");
    trial.shell("mv d2 returned; mv under d2");
    trial.set("metadata.log.max.record.bytes.between.snapshots", "100");
    trial.start_and_stop();
    trial.shell("test $(ls d1/__cluster_metadata-0/*.checkpoint | wc -l) -gt 1");
    trial.shell("mv d2 under; mv returned d2");
    trial.run_repairs();
    assert!(
        trial
            .assert_verdict("unknown")
            .mentions("save that directory first")
    );
    assert_eq!(served(&mut trial, &PARTITIONS), ledger(&trial));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_live_copy_is_repeated() {
    let mut trial = trial("live-copy-without-last-pass");
    assert!(trial.assert_verdict("unknown").mentions("copy it again"));
    trial.shell("cp -a old/. d2");
    trial.assert_verdict("starts");
    assert_eq!(served(&mut trial, &PARTITIONS), ledger(&trial));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn records_that_return_after_a_kill_are_deleted_again() {
    let mut trial = trial("purged-then-killed");
    assert!(
        trial
            .assert_verdict("unknown")
            .mentions("begins at offset 15")
    );
    assert_eq!(
        served(&mut trial, &["orders-0"]),
        records("orders-0", 0..40)
    );
    trial.assert_verdict("unknown");
    let config = json!({"bootstrap.servers": format!("127.0.0.1:{}", trial.start())});
    let mut client = Client::start(Release::V4_3_1, trial.runner.directory());
    let before = json!({"topic": "orders", "partition": 0, "offset": 15});
    client.succeed(&config, "deleteRecords", before);
    trial.runner.host.stop();
    trial.assert_verdict("starts");
    assert_eq!(
        served(&mut trial, &["orders-0"]),
        records("orders-0", 15..40)
    );
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_node_does_not_start_with_two_paths_of_one_directory() {
    let mut trial = trial("healthy-killed");
    trial.shell("ln -s d2 d3");
    trial.set("log.dirs", "d1,d2,d3");
    trial.assert_verdict("fails");
    consume_partitions(&mut trial.runner, PARTITIONS.into(), &trial.disk).unwrap_err();
}
