//! `KRABKA_VERSION`, the default of `--krabka-version`. The variable becomes an argument before the
//! command line is parsed. So the sandbox's guest gets it too, and the library never reads it.

use std::borrow::Cow;
use std::ffi::OsString;

use krabka_format_formatter::features::KrabkaRelease;

use crate::form::Inputs;
use crate::names;

const FLAG: &str = "--krabka-version";

impl Inputs {
    /// Adds `--krabka-version` to a format that names no target, if `KRABKA_VERSION` holds a
    /// version. Other values, such as `latest` in some images, are ignored.
    #[must_use]
    pub fn with_krabka_version(mut self) -> Self {
        if let Some(flag) = flag_from_variable()
            && !self.names_target()
            && let Some(at) = self.format_flags_index()
        {
            self.arguments.insert(at, flag.into());
        }
        self
    }

    /// Returns the arguments after the name of the program, without the one that
    /// [`Self::with_krabka_version`] has added.
    pub fn typed_words(&self) -> Vec<Cow<'_, str>> {
        let words = self
            .arguments
            .iter()
            .skip(1)
            .map(|word| word.to_string_lossy());
        let is_added = |word: &str| {
            word.starts_with(FLAG) && flag_from_variable().is_some_and(|flag| flag == word)
        };
        words.filter(|word| !is_added(word)).collect()
    }

    fn names_target(&self) -> bool {
        self.names_kafka() || self.has_flag(FLAG)
    }

    /// Returns whether a flag asks for Kafka's layout.
    pub(crate) fn names_kafka(&self) -> bool {
        self.has_flag("--kafka-version")
    }

    /// Returns whether a flag is given. Its value may be joined to it.
    pub(crate) fn has_flag(&self, flag: &str) -> bool {
        let is_flag = |word: &OsString| word.as_encoded_bytes().starts_with(flag.as_bytes());
        self.arguments.iter().any(is_flag)
    }

    /// Returns the index of the first format flag, or `None` for another command.
    fn format_flags_index(&self) -> Option<usize> {
        let at = self.command_index()?;
        let word = self.arguments.get(at)?;
        if word == names::FORMAT {
            return Some(at + 1);
        }
        // Other commands, `--help` and `--version` may begin with a flag too.
        let is_format = word.as_encoded_bytes().starts_with(b"-") && self.has_flag("--log-dir");
        is_format.then_some(at)
    }
}

fn flag_from_variable() -> Option<String> {
    let version: KrabkaRelease = std::env::var("KRABKA_VERSION").ok()?.parse().ok()?;
    Some(format!("{FLAG}={version}"))
}
