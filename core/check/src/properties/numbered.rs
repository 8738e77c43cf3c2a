//! The findings of commit e6c78285's interface, whose place is the number of a line.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, History, Place, Suspicion};
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Problem;

use super::refusal::Refusal;

/// The refusal of a `server.properties`, and the line that it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RefusedLine {
    /// The number of the line, from 1. The first line stands for the whole file.
    pub line: usize,
    /// The reason.
    pub refusal: Refusal,
}

/// A note on a value that Kafka understands in another way than its author may have meant.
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
    pub(crate) fn of(finding: ConfigFinding) -> Self {
        let line = finding.place().number();
        Self {
            line,
            refusal: finding.into(),
        }
    }

    pub(crate) fn into_finding(self, place: &Place) -> ConfigFinding {
        let Refusal { code, text, .. } = self.refusal;
        ConfigFinding::new(place, Problem::of_error(code, &text))
    }
}

impl From<RefusedLine> for Refusal {
    fn from(refused: RefusedLine) -> Self {
        refused.refusal
    }
}

/// Lists findings with their lines. The suspicions count as at a first start.
pub(crate) fn lines_of(findings: &[ConfigFinding], suspicions: &[Suspicion]) -> Vec<RefusedLine> {
    let suspicions = suspicions.iter().cloned();
    let judged = suspicions.filter_map(|suspicion| suspicion.judge(&History::default()));
    let all = findings.iter().cloned().chain(judged);
    all.map(RefusedLine::of).collect()
}
