//! Tests how `check` analyses a container command that formats and starts a node. `shells.rs`
//! compares its shell interpreter with real shells.

use krabka_format_tests::combined_node::ID;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};
use serde_json::json;

const CONFIG: &str = "process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://node:9092
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
log.dirs=/var/lib/kafka/data
";

const FORMAT: &str = "/opt/kafka/bin/kafka-storage.sh format -t $ID -c /c/node.properties";
const START_SERVER: &str = "exec /opt/kafka/bin/kafka-server-start.sh /c/node.properties";

fn project() -> KafkaHome {
    let home = KafkaHome::without_jars();
    home.write("c/node.properties", CONFIG);
    home
}

/// Checks a service of Apache's image that runs a script.
fn check(home: &KafkaHome, script: &str) -> ScriptOutput {
    let script = script.replace("$ID", ID).replace('$', "$$");
    let service = json!({
        "image": "apache/kafka:4.1.1",
        "command": ["bash", "-c", script],
        "volumes": ["./c:/c", "data:/var/lib/kafka/data"],
    });
    home.write(
        "compose.yaml",
        format!("services:\n  node: {service}\nvolumes: {{data: }}\n"),
    );
    home.bash("krabka-format check --strict compose.yaml")
}

#[test]
fn accepts_a_format_that_survives_a_restart() {
    let guard = "[ ! -f /var/lib/kafka/data/meta.properties ]";
    for script in [
        format!("{FORMAT} --ignore-formatted && {START_SERVER}"),
        format!("set -e\nif {guard}; then {FORMAT}; fi\n{START_SERVER}"),
        format!("{FORMAT}; {START_SERVER}"),
        format!("rm -rf /var/lib/kafka/data/lost+found && {FORMAT} || true\n{START_SERVER}"),
    ] {
        check(&project(), &script).assert_output(0, "1 node checked: no errors");
    }
}

#[test]
fn refuses_a_format_that_fails_on_restart() {
    for script in [
        format!("{FORMAT} && {START_SERVER}"),
        format!("set -e; {FORMAT}; {START_SERVER}"),
    ] {
        check(&project(), &script).assert_output(3, "Add --ignore-formatted. [already-formatted]");
    }
}

#[test]
fn a_format_that_may_not_match_the_node_is_not_checked() {
    let format = format!("{FORMAT} -g");
    let random = "$(uuidgen)";
    for (before, reason) in [
        ("true".into(), "how the log directories get formatted"),
        (format.replace("$ID", random), "the output of a program"),
        (
            format.replace("node.prop", "other.prop"),
            "a different subcommand or file",
        ),
        (format!("{format} --release-version $R"), "which needs R"),
        (
            format!("[ -f /data/meta.properties ] || {FORMAT}"),
            "outside the log directories",
        ),
        (
            format!("{format}; mkdir -p /var/lib/kafka/data/logs"),
            "creates in a log directory",
        ),
        (format!("{format} &\ntrue"), "a background job"),
        (format!("{format} | true"), "a pipeline"),
        (
            format!("{format}; echo node.id=2 >>/c/node.properties"),
            "a redirection",
        ),
    ] {
        check(&project(), &format!("{before}\n{START_SERVER}")).assert_output(4, reason);
    }
}

#[test]
fn a_format_is_judged_by_the_tool_of_its_image() {
    for (flags, exit_code, text) in [
        (
            "--standalone",
            2,
            "You cannot specify controller.quorum.voters",
        ),
        ("--release-version 9.9", 5, "9.9"),
        (
            "--strict",
            2,
            "Kafka's own kafka-storage, which has no flag --strict",
        ),
        ("--release 4.0 --feature=group.version=1", 0, "no errors"),
    ] {
        let script = format!("{FORMAT} --ignore {flags} && {START_SERVER}");
        check(&project(), &script).assert_output(exit_code, text);
    }
}

#[test]
fn analyses_a_mounted_script() {
    let home = project();
    let script = format!("#!/bin/sh\n{FORMAT} -g\n{START_SERVER}\n").replace("$ID", ID);
    home.write("c/start.sh", &script);
    check(&home, "/c/start.sh").assert_output(0, "1 node checked: no errors");
    home.write("c/start.sh", script.replace("exec", "exit 0\nexec"));
    check(&home, "sh /c/start.sh").assert_output(2, "c/start.sh:3: node: the command exits here");
    home.write("c/start.sh", script.replace('\n', "\r\n"));
    check(&home, "/c/start.sh").assert_output(2, "unrecognized arguments: '-g\\r'");
}

#[test]
fn refuses_a_program_that_the_image_lacks() {
    for program in [
        "/etc/confluent/docker/run",
        "kafka-server-start.sh",
        &format!("/usr/bin/kafka-storage random-uuid && {START_SERVER}"),
    ] {
        let name = program.split(' ').next().unwrap();
        check(&project(), program)
            .assert_output(2, &format!("runs {name}, which this image lacks"));
    }
}

#[test]
fn recognises_a_client_container_by_its_command() {
    let topics = "/opt/kafka/bin/kafka-topics.sh --list";
    for (script, is_client) in [
        (format!("for n in 1 2; do {topics}; done"), true),
        ("while true; do sleep 30; done".into(), true),
        ("tail -f /dev/null".into(), true),
        ("/start".into(), false),
        (format!("/c/missing.sh & {topics}"), false),
        (format!("/etc/kafka/docker/launch & {topics}"), false),
    ] {
        let output = check(&project(), &script);
        assert_eq!(
            output.stderr.contains(": the command"),
            !is_client,
            "{script}: {output:?}"
        );
    }
}

/// Checks a pod of Bitnami's image that has a script in a `ConfigMap`.
fn check_pod(command: &str, mode: &str) -> ScriptOutput {
    let home = KafkaHome::without_jars();
    let pod = format!(
        "apiVersion: v1
kind: ConfigMap
metadata: {{name: scripts}}
data:
  start.sh: |
    #!/bin/bash
    export KAFKA_CFG_NUM_PARTITIONS=x
    exec /entrypoint.sh /run.sh
---
apiVersion: v1
kind: Pod
metadata: {{name: kafka-0}}
spec:
  volumes: [{{name: scripts, configMap: {{name: scripts{mode}}}}}]
  containers:
    - name: kafka
      image: bitnami/kafka:3.9.0
      {command}
      volumeMounts: [{{name: scripts, mountPath: /scripts}}]
"
    );
    home.write("pod.yaml", pod);
    home.bash("krabka-format check --strict pod.yaml")
}

#[test]
fn runs_a_script_of_a_config_map_only_if_its_mode_allows_that() {
    let command = "command: [/scripts/start.sh]";
    check_pod(command, "").assert_output(2, "mounted with mode 0644");
    check_pod(command, ", defaultMode: 0755").assert_output(2, "pod.yaml:7: ");
    check_pod("command: [bash, /scripts/start.sh]", "").assert_output(2, "pod.yaml:7: ");
}

#[test]
fn needs_the_entrypoint_before_the_start_script_of_bitnami() {
    check_pod("command: [/run.sh]", "").assert_output(4, "without its entrypoint");
    check_pod("args: [bash, -c, 'export A=1; /run.sh']", "")
        .assert_output(4, "after Bitnami's entrypoint");
}

#[test]
fn limits_the_depth_of_command_substitutions() {
    let script = format!("A={}\n/etc/kafka/docker/run", "$(".repeat(300_000));
    check(&project(), &script).assert_output(4, "uses a shell construct");
}
