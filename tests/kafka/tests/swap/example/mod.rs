//! Runs real nodes with the variables and command of `deploy/compose.yaml`.

mod project;

use std::fs;

use krabka_format_kafka_tests::cluster::{Client, Node, until};
use krabka_format_tests::tree::Tree;
use serde_json::{Value, json};

use project::{NODES, Project, RELEASE};

const VOLUME: &str = "/var/lib/kafka/data";

fn expire_bootstrap_deadline(project: &mut Project) {
    let past = "2020-01-01T00:00:00Z".into();
    project.variables.insert("FOUND_UNTIL".into(), past);
}

/// Empties the volume of a node, which then stays down until `REPLACED_NODE` names it.
fn lose_volume(project: &mut Project, node: usize) {
    let directory = project.path(node, VOLUME).join("node");
    fs::remove_dir_all(&directory).unwrap();
    let refused = project.run(node);
    assert_eq!(refused.status.code(), Some(1), "{refused:?}");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("--replaced-nodes"));
    assert!(!directory.exists());
    project
        .variables
        .insert("REPLACED_NODE".into(), node.to_string());
}

fn directory_id(project: &Project, node: usize) -> String {
    let properties = project.path(node, VOLUME).join("node/meta.properties");
    let properties = fs::read_to_string(properties).unwrap();
    let mut lines = properties.lines();
    lines
        .find_map(|line| line.strip_prefix("directory.id="))
        .unwrap()
        .into()
}

fn wait_for_voters(project: &Project, client: &mut Client, admin: &Value) {
    let voters = NODES.map(|node| (node.to_string(), directory_id(project, node)));
    let voters: Value = voters.into_iter().collect();
    until("the voters", || {
        let quorum = client.call(admin, "describeQuorum", json!({})).ok()?;
        (quorum["voters"] == voters).then_some(())
    });
}

/// Two of the three nodes are a majority, and cost less.
#[test]
fn nodes_form_a_dynamic_quorum_and_the_first_user_logs_in() {
    let project = Project::create();
    project.prepare(3);
    let _nodes = [1, 2].map(|node| project.start(node)).map(Node::ready);
    let mut client = Client::start(RELEASE, project.home.path());
    wait_for_voters(&project, &mut client, &project.login(project.password()));
    let refused = client.call(&project.login("another"), "brokers", json!({}));
    assert_eq!(refused.unwrap_err().error, "SaslAuthenticationException");
}

#[test]
fn a_restart_changes_nothing_and_a_lost_volume_does_not_bootstrap() {
    let mut project = Project::create();
    project.prepare(1);
    let before = Tree::capture(&project.path(1, VOLUME));
    let initial_id = directory_id(&project, 1);
    project.prepare(1);
    expire_bootstrap_deadline(&mut project);
    project.prepare(1);
    assert_eq!(
        before.differences(&Tree::capture(&project.path(1, VOLUME))),
        ""
    );
    lose_volume(&mut project, 1);
    project.prepare(1);
    assert_ne!(directory_id(&project, 1), initial_id);
}

#[test]
#[ignore = "starts seven nodes: make test-nodes SUITE=releases"]
fn records_outlast_a_restart_of_all_nodes_and_a_lost_volume() {
    let mut project = Project::create();
    let nodes = NODES.map(|node| project.start(node)).map(Node::ready);
    let mut client = Client::start(RELEASE, project.home.path());
    let admin = project.login(project.password());
    let wait_for_replicas = |client: &mut Client| {
        until("three replicas in sync", || {
            let topic = client.call(&admin, "describeTopic", json!({"topic": "orders"}));
            (topic.ok()?[0]["isr"].as_array()?.len() == 3).then_some(())
        });
    };
    let topic = json!({"topic": "orders", "assignment": [[3, 2, 1]]});
    client.succeed(&admin, "createTopic", topic);
    wait_for_replicas(&mut client);
    client.succeed(
        &admin,
        "produce",
        json!({"topic": "orders", "values": ["one"]}),
    );

    drop(nodes);
    expire_bootstrap_deadline(&mut project);
    let [_first, _second, third] = NODES.map(|node| project.start(node)).map(Node::ready);
    wait_for_replicas(&mut client);

    third.kill();
    until("node 3 to be fenced", || {
        (client.call(&admin, "brokers", json!({})).ok()? == json!([1, 2])).then_some(())
    });
    lose_volume(&mut project, 3);
    let _third = project.start(3).ready();
    wait_for_voters(&project, &mut client, &admin);
    wait_for_replicas(&mut client);
    let read = client.succeed(&admin, "consume", json!({"topic": "orders", "count": 1}));
    assert_eq!(read, json!(["one"]));
}
