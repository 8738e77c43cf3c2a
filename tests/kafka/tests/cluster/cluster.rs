//! The nodes of a cluster, each in a JVM that is used again after a stop.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use std::{env, thread};

use krabka_format_kafka_tests::cluster::{Host, Phase, Settings, tool};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

pub(crate) const VOTERS: [u32; 3] = [1, 2, 3];
pub(crate) const CLUSTER_ID: &str = "gTBb85_WRXu6oQgq-brTQw";

/// The roles of the nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Roles {
    /// Each voter is a broker too.
    Combined,
    /// Nodes 4 to 6 are the brokers.
    Dedicated,
    /// Every node is a voter and a broker, however many there are.
    AllVoters,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Quorum {
    Static,
    Dynamic,
}

/// Settings that make a node small, and a cold start short.
const SMALL_NODE: [(&str, &str); 16] = [
    ("auto.create.topics.enable", "false"),
    ("background.threads", "2"),
    // A heartbeat must be answered before the next is due, also on a busy machine.
    ("broker.heartbeat.interval.ms", "1500"),
    ("broker.session.timeout.ms", "6000"),
    ("controller.quorum.fetch.timeout.ms", "4000"),
    ("group.initial.rebalance.delay.ms", "0"),
    ("initial.broker.registration.timeout.ms", "300000"),
    ("log.index.size.max.bytes", "65536"),
    // No `NoOpRecord` is written, so that all nodes end at one offset.
    ("metadata.max.idle.interval.ms", "0"),
    ("num.io.threads", "2"),
    ("num.network.threads", "1"),
    ("offsets.topic.num.partitions", "1"),
    ("offsets.topic.replication.factor", "3"),
    ("replica.fetch.backoff.ms", "200"),
    ("replica.high.watermark.checkpoint.interval.ms", "500"),
    ("transaction.state.log.num.partitions", "1"),
];

/// Settings with which the cluster stores ACLs, and still serves every client.
const AUTHORIZER: [(&str, &str); 2] = [
    (
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    ),
    ("super.users", "User:ANONYMOUS"),
];

struct Member {
    settings: Settings,
    /// The settings that belong to the disks in `base`.
    baseline_settings: Option<Settings>,
    host: Host,
}

/// Node `N` has the log directories `nN/d1`, with the metadata log, and `nN/d2`.
pub(crate) struct Cluster {
    pub(crate) release: Release,
    pub(crate) roles: Roles,
    pub(crate) quorum: Quorum,
    members: BTreeMap<u32, Member>,
    running: BTreeSet<u32>,
    pub(crate) voters: Vec<u32>,
    pub(crate) home: KafkaHome,
}

impl Cluster {
    /// The first three nodes are the voters, unless all are.
    pub(crate) fn unformatted(
        release: Release,
        roles: Roles,
        quorum: Quorum,
        nodes: &[u32],
    ) -> Self {
        let home = KafkaHome::with_version(release.version());
        crate::tools::install_run_class(release, &home);
        let member = |id| Member {
            settings: on_free_ports(roles, id, &home),
            baseline_settings: None,
            host: Host::new(release, &home.path().join(format!("node-{id}.log"))),
        };
        let voter_count = if roles == Roles::AllVoters {
            nodes.len()
        } else {
            VOTERS.len()
        };
        let mut cluster = Self {
            release,
            roles,
            quorum,
            members: nodes.iter().map(|id| (*id, member(*id))).collect(),
            voters: nodes.iter().copied().take(voter_count).collect(),
            running: BTreeSet::new(),
            home,
        };
        for id in cluster.nodes() {
            cluster.configure(id);
        }
        cluster
    }

    /// Formats the nodes.
    pub(crate) fn new(release: Release, roles: Roles, quorum: Quorum) -> Self {
        let last = if roles == Roles::Combined { 3 } else { 6 };
        let cluster = Self::unformatted(release, roles, quorum, &(1..=last).collect::<Vec<_>>());
        let initial_voter = |id| format!("{}:{id}QIDBAUGBwgJCgsMDQ4PEA", cluster.voter(id));
        let initial_voters = format!("-I {}", VOTERS.map(initial_voter).join(","));
        for id in cluster.nodes() {
            let flags = match (quorum, id) {
                (Quorum::Static, _) => "",
                (Quorum::Dynamic, 1..=3) => &initial_voters,
                (Quorum::Dynamic, _) => "-N",
            };
            cluster.format(id, flags);
        }
        cluster
    }

    /// Returns the voters, as in `controller.quorum.voters`.
    pub(crate) fn voters(&self) -> String {
        let voters: Vec<_> = self.voters.iter().map(|id| self.voter(*id)).collect();
        voters.join(",")
    }

    fn voter(&self, id: u32) -> String {
        format!("{id}@{}", self.members[&id].settings.controller_address())
    }

    fn configure(&mut self, id: u32) {
        let addresses: Vec<_> = self
            .voters
            .iter()
            .map(|id| self.members[id].settings.controller_address())
            .collect();
        let voters = self.voters();
        let [first, second] = ["d1", "d2"].map(|disk| format!("{}/{disk}", self.directory(id)));
        let settings = &mut self.members.get_mut(&id).unwrap().settings;
        settings.log_directories(&[&first, &second]);
        match self.quorum {
            Quorum::Dynamic => settings.bootstrap(&addresses),
            Quorum::Static => settings
                .unset("controller.quorum.bootstrap.servers")
                .set("controller.quorum.voters", &voters),
        };
        for (key, value) in SMALL_NODE.into_iter().chain(AUTHORIZER) {
            settings.set(key, value);
        }
        // Without a quorum, a controlled shutdown waits for five minutes.
        settings.set("controlled.shutdown.enable", "false");
        settings.write();
    }

    /// Gives every node other ports, and writes them into all settings.
    pub(crate) fn change_addresses(&mut self) {
        for (id, member) in &mut self.members {
            member.settings = on_free_ports(self.roles, *id, &self.home);
        }
        for id in self.nodes() {
            self.configure(id);
        }
    }

    /// Copies the disks to `base`, and saves the settings.
    pub(crate) fn save_baseline(&mut self) {
        self.run("mkdir base && cp -a n? base");
        for member in self.members.values_mut() {
            member.baseline_settings = Some(member.settings.clone());
        }
    }

    /// Restores the saved disks and settings.
    pub(crate) fn reset_to_baseline(&mut self) {
        self.run("rm -rf n? aside && mkdir aside && cp -a base/* .");
        for member in self.members.values_mut() {
            member.settings = member.baseline_settings.clone().unwrap();
            member.settings.write();
        }
    }

    /// Runs a script that must succeed, and returns its output.
    #[track_caller]
    pub(crate) fn run(&self, script: &str) -> String {
        let output = self.home.bash(&format!("set -e; {script}"));
        assert_eq!(
            output.exit, 0,
            "{script}\n{}{}",
            output.stdout, output.stderr
        );
        output.stdout
    }

    pub(crate) fn format(&self, id: u32, flags: &str) {
        let command = format!("kafka-storage format -t {CLUSTER_ID} -c node-{id}.properties");
        self.home
            .bash(&format!("{command} {flags}"))
            .assert_output(0, "");
    }

    /// Returns the directory with the log directories of a node.
    pub(crate) fn directory(&self, id: u32) -> String {
        format!("{}/n{id}", self.home.path().display())
    }

    /// Returns the log directories in the settings of a node, the metadata log directory first.
    pub(crate) fn log_directories(&self, id: u32) -> Vec<String> {
        let properties = self.members[&id].settings.properties();
        let metadata = properties.get("metadata.log.dir").map(String::as_str);
        let all = metadata
            .into_iter()
            .chain(properties["log.dirs"].split(','));
        all.map(Into::into).collect()
    }

    pub(crate) fn nodes(&self) -> Vec<u32> {
        self.members.keys().copied().collect()
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.running.is_empty()
    }

    pub(crate) fn brokers(&self) -> Vec<u32> {
        match self.roles {
            Roles::Combined | Roles::AllVoters => self.voters.clone(),
            Roles::Dedicated => vec![4, 5, 6],
        }
    }

    pub(crate) fn settings(&mut self, id: u32) -> &mut Settings {
        &mut self.members.get_mut(&id).unwrap().settings
    }

    pub(crate) fn set(&mut self, id: u32, key: &str, value: &str) {
        self.settings(id).set(key, value);
    }

    pub(crate) fn set_all(&mut self, key: &str, value: &str) {
        for id in self.nodes() {
            self.set(id, key, value);
        }
    }

    /// Starts the stopped nodes among `ids`, and does not wait for them.
    pub(crate) fn launch(&mut self, ids: &[u32]) {
        for (id, member) in &mut self.members {
            if ids.contains(id) && self.running.insert(*id) {
                member.host.start(member.settings.properties());
            }
        }
    }

    /// Starts the stopped nodes among `ids`, and waits until all running nodes serve.
    pub(crate) fn start(&mut self, ids: &[u32]) {
        self.launch(ids);
        for id in &self.running {
            let host = &mut self.members.get_mut(id).unwrap().host;
            let deadline = Instant::now() + Duration::from_mins(3);
            while host.phase() == Phase::Starting && Instant::now() < deadline {
                thread::sleep(Duration::from_millis(200));
            }
            let is_ready = host.phase() == Phase::Ready;
            let log = host.log();
            if !is_ready && let Ok(directory) = env::var("FAILED_DISKS") {
                self.home
                    .bash(&format!("cp -a . $(mktemp -dp {directory})"));
            }
            assert!(
                is_ready,
                "node {id} does not serve:\n{}",
                log_problems(&log)
            );
        }
    }

    /// Shuts nodes down at the same time. Returns whether all shutdowns were complete.
    pub(crate) fn stop(&mut self, ids: &[u32]) -> bool {
        self.running.retain(|id| !ids.contains(id));
        thread::scope(|scope| {
            let members = self.members.iter_mut().filter(|(id, _)| ids.contains(id));
            let stops = members.map(|(_, member)| scope.spawn(|| member.host.stop()));
            let stops: Vec<_> = stops.collect();
            stops.into_iter().all(|stop| stop.join().unwrap())
        })
    }

    pub(crate) fn kill(&mut self, ids: &[u32]) {
        for id in ids {
            self.running.remove(id);
            self.members.get_mut(id).unwrap().host.kill();
        }
    }

    /// Prints the last warnings and errors of each running node.
    pub(crate) fn print_log_problems(&self) {
        for id in &self.running {
            println!("node {id}:\n{}", log_problems(&self.members[id].host.log()));
        }
    }

    /// Returns the configuration of a client of the running brokers.
    pub(crate) fn client(&self) -> Value {
        let mut running = self.brokers();
        running.retain(|id| self.running.contains(id));
        self.client_of(&running)
    }

    pub(crate) fn client_of(&self, brokers: &[u32]) -> Value {
        let servers = (brokers.iter()).map(|id| self.members[id].settings.client_address());
        json!({"bootstrap.servers": servers.collect::<Vec<_>>().join(",")})
    }

    fn controllers(&self) -> String {
        let running = VOTERS.into_iter().filter(|id| self.running.contains(id));
        let addresses = running.map(|id| self.members[&id].settings.controller_address());
        addresses.collect::<Vec<_>>().join(",")
    }

    /// Runs `kafka-metadata-quorum` with the configuration of a controller.
    pub(crate) fn metadata_quorum(&self, id: u32, command: &[&str]) {
        let controllers = self.controllers();
        let file = format!("node-{id}.properties");
        let mut arguments = vec!["--bootstrap-controller", &controllers];
        if command[0] == "add-controller" {
            arguments.extend(["--command-config", &file]);
        }
        arguments.extend(command);
        let home = self.home.path();
        tool::succeed(self.release, home, tool::METADATA_QUORUM, &arguments);
    }
}

fn on_free_ports(roles: Roles, id: u32, home: &KafkaHome) -> Settings {
    match (roles, id) {
        (Roles::Combined, ..=3) | (Roles::AllVoters, _) => Settings::combined(id, home.path()),
        (Roles::Dedicated, 1..=3) => Settings::controller(id, home.path()),
        _ => Settings::broker(id, home.path()),
    }
}

/// Returns the last lines of a log that are not routine.
fn log_problems(log: &str) -> String {
    let routine = [" INFO ", " = ", "could not be established", "\tat "];
    let is_routine = |line: &&str| routine.iter().any(|text| line.contains(text));
    let lines: Vec<&str> = log.lines().filter(|line| !is_routine(line)).collect();
    lines[lines.len().saturating_sub(12)..].join("\n")
}
