//! Restores a survivor that was killed between a purge and Kafka's checkpoint, and follows the advice
//! for the deleted records that come back.

use std::collections::BTreeSet;
use std::fs;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::unpack;
use krabka_format_tests::stored_records::StoredRecord;
use serde_json::Value;

use super::audit::{self, Records};
use super::recorded::NO_EXPIRY;
use super::steps;
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::tools;

const ARCHIVE: &str = "moved-disks/survivor-purged-before-checkpoint.tar.gz";

/// Returns the list `keep` or `gone` of the archive's ledger.
fn ledger_records(cluster: &Cluster, list: &str) -> Records {
    let bytes = fs::read(cluster.home.path().join("ledger.json")).unwrap();
    let ledger: Value = serde_json::from_slice(&bytes).unwrap();
    let record = |row: &Value| StoredRecord {
        partition: format!("{}-{}", row[0].as_str().unwrap(), row[1]),
        offset: row[2].as_i64().unwrap(),
        value: row[3].as_str().unwrap().into(),
    };
    ledger[list]
        .as_array()
        .unwrap()
        .iter()
        .map(record)
        .collect()
}

fn served(cluster: &Cluster, topics: &BTreeSet<String>) -> Records {
    let flags = "-o beginning -X isolation.level=read_committed";
    audit::consume(cluster, topics, flags)
}

/// Runs the last command that `verify` has printed.
fn follow_last_step(cluster: &Cluster, verified: &Value) {
    let step = verified["next"].as_array().unwrap().last().unwrap();
    let servers = cluster.client()["bootstrap.servers"].to_string();
    let command = step["command"].as_str().unwrap();
    cluster.run(&command.replace("HOST:PORT", &servers));
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn records_that_come_back_are_deleted_again() {
    let mut cluster =
        Cluster::unformatted(Release::V4_3_1, Roles::Combined, Quorum::Dynamic, &VOTERS);
    unpack(ARCHIVE, cluster.home.path());
    tools::install_command_line_tools(&cluster.home);
    for (key, value) in NO_EXPIRY {
        cluster.set_all(key, value);
    }
    // The coordinators must look for their records where the recorded cluster has put them.
    cluster.set_all("offsets.topic.num.partitions", "2");
    cluster.set_all("transaction.state.log.num.partitions", "2");
    let kept = ledger_records(&cluster, "keep");
    let gone = ledger_records(&cluster, "gone");
    let mut base = Baseline::from_disks(cluster);
    base.trial("PurgedBeforeCheckpoint", |base| {
        let flags = format!("--new-addresses {}", base.cluster.voters());
        steps::restore(&base.cluster, &flags);
        let verified = steps::succeed(&base.cluster, "verify aside/kit");
        base.cluster.start(&VOTERS);
        steps::finish(&base.cluster, "--release-all");
        let topics = base.rebalance();
        // A negative control: without the advice, the purged records are served.
        let back = served(&base.cluster, &topics).intersection(&gone).count();
        assert_eq!(back, 45);
        follow_last_step(&base.cluster, &verified);
        assert_eq!(served(&base.cluster, &topics), kept);
        format!("{back} came back and were deleted, served {}", kept.len())
    });
    base.assert_passed();
}
