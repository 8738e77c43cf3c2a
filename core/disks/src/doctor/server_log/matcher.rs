//! Searches a log line for all known strings in one pass.
//!
//! A cause's *pattern* consists of one or more *fragments*, which must all occur in one log entry.
//! The strings of startup marks are fragments too. Each distinct fragment has a numeric id.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use aho_corasick::Input;
use aho_corasick::automaton::Automaton;
use aho_corasick::dfa::DFA;
use aho_corasick::nfa::contiguous::NFA;

use super::causes::{self, Cause, MARKS, Mark, Program, VERSION_PREFIXES};

/// The program that a string in a log points to, from the weakest evidence to the strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Author {
    /// A node, or one of the scripts and tools that come with it.
    Distribution,
    /// A Java client, or a command-line tool. A plugin of a node may have one too.
    Client,
    Node,
}

pub(super) const STORAGE_TOOL: &str = "kafka.tools.StorageTool";

/// The strings that identify a program. They tell a node's service from the others in a shared log,
/// and the log of a node from that of a client.
const IDENTIFIERS: [(&str, Author); 18] = [
    ("kafka.Kafka", Author::Distribution),
    (STORAGE_TOOL, Author::Distribution),
    ("KafkaDockerWrapper", Author::Distribution),
    ("Bitnami kafka container", Author::Distribution),
    ("kafka.Log4jController", Author::Distribution),
    ("[Producer clientId=", Author::Client),
    ("[Consumer clientId=", Author::Client),
    ("[Consumer instanceId=", Author::Client),
    ("[ShareConsumer clientId=", Author::Client),
    ("[AdminClient clientId=", Author::Client),
    ("[LegacyAdminClient clientId=", Author::Client),
    ("org.apache.kafka.tools.", Author::Client),
    ("at kafka.admin.", Author::Client),
    ("[Worker clientId=", Author::Client),
    ("Failed to construct kafka ", Author::Client),
    ("Failed to create new KafkaAdminClient", Author::Client),
    ("at kafka.server.", Author::Node),
    ("RaftManager", Author::Node),
];

/// The automaton's states up to this depth get a full transition table. Most bytes of a line match
/// only the first few bytes of a fragment.
const DENSE_DEPTH: usize = 4;

/// A shorter mark could be part of any harmless line.
const MIN_MARK_BYTES: usize = 11;

/// A string to search for, and what a match means.
#[derive(Debug, Default)]
pub(super) struct Fragment {
    pub(super) text: &'static str,
    pub(super) mark: Option<Mark>,
    pub(super) author: Option<Author>,
    pub(super) precedes_version: bool,
    /// The patterns whose last fragment this is.
    pub(super) patterns: Vec<Pattern>,
    /// True if it is also searched for in `INFO` and `WARN` lines.
    is_for_any_level: bool,
}

/// A pattern, as the index of its cause and the ids of its fragments.
#[derive(Debug)]
pub(super) struct Pattern {
    pub(super) cause_index: usize,
    pub(super) fragments: Vec<usize>,
}

/// The known causes, compiled for searching.
pub(super) struct Matcher {
    pub(super) causes: Vec<Cause>,
    fragments: Vec<Fragment>,
    /// The search for lines below `ERROR`, which are almost all lines, and the ids of its fragments.
    any_level: Option<DFA>,
    any_level_ids: Vec<usize>,
    /// The search for all fragments, used for errors. A DFA would take too long to build.
    all: Option<NFA>,
}

impl Matcher {
    pub(super) fn new() -> Self {
        let causes = causes::all();
        let mut fragments = Vec::<Fragment>::new();
        let mut id_by_text = BTreeMap::new();
        // Registers a fragment unless it is known, applies `change` to it, and returns its id.
        let mut add = |text: &'static str, change: &mut dyn FnMut(&mut Fragment)| {
            let id = *id_by_text.entry(text).or_insert(fragments.len());
            if id == fragments.len() {
                fragments.push(Fragment {
                    text,
                    ..Fragment::default()
                });
            }
            fragments.get_mut(id).map(change);
            id
        };
        for &(text, mark) in MARKS {
            // The only shorter mark is a script's banner, which has no level and so counts as an
            // error.
            let is_for_any_level = text.len() >= MIN_MARK_BYTES;
            add(text, &mut |fragment| {
                fragment.mark = Some(mark);
                fragment.is_for_any_level = is_for_any_level;
            });
        }
        for (text, author) in IDENTIFIERS {
            add(text, &mut |fragment| {
                fragment.author = Some(author);
                fragment.is_for_any_level = true;
            });
        }
        for text in VERSION_PREFIXES {
            add(text, &mut |fragment| {
                fragment.precedes_version = true;
                fragment.is_for_any_level = true;
            });
        }
        for (cause_index, cause) in causes.iter().enumerate() {
            let is_for_any_level = cause.kind.matches_at_any_level();
            for pattern in &cause.patterns {
                let mut ids = Vec::new();
                for text in pattern.split('…') {
                    ids.push(add(text, &mut |fragment| {
                        fragment.is_for_any_level |= is_for_any_level;
                    }));
                }
                let last = pattern.rsplit('…').next().unwrap_or(pattern);
                let pattern = || Pattern {
                    cause_index,
                    fragments: ids.clone(),
                };
                add(last, &mut |fragment| fragment.patterns.push(pattern()));
            }
        }
        let any_level = fragments
            .iter()
            .enumerate()
            .filter(|(_, fragment)| fragment.is_for_any_level);
        Self {
            // Building fails only for gigabytes of patterns.
            any_level: DFA::builder()
                .prefilter(false)
                .build(any_level.clone().map(|(_, fragment)| fragment.text))
                .ok(),
            any_level_ids: any_level.map(|(id, _)| id).collect(),
            all: NFA::builder()
                .prefilter(false)
                .dense_depth(DENSE_DEPTH)
                .build(fragments.iter().map(|fragment| fragment.text))
                .ok(),
            causes,
            fragments,
        }
    }

    pub(super) fn fragment(&self, id: usize) -> Option<&Fragment> {
        self.fragments.get(id)
    }

    /// Returns whether a pattern counts in the log of this program.
    pub(super) fn applies(&self, pattern: &Pattern, program: Program) -> bool {
        self.causes.get(pattern.cause_index).is_some_and(|cause| {
            cause.program == program
                || (cause.program, program) == (Program::Kafka, Program::Client)
        })
    }

    /// Calls `visit` with the id and the start position of each fragment in `line`.
    pub(super) fn search(&self, line: &[u8], is_error: bool, visit: &mut dyn FnMut(usize, usize)) {
        if is_error {
            search(self.all.as_ref(), line, visit);
        } else {
            search(self.any_level.as_ref(), line, &mut |pattern, start| {
                if let Some(id) = self.any_level_ids.get(pattern) {
                    visit(*id, start);
                }
            });
        }
    }

    pub(super) fn matches_below_error(&self, line: &[u8]) -> bool {
        let mut has_any = false;
        self.search(line, false, &mut |_, _| has_any = true);
        has_any
    }

    pub(super) fn matches_any_pattern(&self, text: &[u8]) -> bool {
        let mut seen = BTreeSet::new();
        self.search(text, true, &mut |fragment, _| {
            seen.insert(fragment);
        });
        let mut patterns = seen
            .iter()
            .filter_map(|fragment| self.fragment(*fragment))
            .flat_map(|fragment| &fragment.patterns)
            .filter(|pattern| self.applies(pattern, Program::Kafka));
        patterns.any(|pattern| {
            pattern
                .fragments
                .iter()
                .all(|fragment| seen.contains(fragment))
        })
    }
}

fn search(automaton: Option<&impl Automaton>, line: &[u8], visit: &mut dyn FnMut(usize, usize)) {
    let matches =
        automaton.and_then(|automaton| automaton.try_find_overlapping_iter(Input::new(line)).ok());
    for found in matches.into_iter().flatten() {
        visit(found.pattern().as_usize(), found.start());
    }
}
