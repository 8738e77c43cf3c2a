//! Tests individual findings of `doctor`, and `--ignore`.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::doctor::{doctor, findings, json};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::UsedDiskCase;
use serde_json::Value;

use crate::verdicts::apply_remedies;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            doctor_lets_an_operator_accept_a_loss,
            doctor_hides_no_loss_behind_an_accepted_one,
            doctor_names_the_stray_directories,
            doctor_keeps_the_log_cleaner_alive,
            a_standalone_voter_without_its_checkpoint_fails,
            a_controller_without_voters_fails_only_if_it_is_alone,
            doctor_advises_a_format_with_kafka_version,
            doctor_reads_quorum_state_as_krabka_does,
            retention_interrupted_by_a_kill_is_not_a_loss,
            a_checkpoint_of_a_deleted_topic_is_no_evidence
        ]
    )
}

pub(crate) fn codes(answer: &Value) -> Vec<&Value> {
    findings(answer)
        .iter()
        .map(|finding| &finding["code"])
        .collect()
}

fn doctor_lets_an_operator_accept_a_loss(context: &Context) {
    node_state("partition-removed", context.dir());
    doctor(context, &["--ignore=records-missing", "d1", "d2"]).assert_code(3);
    doctor(context, &["--ignore=partition-mising", "d1", "d2"]).assert_code(2);
    let arguments = ["--ignore=foreign-name,partition-missing", "d1", "d2"];
    doctor(context, &arguments)
        .assert_code(0)
        .assert_stdout_contains("degraded (ignored): ");
    let answer = json(context, &arguments);
    assert_valid("doctor", &answer);
    assert_eq!(answer["verdict"], "degraded");
    assert_eq!(findings(&answer)[0]["ignored"], true);
    // `--ignore` cannot accept a finding that stops the node.
    context.create("d1/lost+found");
    doctor(context, &arguments).assert_code(3);
}

fn doctor_hides_no_loss_behind_an_accepted_one(context: &Context) {
    UsedDiskCase::named("txnindex-removed").unpack(context.dir());
    shell("rm d2/tx-0/*23.*; chmod o-rwx d1", context.dir());
    let [gap, aborted] = [
        "--ignore=records-missing",
        "--ignore=aborted-records-served",
    ];
    doctor(context, &[gap, "d1", "d2"]).assert_code(3);
    doctor(context, &[aborted, "d1", "d2"]).assert_code(3);
    let answer = json(context, &[gap, aborted, "d1", "d2"]);
    assert_eq!(
        codes(&answer),
        ["records-missing", "aborted-records-served"]
    );
    assert_eq!(answer["exitCode"], 0);
}

fn doctor_names_the_stray_directories(context: &Context) {
    node_state("stray-suffix-dir", context.dir());
    doctor(context, &["d1", "d2"])
        .assert_code(0)
        .assert_stdout_contains("-stray has records up to offset 29 of the topic old");
}

/// `tests/kafka/tests/doctor/used_disks.rs` starts a node after the same commands.
fn doctor_keeps_the_log_cleaner_alive(context: &Context) {
    UsedDiskCase::named("killed-during-dir-move").unpack(context.dir());
    // The recorded node had also deleted two records just before the kill.
    shell(
        "printf '0\\n1\\nre 0 2\\n' >d1/log-start-offset-checkpoint",
        context.dir(),
    );
    apply_remedies(context, &json(context, &["d1", "d2"]));
    doctor(context, &["d1", "d2"]).assert_code(0);
    assert!(!context.dir().join("d2/cleaner-offset-checkpoint").exists());
}

/// Kafka 4.3.1 finds no controller to register with, and exits.
fn a_standalone_voter_without_its_checkpoint_fails(context: &Context) {
    let flags =
        "--kafka-version=4.4.0 -r4.3 -s --controller-listener=h:1 --node-id=1 --log-dir=@/a";
    run_line(context, &format!("{flags} -t {CLUSTER}")).assert_code(0);
    shell("rm a/__*/*.checkpoint; chmod 755 a/__*", context.dir());
    assert_eq!(json(context, &["a"])["verdict"], "fails");
}

/// One voter of three fetches the voters from the leader that the other two elect.
fn a_controller_without_voters_fails_only_if_it_is_alone(context: &Context) {
    for (file, servers) in [("alone", "k1:1"), ("three", "k1:1,k2:1,k3:1")] {
        let config = format!(
            "process.roles=controller\nnode.id=1\nlog.dirs=a\nlisteners=CONTROLLER://k1:1\n\
             controller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers={servers}\n"
        );
        context.write(file, config);
    }
    let voters = "1@k1:1:JEXY6aqzQY-32P5TStzaFg,2@k2:1:MvDxzVmcRsaTz33bUuRU6A,\
                  3@k3:1:07R5amHmR32VDA6jHkGbTA";
    let flags = format!("--kafka-version=4.3.1 --initial-controllers={voters} --node-id=1");
    run_line(context, &format!("{flags} --log-dir=@/a -t {CLUSTER}")).assert_code(0);
    let verdict = |file| json(context, &["--kafka-version=4.3.1", "-c", file])["verdict"].clone();

    shell("rm a/__*/*.checkpoint; chmod 700 a/__*", context.dir());
    assert_eq!(verdict("alone"), "fails");
    // A third-party runtime shows no modes, and so takes the directory for an open one.
    if !context.form().is_third_party() {
        assert_eq!(verdict("three"), "starts");
        let report = json(context, &["a"]).to_string();
        assert!(!report.contains("zero checkpoint"), "{report}");
    }
}

fn doctor_advises_a_format_with_kafka_version(context: &Context) {
    let flags = "-r4.1 -s --controller-listener=h:1 --node-id=1 --log-dir=@/a";
    run_line(context, &format!("{flags} -t {CLUSTER}")).assert_code(0);
    for (flag, expected) in [
        ("--kafka-version=4.3.1", "and --kafka-version 4.3.1."),
        (
            "--broker=kafka",
            "(4.1 or later to keep metadata.version 4.1-IV1)",
        ),
    ] {
        let answer = json(context, &[flag, "a"]);
        let advice = findings(&answer)[0]["remedy"].to_string();
        assert!(advice.contains(expected), "{advice}");
    }
}

/// The fields are those that krabka's `save_quorum_state` writes.
fn doctor_reads_quorum_state_as_krabka_does(context: &Context) {
    let flags = format!("-s --controller-listener=h:1 --node-id=1 -t {CLUSTER} --log-dir=@/a");
    run_line(context, &flags).assert_code(0);
    let election = r#""leaderId":1,"leaderEpoch":2,"votedId":1"#;
    let dynamic = format!(r#"{election},"votedDirectoryId":"{CLUSTER}","data_version":1"#);
    let voters = r#""appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0"#;
    let of_cluster = |id: &str| format!(r#"{{"clusterId":"{id}",{election},{voters}}}"#);
    for (text, verdict) in [
        (format!("{{{dynamic}}}"), "starts"),
        (format!("{{\n{dynamic}\n}}\n"), "starts"),
        (of_cluster("01020304-0506-0708-090a-0b0c0d0e0f10"), "starts"),
        (of_cluster("01020304-0506-0708-090a-0b0c0d0e0f11"), "fails"),
        (String::new(), "fails"),
        (format!("{{{dynamic}"), "fails"),
        (format!("{{{dynamic}}}\0\0"), "fails"),
        (format!(r#"{{{dynamic},"more":1}}"#), "fails"),
        (format!(r#"{{{election},"data_version":2}}"#), "fails"),
    ] {
        context.write("a/__cluster_metadata-0/quorum-state", &text);
        assert_eq!(json(context, &["a"])["verdict"], verdict, "{text}");
    }
    doctor(context, &["--roles=broker", "a"]).assert_code(0);
}

/// Kafka has renamed the first segments of `ret-0`, but not yet written its shorter list of epochs.
fn retention_interrupted_by_a_kill_is_not_a_loss(context: &Context) {
    UsedDiskCase::named("rich-killed").unpack(context.dir());
    context.write("d1/ret-0/leader-epoch-checkpoint", "0\n1\n0 0\n");
    doctor(context, &["d1", "d2"]).assert_code(0);
    shell("rm d1/ret-0/*.deleted", context.dir());
    assert_eq!(codes(&json(context, &["d1", "d2"]))[0], "records-missing");
}

/// The topic `re` was deleted and created again. The node was killed while the high watermark of
/// `re-0` was still that of the deleted topic, 36, and then started without a loss.
fn a_checkpoint_of_a_deleted_topic_is_no_evidence(context: &Context) {
    UsedDiskCase::named("healthy-recreated-topic-killed").unpack(context.dir());
    for (change, is_short) in [
        ("true", false),
        // A clean shutdown writes current checkpoints.
        ("touch d1/.kafka_cleanshutdown", true),
        // Kafka writes the recovery points as soon as it has renamed the old directory.
        (
            "rm d1/.kafka_clean*; sed -i 's/^re 0 2/re 0 36/' d1/recovery*",
            true,
        ),
        (
            "mkdir d1/re-0.15c50902c5f64dfb95716f11673359ab-delete",
            false,
        ),
    ] {
        shell(change, context.dir());
        let answer = json(context, &["d1", "d2"]);
        let is_reported = answer.to_string().contains("d1/re-0 ends at offset");
        assert_eq!(is_reported, is_short, "{change}: {answer:#}");
    }
}
