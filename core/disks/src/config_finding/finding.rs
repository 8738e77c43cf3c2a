//! The result of a rule about a configuration.

use alloc::boxed::Box;
use alloc::format;
use alloc::sync::Arc;
use core::fmt::Display;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::{Consequence, Problem, Rule, Severity};
use krabka_format_formatter::format::Remark;
use krabka_format_formatter::mask::Quoting;

use super::place::Place;

/// A fault or a note about a configuration. Its problem and its consequence cannot be changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigFinding(Box<Parts>);

/// They are boxed, since each reader of a file returns a finding as its error.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Parts {
    problem: Problem,
    consequence: Consequence,
    place: Place,
    /// The place in another node's configuration that contradicts this one.
    other: Option<Place>,
    /// False if Kafka's tool may accept what is refused.
    is_kafkas: bool,
    /// True for a note that a file has no node of its own to check.
    hides_no_node: bool,
}

impl ConfigFinding {
    /// Creates a finding for the first start of a cluster.
    pub fn new(place: &Place, problem: Problem) -> Self {
        Self::with_history(place, problem, Consequence::Fails)
    }

    /// Creates a finding whose consequence is `by_disks`, if its severity lets the disks decide.
    pub(super) fn with_history(place: &Place, problem: Problem, by_disks: Consequence) -> Self {
        let consequence = match problem.severity() {
            Severity::Error => Consequence::Fails,
            Severity::ErrorAtFirstStart => by_disks,
            Severity::Warning | Severity::FormatWarning | Severity::StrictNote | Severity::Note => {
                Consequence::Note
            }
        };
        Self::with_consequence(place, problem, consequence)
    }

    pub(super) fn with_consequence(
        place: &Place,
        problem: Problem,
        consequence: Consequence,
    ) -> Self {
        Self(Box::new(Parts {
            problem,
            consequence,
            place: place.clone(),
            other: None,
            is_kafkas: true,
            hides_no_node: false,
        }))
    }

    /// Creates an error of the file with which the node starts nevertheless.
    pub fn despite_start(place: &Place, problem: Problem) -> Self {
        Self::with_consequence(place, problem, Consequence::Note)
    }

    /// Creates the finding that a file cannot be read.
    pub fn unreadable(path: &str, code: Code, error: &dyn Display) -> Self {
        Self::new(&Place::file(path), Problem::of_error(code, error))
    }

    /// Names the place that contradicts this one.
    #[must_use]
    pub fn against(mut self, other: Place) -> Self {
        self.0.other = Some(other);
        self
    }

    /// Reports the finding at another place. Its own place then contradicts that one.
    #[must_use]
    pub fn moved_to(mut self, place: &Place) -> Self {
        self.0.other = Some(core::mem::replace(&mut self.0.place, place.clone()));
        self
    }

    /// Returns whether a format that has this configuration warns about the finding (INV-14).
    pub fn is_format_warning(&self) -> bool {
        match self.severity() {
            Severity::Error | Severity::Warning | Severity::FormatWarning => true,
            Severity::ErrorAtFirstStart => self.0.consequence >= Consequence::Degraded,
            Severity::StrictNote | Severity::Note => false,
        }
    }

    /// Returns the finding as a note or a warning of a format.
    pub fn remark(&self) -> Remark {
        let remark = Remark::new(self.code(), format!("{}: {}", self.place(), self.text()));
        if self.is_format_warning() {
            remark.into_warning()
        } else {
            remark
        }
    }

    /// Marks the refusal of something that Kafka's tool may accept.
    #[must_use]
    pub fn only_ours(mut self) -> Self {
        self.0.is_kafkas = false;
        self
    }

    /// Marks the note that a file has no node of its own, which `--strict` accepts.
    #[must_use]
    pub fn without_node(mut self) -> Self {
        self.0.hides_no_node = true;
        self
    }

    pub fn hides_no_node(&self) -> bool {
        self.0.hides_no_node
    }

    /// Names the service for which the line was read.
    #[must_use]
    pub fn in_service(mut self, service: Option<&Arc<str>>) -> Self {
        self.0.place = self.0.place.in_service(service);
        self
    }

    /// Returns whether it says that something was not understood. `--strict` fails on each such gap.
    pub fn is_gap(&self) -> bool {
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

    pub fn quoting(&self) -> Quoting {
        self.0.problem.quoting()
    }

    /// Returns the place to change.
    pub fn place(&self) -> &Place {
        &self.0.place
    }

    pub fn rule(&self) -> Option<&'static Rule> {
        self.0.problem.rule()
    }

    pub fn severity(&self) -> Severity {
        self.0.problem.severity()
    }

    pub(crate) fn consequence(&self) -> Consequence {
        self.0.consequence
    }

    pub fn other(&self) -> Option<&Place> {
        self.0.other.as_ref()
    }

    pub fn is_kafkas(&self) -> bool {
        self.0.is_kafkas
    }
}
