//! `check` on Kubernetes manifests. Most tests change a sound `StatefulSet` of three nodes.

use krabka_format_tests::storage::Home;

use super::compose::summary;

const MANIFEST: &str = include_str!("../../data/manifests/kafka.yaml");
const WITH_FORMAT: &str = include_str!("../../../deploy/kafka-statefulset.yaml");
const OF_KRABKA: &str = include_str!("../../../deploy/statefulset.yaml");

fn folder() -> Home {
    let home = Home::bare();
    home.write("k.yaml", MANIFEST);
    home
}

/// Applies each script of `sed` to a new copy, and compares the summary.
#[track_caller]
fn assert_after(cases: &[(&str, &str)]) {
    for (edit, expected) in cases {
        let home = folder();
        home.write("edit", edit);
        let script = "sed -i -f edit k.yaml; krabka-format check --json k.yaml";
        assert_eq!(summary(&home, script), *expected, "{edit}");
    }
}

#[test]
fn reads_manifests_however_they_are_given() {
    let list =
        r"(printf 'kind: List\napiVersion: v1\nitems:\n-\n'; sed 's/^/  /; s/^  ---/-/' k.yaml)";
    let split = "mkdir -p d/e; csplit -s -f d/e/ -b %d.yaml k.yaml /---/ '{*}'";
    for script in [
        "krabka-format check --json k.yaml",
        "kafka-storage check --json --strict - <k.yaml",
        r"sed 's/$/\r/' k.yaml | krabka-format check --json -",
        "iconv -t UTF-16 k.yaml | krabka-format check --json -",
        &format!("{list} | krabka-format check --json -"),
        &format!("{split}; echo 'a: 1' >d/other.yaml; krabka-format check --json --strict d"),
        &format!("{split}; krabka-format check --json --each d/e/*"),
    ] {
        assert_eq!(summary(&folder(), script), "3 nodes", "{script}");
    }
}

#[test]
fn names_the_line_of_a_fault() {
    assert_after(&[
        (
            "14s,//:9093,//localhost:9093,; 49s/$/,CONTROLLER:\\/\\/$(POD).nodes:9093/",
            "3 nodes, k.yaml:14 localhost-among-hosts",
        ),
        (
            "14s,//:9093,//localhost:9093,",
            "3 nodes, k.yaml:14 localhost-among-hosts",
        ),
        (
            "14s,//:9092,//127.0.0.1:9092,; 52d",
            "3 nodes, k.yaml:14 localhost-among-hosts",
        ),
        ("14s/9092/x/", "0 nodes, k.yaml:14 server-properties"),
        ("49s/(POD)/{POD}/", "0 nodes, k.yaml:49 server-properties"),
        ("49s/(POD)/(LATER)/", "0 nodes, k.yaml:49 server-properties"),
        (
            "42s/=.*/=0/",
            "3 nodes, k.yaml:16 voter-without-node, k.yaml:16 voter-without-node, k.yaml:42 node-id-repeated",
        ),
        (
            "29s/3/2/",
            "2 nodes, k.yaml:16 voter-without-node, k.yaml:36 too-few-brokers, k.yaml:36 too-few-brokers",
        ),
        (
            "16s/0@kafka-0/0@kafka-1/; 16s/1@kafka-1/1@kafka-0/",
            "3 nodes, k.yaml:16 host-unknown",
        ),
        (
            "16s/2.nodes:9093/2.nodes:9094/",
            "3 nodes, k.yaml:14 listener-mismatch",
        ),
        (
            "51s/valueFrom.*/value: $(POD)/",
            "3 nodes, k.yaml:51 cluster-id-mismatch, k.yaml:51 cluster-id-mismatch",
        ),
        (
            "55s/.*/      volumes: [{name: data, persistentVolumeClaim: {claimName: one}}]/",
            "3 nodes, k.yaml:17 directory-shared",
        ),
    ]);
}

/// `kubectl set env --local` of Kubernetes 1.34 refuses the first three, and takes the last.
#[test]
fn refuses_what_kubernetes_refuses() {
    assert_after(&[
        (
            "17a\\  KAFKA_NUM_PARTITIONS: 3",
            "3 nodes, k.yaml:18 manifest-file",
        ),
        (
            "49a\\            - {name: TZ, value: on}",
            "3 nodes, k.yaml:50 manifest-file",
        ),
        ("3s/}//", "0 nodes, k.yaml:4 manifest-file"),
        ("29p", "3 nodes"),
    ]);
}

#[test]
fn an_unknown_value_hides_only_what_depends_on_it() {
    assert_after(&[
        ("47s/metadata.name/status.podIP/", "3 nodes"),
        ("49s/$(POD)/${HOST}/", "3 nodes, k.yaml:49 not-checked"),
        (
            "47s/metadata.name/status.podIP/; 49s/PLAINTEXT/OTHER/",
            "0 nodes, k.yaml:49 server-properties",
        ),
        ("19,23d", "3 nodes"),
        ("51s/key: cluster/key: x/", "3 nodes, k.yaml:51 not-checked"),
        ("53s/name: data/name: x/", "3 nodes, k.yaml:53 not-checked"),
        (
            "44s/}}]/}}, {secretRef: {name: gone, optional: true}}]/",
            "3 nodes",
        ),
        ("44s/keys/gone/", "0 nodes, k.yaml:44 not-checked"),
    ]);
}

#[test]
fn names_what_it_does_not_follow() {
    for (edit, named) in [
        (
            "42s,export.*,/opt/ids.sh,",
            "k.yaml:42: kafka-0, kafka-1, kafka-2: not checked: its command has a program",
        ),
        (
            "43s,exec.*,start-my-kafka,",
            "start script, and has a program",
        ),
        (
            "37s,confluentinc/cp-,mine/,",
            "its image mine/kafka:8.0.0 is not known",
        ),
        (
            "25s/StatefulSet/Kafka/",
            "an operator makes the nodes of the Kafka kafka",
        ),
        ("37d", "kubectl kustomize"),
    ] {
        let script = format!("sed -i '{edit}' k.yaml; kafka-storage check --strict k.yaml");
        folder().bash(&script).says(4, named);
    }
}

/// `tests/platforms/traps.py` starts each of these faults in Kubernetes.
#[test]
fn finds_the_traps_of_kubernetes() {
    let with_address = "3s/nodes/kafka/; 5s/clusterIP: None/ports: [{port: 9092}]/; 28s/nodes/kafka/; s/\\.nodes/.kafka/g";
    let sole = "5s/clusterIP: None/ports: [{port: 9092}]/; 16s/0@.*/0@nodes:9093/; 29s/3/1/";
    let says = |exit, edit: &str, text: &str| {
        let home = folder();
        home.write("edit", edit);
        home.bash("sed -i -f edit k.yaml; krabka-format check k.yaml")
            .says(exit, text);
    };
    for (edit, text) in [
        (
            "6d",
            "publishNotReadyAddresses: true. [name-needs-readiness]",
        ),
        (
            "30d",
            "podManagementPolicy: Parallel. [name-needs-readiness]",
        ),
        ("3s/nodes/other/", "but their headless Service is other"),
        ("7s/kafka/other/", "the selector of the Service nodes"),
        ("16s/.nodes//g", "That pod is kafka-1.nodes."),
        (sole, "the Service nodes lacks port 9093"),
    ] {
        says(3, edit, text);
    }
    says(2, with_address, "false in the pod. [service-variable]");
    let is_noted = |edit: &str, text: &str| says(0, edit, text);
    // Another file may have the Service, and no old broker was tried.
    is_noted("3s/nodes/other/; 7s/kafka/other/", "which these files lack");
    is_noted("16s/kafka-1.nodes/far/", "gives. A pod of a StatefulSet");
    is_noted("6d; s/8.0.0/7.4.0/", "may be too late for an election");
    is_noted(
        "55s/.*/      volumes: [{name: data, emptyDir: {}}]/",
        "on no persistent volume",
    );
    // `/etc/hosts` has these names.
    let alias = "34a\\      hostAliases: [{ip: 127.0.0.1, hostnames: [nodes]}]";
    says(0, &format!("{sole}; {alias}"), "no fault found");
    let own = "6d; 16s/0@.*/0@kafka-0.nodes.prod.svc.cluster.local:9093/; 29s/3/1/";
    says(0, own, "no fault found");
    is_noted("17s,/data/node,/tmp/k,", "the volume at /data stays empty");
    assert_after(&[
        ("6d; 30d; 52s/9092/9093/", "3 nodes"),
        (
            &format!("{with_address}; 34a\\      enableServiceLinks: false"),
            "3 nodes",
        ),
        (
            &format!("{with_address}; 41a\\              unset KAFKA_PORT"),
            "3 nodes",
        ),
    ]);
}

#[test]
fn takes_files_with_the_same_objects_for_alternatives() {
    for script in [
        "mkdir dev prod; cp k.yaml dev; mv k.yaml prod",
        "sed s/9093/9193/g k.yaml >other.yaml",
    ] {
        let script = format!("{script}; krabka-format check --json .");
        assert_eq!(summary(&folder(), &script), "6 nodes", "{script}");
    }
}

#[test]
fn refuses_more_replicas_than_the_limit() {
    let script = "sed -i '29s/3/2000000000/' k.yaml; krabka-format check k.yaml";
    folder().bash(script).says(2, "more than 1000 replicas");
}

#[track_caller]
fn assert_says(manifest: &str, change: &str, exit: i64, text: &str) {
    let home = Home::bare();
    home.write("k.yaml", manifest);
    home.write("edit", change);
    home.bash("sed -i -f edit k.yaml; krabka-format check --strict k.yaml")
        .says(exit, text);
}

/// `tests/kafka/tests/starts/containers.rs` starts real nodes after such formats.
#[test]
fn compares_the_init_container_with_its_node() {
    assert_says(WITH_FORMAT, "", 0, "3 nodes checked");
    assert_says(
        WITH_FORMAT,
        "s/--ignore-formatted/--ignore/",
        2,
        "unexpected argument",
    );
    for (edit, text) in [
        ("/--kafka-layout/d", "formats for krabka"),
        ("s/version=4.3/version=4.4/", "Give --release-version 4.3"),
        (
            r"s/node\.id=$(/node.id=1$(/",
            "formats for node 1, but the node has the id 11",
        ),
        (
            "s,log.dirs=/data/node,log.dirs=/data,",
            "does not format the node's log directory /data.",
        ),
        (
            "0,/name: data, mountPath/s//name: tmp, mountPath/",
            "does not format",
        ),
        (
            "s/replicas: 3/replicas: 2/",
            "names node 2, which has no pod",
        ),
        (
            "s/1@kafka-1/1@kafka-2/; s/2@kafka-2/2@kafka-1/",
            "but that is a name of kafka-2",
        ),
        ("s/:9093:/:9099:/g", "records port 9099"),
        (
            r"s/--initial-controllers=.*/-s\n            - --controller-listener=k:9093/",
            "kafka-0 has --standalone too",
        ),
        ("/--cluster-id/d", "there is no --cluster-id"),
    ] {
        assert_says(WITH_FORMAT, edit, 3, text);
    }
}

#[test]
fn compares_the_init_container_with_krabka() {
    assert_says(OF_KRABKA, "", 0, "3 nodes checked");
    let for_kafka = r"s/- --ignore-formatted/- --kafka-layout\n            - -r4.3/";
    assert_says(OF_KRABKA, for_kafka, 3, "the node is krabka");
    assert_says(
        OF_KRABKA,
        "s/broker-id=$(ORDINAL)/broker-id=1/",
        3,
        "formats for node 0",
    );
}

#[test]
fn reads_a_mounted_file_in_its_lines() {
    let home = Home::bare();
    let manifest = WITH_FORMAT.replace("min.insync.replicas=2", "min.insync.replicas=two");
    let mut lines = (1..).zip(manifest.lines());
    let (line, _) = lines.find(|(_, line)| line.ends_with("=two")).unwrap();
    home.write("k.yaml", &manifest);
    let place = format!("k.yaml:{line}: kafka-0, kafka-1, kafka-2: Invalid value two");
    home.bash("krabka-format check k.yaml").says(2, &place);
}
