//! Tests `check` on repositories. This file writes their nodes, and reads the verdicts.

mod annotations;
mod cases;
mod clusters;
mod discovery;
mod ignoring;
mod independence;
mod streams;

use std::fmt::Write as _;

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

const ONE_REPLICA: &str = "offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
";

/// Kafka refuses this line: `Not a number of type INT`.
pub(crate) const INVALID_LINE: &str = "num.partitions=many\n";

/// Returns the file of node `id` among the voters 1 to `voters`, at `HOST1` and so on.
pub(crate) fn properties(id: usize, voters: usize, host: &str) -> String {
    let voters: Vec<String> = (1..=voters)
        .map(|id| format!("{id}@{host}{id}:9093"))
        .collect();
    format!(
        "process.roles=broker,controller\nnode.id={id}\ncontroller.quorum.voters={}\n\
         listeners=PLAINTEXT://{host}{id}:9092,CONTROLLER://{host}{id}:9093\n\
         controller.listener.names=CONTROLLER\nlog.dirs=/var/lib/kafka/data\n{ONE_REPLICA}",
        voters.join(",")
    )
}

fn variables(properties: &str, indent: &str) -> String {
    let mut lines = String::new();
    for (key, value) in properties.lines().filter_map(|line| line.split_once('=')) {
        let name = key.replace('.', "_").to_uppercase();
        writeln!(lines, "{indent}KAFKA_{name}: \"{value}\"").unwrap();
    }
    lines
}

pub(crate) fn compose(more_keys: &str) -> String {
    format!(
        "services:\n  k1:\n    image: apache/kafka:4.1.1\n    \
         volumes: [\"data:/var/lib/kafka/data\"]\n    environment:\n{}volumes: {{data: {{}}}}\n",
        variables(&(properties(1, 1, "k") + more_keys), "      ")
    )
}

/// Returns a Service and a `ConfigMap` that do not mention Kafka, and a `StatefulSet` that needs both.
pub(crate) fn manifests(name: &str, replicas: usize, more_keys: &str) -> [String; 3] {
    let keys = format!(
        "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n\
         controller.listener.names=CONTROLLER\nlog.dirs=/var/lib/kafka/data/node\n\
         controller.quorum.voters=0@{name}-0.{name}-nodes:9093,1@{name}-1.{name}-nodes:9093\n\
         {ONE_REPLICA}{more_keys}"
    );
    let variable = |line: &str| {
        let (name, value) = line.split_once(": ").unwrap();
        format!("        - {{name: {name}, value: {value}}}\n")
    };
    let env: String = variables(&keys, "").lines().map(variable).collect();
    let index = "\"metadata.labels['apps.kubernetes.io/pod-index']\"";
    [
        format!(
            "apiVersion: v1\nkind: Service\nmetadata:\n  name: {name}-nodes\nspec:\n  \
             clusterIP: None\n  publishNotReadyAddresses: true\n  selector: {{app: {name}}}\n  \
             ports: [{{name: controller, port: 9093}}]\n"
        ),
        format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}-id\n\
             data: {{CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw}}\n"
        ),
        format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: {name}\nspec:
  serviceName: {name}-nodes
  replicas: {replicas}
  podManagementPolicy: Parallel
  selector: {{matchLabels: {{app: {name}}}}}
  volumeClaimTemplates:
  - metadata: {{name: data}}
    spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      securityContext: {{fsGroup: 1000}}
      containers:
      - name: kafka
        image: apache/kafka:4.1.1
        volumeMounts: [{{name: data, mountPath: /var/lib/kafka/data}}]
        envFrom: [{{configMapRef: {{name: {name}-id}}}}]
        env:
        - {{name: KAFKA_NODE_ID, valueFrom: {{fieldRef: {{fieldPath: {index}}}}}}}\n{env}"
        ),
    ]
}

pub(crate) fn check(home: &KafkaHome, arguments: &str) -> Value {
    let command = format!("timeout 100 krabka-format check --json {arguments}");
    let report = home.bash(&command).json();
    assert_valid("check", &report);
    report
}

/// Returns a line for each cluster, with its name, its verdict and its number of nodes.
fn verdicts(home: &KafkaHome, arguments: &str) -> Vec<String> {
    let report = check(home, arguments);
    let line = |cluster: &Value| {
        let text = |key: &str| cluster[key].as_str().unwrap().to_owned();
        format!("{} {} {}", text("name"), text("verdict"), cluster["nodes"])
    };
    let clusters = report["clusters"].as_array().into_iter().flatten();
    let mut lines: Vec<String> = clusters.map(line).collect();
    lines.sort();
    lines
}
