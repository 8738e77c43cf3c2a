//! Three controllers that were formatted with `--initial-controllers`. Then a broker and a fourth
//! controller join them.

use std::collections::BTreeMap;

use krabka_format_kafka_tests::cluster::{Node, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use super::fixture::{Site, admin};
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
    site: Site,
    release: Release,
    controllers: Vec<Settings>,
    /// The configuration of the client that asks for the description of the quorum.
    asking: Value,
}

/// Checks that a cluster keeps its metadata when it loses its leader, and that it can grow.
#[track_caller]
pub(super) fn assert_lives(release: Release, release_version: &'static str) {
    let mut cluster = Cluster::new(release, release_version);
    let kafkas = cluster.begun_by_kafka();
    let mut nodes = cluster.begun("ours", Site::format);
    let mut broker = Settings::broker(4, cluster.site.context.dir());
    login::demand(&mut broker);
    let broker = cluster.join(broker, &[]);
    let _broker = cluster.site.start(&broker);
    cluster.site.create_topics(&broker);
    cluster.site.assert_enforced(&broker);
    // A client of the controllers might not find the next leader. The broker finds the leader, so
    // the client asks the broker from now on.
    cluster.asking = admin(&broker);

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
        .site
        .client
        .call(&admin(&broker), "createTopic", topic);
    let refused = again.expect_err("the topic exists");
    assert_eq!(refused.error, "TopicExistsException", "{refused}");
    cluster.site.assert_enforced(&broker);

    let mut fourth = Settings::controller(5, cluster.site.context.dir());
    login::authorize(&mut fourth);
    let fourth = cluster.join(fourth, &["--no-initial-controllers"]);
    let _fourth = cluster.site.start(&fourth);
    cluster.until("an observer", |quorum| quorum.observers.contains_key(&5));
    cluster.add_controller(&fourth);
    let grown = cluster.until("four voters", |quorum| quorum.voters.len() == 4);
    assert_eq!(grown.voters[&5], cluster.site.directory_id("joined-5"));

    drop(nodes);
    let ours = format!("ours-{}", next.leader);
    cluster.site.assert_begins_as(&ours, &kafkas);
}

impl Cluster {
    fn new(release: Release, release_version: &'static str) -> Self {
        let site = Site::new(release, release_version);
        let new = |id| Settings::controller(id, site.context.dir());
        let mut cluster = Self {
            controllers: (1..=3).map(new).collect(),
            site,
            release,
            asking: Value::Null,
        };
        let addresses = cluster.addresses();
        cluster.asking = json!({"bootstrap.controllers": addresses.join(",")});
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
    fn begun(
        &mut self,
        name: &str,
        format: impl Fn(&Site, &mut Settings, &[&str], &[&str]),
    ) -> BTreeMap<u32, Node> {
        let voters = self.controllers.iter().zip(DIRECTORY_IDS).map(|(one, id)| {
            let address = one.controller_address();
            format!("{}@{address}:{id}", one.id())
        });
        let voters: Vec<String> = voters.collect();
        let voters = format!("--initial-controllers={}", voters.join(","));
        for controller in &mut self.controllers {
            let name = format!("{name}-{}", controller.id());
            format(&self.site, controller, &[&name], &[&voters]);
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
    fn begun_by_kafka(&mut self) -> String {
        let nodes = self.begun("kafkas", Site::format_by_kafka);
        until("features", || {
            let client = &mut self.site.client;
            let levels = client.call(&self.asking, "describeFeatures", json!({}));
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
        self.site.format(&mut settings, &[&name], mode);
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
        let directory = self.site.context.dir();
        tool::succeed(self.release, directory, tool::METADATA_QUORUM, &arguments);
    }

    /// Returns the quorum, or `None` while no leader answers.
    fn quorum(&mut self) -> Option<Quorum> {
        let client = &mut self.site.client;
        let quorum = client.call(&self.asking, "describeQuorum", json!({}));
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
    fn until(&mut self, what: &str, holds: impl Fn(&Quorum) -> bool) -> Quorum {
        until(what, || self.quorum().filter(&holds))
    }
}
