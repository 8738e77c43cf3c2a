//! Tests that `doctor` detects disks on which a node starts without an error, but from an older
//! state.

use krabka_format_tests::cases_in;
use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

/// A node, with an earlier backup of its log directories in `monday`.
const WITH_BACKUP: &str = "backups/life.tar.gz";
const KILLED: &str = "used-disks/rich-kill.tar.gz";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases_in!(
        suite,
        &[Form::Native],
        "the rules are the same in every form, and only this one repairs",
        [
            doctor_finds_a_disk_of_an_earlier_run,
            doctor_finds_emptied_metadata_segments,
            doctor_finds_start_offsets_left_behind
        ]
    )
}

fn diagnose(context: &Context, archive: &str, change: &str) -> Value {
    shell("rm -rf ./*", context.dir());
    unpack(archive, context.dir());
    shell(change, context.dir());
    json(context, &["d1", "d2"])
}

fn mentions(answer: &Value, words: &str) -> bool {
    findings(answer)
        .iter()
        .any(|finding| finding.to_string().contains(words))
}

#[track_caller]
fn assert_degraded(answer: &Value, words: &str) {
    assert!(
        answer["verdict"] == "degraded" && mentions(answer, words),
        "{answer:#}"
    );
}

fn doctor_finds_a_disk_of_an_earlier_run(context: &Context) {
    let answer = diagnose(context, WITH_BACKUP, "rm -r d2; cp -a monday/d2 .");
    assert_degraded(
        &answer,
        "epoch 12, and that of d1 has 109. It lacks reborn-0.",
    );
    let answer = diagnose(context, WITH_BACKUP, "rm -r d1; cp -a monday/d1 .");
    assert_degraded(&answer, "the only voter's metadata log");
    // The partition has had no write since, so only its leader epoch shows its age.
    let answer = diagnose(
        context,
        WITH_BACKUP,
        "rm -r d1/idle-0; cp -a monday/d1/idle-0 d1",
    );
    assert_degraded(&answer, "its last leader epoch is 0");
    for healthy in [
        "true",
        "rm -r d1 d2; cp -a monday/d? .",
        ": > d2/.kafka_cleanshutdown",
        "sed -i s/109/-1/ d2/.kafka_cleanshutdown",
    ] {
        let answer = diagnose(context, WITH_BACKUP, healthy);
        assert_eq!(answer["verdict"], "starts", "{healthy}");
    }
    // A copy of the running node looks the same.
    let answer = diagnose(context, WITH_BACKUP, "rm d2/.kafka_cleanshutdown");
    assert_eq!(answer["verdict"], "unknown");
    let unregistered = "sed -i s/109/12/ d2/.kafka_cleanshutdown
        sed -i s/^directory.id=.*/directory.id=AQIDBAUGBwgJCgsMDQ4PEA/ d2/meta.properties";
    let answer = diagnose(context, WITH_BACKUP, unregistered);
    assert!(!mentions(&answer, "earlier run"));
}

fn doctor_finds_emptied_metadata_segments(context: &Context) {
    for (change, evidence) in [
        ("truncate -s0 *.log", "the segment before it"),
        ("rm *234*; truncate -s0 *172.log", "its index has entries"),
        (
            "rm *234*; truncate -s0 *172.log *172.index",
            "a snapshot was taken",
        ),
    ] {
        let script = format!("cd d1/__cluster_metadata-0; {change}");
        let answer = diagnose(context, KILLED, &script);
        assert_degraded(&answer, evidence);
    }
    // The snapshot covers the emptied segment in the first case. The second is a kill after a roll.
    let script = "truncate -s0 d1/__cluster_metadata-0/*172.log";
    let answer = diagnose(context, KILLED, script);
    assert_eq!(answer["verdict"], "starts");
    let rolled = "rm d?/.kafka_cleanshutdown; : > d1/__cluster_metadata-0/00000000000000000196.log";
    assert_eq!(diagnose(context, WITH_BACKUP, rolled)["verdict"], "starts");
}

fn doctor_finds_start_offsets_left_behind(context: &Context) {
    const FINDING: &str = "log start offset of erased-0, 15";
    const FILE: &str = "log-start-offset-checkpoint";
    let moved = format!(
        r"mv d1/erased-0 d1/idle-0 d1/users-0 d1/purged-0 d2; printf '0\n1\norders 1 3\n' > d2/{FILE}"
    );
    let answer = diagnose(context, WITH_BACKUP, &moved);
    assert_degraded(&answer, FINDING);
    assert!(run_script(context, answer["command"].as_str().unwrap()));
    let script = format!(r"printf '0\n2\norders 1 3\nerased 0 15\n' | cmp - d2/{FILE}");
    shell(&script, context.dir());
    assert_eq!(json(context, &["d1", "d2"])["verdict"], "starts");

    for harmless in [
        format!("mv d1/erased-0 d2; cp d1/{FILE} d2"),
        // An entry on a disk that the partition is not assigned to, as after Kafka's own move.
        format!(r"rm d2/*-offset-checkpoint; printf '0\n1\norders 1 5\n' > d1/{FILE}"),
        // After a kill, the entry may be that of the earlier topic `reborn`.
        format!(
            r"rm d?/.kafka_cleanshutdown; mv d2/reborn-0 d1; printf '0\n1\nreborn 0 5\n' > d2/{FILE}"
        ),
        // No segment has records before this offset.
        format!("mv d1/erased-0 d2; sed -i s/15/10/ d1/{FILE}"),
    ] {
        let answer = diagnose(context, WITH_BACKUP, &harmless);
        let is_reported = mentions(&answer, "lacks the log start offset");
        assert!(!is_reported, "{harmless}");
    }
}
