//! Tests the verdicts and the advice for the real disks of `tests/data/false-starts`.
//!
//! `tests/kafka/tests/doctor/removed_disks.rs` follows the advice with a real node.

use krabka_format_tests::cases;
use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use crate::findings::codes;
use crate::verdicts::apply_remedies;

/// The directory id of `d2`.
const SECOND_DISK: &str = "TON03QxfQrekNBXsNkOU4w";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_start_without_a_disk_is_degraded_until_the_disk_is_back,
            a_merged_disk_has_lost_a_log_start_offset,
            aged_out_files_are_named_once_for_each_partition,
            an_interrupted_copy_is_to_be_completed_first,
            two_empty_copies_need_no_consent,
            a_controller_without_a_log_may_have_lost_it,
        ]
    )
}

fn diagnose(context: &Context, archive: &str) -> Value {
    unpack(&format!("false-starts/{archive}.tar.gz"), context.dir());
    diagnose_after(context, "true")
}

pub(crate) fn diagnose_after(context: &Context, change: &str) -> Value {
    shell(change, context.dir());
    json(context, &["-c", "server.properties"])
}

#[track_caller]
pub(crate) fn assert_finding(finding: &Value, consequence: &str, texts: &[&str]) {
    assert_eq!(finding["consequence"], consequence, "{finding:#}");
    for text in texts {
        assert!(finding.to_string().contains(text), "{text}: {finding:#}");
    }
}

fn a_start_without_a_disk_is_degraded_until_the_disk_is_back(context: &Context) {
    let answer = diagnose(context, "disk-dropped-then-started");
    assert_eq!(codes(&answer), ["disk-missing"]);
    let finding = &findings(&answer)[0];
    assert_finding(finding, "degraded", &[SECOND_DISK, "back in log.dirs"]);
    assert_eq!(finding["count"], 6);
    // This partition is empty too, but has always been on `d1`.
    assert!(!finding.to_string().contains("__transaction_state-1"));

    let answer = diagnose_after(context, "sed -i '/^log.dirs/s/$/,d2/' server.properties");
    apply_remedies(context, &answer);
    assert_eq!(diagnose_after(context, "true")["verdict"], "starts");
}

fn a_merged_disk_has_lost_a_log_start_offset(context: &Context) {
    let answer = diagnose(context, "merged-disks");
    assert_finding(&findings(&answer)[0], "degraded", &["'purged 0 25'"]);
    assert_eq!(findings(&answer)[0]["count"], 1);
    assert_finding(&findings(&answer)[1], "note", &[SECOND_DISK]);
    let add_line = "sed -i -e 2s/1/2/ -e '$a purged 0 25' big/log-start-offset-checkpoint";
    assert_eq!(diagnose_after(context, add_line)["verdict"], "starts");
}

fn aged_out_files_are_named_once_for_each_partition(context: &Context) {
    let answer = diagnose(context, "aged-out-files");
    let count = |partition: &str| {
        let texts = findings(&answer).iter().map(Value::to_string);
        texts.filter(|text| text.contains(partition)).count()
    };
    for damaged in [
        "orders-0", "orders-1", "users-0", "tx-0", "idle-0", "purged-0",
    ] {
        assert_eq!(count(damaged), 1, "{damaged}: {answer:#}");
    }
    for intact in ["late-0", "reborn-0", "__consumer_offsets-1"] {
        assert_eq!(count(intact), 0, "{intact}: {answer:#}");
    }
}

fn an_interrupted_copy_is_to_be_completed_first(context: &Context) {
    let answer = diagnose(context, "interrupted-copy");
    let texts = ["users-0 ends at offset 20", "has 40", "complete the copy"];
    assert_finding(&findings(&answer)[0], "degraded", &texts);
    assert!(answer["command"].is_null(), "{answer:#}");
}

fn two_empty_copies_need_no_consent(context: &Context) {
    let answer = diagnose(context, "two-empty-copies");
    assert!(!answer.to_string().contains("--accept-"), "{answer:#}");
    apply_remedies(context, &answer);
    assert_eq!(diagnose_after(context, "true")["verdict"], "starts");
}

fn a_controller_without_a_log_may_have_lost_it(context: &Context) {
    let answer = diagnose(context, "standalone-controller-log-lost");
    let texts = [
        "has lost its metadata log",
        "do not format: krabka-format restore",
    ];
    assert_finding(&findings(&answer)[0], "fails", &texts);
    let answer = diagnose_after(
        context,
        "sed -i s/bootstrap.servers=/voters=1@/ server.properties",
    );
    assert_finding(&findings(&answer)[0], "note", &["krabka-format quorum"]);
}
