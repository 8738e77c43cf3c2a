//! Tests the recovery plans of `quorum`: each printed command must succeed. The suite `cluster`
//! follows plans on real clusters.

use std::collections::BTreeSet;

use krabka_format_tests::cases;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::operator::execute_plan;
use super::{NODES, quorum, quorum_json, roles, unpack_combined, unpack_quorum};

const NEW_ADDRESSES: &str = "--new-addresses=1@a:9093,2@b:9093,3@[::1]:9093";

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            quorum_plans_for_a_lost_majority,
            quorum_plans_from_the_log_of_a_broker,
            quorum_plans_for_lost_brokers,
            quorum_plans_for_new_addresses,
            quorum_plans_nothing_that_is_unsafe,
            quorum_prints_no_steps_for_a_log_that_does_not_load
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

fn assert_refused(context: &Context, arguments: &[&str], exit: u8, reason: &str) {
    let (answer, _) = quorum_json(context, arguments, exit);
    assert_eq!(answer["recovery"]["steps"], json!([]), "{answer:#}");
    let is_about_flags = exit == 0 && !reason.contains("can still elect");
    assert_eq!(answer["recovery"]["askAgain"], is_about_flags, "{reason}");
    let text = quorum(context, arguments).stdout;
    assert_eq!(text.contains("There is no plan yet."), is_about_flags);
    assert_ne!(text.contains("There is no forecast"), is_about_flags);
    let refused = answer["recovery"]["refused"].as_str().unwrap();
    assert!(refused.contains(reason), "{refused}");
}

fn quorum_plans_for_a_lost_majority(context: &Context) {
    assert_eq!(
        roles(&unpack_quorum(context, "three-leader-killed")),
        ["n3", "n2", "n1"]
    );
    let before = assert_quorum(context, &NODES);
    let plan = execute_plan(context, &["n1", "n4"]);
    assert_eq!((plan.source, &*plan.restored), (1, &[2, 3][..]));
    assert!(plan.texts.contains("Keep it private"));
    let after = assert_quorum(context, &["n1", "new2", "new3", "n4"]);
    assert_eq!(after[0], before[0]);
    for lost in [1, 2] {
        assert_eq!(after[lost]["endpoints"], before[lost]["endpoints"]);
    }
    let ids = ["n2", "n3", "new2", "new3"]
        .map(|node| context.meta_properties(node)["directory.id"].clone());
    assert_eq!(BTreeSet::from(ids).len(), 4);
    assert_eq!(execute_plan(context, &["n4", "n1"]).commands, plan.commands);
    let text = quorum(context, &["n1", "n4"]).stdout;
    assert_eq!(text.matches("krabka-format restore ").count(), 4);

    // Node 1 bootstrapped the quorum alone, and is one of two voters.
    unpack_quorum(context, "voters-changed");
    assert_eq!(execute_plan(context, &["n2", "n3", "n4"]).restored, [1]);
    assert_quorum(context, &["new1", "n2", "n4"]);

    unpack_quorum(context, "static-idle");
    let plan = execute_plan(context, &["n2", "n4"]);
    assert_eq!(plan.restored, [1, 3]);
    assert!(!plan.commands.contains("--initial-controllers"));
}

fn quorum_plans_from_the_log_of_a_broker(context: &Context) {
    let [killed, ..] = roles(&unpack_quorum(context, "three-leader-killed"));
    assert_eq!(execute_plan(context, &[killed, "n4"]).source, 4);
    let plan = execute_plan(context, &["n4", "--new-addresses=7@a:1,8@b:1,9@c:1"]);
    assert_eq!(plan.restored, [7, 8, 9]);
    assert_quorum(context, &["new7", "new8", "new9", "n4"]);
    for name in ["three-leader-killed", "static-idle"] {
        unpack_quorum(context, name);
        let plan = execute_plan(context, &["n4"]);
        assert_eq!((plan.source, &*plan.restored), (4, &[1, 2, 3][..]));
        assert_quorum(context, &["new1", "new2", "new3", "n4"]);
    }
}

fn quorum_plans_for_lost_brokers(context: &Context) {
    unpack_combined(context);
    for (survivor, lost) in [("n1/d1", [2, 3]), ("n2/d1", [1, 3]), ("n3/d1", [1, 2])] {
        let plan = execute_plan(context, &[survivor]);
        assert_eq!(plan.restored, lost);
        assert!(plan.texts.contains("unclean.leader.election.enable"));
    }
    unpack_quorum(context, "three-leader-killed");
    let reason = "of broker 4 may have records that no survivor has";
    assert_refused(context, &["n1"], 0, reason);
    let plan = execute_plan(context, &["n1", "--lost-brokers=4"]);
    assert_eq!(plan.restored, [2, 3, 4]);
}

fn quorum_plans_for_new_addresses(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    let plan = execute_plan(context, &[&NODES[..], &[NEW_ADDRESSES]].concat());
    assert_eq!(plan.restored, [1, 2, 3]);
    let voters = assert_quorum(context, &["new1", "new2", "new3", "n4"]);
    assert_eq!(voters[1]["endpoints"], json!(["CONTROLLER://b:9093"]));

    unpack_quorum(context, "static-idle");
    let plan = execute_plan(context, &[&NODES[..], &[NEW_ADDRESSES]].concat());
    assert_eq!(plan.commands, "");
    assert!(
        plan.texts
            .contains("controller.quorum.voters=1@a:9093,2@b:9093,3@[")
    );
    let reason = "the quorum is static";
    assert_refused(context, &["n1", "n2", "n4", NEW_ADDRESSES], 0, reason);

    shell("rm -rf ./*", context.dir());
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell("rm n?/d?/*/*index", context.dir());
    let plan = execute_plan(context, &["n1/d1", "n2/d1", "n3/d1", NEW_ADDRESSES]);
    assert_eq!(plan.restored, [1, 2, 3]);
    assert!(!plan.commands.contains("--lost-nodes"));
    assert_quorum(context, &["new1", "new2", "new3"]);
}

fn quorum_plans_nothing_that_is_unsafe(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    let voters = assert_quorum(context, &NODES);
    let address = |at: usize| {
        voters[at]["endpoints"][0]
            .as_str()
            .unwrap()
            .replace("CONTROLLER://", "")
    };
    let one_moved = format!(
        "n1 n2 n3 n4 --new-addresses=1@{},2@{},3@c:1",
        address(0),
        address(1)
    );
    for (arguments, reason) in [
        ("n1 n2 --lost-brokers=4", "can still elect"),
        (&one_moved, "can still elect"),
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
        assert_refused(
            context,
            &arguments.split(' ').collect::<Vec<_>>(),
            0,
            reason,
        );
    }
    let reason = "Resolve the findings";
    assert_refused(context, &["n1", "n4", "misspelt"], 3, reason);
    let script = "sed -i s/id=2QID/id=2RID/ n2/meta.properties";
    shell(script, context.dir());
    assert_refused(context, &["n1", "n2", "n4"], 3, "a different directory id");
    quorum(context, &["n1", "--new-addresses=1@a"]).assert_code(2);
}

/// A real node hangs on an empty last segment after a gap, and stops on the other two.
fn quorum_prints_no_steps_for_a_log_that_does_not_load(context: &Context) {
    for change in [
        ": > __cluster_metadata-0/00000000000000000099.log",
        "echo x > __cluster_metadata-0/partition.metadata",
        ": > bootstrap.checkpoint",
    ] {
        let [killed, _, follower] = roles(&unpack_quorum(context, "three-leader-killed"));
        shell(&format!("cd {follower} && {change}"), context.dir());
        assert_refused(context, &[follower, "n4"], 3, "Resolve the findings");
        assert_refused(context, &[follower, killed], 3, "The source cannot be used");
    }
}
