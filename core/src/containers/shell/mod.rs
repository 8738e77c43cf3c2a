//! What the command of a container does before it starts a node. It follows the usual lines that
//! derive variables from the host name. A value that it cannot derive is not known, and a program that
//! may change a file is named, since the node may then have other keys.

mod arithmetic;
mod branches;
mod filters;
mod parameters;
mod pattern;
mod scope;
mod words;

use alloc::string::String;
use alloc::vec::Vec;

use super::limits::MOST_DEPTH;
use super::mounts::MountedText;
use super::text::Text;
use crate::rules::configuration::{ConfigFinding, Place};
use branches::{Branches, Truth};
pub(crate) use scope::{Host, Scope};
use words::{Command, Ending, Reader, Word};

/// The scripts that the images run by default.
const START_SCRIPTS: [&str; 4] = [
    "/etc/confluent/docker/run",
    "/etc/kafka/docker/run",
    "/opt/bitnami/scripts/kafka/run.sh",
    "/run.sh",
];

/// The programs that only pass a command on.
const WRAPPERS: [&str; 4] = [
    "exec",
    "/__cacert_entrypoint.sh",
    "/entrypoint.sh",
    "/opt/bitnami/scripts/kafka/entrypoint.sh",
];

/// The programs that change neither a variable nor a configuration, and are taken to succeed.
const HARMLESS: [&str; 15] = [
    ":", "cd", "chmod", "chown", "date", "echo", "ls", "mkdir", "printenv", "printf", "rmdir",
    "set", "sleep", "true", "umask",
];

/// The programs that only ask something.
const QUESTIONS: [&str; 8] = [
    "cat", "exit", "getent", "grep", "hostname", "nc", "nslookup", "ping",
];

/// How a container starts its node.
#[derive(Default)]
pub(crate) enum Start {
    /// It starts none, as far as its command shows.
    #[default]
    Nothing,
    /// With the start script of its image.
    Script,
    /// With `kafka-server-start`, which gets these arguments in this line.
    Server { arguments: Vec<Text>, place: Place },
}

/// What a command was found to do.
#[derive(Default)]
pub(crate) struct Followed {
    pub(crate) start: Start,
    /// The first thing that was not followed.
    pub(crate) unfollowed: Option<String>,
    /// True if it runs `kafka-storage format`.
    pub(crate) formats: bool,
    /// True if that format has a cluster id of its own.
    pub(crate) names_cluster_id: bool,
    /// True if `kafka-storage properties` writes the variables as they are.
    pub(crate) writes_variables: bool,
}

/// Why a script is not read further.
enum Stop {
    Syntax,
    Limit(ConfigFinding),
}

/// Returns the text of a script in the container, if it is mounted from the given files.
pub(crate) type Scripts<'a> = &'a dyn Fn(&str) -> Option<MountedText>;

/// A word of the command of a container.
#[derive(Clone)]
pub(crate) struct Argument {
    pub(crate) value: Text,
    /// The first line of a word whose lines are those of the file.
    pub(crate) first_line: Option<usize>,
}

/// Follows the command of a container, and leaves its variables as the node gets them.
pub(crate) fn follow(
    arguments: &[Argument],
    scope: Scope<'_>,
    scripts: Scripts<'_>,
) -> Result<Followed, ConfigFinding> {
    let mut run = Run {
        scope,
        scripts,
        followed: Followed::default(),
        first_line: arguments.iter().find_map(|argument| argument.first_line),
        depth: 0,
    };
    let word = |argument: &Argument| Word {
        value: argument.value.clone(),
        written: None,
    };
    let words: Vec<Word> = arguments.iter().map(word).collect();
    if words.iter().all(|word| WRAPPERS.contains(&word.text())) {
        run.followed.start = Start::Script;
    } else if let Err(Stop::Limit(refusal)) = run.program(&words, Some(true)) {
        return Err(refusal);
    }
    Ok(run.followed)
}

/// Returns what a line of commands prints.
pub(crate) fn output(commands: &str, scope: &Scope<'_>) -> Option<Text> {
    Reader::new(commands).output(scope).ok()
}

const fn is_of_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

pub(crate) fn file_name(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

/// Splits `NAME=VALUE`.
fn assignment(word: &Word) -> Option<(&str, Text)> {
    let (name, value) = word.text().split_once('=')?;
    (!name.is_empty() && name.chars().all(is_of_name)).then(|| (name, word.value.part(value)))
}

struct Run<'a> {
    scope: Scope<'a>,
    scripts: Scripts<'a>,
    followed: Followed,
    /// The line of the file in which the next script begins.
    first_line: Option<usize>,
    /// The number of shells that run.
    depth: usize,
}

impl Run<'_> {
    const fn has_started(&self) -> bool {
        !matches!(self.followed.start, Start::Nothing)
    }

    fn leave_out(&mut self, what: &str) {
        self.followed.unfollowed.get_or_insert_with(|| what.into());
    }

    fn script(&mut self, text: &str) -> Result<(), Stop> {
        self.scope.charge(text.len())?;
        self.depth = self.depth.saturating_add(1);
        let (mut reader, mut branches) = (Reader::new(text), Branches::new());
        let mut line = self.first_line.take();
        while !reader.rest.is_empty() && !self.has_started() {
            let before = reader.rest;
            if let (Some(line), Place::Line(place)) = (line, &mut self.scope.place) {
                place.number = line;
            }
            let command = reader.command(&self.scope);
            match command.and_then(|command| self.command(&command, &mut branches)) {
                Err(Stop::Syntax) => {
                    self.give_up(before);
                    break;
                }
                other => other?,
            }
            let read = before.strip_suffix(reader.rest).unwrap_or_default();
            line = line.map(|line| line.saturating_add(read.matches('\n').count()));
        }
        Ok(())
    }

    /// Takes from the rest of a script only what its words show.
    fn give_up(&mut self, rest: &str) {
        self.leave_out("syntax of the shell");
        self.scope.forget_named_in(rest);
        let mut words = rest.split(|next: char| next.is_whitespace() || "'\";)".contains(next));
        if words.any(|word| START_SCRIPTS.contains(&word)) {
            self.followed.start = Start::Script;
        }
    }

    fn command(&mut self, command: &Command, branches: &mut Branches) -> Result<(), Stop> {
        self.scope.charge(0)?;
        let mut words = command.words.as_slice();
        while let [first, rest @ ..] = words
            && first.is_literal()
            && branches.follow(first.text())
        {
            words = rest;
            if let ("for", [name, ..]) = (first.text(), rest) {
                self.scope.set(name.text(), Text::unset("a loop"));
                words = &[];
            }
        }
        let is_negated = words.first().is_some_and(|first| first.text() == "!");
        let words = words.get(usize::from(is_negated)..).unwrap_or_default();
        if command.ending == Ending::Close || words.iter().take(1).any(|one| one.text() == "case") {
            return Err(Stop::Syntax);
        }
        // A line may end with `&&`.
        if command.words.is_empty() {
            return Ok(());
        }
        let runs = branches.runs();
        let mut status = Some(true);
        if runs != Some(false) {
            if command.writes {
                self.leave_out("a write to a file");
            }
            status = self.program(words, runs)?;
        }
        branches.end(status.map(|status| status != is_negated), command.ending);
        Ok(())
    }

    /// Sets a variable, whose value is not known if the command may not run.
    fn assign(&mut self, name: &str, value: Text, runs: Truth) {
        let value = match runs {
            Some(true) => value,
            _ => Text::unset("a condition of a script"),
        };
        self.scope.set(name, value);
    }

    /// Runs a program or a builtin, and returns whether it succeeds.
    fn program(&mut self, mut words: &[Word], runs: Truth) -> Result<Truth, Stop> {
        let is_only_assignments = words.iter().all(|word| assignment(word).is_some());
        let mut earlier = Vec::new();
        while let [first, rest @ ..] = words {
            if let Some((name, value)) = assignment(first) {
                // A later word was read before the earlier one took effect.
                let written = first.written.as_deref().and_then(|it| it.split_once('='));
                let reads = |name: &&str| written.is_some_and(|(_, value)| value.contains(name));
                let is_stale = earlier.len() > MOST_DEPTH || earlier.iter().any(reads);
                let runs = if is_stale { None } else { runs };
                self.assign(name, value, runs);
                if !is_only_assignments {
                    self.scope.export(name);
                }
                earlier.push(name);
            } else if !WRAPPERS.contains(&first.text()) && file_name(first.text()) != "env" {
                break;
            }
            words = rest;
        }
        let [first, arguments @ ..] = words else {
            return Ok(Some(true));
        };
        let name = file_name(first.text());
        match name.strip_suffix(".sh").unwrap_or(name) {
            _ if START_SCRIPTS.contains(&first.text()) => self.start(Start::Script, runs),
            "kafka-server-start" => {
                let arguments = arguments.iter().map(|word| word.value.clone()).collect();
                let place = self.scope.place.clone();
                self.start(Start::Server { arguments, place }, runs);
            }
            "export" => self.export(arguments, runs),
            "unset" => self.unset(arguments, runs),
            "[" | "[[" | "test" => {
                self.scope.charge(pattern::MOST_STEPS / 16)?;
                return Ok(branches::test(arguments, &mut self.scope));
            }
            "kafka-storage" => self.storage_tool(arguments),
            "sh" | "bash" if runs == Some(true) && self.depth < MOST_DEPTH => {
                self.shell(arguments)?;
            }
            // `set -a` exports all variables.
            "set" if arguments.iter().any(is_flag_to_export) => return Err(Stop::Syntax),
            "rm" if arguments.iter().all(is_of_lost_and_found) => {}
            name if HARMLESS.contains(&name) => {}
            name if QUESTIONS.contains(&name) => return Ok(None),
            _ => return self.other_program(first, arguments, runs),
        }
        Ok(Some(true))
    }

    fn start(&mut self, start: Start, runs: Truth) {
        if runs.is_none() {
            self.leave_out("a condition");
        }
        self.followed.start = start;
    }

    fn export(&mut self, arguments: &[Word], runs: Truth) {
        for word in arguments {
            match assignment(word) {
                Some((name, value)) => {
                    self.assign(name, value, runs);
                    self.scope.export(name);
                }
                None if word.is_literal() => self.scope.export(word.text()),
                None => self.leave_out("export"),
            }
        }
    }

    fn unset(&mut self, names: &[Word], runs: Truth) {
        for name in names {
            if name.value.known().is_none() {
                self.leave_out("unset");
            } else if runs == Some(true) {
                self.scope.unset(name.text());
            } else if self.scope.get(name.text()).is_some() {
                self.assign(name.text(), Text::default(), None);
            }
        }
    }

    fn storage_tool(&mut self, arguments: &[Word]) {
        let has = |start: &str| arguments.iter().any(|word| word.text().starts_with(start));
        if has("properties") && has("--from-environment") {
            self.followed.writes_variables = !has("--override") && !has("--image");
        } else if has("format") {
            self.followed.formats = true;
            self.followed.names_cluster_id = has("--cluster-id") || has("-t");
        }
    }

    /// Runs `sh -c SCRIPT` or `sh FILE`.
    fn shell(&mut self, arguments: &[Word]) -> Result<(), Stop> {
        let is_flag = |word: &&Word| word.text().starts_with('-') || word.text() == "pipefail";
        let flags = arguments.iter().take_while(is_flag);
        let has_script = flags.clone().any(|flag| flag.text().contains('c'));
        match arguments.get(flags.count()..).unwrap_or_default() {
            [script, ..] if has_script && script.value.known().is_none() => {
                // The platform has put in a value that is not known.
                let name = "${KRABKA_FORMAT_NOT_KNOWN}";
                self.script(&script.text().replace(super::text::UNKNOWN, name))
            }
            [script, ..] if has_script => self.script(script.text()),
            words => self.program(words, Some(true)).map(drop),
        }
    }

    fn other_program(
        &mut self,
        program: &Word,
        arguments: &[Word],
        runs: Truth,
    ) -> Result<Truth, Stop> {
        if let Some(script) = (self.scripts)(program.text())
            && runs == Some(true)
            && self.depth < MOST_DEPTH
        {
            self.scope.place = script.place;
            self.first_line = script.first_line;
            self.script(&script.text)?;
            return Ok(Some(true));
        }
        let is_plain = |next: char| is_of_name(next) || "./-".contains(next);
        if program.is_literal() && program.text().chars().all(is_plain) {
            self.leave_out(program.text());
        } else {
            self.leave_out("a program");
        }
        if matches!(program.text(), "." | "source" | "eval") {
            self.scope.forget_own_values();
        }
        // A script that it changes or sources may set the variables that it names.
        for word in arguments {
            self.scope.forget_named_in(word.text());
        }
        Ok(None)
    }
}

fn is_flag_to_export(word: &Word) -> bool {
    word.text() == "allexport" || (word.text().starts_with('-') && word.text().contains('a'))
}

fn is_of_lost_and_found(word: &Word) -> bool {
    word.text().starts_with('-') || word.text().trim_end_matches('/').ends_with("/lost+found")
}
