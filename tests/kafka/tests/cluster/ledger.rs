//! What a cluster has acknowledged, and whether it still has it.

use std::collections::{BTreeMap, BTreeSet};
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Client, until};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Roles};

/// How the cluster came to a stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum History {
    /// All nodes are killed at once, while records are written.
    Killed,
    /// The nodes are shut down one after another. Only the last broker stays in the ISR.
    Stopped,
    /// Node 1 is killed early, and lacks half of the ledger. Then the others are killed. Each broker
    /// also has a topic without other replicas.
    Uneven,
}

/// A row of `kafka-topics --describe`.
#[derive(Debug, Deserialize)]
pub(crate) struct Partition {
    pub(crate) leader: i64,
    pub(crate) replicas: Vec<u32>,
    pub(crate) isr: Vec<u32>,
}

impl Partition {
    pub(crate) fn leader(&self) -> Option<u32> {
        self.leader.try_into().ok()
    }
}

pub(crate) struct Ledger {
    client: Client,
    entries: BTreeSet<String>,
    /// The partitions that the cluster had.
    pub(crate) partitions: BTreeSet<String>,
}

const GROUPS: [&str; 2] = ["early", "late"];

impl Ledger {
    /// Starts the cluster, fills it, stops it, and copies its disks to `base`.
    pub(crate) fn fill(cluster: &mut Cluster, history: History) -> Self {
        let mut ledger = Self {
            client: Client::of(cluster.release, cluster.home.path(), "Ledger"),
            entries: BTreeSet::new(),
            partitions: BTreeSet::new(),
        };
        let (nodes, brokers) = (cluster.nodes(), cluster.brokers());
        // The last combined node has no quorum to hand its partitions to.
        let controlled = &brokers[..if cluster.roles == Roles::Combined {
            2
        } else {
            3
        }];
        for id in controlled {
            cluster.set(*id, "controlled.shutdown.enable", "true");
        }
        cluster.start(&nodes);
        for id in controlled {
            cluster.set(*id, "controlled.shutdown.enable", "false");
        }
        ledger.create(cluster, history);
        ledger.acknowledge(cluster, "early");
        ledger.wait_until_in_sync(cluster, &|_| true);
        if history == History::Uneven {
            cluster.kill(&[1]);
            until("node 1 to leave the ISR", || {
                let mut all = ledger.describe(cluster).into_values();
                all.all(|row| row.replicas == [1] || !row.isr.contains(&1))
                    .then_some(())
            });
        }
        ledger.acknowledge(cluster, "late");
        ledger.partitions = ledger.describe(cluster).into_keys().collect();
        if history == History::Stopped {
            let controllers = nodes.iter().filter(|id| !brokers.contains(id));
            for id in brokers.iter().chain(controllers) {
                assert!(cluster.stop(&[*id]), "node {id} does not shut down");
            }
        } else {
            ledger.call(cluster, "beginLoad", &json!({"topic": "ledger"}));
            sleep(Duration::from_secs(2));
            cluster.kill(&nodes);
        }
        ledger.entries = ledger.acknowledged();
        assert!(ledger.entries.len() >= 604, "{:?}", ledger.entries);
        cluster.home.bash("mkdir base && cp -a n? base").says(0, "");
        ledger
    }

    fn create(&mut self, cluster: &Cluster, history: History) {
        let [a, b, c] = cluster.brokers();
        let orders = json!([
            [a, b, c],
            [b, c, a],
            [c, a, b],
            [a, c, b],
            [b, a, c],
            [c, b, a]
        ]);
        let topic = json!({"topic": "ledger", "assignment": orders});
        self.call(cluster, "createTopic", &topic);
        for id in cluster
            .brokers()
            .iter()
            .filter(|_| history == History::Uneven)
        {
            let topic = json!({"topic": format!("solo{id}"), "assignment": [[id]], "count": 10});
            self.call(cluster, "createTopic", &topic);
            assert_eq!(self.call(cluster, "write", &topic), 10);
        }
    }

    /// Adds 300 records, the offset of a group and a user.
    fn acknowledge(&mut self, cluster: &Cluster, name: &str) {
        let records = json!({"topic": "ledger", "count": 300});
        assert_eq!(self.call(cluster, "write", &records), 300);
        let offset = json!({"group": name, "partition": "ledger-0", "offset": 42});
        self.call(cluster, "commit", &offset);
        self.call(cluster, "addUser", &json!({"user": name}));
    }

    fn acknowledged(&mut self) -> BTreeSet<String> {
        let entries = self.client.succeed(&json!({}), "acknowledged", json!({}));
        serde_json::from_value(entries).unwrap()
    }

    /// Makes a call as a client does: again and again while the cluster is not ready for it.
    pub(crate) fn call(&mut self, cluster: &Cluster, call: &str, members: &Value) -> Value {
        self.call_with(&cluster.client(), call, members)
    }

    pub(crate) fn call_with(&mut self, config: &Value, call: &str, members: &Value) -> Value {
        until(call, || {
            match self.client.call(config, call, members.clone()) {
                Ok(value) => Some(value),
                Err(refusal) => match &*refusal.error {
                    "TopicExistsException" | "ElectionNotNeededException" => Some(Value::Null),
                    _ => {
                        println!("  ({call}: {refusal})");
                        sleep(Duration::from_secs(1));
                        None
                    }
                },
            }
        })
    }

    pub(crate) fn describe(&mut self, cluster: &Cluster) -> BTreeMap<String, Partition> {
        // A new client for each look costs processor time.
        sleep(Duration::from_millis(300));
        serde_json::from_value(self.call(cluster, "partitions", &json!({}))).unwrap()
    }

    fn wait_until_in_sync(&mut self, cluster: &Cluster, counts: &dyn Fn(&str) -> bool) {
        until("all replicas to be in sync", || {
            let is_in_sync = |(name, row): (String, Partition)| {
                !counts(&name) || row.leader().is_some() && row.isr.len() == row.replicas.len()
            };
            let mut all = self.describe(cluster).into_iter();
            all.all(is_in_sync).then_some(())
        });
    }

    /// Waits until every replica is in sync, so that none has more than its leader. Returns the
    /// entries that the cluster then lacks, apart from those of the partition `gone`.
    pub(crate) fn lost(&mut self, cluster: &Cluster, gone: Option<&str>) -> Vec<String> {
        let counts = |name: &str| Some(name) != gone;
        self.wait_until_in_sync(cluster, &counts);
        let records = json!({"topic": "ledger", "count": 6});
        let written = self.call(cluster, "write", &records);
        assert_eq!(written, 6, "the cluster takes no new records");
        self.acknowledged();
        let partitions = self.partitions.iter();
        let partitions: Vec<_> = partitions
            .filter(|name| counts(name) && !name.starts_with("__"))
            .collect();
        let wanted = json!({"partitions": partitions, "groups": GROUPS});
        let found: BTreeSet<String> =
            serde_json::from_value(self.call(cluster, "read", &wanted)).unwrap();
        let lost = self.entries.difference(&found);
        lost.filter(|entry| entry.split(' ').all(counts))
            .cloned()
            .collect()
    }

    pub(crate) fn size(&self) -> usize {
        self.entries.len()
    }
}
