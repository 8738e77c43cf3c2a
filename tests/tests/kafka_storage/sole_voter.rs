//! Tests a format without `--cluster-id`, which only the sole voter of a quorum may leave out.

use krabka_format_tests::combined_node::{DYNAMIC, ID, STATIC, node};
use krabka_format_tests::storage::KafkaHome;

const FORMAT: &str = "kafka-storage format -c server.properties --kafka-version 4.3.1 --strict -g";
const USAGE_ERROR: &str = "argument --cluster-id/-t is required";
const OWN_VOTER: &str = "1@localhost:9093:hV1n8sJ2R0eK4pL6tC9zXg";

fn stored_id(home: &KafkaHome, directory: &str) -> String {
    let script = format!("sed -n 's/^cluster.id=//p' {directory}/meta.properties");
    home.bash(&script).stdout.trim_end().to_owned()
}

#[test]
fn a_sole_voter_generates_its_id_and_keeps_it() {
    for (quorum, flag) in [
        (STATIC, ""),
        (DYNAMIC, "--standalone"),
        (DYNAMIC, &format!("-I {OWN_VOTER}")),
    ] {
        let home = node(&[quorum]);
        let first = home.bash(&format!("{FORMAT} {flag}"));
        let id = stored_id(&home, "d1");
        assert_eq!(id.len(), 22, "{first:#?}");
        first.assert_output(0, &format!("cluster id {id}"));

        home.bash(&format!("{FORMAT} {flag}"))
            .assert_output(0, "already formatted");
        home.bash(&format!("{FORMAT} {flag} --override log.dirs=d1,d2"))
            .assert_output(0, "Formatting data directory d2");
        assert_eq!([stored_id(&home, "d1"), stored_id(&home, "d2")], [&*id; 2]);
    }
}

#[test]
fn a_sole_voter_keeps_an_id_that_it_was_given() {
    let home = node(&[STATIC]);
    home.bash(&format!("{FORMAT} -t {ID} && {FORMAT}"))
        .assert_output(0, "already formatted");
    assert_eq!(stored_id(&home, "d1"), ID);
}

#[test]
fn other_nodes_get_the_usage_error_of_kafka() {
    let broker = "process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://:9092\n";
    let two_voters = "controller.quorum.voters=1@localhost:9093,2@c2:9093\n";
    let two_controllers = format!("-I {OWN_VOTER},2@c2:9093:b7Qe2mT4SxW1y8Kc3NfUdw");
    for (lines, flag) in [
        (&[two_voters][..], ""),
        (&[STATIC, broker], ""),
        (&[DYNAMIC], "--no-initial-controllers"),
        (&[DYNAMIC], &two_controllers),
    ] {
        let home = node(lines);
        home.bash(&format!("{FORMAT} {flag}"))
            .assert_output(1, USAGE_ERROR);
        assert!(!home.path().join("d1").exists());
    }
}

#[test]
fn a_version_from_the_installation_keeps_the_usage_error() {
    node(&[STATIC])
        .bash("kafka-storage format -c server.properties")
        .assert_output(1, USAGE_ERROR);
}

#[test]
fn only_a_pipe_gets_the_bootstrap_metadata() {
    let piped = node(&[STATIC]).bash(FORMAT);
    piped.assert_output(0, "Bootstrap metadata: ");
    let on_terminal = node(&[STATIC]).bash(&format!("script -qec '{FORMAT}' /dev/null"));
    on_terminal.assert_output(0, "Formatting metadata directory d1");
    assert!(!on_terminal.stdout.contains("Bootstrap metadata"));
}
