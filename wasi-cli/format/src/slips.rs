//! Finds arguments that one missing character has changed, for both parsers and for `check`.
//!
//! A YAML list item without its dash continues the item before it, so the value of one flag
//! *swallows* the next flag. No message here repeats a value, since a swallowed flag may bring a
//! password with it.

use clap::Command;
use krabka_format_formatter::format::{Note, joined_argument};
use krabka_format_formatter::pasted::{NamedCharacter, is_typographic_dash};

use crate::secret_arguments::is_credential;

/// The flags whose value may be any text, such as a path. A swallowed flag is a warning there, and a
/// usage error in any other value.
const FREE_TEXT_FLAGS: [&str; 10] = [
    "--add-acl",
    "--add-scram-file",
    "--cluster-id",
    "--config",
    "--controller-listener-name",
    "--log-dir",
    "--metadata-log-dir",
    "--override",
    "--reports",
    "--restore-from",
];

/// One flag of a command.
#[derive(Debug, Clone)]
pub struct KnownFlag {
    /// The long name, with its dashes.
    pub long: String,
    /// The letter of the short form.
    pub short: Option<char>,
    /// False for a switch.
    pub takes_value: bool,
}

/// The flags of one command.
#[derive(Debug, Clone)]
pub struct KnownFlags(pub Vec<KnownFlag>);

/// The effect of a flag inside a value.
#[derive(Debug, derive_more::Display)]
pub enum Swallowed {
    /// The value is invalid. This is the message.
    Error(String),
    /// The value may be meant so.
    Warning(Note),
}

impl KnownFlags {
    /// Lists the flags of a clap parser.
    pub fn of(command: &Command) -> Self {
        let flags = command.get_arguments().filter_map(|flag| {
            Some(KnownFlag {
                long: format!("--{}", flag.get_long()?),
                short: flag.get_short(),
                takes_value: flag.get_action().takes_values(),
            })
        });
        Self(flags.collect())
    }

    /// Finds the flag that a word names: `--name`, `--name=…`, or the first of some short flags.
    fn named_by(&self, word: &str) -> Option<&KnownFlag> {
        let name = word.split('=').next()?;
        let short = |letter: char| self.0.iter().find(|flag| flag.short == Some(letter));
        let mut letters = name.strip_prefix('-')?.chars();
        if letters.clone().all(|letter| short(letter).is_some()) {
            return short(letters.next()?);
        }
        self.0.iter().find(|flag| flag.long == name)
    }

    /// Finds a flag that follows white space in `text`. The password of a complete credential may
    /// be any passphrase.
    fn swallowed_by(&self, text: &str) -> Option<&KnownFlag> {
        let after_credential = text
            .split_once(']')
            .filter(|(first, _)| is_credential(first));
        let first_word = text.split(char::is_whitespace).next().unwrap_or_default();
        let text = match after_credential {
            Some((_, rest)) if first_word.contains("=[") => rest,
            _ => text,
        };
        let mut words = text.split(char::is_whitespace).skip(1);
        words.find_map(|word| self.named_by(word))
    }

    /// Checks the value of the flag with this long name.
    pub fn check_value(&self, flag: &str, value: &str) -> Option<Swallowed> {
        // The grammar of a credential refuses whatever follows it, and knows its quotes.
        if flag == "--add-scram" && value.trim_end().ends_with(']') {
            return None;
        }
        let text = joined_message(&format!("the value of {flag}"), self.swallowed_by(value)?);
        Some(if FREE_TEXT_FLAGS.contains(&flag) {
            Swallowed::Warning(joined_argument(&format!("{text}.")))
        } else {
            Swallowed::Error(text)
        })
    }

    /// Describes an argument that has swallowed a flag.
    pub fn describe_joined(&self, argument: &str) -> Option<String> {
        let swallowed = self.swallowed_by(argument)?;
        let first = self.named_by(argument.split(char::is_whitespace).next()?);
        let subject = first.map_or("a value".into(), |flag| {
            format!("the argument {}", flag.long)
        });
        Some(joined_message(&subject, swallowed))
    }

    /// Describes the slip in an argument, for a command line that is refused.
    pub fn describe_slip(&self, argument: &str) -> Option<String> {
        self.describe_joined(argument)
            .or_else(|| self.describe_unsplit_value(argument))
            .or_else(|| self.describe_dashes(argument))
    }

    /// Describes `--flag value` in one argument. No shell splits the `args` of a manifest.
    fn describe_unsplit_value(&self, argument: &str) -> Option<String> {
        let (first, _) = argument.trim_end().split_once(char::is_whitespace)?;
        let flag = self.0.iter().find(|flag| flag.long == first)?;
        let advice = if flag.takes_value {
            format!("Write {first}=VALUE, or separate arguments")
        } else {
            format!("{first} takes no value")
        };
        Some(format!(
            "{first} and the text after it are one argument. {advice}"
        ))
    }

    /// Describes a long flag that begins with one hyphen, or with a typographic dash.
    pub fn describe_dashes(&self, argument: &str) -> Option<String> {
        let is_dash = |character: char| character == '-' || is_typographic_dash(character);
        let typed = argument.split('=').next()?;
        let name = typed.trim_start_matches(is_dash);
        let mut flags = self.0.iter().map(|flag| flag.long.as_str());
        let flag = flags.find(|flag| flag.strip_prefix("--") == Some(name))?;
        match typed
            .chars()
            .find(|character| is_typographic_dash(*character))
        {
            Some(dash) => Some(format!(
                "{flag} begins with {}. Type two hyphens",
                NamedCharacter(dash)
            )),
            None => (typed.strip_prefix('-') == Some(name))
                .then(|| format!("-{name} is read as short flags. Write {flag}")),
        }
    }
}

fn joined_message(subject: &str, swallowed: &KnownFlag) -> String {
    format!(
        "{subject} includes {}, so that flag has no effect. Pass it as a separate argument: in a \
         YAML list, each item needs its dash",
        swallowed.long
    )
}

/// Returns whether an argument may have a slip that a parser accepts. Only then is it worth listing
/// the flags.
pub fn may_have_slip(argument: &str) -> bool {
    let is_single_dash_word = argument.len() > 2 && !argument.starts_with("--");
    argument.contains(char::is_whitespace) || argument.starts_with('-') && is_single_dash_word
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags() -> KnownFlags {
        KnownFlags::of(&crate::format::command())
    }

    #[test]
    fn a_flag_after_white_space_is_swallowed() {
        for value in ["d --dry-run", "d\n--node-id=1", "d\t-g", "a b -sg c"] {
            let checked = flags().check_value("--log-dir", value);
            assert!(matches!(checked, Some(Swallowed::Warning(_))), "{value}");
            let checked = flags().check_value("--release-version", value);
            assert!(matches!(checked, Some(Swallowed::Error(_))), "{value}");
        }
    }

    #[test]
    fn paths_and_passphrases_may_have_spaces_and_dashes() {
        for value in [
            "my disk",
            "a - b",
            "a -- b",
            "a --b",
            "a -stuff",
            "--dry-run",
            "a--strict",
        ] {
            assert!(flags().check_value("--log-dir", value).is_none(), "{value}");
        }
        let credential = "SCRAM-SHA-256=[name=a,password=be --strict or -g]";
        assert!(flags().check_value("--add-scram", credential).is_none());
        assert_eq!(flags().describe_joined(credential), None);
    }
}
