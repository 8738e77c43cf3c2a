//! Records the undamaged disks of a broker, a controller and a replicated node, using only Kafka
//! 4.3.1.

use std::fs;
use std::path::Path;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, Probe, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden;
use serde_json::json;

use crate::disk::{Disk, Properties, client_port};
use crate::node_runner::{PARTITIONS, RECORDS};

const RELEASE: Release = Release::V4_3_1;
pub(crate) const CLUSTER_ID: &str = "gTBb85_WRXu6oQgq-brTQw";

/// Writes the settings of a node in a static quorum. The rest is as on the disk `base`.
pub(crate) fn configure(node_dir: &Path, id: u32, roles: &str, voters: &[u32]) {
    let address = |id: u32, port: u32| format!("127.0.0.1:{}", port + 100 * id);
    let mut listeners = Vec::new();
    for (role, name, port) in [
        ("broker", "PLAINTEXT", 21_092),
        ("controller", "CONTROLLER", 21_093),
    ] {
        if roles.contains(role) {
            listeners.push(format!("{name}://{}", address(id, port)));
        }
    }
    let voters: Vec<String> = voters
        .iter()
        .map(|id| format!("{id}@{}", address(*id, 21_093)))
        .collect();
    let directories = if roles == "controller" { "d1" } else { "d1,d2" };
    let mut node = Disk::unpacked("base").properties();
    node.remove("controller.quorum.bootstrap.servers");
    node.remove("advertised.listeners");
    for (key, value) in [
        ("process.roles", roles),
        ("node.id", &id.to_string()),
        ("log.dirs", directories),
        ("listeners", &listeners.join(",")),
        ("controller.quorum.voters", &voters.join(",")),
        ("metadata.log.max.record.bytes.between.snapshots", "1500"),
    ] {
        node.insert(key.to_owned(), value.to_owned());
    }
    format(RELEASE, node_dir, &node, &[]);
}

/// Writes `server.properties` into `node_dir`, and runs `kafka-storage format` there.
pub(crate) fn format(release: Release, node_dir: &Path, node: &Properties, flags: &[&str]) {
    let lines: Vec<String> = node
        .iter()
        .map(|(key, value)| format!("{key}={value}\n"))
        .collect();
    fs::create_dir_all(node_dir).unwrap();
    fs::write(node_dir.join("server.properties"), lines.concat()).unwrap();
    let arguments = ["format", "-c", "server.properties", "-t", CLUSTER_ID];
    tool::succeed(
        release,
        node_dir,
        tool::STORAGE,
        &[&arguments, flags].concat(),
    );
}

/// Runs the nodes, and writes the records. The first node stops before the others.
fn fill(disk: &Disk, replicas: &[u32]) {
    let scratch = tempfile::tempdir().unwrap();
    let host = |name| Host::new(RELEASE, &scratch.path().join(name));
    let mut first = host("first.log");
    let mut peers = host("peers.log");
    let mut nodes = disk.nodes();
    for node in &mut nodes {
        node.remove("initial.broker.registration.timeout.ms");
        node.remove("broker.session.timeout.ms");
    }
    nodes[0].remove("controlled.shutdown.enable");
    first.start(&nodes[0]);
    nodes[1..].iter().for_each(|node| peers.start(node));
    until("the nodes", || {
        ([first.phase(), peers.phase()] == [Phase::Ready; 2]).then_some(())
    });
    let port = client_port(&nodes[0]).unwrap();
    let config = json!({"bootstrap.servers": format!("127.0.0.1:{port}")});
    let mut client = Client::start(RELEASE, scratch.path());
    for (topic, partitions) in [("orders", 2), ("events", 1), ("users", 1)] {
        let topic = json!({"topic": topic, "assignment": vec![replicas; partitions]});
        client.succeed(&config, "createTopic", topic);
    }
    let mut probe = Probe::start(scratch.path());
    for partition in PARTITIONS {
        until("a leader", || {
            probe.read(port, partition).1.is_none().then_some(())
        });
        for number in 0..RECORDS {
            assert_eq!(
                probe.write(port, partition, &format!("value-{number}")),
                None
            );
        }
    }
    // The followers learn the high watermark with their next fetch.
    sleep(Duration::from_secs(2));
    assert!(first.stop() && peers.stop());
}

fn pack(disk: &Disk, name: &str) {
    let archive = golden::path("node-states").join(format!("{name}.tar.gz"));
    let tar = "tar --sort=name --numeric-owner --owner=0 --group=0 -czf";
    golden::shell(&format!("{tar} '{}' *", archive.display()), disk.path());
}

#[test]
#[ignore = "changes tests/data/node-states"]
fn write_broker_and_controller() {
    let disk = Disk::empty();
    configure(disk.path(), 1, "broker", &[2]);
    configure(&disk.path().join("peers/2"), 2, "controller", &[2]);
    fill(&disk, &[1]);
    pack(&disk, "broker");
    let swap = "mkdir peers/1; mv d1 d2 server.properties peers/1; mv peers/2/* .; rmdir peers/2";
    golden::shell(swap, disk.path());
    pack(&disk, "controller");
}

#[test]
#[ignore = "changes tests/data/node-states"]
fn write_replicated() {
    let disk = Disk::empty();
    for (id, node_dir) in [(1, "."), (2, "peers/2"), (3, "peers/3")] {
        configure(
            &disk.path().join(node_dir),
            id,
            "broker,controller",
            &[1, 2, 3],
        );
    }
    fill(&disk, &[1, 2, 3]);
    pack(&disk, "replicated");
}
