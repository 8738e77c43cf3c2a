//! Tests how `quorum` and `doctor` report torn, lost and lagging replicas in a stopped cluster.

use serde_json::{Value, json};

use crate::{Cluster, ONE_LOST, POWER_CUT};

fn count_at_risk(answer: &Value, node: i32) -> usize {
    let risks = answer["risks"].as_array().unwrap().iter();
    risks
        .filter(|it| it["nodeId"] == node)
        .map(|it| it["partitions"].as_array().unwrap().len())
        .sum()
}

#[test]
fn a_torn_replica_is_a_loss_only_if_a_checkpoint_shows_it() {
    let cluster = Cluster::unpack(POWER_CUT);
    cluster.shell("for n in n?; do krabka-format quorum --json --log-dir $n >$n.json; done");
    for arguments in ["n?", "n?.json"] {
        let answer = cluster.run_json("quorum", arguments);
        assert_eq!(answer["exitCode"], 3);
        assert_eq!(
            [0, 1, 2].map(|node| count_at_risk(&answer, node)),
            [0, 0, 6]
        );
    }
    let text = cluster.shell(
        "rm n?/replication-offset-checkpoint; krabka-format quorum n? && exit 1; test $? = 4",
    );
    for words in [
        "t-0, t-1, t-2, u-0, u-1, u-2",
        "may never have been acknowledged",
        "restore collect",
    ] {
        assert!(text.contains(words), "{text}");
    }
    cluster.shell("cp -r n1/[tu]-? n2");
    assert_eq!(cluster.run_json("quorum", "n?")["findings"], json!([]));
    cluster.shell("rm -r n1/t-0");
    assert_eq!(cluster.run_json("quorum", "n?")["exitCode"], 3);
}

#[test]
fn a_lost_or_lagging_replica_is_named() {
    let answer = Cluster::unpack(ONE_LOST).run_json("quorum", "n?");
    assert_eq!(count_at_risk(&answer, 1), 9);
    assert!(!answer.to_string().contains("election-type"));
    let answer = Cluster::unpack("behind-4.3.1").run_json("quorum", "n?");
    assert_eq!(
        (count_at_risk(&answer, 2), &answer["exitCode"]),
        (9, &json!(0))
    );
}

#[test]
fn doctor_points_to_quorum_after_an_unclean_stop() {
    let text = Cluster::unpack(POWER_CUT).shell("krabka-format doctor n2");
    assert!(text.contains("krabka-format quorum"), "{text}");
}

/// Retention has emptied the topic `e`, so its replicas have no epoch in their batches.
#[test]
fn a_lagging_replica_of_an_emptied_topic_is_no_loss() {
    let cluster = Cluster::unpack("behind-4.3.1");
    cluster.shell("collect 0 1 2");
    let answer = cluster.restore_json("plan kit");
    assert_eq!(answer["exitCode"], 0, "{answer:#}");
}
