//! Tests a node that has a partition's name in two log directories. The result must not depend on
//! which directory comes first.

use crate::deleted_records::{orders_at_15, probable_starts, purged_survivor};

/// `leave FROM TO` copies a partition, as the leftover of an earlier topic with the same name.
const LEAVE: &str = r"leave() {
    cp -r n3/$1 n3/$2
    printf 'version: 0\ntopic_id: Q00000000000000000001A' >n3/$2/partition.metadata
    printf '0\n1\n0 0\n' >n3/$2/leader-epoch-checkpoint
}";

#[test]
fn the_leftover_of_an_earlier_topic_does_not_describe_the_replica() {
    let cluster = purged_survivor();
    cluster.shell(&format!(
        "{LEAVE}; leave d2/orders-0 d1/orders-0; leave d1/orders-1 d2/orders-1
        restore collect kit -c server.properties"
    ));
    assert_eq!(probable_starts(&cluster), orders_at_15(&[0, 1, 2]));
}

/// The salvage of a corrupt `leader-epoch-checkpoint` moves that file aside.
#[test]
fn a_salvage_changes_the_replica_and_not_the_leftover() {
    for [replica, leftover] in [["d2/two-1", "d1/two-1"], ["d1/two-0", "d2/two-0"]] {
        purged_survivor().shell(&format!(
            "{LEAVE}; leave {replica} {leftover}; cp -r n3/{leftover} before
            echo corrupt >n3/{replica}/leader-epoch-checkpoint
            restore collect kit -c server.properties; plan_with_old_records
            restore apply kit -c server.properties
            test ! -e n3/{replica}/leader-epoch-checkpoint; diff -r before n3/{leftover}"
        ));
    }
}

/// The ledger has 10 records of each partition of `two`.
#[test]
fn the_report_of_quorum_has_the_later_of_two_copies() {
    let cluster = purged_survivor();
    cluster.shell("cp -r n3/d1/two-0 n3/d2; cp -r n3/d2/two-1 n3/d1");
    cluster.shell("truncate -s 0 n3/d1/two-0/*.log n3/d2/two-1/*.log");
    let answer = cluster.run_json("quorum", "--log-dir n3/d1,n3/d2");
    let topics = answer["report"]["facts"]["partitions"]["holdings"]["topics"].as_array();
    let mut topics = topics.unwrap().iter();
    let topic = topics.find(|topic| topic["name"] == "two").unwrap();
    let replicas = topic["replicas"].as_array().unwrap().iter();
    let ends: Vec<_> = replicas.map(|row| row[2].as_i64().unwrap()).collect();
    assert_eq!(ends, [10, 10]);
}
