//! The replay behind `--state`: conflicts, order and size. The records follow Kafka's message
//! definitions. `tests/kafka` compares whole images with Kafka's.

use krabka_format_tests::cases;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::json;

use super::records::{self, batch_of, payload, string};
use super::state::state;
use super::support::SEGMENT;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_record_that_kafka_rejects_is_a_fault,
            the_state_skips_what_krabka_skips,
            a_long_state_has_its_partitions_in_order,
            partitions_find_their_topic_after_a_removal,
            the_state_of_one_topic_has_only_that_topic,
            records_count_when_their_transaction_ends,
            the_state_keeps_an_unknown_operation,
            a_state_that_exceeds_the_memory_limit_is_refused
        ]
    )
}

/// The id whose 16 bytes are all 1.
const FIRST_ID: &str = "AQEBAQEBAQEBAQEBAQEBAQ";

fn topic(name: &str, id: u8) -> Vec<u8> {
    payload(records::TOPIC, &[&string(name), &[id; 16]])
}

/// A partition on broker 7 alone, in its first epochs.
fn partition(topic: u8, index: i32) -> Vec<u8> {
    let seven = [2, 0, 0, 0, 7];
    let index = index.to_be_bytes();
    // Replicas, ISR, two empty lists for a reassignment, the leader, and the two epochs.
    let state = [&seven[..], &seven, &[1, 1], &seven[1..], &[0; 8]].concat();
    payload(records::PARTITION, &[&index, &[topic; 16], &state])
}

fn config(topic: &str) -> Vec<u8> {
    payload(
        records::CONFIG,
        &[&[2], &string(topic), &string("k"), &string("v")],
    )
}

/// Registers broker 0 with epoch 0 and one feature, and creates a topic. Each later record
/// conflicts with that state, as if it had lost a race.
fn conflicting_records(feature: &str) -> Vec<u8> {
    let feature = [&string(feature)[..], &[0, 0, 0, 1, 0]].concat();
    let broker = [&[0; 28][..], &[1, 2], &feature, &[0, 1]];
    batch_of(&[
        payload(records::REGISTER_BROKER, &broker),
        topic("a\n", 1),
        topic("a\n", 2),
        partition(3, 0),
        payload(records::BROKER_REGISTRATION_CHANGE, &[&[0; 11], &[5]]),
        payload(records::UNREGISTER_BROKER, &[&[0; 11], &[5]]),
        payload(records::UNREGISTER_CONTROLLER, &[&[0; 4]]),
        payload(records::REMOVE_USER_SCRAM_CREDENTIAL, &[&string("u"), &[1]]),
        config("gone"),
    ])
}

/// The `replay` methods of Kafka's controller throw for each of these records.
fn a_record_that_kafka_rejects_is_a_fault(context: &Context) {
    context.write(SEGMENT, conflicting_records("metadata.version"));
    let run = context.run(&["dump", "--state", SEGMENT]);
    run.assert_code(3)
        .assert_stdout_contains("topic gone: k=***");
    assert_eq!(run.stderr.lines().count(), 6, "{}", run.stderr);
    for text in [
        "2: the topic a\\n already exists",
        "3: there is no topic with the id AwMDAwMDAwMDAwMDAwMDAw",
        "4: broker 0 is not registered with epoch 5",
        "5: broker 0 is not registered with epoch 5",
        "6: there is no controller 0",
        "7: there is no such credential of the user u",
    ] {
        run.assert_stderr_contains(&format!("Kafka cannot replay the record at offset {text}"));
    }
}

/// `MetadataImage::validate` of krabka-metadata 0.8.0 refuses all conflicts but the credential's.
fn the_state_skips_what_krabka_skips(context: &Context) {
    context.write(SEGMENT, conflicting_records("krabka.version"));
    let state = state(context, &[SEGMENT]);
    assert_eq!(state["topics"], json!({"a\n": {"id": FIRST_ID}}));
    assert_eq!(state["brokers"]["0"]["epoch"], 0);
    assert_eq!(state.get("configurations"), None);
    assert_eq!(state["log"]["skippedRecords"], 6);
}

/// The removal of the first topic moves the last one.
fn partitions_find_their_topic_after_a_removal(context: &Context) {
    let count = |id: u8| i32::from(id % 7) + 1;
    let mut records: Vec<_> = (1..=200)
        .map(|id| topic(&format!("t{id:03}"), id))
        .collect();
    records.push(payload(records::REMOVE_TOPIC, &[&[1; 16]]));
    for id in (2..=200).rev() {
        records.extend((0..count(id)).map(|index| partition(id, index)));
    }
    context.write(SEGMENT, batch_of(&records));
    let names = |id| [format!("t{id:03}")].into_iter();
    let expected =
        (2..=200).flat_map(|id| names(id).chain((0..count(id)).map(|at| at.to_string())));
    let run = context.run(&["dump", "--state", SEGMENT]);
    let (_, topics) = run.assert_code(0).stdout.split_once("topics:\n").unwrap();
    let listed = topics
        .lines()
        .map(|line| line.trim().split_once(':').unwrap().0);
    assert!(
        listed
            .filter(|name| !["id", "partitions"].contains(name))
            .eq(expected)
    );
    let state = state(context, &[SEGMENT]);
    assert_eq!(state["topics"].as_object().unwrap().len(), 199);
    for id in 2..=200 {
        let partitions = &state["topics"][format!("t{id:03}")]["partitions"];
        assert_eq!(partitions[(count(id) - 1).to_string()]["leader"], 7);
    }
}

/// The JSON is longer than one write.
fn a_long_state_has_its_partitions_in_order(context: &Context) {
    let mut records = vec![topic("a", 1)];
    records.extend((0..2000).rev().map(|index| partition(1, index)));
    context.write(SEGMENT, batch_of(&records));
    let fields = "isr=[7] leader=7 replicas=[7] leaderEpoch=0 partitionEpoch=0 \
                  directories=[\"AAAAAAAAAAAAAAAAAAAAAA\"]";
    let lines: Vec<_> = (0..2000)
        .map(|at| format!("      {at}: {fields}"))
        .collect();
    let run = context.run(&["dump", "--state", SEGMENT]);
    run.assert_code(0).assert_stdout_contains(&lines.join("\n"));
    let json = context.run(&["dump", "--state", "--json", SEGMENT]).stdout;
    assert_eq!(json.lines().count(), 1);
    assert!(json.find("\"9\":") < json.find("\"10\":"));
    assert_eq!(
        state(context, &[SEGMENT, SEGMENT])["topics"]["a"]["partitions"]["1999"]["leader"],
        7
    );
}

fn the_state_of_one_topic_has_only_that_topic(context: &Context) {
    let records_of = |name, id| [topic(name, id), partition(id, 0), config(name)];
    context.write(
        SEGMENT,
        batch_of(&[records_of("a", 1), records_of("b", 2)].concat()),
    );
    let mut expected = state(context, &["--to=2", SEGMENT]);
    expected["log"]["endOffset"] = 6.into();
    assert_eq!(state(context, &["--topic=a", SEGMENT]), expected);
    let run = context.run(&["dump", "--state", "--topic=c", SEGMENT]);
    run.assert_code(0)
        .assert_stderr_contains("the state has no topic c");
}

fn records_count_when_their_transaction_ends(context: &Context) {
    let [begin, end, abort] = [23, 24, 25].map(|kind| payload(kind, &[]));
    let records = [
        begin.clone(),
        topic("a", 1),
        end,
        begin,
        topic("b", 2),
        abort,
        topic("c", 3),
    ];
    context.write(SEGMENT, batch_of(&records));
    for (last, count) in [(1, 0), (2, 1), (5, 1), (6, 2)] {
        let state = state(context, &[&format!("--to={last}"), SEGMENT]);
        assert_eq!(
            state["topics"].as_object().map_or(0, serde_json::Map::len),
            count
        );
    }
}

fn the_state_keeps_an_unknown_operation(context: &Context) {
    let entry = payload(
        records::ACCESS_CONTROL_ENTRY,
        &[&[1; 16], b"\x02\x02t\x03\x07User:a\x02*", &[99, 3]],
    );
    context.write(SEGMENT, batch_of(&[entry]));
    let expected = json!({
        "principal": "User:a", "host": "*", "operation": 99, "permissionType": 3,
        "resourceType": 2, "resourceName": "t", "patternType": 3,
    });
    assert_eq!(
        state(context, &[SEGMENT])["accessControlEntries"][FIRST_ID],
        expected
    );
}

/// The replay asks for 128 bytes for each byte of a record, here more than 256 MiB.
fn a_state_that_exceeds_the_memory_limit_is_refused(context: &Context) {
    let salt = [&[0x81, 0x80, 0xc0, 1][..], &vec![0; 3 << 20]].concat();
    let user = payload(
        records::USER_SCRAM_CREDENTIAL,
        &[&string("u"), &[1], &salt, &[1, 1], &[0; 4]],
    );
    context.write(SEGMENT, batch_of(&[user]));
    let mut invocation = context.invocation(&["dump", "--state", SEGMENT]);
    if context.form() == Form::Native {
        invocation = invocation.under(["sh", "-c", "ulimit -v 262144 && exec \"$@\"", "sh"]);
    }
    let run = invocation.run();
    if matches!(context.form(), Form::Native | Form::Sandboxed) {
        run.assert_code(4)
            .assert_stdout("")
            .assert_stderr_contains("the state needs more memory");
    } else {
        run.assert_code(0);
    }
}
