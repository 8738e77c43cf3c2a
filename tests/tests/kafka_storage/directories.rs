//! Tests `kafka-storage` on log directories that are not empty.

use krabka_format_tests::combined_node::{DYNAMIC, FORMAT, STATIC, node};
use krabka_format_tests::golden;
use krabka_format_tests::tree::Tree;

#[test]
fn formats_around_foreign_files_and_changes_none() {
    // `tests/data/node-states` shows that a node refuses a directory that is not a partition.
    for (entry, doctor_exit) in [
        ("README", 0),
        ("lost+found/x", 3),
        ("orders-0/00000000000000000000.log", 3),
    ] {
        let home = node(&[STATIC]);
        home.write(&format!("d1/{entry}"), "");
        let output = home.bash(&format!("{FORMAT} --ignore metadata-log-missing"));
        output.assert_output(0, "Formatting metadata directory d1");
        let name = entry.split(['/', '-']).next().unwrap();
        let warns = |line: &str| {
            line.contains(name)
                && (line.starts_with("Warning: ") || line.contains("kafka-storage doctor"))
        };
        assert_eq!(
            output.stderr.lines().any(warns),
            doctor_exit != 0,
            "{output:#?}"
        );
        assert_eq!(
            Tree::capture(&home.path().join("d1")).bytes(entry),
            Some(&b""[..])
        );
        let diagnosis = home.bash("kafka-storage doctor -c server.properties");
        assert_eq!(diagnosis.exit, doctor_exit, "{diagnosis:#?}");
    }
}

#[test]
fn finishes_an_interrupted_run_of_kafkas_tool() {
    const LOG: &str = "d1/__cluster_metadata-0/00000000000000000000-0000000000";
    for interruption in [
        "rm d1/meta.properties".to_owned(),
        "mv d1/meta.properties d1/meta.properties.tmp".to_owned(),
        "rm d1/meta.properties; mv d1/bootstrap.checkpoint{,.tmp}; rm -r d1/__*".to_owned(),
        format!("rm d1/meta.properties; mv {LOG}.checkpoint {LOG}-123456789.checkpoint.part"),
    ] {
        let home = node(&[DYNAMIC]);
        home.bash(&format!("{FORMAT} -s -r 3.9 && {interruption}"))
            .assert_output(0, "");
        home.bash(&format!("{FORMAT} -s"))
            .assert_output(0, "Formatting dynamic metadata voter");
        home.bash("krabka-format dump --verify d1")
            .assert_output(0, "");
        let metadata = &home.bash("krabka-format info --json d1").json()["metadata"];
        assert_eq!(
            metadata["features"]["metadata.version"], 30,
            "{interruption}"
        );
    }
}

#[test]
fn refuses_misconfigured_directories_and_changes_nothing() {
    for (lines, text) in [
        ("metadata.log.dir=\n", "metadata.log.dir is empty"),
        (
            "log.dirs=${DATA}/kafka\n",
            "no config provider has expanded",
        ),
        ("log.dirs=d1,old\n", "__cluster_metadata-0"),
    ] {
        let home = node(&[STATIC, lines]);
        home.write(
            "old/__cluster_metadata-0/00000000000000000000.log",
            "records",
        );
        let before = Tree::capture(home.path());
        home.bash(FORMAT).assert_output(1, text);
        assert_eq!(before.differences(&Tree::capture(home.path())), "");
    }
}

#[test]
fn doctor_lets_an_operator_accept_a_loss() {
    let home = node(&[STATIC, "log.dirs=d1,d2\n"]);
    golden::node_state("partition-removed", home.path());
    let doctor = |flags: &str| {
        home.bash(&format!(
            "kafka-storage doctor -c server.properties {flags}"
        ))
    };
    doctor("").assert_output(3, "degraded: ");
    doctor("--ignore partition-missing --ignore=wrong-index,cleaner-dies")
        .assert_output(0, "degraded (ignored): ");
    doctor("--ignore everything").assert_output(2, "there is no such code");
}

#[test]
fn doctor_takes_the_directories_and_the_id_from_the_file() {
    let home = node(&[STATIC, "log.dirs=d1,d2\n"]);
    golden::node_state("clean", home.path());
    let doctor = "kafka-storage doctor -c server.properties";
    assert_eq!(
        home.bash(&format!("{doctor} --json"))
            .assert_output(0, "")
            .json()["verdict"],
        "starts"
    );
    home.bash(&format!("sed -i s/=1/=2/ server.properties; {doctor}"))
        .assert_output(3, "node id 1");
}

/// A second set of bootstrap records would contradict the log.
#[test]
fn writes_only_meta_properties_beside_a_used_metadata_log() {
    const LOG: &str = "d1/__cluster_metadata-0";
    let home = node(&[DYNAMIC]);
    home.write(&format!("{LOG}/00000000000000000000.log"), "");
    home.bash("mkdir d1/orders-0").assert_output(0, "");
    let user = "SCRAM-SHA-256=[name=a,password=b]";
    let output = home.bash(&format!("{FORMAT} -s --json -S '{user}'"));
    let report = output.assert_output(0, "credentials-ignored").json();
    // The log may list the partition.
    assert!(!output.stdout.contains("new-cluster-beside-partitions"));
    assert_eq!(report["seeded"]["credentials"], serde_json::json!([]));
    assert_eq!(report["directories"][0]["before"], "empty");
    let files = home.bash("find d1 -type f | sort").stdout;
    assert_eq!(
        files,
        format!("{LOG}/00000000000000000000.log\nd1/meta.properties\n")
    );
}

#[test]
fn keeps_a_foreign_file_in_the_directory_of_the_metadata_log() {
    let home = node(&[DYNAMIC]);
    home.write("d1/__cluster_metadata-0/notes", "mine");
    home.bash(&format!("{FORMAT} -s")).assert_output(1, "");
    home.bash("cat d1/__cluster_metadata-0/notes")
        .assert_output(0, "mine");
}
