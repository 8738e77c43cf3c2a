//! The report of one node: its summary, and what the rules have found on its machine. It stands in
//! for the directory on the machine that compares the nodes.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::bootstrap::ask_doctor;
use krabka_format_formatter::diagnostics::{Consequence, Detail, Finding, Problem, problems};
use krabka_format_formatter::shown::Shown;
use serde::{Deserialize, Serialize};

use super::Quorum;
use crate::node::{Assignments, Coverage, Holdings, LoadedLog, Replica, Summary};
use crate::remedy::metadata_log::report_again;
use crate::remedy::peers::Peers;

problems! {
    report_unusable(why: Detail<'_>) => ReportUnusable,
        "is not a directory, and cannot be used as the report of a node: {why}";
}

/// All that `quorum` knows of one node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Report {
    pub(crate) summary: Summary,
    /// True if the end of the log, or the node's vote, may be other than the summary says.
    is_flawed: bool,
    /// Only the checksums of reports before version 3 need this.
    peers: BTreeMap<i32, Peers>,
    findings: Vec<Reported>,
    /// Only a broker has these, and no report of version 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) partitions: Option<Partitions>,
}

/// What all log directories of a broker show.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Partitions {
    pub(crate) holdings: Holdings,
    /// The findings of `doctor` with which the node starts. A restore takes account of them.
    pub(crate) findings: Vec<Counted>,
    /// The first finding of each kind with which it does not. A report has them among the node's own.
    #[serde(skip)]
    pub(super) fatal: Vec<Finding>,
}

/// The findings of one kind. The message is that of the first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Counted {
    first: Reported,
    pub(crate) count: u64,
}

/// What is known about the nodes beside their metadata log directories, by their numbers.
#[derive(Debug, Default)]
pub(crate) struct Told {
    /// Those of the nodes that are reports.
    pub(crate) judgements: BTreeMap<usize, Judgement>,
    pub(crate) partitions: BTreeMap<usize, Partitions>,
    /// Those of the nodes that are reports.
    pub(crate) assignments: BTreeMap<usize, Assignments>,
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
}

impl Told {
    pub(super) const fn new() -> Self {
        Self {
            judgements: BTreeMap::new(),
            partitions: BTreeMap::new(),
            assignments: BTreeMap::new(),
        }
    }
}

impl Reported {
    fn of(finding: &Finding) -> Self {
        Self {
            code: finding.code(),
            consequence: finding.consequence(),
            message: finding.message(),
        }
    }

    /// The message names the files on the node's machine, so it begins with the given path.
    fn finding(&self, path: &str) -> Finding {
        let problem = Problem::of_error(self.code, &Shown(&self.message));
        self.consequence.within(path, problem)
    }
}

impl Counted {
    pub(crate) fn finding(&self, path: &str) -> Finding {
        self.first.finding(path)
    }
}

impl Partitions {
    pub(crate) fn add(&mut self, finding: Finding) {
        let (code, consequence) = (finding.code(), finding.consequence());
        if matches!(consequence, Consequence::Fails | Consequence::NeedsFormat) {
            if self.fatal.iter().all(|known| known.code() != code) {
                self.fatal.push(finding);
            }
            return;
        }
        let mut kinds = self.findings.iter_mut();
        match kinds.find(|kind| kind.first.code == code && kind.first.consequence == consequence) {
            Some(kind) => kind.count = kind.count.saturating_add(1),
            None => self.findings.push(Counted {
                first: Reported::of(&finding),
                count: 1,
            }),
        }
    }
}

/// Returns the partitions of a log that is at hand, and was replayed.
pub(crate) fn assignments_in_log(replica: &Replica) -> Option<Assignments> {
    if replica.summary.coverage != Coverage::Whole {
        return None;
    }
    let image = replica.node.log.as_ref().and_then(LoadedLog::image)?;
    Assignments::of(&image.metadata.topics)
}

impl Report {
    pub(crate) fn of(quorum: &Quorum<'_>, replica: &Replica) -> Self {
        Self {
            summary: replica.summary.clone(),
            is_flawed: quorum.is_flawed(replica),
            peers: BTreeMap::new(),
            findings: quorum
                .findings_on(replica)
                .iter()
                .map(Reported::of)
                .collect(),
            partitions: quorum.partitions_of(replica).cloned(),
        }
    }

    pub(crate) fn judgement(&self, path: &str) -> Judgement {
        let finding = |reported: &Reported| {
            let remedy = (reported.code != Code::NodeRunning).then(ask_doctor);
            reported.finding(path).with(remedy)
        };
        Judgement {
            findings: self.findings.iter().map(finding).collect(),
            is_flawed: self.is_flawed,
        }
    }
}

impl Judgement {
    /// The node is then unknown, and so never counts as lost.
    pub(crate) fn of_unusable(path: &str, why: Detail<'_>) -> Self {
        let finding = Consequence::Unknown.at(path, report_unusable(why));
        Self {
            findings: [finding.with(report_again())].into(),
            ..Self::default()
        }
    }
}
