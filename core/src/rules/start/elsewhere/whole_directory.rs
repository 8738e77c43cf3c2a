//! Puts a whole directory back, for a log that has none, or one that has never had a record.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::found_files::Piece;
use super::guard::has_all;
use super::logs::{LogName, Logs, METADATA};
use super::recovery::{Plan, Stop};
use crate::layout::{CLEANER_OFFSETS, PARTITION_METADATA, ZERO_CHECKPOINT};
use crate::node::names::{is_auxiliary, is_kafkas, snapshot_in};
use crate::node::search::{Content, FoundDirectory, Look, NotRead};
use crate::node::segment_file;
use crate::remedy::elsewhere::Obstacle;
use crate::remedy::partitions::topic_id_file;
use crate::remedy::{Action, Target, Transfer};

/// Returns no plan if the log is to be mended segment by segment.
pub(super) fn plan(
    logs: &Logs<'_>,
    log: LogName<'_>,
    home: Option<&FoundDirectory>,
    pieces: &[Piece<'_>],
) -> Result<Option<Plan>, Stop> {
    let mut copies = BTreeMap::new();
    for piece in pieces {
        if home.is_some_and(|home| home.target == piece.directory.target) {
            return Ok(None);
        }
        // Segments without the small files fit better into the directory that has those.
        let is_whole =
            piece.directory.topic_id.is_some() || piece.directory.highest_epoch.is_some();
        if piece.is_of_copy && (home.is_none() || is_whole) {
            copies.insert(&piece.directory.target, piece.directory);
        }
    }
    if copies.is_empty() || !home.map_or(Ok(true), |home| is_blank(logs, home))? {
        return Ok(None);
    }
    let copy = fullest(logs, &copies.into_values().collect::<Vec<_>>())?;
    let on = logs.disk(&copy.target).ok_or(Obstacle::NoPlace)?;
    let destination = on.target(&log.key());
    let is_loaded = if log == METADATA {
        on.number == 0
    } else {
        logs.start.loads(on.number)
    };
    let is_free = !on.disk.listing.has(&destination.entry)
        || destination == copy.target
        || home.is_some_and(|home| home.target == destination);
    // What is nested in either would no longer be where another plan looks for it.
    let is_nested = home.is_some_and(|home| copy.target.is_within(&home.target));
    if !is_loaded || !is_free {
        return Err(Obstacle::NoPlace.into());
    }
    let mut actions = Vec::new();
    let unfit = unfit_files(logs, log, copy)?;
    if let Some(home) = home.filter(|_| is_nested) {
        actions = lift(logs, copy, home, &unfit)?;
    } else {
        actions.extend(unfit.into_iter().map(Action::Replace));
        actions.extend(home.map(|home| Action::Replace(home.target.clone())));
        if destination != copy.target {
            actions.push(Action::Return {
                from: copy.target.clone(),
                to: destination.clone(),
                size: 0,
                by: Transfer::Rename,
            });
        }
    }
    if let Some(id) = logs.topic_id(log).filter(|_| log != METADATA)
        && copy.topic_id.is_none()
    {
        actions.push(topic_id_file(&destination, id));
    }
    // The log start offset is in a checkpoint: that of another disk does not apply, and a start
    // without the partition has dropped the entry.
    let revives_deleted =
        log != METADATA && logs.checkpointed(log, &destination).reached() <= Some(0);
    for other in logs.start.loaded().filter(|it| it.number != on.number) {
        let checkpoint = other.target(CLEANER_OFFSETS);
        if logs.checkpointed(log, &checkpoint).cleaned_to.is_some() {
            actions.push(Action::MoveAside(checkpoint));
        }
    }
    Ok(Some(Plan {
        sources: [copy.target.clone()].into(),
        actions,
        former_end: 0,
        revives_deleted,
    }))
}

/// A log that retention has emptied begins at a later offset.
fn is_blank(logs: &Logs<'_>, home: &FoundDirectory) -> Result<bool, NotRead> {
    let mut snapshots = home.files.iter().filter_map(|name| snapshot_in(name));
    if snapshots.any(|name| name != ZERO_CHECKPOINT) {
        return Ok(false);
    }
    for (base, file) in home.segments() {
        let content = logs.search.content(&file, Look::Whole)?;
        if base > 0 || !matches!(content, Content::Empty | Content::Other) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the copy that has the records of all others, and of these the one with the most files.
fn fullest<'a>(logs: &Logs<'_>, copies: &[&'a FoundDirectory]) -> Result<&'a FoundDirectory, Stop> {
    let mut sorted = copies.to_vec();
    sorted.sort_by_key(|copy| core::cmp::Reverse(copy.files.len()));
    for copy in sorted {
        let mut is_fullest = true;
        for other in copies.iter().filter(|other| other.target != copy.target) {
            is_fullest = is_fullest && has_all(logs.search, copy, other)?;
        }
        if is_fullest {
            return Ok(copy);
        }
    }
    Err(Obstacle::CopiesDiffer.into())
}

/// Lists the files with which Kafka would not load the directory, or would misread it.
fn unfit_files(
    logs: &Logs<'_>,
    log: LogName<'_>,
    copy: &FoundDirectory,
) -> Result<Vec<Target>, NotRead> {
    let mut unfit = Vec::new();
    if copy.topic_id.is_none() && copy.has(PARTITION_METADATA) {
        unfit.push(copy.target.file(PARTITION_METADATA));
    }
    // Kafka recovers the metadata log at every start.
    let Some((base, last)) = copy.segments().pop_last().filter(|_| log != METADATA) else {
        return Ok(unfit);
    };
    // A stray or a copy of a running node was never closed, but Kafka trusts it after a clean
    // shutdown. The zeros that end its time index would date the segment to 1970.
    let [offsets, times] = ["index", "timeindex"].map(|suffix| segment_file(base, suffix));
    if copy.files.contains(&times)
        && logs.search.last_time_ms(&copy.target.file(&times))? == Some(0)
    {
        unfit.push(copy.target.file(&times));
        // Without this one, Kafka recovers the segment, and cuts it at the first damage.
        if copy.has(&offsets) && !logs.search.extent(&last)?.is_broken {
            unfit.push(copy.target.file(&offsets));
        }
    }
    Ok(unfit)
}

/// Moves the files of a directory up into the one that it is nested in. The records go last, so that
/// an interrupted run leaves them to be found again.
fn lift(
    logs: &Logs<'_>,
    copy: &FoundDirectory,
    home: &FoundDirectory,
    unfit: &[Target],
) -> Result<Vec<Action>, NotRead> {
    let old = (home.files.iter()).filter(|name| is_kafkas(name) || copy.has(name));
    let old = old.map(|name| Action::Replace(home.target.file(name)));
    let mut actions: Vec<Action> = old.collect();
    let (small, large): (Vec<_>, Vec<_>) = copy.files.iter().partition(|name| is_auxiliary(name));
    for name in small.into_iter().chain(large) {
        let from = copy.target.file(name);
        if !unfit.contains(&from) {
            actions.push(Action::Return {
                size: logs.search.size(&from)?,
                from,
                to: home.target.file(name),
                by: Transfer::Rename,
            });
        }
    }
    Ok(actions)
}
