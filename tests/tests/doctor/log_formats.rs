//! `doctor` gives a compressed or exported log the same answer as the plain log.

use std::fs;

use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use crate::logs::{HEALTHY, OTHER_NODE, WAITING, ask, assert_says, log, piped};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("gzip_is_read_from_a_file_and_a_pipe", gzip)
        .case("loki_exports_are_read_in_either_order", loki)
        .case("loki_labels_separate_nodes", loki_labels)
        .case("unreadable_input_is_reported", unreadable)
}

/// Also leaves the result in `server.log.gz`.
fn compressed(context: &Context, text: &str) -> Vec<u8> {
    context.write("server.log", text);
    golden::shell("gzip -f server.log", context.dir());
    fs::read(context.path("server.log.gz")).unwrap()
}

fn gzip(context: &Context) {
    let text = log(context, HEALTHY) + &log(context, OTHER_NODE);
    let plain = piped(context, &*text);
    let whole = compressed(context, &text);
    let invocation = context.invocation(&["doctor", "server.log.gz"]);
    invocation
        .preopened(context.dir(), ".")
        .run()
        .assert_code(3)
        .assert_stdout(&plain.stdout);
    let (front, back) = text.split_at(1000);
    let members = [front, "", back].map(|part| compressed(context, part));
    piped(context, members.concat()).assert_stdout(&plain.stdout);
    for length in [5, whole.len() / 2, whole.len() - 1] {
        piped(context, &whole[..length]).assert_stdout_contains("truncated gzip");
    }
    assert_says(
        &ask(context, &whole[..whole.len() - 1]),
        "fails",
        "node-id-mismatch",
    );
    let mut corrupt = whole;
    *corrupt.last_mut().unwrap() ^= 1;
    piped(context, corrupt)
        .assert_code(4)
        .assert_stdout_contains("Corrupt GZIP trailer");
}

fn response(streams: &[Value]) -> Value {
    json!({"status": "success", "data": {"resultType": "streams", "result": streams}})
}

fn nanoseconds(position: usize) -> String {
    format!("1769860800{position:09}")
}

fn exports(text: &str, is_newest_first: bool) -> [String; 4] {
    let mut lines: Vec<_> = text.lines().enumerate().collect();
    if is_newest_first {
        lines.reverse();
    }
    // A label such as the level splits the lines of one pod into streams.
    let streams = [0, 1].map(|parity| {
        let own = lines.iter().filter(|(at, _)| at % 2 == parity);
        let values: Value = own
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
        response(&streams).to_string(),
        format!("{:#}", response(&streams)),
        logcli.collect(),
        grafana.collect::<Value>().to_string(),
    ]
}

fn loki(context: &Context) {
    for text in [
        log(context, OTHER_NODE) + &log(context, HEALTHY),
        log(context, WAITING),
        "ERROR Exiting Kafka\njava.io.IOException: password=hunter2\n".repeat(4),
    ] {
        let plain = ask(context, &*text);
        assert!(!plain.to_string().contains("hunter2"));
        for export in [exports(&text, false), exports(&text, true)].concat() {
            assert_eq!(ask(context, &*export), plain, "{export:.200}");
        }
    }
    for export in exports(&log(context, OTHER_NODE), true) {
        context.write("export.json", &export);
        let invocation = context.invocation(&["doctor", "export.json"]);
        invocation
            .preopened(context.dir(), ".")
            .run()
            .assert_stdout_contains("[node-id-mismatch]");
        assert_says(
            &ask(context, compressed(context, &export)),
            "fails",
            "node-id-mismatch",
        );
        piped(context, &export[..export.len() - 3])
            .assert_code(4)
            .assert_stdout_contains("truncated or invalid");
    }
}

fn loki_labels(context: &Context) {
    let stream = |pod, name| {
        let value = json!([nanoseconds(0), log(context, name), {"structuredMetadata": {}}]);
        json!({"stream": {"pod": pod, "container": "kafka"}, "values": [value]})
    };
    let export = response(&[stream("a-0", OTHER_NODE), stream("a-1\x1b[2J", HEALTHY)]);
    let answer = ask(context, export.to_string());
    assert_says(&answer, "fails", "node-id-mismatch");
    assert_eq!(answer["findings"][0]["nodes"], json!(["a-0/kafka"]));
    assert_eq!(answer["findings"][1]["nodes"], json!(["a-1/kafka"]));
}

fn unreadable(context: &Context) {
    let empty_export = response(&[]).to_string();
    for text in [
        "",
        "some words\n",
        r#"{"body":"12:00:00 INFO idle"}"#,
        &empty_export,
    ] {
        piped(context, text)
            .assert_code(4)
            .assert_stdout_contains("No line was understood");
    }
    piped(context, "12:00:00 INFO idle\n").assert_stdout_contains("more of the log");
    piped(context, golden::bytes("server-logs.tar.gz"))
        .assert_code(4)
        .assert_stdout_contains("Extract the log first");
    let oversized = compressed(context, &(empty_export + &" ".repeat(32 << 20)));
    piped(context, oversized)
        .assert_code(4)
        .assert_stdout_contains("exceeds 32 MiB");
}
