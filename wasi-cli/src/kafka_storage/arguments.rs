//! The command line, as argparse4j reads it for Kafka.

use std::collections::VecDeque;
use std::ffi::OsString;

use krabka_format_formatter::shown::{NOT_SHOWN, Refused, Shown, looks_like_a_credential};
use zeroize::Zeroizing;

use crate::InputFiles;
use crate::form::MOST_INPUT_BYTES;

/// The maximum number of `@FILE` arguments. A file may name itself.
const MOST_FILES: usize = 16;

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
const OF_FORMAT: &[Flag] = &[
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
            Self::Info => "info",
            Self::Format => "format",
            Self::VersionMapping => "version-mapping",
            Self::FeatureDependencies => "feature-dependencies",
            Self::RandomUuid => "random-uuid",
            Self::Doctor => "doctor",
            Self::Check => "check",
            Self::Properties => "properties",
        }
    }

    pub(super) const fn is_kafkas(self) -> bool {
        !matches!(self, Self::Doctor | Self::Check | Self::Properties)
    }

    /// Returns the flags that a command requires, and its other flags.
    pub(super) const fn flags(command: Option<Self>) -> (&'static [Flag], &'static [Flag]) {
        use Flag::{
            Config, Feature, FromEnvironment, Help, Image, Json, KafkaVersion, Override, Release,
        };
        match command {
            None => (&[], &[Help, Flag::Version, KafkaVersion]),
            Some(Self::Info) => (
                &[Config],
                &[Help, FromEnvironment, Image, Override, Json, KafkaVersion],
            ),
            Some(Self::Format) => (&[Config, Flag::ClusterId], OF_FORMAT),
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
        }
    }
}

impl Flag {
    /// Returns the long name, the short name, and the name of the value.
    pub(super) const fn names(self) -> (&'static str, &'static str, &'static str) {
        match self {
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
        }
    }

    fn shown(self) -> String {
        match self.names() {
            (long, "", _) => format!("argument {long}"),
            (long, short, _) => format!("argument {long}/{short}"),
        }
    }

    const fn chooses_the_quorum(self) -> bool {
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
        let given = self.given.iter().filter(move |(one, _)| *one == flag);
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

pub(super) enum Parsed {
    Command(Arguments),
    /// `--help`, of a command or of the program.
    Help(Option<Command>),
    Version,
    /// A format without a required flag, and Kafka's message.
    Incomplete(Arguments, String),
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
        read_files: 0,
        command: None,
        given: Vec::new(),
        named: Vec::new(),
        has_ended_flags: false,
    };
    parser
        .parse()
        .unwrap_or_else(|text| Parsed::Refused(parser.command, text))
}

struct Parser<'a> {
    words: VecDeque<Zeroizing<String>>,
    files: &'a dyn InputFiles,
    read_files: usize,
    command: Option<Command>,
    given: Vec<(Flag, Zeroizing<String>)>,
    named: Vec<String>,
    has_ended_flags: bool,
}

impl Parser<'_> {
    fn parse(&mut self) -> Result<Parsed, String> {
        while let Some(word) = self.next()? {
            match self.command {
                _ if *word == "--" && !self.has_ended_flags => self.has_ended_flags = true,
                _ if self.is_flag(&word) => self.flag(&word)?,
                None if *word == "help" => return self.help(),
                None => self.command = Some(command(&word)?),
                Some(Command::Check) => self.named.push(word.to_string()),
                Some(_) => return Err(self.unrecognized(&word)),
            }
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
            files: std::mem::take(&mut self.named),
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

    /// Checks that the flags that the command needs are there. The variables stand in for them.
    fn check_required(&self) -> Result<(), String> {
        let has = |flag: Flag| self.given.iter().any(|(given, _)| *given == flag);
        let environment = Flag::FromEnvironment.shown();
        let (required, _) = Command::flags(self.command);
        match required.iter().find(|flag| !has(**flag)) {
            _ if has(Flag::FromEnvironment) && has(Flag::Config) => Err(format!(
                "{environment}: not allowed with {}",
                Flag::Config.shown()
            )),
            _ if has(Flag::FromEnvironment) => Ok(()),
            _ if has(Flag::Image) => Err(format!("{}: needs {environment}", Flag::Image.shown())),
            Some(flag) => Err(format!("{} is required", flag.shown())),
            None => Ok(()),
        }
    }

    /// Returns the next word. `@FILE` stands for the lines of the file.
    fn next(&mut self) -> Result<Option<Zeroizing<String>>, String> {
        while let Some(word) = self.words.pop_front() {
            let Some(path) = word.strip_prefix('@').filter(|path| !path.is_empty()) else {
                return Ok(Some(word));
            };
            self.read_files += 1;
            if self.read_files > MOST_FILES {
                return Err(format!("more than {MOST_FILES} argument files were passed"));
            }
            let read = self.files.read_input_file(path, MOST_INPUT_BYTES);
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

    fn flag(&mut self, word: &str) -> Result<(), String> {
        let (required, others) = Command::flags(self.command);
        let flags = || required.iter().chain(others).copied().chain([Flag::Codes]);
        let (name, value) = word
            .split_once('=')
            .map_or((word, None), |(a, b)| (a, Some(b)));
        let find =
            |name: &str| flags().find(|flag| [flag.names().0, flag.names().1].contains(&name));
        if let Some(flag) = find(name) {
            // In Kafka's tool, `--ignore` without a value abbreviates `--ignore-formatted`.
            let may_abbreviate = flag == Flag::Ignore && self.command == Some(Command::Format);
            if may_abbreviate && value.is_none() && !self.value_follows()? {
                return self.take(Flag::IgnoreFormatted, None);
            }
            return self.take(flag, value);
        }
        if word.starts_with("--") {
            // An abbreviation keeps the meaning that it has in Kafka.
            let fits = |flag: &Flag| flag.names().0.starts_with(name) && !flag.names().1.is_empty();
            let fitting: Vec<Flag> = flags().filter(fits).collect();
            return match fitting[..] {
                [] => Err(self.unrecognized(word)),
                [flag] => self.take(flag, value),
                _ => {
                    let mut names: Vec<&str> = fitting.iter().map(|flag| flag.names().0).collect();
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
            if !flag.names().2.is_empty() {
                return self.take(flag, Some(letters.as_str()).filter(|rest| !rest.is_empty()));
            }
            self.take(flag, None)?;
        }
        Ok(())
    }

    fn take(&mut self, flag: Flag, attached: Option<&str>) -> Result<(), String> {
        let mut modes = self
            .given
            .iter()
            .filter(|(other, _)| other.chooses_the_quorum());
        if let Some((other, _)) =
            modes.find(|(other, _)| flag.chooses_the_quorum() && *other != flag)
        {
            return Err(format!(
                "{}: not allowed with {}",
                flag.shown(),
                other.shown()
            ));
        }
        let value = match (flag.names().2, attached) {
            ("", None) => Zeroizing::default(),
            ("", Some(value)) => {
                return Err(format!(
                    "{}: ignore implicit argument '{}'",
                    flag.shown(),
                    Refused(value)
                ));
            }
            (_, Some(value)) => Zeroizing::new(value.into()),
            (_, None) => {
                let value = self.next()?.filter(|word| !self.is_flag(word));
                value.ok_or_else(|| format!("{}: expected one argument", flag.shown()))?
            }
        };
        self.given.push((flag, value));
        Ok(())
    }

    /// A shell splits an unquoted password at a space, so any word after a credential may be a part of
    /// it. A misspelled flag is shown, without its value.
    fn unrecognized(&self, word: &str) -> String {
        let name = word.split('=').next().unwrap_or_default();
        let is_of_name = |character: char| character.is_ascii_lowercase() || character == '-';
        let is_long_flag = name.starts_with("--") && name.chars().all(is_of_name);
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
    let fits =
        |one: &Command| one.name() == word || one.is_kafkas() && one.name().starts_with(word);
    let fitting: Vec<Command> = Command::ALL.into_iter().filter(fits).collect();
    let mut names: Vec<&str> = fitting.iter().map(|one| one.name()).collect();
    names.sort_unstable();
    match fitting[..] {
        [command] => Ok(command),
        [] => {
            let all = Command::ALL.map(|one| format!("'{}'", one.name()));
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
