//! The *ledger* records everything that a cluster has acknowledged, so that a trial can check that
//! nothing was lost.

use std::collections::{BTreeMap, BTreeSet};
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Roles};

/// The way in which the cluster was stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum History {
    /// All nodes are killed at once, while records are written.
    Killed,
    /// The nodes are shut down one after another. Only the last broker stays in the ISR.
    Stopped,
    /// Node 1 is killed early, and lacks half of the ledger. Then the others are killed. Each broker
    /// also has a topic without other replicas.
    Uneven,
    /// The second broker is killed early, and the third later. The first then takes records of the
    /// topic `split` alone. These are not in the ledger, which therefore has what the third broker
    /// holds. Each broker also has a topic without other replicas.
    Scattered,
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

/// A copy of the ledger's contents.
pub(crate) struct LedgerSnapshot {
    entries: BTreeSet<String>,
    partitions: BTreeSet<String>,
}

const GROUPS: [&str; 2] = ["early", "late"];

impl Ledger {
    pub(crate) fn new(cluster: &Cluster) -> Self {
        // Older clients do not know the directory ids of voters.
        let release = cluster.release.max(Release::V3_9_1);
        Self {
            client: Client::start_program(release, cluster.home.path(), "Ledger"),
            entries: BTreeSet::new(),
            partitions: BTreeSet::new(),
        }
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = &str> {
        self.entries
            .iter()
            .filter_map(|it| it.strip_prefix("record "))
    }

    /// Starts the cluster, and fills it.
    pub(crate) fn fill(cluster: &mut Cluster, history: History) -> Self {
        let mut ledger = Self::new(cluster);
        let nodes = cluster.nodes();
        let brokers = cluster.brokers();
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
        ledger.write_entries(cluster, "early");
        ledger.wait_until_in_sync(cluster, &|_| true);
        match history {
            History::Killed | History::Stopped => {}
            History::Uneven => ledger.kill_and_shrink_isr(cluster, brokers[0]),
            History::Scattered => {
                ledger.write(cluster, "split", 10);
                ledger.kill_and_shrink_isr(cluster, brokers[1]);
                ledger.write(cluster, "split", 10);
            }
        }
        ledger.write_entries(cluster, "late");
        ledger.partitions = ledger.describe(cluster).into_keys().collect();
        ledger
    }

    /// Stops the cluster, and records what it has acknowledged.
    pub(crate) fn close(&mut self, cluster: &mut Cluster, history: History) {
        let nodes = cluster.nodes();
        let brokers = cluster.brokers();
        if history == History::Scattered {
            self.entries = self.acknowledged();
            self.kill_and_shrink_isr(cluster, brokers[2]);
            self.write(cluster, "split", 10);
            self.acknowledged();
            return cluster.kill(&nodes);
        }
        if history == History::Stopped {
            let controllers = nodes.iter().filter(|id| !brokers.contains(id));
            for id in brokers.iter().chain(controllers) {
                assert!(cluster.stop(&[*id]), "node {id} does not shut down");
            }
        } else {
            if history == History::Killed {
                self.wait_until_in_sync(cluster, &|_| true);
            }
            self.call(cluster, "beginLoad", &json!({"topic": "ledger"}));
            sleep(Duration::from_secs(2));
            cluster.kill(&nodes);
        }
        self.entries = self.acknowledged();
    }

    /// Kills a broker, and waits until it has left the ISR of every replicated partition.
    pub(crate) fn kill_and_shrink_isr(&mut self, cluster: &mut Cluster, broker: u32) {
        cluster.kill(&[broker]);
        until("a broker to leave the ISR", || {
            let mut all = self.describe(cluster).into_values();
            all.all(|row| row.replicas == [broker] || !row.isr.contains(&broker))
                .then_some(())
        });
    }

    fn create(&mut self, cluster: &Cluster, history: History) {
        let [a, b, c]: [u32; 3] = cluster.brokers().try_into().unwrap();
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
        if history == History::Scattered {
            let topic = json!({"topic": "split", "assignment": [[a, b, c]], "minInSync": 1});
            self.call(cluster, "createTopic", &topic);
        }
        if matches!(history, History::Uneven | History::Scattered) {
            for id in cluster.brokers() {
                let name = format!("solo{id}");
                let topic = json!({"topic": name, "assignment": [[id]]});
                self.call(cluster, "createTopic", &topic);
                self.write(cluster, &name, 10);
            }
        }
    }

    pub(crate) fn write(&mut self, cluster: &Cluster, topic: &str, count: u32) {
        let written = self.call(cluster, "write", &json!({"topic": topic, "count": count}));
        assert_eq!(written, count, "{topic} takes no records");
    }

    pub(crate) fn contents(&self) -> LedgerSnapshot {
        LedgerSnapshot {
            entries: self.entries.clone(),
            partitions: self.partitions.clone(),
        }
    }

    pub(crate) fn reset_to(&mut self, contents: LedgerSnapshot) {
        self.entries = contents.entries;
        self.partitions = contents.partitions;
        self.acknowledged();
    }

    /// Adds what the cluster has acknowledged since it was filled, to this client and to others.
    pub(crate) fn add(&mut self, cluster: &Cluster, other_entries: BTreeSet<String>) {
        let own = self.acknowledged();
        self.entries.extend(own.into_iter().chain(other_entries));
        self.partitions = self.describe(cluster).into_keys().collect();
    }

    /// Leaves out the records of a partition that is deleted on purpose.
    pub(crate) fn forget(&mut self, partition: &str) {
        self.entries
            .retain(|entry| entry.split(' ').all(|word| word != partition));
    }

    /// Stores a setting of the topic `ledger`.
    pub(crate) fn configure(&mut self, cluster: &Cluster, key: &str, value: &str) {
        let setting = json!({"topic": "ledger", "key": key, "value": value});
        self.call(cluster, "configure", &setting);
    }

    /// Adds 300 records, the offset of a group, a user, an ACL and a setting.
    fn write_entries(&mut self, cluster: &Cluster, name: &str) {
        self.write(cluster, "ledger", 300);
        let offset = json!({"group": name, "partition": "ledger-0", "offset": 42});
        self.call(cluster, "commit", &offset);
        self.call(cluster, "addUser", &json!({"user": name}));
        self.call(cluster, "addAcl", &json!({"user": name}));
        let key = match name {
            "early" => "retention.ms",
            _ => "delete.retention.ms",
        };
        self.configure(cluster, key, "987654321");
    }

    pub(crate) fn acknowledged(&mut self) -> BTreeSet<String> {
        let entries = self.client.succeed(&json!({}), "acknowledged", json!({}));
        serde_json::from_value(entries).unwrap()
    }

    /// Makes a call, and retries until the cluster accepts it.
    pub(crate) fn call(&mut self, cluster: &Cluster, call: &str, members: &Value) -> Value {
        let config = &cluster.client();
        until(call, || {
            match self.client.call(config, call, members.clone()) {
                Ok(value) => Some(value),
                Err(error) if error.error == "TopicExistsException" => Some(Value::Null),
                Err(error) => {
                    println!("  ({call}: {error})");
                    sleep(Duration::from_secs(1));
                    None
                }
            }
        })
    }

    pub(crate) fn describe(&mut self, cluster: &Cluster) -> BTreeMap<String, Partition> {
        // Limits polling, since each call creates a new client.
        sleep(Duration::from_millis(300));
        serde_json::from_value(self.call(cluster, "partitions", &json!({}))).unwrap()
    }

    pub(crate) fn wait_until_in_sync(
        &mut self,
        cluster: &Cluster,
        is_included: &dyn Fn(&str) -> bool,
    ) {
        until("all replicas to be in sync", || {
            let is_in_sync = |(name, row): (String, Partition)| {
                !is_included(&name) || row.leader().is_some() && row.isr.len() == row.replicas.len()
            };
            let mut all = self.describe(cluster).into_iter();
            all.all(is_in_sync).then_some(())
        });
    }

    /// Waits until exactly these brokers are in every ISR.
    pub(crate) fn wait_for_isr(&mut self, cluster: &Cluster, brokers: &[u32]) {
        until("the ISR to have the running brokers", || {
            let has_isr = |mut row: Partition| {
                row.isr.sort_unstable();
                row.leader().is_some() && row.isr == brokers
            };
            self.describe(cluster)
                .into_values()
                .all(has_isr)
                .then_some(())
        });
    }

    /// Waits until every replica is in sync, so that none has more than its leader. Adds records
    /// and a topic. Returns the entries that the cluster then lacks, apart from those of the
    /// partition `gone`.
    pub(crate) fn lost_entries(&mut self, cluster: &Cluster, gone: Option<&str>) -> Vec<String> {
        let is_included = |name: &str| Some(name) != gone;
        self.wait_until_in_sync(cluster, &is_included);
        self.acknowledged();
        let topic = json!({"topic": "new", "assignment": [cluster.brokers()]});
        self.call(cluster, "createTopic", &topic);
        self.write(cluster, "new", 3);
        self.write(cluster, "ledger", 6);
        let new = self.acknowledged();
        let partitions = self.partitions.iter().map(String::as_str);
        let partitions: Vec<_> = partitions
            .chain(["new-0"])
            .filter(|name| is_included(name) && !name.starts_with("__"))
            .collect();
        let request = json!({"partitions": partitions, "groups": GROUPS});
        let found: BTreeSet<String> =
            serde_json::from_value(self.call(cluster, "read", &request)).unwrap();
        assert!(new.is_subset(&found), "new records are missing: {new:?}");
        let lost = self.entries.difference(&found);
        lost.filter(|entry| entry.split(' ').all(is_included))
            .cloned()
            .collect()
    }

    pub(crate) fn size(&self) -> usize {
        self.entries.len()
    }
}
