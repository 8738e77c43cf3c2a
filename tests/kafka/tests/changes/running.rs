//! Starts the nodes of a deployment on their disks, and compares what they serve with the ledger.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use krabka_format_kafka_tests::cluster::{Client, Host, Partition, Phase, Probe, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::binary;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::broker::{ALONE, Broker};
use crate::deployment::{Deployment, Node, Software};

/// A healthy cluster serves within a third of this time, even beside other trials.
const PATIENCE: Duration = Duration::from_secs(75);

/// Each broker has two partitions of this topic that no other has, so that each directory has one.
const SINGLE: &str = "orders";

/// Every broker has a replica of this partition.
const REPLICATED: Partition = ("payments", 0);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    Together,
    /// The nodes that the old version lacks get time to elect a leader among themselves.
    NewNodesFirst,
}

/// The machine of a cluster.
pub(crate) struct Machine {
    scratch: TempDir,
    hosts: BTreeMap<Release, Host>,
    brokers: Vec<Broker>,
    probe: Probe,
    client: Client,
    ledger: BTreeMap<Partition, Vec<String>>,
}

impl Machine {
    pub(crate) fn new() -> Self {
        let scratch = tempfile::tempdir().unwrap();
        Self {
            hosts: BTreeMap::new(),
            brokers: Vec::new(),
            probe: Probe::start(scratch.path()),
            client: Client::start(Release::V4_3_1, scratch.path()),
            ledger: BTreeMap::new(),
            scratch,
        }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.scratch.path().join(name)
    }

    /// Founds the cluster, writes the ledger, and saves the disks.
    pub(crate) fn found(&mut self, old: &Deployment) {
        fs::create_dir(self.path("disks")).unwrap();
        self.start(old, &old.nodes).unwrap();
        let ids: Vec<usize> = old.brokers().map(|node| node.id).collect();
        until("the brokers", || {
            let brokers = self.client.call(&servers(old), "brokers", json!({})).ok()?;
            (brokers.as_array()?.len() == ids.len()).then_some(())
        });
        let single: Vec<[usize; 1]> = ids.iter().flat_map(|id| [[*id], [*id]]).collect();
        self.call(
            old,
            "createTopic",
            json!({"topic": SINGLE, "assignment": single}),
        );
        self.call(
            old,
            "createTopic",
            json!({"topic": REPLICATED.0, "assignment": [ids]}),
        );
        let numbers = 0..u32::try_from(single.len()).unwrap();
        for partition in numbers.map(|number| (SINGLE, number)).chain([REPLICATED]) {
            for number in 0..10 {
                let value = format!("record-{}-{number}", partition.1);
                until("a write", || {
                    self.write(old, partition, &value).then_some(())
                });
                self.ledger.entry(partition).or_default().push(value);
            }
        }
        self.wait_until_served(old).unwrap();
        self.stop(true);
        copy(&self.path("disks"), &self.path("saved"));
    }

    pub(crate) fn call(&mut self, deployment: &Deployment, call: &str, members: Value) -> Value {
        self.client.succeed(&servers(deployment), call, members)
    }

    pub(crate) fn reset_disks(&self) {
        fs::remove_dir_all(self.path("disks")).unwrap();
        copy(&self.path("saved"), &self.path("disks"));
    }

    /// Starts a version on the present disks, runs `meanwhile` if it serves the ledger, and stops it.
    pub(crate) fn deploy(
        &mut self,
        (old, new): (&Deployment, &Deployment),
        order: Order,
        meanwhile: impl FnOnce(&mut Self),
    ) -> Result<(), String> {
        let is_first =
            |node: &Node| order == Order::Together || old.nodes.iter().all(|it| it.id != node.id);
        let (first, second): (Vec<Node>, Vec<Node>) = new.nodes.iter().cloned().partition(is_first);
        let mut result = self.start(new, &first);
        if result.is_ok() && !second.is_empty() {
            sleep(PATIENCE / 4);
            result = self.start(new, &second);
        }
        let result = result.and_then(|()| self.wait_until_served(new));
        if result.is_ok() {
            meanwhile(self);
        }
        self.stop(result.is_ok());
        result
    }

    fn start(&mut self, deployment: &Deployment, nodes: &[Node]) -> Result<(), String> {
        let (folder, disks) = (self.path("running"), self.path("disks"));
        deployment.write(&folder, &disks);
        for node in nodes {
            let mut command = Command::new(binary());
            command.args(deployment.format(node, &disks).split(' '));
            let output = command.current_dir(&folder).output().unwrap();
            if !output.status.success() {
                let stderr = String::from_utf8_lossy(&output.stderr);
                return Err(format!(
                    "the format fails: {}",
                    stderr.lines().last().unwrap_or_default()
                ));
            }
        }
        for node in nodes {
            match deployment.software {
                Software::Kafka(release) => {
                    let log = self.path(&format!("{release}.log"));
                    let host = self
                        .hosts
                        .entry(release)
                        .or_insert_with(|| Host::new(release, &log));
                    host.start(&deployment.properties(node, &disks));
                }
                Software::Krabka => {
                    let flags = format!("{} {ALONE}", deployment.krabka_flags(node, &disks));
                    let name = node.id.to_string();
                    self.brokers
                        .push(Broker::with_flags(self.scratch.path(), &name, &flags));
                }
            }
        }
        Ok(())
    }

    fn phase(&mut self, deployment: &Deployment) -> Phase {
        match deployment.software {
            Software::Kafka(release) => self.hosts.get_mut(&release).unwrap().phase(),
            Software::Krabka if self.brokers.iter_mut().any(Broker::has_exited) => Phase::Ended,
            Software::Krabka if self.brokers.iter().all(Broker::is_ready) => Phase::Ready,
            Software::Krabka => Phase::Starting,
        }
    }

    fn wait_until_served(&mut self, deployment: &Deployment) -> Result<(), String> {
        let begin = Instant::now();
        loop {
            let obstacle = match self.phase(deployment) {
                Phase::Ended => return Err("a node stops".into()),
                Phase::Starting => Some("a node does not get ready".into()),
                Phase::Ready => self.find_obstacle(deployment),
            };
            match obstacle {
                None => return Ok(()),
                Some(obstacle) if begin.elapsed() > PATIENCE => return Err(obstacle),
                Some(_) => sleep(Duration::from_millis(500)),
            }
        }
    }

    fn find_obstacle(&mut self, deployment: &Deployment) -> Option<String> {
        for (partition, values) in &self.ledger {
            let is_served = deployment.brokers().any(|node| {
                let (served, _error) = self.probe.read(node.client_port, *partition);
                values.iter().all(|value| served.contains(value))
            });
            if !is_served {
                return Some(format!("records of {partition:?} are not served"));
            }
        }
        // Only a broker that can replicate returns to the ISR.
        let topic = json!({"topic": REPLICATED.0});
        let described = self
            .client
            .call(&servers(deployment), "describeTopic", topic);
        let is_in_sync = described.is_ok_and(|it| {
            it[0]["isr"].as_array().map(Vec::len) == it[0]["replicas"].as_array().map(Vec::len)
        });
        let is_writable = is_in_sync && self.write(deployment, REPLICATED, "later");
        (!is_writable).then(|| "a write does not reach all replicas".into())
    }

    fn write(&mut self, deployment: &Deployment, partition: Partition, value: &str) -> bool {
        let mut brokers = deployment.brokers();
        brokers.any(|node| {
            self.probe
                .write(node.client_port, partition, value)
                .is_none()
        })
    }

    fn stop(&mut self, is_healthy: bool) {
        for host in self.hosts.values_mut() {
            if is_healthy {
                host.stop();
            } else {
                host.kill();
            }
        }
        // Dropping kills a broker. The last voter of several would wait for a quorum.
        if is_healthy && self.brokers.len() == 1 {
            self.brokers.remove(0).stop();
        }
        self.brokers.clear();
    }
}

fn servers(deployment: &Deployment) -> Value {
    let addresses = deployment
        .brokers()
        .map(|node| format!("127.0.0.1:{}", node.client_port));
    json!({"bootstrap.servers": addresses.collect::<Vec<_>>().join(",")})
}

fn copy(from: &Path, to: &Path) {
    let status = Command::new("cp").arg("-a").args([from, to]).status();
    assert!(status.unwrap().success());
}
