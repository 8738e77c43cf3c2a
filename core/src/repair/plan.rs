//! Decides whether a repair begins, goes on, or is refused. It does no I/O.

use alloc::collections::BTreeSet;

use super::progress::Stage;
use super::record::{Attempt, Earlier, Record, Recorded};
use super::{RepairError, Request};
use crate::remedy::{Change, Offers};

/// A repair, and where it puts things.
pub(super) struct Plan {
    pub(super) attempt: Attempt,
    pub(super) record: Record,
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
        Earlier::Unfinished(earlier) if can_go_on(&earlier, offers) => earlier.into(),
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
    let record = Record {
        last_segment: offers.last_segment.clone(),
        work: offer.work.clone(),
    };
    Ok(Plan { attempt, record })
}

/// A part that has begun is finished, unless the node has run since. One that has not must still
/// be a remedy: the other copy of a partition may have gone after the crash too.
fn can_go_on(earlier: &Recorded, offers: &Offers) -> bool {
    let (record, progress) = (&earlier.record, &earlier.progress);
    if progress.is_all(Stage::Done) {
        return true;
    }
    if record.last_segment.is_some() && record.last_segment != offers.last_segment {
        return false;
    }
    let offered = offers.all.iter().flat_map(|offer| offer.work.changes());
    let offered: BTreeSet<&Change> = offered.collect();
    let mut parts = record.work.parts.iter().zip(&progress.parts);
    parts.all(|(part, stage)| {
        *stage != Stage::Untouched || part.iter().all(|change| offered.contains(change))
    })
}

impl From<Recorded> for Plan {
    fn from(earlier: Recorded) -> Self {
        Self {
            attempt: earlier.attempt,
            record: earlier.record,
        }
    }
}
