//! Tests `check` on deployments that run krabka-format as an init container or a Compose service.
//! Each case edits a valid file.

use super::networking::Answer::{Fault, Gap, Green};
use super::networking::assert_answers;

const FOR_KAFKA: &str = include_str!("../../../deploy/kafka-statefulset.yaml");
const FOR_KRABKA: &str = include_str!("../../../deploy/statefulset.yaml");
const AS_WASM: &str = include_str!("../../../deploy/wasm-pod.yaml");

const AS_SERVICE: &str = "\
services:
  format:
    image: krabka-format:0.4.0
    user: '1000'
    command: --kafka-layout -r 4.3 --node-id 1 --log-dir /data/node --ignore-formatted -t 7dKq2mXbRz6uN0aLwYc3Tg
    volumes: [data:/data]
  kafka:
    image: apache/kafka:4.3.1
    depends_on: {format: {condition: service_completed_successfully}}
    volumes: [data:/var/lib/kafka/data]
    environment:
      CLUSTER_ID: 7dKq2mXbRz6uN0aLwYc3Tg
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data/node
volumes: {data: {}}
";

#[test]
fn judges_the_user_the_files_and_the_second_run() {
    let in_format = |line: &str| format!("/^          image: krabka-format/a\\          {line}");
    assert_answers(
        FOR_KAFKA,
        &[
            ("", Green),
            (
                "/runAs/d",
                Fault("runs as user 65532, so the node, as user 1000"),
            ),
            ("/fsGroup:/d", Gap("fsGroup")),
            ("/- --ignore-formatted/d", Fault("starts only once")),
            (
                "s/- --ignore-formatted/&\\n            - --dry-run/",
                Fault("writes nothing"),
            ),
            (
                "s,first-users/scram,first-users/other,",
                Fault("has no key"),
            ),
            ("s,=/run/secrets,=/secrets,", Fault("nothing is mounted")),
            ("s/SCRAM-SHA-512=/SCRAM-SHA-1=/", Fault("refuses the file")),
            (
                "s/secretName: kafka-users/secretName: other/",
                Gap("--add-scram-file"),
            ),
            (&in_format("restartPolicy: Always"), Gap("restartPolicy")),
            (&in_format("command: [sh, -c]"), Fault("nor a shell")),
            (&in_format("command: [/usr/bin/krabka-format]"), Green),
            ("/# - name: doctor/,+10s/# //", Green),
        ],
    );
}

/// docs/reference/runtimes.md has what each image does in crun.
#[test]
fn knows_which_image_works_in_which_runtime() {
    assert_answers(
        AS_WASM,
        &[
            ("", Green),
            ("s/format-init:/format:/", Green),
            (
                "s/format-init:/format-wasm:/",
                Fault("exits with 0 even if it refuses"),
            ),
            (
                "s/format-init:/format-runwasi:/",
                Fault("does not start in crun"),
            ),
            (
                "s/format-init:/format-runwasi:/; s/handler: crun/handler: wasmtime/",
                Green,
            ),
            ("/annotations:/d", Gap("compat-smart")),
            ("/annotations:/d; /runtimeClassName/d", Gap("the runtime")),
        ],
    );
}

/// The flags and their defaults are those of krabka's command line.
#[test]
fn judges_each_flag_of_krabka() {
    let with = |flag: &str| format!("s,- --process-roles.*,&\\n            - {flag},");
    assert_answers(
        FOR_KRABKA,
        &[
            ("", Green),
            ("/--broker-id/d", Fault("but the node has the id 1")),
            (
                &with("--metadata-log-dir=/data/meta"),
                Fault("does not format"),
            ),
            (&with("--metrics-listen-addr=none"), Green),
            (&with("--config-file=/a.toml"), Gap("--config-file")),
            ("/- --listen-addr/d", Gap("loopback")),
            (
                "s/addr=0.0.0.0:9093/addr=0.0.0.0:9094/",
                Gap("controller port differs"),
            ),
            (
                r"s/\.controller:9093/.example.com:9093/g",
                Gap("--outside-name"),
            ),
            (
                "/publishNotReadyAddresses/d",
                Gap("publishNotReadyAddresses"),
            ),
        ],
    );
}

#[test]
fn compares_a_service_that_formats_with_its_node() {
    assert_answers(
        AS_SERVICE,
        &[
            ("", Green),
            ("/user:/d", Fault("runs as user 65532")),
            (
                "/command:/s/--node-id 1/--node-id 2/",
                Fault("formats for node 2"),
            ),
            ("/command:/s/--node-id/--node-di/", Fault("--node-di")),
            (
                "/command:/s/--ignore-formatted//",
                Fault("starts only once"),
            ),
            (
                "/command:/s,/data/node,/data/other,",
                Fault("does not format"),
            ),
            (
                "/command:/s,$, --add-scram-file /run/secrets/users,",
                Fault("nothing is mounted"),
            ),
            (
                "/depends_on/s/completed_successfully/started/",
                Gap("service_completed_successfully"),
            ),
        ],
    );
}
