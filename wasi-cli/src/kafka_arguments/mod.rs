//! The commands and flags of `kafka-storage`, and the arguments of one call.

pub(crate) mod parser;

use std::cmp::Reverse;

use krabka_format_command::names;
use krabka_format_command::secret_arguments::{HiddenArgument, is_secret_setting};
use krabka_format_command::slips::{KnownFlag, KnownFlags, Swallowed};
use krabka_format_config::properties::Refusal;
use krabka_format_formatter::Code;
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

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Flag {
    Help,
    Config,
    ClusterId,
    AddScram,
    IgnoreFormatted,
    Release,
    Feature,
    Standalone,
    NoInitialControllers,
    InitialControllers,
    // Kafka lacks the flags from here on.
    AddScramFile,
    AddAcl,
    FoundUntil,
    ReplacedNodes,
    FromEnvironment,
    Image,
    Override,
    Output,
    DryRun,
    Json,
    Deep,
    Ignore,
    Exclude,
    Tracked,
    ComposeFile,
    Each,
    OutsideName,
    Strict,
    GitHub,
    Verbose,
    KafkaVersion,
    Codes,
    Version,
}

/// The flags that `format` does not require.
const OPTIONAL_FORMAT_FLAGS: &[Flag] = &[
    Flag::Help,
    Flag::AddScram,
    Flag::IgnoreFormatted,
    Flag::Release,
    Flag::Feature,
    Flag::Standalone,
    Flag::NoInitialControllers,
    Flag::InitialControllers,
    Flag::FromEnvironment,
    Flag::Image,
    Flag::Override,
    Flag::AddScramFile,
    Flag::AddAcl,
    Flag::FoundUntil,
    Flag::ReplacedNodes,
    Flag::Strict,
    Flag::Ignore,
    Flag::DryRun,
    Flag::Json,
    Flag::KafkaVersion,
];

/// The flags that a command accepts.
pub(crate) struct CommandFlags {
    pub(crate) required: &'static [Flag],
    pub(crate) optional: &'static [Flag],
}

/// The spellings of a flag.
pub(crate) struct FlagNames {
    pub(crate) long: &'static str,
    /// Empty if the flag has no short form.
    pub(crate) short: &'static str,
    /// The placeholder for the value in the help. Empty if the flag takes no value.
    pub(crate) value: &'static str,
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

    /// Lists the command's flags for the checks of slips.
    pub(crate) fn known_flags(self) -> KnownFlags {
        let CommandFlags { required, optional } = Self::flags(Some(self));
        let flags = required.iter().chain(optional).chain(&[Flag::Codes]);
        let known = flags.map(|flag| {
            let FlagNames { long, short, value } = flag.names();
            KnownFlag {
                long: long.into(),
                short: short.chars().nth(1),
                takes_value: !value.is_empty(),
                may_be_abbreviated: flag.may_be_abbreviated(),
            }
        });
        KnownFlags(known.collect())
    }

    /// Returns the flags of a command, or those of the program itself for `None`.
    pub(crate) const fn flags(command: Option<Self>) -> CommandFlags {
        use Flag::{
            Config, Feature, FromEnvironment, Help, Image, Json, KafkaVersion, Override, Release,
        };
        let (required, optional): (&[Flag], &[Flag]) = match command {
            None => (&[], &[Help, Flag::Version, KafkaVersion]),
            Some(Self::Info) => (
                &[Config],
                &[Help, FromEnvironment, Image, Override, Json, KafkaVersion],
            ),
            Some(Self::Format) => (&[Config, Flag::ClusterId], OPTIONAL_FORMAT_FLAGS),
            Some(Self::VersionMapping) => (&[], &[Help, Release, Json, KafkaVersion]),
            Some(Self::FeatureDependencies) => (&[Feature], &[Help, Json, KafkaVersion]),
            Some(Self::RandomUuid) => (&[], &[Help, Json, KafkaVersion]),
            Some(Self::Doctor) => (
                &[Config],
                &[
                    Help,
                    Flag::ClusterId,
                    FromEnvironment,
                    Image,
                    Override,
                    Flag::Deep,
                    Flag::Ignore,
                    Json,
                    KafkaVersion,
                ],
            ),
            Some(Self::Properties) => (
                &[Config],
                &[
                    Help,
                    FromEnvironment,
                    Image,
                    Override,
                    Flag::Output,
                    KafkaVersion,
                ],
            ),
            Some(Self::Check) => (
                &[],
                &[
                    Help,
                    Flag::Each,
                    Flag::Strict,
                    Flag::Ignore,
                    Flag::OutsideName,
                    Flag::Exclude,
                    Flag::Tracked,
                    Flag::ComposeFile,
                    Flag::GitHub,
                    Flag::Verbose,
                    Json,
                    KafkaVersion,
                ],
            ),
        };
        CommandFlags { required, optional }
    }
}

impl Flag {
    /// Only flags with a short form can be abbreviated. That includes all of Kafka's flags, so the
    /// added ones do not make its abbreviations ambiguous.
    fn may_be_abbreviated(self) -> bool {
        !self.names().short.is_empty()
    }

    pub(crate) const fn names(self) -> FlagNames {
        let (long, short, value) = match self {
            Self::Help => ("--help", "-h", ""),
            Self::Config => ("--config", "-c", "CONFIG"),
            Self::ClusterId => ("--cluster-id", "-t", "CLUSTER_ID"),
            Self::AddScram => ("--add-scram", "-S", "ADD_SCRAM"),
            Self::IgnoreFormatted => ("--ignore-formatted", "-g", ""),
            Self::Release => ("--release-version", "-r", "RELEASE_VERSION"),
            Self::Feature => ("--feature", "-f", "FEATURE"),
            Self::Standalone => ("--standalone", "-s", ""),
            Self::NoInitialControllers => ("--no-initial-controllers", "-N", ""),
            Self::InitialControllers => ("--initial-controllers", "-I", "INITIAL_CONTROLLERS"),
            Self::AddScramFile => ("--add-scram-file", "", "FILE"),
            Self::AddAcl => ("--add-acl", "", "ACL"),
            Self::FoundUntil => ("--found-until", "", "TIME"),
            Self::ReplacedNodes => ("--replaced-nodes", "", "IDS"),
            Self::FromEnvironment => ("--from-environment", "", ""),
            Self::Image => ("--image", "", "NAME"),
            Self::Override => ("--override", "", "KEY=VALUE"),
            Self::Output => ("--output", "", "FILE"),
            Self::DryRun => ("--dry-run", "", ""),
            Self::Json => ("--json", "", ""),
            Self::Deep => ("--deep", "", ""),
            Self::OutsideName => ("--outside-name", "", "HOST"),
            Self::Exclude => ("--exclude", "", "PATTERN"),
            Self::ComposeFile => ("--file", "-f", "FILE"),
            Self::Tracked => ("--tracked", "", ""),
            Self::Each => ("--each", "", ""),
            Self::Strict => ("--strict", "", ""),
            Self::Verbose => ("--verbose", "", ""),
            Self::GitHub => ("--github", "", ""),
            Self::Ignore => ("--ignore", "", "CODE"),
            Self::KafkaVersion => ("--kafka-version", "", "VERSION"),
            Self::Codes => ("--codes", "", ""),
            Self::Version => ("--version", "", ""),
        };
        FlagNames { long, short, value }
    }

    pub(crate) fn error_label(self) -> String {
        let FlagNames { long, short, .. } = self.names();
        if short.is_empty() {
            format!("argument {long}")
        } else {
            format!("argument {long}/{short}")
        }
    }

    pub(crate) fn required_message(self) -> String {
        format!("{} is required", self.error_label())
    }

    pub(crate) const fn is_quorum_mode(self) -> bool {
        matches!(
            self,
            Self::Standalone | Self::NoInitialControllers | Self::InitialControllers
        )
    }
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
    ) -> Result<Vec<T>, Refusal> {
        let parsed = |name| {
            let refusal = |why| format!("--ignore {}: {why}", Shown(name));
            parse(name).map_err(|why| Refusal::new(Code::Usage, refusal(why)))
        };
        let lists = self.all(Flag::Ignore);
        lists.flat_map(|list| list.split(',')).map(parsed).collect()
    }

    pub(crate) fn has(&self, flag: Flag) -> bool {
        self.get(flag).is_some()
    }

    /// Lists the flags that values have swallowed, and the long flags that were read as short ones.
    pub(crate) fn slips(&self) -> Vec<Swallowed> {
        let flags = self.command.known_flags();
        let given = self.given.iter();
        let swallowed =
            given.filter_map(|given| flags.check_value(given.flag.names().long, &given.value));
        let mut slips: Vec<Swallowed> = swallowed.collect();
        // `-strict` is `-s -t rict`. Kafka's tool reads `-standalone` so too, which does no harm if
        // the real cluster id follows.
        let is_harmless = |word: &str| {
            "-standalone".starts_with(word) && self.get(Flag::ClusterId) != word.strip_prefix("-st")
        };
        let words = self.single_dash_words.iter();
        let harmful = words.filter(|word| !is_harmless(word));
        slips.extend(harmful.filter_map(|word| flags.describe_dashes(word).map(Swallowed::Error)));
        slips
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
