//! The report of one node: its summary, and what the rules have found on its machine. It stands in
//! for the directory on the machine that compares the nodes.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{Quorum, brokers};
use crate::Code;
use crate::node::{Replica, Summary};
use crate::problems::{Detail, Problem, quorum as problem};
use crate::remedy::metadata_log::{ask_doctor, report_again};
use crate::remedy::peers::Peers;
use crate::rules::{Consequence, Finding};
use crate::shown::Shown;

/// All that `quorum` knows of one node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Report {
    pub(crate) summary: Summary,
    /// True if the end of the log, or the node's vote, may be other than the summary says.
    is_flawed: bool,
    /// For each broker with partitions, the worst state of their other replicas.
    peers: BTreeMap<i32, Peers>,
    findings: Vec<Reported>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Reported {
    code: Code,
    consequence: Consequence,
    message: String,
}

/// What one node shows by itself.
#[derive(Debug, Clone, Default)]
pub(crate) struct Judgement {
    pub(super) findings: Vec<Finding>,
    pub(super) is_flawed: bool,
    /// `None` if the log is at hand, and is asked only when needed.
    pub(super) peers: Option<BTreeMap<i32, Peers>>,
}

impl Report {
    pub(crate) fn of(quorum: &Quorum<'_>, replica: &Replica) -> Self {
        let reported = |finding: &Finding| Reported {
            code: finding.code(),
            consequence: finding.consequence(),
            message: finding.message(),
        };
        Self {
            summary: replica.summary.clone(),
            is_flawed: quorum.is_flawed(replica),
            peers: brokers::peers_in_log(replica),
            findings: quorum.findings_on(replica).iter().map(reported).collect(),
        }
    }

    /// The messages name the files on the node's machine, so each begins with the report's path.
    pub(crate) fn judgement(&self, path: &str) -> Judgement {
        let finding = |reported: &Reported| {
            let problem = Problem::of_error(reported.code, &Shown(&reported.message));
            let remedy = (reported.code != Code::NodeRunning).then(ask_doctor);
            reported.consequence.within(path, problem).with(remedy)
        };
        Judgement {
            findings: self.findings.iter().map(finding).collect(),
            is_flawed: self.is_flawed,
            peers: Some(self.peers.clone()),
        }
    }
}

impl Judgement {
    /// The node is then unknown, and so never counts as lost.
    pub(crate) fn of_unusable(path: &str, why: Detail<'_>) -> Self {
        let finding = Consequence::Unknown.at(path, problem::report_unusable(why));
        Self {
            findings: [finding.with(report_again())].into(),
            ..Self::default()
        }
    }
}
