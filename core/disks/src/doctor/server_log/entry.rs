//! An entry of a log: a line with a level and its stack trace, or a run of lines without a level.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use memchr::memmem;

use super::line::{Level, Line};
use super::signs::Signs;
use crate::explain::causes::CauseKind;

/// The number of bytes that are kept of a line.
const MOST_QUOTED_BYTES: usize = 1024;

/// The maximum number of texts that are noted for an entry. A real one has a dozen.
const MOST_SEEN: usize = 48;

/// Where the next frame begins, in a trace that has lost its line ends.
const FRAMES: [&str; 5] = ["\tat ", " at java.", " at kafka.", " at org.", " at scala."];

/// A part of a line, as the log has it. It may hold secrets.
#[derive(Debug, Clone, Default)]
pub(super) struct Quote {
    pub(super) number: u64,
    pub(super) bytes: Vec<u8>,
    /// True if the beginning is missing, which may have shown that the rest is a secret.
    pub(super) is_cut: bool,
}

impl Quote {
    /// Keeps the exception, or else the message, that has the byte at `position`.
    pub(super) fn of(number: u64, message: &[u8], position: usize) -> Self {
        let (before, from) = message.split_at_checked(position).unwrap_or((&[], message));
        let from = from.get(..MOST_QUOTED_BYTES).unwrap_or(from);
        let mut end = from.len();
        if message.len() > MOST_QUOTED_BYTES / 4 {
            let frames = FRAMES
                .iter()
                .filter_map(|frame| memmem::find(from, frame.as_bytes()));
            end = frames.min().unwrap_or(end);
        }
        let near = before.len().saturating_sub(MOST_QUOTED_BYTES);
        let before = before.get(near..).unwrap_or_default();
        let cause =
            (before.len() > MOST_QUOTED_BYTES / 4).then(|| memmem::rfind(before, b"Caused by: "));
        // A script may have joined other output to the front of the exception.
        let start = cause
            .flatten()
            .or_else(|| memmem::rfind(before, b"Exception in thread \"main\" "));
        let before = before.get(start.unwrap_or(0)..).unwrap_or_default();
        Self {
            number,
            bytes: [before, from.get(..end).unwrap_or(from)].concat(),
            is_cut: near > 0 && start.is_none(),
        }
    }
}

/// A row whose sign an entry has.
#[derive(Debug, Clone)]
pub(super) struct Hit {
    pub(super) cause: usize,
    pub(super) kind: CauseKind,
    /// The row's first code.
    pub(super) code: Code,
    pub(super) quote: Quote,
}

impl Hit {
    /// Returns whether many different faults end in this line.
    pub(super) fn is_symptom(&self) -> bool {
        self.kind == CauseKind::Sums || self.code == Code::NoLeader
    }

    /// Returns whether a healthy node logs this line while a peer is down or a client is misconfigured.
    pub(super) fn is_routine(&self) -> bool {
        self.kind == CauseKind::Waits
            && matches!(
                self.code,
                Code::ControllerUnreachable | Code::HostUnknown | Code::ListenerProtocolsDiffer
            )
    }
}

/// The entry whose lines are being read.
#[derive(Debug, Default)]
pub(super) struct LogEntry {
    /// `None` for what scripts and Java print.
    level: Option<Level>,
    has_trace: bool,
    /// The texts so far. The last ones of signs have their lines.
    seen: Vec<(usize, Option<Quote>)>,
    /// The innermost exception, or else the first line that speaks of an error.
    pub(super) error: Option<Quote>,
}

impl LogEntry {
    pub(super) const fn begin(&mut self, level: Option<Level>) {
        (self.level, self.has_trace) = (level, false);
    }

    /// Scripts and Java have no levels, and print mostly when they fail.
    pub(super) const fn is_error(&self) -> bool {
        matches!(self.level, None | Some(Level::Error))
    }

    /// Returns whether a line belongs to this entry. After a harmless one, Java may print its last words.
    pub(super) fn takes(&mut self, line: &Line<'_>) -> bool {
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
                    .any(|it| line.message.starts_with(it));
                let begins_trace = !self.has_trace && is_exception(line.message);
                self.has_trace = true;
                is_indented || is_inner || begins_trace
            }
        }
    }

    pub(super) fn note(&mut self, part: usize, quote: impl FnOnce() -> Option<Quote>) {
        if self.seen.len() < MOST_SEEN && self.seen.iter().all(|(seen, _)| *seen != part) {
            self.seen.push((part, quote()));
        }
    }

    /// Keeps the line, if it says more about an error than the earlier ones.
    pub(super) fn note_error(&mut self, number: u64, line: &Line<'_>) {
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
            self.error = Some(Quote::of(number, message, 0));
        }
    }

    /// Ends the entry, and returns the first row whose sign it has.
    pub(super) fn close(&mut self, signs: &Signs) -> Option<Hit> {
        if self.seen.is_empty() {
            return None;
        }
        let has = |part: &usize| self.seen.iter().any(|(seen, _)| seen == part);
        let mut best: Option<(usize, usize)> = None;
        for (position, (part, _)) in self.seen.iter().enumerate() {
            for sign in signs.part(*part).into_iter().flat_map(|part| &part.signs) {
                let kind = signs.causes.get(sign.cause).map(|cause| cause.kind);
                let counts = self.is_error() || kind.is_some_and(CauseKind::counts_at_any_level);
                if counts
                    && sign.parts.iter().all(has)
                    && best.is_none_or(|(cause, _)| sign.cause < cause)
                {
                    best = Some((sign.cause, position));
                }
            }
        }
        let hit = best.and_then(|(cause, position)| {
            Some(Hit {
                cause,
                kind: signs.causes.get(cause)?.kind,
                code: *signs.causes.get(cause)?.codes.first()?,
                quote: self.seen.get_mut(position)?.1.take()?,
            })
        });
        self.seen.clear();
        hit
    }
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
