//! Tests the filters of `dump` by type, offset, time and topic, and its summary.

use krabka_format_disks::dump::{Options, OutputFormat};
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, plain_cases};

use super::records::{self, batch_of, payload, string};
use super::support::{EVERY_TYPE, SEGMENT, log, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            selects_records_of_a_type,
            selects_records_by_offset,
            selects_records_by_times_as_people_type_them,
            prints_a_note_about_a_time_in_seconds,
            reports_several_names_in_one_filter,
            selects_records_of_a_topic,
            selects_the_removal_of_an_access_control_entry,
            selects_bootstrap_records_of_a_topic,
            prints_a_note_about_a_topic_whose_id_is_unknown,
            ends_a_dump_with_a_summary,
            reads_a_snapshot_first_for_a_summary
        ]
    );
    plain_cases!(suite, [limits_the_memory_for_long_topic_names])
}

fn records(stdout: &str) -> Vec<&str> {
    stdout
        .lines()
        .filter(|line| line.starts_with("| "))
        .collect()
}

/// In Kafka's dump of this log, offset 0 has the time 1796000000000, which `date -u` prints as
/// 2026-11-30 00:53:20. Offset 3 is 5 milliseconds later, and offset 41 is 9 later.
fn selects_records_by_times_as_people_type_them(context: &Context) {
    write_log(context, EVERY_TYPE);
    for (flag, time, count, taken_as) in [
        ("--since", "2026-11-30", 42, Some("30T00:00:00.000Z")),
        ("--until", "2026-11-30", 42, Some("30T23:59:59.999Z")),
        ("--until", "2026-11-29", 0, Some("29T23:59:59.999Z")),
        ("--since", "2026-11-30 00:54", 0, Some("30T00:54:00.000Z")),
        (
            "--until",
            "2026-11-30 00:53:20,004",
            3,
            Some("30T00:53:20.004Z"),
        ),
        ("--since", "2026-11-30T02:53+02:00", 42, None),
        ("--since", "1796000000009", 1, None),
    ] {
        let run = context.run(&["dump", "--to=41", flag, time, EVERY_TYPE]);
        run.assert_code(0);
        assert_eq!(records(&run.stdout).len(), count, "{run}");
        assert_eq!(
            run.stderr.lines().count(),
            usize::from(taken_as.is_some()),
            "{run}"
        );
        if let Some(time) = taken_as {
            run.assert_stderr_contains(&format!(
                "Note: {flag} has no time zone, so it is taken as UTC: 2026-11-{time}."
            ));
        }
    }
}

fn prints_a_note_about_a_time_in_seconds(context: &Context) {
    write_log(context, EVERY_TYPE);
    let dump = |flags: &[&str]| context.run(&[&["dump", "--codes", EVERY_TYPE], flags].concat());
    let advice = "For 2026-11-30T00:53:20.000Z, pass 1796000000000.";
    let run = dump(&["--until=1796000000"]);
    run.assert_code(0).assert_stderr_contains(advice);
    assert!(records(&run.stdout).is_empty(), "{run}");
    let run = dump(&["--since=2026-01-01", "--until=1796000000"]);
    run.assert_code(2).assert_stderr_contains(advice);
    dump(&["--since=20261130"]).assert_stderr_contains("[time-not-milliseconds]");
    dump(&["--since=0"]).assert_stderr("");
}

fn reports_several_names_in_one_filter(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--type=TOPIC_RECORD CONFIG_RECORD", EVERY_TYPE]);
    run.assert_code(2);
    let run = context.run(&["dump", "--topic=a,b", EVERY_TYPE]);
    run.assert_stderr_contains("--topic takes one name");
}

/// Checks `--type`. The selected records have the same lines as in a dump of the whole file.
/// Batches without a selected record are not printed.
fn selects_records_of_a_type(context: &Context) {
    write_log(context, EVERY_TYPE);
    let whole = context.run(&["dump", EVERY_TYPE]).stdout;
    let run = context.run(&[
        "dump",
        "--type",
        "PARTITION_RECORD",
        "--type",
        "leader_change",
        EVERY_TYPE,
    ]);
    run.assert_code(0);
    let is_wanted = |line: &&str| {
        line.contains("\"type\":\"PARTITION_RECORD\"") || line.contains("] LeaderChange: ")
    };
    let expected: Vec<&str> = whole.lines().filter(is_wanted).collect();
    assert_eq!(expected.len(), 5);
    assert_eq!(records(&run.stdout), expected);
    let batches = run
        .stdout
        .lines()
        .filter(|line| line.starts_with("baseOffset: "));
    assert_eq!(batches.count(), 3);
}

fn selects_records_by_offset(context: &Context) {
    write_log(context, EVERY_TYPE);
    for (arguments, expected) in [
        (&["--from", "41"][..], 41..=44),
        (&["--to", "2"], 0..=2),
        (&["--from", "5", "--to", "7"], 5..=7),
    ] {
        let run = context.run(&[&["dump", EVERY_TYPE], arguments].concat());
        run.assert_code(0);
        let found = records(&run.stdout);
        let offset = |line: &&str| line.split(' ').nth(2).expect("an offset").to_owned();
        let found: Vec<String> = found.iter().map(offset).collect();
        let expected: Vec<String> = expected.map(|offset: i32| offset.to_string()).collect();
        assert_eq!(found, expected, "{arguments:?}");
    }
}

/// Returns a segment with two topics. Both are created and changed, and one is removed and created
/// again.
fn two_topics() -> Vec<u8> {
    let orders = [1_u8; 16];
    let recreated = [2_u8; 16];
    let other = [3_u8; 16];
    let topic = |name: &str, id: &[u8; 16]| payload(records::TOPIC, &[&string(name), id]);
    let partition = |id: &[u8; 16]| {
        let numbers = [0_u8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
        payload(
            records::PARTITION,
            &[&[0, 0, 0, 0], id, &[1, 1, 1, 1], &numbers],
        )
    };
    let change = |id: &[u8; 16]| payload(records::PARTITION_CHANGE, &[&[0, 0, 0, 0], id]);
    let config = |kind: u8, resource: &str| {
        payload(
            records::CONFIG,
            &[&[kind], &string(resource), &string("k"), &string("v")],
        )
    };
    let values = [
        change(&orders), // its topic is not known yet
        topic("orders", &orders),
        topic("other", &other),
        partition(&orders),
        partition(&other),
        config(2, "orders"),
        config(4, "orders"), // the configuration of a broker
        change(&orders),
        change(&other),
        payload(records::REMOVE_TOPIC, &[&orders]),
        topic("orders", &recreated),
        change(&recreated),
        payload(records::CLEAR_ELR, &[&string("orders")]),
        payload(records::NO_OP, &[]),
    ];
    batch_of(&values)
}

/// Returns the offsets of the records that a dump of the topic `orders` prints.
fn offsets_of_orders(context: &Context, log: &[u8]) -> Vec<i64> {
    context.write(SEGMENT, log);
    context
        .run(&["dump", SEGMENT])
        .assert_code(0)
        .assert_stderr("");
    let run = context.run(&["dump", "--topic", "orders", "--json", SEGMENT]);
    run.assert_code(0).assert_stderr("");
    let offset = |line: &str| {
        let record: serde_json::Value = serde_json::from_str(line).expect(line);
        record["offset"].as_i64().expect(line)
    };
    run.stdout.lines().map(offset).collect()
}

fn selects_records_of_a_topic(context: &Context) {
    let offsets = offsets_of_orders(context, &two_topics());
    assert_eq!(offsets, [1, 3, 5, 7, 9, 10, 11, 12]);
}

/// Checks access control entries of two topics. The records that remove them have only their ids.
fn selects_the_removal_of_an_access_control_entry(context: &Context) {
    let added = |id: u8, topic: &str| {
        let name = string(topic);
        let principal = string("User:bob");
        let host = string("*");
        payload(
            records::ACCESS_CONTROL_ENTRY,
            &[&[id; 16], &[2], &name, &[3], &principal, &host, &[3, 3]],
        )
    };
    let removed = |id: u8| payload(records::REMOVE_ACCESS_CONTROL_ENTRY, &[&[id; 16]]);
    let log = batch_of(&[
        payload(records::TOPIC, &[&string("orders"), &[1; 16]]),
        added(7, "orders"),
        added(8, "other"),
        removed(7),
        removed(8),
    ]);
    assert_eq!(offsets_of_orders(context, &log), [0, 1, 3]);
}

/// Checks krabka's bootstrap records, which a restored node has before its first start. Among them
/// are a topic, its partition, and an access control entry for all topics whose names begin with
/// `team-`.
fn selects_bootstrap_records_of_a_topic(context: &Context) {
    for name in ["bootstrap.records.bin", "bootstrap.json"] {
        let golden = name.replace("bootstrap.", "krabka-1.x/bootstrap-mv30-full.");
        context.write(name, golden::bytes(&golden));
        let run = context.run(&["dump", "--topic", "restored-orders", name]);
        run.assert_code(0).assert_stderr("");
        let found = records(&run.stdout);
        assert_eq!(found.len(), 2, "{run}");
        assert!(found[0].contains("\"type\":\"TOPIC_RECORD\""), "{run}");
        assert!(found[1].contains("\"type\":\"PARTITION_RECORD\""), "{run}");
        let run = context.run(&["dump", "--topic", "team-", name]);
        run.assert_code(0)
            .assert_stderr_contains("Note: no TOPIC_RECORD of topic team- was read");
        let found = records(&run.stdout);
        assert_eq!(found.len(), 1, "{run}");
        assert!(found[0].contains("ACCESS_CONTROL_ENTRY_RECORD"), "{run}");
        context
            .run(&["dump", "--summary", name])
            .assert_code(0)
            .assert_stdout_contains("\nTopics: 1: restored-orders (AQIDBAUGBwgJCgsMDQ4PEA)\n");
    }
}

fn prints_a_note_about_a_topic_whose_id_is_unknown(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--topic", "none", EVERY_TYPE]);
    run.assert_code(0)
        .assert_stderr_contains("Note: no TOPIC_RECORD of topic none was read");
    assert_eq!(records(&run.stdout), [""; 0]);
}

fn ends_a_dump_with_a_summary(context: &Context) {
    context.write(SEGMENT, two_topics());
    let run = context.run(&["dump", "--summary", SEGMENT]);
    run.assert_code(0);
    let (_, summary) = run.stdout.split_once("\nSummary: ").expect("a summary");
    let expected = "14 records
  CLEAR_ELR_RECORD: 1
  CONFIG_RECORD: 2
  NO_OP_RECORD: 1
  PARTITION_CHANGE_RECORD: 4
  PARTITION_RECORD: 2
  REMOVE_TOPIC_RECORD: 1
  TOPIC_RECORD: 3
Offsets: 0 to 13
Leader epochs: 1 to 1
Leaders: 0
Brokers: 0
Topics: 2: orders (AgICAgICAgICAgICAgICAg), other (AwMDAwMDAwMDAwMDAwMDAw)
";
    assert_eq!(summary, expected);

    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--summary", "--json", EVERY_TYPE]);
    let last = run.stdout.lines().last().expect("a line");
    let last: serde_json::Value = serde_json::from_str(last).expect(last);
    let summary = &last["summary"];
    assert_eq!(summary["records"], 45);
    assert_eq!(summary["offsets"], serde_json::json!([0, 44]));
    assert_eq!(summary["epochs"], serde_json::json!([1, 2]));
    assert_eq!(
        summary["leaders"],
        serde_json::json!([{"epoch": 1, "leaderId": 3}, {"epoch": 2, "leaderId": 3}])
    );
    assert_eq!(summary["types"]["REGISTER_BROKER_RECORD"], 5);
    assert_eq!(summary["invalid"], 0);
    assert_eq!(summary["whole"], true);
    // The records of a cut batch, of a missing file and after `--max-bytes` are not read, so the
    // summary is not whole.
    let cut = "cut/00000000000000000000.log";
    let bytes = log(EVERY_TYPE);
    context.write(cut, &bytes[..bytes.len() - 1]);
    let run = context.run(&["dump", "--summary", "--json", "--max-bytes=200", EVERY_TYPE]);
    run.assert_code(0)
        .assert_stdout_contains("{\"summary\":{\"records\":3,")
        .assert_stdout_contains("\"whole\":false}}");
    for (name, code) in [(cut, 3), ("none.log", 4)] {
        let run = context.run(&["dump", "--summary", "--json", EVERY_TYPE, name]);
        run.assert_code(code);
        let last = run.stdout.lines().last().expect("a summary");
        assert!(last.ends_with("\"whole\":false}}"), "{last}");
    }

    let damaged = "log-4.4-trunk-crc/00000000000000000000.log";
    write_log(context, damaged);
    let whole = context.run(&["dump", "--json", damaged]).stdout;
    let invalid = whole.matches("\"valid\":false").count();
    assert!(invalid > 0);
    let run = context.run(&["dump", "--summary", damaged]);
    let expected = format!("\n  in batches with a wrong checksum: {invalid}\n");
    run.assert_code(3).assert_stdout_contains(&expected);

    // No record is selected.
    let run = context.run(&["dump", "--summary", "--from", "1000", EVERY_TYPE]);
    run.assert_code(0)
        .assert_stdout_contains("\nSummary: 0 records\n")
        .assert_stdout_contains("\nLeaders: 0\nBrokers: 0\nTopics: 0\n");
}

/// Checks a topic that was deleted after the snapshot.
fn reads_a_snapshot_first_for_a_summary(context: &Context) {
    let snapshot = "00000000000000000021-0000000001.checkpoint";
    for name in [SEGMENT, snapshot] {
        let bytes = golden::bytes(&format!("metadata-logs/3.9.1/{name}"));
        context.write(name, bytes);
    }
    let run = context.run(&["dump", "--summary", SEGMENT, snapshot]);
    run.assert_code(0);
    let (_, topics) = run.stdout.rsplit_once("\nTopics: ").expect("a summary");
    assert!(topics.contains("orders"), "{topics}");
    assert!(!topics.contains("short-lived"), "{topics}");
}

/// Checks 1,200 topic names of 30,000 bytes each. All names in a summary together have at most 16
/// MiB. In Kafka, a topic name has at most 249 bytes.
fn limits_the_memory_for_long_topic_names() {
    let name = "n".repeat(30_000);
    let length = [0xb1, 0xea, 0x01]; // 30,001
    let mut log = Vec::new();
    for batch in 0..20_u8 {
        let topic = |index: u8| {
            let id = [[batch, index].as_slice(), &[7; 14]].concat();
            payload(records::TOPIC, &[&length, name.as_bytes(), &id])
        };
        let topics: Vec<Vec<u8>> = (0..60).map(topic).collect();
        log.extend((u64::from(batch) * 60).to_be_bytes());
        log.extend(&batch_of(&topics)[8..]);
    }
    let options = Options {
        form: OutputFormat::Json,
        summary: true,
        ..Options::default()
    };
    let mut file = MemoryFile::new(log);
    let output = CapturedDump::with_options(&mut file, SEGMENT, &options);
    assert_eq!((output.code, output.diagnosis), (0, Vec::new()));
    let last = output.lines.last().expect("a line");
    let last: serde_json::Value = serde_json::from_str(last).expect("JSON");
    let summary = &last["summary"];
    assert_eq!(summary["records"], 1200);
    assert_eq!(summary["whole"], false);
    let topics = summary["topics"].as_array().expect("a list").len();
    assert_eq!(topics, (16 << 20) / 30_000);
}
