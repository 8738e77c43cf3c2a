//! Parses the command line of `kafka-storage` as argparse4j does for Kafka's tool, including
//! abbreviations, `@FILE` and the wording of errors.

use std::collections::VecDeque;
use std::ffi::OsString;

use krabka_format_command::names;
use krabka_format_formatter::internal::filesystem::{InputFiles, MAX_INPUT_BYTES};
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::flags::secrets::{
    HiddenArgument, check_no_credential, check_split_credential, first_secret, may_contain_secret,
};
use krabka_format_formatter::internal::pasted::{Artifact, stray_character};
use krabka_format_formatter::internal::shown::{Shown, needs_terminal_escape};
use zeroize::Zeroizing;

use super::{Arguments, Command, GivenFlag, error_label, required_message};

/// The maximum number of `@FILE` arguments. A file may name itself.
const MAX_ARGUMENT_FILES: usize = 16;

/// The result of parsing a command line.
pub(crate) enum Parsed {
    Command(Arguments),
    /// `--help`, of a command or of the program.
    Help(Option<Command>),
    Version,
    /// A format without a required flag, and Kafka's message.
    Incomplete(Arguments, String),
    /// A usage error: the command, if it was recognised, and the message.
    Refused(Option<Command>, String),
}

pub(crate) fn parse(words: &[OsString], files: &dyn InputFiles) -> Parsed {
    let words = words.iter().skip(1).map(|word| word.to_str());
    let Some(words) = words.collect::<Option<Vec<&str>>>() else {
        return Parsed::Refused(None, "an argument is not valid UTF-8".into());
    };
    let mut parser = Parser {
        words: (1..)
            .zip(&words)
            .map(|(position, text)| Word::new(text, position, None))
            .collect(),
        position: 0,
        line: None,
        first_secret: first_secret(&words),
        files,
        argument_file_count: 0,
        command: None,
        given: Vec::new(),
        operands: Vec::new(),
        single_dash_words: Vec::new(),
        has_ended_flags: false,
    };
    let parsed = parser.parse();
    let checked = match parser.command {
        Some(Command::Check) => check_no_credential(&words),
        _ => check_split_credential(&words),
    };
    let parsed = match (parsed, checked) {
        (Err(text), Err(advice)) => Err(format!("{text}\nNote: {advice}.")),
        (Err(text), Ok(())) => Err(with_mistake(text, parser.command, &words)),
        (Ok(parsed), checked) => checked.map(|()| parsed),
    };
    parsed.unwrap_or_else(|text| Parsed::Refused(parser.command, text))
}

/// Adds a mistake that may explain a usage error.
fn with_mistake(text: String, command: Option<Command>, words: &[&str]) -> String {
    let flags = command.map(Command::known_flags);
    match flags.and_then(|flags| words.iter().find_map(|word| flags.describe_mistake(word))) {
        Some(mistake) => format!("{text}\nNote: {mistake}."),
        None => text,
    }
}

/// An argument, or a line of an argument file.
struct Word {
    text: Zeroizing<String>,
    /// The position of the argument. The lines of a file have that of their `@FILE`.
    position: usize,
    /// The number of the line in an argument file, from 1.
    line: Option<usize>,
}

impl Word {
    fn new(text: &str, position: usize, line: Option<usize>) -> Self {
        let text = Zeroizing::new(text.to_owned());
        Self {
            text,
            position,
            line,
        }
    }
}

struct Parser<'a> {
    words: VecDeque<Word>,
    /// The position of the word that was read last.
    position: usize,
    /// The line of that word, if it is from an argument file.
    line: Option<usize>,
    /// The first position from which the command line, or an argument file, may have a secret.
    first_secret: Option<usize>,
    files: &'a dyn InputFiles,
    argument_file_count: usize,
    command: Option<Command>,
    given: Vec<GivenFlag>,
    operands: Vec<String>,
    single_dash_words: Vec<Zeroizing<String>>,
    has_ended_flags: bool,
}

impl Parser<'_> {
    fn parse(&mut self) -> Result<Parsed, String> {
        while let Some(word) = self.next()? {
            match self.command {
                _ if *word == "--" && !self.has_ended_flags => self.has_ended_flags = true,
                _ if self.is_flag(&word) => self.parse_flag(&word)?,
                None if *word == names::HELP => return self.help(),
                None => self.command = Some(self.parse_command(&word)?),
                Some(Command::Check) => self.operands.push(word.to_string()),
                Some(_) => return Err(self.unrecognized(&word)),
            }
            // One word can add several flags, as in `-gh`.
            for given in self.given.iter().rev().take(word.len()) {
                match given.flag {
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
            single_dash_words: std::mem::take(&mut self.single_dash_words),
        };
        Ok(match required {
            Ok(()) => Parsed::Command(arguments),
            Err(text) => Parsed::Incomplete(arguments, text),
        })
    }

    /// Parses what follows the word `help`.
    fn help(&mut self) -> Result<Parsed, String> {
        let about = self.next()?.map(|word| self.parse_command(&word));
        Ok(Parsed::Help(about.transpose()?))
    }

    /// Checks that the required flags are present. `--from-environment` replaces them.
    fn check_required(&self) -> Result<(), String> {
        let has = |flag: Flag| self.given.iter().any(|given| given.flag == flag);
        let environment = error_label(Flag::FromEnvironment);
        let required = self.command.map_or_default(Command::required_flags);
        // Whether the node needs a cluster id is decided once its configuration is read.
        let is_needed = |flag: Flag| flag != Flag::ClusterId || !has(Flag::KafkaVersion);
        match required
            .iter()
            .find(|flag| !has(**flag) && is_needed(**flag))
        {
            _ if has(Flag::FromEnvironment) && has(Flag::Config) => Err(format!(
                "{environment}: not allowed with {}",
                error_label(Flag::Config)
            )),
            _ if has(Flag::FromEnvironment) => Ok(()),
            _ if has(Flag::Image) => {
                Err(format!("{}: needs {environment}", error_label(Flag::Image)))
            }
            // The other commands keep the wording of Kafka's tool.
            Some(flag) if self.command == Some(Command::Properties) => {
                Err(format!("{environment} or {}", required_message(*flag)))
            }
            Some(flag) => Err(required_message(*flag)),
            None => Ok(()),
        }
    }

    /// Returns the next word. `@FILE` stands for the lines of the file.
    fn next(&mut self) -> Result<Option<Zeroizing<String>>, String> {
        while let Some(Word {
            text: word,
            position,
            line,
        }) = self.words.pop_front()
        {
            self.position = position;
            self.line = line;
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
                    "Could not read arguments from file '{}': {}{}",
                    self.shown(path),
                    fault.kind,
                    self.notes(path)
                )
            })?);
            let text = str::from_utf8(&bytes)
                .ok()
                .filter(|text| !text.contains(['\0', '\u{feff}']));
            let text = text.ok_or_else(|| {
                format!(
                    "{} is not UTF-8 without a byte order mark",
                    self.shown(path)
                )
            })?;
            let lines: Vec<&str> = text.lines().flat_map(|line| line.split('\r')).collect();
            if may_contain_secret(&lines) {
                self.first_secret = Some(self.first_secret.unwrap_or(position).min(position));
            }
            for (index, line) in lines.into_iter().enumerate().rev() {
                self.words
                    .push_front(Word::new(line, position, Some(index + 1)));
            }
        }
        Ok(None)
    }

    fn value_follows(&mut self) -> Result<bool, String> {
        let Some(word) = self.next()? else {
            return Ok(false);
        };
        let is_value = !self.is_flag(&word);
        self.words
            .push_front(Word::new(&word, self.position, self.line));
        Ok(is_value)
    }

    fn is_flag(&self, word: &str) -> bool {
        let name = word.strip_prefix('-').unwrap_or_default();
        let is_number = name.bytes().all(|byte| byte.is_ascii_digit());
        !self.has_ended_flags && !is_number
    }

    fn parse_flag(&mut self, word: &str) -> Result<(), String> {
        let command = Command::in_table(self.command);
        let (name, value) = word
            .split_once('=')
            .map_or((word, None), |(a, b)| (a, Some(b)));
        let is_named = |flag: &Flag| {
            let letters = name.trim_prefix('-').chars();
            flag.long() == name || flag.short().is_some_and(|short| letters.eq([short]))
        };
        if let Some(flag) = command.flags().find(is_named) {
            // In Kafka's tool, `--ignore` without a value abbreviates `--ignore-formatted`.
            let may_abbreviate = flag == Flag::Ignore && self.command == Some(Command::Format);
            if may_abbreviate && value.is_none() && !self.value_follows()? {
                return self.add_flag(Flag::IgnoreFormatted, None);
            }
            return self.add_flag(flag, value);
        }
        if word.starts_with("--") {
            let candidates: Vec<Flag> = command.completions(name).collect();
            return match candidates[..] {
                [] => Err(self.unrecognized(word)),
                [flag] => self.add_flag(flag, value),
                _ => {
                    let mut names: Vec<&str> = candidates.iter().map(|flag| flag.long()).collect();
                    names.sort_unstable();
                    Err(format!(
                        "ambiguous option: {} could match {}",
                        self.shown(name),
                        names.join(", ")
                    ))
                }
            };
        }
        self.single_dash_words.push(Zeroizing::new(word.into()));
        let mut letters = word.chars();
        letters.next();
        while let Some(letter) = letters.next() {
            let flag = command
                .short_flag(letter)
                .ok_or_else(|| self.unrecognized(word))?;
            if flag.takes_value() {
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
            .map(|given| given.flag)
            .filter(|other| other.is_quorum_mode());
        if flag.is_quorum_mode()
            && let Some(other) = modes.find(|other| *other != flag)
        {
            return Err(format!(
                "{}: not allowed with {}",
                error_label(flag),
                error_label(other)
            ));
        }
        let value = match (flag.takes_value(), attached) {
            (false, None) => Zeroizing::default(),
            (false, Some(value)) => {
                return Err(format!(
                    "{}: ignore implicit argument '{}'{}",
                    error_label(flag),
                    self.shown(value),
                    self.notes(value)
                ));
            }
            (true, Some(value)) => Zeroizing::new(value.into()),
            (true, None) => {
                let value = self.next()?.filter(|word| !self.is_flag(word));
                value.ok_or_else(|| format!("{}: expected one argument", error_label(flag)))?
            }
        };
        let position = self.position;
        self.given.push(GivenFlag {
            flag,
            value,
            position,
        });
        Ok(())
    }

    /// Returns whether a part of the last word may be a secret. An empty text is none.
    fn must_hide(&self, text: &str) -> bool {
        let follows_secret = self
            .first_secret
            .is_some_and(|first| first <= self.position);
        follows_secret && !text.is_empty()
    }

    /// Returns a rejected part of the last word for a message, or its position if it may be a secret.
    fn shown(&self, text: &str) -> String {
        if self.must_hide(text) {
            return HiddenArgument(self.position).to_string();
        }
        Shown(text).to_string()
    }

    /// Returns the lines that tell what [`Self::shown`] does not: where a hidden text is in its
    /// file, and which stray character a text has.
    fn notes(&self, text: &str) -> String {
        let is_hidden = self.must_hide(text);
        let line = self.line.filter(|_| is_hidden);
        let place = line.map(|line| format!("\nNote: that is line {line} of an argument file."));
        // A text that is shown reveals its quotes and spaces, and has its control characters escaped.
        let is_unseen = |artifact: &Artifact| match artifact {
            Artifact::Invisible(named) => is_hidden || !needs_terminal_escape(named.0),
            _ => is_hidden,
        };
        let artifact = stray_character(text).filter(is_unseen);
        let cause = artifact.map(|artifact| format!("\nNote: the typed text {artifact}."));
        place.into_iter().chain(cause).collect()
    }

    fn unrecognized(&self, word: &str) -> String {
        let shown = self.shown(word);
        format!("unrecognized arguments: '{shown}'{}", self.notes(word))
    }

    fn parse_command(&self, word: &str) -> Result<Command, String> {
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
                // `repair` has a parser of its own.
                let all = Command::ALL
                    .map(Command::name)
                    .into_iter()
                    .chain([names::REPAIR]);
                let all: Vec<String> = all.map(|name| format!("'{name}'")).collect();
                Err(format!(
                    "invalid choice: '{}' (choose from {}){}",
                    self.shown(word),
                    all.join(", "),
                    self.notes(word)
                ))
            }
            _ => Err(format!(
                "ambiguous command: {} could match {}",
                self.shown(word),
                names.join(", ")
            )),
        }
    }
}
