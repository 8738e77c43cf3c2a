//! Tests the recovery plans of `quorum`: each printed command must succeed. The suite `cluster`
//! follows plans on real clusters.

use std::collections::BTreeSet;
use std::fs;

use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::operator::follow;
use super::{ALL, ask, combined, disks, quorum, roles};

const MOVED: &str = "--new-addresses=1@a:9093,2@b:9093,3@[::1]:9093";

pub(super) fn cases(suite: Suite) -> Suite {
    suite
        .case("quorum_plans_for_a_lost_majority", lost_majority)
        .case("quorum_plans_from_the_log_of_a_broker", from_a_broker)
        .case("quorum_plans_for_lost_brokers", lost_brokers)
        .case("quorum_plans_for_new_addresses", new_addresses)
        .case("quorum_plans_nothing_that_is_unsafe", refusals)
        .case("quorum_prints_no_steps_for_a_log_that_does_not_load", unfit)
}

fn directory_id(context: &Context, directory: &str) -> String {
    let marker = fs::read_to_string(context.path(&format!("{directory}/meta.properties"))).unwrap();
    let mut lines = marker.lines();
    let id = lines.find_map(|line| line.strip_prefix("directory.id="));
    id.unwrap().into()
}

/// Asserts that these directories are all the voters of one quorum, and returns the voters.
fn assert_quorum(context: &Context, directories: &[&str]) -> Value {
    let (mut answer, _) = ask(context, directories, 0);
    assert_eq!(answer["canElect"], true, "{answer:#}");
    let mut rows = answer["nodes"].as_array().unwrap().iter();
    assert!(rows.all(|row| row["status"] != "NotGiven"), "{answer:#}");
    answer["voters"].take()
}

fn assert_refused(context: &Context, arguments: &[&str], exit: u8, why: &str) {
    let (answer, _) = ask(context, arguments, exit);
    assert_eq!(answer["recovery"]["steps"], json!([]), "{answer:#}");
    let is_about_flags = exit == 0 && !why.contains("can still elect");
    assert_eq!(answer["recovery"]["askAgain"], is_about_flags, "{why}");
    let text = quorum(context, arguments).stdout;
    assert_eq!(text.contains("There is no plan yet."), is_about_flags);
    assert_ne!(text.contains("There is no forecast"), is_about_flags);
    let refused = answer["recovery"]["refused"].as_str().unwrap();
    assert!(refused.contains(why), "{refused}");
}

fn lost_majority(context: &Context) {
    assert_eq!(
        roles(&disks(context, "three-leader-killed")),
        ["n3", "n2", "n1"]
    );
    let before = assert_quorum(context, &ALL);
    let plan = follow(context, &["n1", "n4"]);
    assert_eq!((plan.source, &*plan.restored), (1, &[2, 3][..]));
    assert!(plan.texts.contains("Keep it private"));
    let after = assert_quorum(context, &["n1", "new2", "new3", "n4"]);
    assert_eq!(after[0], before[0]);
    for lost in [1, 2] {
        assert_eq!(after[lost]["endpoints"], before[lost]["endpoints"]);
    }
    let ids = ["n2", "n3", "new2", "new3"].map(|node| directory_id(context, node));
    assert_eq!(BTreeSet::from(ids).len(), 4);
    assert_eq!(follow(context, &["n4", "n1"]).commands, plan.commands);
    let text = quorum(context, &["n1", "n4"]).stdout;
    assert_eq!(text.matches("krabka-format restore ").count(), 4);

    // Node 1 founded the quorum alone, and is one of two voters.
    disks(context, "voters-changed");
    assert_eq!(follow(context, &["n2", "n3", "n4"]).restored, [1]);
    assert_quorum(context, &["new1", "n2", "n4"]);

    disks(context, "static-idle");
    let plan = follow(context, &["n2", "n4"]);
    assert_eq!(plan.restored, [1, 3]);
    assert!(!plan.commands.contains("--initial-controllers"));
}

fn from_a_broker(context: &Context) {
    let [killed, ..] = roles(&disks(context, "three-leader-killed"));
    assert_eq!(follow(context, &[killed, "n4"]).source, 4);
    let plan = follow(context, &["n4", "--new-addresses=7@a:1,8@b:1,9@c:1"]);
    assert_eq!(plan.restored, [7, 8, 9]);
    assert_quorum(context, &["new7", "new8", "new9", "n4"]);
    for name in ["three-leader-killed", "static-idle"] {
        disks(context, name);
        let plan = follow(context, &["n4"]);
        assert_eq!((plan.source, &*plan.restored), (4, &[1, 2, 3][..]));
        assert_quorum(context, &["new1", "new2", "new3", "n4"]);
    }
}

fn lost_brokers(context: &Context) {
    combined(context);
    for (survivor, lost) in [("n1/d1", [2, 3]), ("n2/d1", [1, 3]), ("n3/d1", [1, 2])] {
        let plan = follow(context, &[survivor]);
        assert_eq!(plan.restored, lost);
        assert!(plan.texts.contains("unclean.leader.election.enable"));
    }
    disks(context, "three-leader-killed");
    assert_refused(
        context,
        &["n1"],
        0,
        "of broker 4 may have records that no survivor has",
    );
    assert_eq!(
        follow(context, &["n1", "--lost-brokers=4"]).restored,
        [2, 3, 4]
    );
}

fn new_addresses(context: &Context) {
    disks(context, "three-leader-killed");
    assert_eq!(
        follow(context, &[&ALL[..], &[MOVED]].concat()).restored,
        [1, 2, 3]
    );
    let voters = assert_quorum(context, &["new1", "new2", "new3", "n4"]);
    assert_eq!(voters[1]["endpoints"], json!(["CONTROLLER://b:9093"]));

    disks(context, "static-idle");
    let plan = follow(context, &[&ALL[..], &[MOVED]].concat());
    assert_eq!(plan.commands, "");
    assert!(
        plan.texts
            .contains("controller.quorum.voters=1@a:9093,2@b:9093,3@[")
    );
    assert_refused(
        context,
        &["n1", "n2", "n4", MOVED],
        0,
        "the quorum is static",
    );

    shell("rm -rf ./*", context.dir());
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell("rm n?/d?/*/*index", context.dir());
    let plan = follow(context, &["n1/d1", "n2/d1", "n3/d1", MOVED]);
    assert_eq!(plan.restored, [1, 2, 3]);
    assert!(!plan.commands.contains("--lost-nodes"));
    assert_quorum(context, &["new1", "new2", "new3"]);
}

fn refusals(context: &Context) {
    disks(context, "three-leader-killed");
    let voters = assert_quorum(context, &ALL);
    let kept = |at: usize| {
        voters[at]["endpoints"][0]
            .as_str()
            .unwrap()
            .replace("CONTROLLER://", "")
    };
    let one_moved = format!(
        "n1 n2 n3 n4 --new-addresses=1@{},2@{},3@c:1",
        kept(0),
        kept(1)
    );
    for (arguments, why) in [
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
        assert_refused(context, &arguments.split(' ').collect::<Vec<_>>(), 0, why);
    }
    assert_refused(
        context,
        &["n1", "n4", "misspelt"],
        3,
        "Resolve the findings",
    );
    shell(
        "sed -i s/id=2QID/id=2RID/ n2/meta.properties",
        context.dir(),
    );
    assert_refused(context, &["n1", "n2", "n4"], 3, "a different directory id");
    quorum(context, &["n1", "--new-addresses=1@a"]).assert_code(2);
}

/// A real node hangs on an empty last segment after a gap, and stops on the other two.
fn unfit(context: &Context) {
    for change in [
        ": > __cluster_metadata-0/00000000000000000099.log",
        "echo x > __cluster_metadata-0/partition.metadata",
        ": > bootstrap.checkpoint",
    ] {
        let [killed, _, follower] = roles(&disks(context, "three-leader-killed"));
        shell(&format!("cd {follower} && {change}"), context.dir());
        assert_refused(context, &[follower, "n4"], 3, "Resolve the findings");
        assert_refused(context, &[follower, killed], 3, "The source cannot be used");
    }
}
