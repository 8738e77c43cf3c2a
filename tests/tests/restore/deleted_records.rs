//! Tests the warning that deleted records may come back. The suite `recovery` follows its advice.

use serde_json::{Value, json};

use crate::Cluster;

/// Node 3 was killed after `orders-0` to `-2` were purged up to offset 15, before the checkpoint.
pub(crate) fn purged_survivor() -> Cluster {
    Cluster::unpack_from("moved-disks", "survivor-purged-before-checkpoint")
}

pub(crate) fn orders_at_15(partitions: &[i32]) -> Value {
    let start = |index| json!({"topic": "orders", "partition": index, "offset": 15});
    partitions.iter().map(start).collect()
}

pub(crate) fn probable_starts(cluster: &Cluster) -> Value {
    let mut answer = cluster.restore_json("plan kit");
    let has_starts = answer["forecast"]["probableStarts"].is_array();
    assert_eq!(
        answer["exitCode"],
        if has_starts { 3 } else { 0 },
        "{answer:#}"
    );
    cluster.shell("plan_with_old_records");
    answer["forecast"]["probableStarts"].take()
}

fn offsets_file(cluster: &Cluster) -> Value {
    serde_json::from_str(&cluster.shell("cat kit/delete-records.json")).unwrap()
}

/// Applies the plan on the survivor and on two new nodes, and returns the last command of `verify`.
fn last_command(cluster: &Cluster) -> Value {
    cluster.shell("restore apply kit -c server.properties; mkdir n1 n2; apply 1 2");
    let answer = cluster.restore_json("verify kit");
    answer["next"].as_array().unwrap().last().unwrap()["command"].clone()
}

#[test]
fn a_purge_before_the_checkpoint_is_named_and_nothing_is_deleted() {
    for flag in ["", "--quick"] {
        let cluster = purged_survivor();
        let records = "sha256sum n3/d?/orders-?/* n3/d?/log-start-offset-checkpoint";
        let before = cluster.shell(records);
        cluster.shell(&format!("restore collect kit -c server.properties {flag}"));
        assert_eq!(probable_starts(&cluster), orders_at_15(&[0, 1, 2]));
        let text = cluster.shell("plan_with_old_records | tr -s ' \n' ' '");
        for words in [
            "probably begin",
            "orders-0 at offset 15, orders-1 at offset 15, orders-2 at offset 15.",
            "kafka-delete-records.sh",
        ] {
            assert!(text.contains(words), "{text}");
        }
        assert_eq!(
            offsets_file(&cluster),
            json!({"version": 1, "partitions": orders_at_15(&[0, 1, 2])})
        );
        assert_eq!(
            last_command(&cluster),
            "kafka-delete-records.sh --bootstrap-server HOST:PORT \
             --offset-json-file kit/delete-records.json"
        );
        assert_eq!(cluster.shell(records), before);
    }
}

#[test]
fn only_a_checkpoint_that_reaches_the_first_epoch_ends_the_warning() {
    let cluster = purged_survivor();
    cluster.shell(
        r"printf '0\n2\norders 1 15\norders 2 14\n' >n3/d1/log-start-offset-checkpoint
        restore collect kit -c server.properties",
    );
    assert_eq!(probable_starts(&cluster), orders_at_15(&[0, 2]));
    cluster.shell(
        r"sed -i s/14/15/ n3/d1/log-start-offset-checkpoint
        printf '0\n1\norders 0 15\n' >n3/d2/log-start-offset-checkpoint
        restore collect kit -c server.properties",
    );
    assert_eq!(probable_starts(&cluster), Value::Null);
    assert_eq!(offsets_file(&cluster)["partitions"], json!([]));
    assert!(last_command(&cluster).to_string().contains("finish.sh"));
}

/// Kafka refuses both an offset beyond the end of the log, and an internal topic.
#[test]
fn lists_only_deletions_that_kafka_accepts() {
    let cluster = purged_survivor();
    cluster.shell(
        r"printf '0\n1\n0 99\n' >n3/d2/orders-0/leader-epoch-checkpoint
        printf '0\n1\n0 5\n' >n3/d2/__transaction_state-0/leader-epoch-checkpoint
        restore collect kit -c server.properties",
    );
    let mut expected = orders_at_15(&[0, 1, 2]);
    expected[0]["offset"] = json!(40);
    assert_eq!(probable_starts(&cluster), expected);
}

/// Only node 4 has deleted the first 20 records of `erased`. With its checkpoint, it leads.
#[test]
fn a_trace_on_any_replica_counts_unless_the_leader_has_the_checkpoint() {
    let cluster = Cluster::unpack("five-4.3.1");
    let collect = "for n in n?; do restore collect kit $n; done";
    cluster.shell(collect);
    assert_eq!(probable_starts(&cluster), Value::Null);
    cluster.shell(&format!(
        r"printf '0\n0\n' >n4/log-start-offset-checkpoint; {collect}"
    ));
    assert_eq!(
        probable_starts(&cluster),
        json!([{"topic": "erased", "partition": 0, "offset": 20}])
    );
}

/// Kafka has copied the compacted `mvc-0` to `d1`. The copy's first segment is named 0, but its first
/// batch and its first epoch are at offset 1508.
#[test]
fn a_copy_of_a_compacted_log_is_no_deletion() {
    let cluster = Cluster::unpack_from("used-disks", "dir-move-kill");
    cluster.shell("rm -r d2/mvc-0 d2/cleaner-offset-checkpoint; restore collect kit d1 d2");
    let starts = probable_starts(&cluster).to_string();
    assert!(!starts.contains("mvc"), "{starts}");
}
