//! `KRABKA_VERSION`, the default of `--krabka-version`. The variable becomes an argument before the
//! command line is parsed. So the sandbox's guest gets it too, and the library never reads it.

use std::ffi::OsString;

use krabka_format_formatter::features::KrabkaRelease;

use crate::commands::names;
use crate::form::Inputs;

const FLAG: &str = "--krabka-version";

impl Inputs {
    /// Adds `--krabka-version` to a format that names no target, if `KRABKA_VERSION` holds a
    /// version. Other values, such as `latest` in some images, are ignored.
    #[doc(hidden)]
    #[must_use]
    pub fn with_krabka_version(mut self) -> Self {
        let variable = std::env::var("KRABKA_VERSION").unwrap_or_default();
        if let Ok(version) = variable.parse::<KrabkaRelease>()
            && !self.names_target()
            && let Some(at) = self.format_flags_index()
        {
            let flag = format!("{FLAG}={version}");
            self.arguments.insert(at, flag.into());
        }
        self
    }

    fn names_target(&self) -> bool {
        self.names_kafka() || self.has_flag(FLAG)
    }

    /// Returns whether a flag asks for Kafka's layout.
    pub(super) fn names_kafka(&self) -> bool {
        self.has("--kafka-layout") || self.has_flag("--kafka-version")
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
