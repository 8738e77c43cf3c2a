//! The lines of one service or pod, as entries and starts.

use alloc::vec::Vec;
use core::mem;

use memchr::memmem;
use smallvec::SmallVec;

use super::entry::{Hit, LogEntry, Quote};
use super::line::{Level, Line, Origin};
use super::signs::Signs;
use super::start::{Outcome, Start};
use crate::explain::causes::{Mark, STRIMZI_BANNER};

/// The last words of the names of services that are nodes.
const NODE_NAMES: [&str; 5] = ["kafka", "broker", "controller", "kraft", "node"];

pub(super) struct Node {
    /// Empty if the lines name none.
    pub(super) name: Vec<u8>,
    /// The Kubernetes operator that generates the node's configuration.
    pub(super) operator: Option<&'static str>,
    has_text_of_kafka: bool,
    /// True if any line has a known layout, or is a known line of a start.
    pub(super) is_understood: bool,
    /// True if the previous line has [`Mark::Formats`].
    follows_format: bool,
    entry: LogEntry,
    start: Start,
    /// What came of the start before this one.
    previous: Option<Outcome>,
    earlier_starts: u64,
}

/// What the log of a node shows.
pub(super) struct Story {
    pub(super) last: Outcome,
    pub(super) note: Option<Hit>,
    pub(super) is_understood: bool,
    /// True if the log includes the beginning of the last start.
    pub(super) has_beginning: bool,
    /// True if the last start has formatted a directory.
    pub(super) has_formatted: bool,
    pub(super) previous: Option<Outcome>,
    pub(super) earlier_starts: u64,
}

impl Node {
    pub(super) fn new(name: &[u8]) -> Self {
        Self {
            name: name.into(),
            operator: None,
            has_text_of_kafka: false,
            is_understood: false,
            follows_format: false,
            entry: LogEntry::default(),
            start: Start::default(),
            previous: None,
            earlier_starts: 0,
        }
    }

    /// Databases and clients in the same log have errors with the same words.
    pub(super) fn seems_kafka(&self) -> bool {
        let mut words = self.name.rsplit(|byte| !byte.is_ascii_alphabetic());
        let last = words.find(|word| word.len() > 1).unwrap_or_default();
        self.has_text_of_kafka
            || NODE_NAMES
                .iter()
                .any(|name| last.ends_with(name.as_bytes()))
    }

    pub(super) fn add(&mut self, number: u64, line: &Line<'_>, signs: &Signs) {
        match line.origin {
            Origin::Exit => return self.add_exit(number, line, signs),
            Origin::Supervisor => return,
            Origin::Node | Origin::Json => {}
        }
        if self.start.has_exited() {
            // A pasted log may end with blank lines, which are no new start.
            if line.message.trim_ascii().is_empty() {
                return;
            }
            self.begin_start();
            self.entry.begin(None);
        }
        // The format's output may begin with a harmless level and end with its error.
        if mem::take(&mut self.follows_format) {
            return self.add(
                number,
                &Line {
                    level: None,
                    ..*line
                },
                signs,
            );
        }
        if !self.entry.takes(line) {
            self.close_entry(signs);
            self.entry.begin(line.level);
            self.start.next_entry(line.time);
        }
        let mut found = SmallVec::<[(usize, usize); 4]>::new();
        signs.search(line.message, self.entry.is_error(), &mut |part, at| {
            found.push((part, at));
        });
        for &(position, at) in &found {
            let Some(part) = signs.part(position) else {
                continue;
            };
            if part.text == STRIMZI_BANNER {
                self.operator = Some("Strimzi");
            }
            self.has_text_of_kafka |= part.is_of_node;
            if part.mark == Some(Mark::Uncaught) && !self.entry.is_error() && line.level.is_some() {
                let message = line.message.get(at..).unwrap_or_default();
                return self.add(
                    number,
                    &Line {
                        level: None,
                        message,
                        ..*line
                    },
                    signs,
                );
            }
            if let Some(mark) = part.mark {
                self.add_mark(mark, number, line, signs);
            }
            let quote = || (!part.signs.is_empty()).then(|| Quote::of(number, line.message, at));
            self.entry.note(position, quote);
        }
        if self.entry.is_error() && self.start.lacks_error() {
            self.entry.note_error(number, line);
        }
    }

    fn add_exit(&mut self, number: u64, line: &Line<'_>, signs: &Signs) {
        // systemd's own exit codes, from 200 on, are causes.
        if !self.start.has_exited() && memmem::find(line.message, b"status=2").is_some() {
            let origin = Origin::Node;
            self.add(number, &Line { origin, ..*line }, signs);
        }
        self.close_entry(signs);
        self.start.exit();
    }

    fn add_mark(&mut self, mark: Mark, number: u64, line: &Line<'_>, signs: &Signs) {
        self.is_understood = true;
        self.follows_format |= mark == Mark::Formats;
        if mark == Mark::Harmless && line.level.is_some() {
            self.entry.begin(Some(Level::Info));
        }
        if let Mark::Begins(stage) = mark {
            // A banner may follow the last words of the start before it, and neither has a level.
            self.close_entry(signs);
            self.entry.begin(line.level);
            if !self.start.goes_on_with(stage) {
                self.begin_start();
                self.start.next_entry(line.time);
            }
        }
        self.start.mark(mark, number);
    }

    fn close_entry(&mut self, signs: &Signs) {
        if let Some(error) = self.entry.error.take() {
            self.start.add_error(error);
        }
        if let Some(hit) = self.entry.close(signs) {
            self.start.add(hit);
        }
    }

    fn begin_start(&mut self) {
        let start = mem::take(&mut self.start);
        if start.shows_anything() {
            self.earlier_starts = self.earlier_starts.saturating_add(1);
            self.previous = Some(start.outcome());
        }
    }

    pub(super) fn finish(mut self, signs: &Signs) -> Story {
        self.close_entry(signs);
        Story {
            note: self.start.note.take(),
            is_understood: self.is_understood,
            has_beginning: self.start.has_beginning(),
            has_formatted: self.start.has_formatted,
            last: self.start.outcome(),
            previous: self.previous,
            earlier_starts: self.earlier_starts,
        }
    }
}
