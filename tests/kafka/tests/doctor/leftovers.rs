//! Tests that `repair` leaves nothing that stops a node.

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::Operator;
use krabka_format_tests::golden::shell;
use serde_json::json;

use crate::bases;
use crate::disk::{Disk, client_port};
use crate::node_runner::{NodeRunner, PARTITIONS, RECORDS};
use crate::table::Verdict;

/// An accident whose remedy sets a file aside in each log directory.
const BAD_CHECKPOINTS: &str =
    "for d in d1 d2; do echo x > $d/recovery-point-offset-checkpoint; done";

/// Returns a disk with the records of `base`, which this release has formatted and written.
fn written_by(runner: &mut NodeRunner, release: Release, metadata_directory: Option<&str>) -> Disk {
    let mut node = Disk::unpacked("base").properties();
    let address = node.remove("controller.quorum.bootstrap.servers").unwrap();
    node.insert("controller.quorum.voters".into(), format!("1@{address}"));
    node.remove("advertised.listeners");
    node.extend(metadata_directory.map(|name| ("metadata.log.dir".into(), name.into())));
    let disk = Disk::empty();
    bases::format(release, disk.path(), &node, &[]);
    let port = client_port(&runner.start(&disk)[0]).unwrap();
    runner.assert_ready();
    let config = json!({"bootstrap.servers": format!("127.0.0.1:{port}")});
    let mut client = Client::start(Release::V4_3_1, runner.directory());
    for (topic, partitions) in [("orders", 2), ("events", 1), ("users", 1)] {
        client.succeed(
            &config,
            "createTopic",
            json!({"topic": topic, "assignment": vec![[1]; partitions]}),
        );
    }
    for partition in PARTITIONS {
        until("a leader", || {
            runner.probe.read(port, partition).1.is_none().then_some(())
        });
        for number in 0..RECORDS {
            assert_eq!(
                runner
                    .probe
                    .write(port, partition, &format!("value-{number}")),
                None
            );
        }
    }
    runner.host.stop();
    disk
}

/// Repairs the disk. The node starts twice, since the first start could change the set-aside files.
fn assert_starts_twice(runner: &mut NodeRunner, disk: &Disk, operator: &Operator, repaired: &str) {
    let followed = operator.follow_remedies();
    assert!(followed.failures.is_empty(), "{:?}", followed.failures);
    let set_aside_paths = || {
        let prefix = format!("{repaired}/__cluster_metadata-");
        let log = "__cluster_metadata-0/";
        let mut paths = disk.paths();
        paths.retain(|path| path.starts_with(&prefix) && !format!("{path}/").contains(log));
        paths
    };
    let before = set_aside_paths();
    assert!(
        !before.is_empty(),
        "nothing is set aside for {}",
        followed.first
    );
    for start in ["first", "second"] {
        let node = runner.trial(disk);
        assert_eq!(
            node.verdict,
            Verdict::Starts,
            "at the {start} start, the node {node}"
        );
        assert_eq!(set_aside_paths(), before);
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_node_of_3_5_2_starts_after_a_repair() {
    let mut runner = NodeRunner::new(Release::V3_5_2);
    let disk = written_by(&mut runner, Release::V3_5_2, None);
    shell(BAD_CHECKPOINTS, disk.path());
    assert_starts_twice(&mut runner, &disk, &Operator::new(disk.path()), "d2");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_node_starts_after_a_repair_in_its_dedicated_metadata_directory() {
    let mut runner = NodeRunner::new(Release::V4_3_1);
    let disk = written_by(&mut runner, Release::V4_3_1, Some("m"));
    shell("echo x > m/__cluster_metadata-0/quorum-state", disk.path());
    let operator = Operator {
        directories: Vec::new(),
        flags: vec!["-c", "server.properties"],
        ..Operator::new(disk.path())
    };
    assert_starts_twice(&mut runner, &disk, &operator, "m");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_node_that_writes_through_its_group_starts_after_a_repair_as_root() {
    let mut runner = NodeRunner::new(Release::V4_3_1);
    runner.become_user();
    let disk = Disk::unpacked("base");
    shell(BAD_CHECKPOINTS, disk.path());
    runner.chown_to_node_user(&disk);
    // The node has to use a file that `repair` creates, too.
    shell(
        "rm d2/users-0/partition.metadata; chown -R 1001 .; chmod -R g+rwX .",
        disk.path(),
    );
    assert_starts_twice(&mut runner, &disk, &Operator::new(disk.path()), "d2");
}
