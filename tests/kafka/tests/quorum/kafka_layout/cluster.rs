//! Three controllers that were formatted with `--initial-controllers`. Then a broker and a fourth
//! controller join them.

use std::collections::BTreeMap;

use krabka_format_kafka_tests::cluster::{Node, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use super::fixture::{Fixture, admin};
use crate::login;

const DIRECTORY_IDS: [&str; 3] = [
    "Rida5LSZTc6cU44xMaLsmQ",
    "07R5amHmR32VDA6jHkGbTA",
    "AAECAwQFBgcICQoLDA0ODw",
];

/// The quorum as a controller describes it. `voters` and `observers` map node ids to directory ids.
#[derive(Debug)]
struct Quorum {
    leader: u32,
    epoch: u32,
    voters: BTreeMap<u32, String>,
    observers: BTreeMap<u32, String>,
}

struct Cluster {
    fixture: Fixture,
    release: Release,
    controllers: Vec<Settings>,
    /// The configuration of the client that asks for the description of the quorum.
    client_config: Value,
}

/// Checks that a cluster keeps its metadata when it loses its leader, and that it can grow.
#[track_caller]
pub(super) fn assert_fails_over_and_grows(release: Release, release_version: &'static str) {
    let mut cluster = Cluster::new(release, release_version);
    let kafka = cluster.bootstrap_with_kafka();
    let mut nodes = cluster.bootstrap_with("ours", Fixture::format);
    let mut broker = Settings::broker(4, cluster.fixture.context.dir());
    login::require(&mut broker);
    let broker = cluster.join(broker, &[]);
    let _broker = cluster.fixture.start(&broker);
    cluster.fixture.create_topics(&broker);
    cluster.fixture.assert_enforced(&broker);
    // A client of the controllers might not find the next leader. The broker finds the leader, so
    // the client asks the broker from now on.
    cluster.client_config = admin(&broker);

    let first = cluster.quorum().expect("the quorum has a leader");
    let written = (1..).zip(DIRECTORY_IDS.map(str::to_owned));
    assert_eq!(first.voters, written.collect());
    nodes
        .remove(&first.leader)
        .expect("the leader is a voter")
        .kill();
    let next = cluster.until("another leader", |next| next.leader != first.leader);
    assert!(next.epoch > first.epoch, "{first:?}, {next:?}");
    // The new leader has the topics, the users and their rights.
    let topic = json!({"topic": "orders", "partitions": 1});
    let again = cluster
        .fixture
        .client
        .call(&admin(&broker), "createTopic", topic);
    let error = again.expect_err("the topic exists");
    assert_eq!(error.error, "TopicExistsException", "{error}");
    cluster.fixture.assert_enforced(&broker);

    let mut fourth = Settings::controller(5, cluster.fixture.context.dir());
    login::authorize(&mut fourth);
    let fourth = cluster.join(fourth, &["--no-initial-controllers"]);
    let _fourth = cluster.fixture.start(&fourth);
    cluster.until("an observer", |quorum| quorum.observers.contains_key(&5));
    cluster.add_controller(&fourth);
    let grown = cluster.until("four voters", |quorum| quorum.voters.len() == 4);
    assert_eq!(grown.voters[&5], cluster.fixture.directory_id("joined-5"));

    drop(nodes);
    let ours = format!("ours-{}", next.leader);
    cluster.fixture.assert_same_first_records(&ours, &kafka);
}

impl Cluster {
    fn new(release: Release, release_version: &'static str) -> Self {
        let fixture = Fixture::new(release, release_version);
        let new = |id| Settings::controller(id, fixture.context.dir());
        let mut cluster = Self {
            controllers: (1..=3).map(new).collect(),
            fixture,
            release,
            client_config: Value::Null,
        };
        let addresses = cluster.addresses();
        cluster.client_config = json!({"bootstrap.controllers": addresses.join(",")});
        for controller in &mut cluster.controllers {
            login::authorize(controller.bootstrap(&addresses));
        }
        cluster
    }

    fn addresses(&self) -> Vec<String> {
        let addresses = self.controllers.iter().map(Settings::controller_address);
        addresses.collect()
    }

    /// Formats and starts the three controllers, with log directories whose names begin with
    /// `name`.
    #[track_caller]
    fn bootstrap_with(
        &mut self,
        name: &str,
        format: impl Fn(&Fixture, &mut Settings, &[&str], &[&str]),
    ) -> BTreeMap<u32, Node> {
        let voters = self
            .controllers
            .iter()
            .zip(DIRECTORY_IDS)
            .map(|(node, id)| {
                let address = node.controller_address();
                format!("{}@{address}:{id}", node.id())
            });
        let voters: Vec<String> = voters.collect();
        let voters = format!("--initial-controllers={}", voters.join(","));
        for controller in &mut self.controllers {
            let name = format!("{name}-{}", controller.id());
            format(&self.fixture, controller, &[&name], &[&voters]);
        }
        // A controller becomes ready only when a second controller runs. So all three are started
        // before the test waits for them.
        let started = self.controllers.iter().map(|controller| {
            let node = Node::start(self.release, controller);
            (controller.id(), node)
        });
        let started: Vec<(u32, Node)> = started.collect();
        let served = started
            .into_iter()
            .map(|(id, node)| (id, node.ready_with_retries()));
        served.collect()
    }

    /// Starts three controllers that Kafka formatted, and waits until they have begun a metadata
    /// log. Returns the name of the leader's log directory.
    #[track_caller]
    fn bootstrap_with_kafka(&mut self) -> String {
        let nodes = self.bootstrap_with("kafkas", Fixture::format_by_kafka);
        until("features", || {
            let client = &mut self.fixture.client;
            let levels = client.call(&self.client_config, "describeFeatures", json!({}));
            levels.ok()?["metadata.version"].as_i64()
        });
        let leader = self.until("a leader", |quorum| nodes.contains_key(&quorum.leader));
        format!("kafkas-{}", leader.leader)
    }

    /// Formats a node that is not a voter yet.
    #[track_caller]
    fn join(&self, mut settings: Settings, mode: &[&str]) -> Settings {
        settings.bootstrap(&self.addresses());
        let name = format!("joined-{}", settings.id());
        self.fixture.format(&mut settings, &[&name], mode);
        settings
    }

    /// Makes a running controller a voter.
    #[track_caller]
    fn add_controller(&self, settings: &Settings) {
        let properties = settings.write();
        let arguments = [
            "--command-config",
            properties.to_str().expect("temporary paths are UTF-8"),
            "--bootstrap-controller",
            &self.addresses().join(","),
            "add-controller",
        ];
        let directory = self.fixture.context.dir();
        tool::succeed(self.release, directory, tool::METADATA_QUORUM, &arguments);
    }

    /// Returns the quorum, or `None` while no leader answers.
    fn quorum(&mut self) -> Option<Quorum> {
        let client = &mut self.fixture.client;
        let quorum = client.call(&self.client_config, "describeQuorum", json!({}));
        let quorum = quorum.ok()?;
        let number = |member: &str| u32::try_from(quorum[member].as_i64()?).ok();
        let ids = |member: &str| serde_json::from_value(quorum[member].clone()).unwrap();
        Some(Quorum {
            leader: number("leader")?,
            epoch: number("epoch")?,
            voters: ids("voters"),
            observers: ids("observers"),
        })
    }

    #[track_caller]
    fn until(&mut self, what: &str, condition: impl Fn(&Quorum) -> bool) -> Quorum {
        until(what, || self.quorum().filter(&condition))
    }
}
