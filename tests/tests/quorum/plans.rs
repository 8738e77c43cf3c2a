//! Tests which survivor `quorum` names, and the nodes and voters of the restore that follows.

use std::collections::BTreeSet;

use krabka_format_tests::cases;
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::operator::{plan, restore};
use super::{NODES, quorum, quorum_json, roles, unpack_quorum};

const RESTORED: [&str; 4] = ["new1", "new2", "new3", "new4"];
const NEW_ADDRESSES: &str = "--new-addresses=1@a:9093,2@b:9093,3@[::1]:9093";

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            restores_a_lost_majority,
            restores_from_the_log_of_a_broker,
            restores_lost_brokers,
            restores_to_new_addresses,
            plans_nothing_that_is_unsafe,
            restores_no_log_that_does_not_load
        ]
    )
}

/// Asserts that these directories are all the voters of one quorum, and returns the voters.
fn assert_quorum(context: &Context, directories: &[&str]) -> Value {
    let (mut answer, _) = quorum_json(context, directories, 0);
    assert_eq!(answer["canElect"], true, "{answer:#}");
    let mut rows = answer["nodes"].as_array().unwrap().iter();
    assert!(rows.all(|row| row["status"] != "NotGiven"), "{answer:#}");
    answer["voters"].take()
}

#[track_caller]
fn assert_refused(context: &Context, arguments: &str, reason: &str) {
    let answer = plan(context, &arguments.split(' ').collect::<Vec<_>>());
    let message = answer["error"]["message"].to_string();
    assert!(message.contains(reason), "{arguments}: {answer:#}");
}

/// Asserts that `quorum` and `restore` agree on the source, and returns the restored nodes.
#[track_caller]
fn restore_from(context: &Context, source: i64, survivors: &[&str]) -> Vec<i64> {
    // The output for one node is its report, which needs no majority.
    let (answer, _) = quorum_json(context, survivors, if survivors.len() == 1 { 0 } else { 3 });
    assert_eq!(answer["recovery"]["survivor"], source, "{answer:#}");
    let done = restore(context, survivors);
    assert_eq!(done.source, source);
    done.nodes
}

fn restores_a_lost_majority(context: &Context) {
    assert_eq!(
        roles(&unpack_quorum(context, "three-leader-killed")),
        ["n3", "n2", "n1"]
    );
    let before = assert_quorum(context, &NODES);
    assert_eq!(quorum_json(context, &NODES, 0).0["recovery"], Value::Null);
    assert_eq!(restore_from(context, 1, &["n1", "n4"]), [1, 2, 3, 4]);
    let after = assert_quorum(context, &RESTORED);
    assert_eq!(after[0], before[0]);
    for lost in [1, 2] {
        assert_eq!(after[lost]["endpoints"], before[lost]["endpoints"]);
    }
    let ids = ["n2", "n3", "new2", "new3"]
        .map(|node| context.meta_properties(node)["directory.id"].clone());
    assert_eq!(BTreeSet::from(ids).len(), 4);
    let text = quorum(context, &["n1", "n4"]).stdout;
    assert!(text.contains("The best survivor is node 1."), "{text}");
    assert_eq!(text.matches("krabka-format restore ").count(), 4);

    // Node 1 bootstrapped the quorum alone, and is one of two voters.
    unpack_quorum(context, "voters-changed");
    restore(context, &["n2", "n3", "n4"]);
    assert_quorum(context, &["new1", "new2", "new4"]);

    unpack_quorum(context, "static-idle");
    assert_eq!(restore_from(context, 2, &["n2", "n4"]), [1, 2, 3, 4]);
    assert_quorum(context, &RESTORED);
}

fn restores_from_the_log_of_a_broker(context: &Context) {
    let [killed, ..] = roles(&unpack_quorum(context, "three-leader-killed"));
    restore_from(context, 4, &[killed, "n4"]);
    let done = restore(context, &["n4", "--new-addresses=7@a:1,8@b:1,9@c:1"]);
    assert_eq!(done.nodes, [4, 7, 8, 9]);
    assert_quorum(context, &["new7", "new8", "new9", "new4"]);
    for name in ["three-leader-killed", "static-idle"] {
        unpack_quorum(context, name);
        assert_eq!(restore_from(context, 4, &["n4"]), [1, 2, 3, 4]);
        assert_quorum(context, &RESTORED);
    }
}

fn restores_lost_brokers(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    assert_refused(context, "n1", "The kit has no report of node 4");
    let done = restore(context, &["n1", "--lost-brokers=4"]);
    assert_eq!(done.nodes, [1, 2, 3, 4]);
}

fn restores_to_new_addresses(context: &Context) {
    let moved = [&NODES[..], &[NEW_ADDRESSES]].concat();
    unpack_quorum(context, "three-leader-killed");
    restore(context, &moved);
    let voters = assert_quorum(context, &RESTORED);
    assert_eq!(voters[1]["endpoints"], json!(["CONTROLLER://b:9093"]));

    // A static quorum has its addresses only in the configuration.
    unpack_quorum(context, "static-idle");
    assert_eq!(
        restore(context, &moved).plan["forecast"]["lostNodes"],
        json!([])
    );
    assert_quorum(context, &RESTORED);
    let verified = std::fs::read_to_string(context.path("answer")).unwrap();
    assert!(verified.contains("controller.quorum.voters=1@a:9093,2@b:9093,3@["));
}

fn plans_nothing_that_is_unsafe(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    for (arguments, reason) in [
        (
            "n1 n4 --lost-brokers=4",
            "both survivors and declared lost: 4",
        ),
        ("n1 n4 --lost-brokers=9", "does not know them: 9"),
        ("n1 n4 --new-addresses=1@a:1,2@b:1", "It lacks: 3"),
        ("n1 n4 --new-addresses=1@a:1,2@b:1,9@c:1", "not voters: 9"),
        ("n4 --new-addresses=1@a:1,2@b:1,4@c:1", "which is a broker"),
        (
            "n1 n4 --controller-listener-name=other",
            "no usable address for node 1",
        ),
    ] {
        assert_refused(context, arguments, reason);
    }
}

/// A real node hangs on an empty last segment after a gap, and stops on a wrong topic id.
fn restores_no_log_that_does_not_load(context: &Context) {
    let damage = |change: &str| {
        unpack_quorum(context, "three-leader-killed");
        shell(
            &format!("cd n1/__cluster_metadata-0 && {change}"),
            context.dir(),
        );
        quorum_json(context, &["n1", "n4"], 3);
    };
    damage(": > 00000000000000000099.log");
    let refused = plan(context, &["n1", "n4"]);
    assert_eq!(refused["forecast"]["damagedLogs"][0]["nodeId"], 1);
    let id = refused["forecast"]["lossId"].as_str().unwrap();
    let done = restore(context, &["n1", "n4", &format!("--accept-loss={id}")]);
    assert_eq!(done.source, 4);
    assert_quorum(context, &RESTORED);
    // A restore copies only segments and snapshots.
    damage("echo x > partition.metadata");
    assert_eq!(restore(context, &["n1", "n4"]).source, 1);
    assert_quorum(context, &RESTORED);
}
