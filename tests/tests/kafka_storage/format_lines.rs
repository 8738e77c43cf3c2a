//! Runs the model-labelled format commands of `tests/data/format-lines`, directly and through
//! `check`.

use krabka_format_tests::combined_node::{DYNAMIC, FORMAT, STATIC, node};
use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

/// Asserts the output of a row that `cases.tsv` describes only in prose.
fn assert_expected_output(name: &str, output: &ScriptOutput) {
    let text = match name {
        // Real clusters of such nodes work: see tests/kafka/tests/starts/strict.rs.
        "own-voter-entry-localhost-others-remote" => {
            "Note: --initial-controllers has voter 1 at localhost"
        }
        "one-directory-id-for-all-voters" => {
            "Note: voters 1, 2 and 3 of --initial-controllers have the same"
        }
        "empty-replaced-nodes-guards-nothing" => {
            "Note: without --found-until, --replaced-nodes guards only"
        }
        "new-metadata-volume-drop-in" => "set metadata.log.dir=",
        "corrected-voters-after-failed-start" => "was formatted with the voters 1@c1:9092:",
        "sample-id-note-prints-other-id" => "cluster id MkU3OEVBNTcwNTJENDM2Qk is a sample",
        "windows-drive" => "C:/kafka/data",
        _ => panic!("{name} has no expected text"),
    };
    output.assert_output(0, text);
}

#[test]
fn each_row_has_its_expected_result() {
    let table = golden::text("format-lines/cases.tsv");
    for row in table.lines().skip(1) {
        let [name, command, expected, why, _basis] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = KafkaHome::without_jars().bash(command);
        let refusal = match name {
            // The row ends with a `grep` in the file that was not written.
            "replaced-voter-keeps-old-directory-id" => 2,
            // Like Kafka's tool, the drop-in exits with 1 on any error.
            _ if command.contains("kafka-storage format") => 1,
            _ => 3,
        };
        match expected {
            "pass" => assert_eq!(output.exit, 0, "{name}: {why}: {output:#?}"),
            "refuse" => assert!(
                output.exit == refusal && output.stderr.contains("Warning: "),
                "{name}: {why}: {output:#?}"
            ),
            _ => assert_expected_output(name, &output),
        }
    }
}

/// The directory exists, so the path is a mistake.
#[test]
fn a_key_store_that_its_directory_lacks_is_a_warning() {
    let store = "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL\n\
                 ssl.keystore.location=pki/node.p12\nssl.keystore.password=tulip-4471\n";
    node(&[DYNAMIC, store])
        .bash(&format!("mkdir pki; {FORMAT} --standalone --strict"))
        .assert_output(1, "--ignore named-file-unreadable");
}

#[test]
fn check_reads_the_configuration_beside_a_flag_file() {
    let home = node(&[STATIC]);
    home.bash("mkdir nodes; mv server.properties nodes")
        .assert_output(0, "");
    for (flags, exit, text) in [
        ("--kafka-version 4.3.1 --strict", 0, "1 node checked"),
        (
            "--kafka-version 4.3.1 --standalone",
            2,
            "controller.quorum.voters",
        ),
        (
            "--kafka-version 4.3.1 -c absent",
            4,
            "needs the file absent",
        ),
    ] {
        home.write("nodes/cluster.nodes", format!("{FORMAT} {flags}\n"));
        home.bash("krabka-format check nodes/cluster.nodes")
            .assert_output(exit, text);
    }
}

/// The drop-in replacement takes these values from the configuration.
#[test]
fn no_advice_names_a_flag_that_the_command_lacks() {
    let flags = [
        "--log-dir",
        "--metadata-log-dir",
        "--node-id",
        "--controller-listener",
        "--kafka-version=4.4.0",
    ];
    for preparation in [
        "mkdir -p d1/lost+found",
        "mkdir -p d1/orders-0; touch d1/orders-0/00000000000000000000.log",
        "mkdir -p d1; echo version=x >d1/meta.properties",
        "mkdir -p d2/__cluster_metadata-0; echo x >d2/__cluster_metadata-0/00000000000000000000.log",
        "FORMAT -s --override log.dirs=d1/kafka",
        "FORMAT -s --override log.dirs=d2",
        "FORMAT -s --override node.id=2",
        "FORMAT -s -t other",
        "echo 'log.dirs=d1;d2' >>server.properties",
        "echo 'log.dirs=d1,d1/inner' >>server.properties",
        "echo 'log.dirs=d1,./d1' >>server.properties",
    ] {
        let home = node(&[DYNAMIC, "log.dirs=d1,d2\n"]);
        home.bash(&preparation.replace("FORMAT", FORMAT))
            .assert_output(0, "");
        let output = home.bash(&format!("{FORMAT} -s -g --strict --dry-run"));
        let named = flags.iter().find(|flag| output.stderr.contains(**flag));
        assert_eq!(named, None, "{preparation}: {output:#?}");
    }
}

/// Real clusters lose these records: see the rows `MetadataLost` of tests/kafka/tests/starts/strict.rs.
#[test]
fn strict_refuses_an_empty_metadata_log_beside_unformatted_partitions() {
    let voters = "-I 1@c1:9093:hV1n8sJ2R0eK4pL6tC9zXg,2@c2:9093:b7Qe2mT4SxW1y8Kc3NfUdw";
    let broker = "process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://:9092\n";
    for (lines, flags, codes) in [
        (&[DYNAMIC][..], voters, "replaced-voter"),
        (
            &[STATIC, broker],
            "",
            "directory-id-changed,metadata-log-missing",
        ),
        (&[DYNAMIC, broker], "-N", "directory-id-changed"),
    ] {
        let home = node(lines);
        home.bash("mkdir -p d1/orders-0; touch d1/orders-0/00000000000000000000.log")
            .assert_output(0, "");
        home.bash(&format!("{FORMAT} --strict {flags}"))
            .assert_output(1, "--strict refuses this format");
        for code in codes.split(',') {
            let others: Vec<&str> = codes.split(',').filter(|it| *it != code).collect();
            let variable = format!("KRABKA_FORMAT_IGNORE={}", others.join(","));
            home.bash(&format!("{variable} {FORMAT} --strict {flags}"))
                .assert_output(1, "--strict refuses this format");
        }
        let accepted = home.bash(&format!("{FORMAT} --strict {flags} --ignore {codes}"));
        assert_eq!(accepted.exit, 0, "{accepted:#?}");
    }
}

/// Beside a metadata log, a format writes no bootstrap records.
#[test]
fn a_file_named_catalog_is_not_a_log_segment() {
    let home = node(&[DYNAMIC]);
    home.bash("mkdir -p d1/__cluster_metadata-0; touch d1/__cluster_metadata-0/catalog")
        .assert_output(0, "");
    home.bash(&format!("{FORMAT} --standalone"))
        .assert_output(1, "catalog");
    assert!(!home.path().join("d1/meta.properties").exists());
}
