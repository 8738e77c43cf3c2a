//! `--state`, which prints the metadata as of the last record.

use krabka_format_formatter::internal::records::kafka::batch::HEADER_LENGTH;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, schema};
use serde_json::Value;

use super::records::{self, batch_of, payload, string};
use super::support::{RELEASES, SEGMENT, batch_ranges, set_checksum};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            the_state_of_a_log_equals_kafkas_snapshot,
            the_state_at_an_offset_ignores_later_records,
            the_state_of_a_fresh_directory_has_its_features,
            the_log_replaces_the_bootstrap_records,
            a_state_from_a_log_with_missing_records_exits_3,
            a_state_from_a_log_without_its_end_exits_3,
            the_state_ends_where_a_limit_ends_the_log,
            the_state_combines_the_latest_snapshot_and_the_log,
            the_state_leaves_out_the_logs_of_topics,
            the_state_includes_a_damaged_metadata_log,
            the_state_of_a_krabka_broker_is_in_observer,
            the_state_lacks_a_removed_secret,
            the_state_lacks_the_values_of_plugins,
            a_compressed_batch_cannot_fill_the_memory
        ]
    )
}

/// Writes the files of a release into the log directory `release`, and returns the name of the
/// snapshot.
fn write_release(context: &Context, release: &str) -> String {
    let directory = golden::path(&format!("metadata-logs/{release}"));
    let names = std::fs::read_dir(directory).expect("it is there");
    let names = names.map(|entry| entry.expect("an entry").file_name());
    let names: Vec<String> = names
        .map(|name| name.into_string().expect("UTF-8"))
        .collect();
    let snapshot = names.into_iter().find(|name| name.ends_with(".checkpoint"));
    let snapshot = snapshot.expect("a snapshot");
    for name in [SEGMENT, &snapshot] {
        let bytes = golden::bytes(&format!("metadata-logs/{release}/{name}"));
        context.write(&format!("{release}/__cluster_metadata-0/{name}"), bytes);
    }
    snapshot
}

/// Returns the state that `dump` prints for these arguments.
pub(crate) fn state(context: &Context, arguments: &[&str]) -> Value {
    let run = context.run(&[&["dump", "--state", "--json"], arguments].concat());
    run.assert_code(0);
    let state = serde_json::from_str(&run.stdout).expect("it is JSON");
    schema::assert_valid("state", &state);
    state
}

/// A krabka node that is only a broker keeps its snapshots in `observer`. A controller never loads
/// them.
fn the_state_of_a_krabka_broker_is_in_observer(context: &Context) {
    let name = write_release(context, "4.2.0");
    let snapshot = golden::bytes(&format!("metadata-logs/4.2.0/{name}"));
    context.write(
        &format!("d/__cluster_metadata-0/observer/{name}"),
        &snapshot,
    );
    context.write(
        &format!("4.2.0/__cluster_metadata-0/observer/{name}"),
        &snapshot,
    );
    context.write(&name, &snapshot);
    let expected = state(context, &[&context.path(&name)]);
    assert!(expected["topics"].is_object(), "{expected}");
    for path in ["d", "d/__cluster_metadata-0"] {
        assert_eq!(state(context, &[&context.path(path)]), expected, "{path}");
    }
    context
        .run(&["dump", "--state", &context.path("4.2.0")])
        .assert_code(0)
        .assert_stderr_contains("observer is left out");
}

/// Compresses the records of a batch with Snappy, as runs of equal bytes.
fn compress(batch: &[u8]) -> Vec<u8> {
    let (header, records) = batch.split_at(HEADER_LENGTH);
    let mut out = header.to_vec();
    let mut length = records.len();
    while length > 127 {
        out.push(u8::try_from(length % 128).expect("7 bits") | 128);
        length /= 128;
    }
    out.push(u8::try_from(length).expect("7 bits"));
    for run in records.chunk_by(|a, b| a == b) {
        out.extend([0, run[0]]); // one byte as it is
        for copy in run[1..].chunks(64) {
            let length = u8::try_from(copy.len() - 1).expect("6 bits");
            out.extend([(length << 2) | 2, 1, 0]); // copies of the byte before
        }
    }
    out[22] |= 2; // the codec
    let length = u32::try_from(out.len() - 12).expect("it is short");
    out[8..12].copy_from_slice(&length.to_be_bytes());
    set_checksum(&mut out);
    out
}

/// Checks that the state has room for at most 8 MiB of records from compressed batches. Kafka's
/// nodes do not compress a metadata log.
fn a_compressed_batch_cannot_fill_the_memory(context: &Context) {
    let name = [&[0xb1, 0xea, 1][..], &b"x".repeat(30_000)].concat(); // its length + 1 comes first
    let feature = payload(records::FEATURE_LEVEL, &[&name, &[0, 7]]);
    for (count, code) in [(250, 0), (300, 3)] {
        let batch = compress(&batch_of(&vec![feature.clone(); count]));
        assert!(batch.len() < 1 << 20, "{}", batch.len());
        context.write(SEGMENT, batch);
        let run = context.run(&["dump", "--state", SEGMENT]);
        run.assert_code(code).assert_stdout_contains("xxx: 7\n");
        let expected = "the state has no room for more records of compressed batches\n";
        assert_eq!(run.stderr.ends_with(expected), code == 3, "{}", run.stderr);
        context.run(&["dump", "--verify", SEGMENT]).assert_code(0);
    }
}

/// Compares the state of a log with the state of Kafka's snapshot. The snapshot has one record for
/// each thing that exists.
fn the_state_of_a_log_equals_kafkas_snapshot(context: &Context) {
    for release in RELEASES {
        let snapshot = write_release(context, release);
        let end: u64 = snapshot[..20].parse().expect("an offset");
        let path = |name: &str| context.path(&format!("{release}/__cluster_metadata-0/{name}"));
        let snapshot_state = state(context, &[&path(&snapshot)]);
        let last = (end - 1).to_string();
        let log_state = state(context, &["--to", &last, &path(SEGMENT)]);
        assert_eq!(snapshot_state, log_state, "{release}");
        assert!(log_state["topics"].is_object(), "{release}: {log_state}");
    }
}

/// Checks that the state at an offset comes from the log up to that offset, even if there is a
/// later snapshot.
fn the_state_at_an_offset_ignores_later_records(context: &Context) {
    for release in RELEASES {
        write_release(context, release);
        let segment = context.path(&format!("{release}/__cluster_metadata-0/{SEGMENT}"));
        for last in ["5", "20", "24"] {
            let directory_state = state(context, &["--to", last, &context.path(release)]);
            let log_state = state(context, &["--to", last, &segment]);
            assert_eq!(directory_state, log_state, "{release} {last}");
        }
    }
    let run = context.run(&["dump", "--state", "--type", "TOPIC_RECORD", "."]);
    run.assert_code(2);
}

/// Checks the state of a directory in which no node has run yet. The state comes from the bootstrap
/// records, in both layouts.
fn the_state_of_a_fresh_directory_has_its_features(context: &Context) {
    let bootstrap_state = |flags: &[&str], name: &str| {
        let common = [
            "--node-id=1",
            "-r=4.1",
            "-S=SCRAM-SHA-256=[name=alice,password=secret]",
        ];
        let run = context.run(&[&common[..], flags, &["--log-dir", name]].concat());
        run.assert_code(0);
        let state = state(context, &[name]);
        [state["features"].clone(), state["users"].clone()]
    };
    let quorum = ["-s", "--controller-listener=h1:9093"];
    let dynamic = bootstrap_state(&quorum, "dynamic");
    assert!(dynamic[0]["metadata.version"].is_i64(), "{dynamic:?}");
    assert!(dynamic[1]["alice"].is_object(), "{dynamic:?}");
    assert_eq!(bootstrap_state(&[], "static"), dynamic);
    assert_eq!(
        bootstrap_state(&["--kafka-version=4.4.0"], "static-kafka"),
        dynamic
    );
    // If a log was read before the bootstrap records, they do not change the
    // state.
    write_release(context, "4.2.0");
    let log = context.path("4.2.0");
    let after = [log.as_str(), "static/bootstrap.records.bin"];
    assert_eq!(state(context, &after), state(context, &[&log]));
    let kafka = [&quorum[..], &["--kafka-version=4.4.0"]].concat();
    assert_eq!(bootstrap_state(&kafka, "dynamic-kafka"), dynamic);
}

/// Checks a node that was formatted, and then joined an existing cluster. Kafka uses the bootstrap
/// records of a node only if the log is empty.
fn the_log_replaces_the_bootstrap_records(context: &Context) {
    let log = golden::bytes(&format!("metadata-logs/4.2.0/{SEGMENT}"));
    context.write(SEGMENT, &log);
    let log_state = state(context, &[SEGMENT]);
    let quorum = [
        "--kafka-version=4.4.0",
        "-s",
        "--controller-listener=h1:9093",
    ];
    for (name, flags) in [
        ("dynamic-kafka", &quorum[..]),
        ("dynamic", &quorum[1..]),
        ("static-kafka", &quorum[..1]),
        ("static", &[]),
    ] {
        let common = [
            "--node-id=2",
            "-r=4.1",
            "-S=SCRAM-SHA-256=[name=newcomer,password=secret]",
            "--log-dir",
            name,
        ];
        let run = context.run(&[&common[..], flags].concat());
        run.assert_code(0);
        context.write(&format!("{name}/__cluster_metadata-0/{SEGMENT}"), &log);
        assert_eq!(state(context, &[name]), log_state, "{name}");
    }
}

/// Returns the batches of a log.
pub(crate) fn batches(bytes: &[u8]) -> Vec<&[u8]> {
    let ranges = batch_ranges(bytes).into_iter();
    ranges.map(|range| &bytes[range]).collect()
}

/// Returns the first offset of a batch.
fn offset(batch: &[u8]) -> i64 {
    i64::from_be_bytes(batch[..8].try_into().expect("8 bytes"))
}

/// Checks a log in which some records are missing. Its state would be wrong, so
/// the exit code is 3.
fn a_state_from_a_log_with_missing_records_exits_3(context: &Context) {
    let bytes = golden::bytes(&format!("metadata-logs/4.2.0/{SEGMENT}"));
    let batches = batches(&bytes);
    let (first, rest) = batches.split_at(2);
    let rest = &rest[1..];
    let offset = offset(rest[0]);
    context.write(&format!("d/__cluster_metadata-0/{SEGMENT}"), first.concat());
    let next = format!("d/__cluster_metadata-0/{offset:020}.log");
    context.write(&next, rest.concat());
    let run = context.run(&["dump", "--state", &context.path("d")]);
    run.assert_code(3);
    run.assert_stderr_contains(&format!(
        "offset {offset}, position 0: the records from offset"
    ));
    let to = (offset - 1).to_string();
    let run = context.run(&["dump", "--state", "--to", &to, &context.path("d")]);
    run.assert_code(3);
}

/// Checks logs in which no record follows the missing records.
fn a_state_from_a_log_without_its_end_exits_3(context: &Context) {
    let snapshot = write_release(context, "4.2.0");
    let path = |name: &str| format!("4.2.0/__cluster_metadata-0/{name}");
    let assert_missing = |arguments: &[&str], records: &str| {
        let run = context.run(&[&["dump", "--state"], arguments].concat());
        run.assert_code(3)
            .assert_stderr_contains(&format!("the records from offset {records} were not read"));
    };
    assert_missing(&["--to", "5", &path(&snapshot)], "0 to 5");
    assert_missing(&["--to", "99", &path(SEGMENT)], "62 to 99");
    context.write("d/00000000000000000061.log", "");
    assert_missing(&["d"], "0 to 60");
    // The snapshot ends where the empty segment begins.
    let bytes = golden::bytes(&format!("metadata-logs/4.2.0/{snapshot}"));
    context.write(&format!("d/{snapshot}"), bytes);
    assert_eq!(state(context, &["d"]), state(context, &[&path(&snapshot)]));
}

/// Checks a log whose first segment is read only in part. `--max-bytes` limits each segment
/// separately. The records of the second segment do not count, since the limit left out records
/// before them.
fn the_state_ends_where_a_limit_ends_the_log(context: &Context) {
    let snapshot = write_release(context, "4.2.0");
    let bytes = golden::bytes(&format!("metadata-logs/4.2.0/{SEGMENT}"));
    let batches = batches(&bytes);
    let (first, second) = batches.split_at(batches.len() / 2);
    let (left_out, read) = first.split_last().expect("a batch");
    context.write(&format!("d/__cluster_metadata-0/{SEGMENT}"), first.concat());
    let next = format!("d/__cluster_metadata-0/{:020}.log", offset(second[0]));
    context.write(&next, second.concat());
    let limit = read.concat().len().to_string();
    let to = (offset(left_out) - 1).to_string();
    let directory_state = state(context, &["--max-bytes", &limit, "d"]);
    assert_eq!(directory_state, state(context, &["--to", &to, "d"]));
    assert!(directory_state["features"].is_object(), "{directory_state}");
    // A part of a snapshot is not the state after any record.
    let snapshot = format!("4.2.0/__cluster_metadata-0/{snapshot}");
    let run = context.run(&["dump", "--state", "--max-bytes", "500", &snapshot]);
    run.assert_code(3).assert_stderr(&format!(
        "{snapshot}: not read: it has more than 500 bytes\n"
    ));
}

/// Compares the state of a directory with that of its log. The order of the files on the command
/// line does not matter.
fn the_state_combines_the_latest_snapshot_and_the_log(context: &Context) {
    for release in RELEASES {
        let snapshot = write_release(context, release);
        let directory = context.path(release);
        let segment = context.path(&format!("{release}/__cluster_metadata-0/{SEGMENT}"));
        let log_state = state(context, &[&segment]);
        assert_eq!(state(context, &[&directory]), log_state, "{release}");
        let snapshot = context.path(&format!("{release}/__cluster_metadata-0/{snapshot}"));
        assert_eq!(
            state(context, &[&segment, &snapshot]),
            log_state,
            "{release}"
        );
    }
    let run = context.run(&["dump", "--state", &context.path("4.2.0")]);
    run.assert_code(0);
    run.assert_stdout_contains("  metadata.version: 29");
    run.assert_stdout_contains("operation=Read");
}

/// Checks a command line that also names the directory of a partition, as `/data/*` does. The
/// offsets of a topic do not show which records of the metadata log were read.
fn the_state_leaves_out_the_logs_of_topics(context: &Context) {
    write_release(context, "4.2.0");
    let metadata = "4.2.0/__cluster_metadata-0";
    let topic = "4.2.0/compact-0";
    let notes = [SEGMENT, "00000000000000000296.log"].map(|name| {
        let bytes = golden::bytes(&format!("kafka-4.4.0/partitions/compact-0/{name}"));
        context.write(&format!("{topic}/{name}"), bytes);
        format!(
            "Note: {topic}/{name}: not read: it is the log of a topic partition, and its records \
             are not metadata"
        )
    });
    let log_state = context.run(&["dump", "--state", metadata]);
    let run = context.run(&["dump", "--state", metadata, topic]);
    run.assert_code(0)
        .assert_stdout(&log_state.stdout)
        .assert_stderr_lines(&notes);
    let run = context.run(&["dump", "--state", "--to", "150", metadata, topic]);
    run.assert_code(3)
        .assert_stderr_contains("the records from offset 62 to 150 were not read");
}

/// Checks a metadata log whose directory has the name of a partition, such as a copy of the log of
/// `controller-1`. If its first batch is damaged, nothing else shows that it is a metadata log.
fn the_state_includes_a_damaged_metadata_log(context: &Context) {
    let mut bytes = golden::bytes(&format!("metadata-logs/4.2.0/{SEGMENT}"));
    bytes[80] ^= 1;
    context.write(&format!("controller-1/{SEGMENT}"), bytes);
    let run = context.run(&["dump", "--state", "controller-1"]);
    run.assert_code(3)
        .assert_stdout_contains("metadata.version")
        .assert_stderr_contains("Record is corrupt");
}

/// Kafka's `DescribeConfigs` treats every unknown broker setting as sensitive.
fn the_state_lacks_the_values_of_plugins(context: &Context) {
    let config = |name, value| {
        payload(
            records::CONFIG,
            &[&[4], &string("1"), &string(name), &string(value)],
        )
    };
    let records = [
        config("rsm.config.storage.aws.access.key", "hunter2"),
        config("confluent.license", "hunter2"),
        config("log.retention.ms", "123456"),
        config("leader.replication.throttled.rate", "654321"),
    ];
    context.write(SEGMENT, batch_of(&records));
    for flag in ["--state", "--redact"] {
        let run = context.run(&["dump", flag, SEGMENT]);
        run.assert_code(0)
            .assert_stdout_contains("123456")
            .assert_stdout_contains("654321");
        assert!(!run.stdout.contains("hunter2"), "{}", run.stdout);
    }
}

/// Checks a secret that was set and then removed. `--redact` shows that the second record has no
/// value.
fn the_state_lacks_a_removed_secret(context: &Context) {
    let config = |value: &[u8]| {
        let name = string("ssl.keystore.password");
        payload(records::CONFIG, &[&[4], &string("1"), &name, value])
    };
    let records = [config(&string("hunter2")), config(&[0])];
    context.write(SEGMENT, batch_of(&records));
    assert_eq!(state(context, &[SEGMENT]).get("configurations"), None);
    let run = context.run(&["dump", "--redact", SEGMENT]);
    run.assert_code(0)
        .assert_stdout_contains("\"value\":\"***\"}")
        .assert_stdout_contains("\"value\":null}");
}
