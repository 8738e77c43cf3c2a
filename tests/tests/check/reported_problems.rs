//! Tests cases modelled on public problem reports and on Compose's behaviour, and near misses of
//! them. The expected results in `tests/data/reports`, `tests/data/blind-spots` and
//! `tests/data/wrong-verdicts` are model-labelled.

use krabka_format_tests::golden;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use crate::support::run_in_copy;

/// Recreates the cluster id mismatch, because the disks were recorded after it was fixed.
const CHANGE_CLUSTER_ID: &str = "sed -i 's/^cluster.id=..../cluster.id=abcd/' d2/meta.properties;";

/// The exit code and expected text of each case that `cases.tsv` describes only in prose.
const EXPECTED_OUTPUTS: [(&str, i64, &str); 15] = [
    (
        "missing-config-a",
        4,
        "conf/old-name.properties cannot be read",
    ),
    ("fresh-ids-a", 3, "holds no topic and no partition"),
    ("fresh-ids-c", 3, "move its directories aside"),
    ("dropin-hint-a", 1, "ID@HOST:PORT:DIRECTORY_ID"),
    ("dropin-hint-b", 1, "listener.security.protocol.map"),
    ("provider-a", 3, "NetworkPolicy"),
    ("image-370-b", 3, "including Some("),
    ("windows-b", 3, "KAFKA_HEAP_OPTS"),
    ("windows-c", 4, "a format without an error"),
    ("passed-over-a", 4, "not checked: lib/bus.libsonnet"),
    ("scram-file-beside", 4, "check does not open"),
    ("env-files-variable", 2, "set of voters"),
    ("client-login-a", 3, "this client's SCRAM user"),
    (
        "cluster-misfiled-a",
        2,
        "Cluster beta/server.properties: 1 error",
    ),
    ("script-workflow-a", 4, "In a CI pipeline"),
];

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("reports/{case}"), setup, arguments)
}

#[test]
fn each_case_has_its_expected_result() {
    assert_table("reports");
}

#[test]
fn each_blind_spot_has_its_expected_result() {
    assert_table("blind-spots");
}

#[test]
fn each_wrong_verdict_has_its_expected_result() {
    assert_table("wrong-verdicts");
}

fn assert_table(directory: &str) {
    for row in golden::text(&format!("{directory}/cases.tsv"))
        .lines()
        .skip(1)
    {
        let [case, arguments, expected, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let setup = match case {
            "fresh-ids-a" => CHANGE_CLUSTER_ID,
            "env-files-variable" => "COMPOSE_ENV_FILES=prod.env",
            _ => "",
        };
        let output = run_in_copy(&format!("{directory}/{case}"), setup, arguments);
        match expected {
            "fault" => assert!(matches!(output.exit, 2 | 3), "{case}: {output:?}"),
            "not-green" => assert!(matches!(output.exit, 2..=4), "{case}: {output:?}"),
            "green" | "no-fault" => assert_eq!(output.exit, 0, "{case}: {output:?}"),
            _ => {
                let (_, exit, message) =
                    EXPECTED_OUTPUTS.iter().find(|it| it.0 == case).expect(case);
                output.assert_output(*exit, message);
            }
        }
        for misleading in ["Run krabka-format check", "restore collect"] {
            assert!(!output.stdout.contains(misleading), "{case}: {output:?}");
        }
    }
}

#[test]
fn names_each_typing_mistake_and_no_secret() {
    let repository = golden::path("../..");
    for row in golden::text("reports/typed-input.tsv").lines().skip(1) {
        let [case, command, message] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output =
            KafkaHome::without_jars().bash(&format!("REPO='{}'; {command}", repository.display()));
        let printed = output.stdout + &output.stderr;
        assert!(
            printed.contains(message) && !printed.contains("secretK2"),
            "{case}: {printed}"
        );
    }
}

#[test]
fn the_drop_in_adds_a_hint_after_kafkas_message() {
    const FORMAT: &str =
        "kafka-storage format --kafka-version 4.3.1 -t AQIDBAUGBwgJCgsMDQ4PEA -c server.properties";
    for (flags, hint) in [
        ("", "\nNote: Use --standalone or"),
        (
            "-s -S SCRAM-SHA-256=a",
            "\nNote: the refused value is number 1",
        ),
    ] {
        let output = run("dropin-hint-a", "", &format!("{FORMAT} {flags}"));
        assert!(
            output.exit == 1 && output.stderr.contains(hint),
            "{output:?}"
        );
    }
}

#[test]
fn blank_lines_after_an_exit_are_not_a_restart() {
    run(
        "systemd-exec-a",
        "echo '  ' >>journal.log;",
        "doctor journal.log",
    )
    .assert_output(3, "systemd cannot execute");
}

#[test]
fn advises_no_format_for_a_node_with_data() {
    let setup = format!("{CHANGE_CLUSTER_ID} mkdir d2/orders-0;");
    run("fresh-ids-a", &setup, "quorum d1 d2").assert_output(3, "keep both directories");
    // A dedicated controller has topics, but no partitions.
    let home = KafkaHome::without_jars();
    golden::unpack("node-states/controller.tar.gz", home.path());
    let output = home.bash("krabka-format doctor --cluster-id AQIDBAUGBwgJCgsMDQ4PEA d1");
    output.assert_output(3, "Keep the directory");
}

#[test]
fn accepts_a_random_id_if_the_script_survives_the_refused_format() {
    run("random-id-a", "sed -i s/-ec/-c/ k.yaml;", "check k.yaml")
        .assert_output(0, "1 node checked");
}

#[test]
fn finds_a_random_id_before_the_start_script() {
    let setup = r"sed -i '3a\    command: [sh, -c, export CLUSTER_ID=$$(/opt/kafka/bin/kafka-storage.sh random-uuid); /etc/kafka/docker/run]' compose.yaml;";
    run("limit-two-kinds", setup, "check -f compose.yaml")
        .assert_output(3, "a new cluster id at each start");
}

#[test]
fn accepts_different_plain_users_that_every_node_lists() {
    let setup = r#"for n in 1 2; do
        sed -i "s/\"ctl\"/\"c$n\"/; s/user_ctl.*/user_c1=\"word1\" user_c2=\"word2\";/" $n.properties
    done;"#;
    run(
        "plain-across-a",
        setup,
        "check --strict --kafka-version 3.9.1 .",
    )
    .assert_output(0, "2 nodes checked");
}

#[test]
fn does_not_blame_a_service_for_the_address_of_the_host_in_dotenv() {
    let setup = "echo KAFKA_BOOTSTRAP_SERVERS=localhost:9092 | tee .env >billing.env;";
    run("client-env-file-a", setup, "check .")
        .assert_output(3, "billing bootstraps from localhost");
    let setup = format!("{setup} sed -i s/billing.env/.env/ compose.yaml;");
    run("client-env-file-a", &setup, "check .").assert_output(0, "1 node checked");
}

#[test]
fn counts_other_languages_without_changing_the_exit_code() {
    let setup = "echo KAFKA_PROCESS_ROLES | tee node.tf >skipped.tf; echo kafka >client.go;";
    let output = run(
        "other-service-part-a",
        setup,
        "check --strict --json --exclude skipped.tf .",
    );
    let report = output.assert_output(0, "").json();
    assert_valid("check", &report);
    assert_eq!(
        report["filesInOtherLanguages"],
        serde_json::json!(["node.tf"])
    );
}

#[test]
fn compares_the_real_values_of_masked_arguments() {
    let home = KafkaHome::without_jars();
    home.write(
        "a.nodes",
        "--kafka-version 4.3.1 --node-id 1 --log-dir '/disk #one' --log-dir '/disk #one/Zq7PLANTED9x'\n",
    );
    let output = home.bash("krabka-format check a.nodes");
    assert!(
        output.exit == 3 && !format!("{output:?}").contains("PLANTED"),
        "{output:?}"
    );
}
