//! Tests configurations whose voters differ from those on the disk.

use krabka_format_tests::golden::unpack;
use krabka_format_tests::storage::KafkaHome;

/// In the recorded cluster, the two added voters started first and bootstrapped another cluster.
#[test]
fn doctor_warns_of_voters_that_the_disk_does_not_have() {
    let home = KafkaHome::with_version("3.9.1");
    unpack("quorums/grown-voters.tar.gz", home.path());
    let doctor = "cd before && kafka-storage doctor --json -c n1.properties";
    let report = home.bash(doctor).assert_output(3, "voters 1,2,3").json();
    assert_eq!(report["findings"][0]["code"], "voters-changed");
    home.bash("sed -i 's/,2@.*//' before/n1.properties")
        .assert_output(0, "");
    home.bash("printf '%s.replication.factor=1\n' offsets.topic transaction.state.log >> before/n1.properties")
        .assert_output(0, "");
    assert_eq!(home.bash(doctor).json()["findings"], serde_json::json!([]));
}

/// The recorded node was the sole voter, and lost its topics when voters were added.
#[test]
fn a_quorum_that_has_grown_from_one_is_degraded() {
    let home = KafkaHome::with_version("3.9.1");
    unpack("accidents/voters-grown-3.9.1.tar.gz", home.path());
    home.bash("kafka-storage doctor -c server.properties")
        .assert_output(3, "degraded: the configuration has the voters");
}

#[test]
fn records_no_voters_after_the_bootstrap_deadline() {
    let home = KafkaHome::with_version("4.3.1");
    let settings = "process.roles=controller\nnode.id=1\nlog.dirs=d\nlisteners=C://a:1\n\
                    controller.listener.names=C\n";
    home.write(
        "static",
        format!("{settings}controller.quorum.voters=1@a:1"),
    );
    home.write(
        "dynamic",
        format!("{settings}controller.quorum.bootstrap.servers=a:1,b:1"),
    );
    let format = "kafka-storage format -t c --found-until 2020-01-01T00:00Z";
    home.bash(&format!("{format} -c static"))
        .assert_output(1, "lacks node 1");
    home.bash(&format!("{format} -c dynamic -s"))
        .assert_output(1, "lacks node 1");
    home.bash(&format!("{format} -c dynamic -s --replaced-nodes 1"))
        .assert_output(0, "has passed");
    assert!(!home.path().join("d/__cluster_metadata-0").exists());
}
