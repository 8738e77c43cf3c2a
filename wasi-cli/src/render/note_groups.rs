//! Groups the notes of `check`, so that the output for a repository stays short.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_check::report::Finding;

/// The limit that keeps a run without errors within 15 lines, including one hint, three cluster
/// lines and the totals.
const MAX_GROUPS: usize = 10;

/// The number of names that a line lists before it counts the rest.
const MAX_NAMES: usize = 5;

/// Notes that share one line of output.
pub(super) struct NoteGroup<'a> {
    pub(super) first: &'a Finding,
    others: Vec<&'a Finding>,
}

impl<'a> NoteGroup<'a> {
    pub(super) const fn new(first: &'a Finding) -> Self {
        let others = Vec::new();
        Self { first, others }
    }

    /// Returns the count and the files of the other notes, if there are any.
    pub(super) fn repeats(&self) -> Option<String> {
        if self.others.is_empty() {
            return None;
        }
        let count = self.others.len();
        let is_equal = |note: &&Finding| note.reason() == self.first.reason();
        let kind = if self.others.iter().all(is_equal) {
            "more"
        } else {
            "similar"
        };
        if self.others.iter().all(|note| note.file == self.first.file) {
            return Some(format!("{count} {kind} in this file"));
        }
        let files = self.others.iter().filter_map(|note| note.file.as_deref());
        let files: BTreeSet<&str> = files.collect();
        Some(format!(
            "{count} {kind} in {}",
            short_list(&Vec::from_iter(files))
        ))
    }
}

/// Groups the notes by their reason or, if that gives too many lines, by their rule.
pub(super) fn note_groups<'a>(notes: &[&'a Finding]) -> Vec<NoteGroup<'a>> {
    let mut groups = group_by(notes, Finding::reason);
    if groups.len() > MAX_GROUPS {
        groups = group_by(notes, Finding::selector);
        // The notes that fail the check are the last to be cut.
        groups.sort_by_cached_key(|NoteGroup { first, .. }| {
            (
                first.unjudged.is_none(),
                !first.is_defect(),
                !first.is_gap(),
            )
        });
        groups.truncate(MAX_GROUPS);
    }
    groups
}

fn group_by<'a>(notes: &[&'a Finding], key: fn(&Finding) -> &str) -> Vec<NoteGroup<'a>> {
    let mut groups: Vec<NoteGroup<'a>> = Vec::new();
    let mut positions = BTreeMap::new();
    for note in notes {
        let position = *positions.entry(key(note)).or_insert(groups.len());
        match groups.get_mut(position) {
            Some(group) => group.others.push(note),
            None => groups.push(NoteGroup::new(note)),
        }
    }
    groups
}

/// Lists the first names and counts the rest. The caller escapes the result.
pub(super) fn short_list(names: &[&str]) -> String {
    let listed = names.get(..MAX_NAMES).unwrap_or(names).join(", ");
    match names.len().saturating_sub(MAX_NAMES) {
        0 => listed,
        rest => format!("{listed} and {rest} more"),
    }
}
