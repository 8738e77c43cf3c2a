//! Finds the flag to which each word of a command belongs, so that an unknown word can be replaced.
//!
//! Nothing is validated here: the real parser reads the result.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::flags::{Command, Flag};
use zeroize::Zeroizing;

use crate::container::text::{PartialText, UNKNOWN};

/// The words of a command.
#[derive(Default)]
pub(crate) struct Words {
    /// The known words, and a placeholder for each unknown value whose flag has one.
    pub(crate) arguments: Zeroizing<Vec<String>>,
    /// The flags in their order. The value of a switch is empty.
    flags: Vec<(Flag, PartialText)>,
    /// The known words that stand where a flag belongs, including those that name none.
    pub(super) names: Vec<Zeroizing<String>>,
    /// The first unknown word that is no flag's value. It may stand for any flags.
    pub(crate) rest: Option<PartialText>,
}

impl Words {
    pub(crate) fn read(command: Command, words: &[PartialText]) -> Self {
        let mut read = Self::default();
        let mut words = words.iter().peekable();
        while let Some(word) = words.next() {
            let known_start = word.text.split(UNKNOWN).next().unwrap_or_default();
            let is_argument_file = command != Command::Format && known_start.starts_with('@');
            match command.last_flag_in(&word.text) {
                Some((flag, attached)) => {
                    let name = word.text.trim_suffix(attached.unwrap_or_default());
                    // Kafka's parser takes no flag as a value, and clap only for some flags.
                    let takes_any = command == Command::Format && flag.allows_leading_hyphen();
                    let is_value = |next: &&PartialText| takes_any || !next.text.starts_with("--");
                    let separate = (flag.takes_value() && attached.is_none())
                        .then(|| words.next_if(is_value))
                        .flatten();
                    let is_short = !name.starts_with("--");
                    let attached =
                        attached.map(|it| if is_short { it.trim_prefix('=') } else { it });
                    let value = attached.map(|it| word.derive(it)).or(separate.cloned());
                    read.add_flag(
                        flag,
                        name,
                        value.unwrap_or_default(),
                        [Some(word), separate],
                    );
                }
                None if word.known().is_none() || is_argument_file => {
                    let file = || PartialText::unset("an argument file");
                    let unknown = if is_argument_file {
                        file()
                    } else {
                        word.clone()
                    };
                    read.rest.get_or_insert(unknown);
                    // The word may end in a flag, whose value follows.
                    words.next_if(|next| !next.text.starts_with('-'));
                }
                None => {
                    read.names.push(word.text.clone());
                    read.arguments.push(String::clone(&word.text));
                }
            }
        }
        read
    }

    fn add_flag(
        &mut self,
        flag: Flag,
        name: &str,
        value: PartialText,
        typed: [Option<&PartialText>; 2],
    ) {
        let name = name.trim_suffix('=');
        if value.known().is_some() {
            let typed = typed.into_iter().flatten();
            (self.arguments).extend(typed.map(|word| String::clone(&word.text)));
        } else {
            // Switches may be bundled before a short flag.
            let switches = flag.short().and_then(|short| name.strip_suffix(short));
            let switches = switches.filter(|it| it.len() > 1 && !it.starts_with("--"));
            self.arguments.extend(switches.map(String::from));
            // Two placeholders of a repeated flag would conflict with each other.
            let is_repeated = self.unknown_values().any(|(earlier, _)| earlier == flag);
            if !is_repeated {
                self.add_placeholder(flag);
            }
        }
        self.names.push(Zeroizing::new(name.into()));
        self.flags.push((flag, value));
    }

    /// Adds a switch, or a flag with its placeholder, to the arguments.
    pub(super) fn add_placeholder(&mut self, flag: Flag) {
        let value = flag
            .placeholder()
            .map(|value| [flag.long(), "=", value].concat());
        let switch = (!flag.takes_value()).then(|| flag.long().into());
        self.arguments.extend(value.or(switch));
    }

    /// Returns the last value of a flag.
    pub(crate) fn get(&self, flag: Flag) -> Option<&PartialText> {
        let (_, value) = self.flags.iter().rfind(|(given, _)| *given == flag)?;
        Some(value)
    }

    pub(crate) fn has(&self, flag: Flag) -> bool {
        self.get(flag).is_some()
    }

    /// Returns whether each word but the subcommand is one of these flags, or its value.
    pub(crate) fn has_only(&self, flags: &[Flag]) -> bool {
        self.rest.is_none()
            && self.names.len() == self.flags.len().saturating_add(1)
            && self.flags.iter().all(|(flag, _)| flags.contains(flag))
    }

    pub(crate) fn has_quorum_flag(&self) -> bool {
        self.flags.iter().any(|(flag, _)| flag.is_quorum_mode())
    }

    pub(super) fn unknown_values(&self) -> impl Iterator<Item = (Flag, &PartialText)> {
        let all = self.flags.iter().map(|(flag, value)| (*flag, value));
        all.filter(|(_, value)| value.known().is_none())
    }
}
