//! Tests that `repair` needs consent to restore records that may be deleted or foreign (INV-13).
//!
//! In `backups/life.tar.gz`, `monday` is a backup from before some deletions, and `staging` is
//! another cluster whose `idle-0` has the same offsets.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{ASIDE, findings, json};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use crate::misplaced_records::{finding_with, run_command};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            records_without_evidence_need_consent,
            records_with_evidence_need_no_consent,
            a_repair_folder_with_another_node_must_be_kept,
            a_backup_does_not_hide_a_newer_copy_without_topic_id,
            a_foreign_partition_is_not_adopted_beside_the_original
        ]
    )
}

/// Copies the node to `was`, runs the script `accident`, and returns the output of `doctor`.
fn diagnose_after(context: &Context, accident: &str) -> Value {
    unpack("backups/life.tar.gz", context.dir());
    let script = format!("mkdir was; cp -a d1 d2 was; {accident}");
    shell(&script, context.dir());
    let answer = json(context, &["d1", "d2"]);
    assert_valid("doctor", &answer);
    answer
}

fn records_without_evidence_need_consent(context: &Context) {
    for accident in [
        // The backup ends at the checkpoint, but all its records have expired.
        "cp -a monday/d2/drained-0 d1/x; rm -r d2/drained-0",
        "cp -a monday/d1/users-0 d1/x; rm d1/users-0/*00.log",
        "mkdir d1/x/idle-0; cp staging/d2/idle-0/*10.log d1/x/idle-0; rm d1/idle-0/*10.log",
        "mkdir d1/x/idle-0; cp staging/d2/idle-0/*10.log d1/x/idle-0; rm d1/idle-0/*10.*",
        "mkdir d1/x/idle-0; cp staging/d2/idle-0/*20.log d1/x/idle-0; rm d1/idle-0/*20.*",
        "cp -a monday/d1/__cluster_metadata-0 d1/x; rm -r d1/__cluster_metadata-0",
        "cp -a staging/d1/__cluster_metadata-0 d1/x; rm -r d1/__cluster_metadata-0",
        "rm -r d1/idle-0; cp -a staging/d2/idle-0 d1; rm d1/idle-0/partition.metadata",
        "rm d1/idle-0/*10.*; for f in staging/d2/idle-0/*10.log; do cp $f d1/idle-0/${f##*/}.1; done",
        "cp -a d2/orders-3 d1/x/orders-1; rm -r d2/orders-1",
        "rm -r d1/purged-0; cp -a monday/d1/purged-0 d1; gzip d1/purged-0/*.log",
        "echo x > d1/log-start-offset-checkpoint",
    ] {
        let context = &Context::new(context.form());
        let answer = diagnose_after(
            context,
            &format!("mkdir d1/x; {accident}; cp -a d1/x source"),
        );
        let mut commands = findings(&answer)
            .iter()
            .filter_map(|finding| finding["oldRecordsCommand"].as_str());
        let command = commands
            .next()
            .unwrap_or_else(|| panic!("{accident}: {answer:#}"));
        let before = context.tree();
        for flag in ["--finding", "--accept-loss"] {
            assert!(
                !run_script(context, &command.replace("--accept-old-records", flag)),
                "{accident}"
            );
        }
        context.assert_unchanged(&before);
        assert!(run_script(context, command), "{accident}");
        shell("diff -r d1/x source", context.dir());
    }
}

fn records_with_evidence_need_no_consent(context: &Context) {
    for accident in [
        "mv d1/users-0 d1/users-0.old",
        "mv d1/erased-0 d2/erased-0.old",
        "mv d1/__cluster_metadata-0 d1/metadata",
        "gzip d1/users-0/*.log d1/erased-0/*.log",
        "mkdir -p d1/x/idle-0; mv d1/idle-0/*10.* d1/x/idle-0",
        "cp -a monday/d1/erased-0 d1/erased-0.bak; rm d1/erased-0/*20.*",
        "cp -a monday/d1/purged-0 d1/purged-0.bak; mv d1/purged-0 d1/purged-0.new",
        "cp monday/d1/purged-0/*00.log d1/purged-0; gzip d1/purged-0/*.log",
    ] {
        let context = &Context::new(context.form());
        let answer = diagnose_after(context, accident);
        let command = answer["command"]
            .as_str()
            .unwrap_or_else(|| panic!("{accident}: {answer:#}"));
        assert!(run_script(context, command), "{accident}");
        let same_segments =
            "sums() { cksum d?/*-[0-9]/*.log; }; test \"$(sums)\" = \"$(cd was; sums)\"";
        shell(&format!("{same_segments} # {accident}"), context.dir());
    }
}

fn a_repair_folder_with_another_node_must_be_kept(context: &Context) {
    let moved = format!("d2/{ASIDE}/99a00af3/moved/controller");
    let accident = format!(
        "mkdir -p {moved}; sed s/node.id=1/node.id=7/ d1/meta.properties > {moved}/meta.properties"
    );
    let answer = diagnose_after(context, &accident).to_string();
    assert!(
        answer.contains("is the log directory of node 7"),
        "{answer}"
    );
    assert!(!answer.contains("can delete"), "{answer}");
}

fn a_foreign_partition_is_not_adopted_beside_the_original(context: &Context) {
    let accident = "mv d2/orders-1 d2/orders-1.prod; cp -a staging/d2/orders-1 d2";
    let answer = diagnose_after(context, accident).to_string();
    assert!(
        answer.contains("Another directory has the right topic id"),
        "{answer}"
    );
    assert!(!answer.contains("--accept-old-records"), "{answer}");
    shell("mv d2/orders-1 .", context.dir());
    run_command(context, &json(context, &["d1", "d2"])["command"]);
    shell("diff -r was/d2/orders-1 d2/orders-1", context.dir());
}

fn a_backup_does_not_hide_a_newer_copy_without_topic_id(context: &Context) {
    let accident = "cp -a monday/d1/users-0 d1/users-0.bak; mv d1/users-0 d1/users-0.new; rm d1/*.new/partition.metadata";
    let answer = diagnose_after(context, accident);
    let found = finding_with(&answer, "records-elsewhere");
    assert_eq!(
        found["paths"],
        serde_json::json!(["d1/users-0.bak", "d1/users-0.new"])
    );
    assert!(found["oldRecordsCommand"].is_null(), "{answer:#}");
}
