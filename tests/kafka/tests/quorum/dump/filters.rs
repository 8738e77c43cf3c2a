//! Tests the filters and the summary of `dump`. The expected output is derived from
//! `kafka-dump-log`.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_kafka_tests::history;
use krabka_format_tests::forms::Form;
use serde_json::{Value, json};

use super::kafka_dump::{self, DumpFiles, batches, number, parse_record};

/// A topic with a changed configuration and a moved partition.
const TOPIC: &str = "ledger";

/// The number that stands for topics, both in `ConfigResource.Type` and in `ResourceType`.
const TOPIC_RESOURCE: i64 = 2;

/// Returns the part of Kafka's text that a filter keeps. The result has the lines before the first
/// batch, the chosen records, and the lines of the batches that contain these records.
fn filter_dump(text: &str, mut is_selected: impl FnMut(&str) -> bool) -> String {
    let (mut lines, batches) = batches(text);
    for batch in &batches {
        let records = batch.records.iter().filter(|line| is_selected(line));
        let records: Vec<&str> = records.copied().collect();
        if !records.is_empty() {
            lines.push(batch.line);
            lines.extend(records);
        }
    }
    lines.join("\n") + "\n"
}

/// Returns the segments, and Kafka's output for each segment.
fn segments() -> (DumpFiles, Vec<String>) {
    let files = DumpFiles::new(&history::shared().logs);
    let texts = files.paths().iter().map(|path| kafka_dump::text(path, &[]));
    let texts = texts.collect();
    (files, texts)
}

/// Asserts that `dump` prints `expected` for all segments at once, with these flags.
#[track_caller]
fn assert_dumps(files: &DumpFiles, flags: &[&str], expected: &str) {
    let paths = files.paths().iter().map(String::as_str);
    let arguments: Vec<&str> = flags.iter().copied().chain(paths).collect();
    for form in [Form::Native, Form::Sandboxed] {
        let run = files.dump(form, &arguments);
        run.assert_code(0).assert_stderr("").assert_stdout(expected);
    }
}

#[test]
fn dumps_the_records_of_one_type() {
    let (files, texts) = segments();
    let lines = texts.iter().flat_map(|text| batches(text).1);
    let types = lines
        .flat_map(|batch| batch.records)
        .map(|line| parse_record(line).0);
    let types: BTreeSet<String> = types.collect();
    assert!(types.len() > 20, "{types:?}");
    for name in &types {
        let is_selected = |line: &str| parse_record(line).0 == *name;
        let expected: String = texts
            .iter()
            .map(|text| filter_dump(text, is_selected))
            .collect();
        assert_dumps(&files, &["--type", name], &expected);
    }
}

#[test]
fn dumps_the_records_between_two_offsets() {
    let (files, texts) = segments();
    let lines = texts.iter().flat_map(|text| batches(text).1);
    let last = lines.map(|batch| number(batch.line, "lastOffset")).max();
    let last = last.expect("there are batches");
    for (from, to) in [
        (0, 0),
        (1, last),
        (last / 3, last / 2),
        (last / 2, last / 2),
        (last, last + 1),
    ] {
        let is_selected = |line: &str| (from..=to).contains(&number(line, "| offset"));
        let expected: String = texts
            .iter()
            .map(|text| filter_dump(text, is_selected))
            .collect();
        let from = from.to_string();
        let to = to.to_string();
        assert_dumps(&files, &["--from", &from, "--to", &to], &expected);
    }
}

#[test]
fn dumps_the_records_about_one_topic() {
    let (files, texts) = segments();
    let mut ids = BTreeSet::new();
    let mut types = BTreeSet::new();
    let mut is_selected = |line: &str| {
        let (kind, data) = parse_record(line);
        let is_named = |field: &str| data[field] == TOPIC;
        let is_about = match kind.as_str() {
            "TOPIC_RECORD" => {
                let is_named = is_named("name");
                if is_named {
                    ids.insert(data["topicId"].to_string());
                }
                is_named
            }
            "CLEAR_ELR_RECORD" => is_named("topicName"),
            "CONFIG_RECORD" | "ACCESS_CONTROL_ENTRY_RECORD" => {
                data["resourceType"] == TOPIC_RESOURCE && is_named("resourceName")
            }
            _ => ids.contains(&data["topicId"].to_string()),
        };
        if is_about {
            types.insert(kind);
        }
        is_about
    };
    let expected = texts.iter().map(|text| filter_dump(text, &mut is_selected));
    let expected: String = expected.collect();
    assert!(types.len() > 3, "{types:?}");
    assert_dumps(&files, &["--topic", TOPIC], &expected);
}

#[test]
fn summarizes_the_records_that_kafka_prints() {
    let (files, texts) = segments();
    let expected = summary(&texts);
    let paths = files.paths().iter().map(String::as_str);
    let arguments: Vec<&str> = ["--json", "--summary"].into_iter().chain(paths).collect();
    for form in [Form::Native, Form::Sandboxed] {
        let run = files.dump(form, &arguments);
        run.assert_code(0).assert_stderr("");
        let last = run.stdout.lines().last().expect("it has lines");
        let found: Value = serde_json::from_str(last).expect(last);
        assert_eq!(found["summary"], expected);
    }
}

/// Derives the summary from Kafka's lines.
fn summary(texts: &[String]) -> Value {
    let mut types = BTreeMap::<String, u64>::new();
    let mut offsets = Vec::new();
    let mut epochs = Vec::new();
    let mut leaders = Vec::new();
    let mut brokers = BTreeSet::new();
    let mut topics = BTreeMap::new();
    for batch in texts.iter().flat_map(|text| batches(text).1) {
        let epoch = number(batch.line, "partitionLeaderEpoch");
        for line in batch.records {
            offsets.push(number(line, "| offset"));
            epochs.push(epoch);
            let (kind, data) = parse_record(line);
            *types.entry(kind.clone()).or_default() += 1;
            let text = |field: &str| data[field].as_str().expect(line).to_owned();
            match kind.as_str() {
                "LEADER_CHANGE" => {
                    leaders.push(json!({"epoch": epoch, "leaderId": data["leaderId"]}));
                }
                "REGISTER_BROKER_RECORD" => {
                    brokers.insert(data["brokerId"].as_i64());
                }
                "UNREGISTER_BROKER_RECORD" => {
                    brokers.remove(&data["brokerId"].as_i64());
                }
                "TOPIC_RECORD" => {
                    topics.insert(text("topicId"), text("name"));
                }
                "REMOVE_TOPIC_RECORD" => {
                    topics.remove(&text("topicId"));
                }
                _ => {}
            }
        }
    }
    // krabka-format sorts topics by the bytes of their ids, not by the text.
    let mut topics: Vec<(String, String)> = topics.into_iter().collect();
    topics.sort_by_key(|(id, _)| decode_id(id));
    let topics = topics.iter();
    let topics: Vec<Value> = topics
        .map(|(id, name)| json!({"name": name, "topicId": id}))
        .collect();
    json!({
        "records": offsets.len(),
        "types": types,
        "unreadable": 0,
        "invalid": 0,
        "offsets": [offsets.iter().min(), offsets.iter().max()],
        "epochs": [epochs.iter().min(), epochs.iter().max()],
        "leaders": leaders,
        "brokers": brokers,
        "topics": topics,
        "whole": true,
    })
}

/// Decodes a Kafka id.
fn decode_id(id: &str) -> Vec<u8> {
    use base64::Engine as _;
    let decoded = base64::engine::general_purpose::URL_SAFE_NO_PAD.decode(id);
    decoded.expect("it is an id")
}
