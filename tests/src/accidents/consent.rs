//! Detects changes that a remedy must not make without an `--accept-…` flag (INV-13).
//!
//! Each function compares the disk before and after the remedies, and returns one line per
//! violation. `before` already includes the accident, so its damage is not blamed on a remedy.

use std::collections::BTreeMap;
use std::path::Path;

use super::files::{DirectoryTree, base_offset};
use super::loaded_partition::LoadedPartition;
use super::{METADATA, Survey};

/// Lists the deleted or foreign batches that the remedies made readable.
pub(super) fn resurrected_batches(before: &Survey, after: &Survey) -> Vec<String> {
    resurrected_below(before, after, |_| u64::MAX)
}

/// Lists the resurrected batches that precede their partition's first leader epoch.
pub(super) fn below_first_epoch(before: &Survey, after: &Survey) -> Vec<String> {
    resurrected_below(before, after, |partition| partition.first_epoch_offset)
}

/// Reports a missing metadata log that the remedies replaced with an outdated copy.
pub(super) fn outdated_metadata(before: &Survey, after: &Survey) -> Vec<String> {
    let has_log = |survey: &Survey| survey.directories[0].subdirs.contains_key(METADATA);
    let last = after.ledger.logs[METADATA].batches.last();
    let missing = last.filter(|last| {
        !has_log(before) && has_log(after) && !after.files_by_batch.contains_key(last)
    });
    missing
        .iter()
        .map(|last| format!("{METADATA} ends before {}", last.last))
        .collect()
}

fn resurrected_below(
    before: &Survey,
    after: &Survey,
    limit: fn(&LoadedPartition) -> u64,
) -> Vec<String> {
    let lines = after.partitions.iter().filter_map(|(name, current)| {
        let earlier = before.partitions.get(name);
        let batches: Vec<_> = current
            .unexpected
            .iter()
            .filter(|batch| batch.last < limit(current))
            .filter(|batch| earlier.is_none_or(|earlier| !earlier.unexpected.contains(batch)))
            .collect();
        Some(format!(
            "{name} {}..={}",
            batches.first()?.first,
            batches.last()?.last
        ))
    });
    lines.collect()
}

/// Lists the log start and end offsets that the remedies lowered. A remedy may reset an offset that
/// the accident raised.
pub(super) fn lowered_offsets(before: &Survey, after: &Survey) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, earlier) in &before.partitions {
        let log = &before.ledger.logs[name];
        let current = after.partitions.get(name);
        let start = current.map_or(0, |current| current.start);
        let end = current.map_or(0, |current| current.end);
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
pub(super) fn changed_files_of_other_nodes(before: &Survey, after: &Survey) -> Vec<String> {
    let mut unvisited: Vec<&DirectoryTree> = before
        .directories
        .iter()
        .flat_map(|directory| directory.subdirs.values())
        .collect();
    let mut foreign = Vec::new();
    while let Some(directory) = unvisited.pop() {
        if directory
            .node()
            .is_some_and(|node| node != before.ledger.node)
        {
            foreign.push(Path::new(&directory.path));
        } else {
            unvisited.extend(directory.subdirs.values());
        }
    }
    changed_files(before, after, &foreign)
}

/// Returns the files with records below `sources` that `--accept-old-records` moved or changed,
/// although it should only copy them.
pub(super) fn changed_sources(before: &Survey, after: &Survey, sources: &[&Path]) -> Vec<String> {
    let mut paths = changed_files(before, after, sources);
    // A finding may also name the destination, whose segments are replaced.
    let is_destination = |path: &str| {
        matches!(
            path.split('/').collect::<Vec<_>>()[..],
            [_, log, file] if before.ledger.logs.contains_key(log) && base_offset(file).is_some()
        )
    };
    paths.retain(|path| {
        !is_destination(path)
            && before
                .files_by_batch
                .values()
                .any(|files| files.contains(path))
    });
    paths
}

fn changed_files(before: &Survey, after: &Survey, roots: &[&Path]) -> Vec<String> {
    let current: BTreeMap<_, _> = after.files().collect();
    before
        .files()
        .filter(|(path, _)| roots.iter().any(|root| Path::new(path).starts_with(root)))
        .filter(|(path, content)| current.get(path) != Some(content))
        .map(|(path, _)| path)
        .collect()
}
