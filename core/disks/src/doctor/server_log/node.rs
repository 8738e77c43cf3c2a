//! Processes the log lines of one service or pod: groups them into entries, and the entries into
//! start attempts. Only the last two attempts are kept.

use alloc::vec::Vec;
use core::mem;

use krabka_format_formatter::internal::features::{KafkaVersion, ParsedVersion};
use memchr::memmem;
use smallvec::SmallVec;

use super::causes::{CauseKind, FormatScript, KRABKA_BANNER, Mark, Program, STRIMZI_BANNER};
use super::commands;
use super::entry::{CauseMatch, LogEntry, Quote, is_in_stack_frame};
use super::krabka;
use super::line::{Level, Line, Origin};
use super::losses::{Loss, Losses};
use super::matcher::{Author, Matcher, STORAGE_TOOL};
use super::start::{Outcome, StartAttempt};

/// A service whose name ends in one of these words is taken for a Kafka node.
const NODE_NAMES: [&str; 5] = ["kafka", "broker", "controller", "kraft", "node"];

#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a separate observation"
)]
pub(super) struct Node {
    /// The service or pod. Empty if the lines name none.
    pub(super) name: Vec<u8>,
    /// The Kubernetes operator that generates the node's configuration.
    pub(super) operator: Option<&'static str>,
    has_kafka_output: bool,
    is_krabka: bool,
    /// The strongest evidence so far of the program that has written the lines.
    author: Option<Author>,
    /// True if any line has a known layout, or a known startup message.
    pub(super) is_understood: bool,
    /// The format that the previous line has announced.
    format: Option<AnnouncedFormat>,
    entry: LogEntry,
    /// True if the current entry has a stack frame of the storage tool.
    is_entry_of_tool: bool,
    start: StartAttempt,
    losses: Losses,
    /// The outcome of the previous start attempt.
    previous: Option<Outcome>,
    earlier_starts: u64,
}

/// A format that a script has announced, with no output after it.
#[derive(Clone, Copy)]
pub(super) struct AnnouncedFormat {
    pub(super) script: FormatScript,
    /// True if the container has exited with the code of a failed format.
    pub(super) has_failed: bool,
}

/// The result of reading one node's log.
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(super) struct NodeSummary {
    pub(super) last: Outcome,
    pub(super) note: Option<CauseMatch>,
    pub(super) losses: Vec<Loss>,
    /// True if `last` is the outcome of a command after a failed start.
    pub(super) is_later_command: bool,
    pub(super) is_understood: bool,
    /// True if the log has the output of a client, and none of a node.
    pub(super) is_client: bool,
    /// True if the log includes the beginning of the last start.
    pub(super) has_beginning: bool,
    /// True if the last start has formatted a directory.
    pub(super) has_formatted: bool,
    /// The format at which the log ends.
    pub(super) final_format: Option<AnnouncedFormat>,
    /// The version that the last start has logged. An earlier start may have run another one.
    pub(super) version: Option<KafkaVersion>,
    pub(super) previous: Option<Outcome>,
    pub(super) earlier_starts: u64,
}

impl Node {
    pub(super) fn new(name: &[u8]) -> Self {
        Self {
            name: name.into(),
            operator: None,
            has_kafka_output: false,
            is_krabka: false,
            author: None,
            is_understood: false,
            format: None,
            entry: LogEntry::default(),
            is_entry_of_tool: false,
            start: StartAttempt::default(),
            losses: Losses::default(),
            previous: None,
            earlier_starts: 0,
        }
    }

    /// Distinguishes nodes from databases and clients in the same log, whose errors can be alike.
    pub(super) fn looks_like_kafka(&self) -> bool {
        let mut words = self.name.rsplit(|byte| !byte.is_ascii_alphabetic());
        let last = words.find(|word| word.len() > 1).unwrap_or_default();
        self.has_kafka_output
            || self.is_krabka
            || NODE_NAMES
                .iter()
                .any(|name| last.ends_with(name.as_bytes()))
    }

    /// Any program in Rust exits with a line like krabka's.
    fn may_be_krabka(&self) -> bool {
        let is_node = self.name.is_empty()
            || self.looks_like_kafka()
            || memmem::find(&self.name, b"krabka").is_some();
        self.is_krabka || is_node && !self.has_kafka_output
    }

    /// Returns whether the lines so far are those of a client, and not of a node with a client.
    fn is_client(&self) -> bool {
        self.author == Some(Author::Client) && !self.start.has_run_node()
    }

    pub(super) fn add(&mut self, line_number: u64, line: &Line<'_>, matcher: &Matcher) {
        match line.origin {
            Origin::Exit => return self.add_exit(line_number, line, matcher),
            Origin::Supervisor => return,
            Origin::Node | Origin::Json | Origin::JsonTrace => {}
        }
        if let Some(message) = &commands::without_padding(line.message) {
            return self.add(line_number, &Line { message, ..*line }, matcher);
        }
        if self.start.has_exited() {
            // A pasted log may end with blank lines, which do not begin a new start.
            if line.message.trim_ascii().is_empty() {
                return;
            }
            self.begin_start();
            self.entry.begin(None);
        }
        // An image prints the failed format's whole output as one line. It may start with `INFO`
        // and end with the error, so its level is ignored.
        if let Some(format) = self
            .format
            .take_if(|_| !line.message.trim_ascii().is_empty())
            && format.script == FormatScript::ApacheOrConfluent
        {
            return self.add(
                line_number,
                &Line {
                    level: None,
                    ..*line
                },
                matcher,
            );
        }
        if let Some(error) = krabka::exit_message(line, self.is_krabka)
            && (self.may_be_krabka() || krabka::is_startup_error(&error))
        {
            return self.add_krabka_exit(line_number, &error, line, matcher);
        }
        if self.begins_command(line, matcher) {
            self.close_entry(matcher);
            self.entry.begin(None);
            self.start.next_entry(line.time);
            self.start.return_to_shell();
        } else if !self.entry.accepts_continuation(line) {
            self.close_entry(matcher);
            self.entry.begin(line.level);
            self.start.next_entry(line.time);
        }
        self.match_fragments(line_number, line, matcher);
    }

    /// Returns whether a line is the first of another command than the one that has run so far.
    fn begins_command(&self, line: &Line<'_>, matcher: &Matcher) -> bool {
        let may_begin = self.start.is_between_commands();
        line.level.is_none()
            && line.origin == Origin::Node
            && !line.message.starts_with(b"\t")
            && (commands::is_prompt(line.message)
                || (may_begin && commands::is_command_error(line.message, matcher)))
    }

    /// Adds the error with which krabka exits.
    fn add_krabka_exit(&mut self, number: u64, error: &str, line: &Line<'_>, matcher: &Matcher) {
        self.is_krabka = true;
        self.close_entry(matcher);
        // krabka checks its directories before it prints its banner.
        if self.start.has_come_up() && !krabka::may_end_a_run(error) {
            self.begin_start();
        }
        self.entry.begin(None);
        self.start.next_entry(line.time);
        self.add_mark(Mark::Initializes, number, line, matcher);
        self.add_mark(Mark::Dies, number, line, matcher);
        let message = error.as_bytes();
        self.match_fragments(number, &Line { message, ..*line }, matcher);
        // The next start may fail without a banner too.
        self.close_entry(matcher);
        self.start.exit_with(Quote::new(number, message, 0));
    }

    /// Adds the pattern fragments and the marks in a line to the current entry and start attempt.
    fn match_fragments(&mut self, line_number: u64, line: &Line<'_>, matcher: &Matcher) {
        let mut found = SmallVec::<(usize, usize), 4>::new();
        matcher.search(line.message, self.entry.is_error(), &mut |id, at| {
            found.push((id, at));
        });
        for &(id, at) in &found {
            let Some(fragment) = matcher.fragment(id) else {
                continue;
            };
            if fragment.text == STRIMZI_BANNER {
                self.operator = Some("Strimzi");
            }
            self.is_krabka |= fragment.text == KRABKA_BANNER;
            self.is_entry_of_tool |= fragment.text == STORAGE_TOOL;
            self.has_kafka_output |=
                matches!(fragment.author, Some(Author::Distribution | Author::Node));
            self.author = self.author.max(fragment.author);
            if fragment.precedes_version && self.start.version.is_none() {
                self.start.version =
                    version_at(line.message, at.saturating_add(fragment.text.len()));
            }
            // A script has appended an uncaught exception to a harmless line. Treat it as a new
            // line.
            if fragment.mark == Some(Mark::Uncaught)
                && !self.entry.is_error()
                && line.level.is_some()
            {
                let message = line.message.get(at..).unwrap_or_default();
                return self.add(
                    line_number,
                    &Line {
                        level: None,
                        message,
                        ..*line
                    },
                    matcher,
                );
            }
            if let Some(mark) = fragment.mark {
                self.add_mark(mark, line_number, line, matcher);
            }
            let quote = || {
                (!fragment.patterns.is_empty()).then(|| Quote::new(line_number, line.message, at))
            };
            let is_in_frame = self.entry.is_error() && is_in_stack_frame(line.message, at);
            self.entry.add_fragment(id, is_in_frame, quote);
        }
        if self.entry.is_error() && self.start.needs_error() {
            self.entry.update_error(line_number, line);
        }
    }

    fn add_exit(&mut self, line_number: u64, line: &Line<'_>, matcher: &Matcher) {
        // Exit codes from 200 on are systemd's own, and match known causes.
        if !self.start.has_exited() && memmem::find(line.message, b"status=2").is_some() {
            let origin = Origin::Node;
            self.add(line_number, &Line { origin, ..*line }, matcher);
        }
        if let Some(format) = &mut self.format {
            format.has_failed |= is_error_exit(line.message);
        }
        self.close_entry(matcher);
        self.start.exit();
    }

    fn add_mark(&mut self, mark: Mark, line_number: u64, line: &Line<'_>, matcher: &Matcher) {
        self.is_understood = true;
        if let Mark::Formats(script) = mark {
            self.format = Some(AnnouncedFormat {
                script,
                has_failed: false,
            });
        }
        if mark == Mark::Harmless && line.level.is_some() {
            self.entry.begin(Some(Level::Info));
        }
        // A log without INFO lines has no banners between its starts.
        if mark == Mark::Exits && self.start.has_announced_exit_earlier() {
            self.begin_start();
            self.start.next_entry(line.time);
        }
        if let Mark::Begins(stage) = mark {
            // A banner may directly follow the previous start's error. Neither has a level, so they
            // would otherwise form one entry.
            self.close_entry(matcher);
            self.entry.begin(line.level);
            if !self.start.continues_with(stage) {
                self.begin_start();
                self.start.next_entry(line.time);
            }
        }
        self.start.mark(mark, line_number);
    }

    fn close_entry(&mut self, matcher: &Matcher) {
        let error = self.entry.error.take();
        let program = match (self.is_krabka, self.is_client()) {
            (true, _) => Program::Krabka,
            (false, true) => Program::Client,
            (false, false) => Program::Kafka,
        };
        let hit = self.entry.close(matcher, program);
        let cause = hit
            .as_ref()
            .and_then(|hit| matcher.causes.get(hit.cause_index));
        let is_of_tool = mem::take(&mut self.is_entry_of_tool);
        // A script or a tool prints no banner, so only its error shows that the user has run it.
        let is_of_script = is_of_tool || cause.is_some_and(|cause| cause.is_from_script);
        let is_failure =
            error.is_some() || cause.is_some_and(|cause| !cause.kind.matches_at_any_level());
        if (is_of_script && self.start.has_died_earlier())
            || (is_failure && self.start.has_returned())
        {
            // The command may have logged a note before its error.
            let note = self.start.note.take();
            self.begin_start();
            self.start.note = note;
            self.start.is_later_command = true;
        }
        if let Some(error) = error {
            self.start.add_error(error);
        }
        match hit {
            Some(hit) if hit.kind == CauseKind::Erased => self.losses.add(hit),
            Some(hit) => self.start.add(hit),
            None => {}
        }
    }

    fn begin_start(&mut self) {
        self.losses.begin_start();
        let start = mem::take(&mut self.start);
        if start.has_events() {
            self.earlier_starts = self.earlier_starts.saturating_add(1);
            self.previous = Some(start.outcome());
        }
    }

    pub(super) fn finish(mut self, matcher: &Matcher) -> NodeSummary {
        self.close_entry(matcher);
        NodeSummary {
            is_client: self.is_client(),
            note: self.start.note.take(),
            losses: self.losses.all,
            is_later_command: self.start.is_later_command,
            is_understood: self.is_understood,
            has_beginning: self.start.has_beginning(),
            has_formatted: self.start.has_formatted,
            final_format: self.format,
            version: self.start.version,
            last: self.start.outcome(),
            previous: self.previous,
            earlier_starts: self.earlier_starts,
        }
    }
}

/// Returns whether Compose reports exit code 1. A killed container has another code.
fn is_error_exit(message: &[u8]) -> bool {
    let text = str::from_utf8(message).unwrap_or_default();
    text.split_once("with code 1")
        .is_some_and(|(_, rest)| !rest.starts_with(|next: char| next.is_ascii_digit()))
}

/// Parses the version that begins at `position`, as in `4.1.1.jar:?]`.
fn version_at(message: &[u8], position: usize) -> Option<KafkaVersion> {
    let mut words = message
        .get(position..)?
        .split(|byte| b" :]\"".contains(byte));
    let word = str::from_utf8(words.next()?).ok()?;
    match ParsedVersion::parse(word.trim_end().trim_end_matches(".jar")) {
        ParsedVersion::Known { version, .. } => Some(version),
        ParsedVersion::Newer | ParsedVersion::TooOld | ParsedVersion::Invalid => None,
    }
}
