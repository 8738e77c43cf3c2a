//! The flags of `krabka-format [format]` and of `kafka-storage`.
//!
//! Both parsers, their help, the completions, the tips, the masking and `check` read one table. To add
//! a flag, add its row in `table.rs`, and the field in which that row stores its value.

mod deadlines;
mod definition;
mod format_arguments;
pub mod mistakes;
pub mod secrets;
mod table;

pub use definition::{Command, Content, Value};
pub use format_arguments::{FormatArguments, InvalidArgument};
pub use table::Flag;

impl Flag {
    /// Returns the long name without its dashes.
    pub fn id(self) -> &'static str {
        self.long().trim_prefix("--")
    }

    /// Returns what the flag's value holds, or `None` for a switch.
    pub const fn content(self) -> Option<Content> {
        match self.value() {
            Value::Switch => None,
            Value::Single(_, content) | Value::Repeated(_, content) => Some(content),
        }
    }

    /// Returns whether the flag takes a value.
    pub const fn takes_value(self) -> bool {
        self.content().is_some()
    }

    /// Returns whether this is one of the three flags that exclude each other.
    pub const fn is_quorum_mode(self) -> bool {
        matches!(
            self,
            Self::Standalone | Self::NoInitialControllers | Self::InitialControllers
        )
    }
}

impl Command {
    /// Returns the command's flags, in the order of the help.
    pub fn flags(self) -> impl Iterator<Item = Flag> + Clone {
        Flag::ALL.into_iter().filter(move |flag| self.has(*flag))
    }

    /// Returns the flags whose long name the command would complete from this prefix.
    ///
    /// Only flags with a short form can be abbreviated. That includes all of Kafka's flags, so the
    /// added ones do not make its abbreviations ambiguous.
    pub fn completions(self, prefix: &str) -> impl Iterator<Item = Flag> {
        let abbreviates = !matches!(self, Self::Format | Self::KrabkaOwnFormat);
        self.flags().filter(move |flag| {
            abbreviates && flag.short().is_some() && flag.long().starts_with(prefix)
        })
    }

    /// Finds a flag by its long name with the dashes, or by an abbreviation.
    pub fn long_flag(self, name: &str) -> Option<Flag> {
        let exact = self.flags().find(|flag| flag.long() == name);
        exact.or_else(|| self.completions(name).next().filter(|_| name != "--"))
    }

    /// Finds a flag by the letter of its short form.
    pub fn short_flag(self, letter: char) -> Option<Flag> {
        // krabka's own formatter has no short flag but `-h`.
        let has_short = |flag: &Flag| self != Self::KrabkaOwnFormat || *flag == Flag::Help;
        self.flags()
            .find(|flag| flag.short() == Some(letter))
            .filter(has_short)
    }

    /// Returns the last flag in an argument, and the value that is attached to it. Only switches can
    /// precede it, as in `-gtID`.
    pub fn last_flag_in(self, word: &str) -> Option<(Flag, Option<&str>)> {
        if word.starts_with("--") {
            let (name, value) = word
                .split_once('=')
                .map_or((word, None), |(name, value)| (name, Some(value)));
            return Some((self.long_flag(name)?, value));
        }
        let mut letters = word.strip_prefix('-')?.chars();
        loop {
            let flag = self.short_flag(letters.next()?)?;
            let rest = Some(letters.as_str()).filter(|rest| !rest.is_empty());
            if flag.takes_value() || rest.is_none() {
                return Some((flag, rest));
            }
        }
    }
}
