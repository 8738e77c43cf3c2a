//! Follows the advice on disks where it once ended nowhere. Real nodes wrote the disks in
//! `tests/data/dead-ends`, and the expected answers are model-labelled.

use krabka_format_tests::golden;
use krabka_format_tests::storage::{Home, ScriptOutput};

fn unpacked(name: &str) -> Home {
    let home = Home::bare();
    golden::unpack(&format!("dead-ends/{name}.tar.gz"), home.path());
    home
}

/// Returns both outputs as one line.
fn unwrapped(ran: &ScriptOutput) -> String {
    let words = ran
        .stdout
        .split_whitespace()
        .chain(ran.stderr.split_whitespace());
    words.collect::<Vec<_>>().join(" ")
}

#[test]
fn an_older_kafka_on_a_newer_disk_is_named_by_the_log_and_by_the_disk() {
    let home = unpacked("single-4.3.1");
    home.bash("krabka-format doctor server-3.9.1.log")
        .assert_output(3, "[level-not-supported]");
    home.bash("krabka-format doctor -c n1.properties")
        .assert_output(0, "Assumed: Apache Kafka 4.3 or later");
    home.bash("krabka-format doctor -c n1.properties --kafka-version 4.3")
        .assert_output(0, "starts");
    home.bash("krabka-format doctor -c n1.properties --kafka-version 4.2")
        .assert_output(3, "metadata.version=30");
}

#[test]
fn without_any_metadata_the_advice_ends_with_what_is_left() {
    let home = unpacked("no-metadata-3.9.1");
    let repaired = home.bash(
        "cd p3; for n in 1 2 3; do
            eval \"$(krabka-format doctor -c n$n.properties --cluster-id gTBb85_WRXu6oQgq-brTQw | grep -m1 '^ *krabka-format repair')\" &&
            krabka-format restore collect kit --metadata-log-dir n$n/data n$n/data || exit
        done",
    );
    repaired.assert_output(0, "The kit has nodes 1, 2, 3");
    home.bash("cd p3; krabka-format restore plan kit")
        .assert_output(3, "No survivor has");
    for command in ["restore plan kit", "quorum n?/data"] {
        let ran = home.bash(&format!("cd p3; krabka-format {command}"));
        let text = unwrapped(&ran);
        assert!(!text.contains("krabka-format doctor"), "{text}");
        for words in ["cannot rebuild", "serve nothing", "kafka-dump-log"] {
            assert!(text.contains(words), "{text}");
        }
    }
}

#[test]
fn a_node_with_records_and_without_any_topic_is_degraded() {
    let ran =
        unpacked("no-metadata-3.9.1").bash("cd p3after; krabka-format doctor -c n1.properties");
    assert!(ran.stdout.starts_with("degraded"), "{ran:?}");
    ran.assert_output(3, "no topic at all");
}

#[test]
fn copied_folders_without_their_log_start_offsets_are_degraded() {
    let home = unpacked("folders-only");
    let doctor = "krabka-format doctor -c server.properties";
    let ran = home.bash(doctor);
    ran.assert_output(3, "erased-0 begins at offset 15");
    assert!(!ran.stdout.contains("krabka-format repair"), "{ran:?}");
    home.write("d1/log-start-offset-checkpoint", "0\n1\nerased 0 15\n");
    home.bash(doctor).assert_output(0, "starts");
}

#[test]
fn the_plan_for_a_survivor_that_stopped_first_says_what_may_have_vanished() {
    let home = unpacked("stale-survivor-3.9.1");
    let ran = home.bash(
        "krabka-format restore collect kit backup3/data && krabka-format restore plan kit --lost-brokers 1,2 &&
         grep -x stale kit/finish.facts",
    );
    let text = unwrapped(&ran);
    assert_eq!(ran.exit, 0, "{text}");
    for words in [
        "groups and commits may have vanished",
        "stopped before the others",
    ] {
        assert!(text.contains(words), "{text}");
    }
}
