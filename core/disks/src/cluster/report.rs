//! The *report* of one node: a summary of its disks, and the findings from its machine. `quorum`
//! accepts a report in place of a directory, so that nodes on different machines can be compared.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::bootstrap::run_doctor_remedy;
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DoctorEffect, declare_rules,
};
use krabka_format_formatter::internal::shown::Shown;
use serde::{Deserialize, Serialize};

use super::Quorum;
use crate::node::{Assignments, Coverage, Holdings, LoadedLog, Replica, Summary};
use crate::remedy::metadata_log::report_again;
use crate::remedy::peers::Peers;

declare_rules! {
    fn report_unusable(why: Detail<'_>) {
        code: ReportUnusable,
        doctor: Unknown,
        message: "is not a directory, and cannot be used as the report of a node: {why}",
        meaning: "A report is corrupt, too large, or not the output of `quorum --json` for one \
                  node in a supported format.",
        advice: "Run `quorum --json` on that node again, with this krabka-format release.",
    }
}

/// Everything that `quorum` needs to know about one node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Report {
    pub(crate) summary: Summary,
    /// True if a damaged or missing file makes the summary's log end or vote unreliable.
    is_flawed: bool,
    /// Unused, but covered by the checksum of reports before version 3.
    peers: BTreeMap<i32, Peers>,
    findings: Vec<Reported>,
    /// `None` unless the node is a broker. Reports of version 1 lack this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) partitions: Option<Partitions>,
}

/// The result of scanning all log directories of a broker.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Partitions {
    pub(crate) holdings: Holdings,
    /// The findings of `doctor` that do not stop the node. A restore takes them into account.
    pub(crate) findings: Vec<Counted>,
    /// The first finding of each code that stops the node. A report stores these in its own
    /// `findings`.
    #[serde(skip)]
    pub(super) fatal: Vec<Diagnostic>,
}

/// The number of findings with the same code and consequence, and the first of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Counted {
    first: Reported,
    pub(crate) count: u64,
}

/// Facts that come from reports or from scanning partitions, rather than from a local metadata log
/// directory. Each map is keyed by the node's position among the given nodes.
#[derive(Debug, Default)]
pub(crate) struct NodeDetails {
    /// The diagnoses that were read from reports.
    pub(crate) diagnoses: BTreeMap<usize, NodeDiagnosis>,
    pub(crate) partitions: BTreeMap<usize, Partitions>,
    /// The partition assignments that were read from reports.
    pub(crate) assignments: BTreeMap<usize, Assignments>,
}

/// A finding as a report stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Reported {
    code: Code,
    consequence: DoctorEffect,
    message: String,
}

/// The result of checking one node in isolation.
#[derive(Debug, Clone, Default)]
pub(crate) struct NodeDiagnosis {
    pub(super) findings: Vec<Diagnostic>,
    pub(super) is_flawed: bool,
}

impl NodeDetails {
    pub(super) const fn new() -> Self {
        Self {
            diagnoses: BTreeMap::new(),
            partitions: BTreeMap::new(),
            assignments: BTreeMap::new(),
        }
    }
}

impl Reported {
    fn new(finding: &Diagnostic) -> Self {
        Self {
            code: finding.code(),
            consequence: finding.doctor_effect(),
            message: finding.message(),
        }
    }

    /// Converts back to a finding. The message names files on the node's own machine, so it is
    /// prefixed with `path`, under which the user gave the node.
    fn finding(&self, path: &str) -> Diagnostic {
        let problem = Diagnostic::new(self.code, Shown(&self.message));
        problem.in_directory(path).with_effect(self.consequence)
    }
}

impl Counted {
    pub(crate) fn finding(&self, path: &str) -> Diagnostic {
        self.first.finding(path)
    }
}

impl Partitions {
    pub(crate) fn add(&mut self, finding: Diagnostic) {
        let code = finding.code();
        let consequence = finding.doctor_effect();
        if matches!(consequence, DoctorEffect::Fails | DoctorEffect::NeedsFormat) {
            if self.fatal.iter().all(|known| known.code() != code) {
                self.fatal.push(finding);
            }
            return;
        }
        let mut kinds = self.findings.iter_mut();
        match kinds.find(|kind| kind.first.code == code && kind.first.consequence == consequence) {
            Some(kind) => kind.count = kind.count.saturating_add(1),
            None => self.findings.push(Counted {
                first: Reported::new(&finding),
                count: 1,
            }),
        }
    }
}

/// Returns the partition assignments from a node's metadata log, if the log is local and was fully
/// replayed.
pub(crate) fn assignments_in_log(replica: &Replica) -> Option<Assignments> {
    if replica.summary.coverage != Coverage::Whole {
        return None;
    }
    let image = replica.node.log.as_ref().and_then(LoadedLog::image)?;
    Assignments::from_topics(&image.metadata.topics)
}

impl Report {
    pub(crate) fn new(quorum: &Quorum<'_>, replica: &Replica) -> Self {
        Self {
            summary: replica.summary.clone(),
            is_flawed: quorum.is_flawed(replica),
            peers: BTreeMap::new(),
            findings: quorum
                .findings_on(replica)
                .iter()
                .map(Reported::new)
                .collect(),
            partitions: quorum.partitions_of(replica).cloned(),
        }
    }

    pub(crate) fn diagnosis(&self, path: &str) -> NodeDiagnosis {
        let finding = |reported: &Reported| {
            let remedy = (reported.code != Code::NodeRunning).then(run_doctor_remedy);
            reported.finding(path).with(remedy)
        };
        NodeDiagnosis {
            findings: self.findings.iter().map(finding).collect(),
            is_flawed: self.is_flawed,
        }
    }
}

impl NodeDiagnosis {
    /// Describes a file that is not a valid report. The node's state is then unknown, so it never
    /// counts as lost.
    pub(crate) fn unusable_report(path: &str, reason: Detail<'_>) -> Self {
        let finding = report_unusable(reason).at_path(path);
        Self {
            findings: [finding.with(report_again())].into(),
            ..Self::default()
        }
    }
}
