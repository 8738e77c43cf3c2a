//! The finding types of the 0.2.0 API, which are located by a bare line number. `ConfigFinding`
//! replaces them since 0.3.0.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{
    ClusterFacts, ConfigFinding, ConfigProblem, Place, Suspicion,
};
use krabka_format_formatter::Code;

use super::refusal::Refusal;

/// An error in a `server.properties`, with its line.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RefusedLine {
    /// The line number, from 1. An error about the whole file has line 1.
    pub line: usize,
    /// The reason.
    pub refusal: Refusal,
}

/// A note that Kafka may read a value differently than its author intended.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ValueNote {
    /// The number of the line, from 1.
    pub line: usize,
    /// The message.
    pub text: String,
}

impl ValueNote {
    /// The code of all these notes.
    pub const CODE: Code = Code::ValueAsTyped;
}

impl RefusedLine {
    pub(crate) fn from_finding(finding: ConfigFinding) -> Self {
        let line = finding.place().number();
        Self {
            line,
            refusal: finding.into(),
        }
    }

    pub(crate) fn into_finding(self, place: &Place) -> ConfigFinding {
        let Refusal { code, text, .. } = self.refusal;
        ConfigFinding::new(place, ConfigProblem::from_error(code, &text))
    }
}

impl From<RefusedLine> for Refusal {
    fn from(refused: RefusedLine) -> Self {
        refused.refusal
    }
}

/// Converts findings for the 0.2.0 API. Those that depend on the disks assume a first start.
pub(crate) fn to_refused_lines(
    findings: &[ConfigFinding],
    suspicions: &[Suspicion],
) -> Vec<RefusedLine> {
    let suspicions = suspicions.iter().cloned();
    let resolved = suspicions.filter_map(|suspicion| suspicion.resolve(&ClusterFacts::default()));
    let all = findings.iter().cloned().chain(resolved);
    all.map(RefusedLine::from_finding).collect()
}
