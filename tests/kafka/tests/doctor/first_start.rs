//! Nodes that were formatted with different cluster ids form a cluster after the printed steps.

use krabka_format_kafka_tests::cluster::{Host, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::bases::{CLUSTER_ID, configure};
use crate::disk::Disk;
use crate::node_runner::NodeRunner;
use crate::remedy;

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_node_with_another_cluster_id_joins_after_a_new_format() {
    let disk = Disk::empty();
    configure(disk.path(), 1, "broker,controller", &[1, 2]);
    configure(&disk.path().join("peers/2"), 2, "controller", &[1, 2]);
    shell(
        "sed -i 's/^cluster.id=..../cluster.id=abcd/' d?/meta.properties",
        disk.path(),
    );
    let mut host = Host::new(Release::V4_3_1, &disk.path().join("first.log"));
    for node in disk.nodes() {
        host.start(&node);
    }
    until("a refused vote", || {
        host.log().contains("INCONSISTENT_CLUSTER_ID").then_some(())
    });
    host.kill();

    let steps = format!(
        "krabka-format quorum peers/2/d1 d1 d2 >answers || true
         krabka-format doctor --cluster-id {CLUSTER_ID} d1 d2 >>answers || true
         cat answers >&2
         test $(grep -c 'holds no topic and no partition.*cluster id {CLUSTER_ID}' answers) = 2
         test $(grep -c 'restore collect' answers) = 0
         mkdir aside; mv d1 d2 aside
         krabka-format kafka-storage format --kafka-version 4.3.1 -c server.properties -t {CLUSTER_ID}"
    );
    remedy::run(&disk, &steps).unwrap();
    let mut runner = NodeRunner::new(Release::V4_3_1);
    runner.start(&disk);
    runner.assert_ready();
}
