//! A finding about a configuration: its problem, its location and its consequence for the node.

use alloc::boxed::Box;
use alloc::format;
use alloc::sync::Arc;
use core::fmt::Display;

use krabka_format_formatter::internal::Severity as NoteSeverity;
use krabka_format_formatter::internal::diagnostics::Consequence;
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::{Code, Note};

use super::place::Place;
use super::problem::ConfigProblem;
use super::rule::{InFormat, Rule, Severity};
use crate::mask::MarkedMessage;

/// An error or a note about a configuration. Its problem and its consequence cannot be changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigFinding(Box<Inner>);

/// The fields are boxed to keep `Result`s small: every file parser returns a finding as its error.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Inner {
    problem: ConfigProblem,
    consequence: Consequence,
    place: Place,
    /// The place in another node's configuration that contradicts this one.
    other: Option<Place>,
    /// False if only this program rejects the input, and Kafka's tool may accept it.
    is_rejected_by_kafka: bool,
    omission: Omission,
    /// True if the mistake changes the path of a log directory.
    changes_path: bool,
    /// The error that this note becomes if the node runs that Kafka version, or any later one.
    error_since: Option<(KafkaRelease, ConfigFinding)>,
}

/// What a "not checked" note leaves out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Omission {
    /// The file defines no node.
    NoNode,
    /// Some settings of a node, or a file without a sign of one.
    PartOfNode,
    WholeNode,
}

impl ConfigFinding {
    /// Creates a finding for the first start of a cluster.
    pub fn new(place: &Place, problem: ConfigProblem) -> Self {
        Self::with_history(place, problem, Consequence::Fails)
    }

    /// Creates a finding. `from_history` is its consequence if the problem is fatal only at a
    /// cluster's first start. Otherwise, the problem's severity decides.
    pub(super) fn with_history(
        place: &Place,
        problem: ConfigProblem,
        from_history: Consequence,
    ) -> Self {
        let consequence = match problem.severity() {
            Severity::Error => Consequence::Fails,
            Severity::ErrorAtFirstStart => from_history,
            Severity::Defect
            | Severity::DeploymentDefect
            | Severity::NeedsVersion
            | Severity::Warning
            | Severity::FormatWarning
            | Severity::StrictNote
            | Severity::Note => Consequence::Note,
        };
        Self::with_consequence(place, problem, consequence)
    }

    pub(super) fn with_consequence(
        place: &Place,
        problem: ConfigProblem,
        consequence: Consequence,
    ) -> Self {
        Self(Box::new(Inner {
            problem,
            consequence,
            place: place.clone(),
            other: None,
            is_rejected_by_kafka: true,
            omission: Omission::PartOfNode,
            changes_path: false,
            error_since: None,
        }))
    }

    /// Creates a finding for a mistake that does not keep the node from starting.
    pub fn non_fatal(place: &Place, problem: ConfigProblem) -> Self {
        Self::with_consequence(place, problem, Consequence::Note)
    }

    /// Creates the finding that a file cannot be read.
    pub fn unreadable(path: &str, code: Code, error: &dyn Display) -> Self {
        Self::new(&Place::file(path), ConfigProblem::from_error(code, error))
    }

    /// Records that every Kafka from `release` on has `error` instead of this note.
    #[must_use]
    pub fn with_error_since(mut self, release: KafkaRelease, error: Self) -> Self {
        self.0.error_since = Some((release, error));
        self
    }

    /// Returns the finding for a node that runs `oldest` or a later Kafka.
    pub fn for_kafka_since(&self, oldest: Option<KafkaRelease>) -> &Self {
        match &self.0.error_since {
            Some((release, error)) if oldest >= Some(*release) => error,
            Some(_) | None => self,
        }
    }

    /// Marks the finding as one with which the node starts, but must not run.
    #[must_use]
    pub(crate) fn degrading(mut self) -> Self {
        self.0.consequence = Consequence::Degraded;
        self
    }

    /// Adds the location that contradicts this one.
    #[must_use]
    pub fn contradicted_by(mut self, other: Place) -> Self {
        self.0.other = Some(other);
        self
    }

    /// Moves the finding to `place`. Its previous location becomes the contradicting one.
    #[must_use]
    pub fn moved_to(mut self, place: &Place) -> Self {
        self.0.other = Some(core::mem::replace(&mut self.0.place, place.clone()));
        self
    }

    /// Returns whether a format that has this configuration warns about the finding (INV-14).
    pub fn is_format_warning(&self) -> bool {
        match self.severity() {
            Severity::Error | Severity::Defect | Severity::Warning | Severity::FormatWarning => {
                true
            }
            Severity::ErrorAtFirstStart => self.0.consequence >= Consequence::Degraded,
            Severity::DeploymentDefect
            | Severity::NeedsVersion
            | Severity::StrictNote
            | Severity::Note => false,
        }
    }

    /// Returns whether `check` reports the finding as an error. That includes whatever would refuse
    /// the node's first format as unsafe.
    pub fn is_check_error(&self) -> bool {
        match self.severity() {
            Severity::Error
            | Severity::ErrorAtFirstStart
            | Severity::Defect
            | Severity::DeploymentDefect => true,
            Severity::NeedsVersion => false,
            Severity::Warning | Severity::FormatWarning | Severity::StrictNote | Severity::Note => {
                self.format_severity(true) == NoteSeverity::Refusal
            }
        }
    }

    /// Returns the severity in a format. `has_new_paths` is false if the node has run on the paths that
    /// the configuration's mistakes have changed.
    pub fn format_severity(&self, has_new_paths: bool) -> NoteSeverity {
        let rule = self.original_problem().rule();
        let is_warning = self.is_format_warning();
        match rule.map_or(InFormat::BySeverity, |rule| rule.in_format) {
            // A restatement as a note means that the finding depends on something unknown.
            InFormat::RefusesAnyFormat if is_warning => NoteSeverity::Refusal,
            InFormat::RefusesNewPath if self.0.changes_path && has_new_paths => {
                NoteSeverity::Refusal
            }
            InFormat::RefusesNewNode if has_new_paths => NoteSeverity::Refusal,
            InFormat::BySeverity
            | InFormat::Printed
            | InFormat::RefusesAnyFormat
            | InFormat::RefusesNewPath
            | InFormat::RefusesNewNode => {
                if is_warning {
                    NoteSeverity::Warning
                } else {
                    NoteSeverity::Note
                }
            }
        }
    }

    /// Returns whether a format prints the finding, even if it is no warning.
    pub fn is_printed_by_format(&self) -> bool {
        self.rule()
            .is_some_and(|rule| rule.in_format == InFormat::Printed)
    }

    /// Returns the finding as a note or a warning of a command that formats nothing.
    pub fn to_note(&self) -> Note {
        self.format_note(false)
    }

    /// Returns the finding as a note of a format, with its [severity](Self::format_severity).
    pub fn format_note(&self, has_new_paths: bool) -> Note {
        let note = Note::new(self.code(), format!("{}: {}", self.place(), self.text()));
        note.with_severity(self.format_severity(has_new_paths))
    }

    /// Sets whether the mistake changes the path of a log directory.
    #[must_use]
    pub fn changing_path(mut self, changes_path: bool) -> Self {
        self.0.changes_path = changes_path;
        self
    }

    /// Marks the input as one that Kafka's tool may accept, although this program rejects it.
    #[must_use]
    pub fn stricter_than_kafka(mut self) -> Self {
        self.0.is_rejected_by_kafka = false;
        self
    }

    /// Marks the finding as the note that a file defines no node, which `--strict` accepts.
    #[must_use]
    pub fn without_node(mut self) -> Self {
        self.0.omission = Omission::NoNode;
        self
    }

    /// Marks the finding as the reason why no part of a node was checked.
    #[must_use]
    pub fn omitting_node(mut self) -> Self {
        self.0.omission = Omission::WholeNode;
        self
    }

    /// Returns what a "not checked" note leaves out.
    pub fn omission(&self) -> Omission {
        self.0.omission
    }

    /// Sets the Compose service to which the finding's line applies.
    #[must_use]
    pub fn in_service(mut self, service: Option<&Arc<str>>) -> Self {
        self.0.place = self.0.place.in_service(service);
        self
    }

    /// Returns whether the finding says that something was not checked.
    pub fn is_not_checked(&self) -> bool {
        self.code() == Code::NotChecked
    }

    /// Returns the code of the cause.
    pub fn code(&self) -> Code {
        self.0.problem.code()
    }

    /// Returns the message, which has no secret and no control character.
    pub fn text(&self) -> &str {
        self.0.problem.text()
    }

    /// Returns the problem as it was before another rule restated it.
    pub fn original_problem(&self) -> &ConfigProblem {
        self.0.problem.original()
    }

    pub fn quoting(&self) -> MarkedMessage {
        self.0.problem.quoting()
    }

    /// Returns the location that the user should change.
    pub fn place(&self) -> &Place {
        &self.0.place
    }

    pub fn rule(&self) -> Option<&'static Rule> {
        self.0.problem.rule()
    }

    pub fn consequence(&self) -> Consequence {
        self.0.consequence
    }

    pub fn severity(&self) -> Severity {
        self.0.problem.severity()
    }

    /// Returns the location that contradicts this one, if any.
    pub fn other(&self) -> Option<&Place> {
        self.0.other.as_ref()
    }

    /// Returns false if Kafka's tool may accept the input.
    pub fn is_rejected_by_kafka(&self) -> bool {
        self.0.is_rejected_by_kafka
    }
}
