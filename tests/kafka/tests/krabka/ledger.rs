//! Writes records with Kafka's own client, and checks that all acknowledged ones are served.

use std::collections::BTreeSet;
use std::path::Path;

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

pub(crate) const TOPIC: &str = "orders";

pub(crate) struct Ledger {
    pub(crate) client: Client,
    pub(crate) config: Value,
    records: BTreeSet<String>,
}

impl Ledger {
    pub(crate) fn new(directory: &Path, servers: &str) -> Self {
        Self {
            client: Client::start(Release::V4_3_1, directory),
            config: json!({"bootstrap.servers": servers}),
            records: BTreeSet::new(),
        }
    }

    #[track_caller]
    pub(crate) fn call(&mut self, call: &str, members: Value) -> Value {
        self.client.succeed(&self.config, call, members)
    }

    /// Creates the topic, once its brokers have registered.
    pub(crate) fn create_topic(&mut self, assignment: &[&[usize]]) {
        until("the brokers", || {
            let brokers = self.client.call(&self.config, "brokers", json!({})).ok()?;
            (brokers.as_array()?.len() >= assignment[0].len()).then_some(())
        });
        self.records.clear();
        let topic = json!({"topic": TOPIC, "assignment": assignment});
        self.call("createTopic", topic);
    }

    pub(crate) fn wait_in_sync(&mut self, count: usize) {
        until("the replicas", || {
            let topic = json!({"topic": TOPIC});
            let partitions = self.client.call(&self.config, "describeTopic", topic);
            let is_ready = |partition: &Value| {
                let isr = partition["isr"].as_array().unwrap();
                isr.len() == count && isr.contains(&partition["leader"])
            };
            partitions
                .ok()?
                .as_array()?
                .iter()
                .all(is_ready)
                .then_some(())
        });
    }

    /// Writes more records, and reads all of them.
    #[track_caller]
    pub(crate) fn extend_and_check(&mut self) {
        // The key selects the partition.
        for key in ["a", "b", "c", "d", "e", "f"] {
            let value = format!("record-{}", self.records.len());
            self.call(
                "produce",
                json!({"topic": TOPIC, "key": key, "values": [value]}),
            );
            self.records.insert(value);
        }
        let all = json!({"topic": TOPIC, "count": self.records.len()});
        let served = self.call("consume", all);
        self.assert_complete(served);
    }

    /// Reads all records as the member of a group, and commits its offsets.
    #[track_caller]
    pub(crate) fn check_in_group(&mut self) {
        let mut config = self.config.clone();
        config["group.id"] = json!("billing");
        let all = json!({"topic": TOPIC, "count": self.records.len(), "subscribe": true});
        let served = self.client.succeed(&config, "consume", all);
        self.assert_complete(served);
    }

    #[track_caller]
    fn assert_complete(&self, served: Value) {
        let served: BTreeSet<String> = serde_json::from_value(served).unwrap();
        assert_eq!(served, self.records);
    }

    pub(crate) fn wait_for_voter(&mut self, node: usize, directory_id: &str) {
        until("the vote of the new disk", || {
            let quorum = self.client.call(&self.config, "describeQuorum", json!({}));
            (quorum.ok()?["voters"][node.to_string()] == directory_id).then_some(())
        });
    }
}
