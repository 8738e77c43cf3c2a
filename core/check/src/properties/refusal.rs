//! The refusal of a configuration or of a command, in the words of Kafka's tool.

use alloc::format;
use alloc::string::{String, ToString as _};
use core::fmt::Display;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::format::Remark;

use super::dialect::Dialect;

/// The reason why a command of `kafka-storage` ends.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Refusal {
    /// The code of the cause.
    pub code: Code,
    /// The message.
    pub text: String,
    /// False if Kafka's tool may accept what is refused.
    is_kafkas: bool,
    /// True if the cause is a Kafka version after the known ones.
    is_about_newer_kafka: bool,
    /// The name of the rule that has made the refusal.
    pub(crate) rule: Option<&'static str>,
}

impl Refusal {
    /// Creates a refusal that Kafka's tool has too.
    pub fn new(code: Code, text: impl Display) -> Self {
        Self {
            code,
            text: text.to_string(),
            is_kafkas: true,
            is_about_newer_kafka: false,
            rule: None,
        }
    }

    /// Marks a refusal of something that Kafka's tool may accept.
    #[must_use]
    pub fn only_ours(mut self) -> Self {
        self.is_kafkas = false;
        self
    }

    #[must_use]
    pub(super) fn about_newer_kafka(mut self) -> Self {
        self.is_about_newer_kafka = true;
        self
    }

    /// Returns whether the cause is a Kafka version after the known ones.
    #[doc(hidden)]
    pub fn is_about_newer_kafka(&self) -> bool {
        self.is_about_newer_kafka
    }

    /// Returns the note of a command that continues nevertheless.
    pub fn waived(&self, why: &str) -> Remark {
        let text = self.text.trim_end_matches('.');
        Remark::new(
            Code::RefusalWaived,
            format!("{text}. The command continues, since {why}."),
        )
    }

    /// Returns whether this version of Kafka's tool is known to refuse too.
    pub(crate) fn is_certain_of(&self, dialect: Dialect) -> bool {
        // Kafka 3.x also has the versions from 3.3-IV0 to 3.3-IV2.
        let is_of_version = matches!(
            self.code,
            Code::UnknownRelease | Code::UnknownMetadataVersion
        );
        let may_know_version = is_of_version && dialect.release.node().reads_levels_before_3_3_iv3;
        self.is_kafkas && dialect.is_compared() && !may_know_version
    }
}

impl From<Problem> for Refusal {
    fn from(problem: Problem) -> Self {
        Self {
            rule: problem.rule().map(|rule| rule.name),
            ..Self::new(problem.code(), problem.text())
        }
    }
}

impl From<ConfigFinding> for Refusal {
    fn from(finding: ConfigFinding) -> Self {
        Self {
            is_kafkas: finding.is_kafkas(),
            rule: finding.rule().map(|rule| rule.name),
            ..Self::new(finding.code(), finding.text())
        }
    }
}
