//! Finds the texts of all marks and causes in one pass over a line.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use aho_corasick::Input;
use aho_corasick::automaton::Automaton;
use aho_corasick::nfa::contiguous::NFA;

use super::sieve::{LEAST_TEXT_BYTES, Sieve};
use crate::explain::causes::{self, Cause, MARKS, Mark};

/// Texts that only a node or its formatter prints. They tell its service from the others in a log.
const OF_NODES: [&str; 7] = [
    "kafka.Kafka",
    "at kafka.server.",
    "kafka.tools.StorageTool",
    "KafkaDockerWrapper",
    "RaftManager",
    "Bitnami kafka container",
    "kafka.Log4jController",
];

/// One of the texts of a sign, or that of a mark.
#[derive(Debug, Default)]
pub(super) struct SearchText {
    pub(super) text: &'static str,
    pub(super) mark: Option<Mark>,
    pub(super) is_of_node: bool,
    /// The signs that end with this text.
    pub(super) signs: Vec<Sign>,
    /// True if it also counts below the level of errors.
    is_quiet: bool,
}

/// A sign, by the positions of its row and its texts.
#[derive(Debug)]
pub(super) struct Sign {
    pub(super) cause: usize,
    pub(super) parts: Vec<usize>,
}

/// The table, ready for a search.
pub(super) struct Signs {
    pub(super) causes: Vec<Cause>,
    parts: Vec<SearchText>,
    /// Almost all lines are below the level of errors.
    quiet: Sieve,
    all: Option<NFA>,
}

impl Signs {
    pub(super) fn new() -> Self {
        let causes = causes::all();
        let (mut parts, mut positions) = (Vec::<SearchText>::new(), BTreeMap::new());
        let mut add = |text: &'static str, change: &mut dyn FnMut(&mut SearchText)| {
            let position = *positions.entry(text).or_insert(parts.len());
            if position == parts.len() {
                parts.push(SearchText {
                    text,
                    ..SearchText::default()
                });
            }
            parts.get_mut(position).map(change);
            position
        };
        for &(text, mark) in MARKS {
            // The one short mark is the banner of a script, which has no level.
            let is_quiet = text.len() >= LEAST_TEXT_BYTES;
            add(text, &mut |part| {
                (part.mark, part.is_quiet) = (Some(mark), is_quiet);
            });
        }
        for text in OF_NODES {
            add(text, &mut |part| {
                (part.is_of_node, part.is_quiet) = (true, true);
            });
        }
        for (cause, row) in causes.iter().enumerate() {
            let is_quiet = row.kind.counts_at_any_level();
            for sign in &row.signs {
                let texts = sign.split('…');
                let own = texts.map(|text| add(text, &mut |part| part.is_quiet |= is_quiet));
                let parts: Vec<usize> = own.collect();
                let last = sign.rsplit('…').next().unwrap_or(sign);
                let sign = || Sign {
                    cause,
                    parts: parts.clone(),
                };
                add(last, &mut |part| part.signs.push(sign()));
            }
        }
        let quiet = parts.iter().enumerate().filter(|(_, part)| part.is_quiet);
        Self {
            quiet: Sieve::new(quiet.map(|(position, part)| (position, part.text))),
            // Only a table of gigabytes would be refused.
            all: NFA::builder()
                .prefilter(false)
                .build(parts.iter().map(|part| part.text))
                .ok(),
            causes,
            parts,
        }
    }

    pub(super) fn part(&self, position: usize) -> Option<&SearchText> {
        self.parts.get(position)
    }

    /// Visits the position of each text in a line, and where it begins.
    pub(super) fn search(&self, line: &[u8], is_error: bool, visit: &mut dyn FnMut(usize, usize)) {
        if is_error {
            search(self.all.as_ref(), line, visit);
        } else {
            self.quiet.search(line, visit);
        }
    }

    pub(super) fn has_quiet_sign(&self, line: &[u8]) -> bool {
        let mut has_any = false;
        self.search(line, false, &mut |_, _| has_any = true);
        has_any
    }

    pub(super) fn has_whole_sign(&self, text: &[u8]) -> bool {
        let mut seen = BTreeSet::new();
        self.search(text, true, &mut |part, _| {
            seen.insert(part);
        });
        let mut signs = seen
            .iter()
            .filter_map(|part| self.part(*part))
            .flat_map(|part| &part.signs);
        signs.any(|sign| sign.parts.iter().all(|part| seen.contains(part)))
    }
}

fn search(automaton: Option<&NFA>, line: &[u8], visit: &mut dyn FnMut(usize, usize)) {
    let matches = automaton.and_then(|it| it.try_find_overlapping_iter(Input::new(line)).ok());
    for found in matches.into_iter().flatten() {
        visit(found.pattern().as_usize(), found.start());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sieve_finds_what_the_automaton_finds() {
        let signs = Signs::new();
        for part in &signs.parts {
            for indent in 0..8 {
                let line = alloc::format!("{:indent$}{}", "", part.text);
                let found = |is_error| {
                    let mut found = BTreeSet::new();
                    signs.search(line.as_bytes(), is_error, &mut |position, at| {
                        found.insert((position, at));
                    });
                    found.retain(|(position, _)| signs.parts[*position].is_quiet);
                    found
                };
                assert_eq!(found(false), found(true), "{line}");
            }
        }
    }
}
