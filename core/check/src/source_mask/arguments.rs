//! The words of a command line: its flags, and the values of those that are known to be harmless.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::mask::known::{Form, is_of_name};
use krabka_format_formatter::mask::{HIDDEN, value};

/// The words that may come before the flags.
const COMMANDS: [&str; 15] = [
    "check",
    "doctor",
    "dump",
    "feature-dependencies",
    "format",
    "help",
    "info",
    "initial-controllers",
    "kafka-storage",
    "krabka-format",
    "quorum",
    "random-uuid",
    "repair",
    "restore",
    "version-mapping",
];

/// The flags of a format whose value is no secret.
const HARMLESS: [&str; 27] = [
    "--add-acl",
    "--add-scram-file",
    "--cluster-id",
    "--controller-listener",
    "--controller-listener-name",
    "--directory-id",
    "--earlier-restores",
    "--feature",
    "--found-until",
    "--ignore",
    "--initial-controllers",
    "--kafka-version",
    "--krabka-version",
    "--log-dir",
    "--lost-nodes",
    "--metadata-log-dir",
    "--node-id",
    "--plan",
    "--release-version",
    "--replaced-logs",
    "--replaced-nodes",
    "--reports",
    "--restore-from",
    "--survivor",
    "-I",
    "-r",
    "-t",
];

/// The short flags without a value, which may be joined to the next one.
const SWITCHES: [char; 6] = ['s', 'N', 'g', 'q', 'h', 'V'];

/// What the word behind a flag is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operand {
    Harmless,
    /// `NAME=LEVEL`, or the fields of an access control entry.
    Assignment,
    Credential,
    NotKnown,
}

/// A flag, and the value that is joined to it.
struct Flag<'a> {
    /// All of the word before the value.
    front: &'a str,
    operand: Operand,
    value: Option<&'a str>,
}

impl Operand {
    fn of(flag: &str) -> Self {
        match flag {
            "--add-acl" | "--feature" | "-f" => Self::Assignment,
            "--add-scram" | "-S" => Self::Credential,
            _ if HARMLESS.contains(&flag) => Self::Harmless,
            _ => Self::NotKnown,
        }
    }
}

impl<'a> Flag<'a> {
    fn of(word: &'a str) -> Option<Self> {
        let is_letter = |first: char| first.is_ascii_alphabetic();
        let (operand, value) = if let Some(long) = word.strip_prefix("--") {
            let rest = long.trim_start_matches(is_of_name);
            if !long.starts_with(is_letter) || !(rest.is_empty() || rest.starts_with('=')) {
                return None;
            }
            (
                Operand::of(word.strip_suffix(rest)?),
                rest.strip_prefix('='),
            )
        } else {
            let letters = word
                .strip_prefix('-')
                .filter(|rest| rest.starts_with(is_letter))?;
            match letters.trim_start_matches(SWITCHES).split_at_checked(1) {
                Some((letter, rest)) => (
                    Operand::of(&["-", letter].concat()),
                    Some(rest).filter(|rest| !rest.is_empty()),
                ),
                None => (Operand::NotKnown, None),
            }
        };
        let front = word.strip_suffix(value.unwrap_or_default())?;
        Some(Self {
            front,
            operand,
            value,
        })
    }
}

/// Masks the words of one command, in their order.
pub(super) struct Command {
    keeps_credentials: bool,
    expected: Operand,
}

impl Command {
    /// Creates the mask for words that are only shown.
    pub(super) const fn shown() -> Self {
        Self {
            keeps_credentials: false,
            expected: Operand::NotKnown,
        }
    }

    pub(super) fn begins(word: &str) -> bool {
        matches!(word, "krabka-format" | "format") || Flag::of(word).is_some()
    }

    pub(super) fn mask<'a>(&mut self, word: &'a str) -> Cow<'a, str> {
        let expected = core::mem::replace(&mut self.expected, Operand::NotKnown);
        // A value may begin with one dash, as an id may.
        let may_be_flag = expected == Operand::NotKnown || word.starts_with("--");
        let Some(flag) = Flag::of(word).filter(|_| may_be_flag) else {
            return self.value(word, expected);
        };
        let Some(value) = flag.value else {
            self.expected = flag.operand;
            return word.into();
        };
        [flag.front, &self.value(value, flag.operand)]
            .concat()
            .into()
    }

    fn value<'a>(&self, word: &'a str, operand: Operand) -> Cow<'a, str> {
        let is_own_word = || {
            let as_flag = Operand::of(&["--", word].concat());
            matches!(word, "" | "--") || COMMANDS.contains(&word) || as_flag != Operand::NotKnown
        };
        match (operand, word.split_once('=')) {
            (Operand::Assignment, Some((name, rest))) if is_feature_or_acl(name, rest) => {
                [name, "=", &value::shown(rest, Form::Free)].concat().into()
            }
            (Operand::Harmless | Operand::Assignment, _) => value::shown(word, Form::Free),
            (Operand::Credential, _) if self.keeps_credentials => word.into(),
            (Operand::NotKnown, _) if is_own_word() => word.into(),
            (Operand::Credential | Operand::NotKnown, _) => HIDDEN.into(),
        }
    }
}

/// Tells a feature level or an ACL field from a setting that follows the flag by accident.
fn is_feature_or_acl(name: &str, value: &str) -> bool {
    let is_feature = name.rsplit('.').next() == Some("version") || value.parse::<i16>().is_ok();
    let is_setting =
        name.contains('.') || name.contains('_') && name.starts_with(char::is_uppercase);
    is_feature || !is_setting
}

/// Masks the words of a command, for the text of a refusal that repeats them.
///
/// The values of `--add-scram` stay: their parser repeats nothing.
#[doc(hidden)]
pub fn masked_arguments(words: &[String]) -> Vec<String> {
    let mut command = Command {
        keeps_credentials: true,
        ..Command::shown()
    };
    let masked = words.iter().map(|word| command.mask(word).into_owned());
    masked.collect()
}
