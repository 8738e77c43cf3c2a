//! Three controllers that were formatted with `--initial-controllers`, and a
//! fourth controller and a broker that were formatted with `--no-initial-controllers`.

use krabka_format_kafka_tests::cluster::quorum::{Replica, replication_if_any, status};
use krabka_format_kafka_tests::cluster::{Node, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;

const CLUSTER_ID: &str = "5L6g3nShT-eMCtK--X86sw";

/// The directory ids of the voters, in Kafka's form and hyphenated.
const DIRECTORY_IDS: [&str; 3] = [
    "Rida5LSZTc6cU44xMaLsmQ",
    "b54f4b1e-3d0c-4a27-9c35-6a1d6a8b7c11",
    "AAECAwQFBgcICQoLDA0ODw",
];

#[test]
fn a_leader_is_replaced_and_a_fourth_controller_joins_in_4_4_0() {
    replace_and_join(Release::V4_4_0);
}

/// 4.3.1 reads only the voters of a zero checkpoint.
#[test]
#[ignore = "make test-nodes SUITE=releases runs it"]
fn a_leader_is_replaced_and_a_fourth_controller_joins_in_4_3_1() {
    replace_and_join(Release::V4_3_1);
}

fn replace_and_join(release: Release) {
    let cluster = Cluster::new(release);
    let mut nodes: Vec<Option<Node>> = cluster.start();
    let written: Vec<String> = (1..=3).map(|id| cluster.directory_id(id)).collect();
    assert_eq!(written[0], DIRECTORY_IDS[0]);

    // All three are voters, with the directory ids that the formatter wrote.
    let replicas = cluster.until_replicas("three voters", |replicas| voters(replicas).len() == 3);
    let ids = |replicas: &[Replica]| -> Vec<String> {
        let ids = voters(replicas).into_iter();
        ids.map(|replica| replica.directory_id.clone()).collect()
    };
    assert_eq!(ids(&replicas), written);

    // The leader is killed. Another controller is elected, in a later epoch.
    let (leader, epoch) = cluster.leader();
    let index = usize::try_from(leader).unwrap() - 1;
    nodes[index].take().unwrap().kill();
    let (next, later) = until("another leader", || {
        let (next, later) = cluster.leader_by_others(leader)?;
        (next != leader).then_some((next, later))
    });
    assert!(later > epoch, "{leader} led in {epoch}, {next} in {later}");

    // The killed controller comes back as a voter.
    nodes[index] = Some(Node::start(release, &cluster.settings[index]).ready_with_retries());

    // A fourth controller joins. Kafka reads its directory id from our `meta.properties`.
    let fourth = cluster.format_fourth();
    let _fourth_node = Node::start(release, &fourth).ready_with_retries();
    cluster.until_replicas("an observer", |replicas| {
        replicas.iter().any(|replica| replica.node == 4)
    });
    let properties = fourth.write();
    let arguments = [
        "--command-config",
        properties.to_str().unwrap(),
        "--bootstrap-controller",
        &cluster.addresses().join(","),
        "add-controller",
    ];
    let directory = cluster.context.dir();
    let added = tool::succeed(release, directory, tool::METADATA_QUORUM, &arguments);
    let fourth_id = cluster.directory_id(4);
    assert!(added.contains(&fourth_id), "{added}");
    let replicas = cluster.until_replicas("four voters", |replicas| voters(replicas).len() == 4);
    assert_eq!(ids(&replicas), [written, vec![fourth_id]].concat());

    // A broker joins from the same kind of checkpoint. It is ready once it is unfenced.
    let mut broker = Settings::broker(5, directory);
    broker
        .log_directories(&[&log_dir(&cluster.context, 5)])
        .bootstrap(&cluster.addresses());
    format(&cluster.context, 5, "--no-initial-controllers");
    let _broker = Node::start(release, &broker).ready_with_retries();
    cluster.until_replicas("the broker", |replicas| {
        replicas.iter().any(|replica| replica.node == 5)
    });
}

/// Three controllers that are voters.
struct Cluster {
    release: Release,
    context: Context,
    settings: Vec<Settings>,
}

impl Cluster {
    fn new(release: Release) -> Self {
        let context = Context::new(Form::Native);
        let new = |id| Settings::controller(id, context.dir());
        let mut settings: Vec<Settings> = (1..=3).map(new).collect();
        let voters: Vec<String> = settings
            .iter()
            .zip(DIRECTORY_IDS)
            .map(|(node, id)| format!("{}@{}:{id}", node.id(), node.controller_address()))
            .collect();
        let addresses: Vec<String> = settings.iter().map(Settings::controller_address).collect();
        for node in &mut settings {
            node.log_directories(&[&log_dir(&context, node.id())])
                .bootstrap(&addresses);
            let voters = format!("--initial-controllers={}", voters.join(","));
            format(&context, node.id(), &voters);
        }
        Self {
            release,
            context,
            settings,
        }
    }

    /// Formats a fourth node, which knows the three voters, but is not a voter.
    fn format_fourth(&self) -> Settings {
        let mut settings = Settings::controller(4, self.context.dir());
        settings
            .log_directories(&[&log_dir(&self.context, 4)])
            .bootstrap(&self.addresses());
        format(&self.context, 4, "--no-initial-controllers");
        settings
    }

    fn start(&self) -> Vec<Option<Node>> {
        let start = |settings| Node::start(self.release, settings);
        let nodes: Vec<Node> = self.settings.iter().map(start).collect();
        nodes
            .into_iter()
            .map(|node| Some(node.ready_with_retries()))
            .collect()
    }

    fn addresses(&self) -> Vec<String> {
        let addresses = self.settings.iter().map(Settings::controller_address);
        addresses.collect()
    }

    /// Returns the directory id that the formatter wrote for `node`.
    fn directory_id(&self, node: u32) -> String {
        let properties = self.context.meta_properties(&name(node));
        properties["directory.id"].clone()
    }

    fn until_replicas(&self, what: &str, condition: impl Fn(&[Replica]) -> bool) -> Vec<Replica> {
        until(what, || {
            let replicas = replication_if_any(self.release, self.context.dir(), &self.addresses());
            condition(&replicas).then_some(replicas)
        })
    }

    /// Returns the leader and its epoch.
    fn leader(&self) -> (u32, u32) {
        until("a leader", || self.leader_by(&self.addresses()))
    }

    /// Returns the leader and its epoch, if a controller other than `node` knows them.
    fn leader_by_others(&self, node: u32) -> Option<(u32, u32)> {
        let others = self.settings.iter().filter(|other| other.id() != node);
        let others: Vec<String> = others.map(Settings::controller_address).collect();
        self.leader_by(&others)
    }

    fn leader_by(&self, controllers: &[String]) -> Option<(u32, u32)> {
        let status = status(self.release, self.context.dir(), controllers)?;
        let number = |name: &str| status[name].parse().ok();
        Some((number("LeaderId")?, number("LeaderEpoch")?))
    }
}

/// Formats a node. Node 2 is formatted with `--sandbox`, and the other nodes without it.
fn format(context: &Context, node: u32, quorum: &str) {
    let cluster_id = format!("--cluster-id={CLUSTER_ID}");
    let log_directory = format!("--log-dir={}", log_dir(context, node));
    let node_id = format!("--node-id={node}");
    let mut arguments = vec![cluster_id.as_str(), &node_id, &log_directory, quorum];
    if node == 2 {
        arguments.push("--sandbox");
    }
    context.run(&arguments).assert_code(0);
}

fn name(node: u32) -> String {
    format!("data-{node}")
}

fn log_dir(context: &Context, node: u32) -> String {
    context.path(&name(node))
}

fn voters(replicas: &[Replica]) -> Vec<&Replica> {
    let voters = replicas.iter();
    voters
        .filter(|replica| replica.status != "Observer")
        .collect()
}
