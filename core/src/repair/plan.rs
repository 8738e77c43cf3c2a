//! Decides whether a repair begins, goes on, or is refused. It does no I/O.

use alloc::collections::BTreeSet;

use super::previous_run::{Earlier, Recorded};
use super::progress::Stage;
use super::record::{Attempt, Record};
use super::{RepairError, Request};
use crate::layout::METADATA_PARTITION;
use crate::node::names::is_auxiliary;
use crate::remedy::{Change, Edit, LastSegment, Offers};

/// A repair, and where it puts things.
pub(super) struct Plan {
    pub(super) attempt: Attempt,
    pub(super) record: Record,
    /// True if the node sees none of it yet.
    pub(super) is_new: bool,
}

pub(super) enum Decision {
    Do(Plan),
    /// An earlier run has done all of it.
    DoneBefore(Plan),
}

pub(super) fn decide(
    request: &Request,
    offers: &Offers,
    earlier: Earlier,
) -> Result<Decision, RepairError> {
    let plan = match earlier {
        Earlier::Nothing(attempt) => begin(request, offers, attempt)?,
        Earlier::Unfinished(earlier) if earlier.progress.is_all(Stage::Untouched) => {
            begin(request, offers, earlier.attempt)?
        }
        Earlier::Unfinished(earlier) if can_go_on(request, &earlier, offers) => earlier.into(),
        Earlier::Unfinished(_) => return Err(RepairError::ChangedSince(request.id)),
        Earlier::Finished(earlier) => {
            // A finding stays if its remedy is only a copy. Any other has come back.
            let is_saved = earlier.record.work.parts.is_empty() && earlier.progress.has_all_copies;
            if is_saved || offers.find(request.id).is_none() {
                return Ok(Decision::DoneBefore(earlier.into()));
            }
            begin(request, offers, earlier.attempt.next())?
        }
    };
    let work = &plan.record.work;
    if work.needs_mount && !request.is_mounted {
        let first = work.spots().next();
        let path = first.and_then(|spot| request.question.paths.get(spot.disk));
        return Err(RepairError::NotMounted(path.cloned().unwrap_or_default()));
    }
    Ok(Decision::Do(plan))
}

/// Nothing begins unless that very finding is there (INV-10).
fn begin(request: &Request, offers: &Offers, attempt: Attempt) -> Result<Plan, RepairError> {
    let Some(offer) = offers.find(request.id) else {
        return Err(match request.question.paths.first() {
            Some(path) if request.is_of_old_log => RepairError::OtherLog(path.clone()),
            _ => RepairError::NotFoundAgain(request.id),
        });
    };
    if offer.is_loss && !request.accepts_loss {
        return Err(RepairError::LossNotAccepted(request.id));
    }
    let record = Record {
        last_segment: offers.last_segment.clone(),
        work: offer.work.clone(),
    };
    Ok(Plan {
        attempt,
        record,
        is_new: true,
    })
}

/// A part that has begun is finished, unless the node has run since. One that has not must still
/// be a remedy: the other copy of a partition may have gone after the crash too. Small files have no records,
/// and the first parts may hide their findings.
fn can_go_on(request: &Request, earlier: &Recorded, offers: &Offers) -> bool {
    let (record, progress) = (&earlier.record, &earlier.progress);
    if progress.is_all(Stage::Done) {
        return true;
    }
    if has_run(record, offers.last_segment.as_ref()) {
        return false;
    }
    let allowed = offers
        .all
        .iter()
        .filter(|offer| !offer.is_loss || offer.id == request.id);
    let offered = allowed.flat_map(|offer| offer.work.changes());
    let offered: BTreeSet<&Change> = offered.collect();
    let mut parts = record.work.parts.iter().zip(&progress.parts);
    let is_due = |change: &Change| offered.contains(change) || is_auxiliary(change.spot.name());
    parts.all(|(part, stage)| match stage {
        Stage::Untouched => part.iter().all(is_due),
        // What makes way for records had none, which has to hold still (INV-11).
        Stage::Begun { done } => {
            let making_way = part.iter().take_while(|it| it.edit == Edit::Replace);
            making_way.skip(*done).all(is_due)
        }
        Stage::Done => true,
    })
}

/// Each start makes the metadata log longer, but so does a repair that puts its end back.
fn has_run(record: &Record, now: Option<&LastSegment>) -> bool {
    let then = record.last_segment.as_ref();
    let mut mends_log = false;
    for Change { spot, edit } in record.work.changes() {
        let Edit::Return { size, .. } = edit else {
            continue;
        };
        let is_in_log = spot
            .holder()
            .is_some_and(|it| it.entry == METADATA_PARTITION);
        let is_last = now.is_some_and(|now| now.name == spot.name() && now.size == *size);
        if spot.entry == METADATA_PARTITION || is_in_log && is_last {
            return false;
        }
        mends_log |= is_in_log;
    }
    match (then, now) {
        (Some(then), Some(now)) if mends_log && now.name < then.name => false,
        (None, _) => false,
        (_, None) => !mends_log,
        _ => then != now,
    }
}

impl From<Recorded> for Plan {
    fn from(earlier: Recorded) -> Self {
        Self {
            attempt: earlier.attempt,
            record: earlier.record,
            is_new: false,
        }
    }
}
