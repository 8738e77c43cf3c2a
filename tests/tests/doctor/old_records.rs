//! Tests that `repair` needs consent to restore records that may be deleted or foreign (INV-13).
//!
//! In `backups/life.tar.gz`, `monday` is a backup from before some deletions, and `staging` is
//! another cluster whose `idle-0` has the same offsets.

use krabka_format_tests::command_line::paste;
use krabka_format_tests::doctor::{ASIDE, findings, json};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("records_without_evidence_need_consent", need_consent)
        .case("records_with_evidence_need_no_consent", need_no_consent)
        .case("a_folder_with_another_node_cannot_go", other_node_aside)
        .case(
            "a_backup_does_not_hide_a_newer_copy_without_topic_id",
            newer_without_id,
        )
        .case(
            "a_foreign_partition_is_not_adopted_beside_the_original",
            swapped,
        )
}

fn after(context: &Context, accident: &str) -> Value {
    unpack("backups/life.tar.gz", context.dir());
    shell(
        &format!("mkdir was; cp -a d1 d2 was; {accident}"),
        context.dir(),
    );
    let answer = json(context, &["d1", "d2"]);
    assert_valid("doctor", &answer);
    answer
}

fn need_consent(context: &Context) {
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
        let answer = after(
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
                !paste(context, &command.replace("--accept-old-records", flag)),
                "{accident}"
            );
        }
        context.assert_unchanged(&before);
        assert!(paste(context, command), "{accident}");
        shell("diff -r d1/x source", context.dir());
    }
}

fn need_no_consent(context: &Context) {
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
        let answer = after(context, accident);
        let command = answer["command"]
            .as_str()
            .unwrap_or_else(|| panic!("{accident}: {answer:#}"));
        assert!(paste(context, command), "{accident}");
        let same_segments =
            "sums() { cksum d?/*-[0-9]/*.log; }; test \"$(sums)\" = \"$(cd was; sums)\"";
        shell(&format!("{same_segments} # {accident}"), context.dir());
    }
}

fn other_node_aside(context: &Context) {
    let moved = format!("d2/{ASIDE}/99a00af3/moved/controller");
    let accident = format!(
        "mkdir -p {moved}; sed s/node.id=1/node.id=7/ d1/meta.properties > {moved}/meta.properties"
    );
    let answer = after(context, &accident).to_string();
    assert!(
        answer.contains("is the log directory of node 7"),
        "{answer}"
    );
    assert!(!answer.contains("can delete"), "{answer}");
}

fn swapped(context: &Context) {
    let answer = after(
        context,
        "mv d2/orders-1 d2/orders-1.prod; cp -a staging/d2/orders-1 d2",
    )
    .to_string();
    assert!(
        answer.contains("Another directory has the right topic id"),
        "{answer}"
    );
    assert!(!answer.contains("--accept-old-records"), "{answer}");
    shell("mv d2/orders-1 .", context.dir());
    assert!(paste(
        context,
        json(context, &["d1", "d2"])["command"].as_str().unwrap()
    ));
    shell("diff -r was/d2/orders-1 d2/orders-1", context.dir());
}

fn newer_without_id(context: &Context) {
    let accident = "cp -a monday/d1/users-0 d1/users-0.bak; mv d1/users-0 d1/users-0.new; rm d1/*.new/partition.metadata";
    let answer = after(context, accident);
    let found = findings(&answer)
        .iter()
        .find(|finding| finding["code"] == "records-elsewhere")
        .unwrap();
    assert_eq!(
        found["paths"],
        serde_json::json!(["d1/users-0.bak", "d1/users-0.new"])
    );
    assert!(found["oldRecordsCommand"].is_null(), "{answer:#}");
}
