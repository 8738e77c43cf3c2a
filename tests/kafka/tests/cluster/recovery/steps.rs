//! Follows the steps that `quorum` prints, up to the start of the nodes.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde_json::Value;

use super::Disaster;
use crate::base::ask_quorum;
use crate::cluster::{Cluster, VOTERS};

/// What `quorum` gets to see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Evidence {
    Directories,
    /// The answers of runs on single nodes.
    Reports,
}

impl Evidence {
    /// Returns the arguments of `quorum` for a node.
    pub(super) fn of(self, cluster: &Cluster, id: u32) -> String {
        let directories = cluster.log_directories(id);
        if self == Self::Directories {
            return directories.join(" ");
        }
        let report = format!("aside/node-{id}.json");
        let answer = ask_quorum(cluster, &format!("--log-dir {}", directories.join(",")));
        cluster.home.write(&report, answer.to_string());
        report
    }
}

/// What the operator asks `quorum`.
pub(super) struct Question {
    survivors: Vec<u32>,
    evidence: Evidence,
    flags: Vec<String>,
}

impl Question {
    pub(super) const fn about(survivors: Vec<u32>) -> Self {
        Self {
            survivors,
            evidence: Evidence::Directories,
            flags: Vec::new(),
        }
    }

    pub(super) fn by(self, evidence: Evidence) -> Self {
        Self { evidence, ..self }
    }

    pub(super) fn with(mut self, flag: &str) -> Self {
        self.flags.push(flag.into());
        self
    }
}

/// The result of the commands.
#[derive(Debug, Default)]
pub(super) struct Restored {
    /// The answer that had the steps.
    pub(super) plan: Value,
    /// The nodes that got a restored log.
    pub(super) nodes: Vec<u32>,
    /// The member `restored` of each run's report.
    pub(super) report: Value,
}

#[derive(Debug, Deserialize)]
struct Step {
    text: String,
    nodes: Vec<u32>,
    command: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Act {
    /// It is so already, or a trial does it after the start.
    Nothing,
    BackUp,
    CopySource,
    CopyAnswers,
    MoveLogAside,
    FormatLostNode,
    FormatController,
    FormatBesidePartitions,
    Compare,
    /// The settings have these addresses already.
    CheckAddresses,
    Start,
}

/// A part of the text of every step.
const TEXTS: [(&str, Act); 16] = [
    ("Stop all nodes", Act::Nothing),
    ("These nodes count as lost", Act::Nothing),
    ("back up all log directories", Act::BackUp),
    (
        "Copy meta.properties and __cluster_metadata-0",
        Act::CopySource,
    ),
    ("set REPORTS to that directory", Act::CopyAnswers),
    ("all have the same restored log", Act::Compare),
    ("Running clients go on", Act::Nothing),
    ("Move its old metadata log aside", Act::MoveLogAside),
    ("its new, empty log directories", Act::FormatLostNode),
    ("Make it the only log directory", Act::FormatController),
    ("set metadata.log.dir to it", Act::FormatBesidePartitions),
    ("set controller.quorum.voters=", Act::CheckAddresses),
    (
        "into controller.quorum.bootstrap.servers",
        Act::CheckAddresses,
    ),
    ("in any order", Act::Start),
    ("undo that with kafka-configs", Act::Nothing),
    ("remove the copies", Act::Nothing),
];

struct Operator<'a> {
    cluster: &'a mut Cluster,
    survivors: Vec<u32>,
    source: u32,
    /// The survivors' files, as they have to stay.
    untouched: String,
    /// The files of each restored log.
    logs: BTreeSet<String>,
    restored: Restored,
}

/// Moves the lost disks to `aside/lost`.
pub(super) fn lose(cluster: &Cluster, disaster: Disaster) -> Question {
    let lost = disaster.lost_nodes();
    let mut survivors = cluster.nodes();
    survivors.retain(|id| !lost.contains(id));
    let mut question = Question::about(survivors);
    cluster.run("rm -rf aside/lost; mkdir aside/lost");
    for id in &lost {
        cluster.run(&format!("mv n{id} aside/lost"));
        if !VOTERS.contains(id) {
            question = question.with(&format!("--lost-brokers {id}"));
        }
    }
    question
}

/// Lets the disaster happen, and restores.
pub(super) fn follow(cluster: &mut Cluster, disaster: Disaster, evidence: Evidence) -> Restored {
    let mut question = lose(cluster, disaster).by(evidence);
    if disaster == Disaster::AddressesChanged {
        cluster.change_addresses();
        question = question.with(&format!("--new-addresses {}", cluster.voters()));
    }
    ask_and_follow(cluster, &question)
}

/// Restores by the printed steps. The backups are then in `aside/kept`.
pub(super) fn ask_and_follow(cluster: &mut Cluster, question: &Question) -> Restored {
    cluster.run("cd aside; rm -rf kept from reports; mkdir kept");
    let survivors = question.survivors.clone();
    let untouched = files_of(cluster, &survivors);
    let mut arguments = question.flags.clone();
    arguments.extend(
        survivors
            .iter()
            .map(|id| question.evidence.of(cluster, *id)),
    );
    let answer = ask_quorum(cluster, &arguments.join(" "));
    let steps = Vec::<Step>::deserialize(&answer["recovery"]["steps"]).unwrap_or_default();
    let starts = |step: &Step| act_of(step) == Act::Start;
    assert!(steps.iter().any(starts), "{answer:#}");
    let mut operator = Operator {
        cluster,
        survivors,
        source: u32::deserialize(&answer["recovery"]["survivor"]).unwrap(),
        untouched,
        logs: BTreeSet::new(),
        restored: Restored::default(),
    };
    for step in &steps {
        operator.take(step);
    }
    assert!(operator.logs.len() <= 1, "{:#?}", operator.logs);
    if !operator.restored.nodes.is_empty() {
        for member in ["losses", "keptTopics", "strayTopics", "unseenBrokers"] {
            let (planned, done) = (&answer["recovery"], &operator.restored.report);
            assert_eq!(
                planned[member], done[member],
                "the plan names other {member}"
            );
        }
    }
    operator.restored.plan = answer;
    operator.restored
}

fn act_of(step: &Step) -> Act {
    let known = TEXTS.iter().find(|(text, _)| step.text.contains(text));
    let (_, act) = known.unwrap_or_else(|| panic!("no trial has followed: {step:?}"));
    *act
}

/// Lists the entries of the nodes' log directories, and each file's time and digest.
fn files_of(cluster: &Cluster, ids: &[u32]) -> String {
    let list = |id: &u32| {
        cluster.run(&format!(
            "find n{id}/d? -printf '%p %m\\n' -type f -printf '%p %T@\\n' -exec sha256sum {{}} + | sort"
        ))
    };
    ids.iter().map(list).collect()
}

impl Operator<'_> {
    fn take(&mut self, step: &Step) {
        let act = act_of(step);
        let node = || step.nodes[0];
        let folder = || self.cluster.directory(node());
        match act {
            Act::Nothing => assert_eq!(step.command, None),
            Act::BackUp => {
                for id in &self.survivors {
                    self.cluster.run(&format!("cp -a n{id} aside/kept"));
                }
            }
            Act::CopySource => {
                let source = &self.cluster.log_directories(self.source)[0];
                self.cluster.run(&format!(
                    "mkdir -m 700 aside/from
                     cp -r {source}/{{meta.properties,__cluster_metadata-0}} aside/from"
                ));
            }
            Act::CopyAnswers => {
                self.cluster.run("mkdir aside/reports");
                for id in &step.nodes {
                    let answer = Evidence::Reports.of(self.cluster, *id);
                    self.cluster.run(&format!("cp {answer} aside/reports"));
                }
            }
            Act::Compare => {
                let all = self.cluster.nodes().into_iter();
                let all: Vec<_> = all
                    .map(|id| Evidence::Reports.of(self.cluster, id))
                    .collect();
                let answer = ask_quorum(self.cluster, &all.join(" "));
                assert_eq!(answer["exitCode"], 0, "{answer:#}");
                assert_eq!(answer["canElect"], true, "{answer:#}");
            }
            Act::MoveLogAside => {
                self.run(step, "", "");
                self.untouched = files_of(self.cluster, &self.survivors);
            }
            Act::FormatLostNode => self.format(step, &format!("{0}/d1,{0}/d2", folder())),
            Act::FormatController | Act::FormatBesidePartitions => {
                let new = format!("{}/new", folder());
                self.format(step, &new);
                let key = match act {
                    Act::FormatController => "log.dirs",
                    _ => "metadata.log.dir",
                };
                self.cluster.set(node(), key, &new);
            }
            Act::CheckAddresses => assert!(step.text.contains(&self.cluster.voters())),
            Act::Start => assert_eq!(step.nodes, self.cluster.nodes()),
        }
        let now = files_of(self.cluster, &self.survivors);
        assert_eq!(now, self.untouched, "a survivor has changed: {step:?}");
    }

    fn run(&self, step: &Step, directories: &str, flags: &str) -> String {
        let folder = self.cluster.directory(step.nodes[0]);
        let command = step.command.as_ref().unwrap();
        self.cluster.run(&format!(
            "FROM=$PWD/aside/from REPORTS=$PWD/aside/reports DIR={directories} KEPT={folder}/d1,{folder}/d2
             {command} {flags}"
        ))
    }

    fn format(&mut self, step: &Step, directories: &str) {
        let report: Value = serde_json::from_str(&self.run(step, directories, "--json")).unwrap();
        self.restored.report = report["restored"].clone();
        self.restored.nodes.push(step.nodes[0]);
        let first = directories.split(',').next().unwrap();
        let digests = format!("cd {first}/__cluster_metadata-0; sha256sum *");
        self.logs.insert(self.cluster.run(&digests));
    }
}
