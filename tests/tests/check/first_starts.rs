//! Tests `check` and `doctor` on deployments whose first start failed, and on small variations of
//! them. The expected results in `tests/data/first-starts` are model-labelled.

use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, run_in_copy};

/// The exit code and expected text of each case that `cases.tsv` describes only in prose.
const EXPECTED_OUTPUTS: [(&str, i64, &str); 4] = [
    (
        "older-image-a",
        3,
        "older than the one that wrote the disks",
    ),
    ("alias-conflict-a", 0, "[repeated-key]"),
    ("host-unknown-part-a", 4, "publishNotReadyAddresses"),
    (
        "jwks-log-a",
        3,
        "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL",
    ),
];

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("first-starts/{case}"), setup, arguments)
}

#[test]
fn each_case_has_its_expected_result() {
    for row in golden::text("first-starts/cases.tsv").lines().skip(1) {
        let [case, arguments, expected, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = run(case, "", arguments);
        match expected {
            "fault" | "not-green" => assert!(matches!(output.exit, 2 | 3), "{case}: {output:?}"),
            "green" | "no-fault" => assert_eq!(output.exit, 0, "{case}: {output:?}"),
            _ => {
                let (_, exit, message) =
                    EXPECTED_OUTPUTS.iter().find(|it| it.0 == case).expect(case);
                output.assert_output(*exit, message);
            }
        }
        assert!(!output.stdout.contains("{version}"), "{case}: {output:?}");
    }
}

#[test]
fn small_variations_get_their_own_verdicts() {
    for (case, edit, arguments, exit) in [
        (
            "confluent-790-a",
            "s/7.9.0/7.9.2/ compose.yaml",
            "check compose.yaml",
            0,
        ),
        (
            "jwks-411-a",
            "s/4.1.1/4.0.0/ compose.yaml",
            "check compose.yaml",
            2,
        ),
        (
            "client-template-a",
            "'s/port: 7000/image: apache\\/kafka/' shop.yaml",
            "check --strict .",
            4,
        ),
        (
            "other-service-part-b",
            "/profiles/d compose.prod.yaml",
            "check --strict -f compose.yaml -f compose.prod.yaml",
            4,
        ),
    ] {
        let output = run(case, &format!("sed -i {edit};"), arguments);
        assert_eq!(output.exit, exit, "{case}: {output:?}");
    }
    let same_value = "sed -i 's/FACTOR: 3/FACTOR: 1/' compose.yaml;";
    assert!(
        !run("alias-conflict-a", same_value, "check compose.yaml")
            .stderr
            .contains("repeated-key")
    );
}

#[test]
fn quotes_a_cause_at_the_end_of_a_long_line() {
    run("jwks-log-a", "", "doctor server.log")
        .assert_output(3, "…org.apache.kafka.sasl.oauthbearer.allowed.urls'");
}

#[test]
fn a_stack_frame_still_explains_an_unknown_message() {
    let edit = "sed -i 's/No MetadataVersion with feature level 27/Something else/' server.log;";
    run("older-image-a", edit, "doctor server.log").assert_output(3, "[bootstrap-records]");
}

#[test]
fn a_printed_command_has_only_the_version_of_the_last_start() {
    let banner = "[2027-01-02 02:48:28,000] INFO Kafka version: 4.3.1 (org.apache.kafka.common.utils.AppInfoParser)\n\
                  [2027-01-02 02:48:28,001] INFO [KafkaRaftServer nodeId=1] Kafka Server started (kafka.server.KafkaRaftServer)\n";
    let log = golden::text("first-starts/older-image-a/server.log")
        .replace("No MetadataVersion", "Other");
    let with_jar = log.replace(".java:103)", ".java:103) ~[kafka-metadata-4.1.1.jar:?]");
    for (log, command) in [
        (log, "doctor -c"),
        (with_jar, "doctor --kafka-version 4.1.1 -c"),
    ] {
        let home = KafkaHome::without_jars();
        home.write("server.log", format!("{banner}{log}"));
        home.bash("krabka-format doctor server.log")
            .assert_output(3, command);
    }
}

#[test]
fn names_a_format_whose_error_the_script_has_hidden() {
    let home = KafkaHome::without_jars();
    home.write("out.log", "===> User\n===> Running in KRaft mode\n===> Using provided cluster id q7RbTzKxQ1e8mWc2VdYh5A ...\n\n");
    home.bash("krabka-format doctor out.log")
        .assert_output(4, "has hidden its error");
}

#[test]
fn splits_compose_file_at_semicolons_only_on_windows() {
    let setup = r"mkdir env; printf 'services:\n  kafka:\n    environment: {KAFKA_NODE_ID: 2}\n' >env/prod.yaml;
        printf '%s\n' 'COMPOSE_FILE=compose.yaml;env\prod.yaml' >.env;";
    let on_windows = format!("{setup} KRABKA_FORMAT_HOST_WINDOWS_PATHS=1");
    run("other-service-part-b", &on_windows, "check compose.yaml")
        .assert_output(2, "set of voters");
    run("other-service-part-b", setup, "check compose.yaml").assert_output(0, "1 node checked");
}
