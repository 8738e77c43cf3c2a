//! Runs real nodes with the arguments and configuration of the manifests in `deploy/`.
#![allow(
    clippy::disallowed_methods,
    reason = "the test reads the configuration that Kafka gets"
)]

use std::collections::BTreeMap;
use std::fs;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::manifest::{self, StatefulSet};
use krabka_format_kafka_tests::cluster::{Client, Node, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use krabka_format_tests::tree::Tree;
use serde_json::{Value, json};

const KAFKA: &str = "kafka-statefulset.yaml";
const KRABKA: &str = "statefulset.yaml";
const RELEASE: Release = Release::V4_3_1;

#[test]
fn the_pods_of_kafka_form_a_quorum_and_keep_a_record_when_they_restart() {
    let context = Context::new(Form::Native);
    let mut set = deploy_and_format(&context, KAFKA);
    set.expire_bootstrap_deadline();
    assert_eq!(set.main()["image"], format!("apache/kafka:{RELEASE}"));
    assert_eq!(
        set.main()["command"],
        json!(["/opt/kafka/bin/kafka-server-start.sh"])
    );
    let arguments = [0, 1, 2].map(|pod| set.arguments(pod, set.main()));
    for arguments in &arguments {
        assert_is_local(&context, arguments);
    }
    let start = |pod: usize| {
        let log = set.volume(pod, "tmp").join("kafka.log");
        Node::start_with(RELEASE, &arguments[pod], &log)
    };
    let nodes = [0, 1, 2].map(start).map(Node::ready);

    let mut client = Client::start(RELEASE, context.dir());
    let admin = login(&set, set.password());
    assert_quorum(&set, &mut client, &admin);
    let topic = json!({"topic": "orders", "assignment": [[0, 1, 2]]});
    client.succeed(&admin, "createTopic", topic);
    wait_for_replicas(&mut client, &admin);
    let record = json!({"topic": "orders", "values": ["one"]});
    client.succeed(&admin, "produce", record.clone());
    let read = json!({"topic": "orders", "count": 1});
    assert_eq!(
        client.succeed(&admin, "consume", read.clone()),
        json!(["one"])
    );
    let refused = client.call(&login(&set, "another"), "produce", record);
    let refused = refused.expect_err("the password is wrong");
    assert_eq!(refused.error, "SaslAuthenticationException");

    // A rolling update replaces the pods one by one, the last pod first.
    let mut restarted = Vec::new();
    for (pod, node) in nodes.into_iter().enumerate().rev() {
        node.stop();
        assert_rerun_changes_nothing(&context, &set, pod);
        restarted.push(start(pod).ready());
        wait_for_replicas(&mut client, &admin);
    }
    assert_quorum(&set, &mut client, &admin);
    assert_eq!(
        client.succeed(&admin, "consume", read.clone()),
        json!(["one"])
    );

    // Pod 0 loses its volume while the others run, and becomes a voter again by itself.
    restarted.pop().expect("pod 0 runs").kill();
    until("pod 0 to be fenced", || {
        (client.call(&admin, "brokers", json!({})).ok()? == json!([1, 2])).then_some(())
    });
    let directory_id = replace_volume(&context, &set, 0);
    restarted.push(start(0).ready());
    until("the new voter", || {
        let quorum = client.call(&admin, "describeQuorum", json!({})).ok()?;
        (quorum["voters"]["0"] == directory_id).then_some(())
    });
    wait_for_replicas(&mut client, &admin);
    assert_eq!(client.succeed(&admin, "consume", read), json!(["one"]));

    // Two empty volumes bootstrap no new cluster, and the third node keeps its partition.
    drop(restarted);
    for pod in [1, 2] {
        replace_volume(&context, &set, pod);
    }
    let nodes = [1, 2, 0].map(start);
    assert_no_leader(&nodes);
    assert!(set.volume(0, "data").join("node/orders-0").is_dir());
}

fn assert_no_leader(nodes: &[Node]) {
    for node in nodes {
        until("Raft", || {
            node.log().contains("Completed transition to").then_some(())
        });
    }
    // Initial voters would elect a leader within a few timeouts of Raft, which are at most two
    // seconds.
    sleep(Duration::from_secs(10));
    for node in nodes {
        assert!(!node.log().contains("Completed transition to Leader"));
    }
}

/// Empties the volume of a pod, runs its init container, and returns the new directory id.
fn replace_volume(context: &Context, set: &StatefulSet, pod: usize) -> String {
    let directory = set.volume(pod, "data").join("node");
    fs::remove_dir_all(&directory).expect("the pod has run");
    let refused = context.run(&set.arguments(pod, set.init()));
    refused.assert_code(3);
    assert!(!directory.exists());
    set.set_replaced_pod(Some(pod));
    let run = context.run(&set.arguments(pod, set.init()));
    run.assert_code(0)
        .assert_stderr_contains("--found-until has passed");
    set.set_replaced_pod(None);
    assert_rerun_changes_nothing(context, set, pod);
    let written = context.meta_properties(directory.to_str().expect("it is UTF-8"));
    assert_ne!(directory_ids(set)[pod.to_string()], written["directory.id"]);
    written["directory.id"].clone()
}

/// `make test-nodes SUITE=krabka` starts real brokers with these arguments.
#[test]
fn the_pods_of_krabka_give_the_broker_what_the_init_container_formatted() {
    let context = Context::new(Form::Native);
    let mut set = deploy_and_format(&context, KRABKA);
    let controllers = [0, 1, 2].map(|pod| set.address(pod, "9093"));
    for pod in 0..set.replicas() {
        let arguments = set.arguments(pod, set.main());
        let with_values = arguments.iter().filter(|argument| argument.contains('='));
        let broker = pairs(with_values.map(String::as_str));
        let written = context.meta_properties(broker["--log-dir"]);
        assert_eq!(broker["--broker-id"], pod.to_string());
        assert_eq!(broker["--broker-id"], written["node.id"]);
        assert_eq!(broker["--cluster-id"], written["cluster.id"]);
        assert_eq!(broker["--listen-addr"], set.address(pod, "9092"));
        assert_eq!(broker["--advertised-listener"], set.address(pod, "9092"));
        assert_eq!(broker["--controller-listen-addr"], set.address(pod, "9093"));
        assert_eq!(
            broker["--controller-bootstrap-servers"],
            controllers.join(",")
        );
        assert_eq!(
            directory_ids(&set)[pod.to_string()],
            written["directory.id"]
        );
        assert_rerun_changes_nothing(&context, &set, pod);
    }
    set.expire_bootstrap_deadline();
    replace_volume(&context, &set, 1);
}

#[test]
fn no_pod_lets_a_remount_widen_the_modes_of_files() {
    for file in [KAFKA, KRABKA, "wasm-pod.yaml"] {
        let object = manifest::objects(file).pop().expect("the pod is last");
        let pod = object.pointer("/spec/template").unwrap_or(&object);
        let policy = &pod["spec"]["securityContext"]["fsGroupChangePolicy"];
        assert_eq!(policy, "OnRootMismatch", "{file}");
    }
}

#[test]
#[should_panic(expected = "kafka-3.kafka is the name of no pod")]
fn an_unknown_host_is_not_passed_on() {
    let context = Context::new(Form::Native);
    let set = StatefulSet::deploy(KAFKA, context.dir());
    set.localize(0, set.main(), "3@kafka-3.kafka:9093");
}

/// Creates the volumes of three pods, and runs their init containers.
fn deploy_and_format(context: &Context, file: &str) -> StatefulSet {
    let set = StatefulSet::deploy(file, context.dir());
    assert_eq!(set.replicas(), 3);
    for pod in 0..set.replicas() {
        context.run(&set.arguments(pod, set.init())).assert_code(0);
    }
    set
}

fn assert_rerun_changes_nothing(context: &Context, set: &StatefulSet, pod: usize) {
    let volume = set.volume(pod, "data");
    let before = Tree::capture(&volume);
    let rerun = context.run(&set.arguments(pod, set.init()));
    rerun.assert_code(0);
    // The loopback addresses of this test cause a note. The manifest itself must cause none.
    let mut notes = rerun.stderr.lines();
    assert!(
        notes.all(|note| note.contains("voter 0 at 127.0.0.1")),
        "{}",
        rerun.stderr
    );
    assert_eq!(before.differences(&Tree::capture(&volume)), "");
}

/// Asserts that a node gets none of Kafka's defaults that reach beyond the test: all interfaces,
/// the name of the machine, and a shared log directory.
fn assert_is_local(context: &Context, arguments: &[String]) {
    let file = fs::read_to_string(&arguments[0]).expect("the ConfigMap has the file");
    let settings = pairs(file.lines().chain(arguments.iter().map(String::as_str)));
    assert!(settings["log.dirs"].starts_with(&context.path("")));
    for key in [
        "listeners",
        "advertised.listeners",
        "controller.quorum.bootstrap.servers",
    ] {
        for entry in settings[key].split(',') {
            let address = entry
                .split_once("://")
                .map_or(entry, |(_, address)| address);
            assert!(address.starts_with("127.0.0.1:"), "{key}: {entry}");
        }
    }
}

fn assert_quorum(set: &StatefulSet, client: &mut Client, admin: &Value) {
    until("three brokers", || {
        (client.call(admin, "brokers", json!({})).ok()? == json!([0, 1, 2])).then_some(())
    });
    let quorum = until("a leader", || {
        client.call(admin, "describeQuorum", json!({})).ok()
    });
    assert_eq!(quorum["voters"], directory_ids(set));
    assert_eq!(quorum["observers"], json!({}));
    assert!(matches!(quorum["leader"].as_i64(), Some(0..=2)), "{quorum}");
}

fn wait_for_replicas(client: &mut Client, admin: &Value) {
    until("three replicas in sync", || {
        let topic = client
            .call(admin, "describeTopic", json!({"topic": "orders"}))
            .ok()?;
        (topic[0]["isr"].as_array()?.len() == 3).then_some(())
    });
}

/// Returns the directory ids in `--initial-controllers`, by node id. Asserts that each voter has
/// the address of its pod.
fn directory_ids(set: &StatefulSet) -> Value {
    let arguments = set.arguments(0, set.init());
    let voters = pairs(arguments.iter().map(String::as_str))["--initial-controllers"];
    let ids = voters.split(',').enumerate().map(|(pod, voter)| {
        let id = voter.strip_prefix(&format!("{pod}@{}:", set.address(pod, "9093")));
        (pod.to_string(), id.expect("the voter is this pod"))
    });
    ids.collect()
}

fn pairs<'a>(entries: impl Iterator<Item = &'a str>) -> BTreeMap<&'a str, &'a str> {
    entries.filter_map(|entry| entry.split_once('=')).collect()
}

/// Returns the configuration of a client that logs in as the user of the manifest's Secret.
fn login(set: &StatefulSet, password: &str) -> Value {
    let servers = [0, 1, 2].map(|pod| set.address(pod, "9092"));
    json!({
        "bootstrap.servers": servers.join(","),
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.jaas.config": format!(
            "org.apache.kafka.common.security.scram.ScramLoginModule required \
             username=\"admin\" password=\"{password}\";"
        ),
    })
}
