//! Tests what `restore apply` does to a damaged replica that has to lead.

use krabka_format_tests::golden::node_state;
use krabka_format_tests::storage::KafkaHome;

use crate::Cluster;

/// Damages the only replica of `orders-1`, whose segments begin at 0, 13 and 25, and restores the
/// node. `was` has the replica from before.
fn restored_after(damage: &str) -> Cluster {
    let cluster = Cluster(KafkaHome::without_jars());
    node_state("clean", cluster.0.path());
    cluster.shell(&format!(
        "cp -a d2/orders-1 was; cp d2/meta.properties was; (cd d2/orders-1; {damage})
        restore collect kit d1 d2; restore plan kit; restore apply kit --node-id 1 d1 d2"
    ));
    cluster
}

#[test]
fn a_corrupt_batch_is_cut_out_and_the_files_that_describe_it_are_set_aside() {
    // Each batch of this segment has 79 bytes.
    let cluster = restored_after("printf x | dd of=$(ls *13.log) bs=1 seek=150 conv=notrunc");
    cluster.shell(
        "{ head -c 79 was/*13.log; tail -c +159 was/*13.log; } | cmp - d2/orders-1/*13.log
        for name in 00.log 00.index 25.log 13.snapshot; do cmp was/*$name d2/orders-1/*$name; done
        cmp was/meta.properties d2/meta.properties",
    );
    let later =
        "cd d2/orders-1; ls | grep -E '(13|25|30)\\.(index|timeindex)|(25|30)\\.snap' || true";
    assert_eq!(cluster.shell(later), "");
}

#[test]
fn the_plan_reports_each_kind_of_missing_record() {
    for damage in [
        "printf x | dd of=$(ls *13.log) bs=1 seek=150 conv=notrunc",
        "printf x | dd of=$(ls *00.log) bs=1 seek=70 conv=notrunc",
        "rm *00.*",
        "rm *00.*; echo x >leader-epoch-checkpoint",
    ] {
        let cluster = restored_after(damage);
        let plan = cluster.restore_json("plan kit");
        assert_eq!(plan["forecast"]["losses"][0]["topic"], "orders", "{damage}");
    }
}

/// That segment would move the end of the log past offsets that the log does not have.
#[test]
fn an_empty_segment_beyond_the_last_record_is_set_aside_too() {
    let cluster = restored_after(
        "printf x | dd of=$(ls *13.log) bs=1 seek=150 conv=notrunc; : >00000000000000000040.log",
    );
    cluster.shell("test ! -e d2/orders-1/*40.log");
}

/// A torn last batch is normal after a crash, and Kafka truncates it.
#[test]
fn a_torn_last_batch_is_left_to_kafka() {
    let cluster = restored_after(
        "truncate -s -10 *25.log; cp *25.log ../../was
        rm *30.snapshot ../../d?/{.kafka_clean*,re*-checkpoint}",
    );
    cluster.shell("cmp was/*25.log d2/orders-1/*25.log");
}
