//! Checks that the files for the tests of `dump` have records of the expected types.

use krabka_format_kafka_tests::history;
use std::collections::BTreeSet;

use super::dump::kafka_dump::{self, DumpFiles};

/// The types of records that the log must have. Some types are not in this list. Kafka 4.4.0 writes
/// `BROKER_REGISTRATION_CHANGE_RECORD` instead of `FENCE_BROKER_RECORD` and
/// `UNFENCE_BROKER_RECORD`. It has no migration from `ZooKeeper`. `ABORT_TRANSACTION_RECORD` would
/// need a leader that fails in the middle of a transaction.
const IN_THE_LOG: [&str; 24] = [
    "ACCESS_CONTROL_ENTRY_RECORD",
    "BEGIN_TRANSACTION_RECORD",
    "BROKER_REGISTRATION_CHANGE_RECORD",
    "CLEAR_ELR_RECORD",
    "CLIENT_QUOTA_RECORD",
    "CONFIG_RECORD",
    "DELEGATION_TOKEN_RECORD",
    "END_TRANSACTION_RECORD",
    "FEATURE_LEVEL_RECORD",
    "NO_OP_RECORD",
    "PARTITION_CHANGE_RECORD",
    "PARTITION_RECORD",
    "PRODUCER_IDS_RECORD",
    "REGISTER_BROKER_RECORD",
    "REGISTER_CONTROLLER_RECORD",
    "REMOVE_ACCESS_CONTROL_ENTRY_RECORD",
    "REMOVE_DELEGATION_TOKEN_RECORD",
    "REMOVE_TOPIC_RECORD",
    "REMOVE_USER_SCRAM_CREDENTIAL_RECORD",
    "TOPIC_RECORD",
    "UNREGISTER_BROKER_RECORD",
    "USER_SCRAM_CREDENTIAL_RECORD",
    "LeaderChange",
    "KRaftVoters",
];

const IN_A_SNAPSHOT: [&str; 13] = [
    "ACCESS_CONTROL_ENTRY_RECORD",
    "CLIENT_QUOTA_RECORD",
    "CONFIG_RECORD",
    "DELEGATION_TOKEN_RECORD",
    "FEATURE_LEVEL_RECORD",
    "KRaftVersion",
    "KRaftVoters",
    "PARTITION_RECORD",
    "REGISTER_BROKER_RECORD",
    "SnapshotFooter",
    "SnapshotHeader",
    "TOPIC_RECORD",
    "USER_SCRAM_CREDENTIAL_RECORD",
];

#[test]
fn the_log_and_the_last_snapshot_have_all_expected_types_of_records() {
    let history = history::shared();
    assert!(history.logs.len() > 1, "{}", history.logs.len());
    let files = DumpFiles::new(history.logs.iter());
    let found = files.paths().iter().flat_map(|log| types(log)).collect();
    assert_all(&IN_THE_LOG, &found);
    let files = DumpFiles::new(history.snapshots.last());
    assert_all(&IN_A_SNAPSHOT, &types(&files.paths()[0]));
}

#[track_caller]
fn assert_all(expected: &[&str], found: &BTreeSet<String>) {
    let missing: Vec<&&str> = expected
        .iter()
        .filter(|name| !found.contains(**name))
        .collect();
    assert!(missing.is_empty(), "missing: {missing:?}; found: {found:?}");
}

/// Returns the types of the records in the file at `path`, including control records.
fn types(path: &str) -> BTreeSet<String> {
    let text = kafka_dump::text(path, &[]);
    text.lines().filter_map(name).collect()
}

// | offset: 0 … headerKeys: [] LeaderChange: {…}
// | offset: 3 … headerKeys: [] payload: {"type":"NO_OP_RECORD",…}
fn name(line: &str) -> Option<String> {
    let (_, record) = line.split_once(" headerKeys: [] ")?;
    let name = match record.strip_prefix("payload: {\"type\":\"") {
        Some(payload) => payload.split('"').next(),
        None => record.split([':', ' ']).next(),
    };
    name.map(str::to_owned)
}
