//! Puts single segments and snapshots back into a directory that is in service.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::found_files::Piece;
use super::logs::{LogName, Logs, METADATA};
use super::recovery::{Plan, Stop};
use crate::layout::{LEADER_EPOCHS, PARTITION_METADATA};
use crate::node::names::snapshot_in;
use crate::node::search::{Content, Extent, FoundDirectory, Kept, NotRead, Segments};
use crate::node::segment_file;
use crate::remedy::elsewhere::Obstacle;
use crate::remedy::partitions::topic_id_file;
use crate::remedy::{Action, Target, Transfer};

const INDEXES: [&str; 3] = ["index", "timeindex", "txnindex"];

/// A piece, and the segment that it becomes.
struct Candidate<'a> {
    piece: &'a Piece<'a>,
    base: i64,
    end: i64,
    extent: Extent,
}

/// A log, as the pieces so far have changed it.
struct Mending<'a, 'b> {
    logs: &'b Logs<'a>,
    log: LogName<'a>,
    home: &'b FoundDirectory,
    segments: Segments,
    extents: BTreeMap<Target, Extent>,
    returned: Vec<Candidate<'b>>,
    /// The segments in service that make way.
    replaced: Segments,
}

/// `segments` are those in service, and `pieces` have something that these lack.
pub(super) fn plan<'a>(
    logs: &Logs<'a>,
    log: LogName<'a>,
    home: &FoundDirectory,
    segments: Segments,
    pieces: &[Piece<'_>],
) -> Result<Plan, Stop> {
    let mut mending = Mending {
        logs,
        log,
        home,
        segments,
        extents: BTreeMap::new(),
        returned: Vec::new(),
        replaced: Segments::new(),
    };
    let former_end = mending.end()?;
    let (mut candidates, mut snapshots) = (Vec::new(), BTreeMap::new());
    for piece in pieces {
        let candidate = mending.candidate(piece)?;
        match snapshot_in(piece.file.name()) {
            Some(name) if piece.content == Content::Snapshot => {
                snapshots.insert(name, candidate);
            }
            _ => candidates.push(candidate),
        }
    }
    // Of equal files, the nearest is the cheapest.
    candidates.sort_by_key(|it| {
        (
            it.base,
            Reverse(it.end),
            it.transfer(home),
            it.piece.file.entry.len(),
        )
    });
    let (broken, sound): (Vec<_>, Vec<_>) =
        candidates.into_iter().partition(|it| it.extent.is_broken);
    for candidate in sound {
        mending.place(candidate)?;
    }
    // The parts of a split file have to be joined, or Kafka would cut the batch between them.
    for rest in &broken {
        let is_split = mending.returned.iter().any(|new| new.base == rest.base);
        if is_split && mending.lacks_some(&mending.segments, &rest.piece.file)? {
            return Err(Obstacle::Damaged.into());
        }
    }
    if mending.returned.is_empty() && snapshots.is_empty() {
        return Err(if broken.is_empty() {
            Obstacle::NoPlace.into()
        } else {
            Obstacle::Damaged.into()
        });
    }
    // Two segments that have each other's names need a person.
    let sources: BTreeSet<_> = mending.returned.iter().map(|it| &it.piece.file).collect();
    for new in &mending.returned {
        let place = &home.target.file(&segment_file(new.base, "log"));
        if new.piece.file != *place && sources.contains(place) {
            return Err(Obstacle::NoPlace.into());
        }
    }
    let mut plan = mending.make_way(former_end)?;
    for (name, snapshot) in snapshots {
        snapshot.add_to(&mut plan, home, name);
    }
    for segment in &mending.returned {
        segment.add_to(&mut plan, home, &segment_file(segment.base, "log"));
    }
    Ok(plan)
}

impl Candidate<'_> {
    fn transfer(&self, home: &FoundDirectory) -> Transfer {
        if self.extent.is_gzipped {
            Transfer::Unpack
        } else if self.piece.file.directory == home.target.directory {
            Transfer::Rename
        } else {
            Transfer::Copy
        }
    }

    fn add_to(&self, plan: &mut Plan, home: &FoundDirectory, name: &str) {
        let (from, by) = (&self.piece.file, self.transfer(home));
        plan.sources.insert(self.piece.place().clone());
        if *from == home.target.file(name) {
            return;
        }
        plan.actions.push(Action::Return {
            from: from.clone(),
            to: home.target.file(name),
            size: self.extent.size,
            by,
        });
        // Left in its place, it would seem lost again once retention has deleted the segment.
        if by != Transfer::Rename && !self.piece.is_aside() {
            plan.actions.push(Action::Replace(from.clone()));
        }
    }
}

impl<'b> Mending<'_, 'b> {
    fn extent(&mut self, file: &Target) -> Result<Extent, NotRead> {
        if let Some(extent) = self.extents.get(file) {
            return Ok(extent.clone());
        }
        let extent = self.logs.search.extent(file)?;
        self.extents.insert(file.clone(), extent.clone());
        Ok(extent)
    }

    /// Returns the offset that the next record would get.
    fn end(&mut self) -> Result<i64, NotRead> {
        let Some((base, last)) = self.segments.last_key_value() else {
            return Ok(0);
        };
        let (base, last) = (*base, last.clone());
        Ok(self.extent(&last)?.end().unwrap_or(base))
    }

    /// Returns the last segment with records before an offset.
    fn before(&mut self, mut offset: i64) -> Result<Option<Extent>, NotRead> {
        while let Some((base, file)) = self.segments.range(..offset).next_back() {
            offset = *base;
            let extent = self.extent(&file.clone())?;
            if extent.last.is_some() {
                return Ok(Some(extent));
            }
        }
        Ok(None)
    }

    fn candidate(&mut self, piece: &'b Piece<'b>) -> Result<Candidate<'b>, NotRead> {
        let mut extent = self.extent(&piece.file)?;
        let first = extent.first.as_ref().map(|batch| batch.base_offset);
        let first = first.or(piece.named_offset).unwrap_or(0);
        // A compacted segment keeps its name, and begins later.
        let named = piece
            .named_offset
            .or_else(|| self.logs.lost_segment_at(self.home, first));
        let base = named.unwrap_or(first).min(first);
        let end = extent.end().unwrap_or(base);
        // An index stores the distance from the first offset in 32 bits.
        extent.is_broken |= i32::try_from(end.saturating_sub(base)).is_err();
        Ok(Candidate {
            piece,
            base,
            end,
            extent,
        })
    }

    fn lacks_some(&self, segments: &Segments, file: &Target) -> Result<bool, NotRead> {
        let kept = Kept {
            segments,
            from: 0,
            counts_unserved: false,
        };
        Ok(self.logs.search.compare(file, kept)?.lacking.is_some())
    }

    fn is_compacted_at(&self, offset: i64) -> bool {
        offset < self.logs.compacted_to(self.log, &self.home.target)
    }

    /// Adds a segment, if the log still needs it.
    fn place(&mut self, new: Candidate<'b>) -> Result<(), Stop> {
        let (file, end) = (&new.piece.file, self.end()?);
        let is_needed = match new.extent.first {
            Some(_) => self.lacks_some(&self.segments, file)?,
            None => new.base > end,
        };
        if !is_needed {
            return Ok(());
        }
        if let Some(before) = self.before(new.base)? {
            // Each start raises the epoch, so records of a higher one were written since.
            let epochs = before.last.as_ref().zip(new.extent.first.as_ref());
            if epochs
                .is_some_and(|(old, new)| old.partition_leader_epoch > new.partition_leader_epoch)
            {
                return Err(Obstacle::NewRecords.into());
            }
            if before.end() > Some(new.base) {
                return Err(Obstacle::CopiesDiffer.into());
            }
            // Nothing shows that the log has ever come that far, so it may be another's.
            let is_detached = new.base > end && new.end > self.logs.reached(self.log);
            if is_detached && !self.is_compacted_at(end) && self.returned.is_empty() {
                return Ok(());
            }
        }
        let alone = Segments::from([(new.base, file.clone())]);
        let overlapped = self.segments.extract_if(new.base..new.end, |_, _| true);
        for (base, old) in overlapped.collect::<Vec<_>>() {
            if self.lacks_some(&alone, &old)? {
                return Err(Obstacle::CopiesDiffer.into());
            }
            self.replaced.insert(base, old);
        }
        self.segments.extend(alone);
        self.returned.push(new);
        Ok(())
    }

    /// Returns the segments that Kafka has to recover. It builds the index of aborted transactions
    /// only then, and a transaction may end in a later segment than it has begun in.
    fn recovered(&mut self) -> Result<BTreeSet<i64>, Stop> {
        let mut recovered: BTreeSet<i64> = self.returned.iter().map(|new| new.base).collect();
        let Some(first) = self.returned.iter().find(|new| new.extent.has_transactions) else {
            return Ok(recovered);
        };
        let mut open_at = None;
        for (base, file) in self.segments.clone().split_off(&first.base) {
            let extent = self.extent(&file)?;
            let may_lack_marker = open_at
                .is_some_and(|end| extent.is_broken || base > end && !self.is_compacted_at(end));
            if may_lack_marker {
                return Err(Obstacle::OpenTransaction.into());
            }
            if !extent.is_broken {
                recovered.insert(base);
            }
            if let Some(end) = extent.end() {
                open_at = (!extent.open_producers.is_empty()).then_some(end);
            }
        }
        Ok(recovered)
    }

    /// Returns the plan up to the first file that comes back.
    fn make_way(&mut self, former_end: i64) -> Result<Plan, Stop> {
        let (home, log) = (self.home, self.log);
        let first = self.returned.first().map_or(0, |new| new.base);
        let last = self.returned.last().filter(|new| new.end > former_end);
        let last_epoch =
            last.and_then(|new| Some(new.extent.last.as_ref()?.partition_leader_epoch));
        // A start without the last records has forgotten them, and has begun an epoch in their place.
        let is_forgotten = last.is_some() && self.logs.reached(log) <= former_end;
        let has_restarted = is_forgotten && home.highest_epoch > last_epoch;
        let mut names = Vec::new();
        if has_restarted {
            // With it, consumers would be told that the log was truncated.
            names.push(LEADER_EPOCHS.into());
            if self.before(first)?.is_none() {
                self.replaced
                    .extend(self.segments.extract_if(..first, |_, _| true));
            }
        }
        let mut unindexed = self.recovered()?;
        unindexed.extend(self.replaced.keys());
        for base in unindexed {
            for name in INDEXES.map(|suffix| segment_file(base, suffix)) {
                names.extend([alloc::format!("{name}.swap"), name]);
            }
        }
        // A swap hides the segment of its name.
        for new in &self.returned {
            let name = segment_file(new.base, "log");
            let file = &home.target.file(&name);
            if self.replaced.get(&new.base) != Some(file) && new.piece.file != *file {
                names.push(name);
            }
        }
        let id = self.logs.topic_id(log);
        let new_id = id.filter(|_| home.topic_id != id && log != METADATA);
        names.extend(new_id.map(|_| PARTITION_METADATA.into()));

        // The indexes go first: a segment beside those of another would be misread.
        let small = names.iter().filter(|name| home.has(name));
        let small = small.map(|name| home.target.file(name));
        let leaving = small.chain(self.replaced.values().cloned());
        let mut actions: Vec<Action> = leaving.map(Action::Replace).collect();
        actions.extend(new_id.map(|id| topic_id_file(&home.target, id)));
        let is_before_start = home.first_epoch_offset.is_none_or(|start| first < start);
        let may_be_compacted = self.is_compacted_at(first) && !self.logs.is_wanting(log);
        let knows_start = log == METADATA || self.logs.floor(log, &home.target) > 0;
        Ok(Plan {
            sources: BTreeSet::new(),
            actions,
            former_end,
            revives_deleted: may_be_compacted || !knows_start && (has_restarted || is_before_start),
        })
    }
}
