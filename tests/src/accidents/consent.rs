//! What a remedy may not do without consent. What the accident itself has done does not count.

use std::collections::BTreeMap;
use std::path::Path;

use super::exposure::Exposure;
use super::files::{Folder, base_offset};
use super::{METADATA, Survey};

/// Describes the old or foreign batches that the remedies have brought into service.
pub(super) fn resurrected(before: &Survey, after: &Survey) -> Vec<String> {
    resurrected_below(before, after, |_| u64::MAX)
}

/// Describes the resurrected batches that precede their directory's first leader epoch.
pub(super) fn below_first_epoch(before: &Survey, after: &Survey) -> Vec<String> {
    resurrected_below(before, after, |exposure| exposure.first_epoch_offset)
}

/// Describes a metadata log that the remedies have put in place although its end is on no disk.
pub(super) fn outdated_metadata(before: &Survey, after: &Survey) -> Vec<String> {
    let has_log = |survey: &Survey| survey.directories[0].folders.contains_key(METADATA);
    let last = after.ledger.logs[METADATA].batches.last();
    let missing =
        last.filter(|last| !has_log(before) && has_log(after) && !after.places.contains_key(last));
    missing
        .iter()
        .map(|last| format!("{METADATA} ends before {}", last.last))
        .collect()
}

fn resurrected_below(before: &Survey, after: &Survey, limit: fn(&Exposure) -> u64) -> Vec<String> {
    let lines = after.exposures.iter().filter_map(|(name, now)| {
        let earlier = before.exposures.get(name);
        let batches: Vec<_> = now
            .extra
            .iter()
            .filter(|batch| batch.last < limit(now))
            .filter(|batch| earlier.is_none_or(|earlier| !earlier.extra.contains(batch)))
            .collect();
        Some(format!(
            "{name} {}..={}",
            batches.first()?.first,
            batches.last()?.last
        ))
    });
    lines.collect()
}

/// Describes the lowered offsets. A remedy may undo what the accident has raised.
pub(super) fn lowered(before: &Survey, after: &Survey) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, earlier) in &before.exposures {
        let log = &before.ledger.logs[name];
        let now = after.exposures.get(name);
        let start = now.map_or(0, |now| now.start);
        let end = now.map_or(0, |now| now.end);
        if start < earlier.start.min(log.start) {
            lines.push(format!("{name} starts at {start}, not {}", earlier.start));
        }
        if end < earlier.end.min(log.end()) {
            lines.push(format!("{name} ends at {end}, not {}", earlier.end));
        }
    }
    lines
}

/// Returns the files of other nodes' log directories that were moved or changed.
pub(super) fn taken_from_other_nodes(before: &Survey, after: &Survey) -> Vec<String> {
    let mut open: Vec<&Folder> = before
        .directories
        .iter()
        .flat_map(|directory| directory.folders.values())
        .collect();
    let mut foreign = Vec::new();
    while let Some(folder) = open.pop() {
        if folder.node().is_some_and(|node| node != before.ledger.node) {
            foreign.push(Path::new(&folder.path));
        } else {
            open.extend(folder.folders.values());
        }
    }
    changed(before, after, &foreign)
}

/// Returns the files with records below `sources` that a copy has moved or changed.
pub(super) fn changed_sources(before: &Survey, after: &Survey, sources: &[&Path]) -> Vec<String> {
    let mut paths = changed(before, after, sources);
    // A finding may also name the destination, whose segments are replaced.
    let is_destination = |path: &str| {
        matches!(
            path.split('/').collect::<Vec<_>>()[..],
            [_, log, file] if before.ledger.logs.contains_key(log) && base_offset(file).is_some()
        )
    };
    paths.retain(|path| {
        !is_destination(path) && before.places.values().any(|files| files.contains(path))
    });
    paths
}

fn changed(before: &Survey, after: &Survey, roots: &[&Path]) -> Vec<String> {
    let now: BTreeMap<_, _> = after.files().collect();
    before
        .files()
        .filter(|(path, _)| roots.iter().any(|root| Path::new(path).starts_with(root)))
        .filter(|(path, content)| now.get(path) != Some(content))
        .map(|(path, _)| path)
        .collect()
}
