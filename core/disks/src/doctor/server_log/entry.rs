//! Groups log lines into entries, and finds the known cause that an entry matches.
//!
//! An *entry* is a line with a log level and its stack trace, or a run of lines without a level.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use memchr::{memmem, memrchr_iter};

use super::causes::{CauseKind, Program};
use super::line::{Level, Line};
use super::matcher::{Matcher, Pattern};

/// The maximum number of bytes to quote on each side of a match.
const MAX_QUOTED_BYTES: usize = 1024;

/// The maximum number of fragments to track per entry. A real entry has about a dozen.
const MAX_FRAGMENTS: usize = 48;

/// The starts of stack frames, for a trace whose newlines were removed.
const FRAME_PREFIXES: [&str; 5] = ["\tat ", " at java.", " at kafka.", " at org.", " at scala."];

/// An unmasked excerpt of a log line. It may hold secrets.
#[derive(Debug, Clone, Default)]
pub(super) struct Quote {
    /// The line number.
    pub(super) number: u64,
    pub(super) bytes: Vec<u8>,
    /// True if the beginning is missing, which may have shown that the rest is a secret.
    pub(super) is_cut: bool,
}

impl Quote {
    /// Quotes the exception that contains the byte at `position`, or else the message around it.
    pub(super) fn new(number: u64, message: &[u8], position: usize) -> Self {
        let (before, after) = message.split_at_checked(position).unwrap_or((&[], message));
        let after = after.get(..MAX_QUOTED_BYTES).unwrap_or(after);
        let mut end = after.len();
        if message.len() > MAX_QUOTED_BYTES / 4 {
            let frames = FRAME_PREFIXES
                .iter()
                .filter_map(|frame| memmem::find(after, frame.as_bytes()));
            end = frames.min().unwrap_or(end);
        }
        let skipped = before.len().saturating_sub(MAX_QUOTED_BYTES);
        let before = before.get(skipped..).unwrap_or_default();
        let cause =
            (before.len() > MAX_QUOTED_BYTES / 4).then(|| find_last(before, b"Caused by: "));
        // A script may have joined other output to the front of the exception.
        let start = cause
            .flatten()
            .or_else(|| find_last(before, b"Exception in thread \"main\" "));
        let before = before.get(start.unwrap_or(0)..).unwrap_or_default();
        Self {
            number,
            bytes: [before, after.get(..end).unwrap_or(after)].concat(),
            is_cut: skipped > 0 && start.is_none(),
        }
    }
}

/// Returns the position of the last `text` in `bytes`. `memmem::rfind` builds a searcher for each
/// call, which is slow for a log that repeats a known warning in most lines.
fn find_last(bytes: &[u8], text: &[u8]) -> Option<usize> {
    let is_match = |at: &usize| bytes.get(*at..).is_some_and(|rest| rest.starts_with(text));
    memrchr_iter(*text.first()?, bytes).find(is_match)
}

/// A known cause whose pattern occurs in an entry.
#[derive(Debug, Clone)]
pub(super) struct CauseMatch {
    /// The index in `Matcher::causes`. A lower index takes precedence.
    pub(super) cause_index: usize,
    pub(super) kind: CauseKind,
    /// The cause's most likely code.
    pub(super) code: Code,
    pub(super) quote: Quote,
}

impl CauseMatch {
    /// Returns whether this is only a symptom, which many different causes produce.
    pub(super) fn is_symptom(&self) -> bool {
        self.kind == CauseKind::Summary || self.code == Code::NoLeader
    }

    /// Returns whether a healthy node logs this line while a peer is down or a client is
    /// misconfigured.
    pub(super) fn is_routine(&self) -> bool {
        self.kind == CauseKind::Waiting
            && matches!(
                self.code,
                Code::ControllerUnreachable | Code::HostUnknown | Code::ListenerProtocolsDiffer
            )
    }
}

/// A pattern fragment that occurs in an entry.
#[derive(Debug)]
struct SeenFragment {
    id: usize,
    /// True if the fragment occurs only in stack frames.
    is_in_frame: bool,
    /// The line with the fragment, if the fragment is the last one of some pattern.
    quote: Option<Quote>,
}

/// The most telling part of an entry that a pattern matches, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    /// The words of the error.
    Message,
    /// The class of an exception, or a summary that follows many errors.
    Class,
    /// Only the code that was running.
    Frame,
}

/// A pattern that an entry matches. The least one has precedence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    cause_index: usize,
    /// The index of the pattern's last fragment among the seen ones.
    position: usize,
    evidence: Evidence,
}

/// The entry whose lines are being read.
#[derive(Debug, Default)]
pub(super) struct LogEntry {
    /// `None` for the output of scripts and of the JVM.
    level: Option<Level>,
    has_trace: bool,
    seen: Vec<SeenFragment>,
    /// The innermost exception, or else the first line that mentions an error.
    pub(super) error: Option<Quote>,
}

impl LogEntry {
    pub(super) const fn begin(&mut self, level: Option<Level>) {
        self.level = level;
        self.has_trace = false;
    }

    /// Output without a level counts as an error, because scripts and the JVM mostly print on
    /// failure.
    pub(super) const fn is_error(&self) -> bool {
        matches!(self.level, None | Some(Level::Error))
    }

    /// Returns whether `line` continues this entry. An `INFO` or `WARN` entry accepts only what
    /// looks like its own continuation, because a fatal message of the JVM may follow it.
    pub(super) fn accepts_continuation(&mut self, line: &Line<'_>) -> bool {
        if line.level.is_some() {
            return false;
        }
        let is_indented = line.message.first().is_none_or(u8::is_ascii_whitespace);
        match self.level {
            None | Some(Level::Error) => true,
            Some(Level::Info) => is_indented,
            Some(Level::Warning) => {
                let is_inner = [b"Caused by: ", &b"at "[..], b"... "]
                    .iter()
                    .any(|prefix| line.message.starts_with(prefix));
                let begins_trace = !self.has_trace && is_exception(line.message);
                self.has_trace = true;
                is_indented || is_inner || begins_trace
            }
        }
    }

    pub(super) fn add_fragment(
        &mut self,
        id: usize,
        is_in_frame: bool,
        quote: impl FnOnce() -> Option<Quote>,
    ) {
        if let Some(seen) = self.seen.iter_mut().find(|seen| seen.id == id) {
            seen.is_in_frame &= is_in_frame;
        } else if self.seen.len() < MAX_FRAGMENTS {
            let quote = quote();
            self.seen.push(SeenFragment {
                id,
                is_in_frame,
                quote,
            });
        }
    }

    /// Stores `line` as the entry's error, if it is more specific than the earlier lines.
    pub(super) fn update_error(&mut self, number: u64, line: &Line<'_>) {
        let message = line.message.trim_ascii_start();
        let has = |word: &str| memmem::find(message, word.as_bytes()).is_some();
        let is_better = if message.starts_with(b"at ") {
            false
        } else if self.error.is_some() {
            is_exception(message)
        } else {
            line.level.is_some()
                || ["Exception", "Error", "error", "FAILED"]
                    .into_iter()
                    .any(has)
        };
        if is_better {
            self.error = Some(Quote::new(number, message, 0));
        }
    }

    /// Ends the entry, and returns the first cause in the table that it matches. If only a stack
    /// frame shows that cause, the first cause that the message shows takes its place. Only the causes
    /// of `program` count.
    pub(super) fn close(&mut self, matcher: &Matcher, program: Program) -> Option<CauseMatch> {
        if self.seen.is_empty() {
            return None;
        }
        let mut first: Option<Candidate> = None;
        let mut first_in_message: Option<Candidate> = None;
        for (position, seen) in self.seen.iter().enumerate() {
            let patterns = matcher
                .fragment(seen.id)
                .into_iter()
                .flat_map(|fragment| &fragment.patterns)
                .filter(|pattern| matcher.applies(pattern, program));
            for candidate in
                patterns.filter_map(|pattern| self.candidate(pattern, position, matcher))
            {
                first = first.into_iter().chain([candidate]).min();
                if candidate.evidence == Evidence::Message {
                    first_in_message = first_in_message.into_iter().chain([candidate]).min();
                }
            }
        }
        let best = first.map(|first| match first.evidence {
            Evidence::Frame => first_in_message.unwrap_or(first),
            Evidence::Message | Evidence::Class => first,
        });
        let hit = best.and_then(|best| {
            let cause = matcher.causes.get(best.cause_index)?;
            Some(CauseMatch {
                cause_index: best.cause_index,
                kind: cause.kind,
                code: *cause.codes.first()?,
                quote: self.seen.get_mut(best.position)?.quote.take()?,
            })
        });
        self.seen.clear();
        hit
    }

    /// Matches a pattern whose last fragment is at `position` in `seen`.
    fn candidate(
        &self,
        pattern: &Pattern,
        position: usize,
        matcher: &Matcher,
    ) -> Option<Candidate> {
        let kind = matcher.causes.get(pattern.cause_index)?.kind;
        if !self.is_error() && !kind.matches_at_any_level() {
            return None;
        }
        let mut evidence = Evidence::Frame;
        for id in &pattern.fragments {
            let seen = self.seen.iter().find(|seen| seen.id == *id)?;
            let text = matcher.fragment(*id)?.text;
            evidence = evidence.min(match text {
                // Every stack trace has this word.
                "Exception" => Evidence::Frame,
                _ if seen.is_in_frame => Evidence::Frame,
                _ if text.ends_with("Exception") || kind == CauseKind::Summary => Evidence::Class,
                _ => Evidence::Message,
            });
        }
        Some(Candidate {
            cause_index: pattern.cause_index,
            position,
            evidence,
        })
    }
}

/// Returns whether the byte at `position` is in a stack frame, `at METHOD(FILE)`.
pub(super) fn is_in_stack_frame(message: &[u8], position: usize) -> bool {
    let (before, after) = message.split_at_checked(position).unwrap_or_default();
    let mut earlier_words = before.rsplit(u8::is_ascii_whitespace);
    let word_parts = [
        earlier_words.next(),
        after.split(u8::is_ascii_whitespace).next(),
    ];
    let has_parenthesis = word_parts.iter().flatten().any(|part| part.contains(&b'('));
    earlier_words.next() == Some(b"at") && has_parenthesis
}

/// Returns whether a line begins with the name of an exception.
fn is_exception(message: &[u8]) -> bool {
    let message = message.strip_prefix(b"Caused by: ").unwrap_or(message);
    let name = message
        .split(|byte| matches!(byte, b':' | b' '))
        .next()
        .unwrap_or_default();
    name.contains(&b'.') && (name.ends_with(b"Exception") || name.ends_with(b"Error"))
}
