//! Tests variations of the model-labelled cases in `tests/data/commands/check/files`.

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, run_in_copy};

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/check/files/{case}"), setup, arguments)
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
