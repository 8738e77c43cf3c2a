//! Dumps of every golden log and snapshot, intact and damaged, compared line by
//! line with Kafka's.

use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use super::support::{
    EVERY_TYPE, LOGS, RELEASES, SEGMENT, all_logs, kafka_dump, log, logs_below, write_log,
};

/// The snapshots that `kafka-storage format` wrote. Next to each is the output
/// of `kafka-dump-log`.
const SNAPSHOTS: [&str; 11] = [
    "kafka-4.3.1/initial/d1/bootstrap.checkpoint",
    "kafka-4.3.1/initial/meta/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
    "kafka-4.3.1/initial/meta/bootstrap.checkpoint",
    "kafka-4.3.1/standalone/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
    "kafka-4.3.1/standalone/d1/bootstrap.checkpoint",
    "kafka-4.3.1/standalone/d2/bootstrap.checkpoint",
    "kafka-4.3.1/static/d1/bootstrap.checkpoint",
    "kafka-4.3.1/static/d2/bootstrap.checkpoint",
    "kafka-4.4-trunk/initial/meta/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
    "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
    "kafka-4.4-trunk/static/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
];

/// The directory with a log and a snapshot for each of the [`RELEASES`]. Its script `make` created
/// the files, and dumped them with Kafka 4.4.0.
const RELEASE_LOGS: &str = "metadata-logs";

/// Record types and versions that some of the [`RELEASES`] write. Kafka 4.4 does not write them at
/// its default metadata.version.
const OLD_RECORDS: [&str; 8] = [
    "\"type\":\"REGISTER_BROKER_RECORD\",\"version\":0,",
    "\"type\":\"REGISTER_BROKER_RECORD\",\"version\":1,",
    "\"type\":\"REGISTER_BROKER_RECORD\",\"version\":2,",
    "\"type\":\"REGISTER_BROKER_RECORD\",\"version\":3,",
    "\"type\":\"UNFENCE_BROKER_RECORD\",\"version\":0,",
    "\"type\":\"ZK_MIGRATION_STATE_RECORD\",\"version\":0,",
    "\"type\":\"PARTITION_RECORD\",\"version\":0,",
    "\"type\":\"PARTITION_RECORD\",\"version\":1,",
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            dumps_every_log_like_kafka,
            dumps_every_snapshot_like_kafka,
            dumps_the_logs_of_every_release_like_kafka,
            accepts_kafkas_options,
            dumps_the_log_of_a_partition_without_its_data,
            replaces_malformed_text_in_a_header_key_like_kafka
        ]
    )
}

/// Compares each dump with that of Kafka's tool. If Kafka's tool ended with a stack trace, our dump
/// begins with the same lines, and then continues. If Kafka's tool found invalid bytes at the end,
/// our dump may find more batches in these bytes.
fn dumps_every_log_like_kafka(context: &Context) {
    let logs = all_logs();
    for name in &logs {
        write_log(context, name);
    }
    for name in &logs {
        let run = context.run(&["dump", "--no-redact", name]);
        let expected = kafka_dump(name);
        let ended_early = golden::exists(&format!("{LOGS}/{name}.dump.err.txt"));
        let has_trailing = expected.contains("\nFound ");
        let actual = run.stdout.as_str();
        let expected = expected.as_str();
        if ended_early || has_trailing && actual.len() > expected.len() {
            assert!(
                actual.starts_with(expected),
                "{name}:\n{actual}\n\n{expected}"
            );
            run.assert_code(3);
        } else {
            assert_eq!(actual, expected, "{name}");
        }
    }
}

fn dumps_every_snapshot_like_kafka(context: &Context) {
    for name in SNAPSHOTS {
        let file = name.rsplit('/').next().expect("it has a name");
        context.write(file, golden::bytes(name));
        let run = context.run(&["dump", "--no-redact", file]);
        run.assert_code(0).assert_stderr("");
        let expected = golden::text(&format!("{name}.dump.txt"));
        let (_, expected) = expected.split_once('\n').expect("it has lines");
        assert_eq!(run.stdout, format!("Dumping {file}\n{expected}"), "{name}");
    }
}

fn dumps_the_logs_of_every_release_like_kafka(context: &Context) {
    let mut all_dumps = String::new();
    let mut found = Vec::new();
    for name in logs_below(RELEASE_LOGS) {
        let (release, file) = name.split_once('/').expect("it is in a directory");
        context.write(file, golden::bytes(&format!("{RELEASE_LOGS}/{name}")));
        let run = context.run(&["dump", "--no-redact", file]);
        run.assert_code(0).assert_stderr("");
        let expected = golden::text(&format!("{RELEASE_LOGS}/{name}.dump.txt"));
        assert_eq!(run.stdout, expected, "{name}");
        all_dumps += &expected;
        found.push(release.to_owned());
    }
    // Each release has a log and a snapshot.
    let both: Vec<&str> = RELEASES.into_iter().flat_map(|one| [one, one]).collect();
    assert_eq!(found, both);
    for record in OLD_RECORDS {
        assert!(all_dumps.contains(record), "{record}");
    }
}

fn accepts_kafkas_options(context: &Context) {
    write_log(context, EVERY_TYPE);
    for (arguments, expected) in [
        (&["--skip-record-metadata"][..], "skip"),
        (&["--max-bytes", "200"], "max"),
        (&["--max-bytes", "174"], "max174"),
        (&["--max-bytes", "2385"], "max2385"),
    ] {
        let run = context.run(&[&["dump", "--no-redact", EVERY_TYPE], arguments].concat());
        run.assert_code(0);
        let expected = golden::text(&format!(
            "kafka-4.4.0/dump/log-4.4-trunk/{expected}.dump.txt"
        ));
        assert_eq!(run.stdout, expected, "{arguments:?}");
    }
}

/// Checks that the log of a partition is sound, although it has gaps and
/// contains no metadata records.
fn dumps_the_log_of_a_partition_without_its_data(context: &Context) {
    for case in ["ordinary", "gap", "compressed"] {
        let name = format!("{case}/{SEGMENT}");
        write_log(context, &name);
        let run = context.run(&["dump", "--deep-iteration", &name]);
        let expected = golden::text(&format!("{LOGS}/{case}/deep.dump.txt"));
        assert_eq!(run.stdout, expected, "{case}");
        run.assert_code(0);
        context
            .run(&["dump", "--verify", "--deep-iteration", &name])
            .assert_code(0);
    }
    // Offsets that go back are damage in every log.
    let name = format!("backwards/{SEGMENT}");
    write_log(context, &name);
    context
        .run(&["dump", "--deep-iteration", &name])
        .assert_code(3);
    // Neither keys nor values are shown.
    let run = context.run(&[
        "dump",
        "--json",
        "--deep-iteration",
        &format!("ordinary/{SEGMENT}"),
    ]);
    run.assert_code(0);
    let first = run.stdout.lines().next().expect("a record");
    assert!(
        first.ends_with(
            "\"keySize\":3,\"valueSize\":5,\"type\":\"DATA\",\"version\":null,\"data\":null}"
        ),
        "{first}"
    );
}

/// Checks a header key that contains an encoded surrogate. The expected text is that of Kafka
/// 4.4.0.
fn replaces_malformed_text_in_a_header_key_like_kafka(context: &Context) {
    let mut bytes = log(&format!("ordinary/{SEGMENT}"));
    let key = "zwei ü".as_bytes();
    let mut parts = bytes.windows(key.len());
    let begin = parts.position(|part| part == key).expect("the key");
    bytes[begin..begin + key.len()].copy_from_slice(b"ab\xed\xa0\x80cd");
    context.write(SEGMENT, bytes);
    let run = context.run(&["dump", "--deep-iteration", SEGMENT]);
    // The checksum is that of the original key.
    run.assert_code(3)
        .assert_stdout_contains(" headerKeys: [one,ab\u{fffd}cd]\n");
}
