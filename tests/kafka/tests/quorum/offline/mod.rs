//! Tests `krabka-format quorum` on the disks of real quorums. The suite `cluster` follows its
//! plans.

mod fixture;

use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::quorum::Replica;
use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use fixture::{BROKER, InitialVoters, TestQuorum};

fn rows(answer: &Value) -> Vec<Replica> {
    let row = |row: &Value| Replica {
        node: serde_json::from_value(row["nodeId"].clone()).unwrap(),
        directory_id: row["directoryId"].as_str().unwrap().into(),
        progress: ["logEndOffset", "lag"].map(|key| row[key].as_i64().unwrap_or(-1)),
        status: row["status"].as_str().unwrap().into(),
    };
    let mut rows: Vec<Replica> = answer["nodes"]
        .as_array()
        .unwrap()
        .iter()
        .map(row)
        .collect();
    rows.sort_by_key(|row| row.node);
    rows
}

fn codes(answer: &Value) -> Vec<&str> {
    let findings = answer["findings"].as_array().unwrap().iter();
    findings
        .map(|entry| entry["code"].as_str().unwrap())
        .collect()
}

fn with_status(rows: &[Replica], status: &str) -> u32 {
    rows.iter().find(|row| row.status == status).unwrap().node
}

/// Starts a quorum of three voters and the broker, with the topic and the user `first`.
fn start_quorum(release: Release, initial: InitialVoters) -> TestQuorum {
    let mut quorum = TestQuorum::new(release, initial);
    quorum.start(&[1, 2, 3]);
    quorum.start(&[BROKER]);
    if initial == InitialVoters::Standalone {
        for id in [2, 3] {
            quorum.wait_for_no_lag();
            quorum.reconfigure(id, "add-controller");
        }
    }
    quorum.create("first");
    quorum
}

/// Kills all nodes, and asserts that the disks give the live tool's last rows for them.
fn stop_and_compare(quorum: &mut TestQuorum, name: &str) -> Value {
    let live = quorum.wait_for_no_lag();
    quorum.kill_all();
    quorum.record(name, &live);
    let answer = quorum.run_quorum("n?");
    let mut reported = rows(&answer);
    reported.retain(|row| live.iter().any(|other| other.node == row.node));
    assert_eq!(reported, live);
    assert_eq!(
        (&answer["exitCode"], &answer["canElect"]),
        (&json!(0), &json!(true)),
        "{answer}"
    );
    answer
}

/// Starts only these nodes, without the one that still has the log, and
/// returns whether one of them becomes a leader.
fn elect_by_themselves(quorum: &mut TestQuorum, ids: &[u32]) -> bool {
    quorum.launch(ids);
    for id in ids {
        until("Raft", || {
            quorum
                .log(*id)
                .contains("Completed transition to")
                .then_some(())
        });
    }
    // Twice the longest timeout of Raft.
    sleep(Duration::from_secs(12));
    let has_leader = ids
        .iter()
        .any(|id| quorum.log(*id).contains("Completed transition to Leader"));
    quorum.kill_all();
    has_leader
}

/// A follower stops early.
fn follower_stops(release: Release, initial: InitialVoters) {
    let mut quorum = start_quorum(release, initial);
    let before = quorum.wait_for_no_lag();
    let early = with_status(&before, "Follower");
    quorum.kill(early);
    quorum.create("second");
    let reported = rows(&stop_and_compare(
        &mut quorum,
        &format!("{initial:?}-follower-stopped").to_lowercase(),
    ));
    let stopped = before[0].progress[0];
    let end = reported[3].progress[0];
    assert_eq!(
        reported[early as usize - 1].progress,
        [stopped, end - stopped]
    );
    let behind = quorum.run_quorum(&format!("n{early} n4"));
    assert_eq!(codes(&behind), ["observer-ahead"]);
}

/// The leader is killed.
fn leader_dies(release: Release, initial: InitialVoters) {
    let mut quorum = start_quorum(release, initial);
    let before = quorum.wait_for_no_lag();
    let killed = with_status(&before, "Leader");
    quorum.kill(killed);
    quorum.create("second");
    let answer = stop_and_compare(
        &mut quorum,
        &format!("{initial:?}-leader-killed").to_lowercase(),
    );
    let reported = rows(&answer);
    let old = &reported[killed as usize - 1];
    assert_eq!(
        (old.progress[0], &*old.status),
        (before[0].progress[0], "Leader")
    );
    let next = reported
        .iter()
        .find(|row| row.status == "Leader" && row.node != killed);
    // A new leader may write the voter set again, after its `LeaderChange`.
    let mut changes = answer["changes"].as_array().unwrap().iter();
    let election = changes.rfind(|change| !change["leader"].is_null()).unwrap();
    assert_eq!(election["leader"], next.unwrap().node, "{answer}");
    let behind = quorum.run_quorum(&format!("n{killed} n4"));
    assert_eq!(behind["recovery"]["survivor"], BROKER);
}

fn voters_change(release: Release) {
    let mut quorum = start_quorum(release, InitialVoters::Standalone);
    let third = &quorum.wait_for_no_lag()[2].directory_id;
    quorum.reconfigure(3, &format!("remove-controller -i 3 -d={third}"));
    let answer = stop_and_compare(&mut quorum, "voters-changed");
    let changes = answer["changes"].as_array().unwrap().iter();
    let sets: Value = changes
        .filter(|entry| entry["leader"].is_null())
        .map(|entry| entry["voters"].clone())
        .collect();
    assert_eq!(sets, json!([[1], [1, 2], [1, 2, 3], [1, 2]]));
    assert_eq!(rows(&answer)[2].status, "Observer");

    quorum
        .home
        .bash("rm -r n2; kafka-storage format -t my-cluster -c node-2.properties -s")
        .assert_output(0, "");
    quorum.start(&[2]);
    quorum.kill_all();
    quorum.record("two-standalone", &[]);
    let answer = quorum.run_quorum("n1 n2");
    assert_eq!(
        (codes(&answer), &answer["exitCode"]),
        (vec!["founded-separately", "broker-without-disk"], &json!(3))
    );
}

#[test]
fn reports_a_stopped_follower_in_4_3_1() {
    follower_stops(Release::V4_3_1, InitialVoters::Three);
}

#[test]
fn reports_a_killed_leader_in_4_4_0() {
    leader_dies(Release::V4_4_0, InitialVoters::Three);
}

#[test]
fn reports_changed_voters_and_a_second_bootstrap_in_4_4_0() {
    voters_change(Release::V4_4_0);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor"]
fn reports_changed_voters_and_a_second_bootstrap_in_4_3_1() {
    voters_change(Release::V4_3_1);
}

/// This shows that [`elect_by_themselves`] sees an election, and that `empty-majority` is true.
#[test]
#[ignore = "make test-nodes SUITE=doctor"]
fn empty_static_voters_elect_one_of_themselves() {
    let mut quorum = start_quorum(Release::V4_4_0, InitialVoters::Static);
    stop_and_compare(&mut quorum, "static-idle");
    let format = "for n in 2 3; do rm -r n$n; kafka-storage format -t my-cluster -c node-$n.properties; done";
    quorum.home.bash(format).assert_output(0, "");
    assert_eq!(codes(&quorum.run_quorum("n?")), ["empty-majority"]);
    assert!(elect_by_themselves(&mut quorum, &[2, 3]));
    assert!(
        codes(&quorum.run_quorum("n?"))
            .iter()
            .any(|code| ["logs-conflict", "founded-separately"].contains(code))
    );
}
