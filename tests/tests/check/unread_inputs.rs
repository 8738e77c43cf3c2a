//! Tests the verdict and the advice if a script, an unread file or a template may change a node.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput, assert_printed, run_in_copy};

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/check/files/{case}"), setup, arguments)
}

#[test]
fn an_error_that_a_script_corrects_stands_until_it_is_accepted() {
    let output = run("appended-keys-a", "", "check .");
    assert_printed(&output, 2, "skip it with --exclude", "found");
    let comment = output
        .stderr
        .split('"')
        .find(|part| part.starts_with("# krabka-format"));
    let line = output.stderr.split(':').nth(1).unwrap();
    let setup = format!("sed -i '{line}i {}' server.properties;", comment.unwrap());
    for (setup, arguments, exit) in [
        (&*setup, "check .", 0),
        (&*setup, "kafka-storage check .", 0),
        (&*setup, "check --strict .", 4),
        ("", "kafka-storage check --exclude server.properties .", 0),
    ] {
        assert_printed(
            &run("appended-keys-a", setup, arguments),
            exit,
            "",
            arguments,
        );
    }
    let named = run("appended-keys-a", "", "check server.properties");
    assert!(
        named.exit == 2 && !named.stderr.contains("--exclude"),
        "{named:?}"
    );
}

#[test]
fn an_unread_env_file_withholds_only_the_errors_that_a_variable_can_cure() {
    const PROBE: &str = "/read_only/c\\    healthcheck: {test: kafka-topics.sh --list}";
    for (edit, exit, text) in [
        ("/env_file/d", 2, "Java writes its own logs"),
        (
            "s/env_file.*/env_file: []/; /CLUSTER_ID/a\\      LOG_DIR: $UNSET",
            0,
            "not checked",
        ),
        (
            "/CLUSTER_ID/a\\      LOG_DIR: /logs",
            2,
            "Java writes its own logs in /logs",
        ),
        (
            "/CLUSTER_ID/a\\      KAFKA_LOG_DIRS: /data",
            2,
            "stores its data in /data",
        ),
        (
            "s,/opt/kafka/config,/srv,",
            2,
            "writes the node's configuration",
        ),
        (PROBE, 0, "whether this build of the image has"),
    ] {
        let setup = format!("sed -i '{edit}' compose.yaml;");
        assert_printed(
            &run("log-dir-unread-a", &setup, "check ."),
            exit,
            text,
            edit,
        );
    }
}

#[test]
fn an_unread_variable_may_replace_a_value_of_a_mounted_file() {
    let setup = "rm start.sh; echo 'services: {bus: {image: apache/kafka:4.1.0, env_file: [a.env],
        volumes: [./server.properties:/mnt/shared/config/server.properties]}}' >compose.yaml;";
    let output = run("appended-keys-a", setup, "check compose.yaml");
    assert_printed(
        &output,
        0,
        "a variable that was not read may change",
        "unread",
    );
    let output = run(
        "appended-keys-a",
        &format!("{setup} touch a.env;"),
        "check compose.yaml",
    );
    assert_printed(&output, 2, "controller.listener.names must", "read");
}

#[test]
fn the_summary_names_the_file_with_the_error() {
    let setup = "rm -r alpha; cd beta; sed -i 's/broker;/broker,/' server.properties
        sed 's/,controller//; s/,CONTROLLER.*//; s/id=1/id=2/; s/:22100/:22200/' server.properties >z.properties
        echo num.io.threads=many >>z.properties; cd ..;";
    run("cluster-misfiled-a", setup, "check .").assert_output(
        2,
        "Cluster beta/server.properties: 1 error, in beta/z.properties.",
    );
}

#[test]
fn only_a_file_of_helm_gets_the_advice_to_run_helm() {
    for (name, content, advice) in [
        ("values.yaml", "a: 1", "helm template"),
        ("prod.yaml", "kraft:\n  enabled: true", "helm template"),
        ("pod.yaml.tpl", "a: {{ .a }}", "helm template"),
        (
            "azure-pipelines.yml",
            "steps:\n- script: kafka-server-start.sh a",
            "CI pipeline",
        ),
        (
            ".gitlab-ci.yml",
            "test:\n  script: kafka-server-start.sh a",
            "CI pipeline",
        ),
        ("site.yml", "- hosts: all\n  tasks: []", "playbook"),
        (
            "cloud-init.yaml",
            "runcmd:\n- kafka-server-start.sh a",
            "that it produces",
        ),
        (
            "server.properties.j2",
            "node.id={{ id }}",
            "that it renders.",
        ),
    ] {
        let home = KafkaHome::without_jars();
        home.write(name, content);
        let output = home.bash(&format!("krabka-format check {name}"));
        assert_printed(&output, 4, advice, name);
        let names_helm = format!("{output:?}").contains("helm");
        assert_eq!(names_helm, advice == "helm template", "{name}: {output:?}");
    }
}
