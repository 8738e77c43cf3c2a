//! Tests that `doctor`, `quorum` and `restore` give usable advice for disks that `repair` cannot
//! fix. Real nodes wrote the disks. The expected results are model-labelled.

use krabka_format_tests::golden;
use krabka_format_tests::plain_cases;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, run_in_copy};
use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    plain_cases!(
        suite,
        [
            detects_a_downgrade_from_the_log_and_from_the_disk,
            advises_salvaging_records_if_all_metadata_is_lost,
            a_node_with_records_and_without_any_topic_is_degraded,
            copied_partitions_without_log_start_offsets_are_degraded,
            the_plan_for_a_stale_survivor_lists_possible_losses,
            advises_no_format_for_a_node_with_data
        ]
    )
}

fn unpack_disks(name: &str) -> KafkaHome {
    let home = KafkaHome::without_jars();
    golden::unpack(&format!("commands/doctor/files/{name}.tar.gz"), home.path());
    home
}

/// Returns both outputs as one line.
fn as_one_line(output: &ScriptOutput) -> String {
    let words = output
        .stdout
        .split_whitespace()
        .chain(output.stderr.split_whitespace());
    words.collect::<Vec<_>>().join(" ")
}

fn detects_a_downgrade_from_the_log_and_from_the_disk() {
    let home = unpack_disks("single-4.3.1");
    home.bash("krabka-format doctor server-3.9.1.log")
        .assert_output(3, "[level-not-supported]");
    home.bash("krabka-format doctor --verbose -c n1.properties")
        .assert_output(0, "Assumed: Apache Kafka 4.3 or later");
    home.bash("krabka-format doctor -c n1.properties --kafka-version 4.3")
        .assert_output(0, "starts");
    home.bash("krabka-format doctor -c n1.properties --kafka-version 4.2")
        .assert_output(3, "metadata.version=30");
}

fn advises_salvaging_records_if_all_metadata_is_lost() {
    let home = unpack_disks("no-metadata-3.9.1");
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
        let output = home.bash(&format!("cd p3; krabka-format {command}"));
        let text = as_one_line(&output);
        assert!(!text.contains("krabka-format doctor"), "{text}");
        for words in ["cannot rebuild", "serve nothing", "kafka-dump-log"] {
            assert!(text.contains(words), "{text}");
        }
    }
}

fn a_node_with_records_and_without_any_topic_is_degraded() {
    let output =
        unpack_disks("no-metadata-3.9.1").bash("cd p3after; krabka-format doctor -c n1.properties");
    assert!(output.stdout.starts_with("degraded"), "{output:?}");
    output.assert_output(3, "no topic at all");
}

fn copied_partitions_without_log_start_offsets_are_degraded() {
    let home = unpack_disks("folders-only");
    let doctor = "krabka-format doctor -c server.properties";
    let output = home.bash(doctor);
    output.assert_output(3, "erased-0, whose first leader epoch begins at offset 15");
    assert!(
        !output.stdout.contains("krabka-format repair"),
        "{output:?}"
    );
    home.write("d1/log-start-offset-checkpoint", "0\n1\nerased 0 15\n");
    // The copied folders came without the file of the clean shutdown, as a live copy does.
    let output = home.bash(&format!("{doctor} --ignore partition-short"));
    output.assert_output(0, "d1 was not shut down cleanly");
}

fn the_plan_for_a_stale_survivor_lists_possible_losses() {
    let home = unpack_disks("stale-survivor-3.9.1");
    let output = home.bash(
        "krabka-format restore collect kit backup3/data && krabka-format restore plan kit --lost-brokers 1,2 &&
         grep -x stale kit/finish.facts",
    );
    let text = as_one_line(&output);
    assert_eq!(output.exit, 0, "{text}");
    for words in [
        "groups and commits may have vanished",
        "stopped before the others",
    ] {
        assert!(text.contains(words), "{text}");
    }
}

/// Recreates the cluster id mismatch, because the disks were recorded after it was fixed.
const CHANGE_CLUSTER_ID: &str = "sed -i 's/^cluster.id=..../cluster.id=abcd/' d2/meta.properties;";

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/quorum/files/{case}"), setup, arguments)
}

fn advises_no_format_for_a_node_with_data() {
    let setup = format!("{CHANGE_CLUSTER_ID} mkdir d2/orders-0;");
    run("fresh-ids-a", &setup, "quorum d1 d2").assert_output(3, "keep both directories");
    // A dedicated controller has topics, but no partitions.
    let home = KafkaHome::without_jars();
    golden::unpack("node-states/controller.tar.gz", home.path());
    let output = home.bash("krabka-format doctor --cluster-id AQIDBAUGBwgJCgsMDQ4PEA d1");
    output.assert_output(3, "Keep the directory");
}
