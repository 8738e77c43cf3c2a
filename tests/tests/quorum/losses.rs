//! Tests the losses that `restore plan` predicts, its notes about them, and the log that it writes.

use std::fs;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::batch::{Attributes, Batch, Record};
use krabka_format_tests::cases;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::disasters::{BACKUP, TORN, WITH_BROKERS, restore_from_backup};
use super::operator::{Restore, partitions, plan, restore, state, unpack_disaster};
use super::quorum_json;

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            plan_names_partitions_without_an_intact_replica,
            plan_names_replicas_that_were_out_of_sync,
            plan_keeps_topics_that_only_disks_have,
            plan_names_topics_that_it_does_not_keep,
            plan_refuses_a_part_of_a_broker,
            plan_refuses_a_broker_that_does_not_start,
            quorum_answers_for_all_directories_of_a_node
        ]
    )
}

#[track_caller]
fn assert_notes(done: &Restore, code: &str, beginnings: &[&str]) {
    let notes = done.notes(code);
    assert_eq!(notes.len(), beginnings.len(), "{notes:#?}");
    for (note, beginning) in notes.iter().zip(beginnings) {
        assert!(note.starts_with(beginning), "{note}");
    }
}

fn plan_names_partitions_without_an_intact_replica(context: &Context) {
    unpack_disaster(context, TORN);
    // The checkpoint of broker 5 shows that it has had more of `t-1`.
    let script = "rm -r n?/t-0 n[46]/t-1; truncate -s -5 n5/t-1/*.log
        printf '0\\n1\\nt 1 20\\n' > n5/replication-offset-checkpoint";
    shell(script, context.dir());
    let done = restore(context, &WITH_BROKERS);
    let expected = [
        "topic t, partition 0: no replica is left. The records are lost",
        "t-1 has lost offset 19.",
        "topic t, partition 1: the replica on node 5 leads, although it has lost records",
    ];
    assert_notes(&done, "replicas-lost", &expected);
    let state = state(context, "new2");
    assert_eq!(partitions(&state, "t")[0]["leader"], 4);
    assert_eq!(partitions(&state, "t")[1]["isr"], json!([5]));
}

/// Broker 4 is lost, and was alone in the ISR of `t-0`.
fn plan_names_replicas_that_were_out_of_sync(context: &Context) {
    unpack_disaster(context, TORN);
    let id = topic_id(context, "t");
    let isr_of_4 = [1, 0, 5, 2, 0, 0, 0, 4];
    // A `PartitionChangeRecord`.
    append_record(
        context,
        &[&[1, 5, 0, 0, 0, 0, 0], &id.as_bytes()[..], &isr_of_4].concat(),
    );
    shell("truncate -s -1 n5/t-0/*.log", context.dir());
    let done = restore(context, &["n1", "n5", "n6", "--lost-brokers=4"]);
    let expected = "topic t, partition 0: no intact in-sync replica is left. The replica on node 6";
    assert_notes(&done, "replicas-lost", &[expected]);
    assert_eq!(partitions(&state(context, "new2"), "t")[0]["leader"], 6);
}

fn topic_id(context: &Context, topic: &str) -> Uuid {
    let state = state(context, "n1");
    Uuid::parse(state["topics"][topic]["id"].as_str().unwrap()).unwrap()
}

fn plan_keeps_topics_that_only_disks_have(context: &Context) {
    let more = "for node in n4 n5; do cp -r $node/t-2 $node/t-4; done";
    let done = restore_from_backup(context, more);
    let notes = done.notes("topic-kept");
    let note = |beginning: &str| {
        *notes
            .iter()
            .find(|note| note.starts_with(beginning))
            .unwrap()
    };
    assert!(
        note("topic late, partition 0: found only on the disks")
            .contains("Retention is turned off")
    );
    assert!(!note("topic t, partitions 3, 4: found only on the disks").contains("Retention"));
    assert_notes(
        &done,
        "replicas-lost",
        &["topic t, partition 3: no replica is left"],
    );
    let restored = state(context, "new2");
    let live = state(context, "n2");
    assert_eq!(
        restored["topics"]["late"]["id"],
        live["topics"]["late"]["id"]
    );
    assert_eq!(partitions(&restored, "late")[0]["isr"], json!([4, 5, 6]));
    assert_eq!(partitions(&restored, "t")[4]["replicas"], json!([4, 5]));
    let no_retention =
        json!({"cleanup.policy": "delete", "retention.bytes": "-1", "retention.ms": "-1"});
    assert_eq!(restored["configurations"]["topic late"], no_retention);

    // The topic `t` was deleted and created again.
    let done = restore_from_backup(context, &set_topic_id("n?/t-?", OTHER_ID));
    assert_eq!(done.plan["forecast"]["losses"], json!([]));
    assert_eq!(state(context, "new2")["topics"]["t"]["id"], OTHER_ID);
}

const OTHER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

fn set_topic_id(partitions: &str, id: &str) -> String {
    format!("sed -i 's/topic_id: .*/topic_id: {id}/' {partitions}/partition.metadata")
}

fn plan_names_topics_that_it_does_not_keep(context: &Context) {
    let huge = "for node in n4 n5 n6; do mv $node/late-0 $node/late-2000000000; done";
    let done = restore_from_backup(
        context,
        &format!("{huge}; {}", set_topic_id("n4/t-0", OTHER_ID)),
    );
    let notes = done.notes("topic-not-kept");
    assert_eq!(notes.len(), 2, "{notes:#?}");
    assert!(notes[0].starts_with("topic late ") && notes[0].contains("not one that Kafka creates"));
    assert!(notes[1].starts_with(&format!("topic t with the id {OTHER_ID}")));
    assert!(notes[1].contains("another topic has its name"));
    assert_eq!(state(context, "new2")["topics"]["late"], Value::Null);

    // A `RemoveTopicRecord` in the source, which no broker has fetched.
    unpack_disaster(context, BACKUP);
    let id = topic_id(context, "late");
    append_record(context, &[&[1, 9, 0], &id.as_bytes()[..], &[0]].concat());
    let done = restore(context, &WITH_BROKERS);
    let stray = json!([{"topic": "late", "topicId": id}]);
    assert_eq!(done.plan["forecast"]["strayTopics"], stray);
    assert!(done.notes("topic-not-kept")[0].contains("the source has deleted it"));
    assert_eq!(state(context, "new2")["topics"]["late"], Value::Null);
}

/// Appends a record to the log of node 1, in the epoch of its last one.
fn append_record(context: &Context, value: &[u8]) {
    let end = state(context, "n1")["log"].take();
    let record = Record {
        value: Some(value.into()),
        ..Record::default()
    };
    let batch = Batch {
        base_offset: end["endOffset"].as_i64().unwrap(),
        partition_leader_epoch: end["epoch"].as_i64().unwrap().try_into().unwrap(),
        attributes: Attributes::DATA,
        last_offset_delta: 0,
        base_timestamp_ms: 1_800_000_000_000,
        max_timestamp_ms: 1_800_000_000_000,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: [record].into(),
    };
    let file = format!("n1/{}", super::SEGMENT);
    let log = fs::read(context.path(&file)).unwrap();
    context.write(&file, [log, batch.encode().unwrap()].concat());
}

/// Each of the three nodes has the log directories `d1` and `d2`.
fn unpack_two_directories(context: &Context) {
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell("rm n?/d?/*/*index", context.dir());
}

fn plan_refuses_a_part_of_a_broker(context: &Context) {
    unpack_two_directories(context);
    assert_eq!(plan(context, &["n1/d1"])["error"]["code"], "node-unfit");
    // The recorded cluster had deleted records just before the kill.
    let refused = plan(context, &["n1"]);
    let id = refused["forecast"]["oldRecordsId"].as_str().unwrap();
    let consent = format!("--accept-old-records={id}");
    assert_eq!(restore(context, &["n1", &consent]).nodes, [1, 2, 3]);
}

fn plan_refuses_a_broker_that_does_not_start(context: &Context) {
    unpack_disaster(context, TORN);
    shell("mkdir n5/lost+found", context.dir());
    let (answer, _) = quorum_json(context, &WITH_BROKERS, 3);
    assert_eq!(answer["findings"][0]["path"], "n5/lost+found");
    assert_eq!(plan(context, &WITH_BROKERS)["error"]["code"], "node-unfit");
}

fn quorum_answers_for_all_directories_of_a_node(context: &Context) {
    unpack_two_directories(context);
    let broker = |arguments: &[&str]| quorum_json(context, arguments, 0).0["brokers"][0].take();
    let entries = fs::read_dir(context.path("n1/d1")).unwrap();
    let entries = entries.chain(fs::read_dir(context.path("n1/d2")).unwrap());
    let directories = entries.filter(|entry| entry.as_ref().unwrap().path().is_dir());
    let all = broker(&["n1/d1", "n1/d2"]);
    // One is the metadata log, and one is being deleted.
    assert_eq!(all["replicas"], directories.count() - 2);
    assert_eq!(all["complete"], true);
    assert_eq!(broker(&["--log-dir", "n1/d2,n1/d1"]), all);
    assert_eq!(broker(&["n1/d1"])["complete"], false);
    // The flag says that the other disk is lost.
    let alone = broker(&["--log-dir", "n1/d1"]);
    assert_eq!(alone["complete"], true);
    assert_eq!(alone["findings"][0]["code"], "disk-missing");
    // Node 3 was not given, and could lead.
    let (answer, _) = quorum_json(context, &["n1/d1", "n2/d2", "n1/d2", "n2/d1"], 4);
    assert_eq!(answer["brokers"][0], all);
    assert_eq!(answer["brokers"][1]["directories"], 2);
}
