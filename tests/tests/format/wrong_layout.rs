//! Tests the diagnosis of directories that were formatted for krabka, but are used by Apache Kafka.
//! `layouts.rs` in `tests/kafka` does the same with real nodes.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const USER: &str = "--add-scram SCRAM-SHA-256=[name=alice,password=example]";
const STANDALONE: &str = "--standalone --controller-listener c1:9093";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            doctor_names_the_bootstrap_records_that_kafka_ignores,
            a_rerun_with_kafka_layout_suggests_doctor,
        ]
    )
}

fn doctor_names_the_bootstrap_records_that_kafka_ignores(context: &Context) {
    for (name, flags) in [
        ("static", format!("-r 3.9 {USER}")),
        ("dynamic", format!("-r 3.9 {USER} {STANDALONE}")),
        ("joiner", format!("-r 3.9 {USER} -N")),
        ("bare", "-r 3.9".into()),
        ("features", String::new()),
        ("kafkas", format!("-r 3.9 {USER} --kafka-version=4.4.0")),
    ] {
        let line = format!("--log-dir @/{name} --node-id 1 -t {CLUSTER} {flags}");
        run_line(context, &line).assert_code(0);
    }
    for (name, flags, verdict, expected) in [
        (
            "static",
            "--kafka-version 3.9.1",
            "degraded",
            "without the user alice",
        ),
        (
            "static",
            "--kafka-version 4.4.0",
            "degraded",
            "alice, metadata.version=21",
        ),
        ("static", "--broker kafka", "degraded", "alice"),
        ("static", "--broker kafka --roles broker", "starts", ""),
        ("static", "", "starts", ""),
        (
            "dynamic",
            "--kafka-version 4.2.0",
            "degraded",
            "nodes that join",
        ),
        ("dynamic", "--kafka-version 4.3.1", "degraded", "alice"),
        ("dynamic", "--kafka-version 4.4.0", "starts", ""),
        ("dynamic", "--broker kafka", "unknown", "--kafka-version"),
        ("joiner", "--kafka-version 4.3.1", "starts", ""),
        ("bare", "--kafka-version 3.9.1", "starts", ""),
        (
            "bare",
            "--kafka-version 4.3.1",
            "degraded",
            "without metadata.version=21",
        ),
        ("bare", "--broker kafka", "unknown", "--kafka-version"),
        (
            "features",
            "--kafka-version 4.3.1",
            "degraded",
            "without group.version=1, ",
        ),
        ("kafkas", "--kafka-version 4.3.1", "starts", ""),
    ] {
        let line = format!("doctor --json --log-dir @/{name} {flags}");
        let run = run_line(context, &line);
        let report: Value = serde_json::from_str(&run.stdout).expect("JSON");
        assert_valid("doctor", &report);
        assert_eq!(report["verdict"], verdict, "{name} {flags}: {report:#}");
        if verdict != "starts" {
            let finding = &report["findings"][0];
            let message = finding["message"].as_str().expect("a text");
            assert_eq!(finding["code"], "seed-lost");
            assert!(message.contains(expected), "{name} {flags}: {message}");
        }
    }
}

fn a_rerun_with_kafka_layout_suggests_doctor(context: &Context) {
    let format = format!("--log-dir @/d --node-id 1 -t {CLUSTER} -g -r 4.3");
    run_line(context, &format).assert_code(0);
    run_line(context, &format!("{format} --kafka-version=4.4.0"))
        .assert_code(0)
        .assert_stderr_contains("doctor --broker kafka");
}
