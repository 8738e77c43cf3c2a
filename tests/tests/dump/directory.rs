//! Dumps of a whole log directory.

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use super::support::{CHECKPOINT, CLUSTER, EVERY_TYPE, METADATA_SEGMENT, SEGMENT, kafka_dump, log};

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            dumps_a_formatted_directory,
            dumps_snapshots_before_segments,
            dumps_the_directory_of_the_metadata_log,
            exits_3_for_a_directory_that_is_not_a_log_directory,
            dumps_the_other_files_if_one_file_is_damaged,
            dumps_krabkas_records_as_json
        ]
    );
    suite.case_in(
        &[Form::Native, Form::Sandboxed],
        "a foreign runtime takes minutes to list so many entries",
        "slow_refuses_a_directory_with_more_than_100000_entries",
        slow_refuses_a_directory_with_more_than_100000_entries,
    )
}

/// Checks the limit in `docs/reference/dump.md`: 100,000 entries.
fn slow_refuses_a_directory_with_more_than_100000_entries(context: &Context) {
    context.create("d");
    context.write(&format!("d/{SEGMENT}"), log(EVERY_TYPE));
    for number in 2..=100_000 {
        context.write(&format!("d/{number}"), "");
    }
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(0).assert_stderr("");
    context.write("d/1", "");
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(4)
        .assert_stderr("cannot list d: it has more than 100000 entries\n");
}

fn dumps_a_formatted_directory(context: &Context) {
    let format = [
        "--log-dir",
        "d",
        "--node-id",
        "1",
        "--cluster-id",
        CLUSTER,
        "--standalone",
        "--controller-listener",
        "localhost:9093",
        "--add-acl",
        "principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t",
    ];
    context.run(&format).assert_code(0);
    let run = context.run(&["dump", "d"]);
    run.assert_code(0).assert_stderr("");
    let lines: Vec<&str> = run.stdout.lines().collect();
    assert_eq!(lines[0], "Dumping d/meta.properties");
    assert_eq!(lines[1], format!("| cluster.id: {CLUSTER}"));
    assert!(lines[2].starts_with("| directory.id: "), "{}", lines[2]);
    assert_eq!(
        lines[3..6],
        [
            "| node.id: 1",
            "| version: 1",
            "Dumping d/bootstrap.records.bin"
        ]
    );
    assert_eq!(
        lines[6],
        "| record: 0 size: 30 payload: {\"type\":\"FEATURE_LEVEL_RECORD\",\"data\":{\"name\":\
         \"metadata.version\",\"featureLevel\":30}}"
    );
    let acl = "{\"type\":\"ACCESS_CONTROL_ENTRY_RECORD\",\"data\":{\"resourceType\":2,\
               \"resourceName\":\"t\",\"patternType\":3,\"principal\":\"User:a\",\"host\":\"*\",\
               \"operation\":2,\"permissionType\":3}}";
    assert!(run.stdout.contains(acl), "{}", run.stdout);
    let snapshot = context.run(&["dump", &format!("d/{CHECKPOINT}")]);
    assert!(run.stdout.ends_with(&snapshot.stdout), "{}", run.stdout);
}

/// Checks that files are dumped in the order in which a node reads them. The
/// files have the names that a Kafka node uses.
fn dumps_snapshots_before_segments(context: &Context) {
    let checkpoint = golden::bytes(&format!("kafka-4.4-trunk/standalone/d1/{CHECKPOINT}"));
    for name in [
        "00000000000000000000.log",
        "00000000000000000045.log",
        "00000000000000000045-0000000002.checkpoint",
        "00000000000000000045.index",
        "00000000000000000045.timeindex",
        "00000000000000000045.snapshot",
        "00000000000000000045-0000000002.checkpoint.deleted",
        "leader-epoch-checkpoint",
        "quorum-state",
        "partition.metadata",
    ] {
        let bytes = if name.contains("checkpoint") {
            &checkpoint
        } else {
            &Vec::new()
        };
        context.write(&format!("d/__cluster_metadata-0/{name}"), bytes);
    }
    context.write(METADATA_SEGMENT, log(EVERY_TYPE));
    context.write("d/bootstrap.checkpoint", &checkpoint);
    context.write("d/orders-0/00000000000000000000.log", "not read");
    context.write("d/server.log", "not read");
    let run = context.run(&["dump", "d"]);
    run.assert_code(0);
    let dumping: Vec<&str> = run
        .stdout
        .lines()
        .filter_map(|line| line.strip_prefix("Dumping d/"))
        .collect();
    let expected = [
        "bootstrap.checkpoint",
        "__cluster_metadata-0/00000000000000000045-0000000002.checkpoint",
        "__cluster_metadata-0/00000000000000000000.log",
        "__cluster_metadata-0/00000000000000000045.log",
    ];
    assert_eq!(dumping, expected);
}

fn dumps_the_directory_of_the_metadata_log(context: &Context) {
    context.write(METADATA_SEGMENT, log(EVERY_TYPE));
    let run = context.run(&["dump", "--no-redact", "d/__cluster_metadata-0/"]);
    run.assert_code(0);
    let expected = kafka_dump(EVERY_TYPE);
    let (_, expected) = expected.split_once('\n').expect("it has lines");
    let first = "Dumping d/__cluster_metadata-0/00000000000000000000.log";
    assert_eq!(run.stdout, format!("{first}\n{expected}"));
}

fn exits_3_for_a_directory_that_is_not_a_log_directory(context: &Context) {
    context.write("d/x", "x");
    let run = context.run(&["dump", "d"]);
    run.assert_code(3)
        .assert_stdout("")
        .assert_stderr_contains("d contains no log directory files");
}

fn dumps_the_other_files_if_one_file_is_damaged(context: &Context) {
    context.write("d/meta.properties", "cluster.id=\\u12");
    context.write("d/bootstrap.records.bin", [0, 0, 5, 0, 0, 0, 1]);
    context.write(METADATA_SEGMENT, log(EVERY_TYPE));
    let run = context.run(&["dump", "d"]);
    run.assert_code(3)
        .assert_stderr_contains("d/meta.properties: Malformed \\uxxxx encoding.\n")
        .assert_stderr_contains(
            "d/bootstrap.records.bin: offset 0, position 2: truncated record body\n",
        )
        .assert_stdout_contains("\"type\":\"TOPIC_RECORD\"");
}

fn dumps_krabkas_records_as_json(context: &Context) {
    for name in ["bootstrap-mv30-full", "bootstrap-golden"] {
        let bytes = golden::bytes(&format!("krabka-1.x/{name}.records.bin"));
        context.write("d/bootstrap.records.bin", &bytes);
        let run = context.run(&["dump", "--json", "d"]);
        run.assert_code(0).assert_stderr("");
        let records = krabka_format_formatter::internal::records::krabka::read_records_file(&bytes);
        let records = records.expect("it is krabka's").len();
        assert_eq!(run.stdout.lines().count(), records, "{name}");
        for line in run.stdout.lines() {
            let line: serde_json::Value = serde_json::from_str(line).expect(line);
            assert!(
                line["type"]
                    .as_str()
                    .is_some_and(|name| name.ends_with("_RECORD"))
            );
            assert!(line["data"].is_object(), "{line}");
        }
    }
}
