//! `doctor` gives a compressed or exported log the same answer as the plain log.

use std::fs;

use krabka_format_tests::doctor::doctor;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};
use serde_json::{Value, json};

use crate::logs::{
    HEALTHY, OTHER_NODE, WAITING, assert_diagnosis, assert_verdict, diagnose, pipe_to_doctor,
    read_log,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            gzip_is_read_from_a_file_and_a_pipe,
            loki_exports_are_read_in_either_order,
            loki_labels_separate_nodes,
            unreadable_input_is_reported
        ]
    )
}

/// Compresses `text`, and also leaves the result in `server.log.gz`.
fn gzip(context: &Context, text: &str) -> Vec<u8> {
    context.write("server.log", text);
    golden::shell("gzip -f server.log", context.dir());
    fs::read(context.path("server.log.gz")).unwrap()
}

fn gzip_is_read_from_a_file_and_a_pipe(context: &Context) {
    let text = read_log(context, HEALTHY) + &read_log(context, OTHER_NODE);
    let plain = pipe_to_doctor(context, &*text);
    let whole = gzip(context, &text);
    doctor(context, &["server.log.gz"])
        .assert_code(3)
        .assert_stdout(&plain.stdout);
    let (front, back) = text.split_at(1000);
    let members = [front, "", back].map(|part| gzip(context, part));
    pipe_to_doctor(context, members.concat()).assert_stdout(&plain.stdout);
    for length in [5, whole.len() / 2, whole.len() - 1] {
        pipe_to_doctor(context, &whole[..length]).assert_stdout_contains("truncated gzip");
    }
    assert_diagnosis(
        context,
        &whole[..whole.len() - 1],
        "fails",
        "node-id-mismatch",
    );
    let mut corrupt = whole;
    *corrupt.last_mut().unwrap() ^= 1;
    pipe_to_doctor(context, corrupt)
        .assert_code(4)
        .assert_stdout_contains("Corrupt GZIP trailer");
}

fn loki_response(streams: &[Value]) -> Value {
    json!({"status": "success", "data": {"resultType": "streams", "result": streams}})
}

fn nanoseconds(position: usize) -> String {
    format!("1769860800{position:09}")
}

/// Returns a log as Loki's API (compact and indented), `logcli` and Grafana export it.
fn loki_exports(text: &str, is_newest_first: bool) -> [String; 4] {
    let mut lines: Vec<_> = text.lines().enumerate().collect();
    if is_newest_first {
        lines.reverse();
    }
    // A label such as the level splits the lines of one pod into streams.
    let streams = [0, 1].map(|parity| {
        let stream_lines = lines.iter().filter(|(at, _)| at % 2 == parity);
        let values: Value = stream_lines
            .map(|(at, line)| json!([nanoseconds(*at), line]))
            .collect();
        json!({"stream": {"pod": "kafka-0", "level": parity.to_string()}, "values": values})
    });
    let logcli = lines.iter().map(|(at, line)| {
        let time = format!("2026-01-31T12:00:00.{at:09}");
        let time = format!("{}+01:00", time.trim_end_matches('0').trim_end_matches('.'));
        json!({"labels": {}, "line": line, "timestamp": time}).to_string() + "\n"
    });
    // Five lines share each timestamp.
    let grafana = lines.iter().map(|(at, line)| {
        json!({"line": line, "timestamp": nanoseconds(at / 5), "fields": {"app": "kafka"}})
    });
    [
        loki_response(&streams).to_string(),
        format!("{:#}", loki_response(&streams)),
        logcli.collect(),
        grafana.collect::<Value>().to_string(),
    ]
}

fn loki_exports_are_read_in_either_order(context: &Context) {
    for text in [
        read_log(context, OTHER_NODE) + &read_log(context, HEALTHY),
        read_log(context, WAITING),
        "ERROR Exiting Kafka\njava.io.IOException: password=hunter2\n".repeat(4),
    ] {
        let plain = diagnose(context, &*text);
        assert!(!plain.to_string().contains("hunter2"));
        for export in [loki_exports(&text, false), loki_exports(&text, true)].concat() {
            assert_eq!(diagnose(context, &*export), plain, "{export:.200}");
        }
    }
    for export in loki_exports(&read_log(context, OTHER_NODE), true) {
        context.write("export.json", &export);
        doctor(context, &["export.json"]).assert_stdout_contains("[node-id-mismatch]");
        assert_diagnosis(context, gzip(context, &export), "fails", "node-id-mismatch");
        pipe_to_doctor(context, &export[..export.len() - 3])
            .assert_code(4)
            .assert_stdout_contains("truncated or invalid");
    }
}

fn loki_labels_separate_nodes(context: &Context) {
    let stream = |pod, name| {
        let value = json!([nanoseconds(0), read_log(context, name), {"structuredMetadata": {}}]);
        json!({"stream": {"pod": pod, "container": "kafka"}, "values": [value]})
    };
    let export = loki_response(&[stream("a-0", OTHER_NODE), stream("a-1\x1b[2J", HEALTHY)]);
    let answer = diagnose(context, export.to_string());
    assert_verdict(&answer, "fails", "node-id-mismatch");
    assert_eq!(answer["findings"][0]["nodes"], json!(["a-0/kafka"]));
    assert_eq!(answer["findings"][1]["nodes"], json!(["a-1/kafka"]));
}

fn unreadable_input_is_reported(context: &Context) {
    let empty_export = loki_response(&[]).to_string();
    for text in [
        "",
        "some words\n",
        r#"{"body":"12:00:00 INFO idle"}"#,
        &empty_export,
    ] {
        pipe_to_doctor(context, text)
            .assert_code(4)
            .assert_stdout_contains("No line was understood");
    }
    pipe_to_doctor(context, "12:00:00 INFO idle\n").assert_stdout_contains("more of the log");
    pipe_to_doctor(context, golden::bytes("server-logs.tar.gz"))
        .assert_code(4)
        .assert_stdout_contains("Extract the log first");
    let oversized = gzip(context, &(empty_export + &" ".repeat(32 << 20)));
    pipe_to_doctor(context, oversized)
        .assert_code(4)
        .assert_stdout_contains("exceeds 32 MiB");
}
