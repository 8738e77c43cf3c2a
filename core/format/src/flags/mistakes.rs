//! Finds arguments that one missing character has changed, for both parsers and for `check`.
//!
//! A YAML list item without its dash continues the item before it, so the value of one flag
//! *swallows* the next flag. No message here repeats a value, since a swallowed flag may bring a
//! password with it.

use alloc::format;
use alloc::string::String;

use super::definition::{Command, Content};
use super::secrets::is_credential;
use super::table::Flag;
use crate::diagnostics::Diagnostic;
use crate::format::notes::joined_argument;
use crate::pasted::{NamedCharacter, is_typographic_dash};

/// The flags of one command.
#[derive(Debug, Clone, Copy)]
pub struct KnownFlags(pub Command);

/// The effect of a flag inside a value.
#[derive(Debug, derive_more::Display)]
pub enum Swallowed {
    /// The value is invalid. This is the message.
    Error(String),
    /// The value may be meant so.
    Warning(Diagnostic),
}

impl KnownFlags {
    /// The flags of `krabka-format [format]`.
    pub const FORMAT: Self = Self(Command::Format);

    /// Finds the flag that the parser would read if the word were an argument of its own.
    fn named_by(self, word: &str) -> Option<Flag> {
        if word.starts_with("--") {
            self.0.long_flag(word.split('=').next()?)
        } else {
            self.first_short_flag(word.strip_prefix('-')?)
        }
    }

    /// Reads switches, of which the last may instead be a flag with its value, as in `-gr4.3`.
    fn first_short_flag(self, letters: &str) -> Option<Flag> {
        // In a path, `-temp` is a word, and not `-t emp`.
        let is_plain_word = letters.bytes().all(|byte| byte.is_ascii_lowercase());
        for letter in letters.chars().take_while(|letter| *letter != '=') {
            if self.0.short_flag(letter)?.takes_value() && !is_plain_word {
                break;
            }
        }
        self.0.short_flag(letters.chars().next()?)
    }

    /// Finds a flag that follows white space in `text`. The password of a complete credential may
    /// be any passphrase.
    fn swallowed_by(self, text: &str) -> Option<Flag> {
        let text = after_credential(text).unwrap_or(text);
        let mut words = text.split(char::is_whitespace).skip(1);
        words.find_map(|word| self.named_by(word))
    }

    /// Checks the value of a flag. A swallowed flag is a warning in a value that may be any text, and
    /// a usage error in any other.
    pub fn check_value(self, flag: Flag, value: &str) -> Option<Swallowed> {
        let swallowed = self.swallowed_by(value)?;
        let text = joined_message(&format!("the value of {}", flag.long()), swallowed);
        let may_be_meant = match flag.content()? {
            Content::Text | Content::Acl | Content::Setting => true,
            // Kafka reads a password up to the last bracket.
            Content::Credential => value.trim_end().ends_with(']'),
            Content::Plain | Content::Level => false,
        };
        Some(if may_be_meant {
            Swallowed::Warning(joined_argument(&format!("{text}.")))
        } else {
            Swallowed::Error(text)
        })
    }

    /// Describes an argument that has swallowed a flag.
    pub fn describe_joined(self, argument: &str) -> Option<String> {
        let swallowed = self.swallowed_by(argument)?;
        let first = self.named_by(argument.split(char::is_whitespace).next()?);
        let subject = first.map_or("a value".into(), |flag| {
            format!("the argument {}", flag.long())
        });
        Some(joined_message(&subject, swallowed))
    }

    /// Describes the mistake in an argument, for a command line that is refused.
    pub fn describe_mistake(self, argument: &str) -> Option<String> {
        self.describe_joined(argument)
            .or_else(|| self.describe_unsplit_value(argument))
            .or_else(|| self.describe_dashes(argument))
    }

    /// Describes `--flag value` in one argument. No shell splits the `args` of a manifest.
    fn describe_unsplit_value(self, argument: &str) -> Option<String> {
        let (first, _) = argument.trim_end().split_once(char::is_whitespace)?;
        let flag = self.0.flags().find(|flag| flag.long() == first)?;
        let advice = if flag.takes_value() {
            format!("Write {first}=VALUE, or separate arguments")
        } else {
            format!("{first} takes no value")
        };
        Some(format!(
            "{first} and the text after it are one argument. {advice}"
        ))
    }

    /// Describes a long flag that begins with one hyphen, or with a typographic dash.
    pub fn describe_dashes(self, argument: &str) -> Option<String> {
        let is_dash = |character: char| character == '-' || is_typographic_dash(character);
        let typed = argument.split('=').next()?;
        let name = typed.trim_start_matches(is_dash);
        // `-st` is two short flags, although it begins like `--standalone`.
        let flag = self.0.long_flag(&format!("--{name}"));
        let flag = flag.filter(|_| name.len() > 2)?.long();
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

fn joined_message(subject: &str, swallowed: Flag) -> String {
    format!(
        "{subject} includes {}, so that flag has no effect. Pass it as a separate argument: in a \
         YAML list, each item needs its dash",
        swallowed.long()
    )
}

/// Returns whether an argument may have a mistake that a parser accepts. Only then is it worth listing
/// the flags.
pub fn may_have_mistake(argument: &str) -> bool {
    let is_single_dash_word = argument.len() > 2 && !argument.starts_with("--");
    argument.contains(char::is_whitespace) || argument.starts_with('-') && is_single_dash_word
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags() -> KnownFlags {
        KnownFlags::FORMAT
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
            let checked = flags().check_value(Flag::LogDir, value);
            assert!(matches!(checked, Some(Swallowed::Warning(_))), "{value}");
            let checked = flags().check_value(Flag::Release, value);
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
            assert!(
                flags().check_value(Flag::LogDir, value).is_none(),
                "{value}"
            );
        }
        for password in [
            "be --strict or -g",
            "a]b --strict c",
            r#""a] --strict b""#,
            r#" "a\"] -g b""#,
        ] {
            let credential = format!("SCRAM-SHA-256=[name=a,password={password}]");
            assert!(flags().check_value(Flag::AddScram, &credential).is_none());
            assert_eq!(flags().describe_joined(&credential), None);
        }
    }

    #[test]
    fn a_flag_after_a_credential_is_swallowed() {
        for password in ["x", "a b", "a]b", r#"a"b"#, r#""a] b=""#] {
            let joined = format!("SCRAM-SHA-256=[name=a,password={password}] --log-dir=/d");
            let checked = flags().check_value(Flag::AddScram, &joined);
            assert!(matches!(checked, Some(Swallowed::Error(_))), "{password}");
            let checked = flags().check_value(Flag::AddScram, &format!("{joined}[1]"));
            assert!(matches!(checked, Some(Swallowed::Warning(_))), "{password}");
        }
    }
}
