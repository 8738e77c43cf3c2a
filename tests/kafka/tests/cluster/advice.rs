//! Carries out printed advice on a real cluster, by mapping each known sentence to an action.

use std::collections::BTreeMap;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_tests::guide;
use serde_json::{Value, json};

use crate::cluster::{CLUSTER_ID, Cluster, Quorum, VOTERS};
use crate::ledger::{Ledger, Partition};
use crate::segments::LOG;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    /// An explanation, or a condition that holds in every trial.
    Nothing,
    Wait,
    CheckTopics,
    CheckReplica,
    CopyTopicId,
    DropPartition,
    DropLog,
    DropVote,
    CopyLog,
    Format,
    ReplaceVoter,
    StartLast,
}

/// Every sentence of the advice about other nodes.
const SENTENCES: [(&str, Step); 24] = [
    ("Keep this node down", Step::Nothing),
    (
        "If the other nodes run, wait until kafka-metadata-quorum describe --status answers, and \
         kafka-topics --describe shows another leader for each partition that it shares with them",
        Step::Wait,
    ),
    (
        "If they do not run, or such a partition gets no leader, stop all nodes, and use \
         krabka-format restore instead",
        Step::Nothing,
    ),
    (
        "Continue only if the cluster still has all its topics: other voters may have started a \
         new cluster",
        Step::CheckTopics,
    ),
    (
        "Continue only if another node leads the partition, and krabka-format dump --verify finds \
         no errors in that replica",
        Step::CheckReplica,
    ),
    (
        "Before starting the node, copy the file from another replica of the topic",
        Step::CopyTopicId,
    ),
    (
        "Then move the partition out of this node's log directory",
        Step::DropPartition,
    ),
    (
        "Then move __cluster_metadata-0 out of the log directory",
        Step::DropLog,
    ),
    ("Then move quorum-state aside", Step::DropVote),
    (
        "Unless another node leads each partition of this node, give it a copy of another node's \
         __cluster_metadata-0, without quorum-state: a broker without the log may rename partitions \
         to -stray",
        Step::CopyLog,
    ),
    (
        "Format the new disk with --ignore-formatted and the node's id in --replaced-nodes",
        Step::Format,
    ),
    (
        "In a dynamic quorum, add --no-initial-controllers, or use a start script whose --found-until \
         has passed",
        Step::Nothing,
    ),
    (
        "If it is a new disk, wait until the node is running and the other voters have a leader",
        Step::Nothing,
    ),
    (
        "Then replace the voter with kafka-metadata-quorum --bootstrap-controller: remove-controller, then add-controller",
        Step::ReplaceVoter,
    ),
    ("Start this node last", Step::StartLast),
    (
        "Without the file, the node could vote twice in one epoch",
        Step::Nothing,
    ),
    (
        "It should have __cluster_metadata-0, since the other directories have partitions",
        Step::Nothing,
    ),
    ("Check the mount", Step::Nothing),
    ("If the disk is lost, proceed as follows", Step::Nothing),
    (
        "For each such node that has lost its disks, proceed as follows",
        Step::Nothing,
    ),
    (
        "Keep the directories, and bring back __cluster_metadata-0",
        Step::Nothing,
    ),
    (
        "If it is lost and the cluster has other controllers, follow these steps",
        Step::Nothing,
    ),
    (
        "If the node is only a broker, pass --roles broker",
        Step::Nothing,
    ),
    (
        "If this is the voter's own disk, and only meta.properties was rewritten, set \
         directory.id in that file to the id in the voter set",
        Step::Nothing,
    ),
];

/// The remedy of one finding.
#[derive(Debug)]
pub(crate) struct Advice {
    steps: Vec<Step>,
    paths: Vec<String>,
}

impl Advice {
    /// Returns the remedies of an answer that involve other nodes. Panics on an unknown sentence.
    pub(crate) fn parse_all(answer: &Value) -> Vec<Self> {
        let find = |sentence: &str| {
            let known = SENTENCES.iter().find(|(text, _)| *text == sentence);
            known.map(|(_, step)| *step)
        };
        let advice = |finding: &Value| {
            let remedy = finding["remedy"].as_str()?;
            let sentences = remedy.trim_end_matches('.').split(". ");
            let steps: Vec<Option<Step>> = sentences.map(find).collect();
            let is_action = |step: &Option<Step>| step.is_some_and(|step| step != Step::Nothing);
            steps.iter().any(is_action).then(|| Self {
                steps: Option::from_iter(steps)
                    .unwrap_or_else(|| panic!("no trial has followed all of: {remedy}")),
                paths: serde_json::from_value(finding["paths"].clone()).unwrap(),
            })
        };
        let findings = answer["findings"].as_array().unwrap();
        findings.iter().filter_map(advice).collect()
    }
}

/// An operator with one damaged node.
pub(crate) struct Operator<'a> {
    pub(crate) cluster: &'a mut Cluster,
    pub(crate) ledger: &'a mut Ledger,
    pub(crate) node: u32,
    /// What was done besides starting nodes, for the table.
    pub(crate) done: Vec<&'static str>,
}

impl Operator<'_> {
    /// Follows the advice, and starts the node. Returns false if a precondition fails.
    pub(crate) fn follow(&mut self, all: &[Advice]) -> bool {
        let steps = all.iter().flat_map(|advice| {
            let steps = advice.steps.iter();
            steps.map(|step| (*step, &advice.paths[..]))
        });
        for (step, paths) in steps {
            if !self.perform(step, paths) {
                return false;
            }
        }
        self.cluster.start(&self.cluster.nodes());
        true
    }

    fn perform(&mut self, step: Step, paths: &[String]) -> bool {
        match step {
            // Several findings may have steps. The node starts after all of them.
            Step::Nothing | Step::StartLast => {}
            Step::Wait => return self.has_other_leaders(),
            Step::CheckTopics => {
                let partitions = self.ledger.describe(self.cluster);
                return partitions.keys().eq(&self.ledger.partitions);
            }
            Step::CheckReplica => {
                return self
                    .affected_partitions(paths)
                    .iter()
                    .all(|row| self.has_intact_leader(row));
            }
            Step::CopyTopicId => {
                for path in paths {
                    let name = partition_in(path).unwrap();
                    let other = self.other_broker();
                    self.run(&format!(
                        "cp ../n{other}/d?/{name}/partition.metadata {path}"
                    ));
                }
            }
            Step::DropPartition => {
                for name in self.affected_partitions(paths).into_keys() {
                    self.run(&format!("mv d?/{name} $(mktemp -dp .)"));
                }
            }
            Step::DropLog => self.run_from_guide("mv "),
            Step::DropVote => self.run(&format!("mv {LOG}/quorum-state $(mktemp -dp .)")),
            Step::CopyLog if self.leaderless(&[]).is_empty() => {}
            Step::CopyLog => self.copy_log(),
            Step::Format => self.run_from_guide("krabka-format kafka-storage format "),
            Step::ReplaceVoter => self.replace_voter(),
        }
        true
    }

    fn has_other_leaders(&mut self) -> bool {
        if self.cluster.is_stopped() {
            return false;
        }
        self.ledger.call(self.cluster, "quorum", &json!({}));
        let partitions = until("the node to lead nothing", || {
            let all = self.affected_partitions(&[]);
            all.values()
                .all(|row| row.leader() != Some(self.node))
                .then_some(all)
        });
        partitions
            .values()
            .all(|row| row.leader().is_some() || row.replicas.len() == 1)
    }

    fn other_broker(&self) -> u32 {
        let mut brokers = self.cluster.brokers().into_iter();
        brokers.find(|id| *id != self.node).unwrap()
    }

    /// Runs a script in the directory of the node.
    fn run(&self, script: &str) {
        let script = format!("set -e; cd n{}; {script}", self.node);
        self.cluster.home.bash(&script).assert_output(0, "");
    }

    /// Runs the code block of the guides that begins with `prefix`, on this node's paths.
    fn run_from_guide(&self, prefix: &str) {
        let sections = [
            guide::section(&guide::read("restore"), "Bring back one node"),
            guide::section(&guide::read("format"), "Replace a lost disk"),
        ]
        .concat();
        let mut blocks = sections
            .split("```")
            .filter_map(|block| block.strip_prefix("sh\n"));
        let block = blocks
            .find(|block| block.starts_with(prefix))
            .expect(prefix);
        let node = self.node;
        let other = self.other_broker();
        let mut script = block
            .replace("scp ", "cp ")
            .replace("node-1:var/lib/kafka/data", &format!("n{other}/d1"))
            .replace("var/lib/kafka/data", &format!("n{node}/d1"))
            .replace("var/lib/kafka", &format!("n{node}"))
            .replace("server.properties", &format!("node-{node}.properties"))
            .replace("--replaced-nodes 3", &format!("--replaced-nodes {node}"))
            .replace("$CLUSTER_ID", CLUSTER_ID)
            .replace("4.3.1", self.cluster.release.version());
        if self.cluster.quorum == Quorum::Static {
            script = script.replace("--no-initial-controllers", "");
        }
        self.cluster.run(&script);
    }

    /// Returns the partitions that the paths name, or else all those of the node.
    fn affected_partitions(&mut self, paths: &[String]) -> BTreeMap<String, Partition> {
        let named: Vec<&str> = paths.iter().filter_map(|path| partition_in(path)).collect();
        let mut all = self.ledger.describe(self.cluster);
        all.retain(|name, row| {
            row.replicas.contains(&self.node) && (named.is_empty() || named.contains(&&**name))
        });
        all
    }

    fn leaderless(&mut self, paths: &[String]) -> Vec<String> {
        let mut damaged = self.affected_partitions(paths);
        damaged.retain(|_, row| row.leader().is_none());
        damaged.into_keys().collect()
    }

    fn has_intact_leader(&self, (name, row): (&String, &Partition)) -> bool {
        let verify = |leader| format!("krabka-format dump --verify n{leader}/d?/{name}");
        let leader = row.leader();
        leader.is_some_and(|leader| self.cluster.home.bash(&verify(leader)).exit == 0)
    }

    fn copy_log(&mut self) {
        self.run_from_guide("scp ");
        self.done.push("copied log");
    }

    fn replace_voter(&mut self) {
        self.cluster.start(&self.cluster.nodes());
        let node = self.node;
        let id = self.node.to_string();
        let voters = self.ledger.call(self.cluster, "quorum", &json!({}));
        let old_id = format!("-d={}", voters[&id]["directoryId"].as_str().unwrap());
        let remove = ["remove-controller", "-i", &id, &old_id];
        self.cluster.metadata_quorum(node, &remove);
        self.cluster.metadata_quorum(node, &["add-controller"]);
        let now = self.ledger.call(self.cluster, "quorum", &json!({}));
        assert_eq!(now.as_object().unwrap().len(), VOTERS.len(), "{now}");
        assert_ne!(now[&id]["directoryId"], voters[&id]["directoryId"]);
        self.done.push("replaced voter");
    }
}

fn partition_in(path: &str) -> Option<&str> {
    let is_partition = |name: &&str| name.starts_with("ledger-") || name.starts_with("__consumer_");
    path.split('/').find(is_partition)
}
