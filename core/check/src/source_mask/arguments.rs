//! Masks secrets in a command line. Flag names stay visible, but a value is shown only if its flag
//! is known not to take a secret.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::mask::known::{ValueSyntax, is_setting_name_char};
use krabka_format_config::mask::value;
use krabka_format_formatter::internal::flags::{self, Command, Content};
use krabka_format_formatter::internal::mask::HIDDEN;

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

/// The commands whose flags are known.
const FORMATS: [Command; 2] = [Command::Format, Command::DropInFormat];

/// The kind of value that a flag takes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ValueKind {
    Harmless,
    /// `NAME=LEVEL`, or the fields of an access control entry.
    Assignment,
    Credential,
    Unknown,
}

/// A flag, with its value if that is part of the same word.
struct Flag<'a> {
    /// The part of the word before the value, such as `--node-id=`.
    prefix: &'a str,
    value_kind: ValueKind,
    value: Option<&'a str>,
}

impl ValueKind {
    fn for_flag(flag: &str) -> Self {
        let is_named = |known: &flags::Flag| {
            let letters = flag.trim_prefix('-').chars();
            known.long() == flag || known.short().is_some_and(|short| letters.eq([short]))
        };
        let known = FORMATS.into_iter().flat_map(Command::flags).find(is_named);
        match known.and_then(flags::Flag::content) {
            Some(Content::Plain | Content::Text) => Self::Harmless,
            Some(Content::Level | Content::Acl) => Self::Assignment,
            Some(Content::Credential) => Self::Credential,
            Some(Content::Setting) | None => Self::Unknown,
        }
    }
}

impl<'a> Flag<'a> {
    fn parse(word: &'a str) -> Option<Self> {
        let is_letter = |first: char| first.is_ascii_alphabetic();
        let (value_kind, value) = if let Some(long) = word.strip_prefix("--") {
            let rest = long.trim_start_matches(is_setting_name_char);
            if !long.starts_with(is_letter) || !(rest.is_empty() || rest.starts_with('=')) {
                return None;
            }
            (
                ValueKind::for_flag(word.strip_suffix(rest)?),
                rest.strip_prefix('='),
            )
        } else {
            let letters = word
                .strip_prefix('-')
                .filter(|rest| rest.starts_with(is_letter))?;
            // Switches can be bundled with another flag, as in `-gt`.
            let is_switch = |letter| {
                Command::Format
                    .short_flag(letter)
                    .is_some_and(|flag| !flag.takes_value())
            };
            match letters.trim_start_matches(is_switch).split_at_checked(1) {
                Some((letter, rest)) => (
                    ValueKind::for_flag(&["-", letter].concat()),
                    Some(rest).filter(|rest| !rest.is_empty()),
                ),
                None => (ValueKind::Unknown, None),
            }
        };
        let prefix = word.strip_suffix(value.unwrap_or_default())?;
        Some(Self {
            prefix,
            value_kind,
            value,
        })
    }
}

/// Masks the words of one command, in their order.
pub(super) struct CommandMasker {
    keeps_credentials: bool,
    /// The kind of value that the previous word, if it was a flag, still expects.
    expected: ValueKind,
}

impl CommandMasker {
    /// Creates a masker that hides credentials too.
    pub(super) const fn new() -> Self {
        Self {
            keeps_credentials: false,
            expected: ValueKind::Unknown,
        }
    }

    pub(super) fn is_command_start(word: &str) -> bool {
        matches!(word, "krabka-format" | "format") || Flag::parse(word).is_some()
    }

    pub(super) fn mask<'a>(&mut self, word: &'a str) -> Cow<'a, str> {
        let expected = core::mem::replace(&mut self.expected, ValueKind::Unknown);
        // A value may begin with a single dash, as a base64 id can.
        let may_be_flag = expected == ValueKind::Unknown || word.starts_with("--");
        let Some(flag) = Flag::parse(word).filter(|_| may_be_flag) else {
            return self.mask_value(word, expected);
        };
        let Some(value) = flag.value else {
            self.expected = flag.value_kind;
            return word.into();
        };
        [flag.prefix, &self.mask_value(value, flag.value_kind)]
            .concat()
            .into()
    }

    fn mask_value<'a>(&self, word: &'a str, value_kind: ValueKind) -> Cow<'a, str> {
        let is_known_word = || {
            let as_flag = ValueKind::for_flag(&["--", word].concat());
            matches!(word, "" | "--") || COMMANDS.contains(&word) || as_flag != ValueKind::Unknown
        };
        match (value_kind, word.split_once('=')) {
            (ValueKind::Assignment, Some((name, rest))) if is_feature_or_acl(name, rest) => {
                [name, "=", &value::mask_value(rest, ValueSyntax::Free)]
                    .concat()
                    .into()
            }
            (ValueKind::Harmless | ValueKind::Assignment, _) => {
                value::mask_value(word, ValueSyntax::Free)
            }
            (ValueKind::Credential, _) if self.keeps_credentials => word.into(),
            (ValueKind::Unknown, _) if is_known_word() => word.into(),
            (ValueKind::Credential | ValueKind::Unknown, _) => HIDDEN.into(),
        }
    }
}

/// Distinguishes a feature level or ACL field from a setting that follows the flag by accident.
fn is_feature_or_acl(name: &str, value: &str) -> bool {
    let is_feature = name.rsplit('.').next() == Some("version") || value.parse::<i16>().is_ok();
    let is_setting =
        name.contains('.') || name.contains('_') && name.starts_with(char::is_uppercase);
    is_feature || !is_setting
}

/// Masks the arguments of a command, so that a parser's error message can quote them.
///
/// The values of `--add-scram` are kept, because their parser never quotes its input.
pub fn masked_arguments(words: &[String]) -> Vec<String> {
    let mut command = CommandMasker {
        keeps_credentials: true,
        ..CommandMasker::new()
    };
    let masked = words.iter().map(|word| command.mask(word).into_owned());
    masked.collect()
}
