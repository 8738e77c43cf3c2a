//! A real cluster of three controllers and broker 4, whose nodes a test can kill and inspect.

use std::collections::BTreeMap;
use std::env;

use krabka_format_kafka_tests::cluster::quorum::{Replica, replication_if_any};
use krabka_format_kafka_tests::cluster::{Client, Node, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

pub(super) const BROKER: u32 = 4;

/// The way in which a quorum is bootstrapped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum InitialVoters {
    Static,
    Three,
    /// Node 1 is the only voter.
    Standalone,
}

pub(super) struct TestQuorum {
    release: Release,
    nodes: BTreeMap<u32, Node>,
    settings: BTreeMap<u32, Settings>,
    client: Client,
    pub(super) home: KafkaHome,
}

impl TestQuorum {
    /// Formats the directories `n1` to `n4`.
    pub(super) fn new(release: Release, initial: InitialVoters) -> Self {
        let home = KafkaHome::with_version(release.version());
        let new = |id| match id {
            BROKER => (id, Settings::broker(id, home.path())),
            _ => (id, Settings::controller(id, home.path())),
        };
        let mut settings: BTreeMap<u32, Settings> = (1..=BROKER).map(new).collect();
        let addresses = [1, 2, 3].map(|id| settings[&id].controller_address());
        let voters = [1, 2, 3].map(|id| format!("{id}@{}", addresses[id - 1]));
        for (id, node) in &mut settings {
            node.log_directories(&[home.path().join(format!("n{id}")).to_str().unwrap()])
                .bootstrap(&addresses)
                // No `NoOpRecord` is written, and a busy machine causes no election.
                .set("metadata.max.idle.interval.ms", "0")
                .set("controller.quorum.fetch.timeout.ms", "6000");
            let flags = match (initial, id) {
                (InitialVoters::Static, _) => {
                    node.unset("controller.quorum.bootstrap.servers")
                        .set("controller.quorum.voters", &voters.join(","));
                    String::new()
                }
                (InitialVoters::Standalone, 1) => "-s".into(),
                (InitialVoters::Three, 1..=3) => {
                    let all = voters
                        .iter()
                        .map(|entry| format!("{entry}:{}QIDBAUGBwgJCgsMDQ4PEA", &entry[..1]));
                    format!("-I {}", all.collect::<Vec<_>>().join(","))
                }
                _ => "-N".into(),
            };
            let file = node.write();
            home.bash(&format!(
                "kafka-storage format -t my-cluster -c {} {flags}",
                file.display()
            ))
            .assert_output(0, "");
        }
        let client = Client::start(release, home.path());
        Self {
            release,
            nodes: BTreeMap::new(),
            settings,
            client,
            home,
        }
    }

    /// Starts nodes, and does not wait.
    pub(super) fn launch(&mut self, ids: &[u32]) {
        for id in ids {
            self.nodes
                .insert(*id, Node::start(self.release, &self.settings[id]));
        }
    }

    pub(super) fn start(&mut self, ids: &[u32]) {
        self.launch(ids);
        for id in ids {
            let node = self.nodes.remove(id).unwrap().ready_with_retries();
            self.nodes.insert(*id, node);
        }
    }

    pub(super) fn log(&self, id: u32) -> String {
        self.nodes[&id].log()
    }

    pub(super) fn kill(&mut self, id: u32) {
        self.nodes.remove(&id).unwrap().kill();
    }

    pub(super) fn kill_all(&mut self) {
        self.nodes.clear();
    }

    fn addresses(&self) -> Vec<String> {
        let running = self.nodes.keys().filter(|id| **id != BROKER);
        running
            .map(|id| self.settings[id].controller_address())
            .collect()
    }

    /// Waits until the live tool shows no lag for the running nodes, and returns their rows.
    pub(super) fn wait_for_no_lag(&self) -> Vec<Replica> {
        until("no lag", || {
            let mut rows = replication_if_any(self.release, self.home.path(), &self.addresses());
            rows.retain(|row| self.nodes.contains_key(&row.node) && row.progress[1] == 0);
            (rows.len() == self.nodes.len()).then_some(rows)
        })
    }

    /// Runs `kafka-metadata-quorum` for a controller.
    pub(super) fn reconfigure(&self, id: u32, command: &str) {
        let file = self.settings[&id].write();
        let addresses = self.addresses().join(",");
        let mut arguments = vec!["--bootstrap-controller", &addresses];
        if command == "add-controller" {
            arguments.extend(["--command-config", file.to_str().unwrap()]);
        }
        arguments.extend(command.split(' '));
        tool::succeed(
            self.release,
            self.home.path(),
            tool::METADATA_QUORUM,
            &arguments,
        );
    }

    /// Calls the broker until it succeeds.
    pub(super) fn call(&mut self, call: &str, members: &Value) -> Value {
        let server = json!({"bootstrap.servers": self.settings[&BROKER].client_address()});
        until(call, || {
            match self.client.call(&server, call, members.clone()) {
                Err(error) if error.error == "TopicExistsException" => Some(Value::Null),
                answer => answer.ok(),
            }
        })
    }

    /// Creates a topic with one record, and a user, of this name.
    pub(super) fn create(&mut self, name: &str) {
        self.call("createTopic", &json!({"topic": name, "partitions": 1}));
        self.call("produce", &json!({"topic": name, "values": [name]}));
        self.call(
            "upsertScram",
            &json!({"user": name, "password": "p", "mechanism": "SCRAM-SHA-256"}),
        );
    }

    pub(super) fn run_quorum(&self, directories: &str) -> Value {
        let answer = self
            .home
            .bash(&format!("krabka-format quorum --json {directories}"))
            .json();
        assert_valid("quorum", &answer);
        answer
    }

    /// With `KRABKA_FORMAT_RECORD=FOLDER`, keeps the disks and the live rows for `tests/data/quorums`.
    pub(super) fn record(&self, name: &str, rows: &[Replica]) {
        if let (Ok(directory), Release::V4_4_0) = (env::var("KRABKA_FORMAT_RECORD"), self.release) {
            let line = |row: &Replica| {
                let [end, lag] = row.progress;
                format!(
                    "{} {} {end} {lag} {}\n",
                    row.node, row.directory_id, row.status
                )
            };
            self.home
                .write("live", rows.iter().map(line).collect::<String>());
            let pack = format!(
                "tar czf {directory}/{name}.tar.gz --owner=0 --group=0 --exclude='*index' live n?"
            );
            self.home.bash(&pack).assert_output(0, "");
        }
    }
}
