//! An open transaction is saved byte for byte, and is aborted only if no producer can commit it.

use std::time::UNIX_EPOCH;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use super::single_node::{SingleNode, assert_stopped};
use crate::recovery::steps::{self, CLIENTS_MAY_RUN, FINISHED, STILL_OPEN};

const SEND_AGAIN: &str = "hidden from read_committed consumers. If the transaction was committed \
                          before the restore, send them again";

/// Returns records that a text format would change or confuse, in the form of docs/reference/restore.md.
fn records() -> Vec<Value> {
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs() * 1000;
    let all_bytes = BASE64_STANDARD.encode((0..=u8::MAX).collect::<Vec<_>>());
    let headers = json!([
        {"key": "\"\\\n\0é🦀", "value": all_bytes},
        {"key": "twice", "value": null},
        {"key": "twice", "value": ""},
    ]);
    vec![
        json!({"offset": 5, "timestamp": now, "key": all_bytes, "value": all_bytes, "headers": headers}),
        json!({"offset": 6, "timestamp": now - 7, "key": null, "value": "", "headers": []}),
        json!({"offset": 7, "timestamp": now + 7, "key": "", "value": null, "headers": []}),
    ]
}

fn save_and_abort(release: Release) {
    let records = records();
    let mut node = SingleNode::start(release, |_| ());
    node.create("payments");
    node.write("payments", 0..5);
    node.commit("billing", "payments", 5);
    node.call(
        "beginTransaction",
        json!({"topic": "payments", "records": records}),
    );
    node.back_up("payments");
    node.call("commitTransaction", json!({}));
    // The next transaction can begin only once the coordinator has completed this one.
    node.call(
        "beginTransaction",
        json!({"topic": "payments", "records": []}),
    );
    node.kill_applications();
    node.restore("");
    node.write("payments", 8..18);

    // The flag covers only transactions that an earlier run has named.
    assert_stopped(&node.finish("--abort"), 3, "--abort");
    assert_eq!(steps::saved_records(&node.cluster, "payments-0-5"), records);
    node.assert_group_gets("billing", "payments", 5..5);
    for flags in ["--abort", ""] {
        node.finish(flags)
            .assert_output(0, FINISHED)
            .assert_output(0, SEND_AGAIN);
    }
    node.assert_group_gets("billing", "payments", 8..18);
    node.finish_from_a_copy("").assert_output(0, FINISHED);
    assert_eq!(steps::saved_records(&node.cluster, "payments-0-5"), records);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn every_run_names_a_commit_that_kafka_has_hidden() {
    let records = records();
    let mut node = SingleNode::start(Release::V4_4_0, |cluster| {
        cluster.set_all("transaction.state.log.num.partitions", "1");
    });
    node.create("payments");
    node.write("payments", 0..5);
    node.commit("billing", "payments", 5);
    node.call(
        "beginTransaction",
        json!({"topic": "payments", "records": records}),
    );
    node.back_up("payments");
    node.back_up("__transaction_state");
    node.call("commitTransaction", json!({}));
    node.kill_applications();
    node.restore("");
    // The stale coordinator aborts when the producer restarts, as it would at the deadline.
    node.call(
        "beginTransaction",
        json!({"topic": "payments", "records": []}),
    );

    for output in [
        node.finish(""),
        node.finish(""),
        node.finish_from_a_copy(""),
    ] {
        output
            .assert_output(0, "Kafka has aborted the transaction")
            .assert_output(0, "in payments-0, from offset 5")
            .assert_output(0, SEND_AGAIN);
    }
    assert_eq!(steps::saved_records(&node.cluster, "payments-0-5"), records);
    node.assert_group_gets("billing", "payments", 5..5);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_producer_can_still_commit_what_its_coordinator_knows() {
    let records = records();
    let mut node = SingleNode::start(Release::V4_4_0, |_| ());
    node.create("payments");
    node.write("payments", 0..5);
    node.commit("billing", "payments", 5);
    node.call(
        "beginTransaction",
        json!({"topic": "payments", "records": records, "group": "input"}),
    );
    // The open transaction hides this stale offset from `read_committed`.
    node.commit("stale", "payments", 50);
    node.restore("");

    node.finish("")
        .assert_output(3, CLIENTS_MAY_RUN)
        .assert_output(3, "Reset group stale from offset 50 to 8")
        .assert_output(3, "transactional.id payments may still commit until 2");
    assert_eq!(steps::saved_records(&node.cluster, "payments-0-5"), records);
    node.finish("--abort").assert_output(3, STILL_OPEN);
    node.call("commitTransaction", json!({}));
    let finished = node.finish("");
    finished.assert_output(0, FINISHED);
    assert!(
        !finished.stdout.contains("the transaction of"),
        "{finished:#?}"
    );
    let servers = &node.cluster.client()["bootstrap.servers"];
    let committed = node.cluster.run(&format!(
        "timeout 90 kcat -b {servers} -C -e -q -t payments -o 5 -f '%o ' -X isolation.level=read_committed"
    ));
    assert_eq!(committed, "5 6 7 ");
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn saves_and_aborts_a_hanging_transaction_on_3_5_2() {
    save_and_abort(Release::V3_5_2);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn saves_and_aborts_a_hanging_transaction_on_4_4_0() {
    save_and_abort(Release::V4_4_0);
}
