//! The error that rejects a configuration or a command, worded as in Kafka's `kafka-storage`.

use alloc::format;
use alloc::string::{String, ToString as _};
use core::fmt::Display;

use krabka_format_formatter::{Code, Note};

use super::dialect::Dialect;
use crate::finding::{ConfigFinding, ConfigProblem};

/// An error that stops a `kafka-storage` command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// The code of the cause.
    pub code: Code,
    /// The message.
    pub text: String,
    /// True if Kafka's own tool refuses the same input. False if it may accept it.
    kafka_also_refuses: bool,
    /// If the cause is a Kafka version newer than this program knows: the message without its
    /// advice, which applies only to a format.
    pub(super) newer_kafka: Option<String>,
    /// The name of the rule that produced the refusal.
    pub(crate) rule: Option<&'static str>,
}

impl Refusal {
    /// Creates the refusal of an input that Kafka's own tool also refuses.
    pub fn new(code: Code, text: impl Display) -> Self {
        Self {
            code,
            text: text.to_string(),
            kafka_also_refuses: true,
            newer_kafka: None,
            rule: None,
        }
    }

    /// Marks the refusal as specific to this program: Kafka's own tool may accept the input.
    #[must_use]
    pub fn only_ours(mut self) -> Self {
        self.kafka_also_refuses = false;
        self
    }

    #[must_use]
    pub(super) fn about_newer_kafka(mut self, without_advice: String) -> Self {
        self.newer_kafka = Some(without_advice);
        self
    }

    /// Returns whether the cause is a Kafka version newer than this program knows.
    pub fn is_about_newer_kafka(&self) -> bool {
        self.newer_kafka.is_some()
    }

    /// Turns the refusal into a note that the command continues anyway, for the reason `why`.
    pub fn waived(&self, why: &str) -> Note {
        let text = self.text.trim_end_matches('.');
        Note::new(
            Code::RefusalWaived,
            format!("{text}. The command continues, since {why}."),
        )
    }

    /// Returns whether the tool that this program replaces has the same refusal.
    pub const fn applies_to_other_tool(&self) -> bool {
        self.kafka_also_refuses
    }

    /// Returns whether this version of Kafka's tool is known to refuse too.
    pub(crate) fn is_confirmed_for(&self, dialect: Dialect) -> bool {
        // Kafka 3.x also accepts the metadata versions 3.3-IV0 to 3.3-IV2, which this program
        // lacks.
        let is_about_version = matches!(
            self.code,
            Code::UnknownRelease | Code::UnknownMetadataVersion
        );
        let may_know_version =
            is_about_version && dialect.release.node().reads_levels_before_3_3_iv3;
        self.kafka_also_refuses && dialect.has_verified_refusals() && !may_know_version
    }
}

impl From<ConfigProblem> for Refusal {
    fn from(problem: ConfigProblem) -> Self {
        Self {
            rule: problem.rule().map(|rule| rule.name),
            ..Self::new(problem.code(), problem.text())
        }
    }
}

impl From<ConfigFinding> for Refusal {
    fn from(finding: ConfigFinding) -> Self {
        Self {
            kafka_also_refuses: finding.is_rejected_by_kafka(),
            rule: finding.rule().map(|rule| rule.name),
            ..Self::new(finding.code(), finding.text())
        }
    }
}
