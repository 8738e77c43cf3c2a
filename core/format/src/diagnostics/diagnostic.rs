//! The one type for what a rule or an error reports, in every command.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use core::fmt::{self, Arguments, Display, Write as _};

use super::effect::{CheckEffect, DoctorEffect, FormatEffect, RefusalCase};
use super::place::Place;
use super::quoting::{MarkedMessage, Quoted};
use super::remedy::Remedy;
use super::rule::{DoctorColumn, Rule, check_effect_of};
use crate::Code;
use crate::features::KafkaRelease;
use crate::filesystem::FsError;
use crate::shown::Shown;

/// A mistake or a risk: its rule, message, place and remedy, and its effect on each command. It displays
/// as the place, the text and then the remedy.
///
/// A rule's function creates it, and the rule's logic completes it. Commands only read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnostic(Box<Inner>);

/// The fields are boxed to keep `Result`s small: every file parser returns a diagnostic as its error.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Inner {
    statement: Statement,
    place: Place,
    /// The place in another node's configuration that contradicts this one.
    other: Option<Place>,
    remedy: Option<Remedy>,
    log_line: Option<String>,
    /// True if a format that creates a node or a path is refused: see [`RefusalCase`].
    refuses_new_paths: bool,
    /// False if only this program rejects the input, and the tool that it replaces may accept it.
    is_rejected_by_kafka: bool,
    omission: Omission,
    /// What this diagnostic restates under another rule.
    cause: Option<Box<Statement>>,
    /// The error that this note becomes if the node runs that Kafka version, or any later one.
    error_since: Option<(KafkaRelease, Diagnostic)>,
    /// The code with which a format command ends because of this warning.
    refusal_code: Option<Code>,
}

/// What a diagnostic says, wherever it is.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Statement {
    /// `None` for the message of an error.
    rule: Option<&'static Rule>,
    code: Code,
    text: String,
    /// For a named rule: the text with marks around the user's input, so that secrets can be masked.
    marked: Option<MarkedMessage>,
    format: FormatEffect,
    check: CheckEffect,
    doctor: DoctorEffect,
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

impl Statement {
    fn from_error(code: Code, text: String) -> Self {
        let (format, check, doctor) = if code.is_note() {
            (FormatEffect::Note, CheckEffect::Note, DoctorEffect::Note)
        } else {
            (FormatEffect::Warn, CheckEffect::Error, DoctorEffect::Fails)
        };
        Self {
            rule: None,
            code,
            text,
            marked: None,
            format,
            check,
            doctor,
        }
    }

    /// Without marks, the whole text counts as quoted, since it may contain any input.
    fn quoting(&self) -> MarkedMessage {
        let whole = || MarkedMessage::new(Quoted(Shown(&self.text)).to_string());
        self.marked.clone().unwrap_or_else(whole)
    }

    fn map_values(&mut self, replace: &dyn Fn(&str) -> String) {
        let marked = self.quoting().map_values(replace);
        self.text = marked.text();
        self.marked = self.marked.is_some().then_some(marked);
    }
}

/// Creating a diagnostic.
impl Diagnostic {
    /// Creates the diagnostic of an error that is no rule. Its code decides the effects.
    pub fn new(code: Code, error: impl Display) -> Self {
        Self::stating(Statement::from_error(code, error.to_string()))
    }

    /// Creates the diagnostic of a rule. [`declare_rules!`](super::declare_rules) calls this.
    pub fn from_rule(
        rule: &'static Rule,
        sentences: &[Arguments<'_>],
        log_line: Option<&str>,
    ) -> Self {
        let mut text = String::new();
        for (number, sentence) in sentences.iter().enumerate() {
            write!(text, "{}{sentence}", if number > 0 { " " } else { "" }).ok();
        }
        let marked = MarkedMessage::new(text);
        let mut diagnostic = Self::stating(Statement {
            rule: Some(rule),
            code: rule.code,
            text: marked.text(),
            marked: rule.name.map(|_| marked),
            format: rule.format,
            check: rule.check,
            doctor: match rule.doctor {
                DoctorColumn::Fixed(effect) => effect,
                DoctorColumn::ByState => DoctorEffect::Fails,
            },
        });
        diagnostic.0.log_line = log_line.map(String::from);
        diagnostic
    }

    /// Describes a file of a node that could not be read.
    pub fn unread(error: &FsError) -> Self {
        let unread = Self::new(error.fault.code(), error).about(&error.path);
        unread.with_effect(DoctorEffect::Unknown)
    }

    /// Describes an input file that cannot be read.
    pub fn unreadable(path: &str, code: Code, error: &dyn Display) -> Self {
        Self::new(code, error).at(&Place::file(path))
    }

    fn stating(statement: Statement) -> Self {
        let case = statement.rule.and_then(|rule| rule.refusal_case);
        Self(Box::new(Inner {
            statement,
            place: Place::Nowhere,
            other: None,
            remedy: None,
            log_line: None,
            refuses_new_paths: case == Some(RefusalCase::NewNode),
            is_rejected_by_kafka: true,
            omission: Omission::PartOfNode,
            cause: None,
            error_since: None,
            refusal_code: None,
        }))
    }

    /// Restates the diagnostic under another rule, and keeps it as the [cause](Self::cause).
    #[must_use]
    pub fn restated(&self, rule: fn(&Self) -> Self) -> Self {
        let mut restated = rule(self);
        restated.0.cause = Some(Box::new(self.0.statement.clone()));
        restated
    }

    /// Returns what the diagnostic says, without a place.
    #[must_use]
    pub fn statement(&self) -> Self {
        Self::stating(self.0.statement.clone())
    }

    /// Returns what the diagnostic said before it was [restated](Self::restated), without a place.
    #[must_use]
    pub fn cause(&self) -> Self {
        Self::stating(self.0.cause.as_deref().unwrap_or(&self.0.statement).clone())
    }
}

/// The code and the text.
impl Diagnostic {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        self.0.statement.code
    }

    pub const fn rule(&self) -> Option<&'static Rule> {
        self.0.statement.rule
    }

    pub fn rule_name(&self) -> Option<&'static str> {
        self.rule()?.name
    }

    /// Returns the text without the place and the remedy.
    pub fn text(&self) -> &str {
        &self.0.statement.text
    }

    /// Returns the place and the text.
    pub fn message(&self) -> String {
        let (place, text) = (self.place(), self.text());
        format!("{place}{}{text}", place.separator())
    }

    /// Replaces the text. All of it then counts as the user's input.
    pub fn set_text(&mut self, text: impl Into<String>) {
        self.0.statement.text = text.into();
        self.0.statement.marked = None;
    }

    pub fn append(&mut self, suffix: &str) {
        self.set_text([self.text(), suffix].concat());
    }

    /// Returns the text with marks around the user's input.
    pub fn quoting(&self) -> MarkedMessage {
        self.0.statement.quoting()
    }

    /// Replaces each quoted value, also in the cause.
    #[must_use]
    pub fn map_values(mut self, replace: &dyn Fn(&str) -> String) -> Self {
        self.0.statement.map_values(replace);
        if let Some(cause) = &mut self.0.cause {
            cause.map_values(replace);
        }
        self
    }

    /// Sets the remedy.
    #[must_use]
    pub fn with(mut self, remedy: impl Into<Option<Remedy>>) -> Self {
        self.0.remedy = remedy.into();
        self
    }

    pub const fn remedy(&self) -> Option<&Remedy> {
        self.0.remedy.as_ref()
    }

    /// Returns a fragment of the line that Kafka logs, if one was observed on real nodes.
    pub fn log_line(&self) -> Option<&str> {
        self.0.log_line.as_deref()
    }

    #[must_use]
    pub fn with_log_line(mut self, line: Option<&str>) -> Self {
        self.0.log_line = line.map(String::from);
        self
    }

    /// Clears the log line, for a node that is not Kafka or may never reach this problem.
    #[must_use]
    pub fn not_logged(self) -> Self {
        self.with_log_line(None)
    }
}

/// The place.
impl Diagnostic {
    #[must_use]
    pub fn at(self, place: &Place) -> Self {
        self.placed(place.clone())
    }

    /// Makes the message `PATH TEXT`.
    #[must_use]
    pub fn at_path(self, path: &str) -> Self {
        self.placed(Place::Path(path.into()))
    }

    /// Makes the message `DIRECTORY: TEXT`, for a text about the files of a log directory.
    #[must_use]
    pub fn in_directory(self, directory: &str) -> Self {
        self.placed(Place::Directory(directory.into()))
    }

    /// Sets the path of a text that is a whole message.
    #[must_use]
    pub fn about(self, path: &str) -> Self {
        self.placed(Place::Mentioned(path.into()))
    }

    fn placed(mut self, place: Place) -> Self {
        self.0.place = place;
        self
    }

    /// Adds the place that contradicts this one.
    #[must_use]
    pub fn contradicted_by(mut self, other: Place) -> Self {
        self.0.other = Some(other);
        self
    }

    /// Moves the diagnostic to `place`. Its previous place becomes the contradicting one.
    #[must_use]
    pub fn moved_to(self, place: &Place) -> Self {
        let previous = self.place().clone();
        self.at(place).contradicted_by(previous)
    }

    /// Returns what the user should change.
    pub const fn place(&self) -> &Place {
        &self.0.place
    }

    /// Returns the place that contradicts this one, if any.
    pub const fn other(&self) -> Option<&Place> {
        self.0.other.as_ref()
    }

    /// Returns the path on the node's disks that the diagnostic is about.
    pub fn path(&self) -> Option<&str> {
        self.place().path_on_disk()
    }

    /// Returns whether the diagnostic is about how the files of a log directory fit together.
    pub const fn is_of_directory(&self) -> bool {
        matches!(self.0.place, Place::Directory(_))
    }
}

/// The effect on a format.
impl Diagnostic {
    pub const fn format_effect(&self) -> FormatEffect {
        self.0.statement.format
    }

    /// Returns whether it is a format's warning, which may also refuse it.
    pub fn is_warning(&self) -> bool {
        self.format_effect() >= FormatEffect::Warn
    }

    /// Lowers the effect, for a node on which the cause is harmless.
    #[must_use]
    pub fn at_most(mut self, limit: FormatEffect) -> Self {
        let statement = &mut self.0.statement;
        statement.format = statement.format.min(limit);
        statement.check = statement.check.min(check_effect_of(limit));
        self
    }

    /// Lowers a refusal to a warning, unless `condition` holds.
    pub(crate) fn refusing_only_if(self, condition: bool) -> Self {
        if condition {
            self
        } else {
            self.at_most(FormatEffect::Warn)
        }
    }

    /// Sets whether the mistake changes the path of a log directory, for [`RefusalCase::NewPath`].
    #[must_use]
    pub fn changing_path(mut self, changes_path: bool) -> Self {
        let case = self.rule().and_then(|rule| rule.refusal_case);
        self.0.refuses_new_paths |= changes_path && case == Some(RefusalCase::NewPath);
        self
    }

    /// Applies the rule's [`RefusalCase`]. `has_new_paths` is false if the node has run on the paths
    /// that the configuration's mistakes have changed.
    #[must_use]
    pub fn in_format(mut self, has_new_paths: bool) -> Self {
        if self.0.refuses_new_paths && has_new_paths {
            self.0.statement.format = FormatEffect::Refuse;
        }
        self
    }

    /// Marks the input as one that the replaced tool may accept, although this program rejects it.
    #[must_use]
    pub fn stricter_than_kafka(mut self) -> Self {
        self.0.is_rejected_by_kafka = false;
        self
    }

    /// Returns false if the tool that this program replaces may accept the input.
    pub const fn is_rejected_by_kafka(&self) -> bool {
        self.0.is_rejected_by_kafka
    }
}

/// The effect on `check`.
impl Diagnostic {
    /// `check` assumes a first format, so whatever refuses that fails the check.
    pub fn check_effect(&self) -> CheckEffect {
        let declared = self.0.statement.check;
        if self.0.refuses_new_paths {
            declared.max(CheckEffect::Defect)
        } else {
            declared
        }
    }

    /// Returns whether `check` reports the diagnostic as an error.
    pub fn is_check_error(&self) -> bool {
        self.check_effect() >= CheckEffect::Defect
    }

    /// Returns whether the node does not start, so that no further rule applies.
    pub fn is_fatal(&self) -> bool {
        self.check_effect() == CheckEffect::Error
    }

    /// Records that this warning has refused a format command, which has ended with `code`. Its node then
    /// does not start.
    #[must_use]
    pub fn having_refused(mut self, code: Code) -> Self {
        self.0.statement.check = CheckEffect::Error;
        self.0.refusal_code = Some(code);
        self
    }

    /// Returns the code of [`Self::having_refused`].
    pub const fn refusal_code(&self) -> Option<Code> {
        self.0.refusal_code
    }

    /// Returns whether the diagnostic says that something was not checked.
    pub fn is_not_checked(&self) -> bool {
        self.code() == Code::NotChecked
    }

    /// Marks the note that a file defines no node, which `--strict` accepts.
    #[must_use]
    pub fn without_node(mut self) -> Self {
        self.0.omission = Omission::NoNode;
        self
    }

    /// Marks the reason why no part of a node was checked.
    #[must_use]
    pub fn omitting_node(mut self) -> Self {
        self.0.omission = Omission::WholeNode;
        self
    }

    pub const fn omission(&self) -> Omission {
        self.0.omission
    }
}

/// The effect on `doctor`.
impl Diagnostic {
    pub const fn doctor_effect(&self) -> DoctorEffect {
        self.0.statement.doctor
    }

    /// Sets the effect that the node's state has decided. A format warns if that is harmful.
    #[must_use]
    pub fn with_effect(mut self, effect: DoctorEffect) -> Self {
        let statement = &mut self.0.statement;
        statement.doctor = effect;
        statement.format = if effect.is_harmful() {
            statement.format.max(FormatEffect::Warn)
        } else {
            statement.format.min(FormatEffect::Note)
        };
        // A named rule has its own column, which assumes a first start.
        if statement.rule.is_none_or(|rule| rule.name.is_none()) {
            statement.check = check_effect_of(statement.format);
        }
        self
    }

    /// Adapts the diagnostic to an offline log directory, where the problem cannot stop the node.
    #[must_use]
    pub fn once_online(mut self) -> Self {
        self.append(". This applies once the directory is online again");
        let effect = self.doctor_effect().min(DoctorEffect::Degraded);
        self.with_effect(effect).not_logged()
    }

    /// Records that every Kafka from `release` on has `error` instead of this note.
    #[must_use]
    pub fn with_error_since(mut self, release: KafkaRelease, error: Self) -> Self {
        self.0.error_since = Some((release, error));
        self
    }

    /// Returns the diagnostic for a node that runs `oldest` or a later Kafka.
    pub fn for_kafka_since(&self, oldest: Option<KafkaRelease>) -> &Self {
        match &self.0.error_since {
            Some((release, error)) if oldest >= Some(*release) => error,
            Some(_) | None => self,
        }
    }
}

impl Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())?;
        let mut remedy = self.0.remedy.iter();
        remedy.try_for_each(|remedy| write!(f, ". {}", Remedy::fill_path(remedy.advice(), None)))
    }
}
