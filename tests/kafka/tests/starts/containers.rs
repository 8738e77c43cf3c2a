//! Compares the rules of `check` about containers and init containers with real nodes. Each case
//! yields a manifest for `check`, and equivalent nodes on 127.0.0.1.

use std::fmt::Write as _;

use krabka_format_kafka_tests::cluster::{Host, Phase, ports, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::starts::Keys;
use krabka_format_tests::storage::KafkaHome;
use serde_json::json;

/// In both texts, `$ID` is the number of the pod, `$1` and `$2` are the addresses of the controllers,
/// `$OWN` and `$PORT` are its own ports, and `$DATA` is its volume.
const FORMAT: &str = "--kafka-version=4.3.1 --release-version=4.3 --node-id=$ID --log-dir=$DATA/a \
                      --cluster-id=q1Sh-9_ISia_zwGINzRvyQ --ignore-formatted \
                      --initial-controllers=1@$1:4znU-ou9Taa06bmEJxsjnw,2@$2:MvDxzVmcRsaTz33bUuRU6A";
const KEYS: &str = "process.roles=broker,controller node.id=$ID log.dirs=$DATA/a \
                    listeners=PLAINTEXT://$HOST:$PORT,CONTROLLER://$HOST:$OWN \
                    controller.listener.names=CONTROLLER controller.quorum.bootstrap.servers=$1,$2 \
                    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";
const VOTERS: &str =
    " --initial-controllers=1@$1:4znU-ou9Taa06bmEJxsjnw,2@$2:MvDxzVmcRsaTz33bUuRU6A";
const STATIC: [Edit; 2] = [
    [VOTERS, ""],
    ["bootstrap.servers=$1,$2", "voters=1@$1,2@$2"],
];

/// A text, and what replaces it.
type Edit = [&'static str; 2];

struct Case {
    is_static: bool,
    edit: Edit,
    /// The code of `check`, or nothing.
    code: &'static str,
    starts: bool,
    /// A text in the log of the nodes.
    logged: &'static str,
}

const fn fails(is_static: bool, edit: Edit, code: &'static str, logged: &'static str) -> Case {
    Case {
        is_static,
        edit,
        code,
        starts: false,
        logged,
    }
}

const fn starts(is_static: bool, edit: Edit, code: &'static str, logged: &'static str) -> Case {
    Case {
        starts: true,
        ..fails(is_static, edit, code, logged)
    }
}

const NO_LEADER: &str = "unable to register with the controller quorum";
const MISMATCH: &str = "format-mismatch";
const FOR_KAFKA: &str = "--kafka-version=4.3.1 --release-version=4.3";

const CASES: [Case; 19] = [
    starts(false, ["$ID", "$ID"], "", ""),
    starts(true, ["$ID", "$ID"], "", ""),
    fails(
        true,
        ["2@$2", "2@k2.other:9093"],
        "not-checked",
        "UnknownHostException",
    ),
    fails(true, ["1@$1,2@$2", "1@$2,2@$1"], "host-unknown", NO_LEADER),
    fails(
        true,
        ["$HOST:$PORT", "k1.other:$PORT"],
        "not-checked",
        "Unresolved address",
    ),
    fails(
        true,
        ["$DATA/a", "$SHARED/a"],
        "directory-shared",
        "Stored node id 1 doesn't match",
    ),
    fails(
        true,
        ["zwGINzRvyQ", "zwGINzRv$IDQ"],
        "cluster-id-mismatch",
        "INCONSISTENT_CLUSTER_ID",
    ),
    fails(
        true,
        ["$HOST:$OWN", "127.0.0.3:$OWN"],
        "localhost-among-hosts",
        NO_LEADER,
    ),
    starts(true, [FOR_KAFKA, "--quiet"], "format-differs", ""),
    // If no broker is named, the nodes get the release from `bootstrap.checkpoint`.
    starts(
        true,
        [FOR_KAFKA, "--release-version=4.1"],
        "format-differs",
        "metadata.version 4.1-IV1",
    ),
    // The nodes take their own release in place of the one that was asked for.
    starts(
        true,
        [FOR_KAFKA, "--krabka-version=1.0 --release-version=4.1"],
        MISMATCH,
        "metadata.version 4.3-IV0",
    ),
    fails(
        true,
        ["version=4.3", "version=4.4"],
        MISMATCH,
        "feature level",
    ),
    // The log is read when the first node fails, so both nodes get the same wrong id.
    fails(
        true,
        ["--node-id=$ID", "--node-id=11"],
        MISMATCH,
        "Stored node id 11 doesn't match",
    ),
    fails(
        true,
        ["--log-dir=$DATA/a", "--log-dir=$DATA/b"],
        MISMATCH,
        "No readable meta.properties",
    ),
    fails(false, [VOTERS, ""], MISMATCH, NO_LEADER),
    fails(
        false,
        [
            "log.dirs=$DATA/a",
            "log.dirs=$DATA/a metadata.log.dir=$DATA/b",
        ],
        MISMATCH,
        "unexpected metadata location",
    ),
    fails(
        false,
        ["--ignore-formatted", "--controller-listener-name=OTHER"],
        MISMATCH,
        "Unknown endpoint for voter",
    ),
    starts(false, ["2@$2:Mv", "2@$H2:1:Mv"], "format-differs", ""),
    fails(
        false,
        [
            "$1:4znU-ou9Taa06bmEJxsjnw,2@$2:",
            "$H1:1:4znU-ou9Taa06bmEJxsjnw,2@$H2:2:",
        ],
        "listener-mismatch",
        NO_LEADER,
    ),
];

impl Case {
    fn words(&self, text: &str, values: &[(&str, String)]) -> Vec<String> {
        let edits = STATIC.iter().filter(|_| self.is_static).chain([&self.edit]);
        let mut text = edits.fold(text.to_owned(), |text, [from, to]| text.replace(from, to));
        for (name, value) in values {
            text = text.replace(name, value);
        }
        text.split(' ').map(String::from).collect()
    }

    fn manifest(&self) -> String {
        let mut manifest = json!({
            "apiVersion": "v1", "kind": "Service", "metadata": {"name": "k"},
            "spec": {"clusterIP": "None", "selector": {"app": "k"}},
        })
        .to_string();
        manifest.push('\n');
        for name in ["k1", "k2", "shared"] {
            let claim = json!({
                "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name},
                "spec": {"accessModes": ["ReadWriteMany"]},
            });
            write!(manifest, "---\n{claim}\n").unwrap();
        }
        for id in [1, 2] {
            let values = [
                ("$ID", id.to_string()),
                ("$1", "k1.k:9093".into()),
                ("$2", "k2.k:9093".into()),
                ("$H1", "k1.k".into()),
                ("$H2", "k2.k".into()),
                ("$HOST", format!("k{id}.k")),
                ("$OWN", "9093".into()),
                ("$PORT", "9092".into()),
                ("$DATA", "/data".into()),
                ("$SHARED", "/shared".into()),
            ];
            let name = format!("k{id}");
            let mounts = ["data", "shared", "keys"];
            let mounts = mounts.map(|name| json!({"name": name, "mountPath": format!("/{name}")}));
            let keys = json!({
                "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name},
                "data": {"file": self.words(KEYS, &values).join("\n")},
            });
            let pod = json!({
                "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": "k"}},
                "spec": {
                    "hostname": name, "subdomain": "k",
                    "securityContext": {"runAsUser": 1000, "fsGroup": 1000},
                    "initContainers": [{
                        "image": "krabka-format", "args": self.words(FORMAT, &values),
                        "volumeMounts": mounts,
                    }],
                    "containers": [{
                        "image": "apache/kafka:4.3.1", "volumeMounts": mounts,
                        "command": ["/opt/kafka/bin/kafka-server-start.sh", "/keys/file"],
                    }],
                    "volumes": [
                        {"name": "data", "persistentVolumeClaim": {"claimName": name}},
                        {"name": "shared", "persistentVolumeClaim": {"claimName": "shared"}},
                        {"name": "keys", "configMap": {"name": name}},
                    ],
                },
            });
            write!(manifest, "---\n{keys}\n---\n{pod}\n").unwrap();
        }
        manifest
    }

    /// Formats and starts both nodes. Returns whether they become ready.
    fn start(&self, home: &KafkaHome, host: &mut Host) -> bool {
        let controller_ports = [ports::free(), ports::free()];
        let root = home.path().display();
        let timeout_ms = if self.starts { 90_000 } else { 15_000 };
        for (id, port) in [1, 2].into_iter().zip(controller_ports) {
            let values = [
                ("$ID", id.to_string()),
                ("$1", format!("127.0.0.1:{}", controller_ports[0])),
                ("$2", format!("127.0.0.1:{}", controller_ports[1])),
                ("$H1", "127.0.0.1".into()),
                ("$H2", "127.0.0.1".into()),
                ("$HOST", "127.0.0.1".into()),
                ("$OWN", port.to_string()),
                ("$PORT", ports::free().to_string()),
                ("$DATA", format!("{root}/{id}")),
                ("$SHARED", format!("{root}/shared")),
                // No resolver knows this domain (RFC 2606).
                (".other", ".invalid".into()),
            ];
            // A refused format shows in the start that follows.
            home.bash(&format!(
                "krabka-format {}",
                self.words(FORMAT, &values).join(" ")
            ));
            let words = self.words(KEYS, &values);
            let pairs = words.iter().filter_map(|word| word.split_once('='));
            let mut keys: Keys = pairs
                .map(|(key, value)| (key.into(), value.into()))
                .collect();
            let timeout = "initial.broker.registration.timeout.ms";
            keys.insert(timeout.into(), timeout_ms.to_string());
            keys.insert("log.cleaner.enable".into(), "false".into());
            host.start(&keys);
        }
        until("the end of the start", || match host.phase() {
            Phase::Starting => None,
            phase => Some(phase == Phase::Ready),
        })
    }
}

#[test]
fn check_gives_each_case_its_code() {
    for case in CASES {
        let home = KafkaHome::without_jars();
        home.write("k.yaml", case.manifest());
        let ignored = "too-few-brokers,formatter/founding-unguarded";
        let output = home.bash(&format!(
            "krabka-format check --strict --ignore {ignored} k.yaml"
        ));
        let is_valid = case.code.is_empty();
        assert!(
            output.stderr.contains(case.code),
            "{:?}: {output:?}",
            case.edit
        );
        assert!(!is_valid || output.exit == 0, "{output:?}");
    }
}

#[test]
#[ignore = "starts 36 nodes: make test-nodes SUITE=starts"]
fn real_nodes_do_what_each_case_says() {
    let logs = tempfile::tempdir().unwrap();
    let mut differences = 0;
    let mut host = Host::new(Release::V4_3_1, &logs.path().join("host.log"));
    for case in CASES {
        let home = KafkaHome::without_jars();
        let is_ready = case.start(&home, &mut host);
        let log = host.log();
        host.stop();
        let agrees = is_ready == case.starts && log.contains(case.logged);
        let is_error = |line: &&str| line.contains("Exception") || line.contains("ERROR");
        let errors: Vec<&str> = log.lines().filter(is_error).take(3).collect();
        println!(
            "{:?}: ready {is_ready}, as expected {agrees}: {errors:#?}",
            case.edit
        );
        differences += usize::from(!agrees);
    }
    assert_eq!(differences, 0);
}
