//! The lines of one service or pod, as entries and starts.

use alloc::vec::Vec;
use core::mem;

use smallvec::SmallVec;

use super::entry::{LogEntry, Quote};
use super::line::{Line, Origin};
use super::signs::Signs;
use super::start::{Outcome, Start};
use crate::explain::causes::Mark;

/// The last words of the names of services that are nodes.
const NODE_NAMES: [&str; 5] = ["kafka", "broker", "controller", "kraft", "node"];

pub(super) struct Node {
    /// Empty if the lines name none.
    pub(super) name: Vec<u8>,
    has_text_of_kafka: bool,
    entry: LogEntry,
    start: Start,
    /// What came of the start before this one.
    previous: Option<Outcome>,
    earlier_starts: u64,
}

/// What the log of a node shows.
pub(super) struct Story {
    pub(super) last: Outcome,
    pub(super) previous: Option<Outcome>,
    pub(super) earlier_starts: u64,
}

impl Node {
    pub(super) fn new(name: &[u8]) -> Self {
        Self {
            name: name.into(),
            has_text_of_kafka: false,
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
            Origin::Exit => {
                self.close_entry(signs);
                return self.start.exit();
            }
            Origin::Supervisor => return,
            Origin::Node | Origin::Json => {}
        }
        if self.start.has_exited() {
            self.begin_start();
            self.entry.begin(None);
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
            self.has_text_of_kafka |= part.is_of_node;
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

    fn add_mark(&mut self, mark: Mark, number: u64, line: &Line<'_>, signs: &Signs) {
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
            last: self.start.outcome(),
            previous: self.previous,
            earlier_starts: self.earlier_starts,
        }
    }
}
