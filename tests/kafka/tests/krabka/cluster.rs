//! Clusters on the loopback interface of a test, whose nodes have two disks each.

use std::collections::BTreeSet;

use krabka_format_tests::command_line::run_line;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::broker::{ALONE, Broker, Start};
use crate::ledger::{Ledger, TOPIC};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    Single,
    ThreeVoters,
    /// Node 1 is the only controller, and nodes 2 and 3 are only brokers.
    SeparateRoles,
}

pub(crate) struct Cluster {
    pub(crate) context: Context,
    pub(crate) ledger: Ledger,
    shape: Shape,
    initial_controllers: String,
}

impl Cluster {
    pub(crate) fn formatted(shape: Shape) -> Self {
        let context = Context::new(Form::Native);
        let servers = "127.0.0.1:9012,127.0.0.1:9022,127.0.0.1:9032";
        let mut cluster = Self {
            ledger: Ledger::new(context.dir(), servers),
            context,
            shape,
            initial_controllers: String::new(),
        };
        let list = format!("initial-controllers {}", cluster.voters().join(" "));
        cluster.initial_controllers = run_line(&cluster.context, &list).stdout.trim().into();
        for node in cluster.nodes() {
            cluster.format(node, node <= cluster.voters().len());
        }
        cluster
    }

    pub(crate) fn nodes(&self) -> Vec<usize> {
        (1..=if self.shape == Shape::Single { 1 } else { 3 }).collect()
    }

    fn voters(&self) -> Vec<String> {
        let count = if self.shape == Shape::ThreeVoters {
            3
        } else {
            1
        };
        (1..=count)
            .map(|node| format!("{node}@127.0.0.1:90{node}3"))
            .collect()
    }

    pub(crate) fn roles(&self, node: usize) -> &'static str {
        match (self.shape, node) {
            (Shape::SeparateRoles, 1) => "controller",
            (Shape::SeparateRoles, _) => "broker",
            (Shape::Single | Shape::ThreeVoters, _) => "broker,controller",
        }
    }

    pub(crate) fn format(&self, node: usize, is_initial_controller: bool) {
        let quorum = if is_initial_controller {
            format!("--initial-controllers {}", self.initial_controllers)
        } else {
            "--no-initial-controllers".into()
        };
        let ids = format!("--node-id {node} --cluster-id q7RbTzKxQ1e8mWc2VdYh5A");
        let line = format!("--krabka-version 1.2 {ids} --log-dir @/n{node}/a,@/n{node}/b {quorum}");
        run_line(&self.context, &line).assert_code(0);
    }

    pub(crate) fn shell(&self, command: &str) {
        shell(command, self.context.dir());
    }

    pub(crate) fn start_as(&self, node: usize, roles: &str) -> Broker {
        let voters = self.voters();
        let servers: Vec<&str> = voters.iter().map(|voter| &voter[2..]).collect();
        let joins = if roles == "broker" {
            ""
        } else {
            "--controller-auto-join"
        };
        let flags = format!(
            "--broker-id {node} --log-dir n{node}/a --extra-log-dirs n{node}/b --process-roles {roles} \
             --listen-addr 127.0.0.1:90{node}2 --controller-listen-addr 127.0.0.1:90{node}3 \
             --controller-quorum-voters {} --controller-bootstrap-servers {} {joins} {ALONE} \
             --heartbeat-interval 300ms --heartbeat-timeout 4s",
            voters.join(","),
            servers.join(",")
        );
        Broker::with_flags(self.context.dir(), &format!("n{node}"), &flags)
    }

    pub(crate) fn start(&self, node: usize) -> Broker {
        self.start_as(node, self.roles(node))
    }

    pub(crate) fn start_all(&self) -> Vec<Broker> {
        let nodes: Vec<Broker> = self
            .nodes()
            .into_iter()
            .map(|node| self.start(node))
            .collect();
        nodes.into_iter().map(Broker::ready).collect()
    }

    /// Starts a new cluster, and writes records to four partitions that all brokers have.
    pub(crate) fn found(&mut self) -> Vec<Broker> {
        let nodes = self.start_all();
        let assignment: [&[usize]; 4] = match self.shape {
            Shape::Single => [&[1]; 4],
            Shape::ThreeVoters => [&[1, 2, 3], &[2, 3, 1], &[3, 1, 2], &[1, 3, 2]],
            Shape::SeparateRoles => [&[2, 3], &[2, 3], &[3, 2], &[3, 2]],
        };
        self.ledger.create_topic(&assignment);
        self.write();
        nodes
    }

    /// Waits until all replicas are in sync, writes more records, and reads all of them.
    pub(crate) fn write(&mut self) {
        let is_broker = |node: &usize| self.roles(*node).contains("broker");
        let brokers = self.nodes().into_iter().filter(is_broker).count();
        self.ledger.wait_in_sync(brokers);
        self.ledger.extend_and_check();
    }

    /// Returns the records of the topic, each with its partition and offset.
    pub(crate) fn read(&mut self) -> BTreeSet<String> {
        let all = json!({"seconds": 15, "isolation": "read_uncommitted"});
        let mut records: BTreeSet<String> =
            serde_json::from_value(self.ledger.call("readAll", all)).unwrap();
        records.retain(|record| record.starts_with(TOPIC));
        records
    }

    /// Starts all nodes, and returns whether they run and serve these records.
    pub(crate) fn serves(&mut self, expected: &BTreeSet<String>) -> bool {
        let mut nodes: Vec<Broker> = self
            .nodes()
            .into_iter()
            .map(|node| self.start(node))
            .collect();
        nodes
            .iter_mut()
            .all(|node| node.wait_for_start() == Start::Ready)
            && self.read().is_superset(expected)
            && !nodes.iter_mut().any(Broker::has_exited)
    }

    /// Returns the first finding of each run of `doctor` and `quorum` that does not pass.
    pub(crate) fn alarms(&self) -> Vec<String> {
        let disks = |node| format!("@/n{node}/a @/n{node}/b");
        let mut lines: Vec<String> = (self.nodes().into_iter())
            .map(|node| format!("doctor --roles {} {}", self.roles(node), disks(node)))
            .collect();
        let all: Vec<String> = self.nodes().into_iter().map(disks).collect();
        lines.push(format!("quorum {}", all.join(" ")));
        let runs = lines.iter().map(|line| run_line(&self.context, line));
        let failed = runs.filter(|run| run.code != 0).map(|run| run.stdout);
        let first_finding = |output: String| {
            let is_problem = |line: &&str| {
                ["fails:", "degraded:", "unknown:"]
                    .iter()
                    .any(|it| line.starts_with(it))
            };
            output
                .lines()
                .find(is_problem)
                .unwrap_or(&output)
                .to_owned()
        };
        failed.map(first_finding).collect()
    }
}

/// Fills a disk that has these files. [`release`] undoes it, and keeps the changes since.
pub(crate) fn fill(disk: &str) -> String {
    format!(
        "mv {disk} moved && mkdir {disk} && mount -t tmpfs -o size=32m none {disk} && cp -a moved/. {disk} && \
         rm -r moved && ! cat /dev/zero >{disk}/filler 2>/dev/null"
    )
}

/// Makes a disk read-only.
pub(crate) fn lock(disk: &str) -> String {
    format!("mount --bind -o ro {disk} {disk}")
}

pub(crate) fn release(disk: &str) -> String {
    format!("cp -a {disk} moved && umount {disk} && rm -rf {disk} moved/filler && mv moved {disk}")
}
