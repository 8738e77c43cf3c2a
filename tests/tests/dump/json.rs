//! Tests `dump --json`, which prints one object per record.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use super::records::{self, batch_of, payload, string};
use super::support::{EVERY_TYPE, all_logs, kafka_dump, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            prints_one_object_per_record,
            has_the_same_data_as_the_text,
            escapes_control_characters
        ]
    )
}

const FIELDS: [&str; 7] = [
    "baseOffset",
    "offset",
    "epoch",
    "timestamp",
    "type",
    "version",
    "data",
];

fn prints_one_object_per_record(context: &Context) {
    for name in all_logs() {
        write_log(context, &name);
        let text = context.run(&["dump", &name]);
        let run = context.run(&["dump", "--json", &name]);
        assert_eq!(run.code, text.code, "{name}");
        assert_eq!(run.stderr, text.stderr, "{name}");
        let records = text.stdout.lines().filter(|line| line.starts_with("| "));
        assert_eq!(run.stdout.lines().count(), records.count(), "{name}");
        for line in run.stdout.lines() {
            let record: Value = serde_json::from_str(line).expect(line);
            for field in FIELDS {
                assert!(record.get(field).is_some(), "{name}: {field}: {line}");
            }
            assert_eq!(record["file"], name.as_str());
            assert_eq!(
                record["data"].is_null(),
                record.get("error").is_some(),
                "{line}"
            );
        }
    }
}

fn has_the_same_data_as_the_text(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--no-redact", "--json", EVERY_TYPE]);
    let dump = kafka_dump(EVERY_TYPE);
    let records = dump.lines().filter(|line| line.starts_with("| "));
    for (line, text) in run.stdout.lines().zip(records) {
        let record: Value = serde_json::from_str(line).expect(line);
        let (_, expected) = text.split_once("headerKeys: [] ").expect(text);
        let (label, expected) = expected.split_once(' ').expect(text);
        let expected: Value = serde_json::from_str(expected).expect(text);
        if label == "payload:" {
            assert_eq!(record["type"], expected["type"], "{text}");
            assert_eq!(record["version"], expected["version"], "{text}");
            assert_eq!(record["data"], expected["data"], "{text}");
        } else {
            assert_eq!(record["data"], expected, "{text}");
        }
    }
    let first: Value =
        serde_json::from_str(run.stdout.lines().next().expect("a line")).expect("JSON");
    assert_eq!(first["type"], "LEADER_CHANGE");
    assert_eq!(first["epoch"], 1);
    assert_eq!(first["timestamp"], 1_796_000_000_000_i64);
    assert_eq!(first["valid"], true);
}

/// Checks that control characters and characters that change the direction of text are escaped in
/// each form. The sandbox replaces control characters that are not escaped, which would change the
/// text.
fn escapes_control_characters(context: &Context) {
    let name = "a\u{7f}\u{9b}2J\u{85}\u{1b}\u{202e}é";
    let topic = payload(records::TOPIC, &[&string(name), &[1; 16]]);
    let file = "\u{9b}/00000000000000000000.log";
    context.write(file, batch_of(&[topic]));
    let text = context.run(&["dump", file]);
    text.assert_code(0)
        .assert_stderr("")
        .assert_stdout_contains(
            "\"data\":{\"name\":\"a\\u007F\\u009B2J\\u0085\\u001B\\u202Eé\",\"topicId\":",
        );
    let json = context.run(&["dump", "--json", "--summary", file]);
    json.assert_code(0).assert_stderr("");
    for run in [&text, &json] {
        let is_raw = |c: char| c.is_control() && c != '\n' || c == '\u{202e}';
        assert!(!run.stdout.contains(is_raw), "{:?}", run.stdout);
    }
    let objects = json.stdout.lines();
    let objects: Vec<Value> = objects
        .map(|line| serde_json::from_str(line).expect(line))
        .collect();
    assert_eq!(objects[0]["file"], file);
    assert_eq!(objects[0]["data"]["name"], name);
    assert_eq!(objects[1]["summary"]["topics"][0]["name"], name);
}
