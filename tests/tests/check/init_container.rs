//! Tests `check` on deployments that run krabka-format as an init container or a Compose service.
//! Each case edits a valid file with a sed script.

use crate::support::Expected::{Error, NotChecked, Pass};
use crate::support::{KAFKA_YAML, KRABKA_YAML, WASM_POD, assert_after_edits};

const COMPOSE: &str = "\
services:
  format:
    image: krabka-format:0.4.0
    user: '1000'
    command: --kafka-version=4.3.1 -r 4.3 --node-id 1 --log-dir /data/node --ignore-formatted -t 7dKq2mXbRz6uN0aLwYc3Tg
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
fn checks_the_user_the_mounts_and_a_restart() {
    let add_field = |line: &str| format!("/^          image: krabka-format/a\\          {line}");
    assert_after_edits(
        KAFKA_YAML,
        &[
            ("", Pass),
            (
                "/runAs/d",
                Error("runs as user 65532, so the node, as user 1000"),
            ),
            ("/fsGroup:/d", NotChecked("fsGroup")),
            ("/- --ignore-formatted/d", Error("starts only once")),
            (
                "s/- --ignore-formatted/&\\n            - --dry-run/",
                Error("writes nothing"),
            ),
            (
                "s,first-users/scram,first-users/other,",
                Error("has no key"),
            ),
            ("s,=/run/secrets,=/secrets,", Error("nothing is mounted")),
            ("s/SCRAM-SHA-512=/SCRAM-SHA-1=/", Error("refuses the file")),
            ("s/secretName: kafka-users/secretName: other/", Pass),
            (
                &add_field("restartPolicy: Always"),
                NotChecked("restartPolicy"),
            ),
            (&add_field("command: [sh, -c]"), Error("nor a shell")),
            (&add_field("command: [/usr/bin/krabka-format]"), Pass),
            ("/# - name: doctor/,+10s/# //", Pass),
        ],
    );
}

/// docs/reference/runtimes.md has what each image does in crun.
#[test]
fn knows_which_image_works_in_which_runtime() {
    assert_after_edits(
        WASM_POD,
        &[
            ("", Pass),
            ("s/format-init:/format:/", Pass),
            (
                "s/format-init:/format-wasm:/",
                Error("exits with 0 even if it refuses"),
            ),
            (
                "s/format-init:/format-runwasi:/",
                Error("does not start in crun"),
            ),
            (
                "s/format-init:/format-runwasi:/; s/handler: crun/handler: wasmtime/",
                Pass,
            ),
            ("/annotations:/d", NotChecked("compat-smart")),
            (
                "/annotations:/d; /runtimeClassName/d",
                NotChecked("the runtime"),
            ),
        ],
    );
}

/// The flags and their defaults are those of krabka's command line.
#[test]
fn checks_each_flag_of_krabka() {
    let add_flag = |flag: &str| format!("s,- --process-roles.*,&\\n            - {flag},");
    assert_after_edits(
        KRABKA_YAML,
        &[
            ("", Pass),
            ("/--broker-id/d", Error("but the node has the id 1")),
            (
                &add_flag("--metadata-log-dir=/data/meta"),
                Error("does not format"),
            ),
            (&add_flag("--metrics-listen-addr=none"), Pass),
            (
                &add_flag("--config-file=/a.toml"),
                Error("--listen-addr together with --config-file"),
            ),
            ("/- --listen-addr/d", NotChecked("loopback")),
            (
                "/quorum-voters=/s/,2@.*//",
                NotChecked("quorum-voters may differ"),
            ),
            (
                "/quorum-voters=/s/9093/9094/",
                NotChecked("quorum-voters may differ"),
            ),
            (
                "s/addr=0.0.0.0:9093/addr=0.0.0.0:9094/",
                NotChecked("controller port differs"),
            ),
            (
                r"s/\.controller:9093/.example.com:9093/g",
                NotChecked("--outside-name"),
            ),
            (
                "/publishNotReadyAddresses/d",
                NotChecked("publishNotReadyAddresses"),
            ),
        ],
    );
}

#[test]
fn compares_a_service_that_formats_with_its_node() {
    assert_after_edits(
        COMPOSE,
        &[
            ("", Pass),
            ("/user:/d", Error("runs as user 65532")),
            (
                "/command:/s/--node-id 1/--node-id 2/",
                Error("formats for node 2"),
            ),
            ("/command:/s/--node-id/--node-di/", Error("--node-di")),
            (
                "/command:/s/--ignore-formatted//",
                Error("starts only once"),
            ),
            (
                "/command:/s,/data/node,/data/other,",
                Error("does not format"),
            ),
            (
                "/command:/s,$, --add-scram-file /run/secrets/users,",
                Error("nothing is mounted"),
            ),
            (
                "/depends_on/s/completed_successfully/started/",
                NotChecked("service_completed_successfully"),
            ),
        ],
    );
}
