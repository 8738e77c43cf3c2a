//! Parses the command line of `kafka-storage` as argparse4j does for Kafka's tool, including
//! abbreviations, `@FILE` and the wording of errors.

use std::collections::VecDeque;
use std::ffi::OsString;

use krabka_format_formatter::shown::{NOT_SHOWN, Refused, Shown, looks_like_a_credential};
use zeroize::Zeroizing;

use crate::InputFiles;
use crate::commands::names;
use crate::form::MAX_INPUT_BYTES;

/// The maximum number of `@FILE` arguments. A file may name itself.
const MAX_ARGUMENT_FILES: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Command {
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
pub(super) enum Flag {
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
    Flag::FoundUntil,
    Flag::ReplacedNodes,
    Flag::Strict,
    Flag::Ignore,
    Flag::DryRun,
    Flag::Json,
    Flag::KafkaVersion,
];

/// The flags that a command accepts.
pub(super) struct CommandFlags {
    pub(super) required: &'static [Flag],
    pub(super) optional: &'static [Flag],
}

/// The spellings of a flag.
pub(super) struct FlagNames {
    pub(super) long: &'static str,
    /// Empty if the flag has no short form.
    pub(super) short: &'static str,
    /// The placeholder for the value in the help. Empty if the flag takes no value.
    pub(super) value: &'static str,
}

impl Command {
    pub(super) const ALL: [Self; 8] = [
        Self::Info,
        Self::Format,
        Self::VersionMapping,
        Self::FeatureDependencies,
        Self::RandomUuid,
        Self::Doctor,
        Self::Check,
        Self::Properties,
    ];

    pub(super) const fn name(self) -> &'static str {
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

    pub(super) const fn exists_in_kafka(self) -> bool {
        !matches!(self, Self::Doctor | Self::Check | Self::Properties)
    }

    /// Returns the flags of a command, or those of the program itself for `None`.
    pub(super) const fn flags(command: Option<Self>) -> CommandFlags {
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
    pub(super) const fn names(self) -> FlagNames {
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

    fn error_label(self) -> String {
        let FlagNames { long, short, .. } = self.names();
        if short.is_empty() {
            format!("argument {long}")
        } else {
            format!("argument {long}/{short}")
        }
    }

    pub(super) fn required_message(self) -> String {
        format!("{} is required", self.error_label())
    }

    const fn is_quorum_mode(self) -> bool {
        matches!(
            self,
            Self::Standalone | Self::NoInitialControllers | Self::InitialControllers
        )
    }
}

/// A command with its flags, in their order.
pub(super) struct Arguments {
    pub(super) command: Command,
    given: Vec<(Flag, Zeroizing<String>)>,
    /// The files of `check`.
    pub(super) files: Vec<String>,
}

impl Arguments {
    pub(super) fn all(&self, flag: Flag) -> impl Iterator<Item = &str> {
        let given = self
            .given
            .iter()
            .filter(move |(candidate, _)| *candidate == flag);
        given.map(|(_, value)| value.as_str())
    }

    /// Returns the last value of a flag.
    pub(super) fn get(&self, flag: Flag) -> Option<&str> {
        self.all(flag).last()
    }

    pub(super) fn has(&self, flag: Flag) -> bool {
        self.get(flag).is_some()
    }
}

/// The result of parsing a command line.
pub(super) enum Parsed {
    Command(Arguments),
    /// `--help`, of a command or of the program.
    Help(Option<Command>),
    Version,
    /// A format without a required flag, and Kafka's message.
    Incomplete(Arguments, String),
    /// A usage error: the command, if it was recognised, and the message.
    Refused(Option<Command>, String),
}

pub(super) fn parse(words: &[OsString], files: &dyn InputFiles) -> Parsed {
    let words = words
        .iter()
        .skip(1)
        .map(|word| Some(Zeroizing::new(word.to_str()?.to_owned())));
    let Some(words) = words.collect() else {
        return Parsed::Refused(None, "an argument is not valid UTF-8".into());
    };
    let mut parser = Parser {
        words,
        files,
        argument_file_count: 0,
        command: None,
        given: Vec::new(),
        operands: Vec::new(),
        has_ended_flags: false,
    };
    parser
        .parse()
        .unwrap_or_else(|text| Parsed::Refused(parser.command, text))
}

struct Parser<'a> {
    words: VecDeque<Zeroizing<String>>,
    files: &'a dyn InputFiles,
    argument_file_count: usize,
    command: Option<Command>,
    given: Vec<(Flag, Zeroizing<String>)>,
    operands: Vec<String>,
    has_ended_flags: bool,
}

impl Parser<'_> {
    fn parse(&mut self) -> Result<Parsed, String> {
        while let Some(word) = self.next()? {
            match self.command {
                _ if *word == "--" && !self.has_ended_flags => self.has_ended_flags = true,
                _ if self.is_flag(&word) => self.parse_flag(&word)?,
                None if *word == names::HELP => return self.help(),
                None => self.command = Some(command(&word)?),
                Some(Command::Check) => self.operands.push(word.to_string()),
                Some(_) => return Err(self.unrecognized(&word)),
            }
            // One word can add several flags, as in `-gh`.
            for (flag, _) in self.given.iter().rev().take(word.len()) {
                match flag {
                    Flag::Help => return Ok(Parsed::Help(self.command)),
                    Flag::Version => return Ok(Parsed::Version),
                    _ => {}
                }
            }
        }
        let required = self.check_required();
        if self.command != Some(Command::Format) {
            required.clone()?;
        }
        let arguments = Arguments {
            command: self.command.ok_or("too few arguments")?,
            given: std::mem::take(&mut self.given),
            files: std::mem::take(&mut self.operands),
        };
        Ok(match required {
            Ok(()) => Parsed::Command(arguments),
            Err(text) => Parsed::Incomplete(arguments, text),
        })
    }

    /// Parses what follows the word `help`.
    fn help(&mut self) -> Result<Parsed, String> {
        let about = self.next()?.map(|word| command(&word));
        Ok(Parsed::Help(about.transpose()?))
    }

    /// Checks that the required flags are present. `--from-environment` replaces them.
    fn check_required(&self) -> Result<(), String> {
        let has = |flag: Flag| self.given.iter().any(|(given, _)| *given == flag);
        let environment = Flag::FromEnvironment.error_label();
        let required = Command::flags(self.command).required;
        // Whether the node needs a cluster id is decided once its configuration is read.
        let is_needed = |flag: Flag| flag != Flag::ClusterId || !has(Flag::KafkaVersion);
        match required
            .iter()
            .find(|flag| !has(**flag) && is_needed(**flag))
        {
            _ if has(Flag::FromEnvironment) && has(Flag::Config) => Err(format!(
                "{environment}: not allowed with {}",
                Flag::Config.error_label()
            )),
            _ if has(Flag::FromEnvironment) => Ok(()),
            _ if has(Flag::Image) => Err(format!(
                "{}: needs {environment}",
                Flag::Image.error_label()
            )),
            Some(flag) => Err(flag.required_message()),
            None => Ok(()),
        }
    }

    /// Returns the next word. `@FILE` stands for the lines of the file.
    fn next(&mut self) -> Result<Option<Zeroizing<String>>, String> {
        while let Some(word) = self.words.pop_front() {
            let Some(path) = word.strip_prefix('@').filter(|path| !path.is_empty()) else {
                return Ok(Some(word));
            };
            self.argument_file_count += 1;
            if self.argument_file_count > MAX_ARGUMENT_FILES {
                return Err(format!(
                    "more than {MAX_ARGUMENT_FILES} argument files were passed"
                ));
            }
            let read = self.files.read_input_file(path, MAX_INPUT_BYTES);
            let bytes = Zeroizing::new(read.map_err(|fault| {
                format!(
                    "Could not read arguments from file '{}': {}",
                    Refused(path),
                    fault.kind
                )
            })?);
            let text = str::from_utf8(&bytes)
                .ok()
                .filter(|text| !text.contains(['\0', '\u{feff}']));
            let text = text
                .ok_or_else(|| format!("{} is not UTF-8 without a byte order mark", Shown(path)))?;
            for line in text.lines().flat_map(|line| line.split('\r')).rev() {
                self.words.push_front(Zeroizing::new(line.into()));
            }
        }
        Ok(None)
    }

    fn value_follows(&mut self) -> Result<bool, String> {
        let Some(word) = self.next()? else {
            return Ok(false);
        };
        let is_value = !self.is_flag(&word);
        self.words.push_front(word);
        Ok(is_value)
    }

    fn is_flag(&self, word: &str) -> bool {
        let name = word.strip_prefix('-').unwrap_or_default();
        let is_number = name.bytes().all(|byte| byte.is_ascii_digit());
        !self.has_ended_flags && !is_number
    }

    fn parse_flag(&mut self, word: &str) -> Result<(), String> {
        let CommandFlags { required, optional } = Command::flags(self.command);
        let flags = || {
            required
                .iter()
                .chain(optional)
                .copied()
                .chain([Flag::Codes])
        };
        let (name, value) = word
            .split_once('=')
            .map_or((word, None), |(a, b)| (a, Some(b)));
        let find = |name: &str| {
            flags().find(|flag| [flag.names().long, flag.names().short].contains(&name))
        };
        if let Some(flag) = find(name) {
            // In Kafka's tool, `--ignore` without a value abbreviates `--ignore-formatted`.
            let may_abbreviate = flag == Flag::Ignore && self.command == Some(Command::Format);
            if may_abbreviate && value.is_none() && !self.value_follows()? {
                return self.add_flag(Flag::IgnoreFormatted, None);
            }
            return self.add_flag(flag, value);
        }
        if word.starts_with("--") {
            // Only flags with a short form can be abbreviated. That includes all of Kafka's flags,
            // so the added ones do not make its abbreviations ambiguous.
            let is_match =
                |flag: &Flag| flag.names().long.starts_with(name) && !flag.names().short.is_empty();
            let candidates: Vec<Flag> = flags().filter(is_match).collect();
            return match candidates[..] {
                [] => Err(self.unrecognized(word)),
                [flag] => self.add_flag(flag, value),
                _ => {
                    let mut names: Vec<&str> =
                        candidates.iter().map(|flag| flag.names().long).collect();
                    names.sort_unstable();
                    Err(format!(
                        "ambiguous option: {} could match {}",
                        Shown(name),
                        names.join(", ")
                    ))
                }
            };
        }
        let mut letters = word.chars();
        letters.next();
        while let Some(letter) = letters.next() {
            let flag = find(&format!("-{letter}")).ok_or_else(|| self.unrecognized(word))?;
            if !flag.names().value.is_empty() {
                return self.add_flag(flag, Some(letters.as_str()).filter(|rest| !rest.is_empty()));
            }
            self.add_flag(flag, None)?;
        }
        Ok(())
    }

    fn add_flag(&mut self, flag: Flag, attached: Option<&str>) -> Result<(), String> {
        let mut modes = self
            .given
            .iter()
            .filter(|(other, _)| other.is_quorum_mode());
        if let Some((other, _)) = modes.find(|(other, _)| flag.is_quorum_mode() && *other != flag) {
            return Err(format!(
                "{}: not allowed with {}",
                flag.error_label(),
                other.error_label()
            ));
        }
        let value = match (flag.names().value, attached) {
            ("", None) => Zeroizing::default(),
            ("", Some(value)) => {
                return Err(format!(
                    "{}: ignore implicit argument '{}'",
                    flag.error_label(),
                    Refused(value)
                ));
            }
            (_, Some(value)) => Zeroizing::new(value.into()),
            (_, None) => {
                let value = self.next()?.filter(|word| !self.is_flag(word));
                value.ok_or_else(|| format!("{}: expected one argument", flag.error_label()))?
            }
        };
        self.given.push((flag, value));
        Ok(())
    }

    /// Returns the error for an unknown argument, without revealing a secret.
    ///
    /// A shell splits an unquoted password at spaces, so any word after a credential may be part of
    /// it. A misspelled flag is shown without its value.
    fn unrecognized(&self, word: &str) -> String {
        let name = word.split('=').next().unwrap_or_default();
        let is_name_character =
            |character: char| character.is_ascii_lowercase() || character == '-';
        let is_long_flag = name.starts_with("--") && name.chars().all(is_name_character);
        let has_credential = self.given.iter().any(|(flag, _)| *flag == Flag::AddScram);
        let may_be_secret = has_credential || looks_like_a_credential(word);
        let shown = match (may_be_secret, is_long_flag) {
            (false, _) => word,
            (true, true) => name,
            (true, false) => NOT_SHOWN,
        };
        format!("unrecognized arguments: '{}'", Shown(shown))
    }
}

fn command(word: &str) -> Result<Command, String> {
    let is_match = |candidate: &Command| {
        candidate.name() == word
            || candidate.exists_in_kafka() && candidate.name().starts_with(word)
    };
    let candidates: Vec<Command> = Command::ALL.into_iter().filter(is_match).collect();
    let mut names: Vec<&str> = candidates
        .iter()
        .map(|candidate| candidate.name())
        .collect();
    names.sort_unstable();
    match candidates[..] {
        [command] => Ok(command),
        [] => {
            let all = Command::ALL.map(|candidate| format!("'{}'", candidate.name()));
            Err(format!(
                "invalid choice: '{}' (choose from {})",
                Refused(word),
                all.join(", ")
            ))
        }
        _ => Err(format!(
            "ambiguous command: {} could match {}",
            Shown(word),
            names.join(", ")
        )),
    }
}
