//! Tests the verdicts and the advice for the real disks of `tests/data/moved-disks`.
//!
//! `tests/kafka/tests/doctor/moved_disks.rs` follows the advice with a real node.

use krabka_format_tests::cases;
use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use crate::false_starts::{assert_finding, diagnose_after};
use crate::findings::codes;
use crate::verdicts::apply_remedies;

const SOURCE_REMOVED: &str = "source-removed-during-move";
const REMOUNTED: &str = "unmounted-started-remounted";
const CLONED: &str = "cloned-disk-both-listed";

/// The copy of `big-1` that Kafka was filling. It has 10 of the 25 records.
const FUTURE_LOG: &str = "d1/big-1.b8cb4af8ec2c4099b833b6485cbb7ad5-future";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_future_log_does_not_hide_the_loss_of_its_source,
            a_partition_moved_by_hand_must_reach_its_old_checkpoint,
            a_remounted_disk_starts_after_its_repair,
            a_remounted_disk_may_lack_the_writes_to_its_replacement,
            an_older_copy_of_a_remounted_disk_is_still_outdated,
            a_drain_by_hand_names_both_histories,
            the_worse_of_two_cloned_disks_leaves_log_dirs,
            a_disk_with_partitions_of_its_own_is_no_clone,
        ]
    )
}

/// Unpacks an archive into an emptied directory, changes it, and runs `doctor`.
fn diagnose(context: &Context, archive: &str, change: &str) -> Value {
    shell("rm -rf d1 d2 d3 retired under", context.dir());
    unpack(&format!("moved-disks/{archive}.tar.gz"), context.dir());
    diagnose_after(context, change)
}

fn a_future_log_does_not_hide_the_loss_of_its_source(context: &Context) {
    let save_first = &format!("First copy {FUTURE_LOG}");
    for (change, problem) in [
        ("true", "d2/big-1 is missing, although it reached offset 25"),
        // Without the source's entries, the future log's own records are the evidence.
        ("rm d2/re*-checkpoint", "it reached offset 10"),
        (
            "sed -i s/d1,d2/d1/ server.properties",
            "is on the disk with",
        ),
    ] {
        let answer = diagnose(context, SOURCE_REMOVED, change);
        assert_eq!(answer["verdict"], "degraded", "{change}");
        let is_of_source = |finding: &&Value| {
            let path = finding["path"].as_str();
            path.is_some_and(|path| path.ends_with("big-1"))
        };
        let finding = findings(&answer).iter().find(is_of_source).unwrap();
        assert_finding(finding, "degraded", &[problem, save_first]);
    }
    // The records return to the disk that has the partition's checkpoints.
    let answer = diagnose(context, SOURCE_REMOVED, "true");
    assert_finding(&findings(&answer)[1], "degraded", &["brings d2/big-1 back"]);
    // An empty future log has nothing to save.
    let answer = diagnose_after(context, &format!("truncate -s 0 {FUTURE_LOG}/0*"));
    assert_eq!(codes(&answer), ["partition-missing"]);
    assert!(!answer.to_string().contains(save_first), "{answer:#}");
}

fn a_partition_moved_by_hand_must_reach_its_old_checkpoint(context: &Context) {
    let moved = "sed -i s/,d3// server.properties; mv d2/big-1 d1";
    assert_eq!(diagnose(context, CLONED, moved)["verdict"], "starts");
    let answer = diagnose_after(context, "rm d1/big-1/*20.* d1/big-1/*25.*");
    let texts = ["d1/big-1 ends at offset 20, but its checkpoint has 25"];
    assert_finding(&findings(&answer)[0], "degraded", &texts);
}

/// Runs the repair that gives `d2` the directory id of its replacement, and then `doctor`.
fn diagnose_after_new_id(context: &Context, archive: &str, change: &str) -> Value {
    let answer = diagnose(context, archive, change);
    assert_eq!(codes(&answer), ["directory-id-changed"]);
    apply_remedies(context, &answer);
    diagnose_after(context, "true")
}

fn a_remounted_disk_starts_after_its_repair(context: &Context) {
    let answer = diagnose_after_new_id(context, REMOUNTED, "true");
    assert_eq!(answer["verdict"], "starts", "{answer:#}");
}

fn a_remounted_disk_may_lack_the_writes_to_its_replacement(context: &Context) {
    let answer = diagnose_after_new_id(context, "unmounted-written-remounted", "true");
    let texts = ["big-1", "nothing is lost", "Or that directory has records"];
    assert_finding(&findings(&answer)[0], "unknown", &texts);
    assert!(answer["command"].is_null(), "{answer:#}");
}

fn an_older_copy_of_a_remounted_disk_is_still_outdated(context: &Context) {
    let earlier_run = "sed -i s/149/7/ d2/.kafka_cleanshutdown";
    let answer = diagnose_after_new_id(context, REMOUNTED, earlier_run);
    assert_finding(&findings(&answer)[0], "degraded", &["d1 has 217. Any"]);
}

fn a_drain_by_hand_names_both_histories(context: &Context) {
    let histories = ["and nothing is lost", "Or it was left behind", "is wiped"];
    let restart = "until the node is restarted";
    let answer = diagnose(context, "drained-by-hand-complete", "true");
    assert_eq!(codes(&answer), ["disk-missing"]);
    let finding = &findings(&answer)[0];
    assert_finding(finding, "note", &histories);
    assert_finding(finding, "note", &[restart]);
    let empty = json!(["d1/__transaction_state-1", "d1/idle-1"]);
    assert_eq!(finding["paths"], empty);

    let answer = diagnose(context, "drained-by-hand-one-forgotten", "true");
    assert_eq!(codes(&answer), ["disk-missing"]);
    let finding = &findings(&answer)[0];
    assert_finding(finding, "note", &histories);
    assert_finding(finding, "note", &["idle-1, pay-1, __transaction_state-1."]);
    assert!(!finding.to_string().contains(restart), "{finding:#}");
}

fn the_worse_of_two_cloned_disks_leaves_log_dirs(context: &Context) {
    let undecided = "keep the one that the node has used last";
    for (change, advice) in [
        ("true", "Take d3 out of log.dirs"),
        ("rm -r d3/pay-1", "Take d3 out of log.dirs"),
        ("rm -r d2/pay-1", "Take d2 out of log.dirs"),
        (
            "rm d2/big-1/*20.* d2/big-1/*25.*",
            "Take d2 out of log.dirs",
        ),
        ("rm -r d2/pay-1 d3/big-1", undecided),
    ] {
        let answer = diagnose(context, CLONED, change);
        assert_eq!(codes(&answer), ["duplicate-directory-id"], "{change}");
        assert_finding(&findings(&answer)[0], "fails", &[advice]);
        assert!(!answer.to_string().contains("krabka-format repair"));
    }
    let answer = diagnose(context, CLONED, "rm -r d3; cp -a d1 d3");
    assert_finding(&findings(&answer)[0], "fails", &[undecided]);
    for rest in ["d2", "d3"] {
        assert_eq!(diagnose(context, CLONED, "true")["verdict"], "fails");
        assert_eq!(json(context, &["d1", rest])["verdict"], "starts");
    }
}

fn a_disk_with_partitions_of_its_own_is_no_clone(context: &Context) {
    let copied = "sed -i s/,d3// server.properties; cp -a d2/pay-1 d2/meta.properties d1";
    let answer = diagnose(context, CLONED, copied);
    let expected = ["duplicate-directory-id", "duplicate-partition"];
    assert_eq!(codes(&answer), expected);
    apply_remedies(context, &answer);
    assert_eq!(diagnose_after(context, "true")["verdict"], "starts");
}
