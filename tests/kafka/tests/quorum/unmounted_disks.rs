//! Tests that a format with no safety flag refuses a real node whose disk is not mounted, and that
//! the cluster serves every acknowledged record after the remount (INV-18).

use krabka_format_kafka_tests::cluster::{Client, Node, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

const CLUSTER_ID: &str = "Zk3u0v9cQ1a7bT5mW2xYqA";

/// Kafka puts the two topics into different log directories.
const TOPICS: [&str; 2] = ["orders", "payments"];
const DISKS: [&str; 2] = ["first", "second"];

/// Node 1 is a broker and the only voter, and node 2 is a broker. Both have a replica of each topic.
struct Cluster {
    release: Release,
    home: KafkaHome,
    nodes: [Settings; 2],
    client: Client,
    config: Value,
    /// The acknowledged records of each topic.
    ledger: Vec<String>,
}

impl Cluster {
    fn format(release: Release) -> Self {
        let home = KafkaHome::with_version(release.version());
        let voter = Settings::combined(1, home.path());
        let mut broker = Settings::broker(2, home.path());
        broker.bootstrap(&[voter.controller_address()]);
        let mut cluster = Self {
            release,
            client: Client::start(release, home.path()),
            config: json!({"bootstrap.servers": voter.client_address()}),
            nodes: [voter, broker],
            home,
            ledger: Vec::new(),
        };
        for (index, id) in [1, 2].into_iter().enumerate() {
            let directories = cluster.log_directories(id);
            cluster.nodes[index].set("log.dirs", &directories).write();
            let [(drop_in, _), _] = cluster.commands(id);
            cluster.home.bash(&drop_in).assert_output(0, "");
        }
        cluster
    }

    fn log_directories(&self, id: u32) -> String {
        let home = self.home.path().display();
        DISKS
            .map(|disk| format!("{home}/{disk}{id}/data"))
            .join(",")
    }

    /// Returns both format commands of a node, each with its exit code for a refusal.
    fn commands(&self, id: u32) -> [(String, i64); 2] {
        let common = format!("-g -t {CLUSTER_ID} {}", if id == 1 { "-s" } else { "-N" });
        let mut with_flags = format!(
            "krabka-format {common} --kafka-version {} --node-id {id} --log-dir {}",
            self.release,
            self.log_directories(id)
        );
        if id == 1 {
            let address = self.nodes[0].controller_address();
            with_flags = format!("{with_flags} --controller-listener {address}");
        }
        let drop_in = format!("kafka-storage format {common} -c node-{id}.properties");
        [(drop_in, 1), (with_flags, 3)]
    }

    fn start(&self) -> [Node; 2] {
        let nodes = self.nodes.each_ref();
        nodes.map(|settings| Node::start(self.release, settings).ready_with_retries())
    }

    fn start_with_topics(&mut self) -> [Node; 2] {
        let nodes = self.start();
        for topic in TOPICS {
            let replicas = json!({"topic": topic, "assignment": [[1, 2]]});
            self.client.succeed(&self.config, "createTopic", replicas);
        }
        self.extend_and_check_ledger();
        nodes
    }

    /// Writes more records while both replicas are in sync, and reads all of them.
    fn extend_and_check_ledger(&mut self) {
        let first = self.ledger.len();
        let values: Vec<String> = (first..first + 50).map(|it| it.to_string()).collect();
        self.ledger.extend_from_slice(&values);
        for topic in TOPICS {
            until("both replicas", || {
                let name = json!({"topic": topic});
                let described = self.client.call(&self.config, "describeTopic", name);
                (described.ok()?[0]["isr"].as_array()?.len() == 2).then_some(())
            });
            let records = json!({"topic": topic, "values": values});
            self.client.succeed(&self.config, "produce", records);
            let all = json!({"topic": topic, "count": self.ledger.len()});
            let served = self.client.succeed(&self.config, "consume", all);
            assert_eq!(served, json!(self.ledger));
        }
    }

    /// Runs the formats of a stopped node without one of its disks, and again after the remount.
    fn assert_refused_until_remounted(&self, id: u32, disk: &str) {
        let bash = |script: &str| self.home.bash(script);
        bash(&format!("mv {disk}{id} unmounted && mkdir {disk}{id}")).assert_output(0, "");
        for (command, exit) in self.commands(id) {
            bash(&command).assert_output(exit, "refused as unsafe");
        }
        // `rmdir` fails if a format has written to the mount point.
        bash(&format!("rmdir {disk}{id} && mv unmounted {disk}{id}")).assert_output(0, "");
        for (command, _) in self.commands(id) {
            bash(&command).assert_output(0, "already formatted");
        }
    }
}

/// After a kill, the ISR on the disks still lists both brokers.
#[test]
fn a_killed_cluster_serves_all_records_after_each_refusal_and_remount() {
    let mut cluster = Cluster::format(Release::V4_3_1);
    let mut nodes = cluster.start_with_topics();
    for id in [1, 2] {
        for disk in DISKS {
            nodes.into_iter().for_each(Node::kill);
            cluster.assert_refused_until_remounted(id, disk);
            nodes = cluster.start();
            cluster.extend_and_check_ledger();
        }
    }
}

/// Node 1 stops last, so it is the only replica in sync.
#[test]
fn a_stopped_kafka_3_9_1_serves_all_records_after_the_refusals_and_remounts() {
    let mut cluster = Cluster::format(Release::V3_9_1);
    let nodes = cluster.start_with_topics();
    nodes.into_iter().rev().for_each(Node::stop);
    for id in [1, 2] {
        for disk in DISKS {
            cluster.assert_refused_until_remounted(id, disk);
        }
    }
    let _nodes = cluster.start();
    cluster.extend_and_check_ledger();
}
