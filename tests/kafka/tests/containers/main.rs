//! Runs the images in `dist/` as the init containers of the manifests in `deploy/`, in real crun.
//!
//! The tests need root and the files of a release. `make check-release PART=containers` runs them.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests build bundles, and change volumes"
)]

mod image;
mod pod;

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use krabka_format_kafka_tests::cluster::{Client, Node, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::tree::Tree;
use serde_json::json;

use pod::{FIRST, InitOutput, Pod};

const WASM_POD: &str = "wasm-pod.yaml";
const RELEASE: Release = Release::V4_3_1;
const NO_MODES: &str = "Note: file modes cannot be set here";

#[test]
#[ignore = "make check-release PART=containers runs it"]
fn the_native_image_formats_once_and_fails_on_the_disk_of_another_node() {
    for file in ["kafka-statefulset.yaml", "statefulset.yaml"] {
        let pod = Pod::new(file, None);
        let first = format_twice(&pod);
        assert!(!first.log.contains(NO_MODES), "{first:?}");
        assert_eq!(init_on_foreign_volume(&pod).code, 3);
    }
}

#[test]
#[ignore = "make check-release PART=containers runs it"]
fn the_init_image_formats_once_and_fails_on_the_disk_of_another_node() {
    let mut pod = Pod::new(WASM_POD, None);
    let first = format_twice(&pod);
    assert!(first.log.contains(NO_MODES), "{first:?}");
    let output = init_on_foreign_volume(&pod);
    assert_ne!(output.code, 0, "{output:?}");
    assert!(output.log.contains("The exit code is 3."), "{output:?}");

    // This is the reason for the trap. If crun passes the exit code on one day, the trap can go.
    pod.variables
        .retain(|variable| !variable.starts_with("KRABKA_FORMAT_TRAP="));
    assert_eq!(init_on_foreign_volume(&pod).code, 0);
}

#[test]
#[ignore = "make check-release PART=containers runs it"]
fn the_init_image_bootstraps_no_second_cluster() {
    let mut pod = Pod::new(WASM_POD, None);
    pod.set.expire_bootstrap_deadline();
    let waiting = pod.init();
    assert_ne!(waiting.code, 0, "{waiting:?}");
    assert!(waiting.log.contains("The exit code is 3."), "{waiting:?}");
    assert!(waiting.log.contains("lacks node 0"), "{waiting:?}");
    assert!(!pod.log_directory().exists());

    pod.set.set_replaced_pod(Some(FIRST));
    let late = pod.init();
    assert_eq!(late.code, 0, "{late:?}");
    assert!(late.log.contains("--found-until has passed"), "{late:?}");
    let checkpoint = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    let initial_voter = Pod::new(WASM_POD, None);
    assert_eq!(initial_voter.init().code, 0);
    let records_voter = |pod: &Pod| {
        let tree = Tree::capture(&pod.log_directory());
        String::from_utf8_lossy(tree.bytes(checkpoint).unwrap_or_default()).contains("127.0.0.1")
    };
    assert!(records_voter(&initial_voter));
    assert!(!records_voter(&pod));
}

#[test]
#[ignore = "make check-release PART=containers runs it"]
fn kafka_starts_on_the_volume_of_the_init_image() {
    start_kafka(&Pod::new(WASM_POD, None));
}

#[test]
#[ignore = "make check-release PART=containers runs it"]
fn kafka_starts_on_the_volume_of_the_native_image() {
    let image = concat!("krabka-format:", env!("CARGO_PKG_VERSION"));
    start_kafka(&Pod::new(WASM_POD, Some(image)));
}

/// Runs the init container on an empty volume, and once more. Returns the first run.
fn format_twice(pod: &Pod) -> InitOutput {
    let first = pod.init();
    assert_eq!(first.code, 0, "{first:?}");
    let meta_properties = fs::metadata(pod.log_directory().join("meta.properties"));
    let owner = meta_properties.expect("the volume is formatted").uid();
    assert_eq!(pod.security()["runAsUser"], owner);
    assert_rerun_changes_nothing(pod);
    first
}

fn assert_rerun_changes_nothing(pod: &Pod) {
    let rerun = init_without_change(pod);
    assert_eq!(rerun.code, 0, "{rerun:?}");
    assert!(rerun.log.contains("already formatted"), "{rerun:?}");
}

/// Changes the volume's node id to 7, and runs the init container of node 0.
fn init_on_foreign_volume(pod: &Pod) -> InitOutput {
    let meta_properties = pod.log_directory().join("meta.properties");
    let properties = fs::read_to_string(&meta_properties).expect("the volume is formatted");
    fs::write(
        meta_properties,
        properties.replace("node.id=0", "node.id=7"),
    )
    .expect("it is written");
    let output = init_without_change(pod);
    assert!(output.log.contains("Stored node id 7"), "{output:?}");
    output
}

fn init_without_change(pod: &Pod) -> InitOutput {
    let before = Tree::capture(&pod.log_directory());
    let output = pod.init();
    assert_eq!(before.differences(&Tree::capture(&pod.log_directory())), "");
    output
}

/// Starts the node from Kafka's jars, and logs in as the user of the manifest's Secret.
fn start_kafka(pod: &Pod) {
    let first = pod.init();
    assert_eq!(first.code, 0, "{first:?}");
    let set = &pod.set;
    assert_eq!(set.main()["image"], format!("apache/kafka:{RELEASE}"));
    let scratch = set.volume(FIRST, "tmp");
    let arguments = set.arguments(FIRST, set.main());
    let node = Node::start_with(RELEASE, &arguments, &scratch.join("kafka.log")).ready();
    let admin = json!({
        "bootstrap.servers": set.address(FIRST, "9092"),
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.jaas.config": format!(
            "org.apache.kafka.common.security.scram.ScramLoginModule required \
             username=\"admin\" password=\"{}\";",
            set.password()
        ),
    });
    let mut client = Client::start(RELEASE, &scratch);
    until("the broker", || {
        (client.call(&admin, "brokers", json!({})).ok()? == json!([0])).then_some(())
    });
    let topic = json!({"topic": "orders", "assignment": [[0]]});
    client.succeed(&admin, "createTopic", topic);
    let record = json!({"topic": "orders", "values": ["first"]});
    client.succeed(&admin, "produce", record);
    let read = json!({"topic": "orders", "count": 1});
    assert_eq!(client.succeed(&admin, "consume", read), json!(["first"]));
    node.stop();
    assert_rerun_changes_nothing(pod);
}
