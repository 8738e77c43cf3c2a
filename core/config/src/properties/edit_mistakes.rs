//! Finds editing mistakes that Java accepts silently in a properties file: merge conflict markers,
//! and a key that is set twice with different values.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::trim;

use super::entry::Entry;
use super::keys::consequence_of_change;
use crate::definitions::{Key, Scope};

declare_rules! {
    fn key_repeated(key: &str, earlier: usize) {
        name: "reading/key-repeated",
        code: RepeatedKey,
        check: Note,
        message: "{key} has a different value in line {earlier}, which Kafka ignores.",
        help: "Remove the unwanted line.",
    }

    fn key_repeated_for_disks(key: &str, earlier: usize) {
        name: "reading/key-repeated-for-disks",
        code: RepeatedKey,
        check: Note,
        message: "{key} has a different value in line {earlier}, which Kafka ignores.",
        help: "Remove one of the lines. A node that has run must keep the value with which it has \
            run.",
    }

    fn conflict_markers() {
        name: "reading/conflict-markers",
        code: ConflictMarkers,
        format: Refuse,
        check: Defect,
        doctor: Note,
        message: "the file has merge conflict markers, and Kafka reads the lines of both sides.",
        help: "Resolve the conflict.",
    }
}

/// Java parses these markers as keys.
const CONFLICT_MARKERS: [&str; 2] = ["<<<<<<<", ">>>>>>>"];

/// Returns the notes on the entries of one file.
pub fn find(entries: &[Entry]) -> Vec<Diagnostic> {
    let marker = entries.iter().find(|entry| is_marker(entry));
    let marker = marker.map(|entry| conflict_markers().at(&entry.place));
    marker
        .into_iter()
        .chain(duplicate_key_notes(entries))
        .collect()
}

fn is_marker(entry: &Entry) -> bool {
    CONFLICT_MARKERS
        .iter()
        .any(|marker| entry.key.starts_with(marker))
}

/// Returns a note for each key whose last value differs from an earlier one.
fn duplicate_key_notes(entries: &[Entry]) -> impl Iterator<Item = Diagnostic> {
    let mut last_entries = BTreeMap::new();
    let mut notes = BTreeMap::new();
    // The `=======` line of a conflict is parsed as an empty key.
    let is_setting = |entry: &&Entry| !entry.key.is_empty() && !is_marker(entry);
    for entry in entries.iter().rev().filter(is_setting) {
        let last = *last_entries.entry(&entry.key).or_insert(entry);
        if value(entry) != value(last) {
            notes
                .entry(&entry.key)
                .or_insert_with(|| duplicate_key_note(entry, last));
        }
    }
    notes.into_values()
}

fn value(entry: &Entry) -> Option<&str> {
    entry.value.as_deref().map(|value| trim(value))
}

fn duplicate_key_note(earlier: &Entry, last: &Entry) -> Diagnostic {
    // Print only Kafka's own keys: after a forgotten backslash, part of a secret is parsed as a
    // key.
    let is_kafka_key = Key::find(Scope::Broker, &last.key).is_some();
    let key = if is_kafka_key { &last.key } else { "this key" };
    let problem = match consequence_of_change(key) {
        Some(_) => key_repeated_for_disks(key, earlier.place.number()),
        None => key_repeated(key, earlier.place.number()),
    };
    problem.at(&last.place)
}
