//! Tests `check` on manifests shaped like those of Bitnami's Helm chart. The chart's own init
//! script is not in this repository.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

const MANIFESTS: &str = r#"apiVersion: v1
kind: Service
metadata: {name: peers}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: bus}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: draft}
data:
  server.properties: |
    process.roles=broker,controller
    listeners=IN://:9092,QUORUM://:9093
    advertised.listeners=IN://advertised-address-placeholder:9092
    listener.security.protocol.map=IN:PLAINTEXT,QUORUM:PLAINTEXT
    inter.broker.listener.name=IN
    controller.listener.names=QUORUM
    controller.quorum.voters=0@bus-0.peers:9093,1@bus-1.peers:9093,2@bus-2.peers:9093
    log.dirs=/bitnami/kafka/data
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: bus}
spec:
  serviceName: peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: bus}}
  template:
    metadata: {labels: {app: bus}}
    spec:
      securityContext: {fsGroup: 1001}
      initContainers:
        - name: prepare-config
          image: bitnami/kafka:3.9.0
          command: [/bin/bash, -ec, complete-the-draft]
          env: [{name: KAFKA_MIN_ID, value: "0"}]
          volumeMounts: [{name: draft, mountPath: /configmaps}, {name: result, mountPath: /config}]
      containers:
        - name: kafka
          image: bitnami/kafka:3.9.0
          env: [{name: KAFKA_KRAFT_CLUSTER_ID, value: AQIDBAUGBwgJCgsMDQ4PEA}]
          volumeMounts:
            - {name: data, mountPath: /bitnami/kafka}
            - name: result
              mountPath: /opt/bitnami/kafka/config/server.properties
              subPath: server.properties
      volumes: [{name: draft, configMap: {name: draft}}, {name: result, emptyDir: {}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
"#;

/// Checks [`MANIFESTS`] after each replacement of `[old, new]`.
fn check(changes: &[[&str; 2]]) -> ScriptOutput {
    let mut text = MANIFESTS.to_owned();
    for [old, new] in changes {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, new);
    }
    let home = KafkaHome::without_jars();
    home.write("bus.yaml", text);
    home.bash("krabka-format check --strict bus.yaml")
}

#[test]
fn an_unknown_init_script_is_not_checked() {
    check(&[]).assert_output(
        4,
        "whose script is not from versions 26 to 32 of Bitnami's chart",
    );
}

#[test]
fn compares_the_pods_by_their_ordinals() {
    check(&[["replicas: 3", "replicas: 4"]]).assert_output(2, "bus-3");
    check(&[["value: \"0\"", "value: \"1\""]]).assert_output(2, "bus-2");
    check(&[["KAFKA_KRAFT_CLUSTER_ID", "OTHER"]]).assert_output(3, "[cluster-id-missing]");
}

#[test]
fn does_not_require_a_key_that_an_unknown_script_may_add() {
    let without_names = ["    controller.listener.names=QUORUM\n", ""];
    check(&[without_names]).assert_output(2, "controller.listener.names");
    let script = ["complete-the-draft", "add controller.listener.names"];
    check(&[without_names, script]).assert_output(4, "3 nodes checked in part");
}

#[test]
fn reports_a_variable_that_the_file_of_the_chart_hides() {
    let variable = "{name: KAFKA_CFG_NUM_PARTITIONS, value: \"3\"}, {name: KAFKA_KRAFT";
    check(&[["{name: KAFKA_KRAFT", variable]])
        .assert_output(4, "KAFKA_CFG_NUM_PARTITIONS, which sets no key");
}
