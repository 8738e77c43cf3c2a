//! The commands and flags of `kafka-storage`, and the arguments of one call.

pub(crate) mod parser;
pub(crate) mod syntax;

use std::cmp::Reverse;

use krabka_format_command::names;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::mistakes::{KnownFlags, Swallowed};
use krabka_format_formatter::internal::flags::secrets::{HiddenArgument, is_secret_setting};
use krabka_format_formatter::internal::flags::{self, Flag};
use krabka_format_formatter::internal::shown::{Shown, looks_like_a_credential};
use zeroize::Zeroizing;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Command {
    Info,
    Format,
    VersionMapping,
    FeatureDependencies,
    RandomUuid,
    Doctor,
    Check,
    Properties,
}

impl Command {
    pub(crate) const ALL: [Self; 8] = [
        Self::Info,
        Self::Format,
        Self::VersionMapping,
        Self::FeatureDependencies,
        Self::RandomUuid,
        Self::Doctor,
        Self::Check,
        Self::Properties,
    ];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Info => names::INFO,
            Self::Format => names::FORMAT,
            Self::VersionMapping => names::VERSION_MAPPING,
            Self::FeatureDependencies => names::FEATURE_DEPENDENCIES,
            Self::RandomUuid => names::RANDOM_UUID,
            Self::Doctor => names::DOCTOR,
            Self::Check => names::CHECK,
            Self::Properties => "properties",
        }
    }

    pub(crate) const fn exists_in_kafka(self) -> bool {
        !matches!(self, Self::Doctor | Self::Check | Self::Properties)
    }

    /// Returns what the table of flags calls a command, or the program itself for `None`.
    pub(crate) const fn in_table(command: Option<Self>) -> flags::Command {
        match command {
            None => flags::Command::DropIn,
            Some(Self::Info) => flags::Command::Info,
            Some(Self::Format) => flags::Command::DropInFormat,
            Some(Self::VersionMapping) => flags::Command::VersionMapping,
            Some(Self::FeatureDependencies) => flags::Command::FeatureDependencies,
            Some(Self::RandomUuid) => flags::Command::RandomUuid,
            Some(Self::Doctor) => flags::Command::Doctor,
            Some(Self::Check) => flags::Command::Check,
            Some(Self::Properties) => flags::Command::Properties,
        }
    }

    pub(crate) const fn known_flags(self) -> KnownFlags {
        KnownFlags(Self::in_table(Some(self)))
    }

    pub(crate) const fn required_flags(self) -> &'static [Flag] {
        match self {
            Self::Info | Self::Doctor | Self::Properties => &[Flag::Config],
            Self::Format => &[Flag::Config, Flag::ClusterId],
            Self::FeatureDependencies => &[Flag::Feature],
            Self::VersionMapping | Self::RandomUuid | Self::Check => &[],
        }
    }
}

/// Names a flag as Kafka's usage errors do.
fn error_label(flag: Flag) -> String {
    let short = flag.short().map_or_default(|short| format!("/-{short}"));
    format!("argument {}{short}", flag.long())
}

pub(crate) fn required_message(flag: Flag) -> String {
    format!("{} is required", error_label(flag))
}

/// A flag of the command line, and its value.
pub(crate) struct GivenFlag {
    pub(crate) flag: Flag,
    pub(crate) value: Zeroizing<String>,
    /// The position of the argument that has the value.
    pub(crate) position: usize,
}

/// A command with its flags, in their order.
pub(crate) struct Arguments {
    pub(crate) command: Command,
    pub(crate) given: Vec<GivenFlag>,
    /// The files of `check`.
    pub(crate) files: Vec<String>,
    /// The arguments that were read as short flags.
    pub(crate) single_dash_words: Vec<Zeroizing<String>>,
}

impl Arguments {
    pub(crate) fn all(&self, flag: Flag) -> impl Iterator<Item = &str> {
        let given = self.given.iter().filter(move |given| given.flag == flag);
        given.map(|given| given.value.as_str())
    }

    /// Returns the last value of a flag.
    pub(crate) fn get(&self, flag: Flag) -> Option<&str> {
        self.all(flag).last()
    }

    /// Parses the lists of `--ignore`.
    pub(crate) fn ignored<T>(
        &self,
        parse: fn(&str) -> Result<T, &'static str>,
    ) -> Result<Vec<T>, Diagnostic> {
        let parsed = |name| {
            let refusal = |why| format!("--ignore {}: {why}", Shown(name));
            parse(name).map_err(|why| Diagnostic::new(Code::Usage, refusal(why)))
        };
        let lists = self.all(Flag::Ignore);
        lists.flat_map(|list| list.split(',')).map(parsed).collect()
    }

    pub(crate) fn has(&self, flag: Flag) -> bool {
        self.get(flag).is_some()
    }

    /// Lists the flags that values have swallowed, and the long flags that were read as short ones.
    pub(crate) fn mistakes(&self) -> Vec<Swallowed> {
        let flags = self.command.known_flags();
        let given = self.given.iter();
        let swallowed = given.filter_map(|given| flags.check_value(given.flag, &given.value));
        let dashes = self.dash_mistakes().into_iter().map(Swallowed::Error);
        swallowed.chain(dashes).collect()
    }

    fn dash_mistakes(&self) -> Vec<String> {
        let flags = self.command.known_flags();
        // `-strict` is `-s -t rict`. Kafka's tool reads `-standalone` so too, which does no harm if
        // the real cluster id follows.
        let is_harmless = |word: &str| {
            "-standalone".starts_with(word) && self.get(Flag::ClusterId) != word.strip_prefix("-st")
        };
        let words = self.single_dash_words.iter();
        let harmful = words.filter(|word| !is_harmless(word));
        harmful
            .filter_map(|word| flags.describe_dashes(word))
            .collect()
    }

    /// Replaces each value that may be a secret by its position. Kafka's messages repeat the values
    /// that they reject, or the parts of `NAME=LEVEL`.
    pub(crate) fn hide_secrets(&self, message: &str) -> String {
        self.secret_hider()(message)
    }

    /// Returns [`Self::hide_secrets`] for many messages. It scans the arguments only once.
    pub(crate) fn secret_hider(&self) -> impl Fn(&str) -> String {
        // A shorter text would also match Kafka's own words and numbers.
        const MIN_LENGTH: usize = 4;
        let mut parts = Vec::new();
        for given in self.possible_secrets() {
            let value = given.value.as_str();
            let (name, level) = value.split_once('=').unwrap_or_default();
            // A message may quote one item of a list, or one side of `NAME=LEVEL`.
            let quotable = value.split(',').chain([value, level, name]).map(str::trim);
            let distinctive = quotable.filter(|part| part.len() >= MIN_LENGTH);
            parts.extend(distinctive.map(|part| (part, HiddenArgument(given.position))));
        }
        // Once a short part is replaced, a longer one that contains it would no longer be found.
        parts.sort_by_key(|(part, _)| Reverse(part.len()));
        move |message| {
            let mut message = message.to_owned();
            for (part, hidden) in &parts {
                message = message.replace(&Shown(part).to_string(), &hidden.to_string());
            }
            message
        }
    }

    /// Returns the credentials that were given to another flag, and the values after a secret that
    /// has no closing bracket. No message repeats a value of `--add-scram` or `--override`.
    fn possible_secrets(&self) -> Vec<&GivenFlag> {
        let mut secrets = Vec::new();
        let mut may_continue_secret = false;
        for given in &self.given {
            let value = given.value.trim_end();
            let is_credential = value.contains('=') && looks_like_a_credential(value);
            if given.flag == Flag::Override {
                may_continue_secret |= is_secret_setting(value);
                continue;
            }
            if given.flag != Flag::AddScram && (may_continue_secret || is_credential) {
                secrets.push(given);
            }
            may_continue_secret |= is_credential && !value.ends_with(']');
        }
        secrets
    }
}
