//! `verify --absent-nodes`: the cluster starts before every lost node is replaced.

use serde_json::{Value, json};

use crate::{Cluster, ONE_LOST};

fn next_steps(cluster: &Cluster, arguments: &str) -> String {
    cluster.restore_json(arguments)["next"].to_string()
}

#[test]
fn a_lost_node_may_be_absent_and_apply_later() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("collect 0 2; restore plan kit; apply 0 2");
    cluster.assert_refused("verify kit", "step-missing", "node 1");
    assert!(next_steps(&cluster, "verify kit").contains("verify kit --absent-nodes 1"));
    let answer = cluster.restore_json("verify kit --absent-nodes 1");
    assert_eq!(answer["exitCode"], 0);
    assert_eq!(answer["absentNodes"], json!([1]));
    assert_eq!(answer["unavailablePartitions"], json!({}));
    for words in [
        "Start nodes 0, 2,",
        "HOST:PORT --absent-nodes 1",
        "restore apply kit",
    ] {
        assert!(answer["next"].to_string().contains(words), "{answer:#}");
    }
    // The late node needs nothing but the kit.
    cluster.shell("mv n0 elsewhere; rm -r n2");
    assert!(next_steps(&cluster, "apply kit --node-id 1 n1").contains("start this node now"));
    cluster.shell("diff -r {elsewhere,n1}/__cluster_metadata-0; restore verify kit");
}

#[test]
fn a_survivor_or_an_unknown_node_may_not_be_absent() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("collect 0 2; restore plan kit; apply 0");
    cluster.assert_refused(
        "verify kit --absent-nodes 1",
        "step-missing",
        "receipt from node 2.",
    );
    cluster.shell("apply 1");
    cluster.assert_refused("verify kit --absent-nodes 2", "step-missing", "survivor");
    cluster.assert_refused("verify kit --absent-nodes 7", "usage", "nodes 0, 1, 2");
    assert!(!next_steps(&cluster, "verify kit").contains("--absent-nodes"));
}

#[test]
fn the_other_voters_need_a_majority() {
    let cluster = Cluster::unpack("clients-4.3.1");
    cluster.shell("collect 3; restore plan kit --lost-brokers 4; apply 3");
    cluster.assert_refused(
        "verify kit --absent-nodes 1,2,4",
        "step-missing",
        "majority",
    );
    assert!(!next_steps(&cluster, "verify kit").contains("--absent-nodes"));
    // Broker 4 has no vote.
    cluster.shell("apply 1; restore verify kit --absent-nodes 2,4");
}

#[test]
fn partitions_that_only_an_absent_node_can_lead_are_named() {
    let cluster = Cluster::unpack("clients-4.3.1");
    cluster.shell("collect 3 4; restore plan kit; apply 1 2 3 4");
    let state = cluster.state("n3");
    let first_replica = &state["topics"]["gone"]["partitions"]["0"]["replicas"][0];
    assert!(*first_replica == 1 || *first_replica == 2);
    for node_id in [1, 2] {
        let answer = cluster.restore_json(&format!("verify kit --absent-nodes {node_id}"));
        let is_leader = *first_replica == node_id;
        let expected = if is_leader { json!([0]) } else { Value::Null };
        assert_eq!(answer["unavailablePartitions"]["gone"], expected);
        assert_eq!(answer["summary"].to_string().contains("gone"), is_leader);
    }
}
