//! Follows the advice for krabka's outages on real nodes, with a ledger (INV-8).

use krabka_format_kafka_tests::cluster::tool::{self, LEADER_ELECTION};
use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::command_line::run_line;
use serde_json::{Value, json};

use crate::broker::Broker;
use crate::cluster::{Cluster, Shape, fill, release};
use crate::ledger::TOPIC;

trials!(
    a_single_node_moves_its_empty_copies,
    the_last_broker_in_sync_moves_its_empty_copies,
    the_only_voter_forgets_its_vote,
    each_of_three_voters_forgets_its_vote,
    a_killed_cluster_replaces_any_one_disk,
    a_killed_cluster_replaces_any_two_disks,
);

fn a_single_node_moves_its_empty_copies() {
    move_empty_copies(Shape::Single, 1);
}

fn the_last_broker_in_sync_moves_its_empty_copies() {
    move_empty_copies(Shape::SeparateRoles, 2);
}

/// `node` is the broker that stops last, and then starts with a full disk.
fn move_empty_copies(shape: Shape, node: usize) {
    let mut cluster = Cluster::formatted(shape);
    cluster.found().into_iter().rev().for_each(Broker::stop);
    let disk = &format!("n{node}/b");
    cluster.shell(&fill(disk));
    let nodes = cluster.start_all();
    assert!(cluster.read().len() < 6, "no record is hidden");
    drop(nodes);
    cluster.shell(&release(disk));
    run_line(&cluster.context, &format!("doctor @/n{node}.log"))
        .assert_stdout_contains("its file system is full");
    let answer = run_line(
        &cluster.context,
        &format!("doctor --json @/n{node}/a @/{disk}"),
    )
    .stdout;
    let answer: Value = serde_json::from_str(&answer).unwrap();
    let findings = answer["findings"].as_array().unwrap().iter();
    let moves = findings.filter(|it| {
        it["remedy"]
            .as_str()
            .is_some_and(|it| it.starts_with("Stop the node, and move"))
    });
    let paths: Vec<&str> = moves
        .flat_map(|it| it["paths"].as_array().unwrap())
        .filter_map(Value::as_str)
        .collect();
    assert!(!paths.is_empty(), "{answer}");
    cluster.shell(&format!("mkdir aside && mv {} aside", paths.join(" ")));
    let _nodes = cluster.start_all();
    cluster.write();
}

fn damage_vote(cluster: &Cluster, node: usize, advice: &str) -> String {
    let file = format!("n{node}/a/__cluster_metadata-0/quorum-state");
    cluster.shell(&format!(": >{file}"));
    let doctor = format!("doctor @/n{node}/a @/n{node}/b");
    run_line(&cluster.context, &doctor).assert_stdout_contains(advice);
    format!("mv {file} .")
}

fn the_only_voter_forgets_its_vote() {
    let mut cluster = Cluster::formatted(Shape::Single);
    drop(cluster.found());
    cluster.shell(&damage_vote(&cluster, 1, "Remedy: Move"));
    let _nodes = cluster.start_all();
    cluster.write();
}

fn others(node: usize) -> [usize; 2] {
    [node % 3 + 1, (node + 1) % 3 + 1]
}

/// Runs `step` on a killed cluster of three voters, once for each of them.
fn for_each_node(step: fn(&mut Cluster, usize) -> Vec<Broker>) {
    for node in 1..=3 {
        let mut cluster = Cluster::formatted(Shape::ThreeVoters);
        drop(cluster.found());
        let _nodes = step(&mut cluster, node);
        cluster.write();
    }
}

/// Elects leaders among the running brokers, until each partition has one of them.
fn elect(cluster: &mut Cluster, running: &[usize]) {
    let server = format!("127.0.0.1:90{}2", running[0]);
    let arguments = [
        "--bootstrap-server",
        &server,
        "--election-type",
        "unclean",
        "--all-topic-partitions",
    ];
    let mut elections = 0;
    until("a leader for each partition", || {
        let partitions = cluster
            .ledger
            .call("describeTopic", json!({"topic": TOPIC}));
        let has_leader = |it: &Value| running.iter().any(|node| it["leader"] == *node);
        if partitions.as_array()?.iter().all(has_leader) {
            return Some(());
        }
        elections += 1;
        tool::run(
            Release::V4_3_1,
            cluster.context.dir(),
            LEADER_ELECTION,
            &arguments,
        );
        None
    });
    println!("nodes {running:?} lead after {elections} unclean elections");
}

fn each_of_three_voters_forgets_its_vote() {
    for node in 1..=3 {
        let mut cluster = Cluster::formatted(Shape::ThreeVoters);
        drop(cluster.found());
        let move_aside = damage_vote(&cluster, node, "until the other voters have a leader");
        let _others = others(node).map(|it| cluster.start(it)).map(Broker::ready);
        cluster.shell(&move_aside);
        let _node = cluster.start(node).ready();
        cluster.write();
    }
}

fn a_killed_cluster_replaces_any_one_disk() {
    for_each_node(|cluster, lost| {
        cluster.shell(&format!("rm -r n{lost}"));
        let mut nodes = Vec::from(others(lost).map(|it| cluster.start(it)).map(Broker::ready));
        elect(cluster, &others(lost));
        cluster.format(lost, false);
        nodes.push(cluster.start(lost).ready());
        nodes
    });
}

fn a_killed_cluster_replaces_any_two_disks() {
    for_each_node(|cluster, survivor| {
        let [first, second] = others(survivor);
        cluster.shell(&format!("rm -r n{first} n{second}"));
        cluster.format(first, true);
        let controller = cluster.start_as(first, "controller");
        let mut nodes = vec![cluster.start(survivor).ready()];
        let controller = controller.ready();
        elect(cluster, &[survivor]);
        cluster.format(second, false);
        nodes.push(cluster.start(second).ready());
        let written = cluster.context.meta_properties(&format!("n{second}/a"));
        cluster
            .ledger
            .wait_for_voter(second, &written["directory.id"]);
        controller.stop();
        nodes.push(cluster.start(first).ready());
        nodes
    });
}
