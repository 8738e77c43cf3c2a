//! Producers and a consumer that keep running during a restore, to detect reused producer ids and
//! epochs (INV-9).

use std::collections::BTreeSet;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Client, until};
use serde_json::{Value, json};

use crate::cluster::Cluster;

pub(crate) type Entries = BTreeSet<String>;

/// The clients end when this value is dropped.
pub(crate) struct LiveClients {
    client: Client,
    /// Lists all brokers, whether or not they run.
    config: Value,
}

impl LiveClients {
    /// Creates `__transaction_state`, for which all brokers have to run.
    pub(crate) fn prepare(cluster: &Cluster) {
        Self::new(cluster).call("openTransactional");
    }

    fn new(cluster: &Cluster) -> Self {
        Self {
            client: Client::start_program(cluster.release, cluster.home.path(), "Living"),
            config: cluster.client_of(&cluster.brokers()),
        }
    }

    /// Starts the clients, and returns what they have written, once the consumer has read it.
    pub(crate) fn start(cluster: &Cluster) -> (Self, Entries) {
        let mut clients = Self::new(cluster);
        clients.call("open");
        clients.call("openTransactional");
        let mut written = clients.entries("write");
        written.extend(clients.entries("transact"));
        clients.wait_until_consumed(&written);
        (clients, written)
    }

    /// Writes with new producers, and then with the long-running ones. Returns the acknowledged
    /// records, and whether the transactional producer needed a restart.
    pub(crate) fn resume(&mut self) -> (Entries, bool) {
        let mut written = self.entries("writeAnew");
        written.extend(self.entries("write"));
        let transaction = self.client.call(&self.config, "transact", json!({}));
        let needs_restart = transaction.is_err();
        written.extend(match transaction {
            Ok(entries) => serde_json::from_value(entries).unwrap(),
            Err(error) => {
                println!("  (the transactional producer is restarted after {error})");
                self.call("openTransactional");
                self.entries("transact")
            }
        });
        (written, needs_restart)
    }

    pub(crate) fn wait_until_consumed(&mut self, written: &Entries) {
        until("the living consumer to read all new records", || {
            sleep(Duration::from_millis(300));
            written.is_subset(&self.entries("consumed")).then_some(())
        });
    }

    fn call(&mut self, call: &str) -> Value {
        self.client.succeed(&self.config, call, json!({}))
    }

    fn entries(&mut self, call: &str) -> Entries {
        serde_json::from_value(self.call(call)).unwrap()
    }
}
