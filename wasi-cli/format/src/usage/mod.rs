//! Help, the version and usage errors. No error repeats a secret.

pub mod overview;
mod reasons;
pub mod tips;

use std::borrow::Cow;
use std::error::Error as _;
use std::fmt::Display;

use clap::Command;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::binder::{first_paragraph, invalid_value};
use krabka_format_formatter::internal::flags::secrets;
use krabka_format_formatter::internal::flags::secrets::HiddenArgument;
use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::pasted::{self, Artifact, NamedCharacter};
use krabka_format_formatter::internal::shown::{NOT_SHOWN, Shown};

use crate::names;
use crate::system::Inputs;
use tips::{Program, context_text};

/// Help, the version or a usage error: text that is printed instead of running a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    /// The text to print, without the last line end, and without the word `error`.
    pub text: String,
    /// [`ExitCode::Success`] for help and version, which go to standard output;
    /// else [`ExitCode::Usage`].
    pub exit_code: ExitCode,
    /// True if `--json` was typed for a command other than `dump`.
    pub json: bool,
    /// True if `--codes` was typed.
    pub codes: bool,
}

impl Inputs {
    /// Returns whether the arguments name this command. Only flags without a value may
    /// precede the command.
    fn is_command(&self, command: &str) -> bool {
        const FLAGS: [&str; 5] = ["--codes", "--json", "--quiet", "-q", "--sandbox"];
        let mut words = self.arguments.iter().skip(1);
        words
            .find(|word| !FLAGS.iter().any(|flag| *word == flag))
            .is_some_and(|word| word == command)
    }

    /// Returns whether any argument may be a secret, or a part of one.
    pub(crate) fn may_contain_secret(&self) -> bool {
        secrets::may_contain_secret(&self.typed_words())
    }

    /// Returns whether a text that clap has rejected may be a secret, or a piece of one.
    fn must_hide(&self, rejected: Option<&str>) -> bool {
        let words = self.typed_words();
        // `check` masks every word that it does not know, before it parses a command line.
        if rejected.is_some_and(|text| text.starts_with(HIDDEN)) {
            return true;
        }
        let Some(first_secret) = secrets::first_secret(&words) else {
            return false;
        };
        // clap takes a short flag out of the middle of a word, so only a whole word is certain.
        let (earlier, later) = words.split_at(first_secret - 1);
        let is_earlier = |text: &str| {
            let is_whole =
                |word: &Cow<'_, str>| word == text || word.split('=').any(|part| part == text);
            earlier.iter().any(is_whole) && !later.iter().any(|word| word.contains(text))
        };
        !rejected.is_some_and(is_earlier)
    }

    /// Finds the position of the argument from which clap has taken a rejected text. That is the
    /// whole argument, its name or its value, or one letter of bundled short flags.
    fn position_of(&self, rejected: &str) -> Option<usize> {
        let words = self.typed_words();
        let is_stray = |index: &usize| {
            index
                .checked_sub(1)
                .is_none_or(|before| !words[before].starts_with('-'))
        };
        let mut equal = (0..words.len()).filter(|index| words[*index] == rejected);
        let letter = rejected
            .strip_prefix('-')
            .filter(|letter| letter.chars().count() == 1);
        let has_part = |word: &Cow<'_, str>| match letter {
            Some(letter) => {
                word.starts_with('-') && !word.starts_with("--") && word.contains(letter)
            }
            None => word.starts_with('-') && word.contains(rejected),
        };
        let index = equal.clone().find(is_stray).or_else(|| equal.next());
        index
            .or_else(|| words.iter().rposition(has_part))
            .map(|index| index + 1)
    }
}

impl Usage {
    /// Applies `--json` and `--codes`, which take effect even if the command line does not parse.
    #[must_use]
    pub fn with_output_flags(self, inputs: &Inputs) -> Self {
        Self {
            json: inputs.has_switch("--json") && !inputs.is_command(names::DUMP),
            codes: inputs.has_switch("--codes"),
            ..self
        }
    }

    /// Converts clap's error: redacts possible secrets, escapes user input, and adds a tip.
    pub fn from_clap(error: clap::Error, inputs: &Inputs) -> Self {
        let advice = tips::for_error(&error, inputs, Program::Full);
        Self::with_advice(error, advice, inputs)
    }

    /// Like [`Self::from_clap`], with this tip in place of clap's own.
    pub(crate) fn with_advice(
        mut error: clap::Error,
        advice: Option<String>,
        inputs: &Inputs,
    ) -> Self {
        let exit_code = match error.kind() {
            ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => ExitCode::Success,
            _ => ExitCode::Usage,
        };
        let mut artifact = invisible_character(&error).map(Artifact::Invisible);
        let mut hidden_reason = None;
        if exit_code == ExitCode::Usage && inputs.must_hide(rejected_text(&error)) {
            artifact = artifact.or_else(|| pasted::stray_character(rejected_text(&error)?));
            hidden_reason = error.source().map(reasons::without_value);
            error = redact_user_input(&error, inputs);
        }
        if !inputs.is_command(names::RESTORE) {
            // `tips` suggests commands. clap's measure finds one for almost any word.
            error.remove(ContextKind::SuggestedSubcommand);
        }
        escape_user_input(&mut error);
        if let Some(advice) = advice {
            error = with_tip(&error, advice);
        }
        let mut text = error.to_string();
        // `summary` keeps only the first paragraph, so both explanations go on the first line.
        let end_of_first_line = text.find('\n').unwrap_or(text.len());
        if let Some(artifact) = artifact {
            text.insert_str(end_of_first_line, &format!(" (the typed text {artifact})"));
        }
        if let Some(reason) = hidden_reason {
            text.insert_str(end_of_first_line, &format!(": {reason}"));
        }
        let text = text.trim_end();
        Self {
            text: text.trim_prefix("error: ").to_owned(),
            exit_code,
            json: false,
            codes: false,
        }
    }

    /// Creates the usage error for a value that clap accepted, but a later check refuses. The
    /// message has the words of clap's own error for an invalid value.
    pub fn invalid_value(value: &str, flag: &str, cause: impl Display) -> Self {
        Self::new(invalid_value(value, flag, cause))
    }

    /// Returns false for the help and the version.
    pub fn is_error(&self) -> bool {
        self.exit_code != ExitCode::Success
    }

    /// Returns the first paragraph, on one line. The other paragraphs may list flags.
    pub fn summary(&self) -> String {
        first_paragraph(&self.text)
    }

    /// Creates a usage error with this message.
    pub fn new(message: impl Into<String>) -> Self {
        Self::bare(format!(
            "{}\n\nFor more information, try '--help'.",
            message.into()
        ))
    }

    /// Creates a usage error that does not point to the help.
    pub fn bare(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            exit_code: ExitCode::Usage,
            json: false,
            codes: false,
        }
    }
}

/// Returns the typed text that an error repeats.
fn rejected_text(error: &clap::Error) -> Option<&str> {
    let unknown_flag = context_text(error, ContextKind::InvalidArg);
    context_text(error, ContextKind::InvalidValue)
        .or_else(|| context_text(error, ContextKind::InvalidSubcommand))
        .or(unknown_flag.filter(|_| error.kind() == ErrorKind::UnknownArgument))
}

/// Finds an invisible character in the rejected argument, so that the message can name it.
fn invisible_character(error: &clap::Error) -> Option<NamedCharacter> {
    let kinds = [
        ContextKind::InvalidValue,
        ContextKind::InvalidArg,
        ContextKind::InvalidSubcommand,
    ];
    let mut typed = kinds.into_iter().filter_map(|kind| error.get(kind));
    typed.find_map(|value| pasted::invisible_character(&value.to_string()))
}

/// Replaces the typed text in a usage message by its position, because this text may be a secret.
/// The cause of an invalid value is removed, because Kafka's texts repeat the value.
fn redact_user_input(error: &clap::Error, inputs: &Inputs) -> clap::Error {
    without_suggestions(error, |kind, value| {
        let is_user_input = match kind {
            ContextKind::InvalidArg => error.kind() == ErrorKind::UnknownArgument,
            ContextKind::InvalidValue | ContextKind::InvalidSubcommand => true,
            _ => false,
        };
        match value {
            // An empty text is clap's sign for a missing value.
            ContextValue::String(typed) if is_user_input && !typed.is_empty() => {
                ContextValue::String(match inputs.position_of(typed) {
                    Some(position) if inputs.may_contain_secret() => {
                        HiddenArgument(position).to_string()
                    }
                    Some(position) => format!("argument {position}"),
                    None => NOT_SHOWN.into(),
                })
            }
            _ => value.clone(),
        }
    })
}

/// Replaces clap's advice, which only compares the spelling, with our own.
fn with_tip(error: &clap::Error, advice: String) -> clap::Error {
    let mut advised = without_suggestions(error, |_, value| value.clone());
    let advice = ContextValue::StyledStrs(vec![advice.into()]);
    advised.insert(ContextKind::Suggested, advice);
    advised
}

/// Copies the error without clap's suggestions, and applies `convert` to each other part.
fn without_suggestions(
    error: &clap::Error,
    convert: impl Fn(ContextKind, &ContextValue) -> ContextValue,
) -> clap::Error {
    let mut copy = clap::Error::new(error.kind()).with_cmd(&Command::new("krabka-format"));
    for (kind, value) in error.context() {
        if !matches!(
            kind,
            ContextKind::Suggested | ContextKind::SuggestedArg | ContextKind::SuggestedSubcommand
        ) {
            copy.insert(kind, convert(kind, value));
        }
    }
    copy
}

/// Escapes the typed text in a usage message. This text must neither break the lines of the
/// message nor control a terminal.
fn escape_user_input(error: &mut clap::Error) {
    let typed: Vec<(ContextKind, ContextValue)> = error
        .context()
        .filter_map(|(kind, value)| Some((kind, escape_value(value)?)))
        .collect();
    for (kind, value) in typed {
        error.insert(kind, value);
    }
}

/// Escapes a part of a usage message that may repeat typed text. Returns `None` for other
/// parts. One of them is the usage itself, whose lines must stay.
fn escape_value(value: &ContextValue) -> Option<ContextValue> {
    match value {
        ContextValue::String(text) => Some(ContextValue::String(Shown(text).to_string())),
        ContextValue::StyledStrs(texts) => {
            let texts = texts
                .iter()
                .map(|text| Shown(&text.to_string()).to_string());
            Some(ContextValue::StyledStrs(texts.map(Into::into).collect()))
        }
        _ => None,
    }
}
