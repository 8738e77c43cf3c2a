//! Finds arguments that one missing character has changed, for both parsers and for `check`.
//!
//! A YAML list item without its dash continues the item before it, so the value of one flag
//! *swallows* the next flag. No message here repeats a value, since a swallowed flag may bring a
//! password with it.

use clap::Command;
use krabka_format_formatter::Note;
use krabka_format_formatter::internal::format::joined_argument;
use krabka_format_formatter::internal::pasted::{NamedCharacter, is_typographic_dash};

use crate::secret_arguments::is_credential;

/// The flags whose value may be any text, such as a path. A swallowed flag is a warning there, and a
/// usage error in any other value.
const FREE_TEXT_FLAGS: [&str; 8] = [
    "--add-acl",
    "--add-scram-file",
    "--cluster-id",
    "--config",
    "--controller-listener-name",
    "--log-dir",
    "--metadata-log-dir",
    "--override",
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
    /// Whether the parser accepts a prefix of the long name.
    pub may_be_abbreviated: bool,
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
                may_be_abbreviated: false,
            })
        });
        Self(flags.collect())
    }

    /// Finds the flag that the parser would read if the word were an argument of its own.
    fn named_by(&self, word: &str) -> Option<&KnownFlag> {
        if word.starts_with("--") {
            self.long_flag(word.split('=').next()?)
        } else {
            self.first_short_flag(word.strip_prefix('-')?)
        }
    }

    fn long_flag(&self, name: &str) -> Option<&KnownFlag> {
        let is_abbreviated = |flag: &&KnownFlag| {
            flag.may_be_abbreviated && name != "--" && flag.long.starts_with(name)
        };
        let exact = self.0.iter().find(|flag| flag.long == name);
        exact.or_else(|| self.0.iter().find(is_abbreviated))
    }

    /// Reads switches, of which the last may instead be a flag with its value, as in `-gr4.3`.
    fn first_short_flag(&self, letters: &str) -> Option<&KnownFlag> {
        let short = |letter: char| self.0.iter().find(|flag| flag.short == Some(letter));
        // In a path, `-temp` is a word, and not `-t emp`.
        let is_plain_word = letters.bytes().all(|byte| byte.is_ascii_lowercase());
        for letter in letters.chars().take_while(|letter| *letter != '=') {
            if short(letter)?.takes_value && !is_plain_word {
                break;
            }
        }
        short(letters.chars().next()?)
    }

    /// Finds a flag that follows white space in `text`. The password of a complete credential may
    /// be any passphrase.
    fn swallowed_by(&self, text: &str) -> Option<&KnownFlag> {
        let text = after_credential(text).unwrap_or(text);
        let mut words = text.split(char::is_whitespace).skip(1);
        words.find_map(|word| self.named_by(word))
    }

    /// Checks the value of the flag with this long name.
    pub fn check_value(&self, flag: &str, value: &str) -> Option<Swallowed> {
        let text = joined_message(&format!("the value of {flag}"), self.swallowed_by(value)?);
        // Kafka reads a password up to the last bracket.
        let is_password = flag == "--add-scram" && value.trim_end().ends_with(']');
        Some(if is_password || FREE_TEXT_FLAGS.contains(&flag) {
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
        // `-st` is two short flags, although it begins like `--standalone`.
        let flag = self.long_flag(&format!("--{name}"));
        let flag = &flag.filter(|_| name.len() > 2)?.long;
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

/// Returns what follows a credential at the start of `text`. The credential ends at the first
/// bracket that ends a word, outside a quoted value.
fn after_credential(text: &str) -> Option<&str> {
    if !is_credential(text) || !text.split_whitespace().next()?.contains("=[") {
        return None;
    }
    let mut characters = text.trim_end().chars();
    let mut is_quoted = false;
    let mut is_value_start = false;
    loop {
        let character = characters.next()?;
        let rest = characters.as_str();
        match character {
            ']' if rest.is_empty() => return Some(rest),
            ']' if !is_quoted && rest.starts_with(char::is_whitespace) => return Some(rest),
            '"' => is_quoted = !is_quoted && is_value_start,
            '\\' if is_quoted && rest.starts_with(['"', '\\']) => {
                characters.next();
            }
            _ => {}
        }
        is_value_start = character == '=' || is_value_start && character.is_whitespace();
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
        for value in [
            "d --dry-run",
            "d\n--node-id=1",
            "d\t-g",
            "a b -sg c",
            "d -tId7",
            "d -gt=x",
        ] {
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
        for password in [
            "be --strict or -g",
            "a]b --strict c",
            r#""a] --strict b""#,
            r#" "a\"] -g b""#,
        ] {
            let credential = format!("SCRAM-SHA-256=[name=a,password={password}]");
            assert!(flags().check_value("--add-scram", &credential).is_none());
            assert_eq!(flags().describe_joined(&credential), None);
        }
    }

    #[test]
    fn a_flag_after_a_credential_is_swallowed() {
        for password in ["x", "a b", "a]b", r#"a"b"#, r#""a] b=""#] {
            let joined = format!("SCRAM-SHA-256=[name=a,password={password}] --log-dir=/d");
            let checked = flags().check_value("--add-scram", &joined);
            assert!(matches!(checked, Some(Swallowed::Error(_))), "{password}");
            let checked = flags().check_value("--add-scram", &format!("{joined}[1]"));
            assert!(matches!(checked, Some(Swallowed::Warning(_))), "{password}");
        }
    }
}
