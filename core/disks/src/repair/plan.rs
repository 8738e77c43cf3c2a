//! Decides whether a repair starts, resumes or is refused. This module does no I/O.
//!
//! A repair starts only if its finding is present (INV-10). A half-done repair may hide its own
//! finding, so it resumes from its record instead, provided that the node has not run since.

use alloc::collections::BTreeSet;

use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use super::previous_run::{PreviousRun, RecordedAttempt};
use super::progress::Stage;
use super::record::{Attempt, Record, VERSION};
use super::undo_script::UndoScript;
use super::{RepairError, Request};
use crate::node::names::is_auxiliary;
use crate::remedy::{Change, Consent, Edit, LastSegment, Offers};

/// The changes of a repair, and the folder for what it sets aside.
pub(super) struct Plan {
    pub(super) attempt: Attempt,
    pub(super) record: Record,
    /// True if no change has been applied yet.
    pub(super) is_new: bool,
    pub(super) undo_script: Option<UndoScript>,
}

pub(super) enum Decision {
    Apply(Plan),
    /// An earlier run has completed the repair.
    AlreadyDone(Plan),
}

pub(super) fn decide(
    request: &Request,
    offers: &Offers,
    previous: PreviousRun,
) -> Result<Decision, RepairError> {
    let plan = match previous {
        PreviousRun::NotFound(attempt) => start(request, offers, attempt)?,
        PreviousRun::Unfinished(previous)
            if previous.progress.is_all(Stage::Untouched)
                && !is_offered_under_new_id(request, &previous.record, offers) =>
        {
            start(request, offers, previous.attempt)?
        }
        PreviousRun::Unfinished(previous) if can_resume(request, &previous, offers) => {
            previous.into()
        }
        PreviousRun::Unfinished(_) => return Err(RepairError::ChangedSince(request.id)),
        PreviousRun::Finished(previous) => {
            // A remedy that only copies leaves its finding in place. Any other finding that is
            // still present has recurred, and needs a new attempt.
            let is_saved =
                previous.record.work.groups.is_empty() && previous.progress.has_all_copies;
            if is_saved || offers.find(request.id).is_none() {
                return Ok(Decision::AlreadyDone(previous.into()));
            }
            start(request, offers, previous.attempt.next())?
        }
    };
    let work = &plan.record.work;
    if work.needs_mount && !request.is_mounted {
        let first = work.entry_paths().next();
        let path = first.and_then(|entry_path| request.options.paths.get(entry_path.disk));
        return Err(RepairError::NotMounted(path.cloned().unwrap_or_default()));
    }
    Ok(Decision::Apply(plan))
}

/// Plans a new attempt. The finding must be present (INV-10), and its risk accepted (INV-11,
/// INV-13).
fn start(request: &Request, offers: &Offers, attempt: Attempt) -> Result<Plan, RepairError> {
    let Some(offer) = offers.find(request.id) else {
        return Err(RepairError::FindingGone(request.id));
    };
    if offer.consent == Some(Consent::OldRecords) && !request.accepts_old_records {
        return Err(RepairError::OldRecordsNotAccepted(request.id));
    }
    if offer.consent == Some(Consent::Loss) && !request.accepts_loss {
        return Err(RepairError::LossNotAccepted(request.id));
    }
    let record = Record {
        version: VERSION,
        last_segment: offers.last_segment.clone(),
        work: offer.work.clone(),
    };
    Ok(Plan {
        attempt,
        record,
        is_new: true,
        undo_script: None,
    })
}

/// Returns whether today's rules repair the same entries as a legacy record, by other steps. A repair
/// that has changed nothing yet brings no records back on the word of the earlier rules (INV-13).
fn is_offered_under_new_id(request: &Request, record: &Record, offers: &Offers) -> bool {
    if !record.is_legacy() || offers.find(request.id).is_some() {
        return false;
    }
    let without_consent = offers.all.iter().filter(|offer| offer.consent.is_none());
    let changes = without_consent.flat_map(|offer| offer.work.changes());
    let offered: BTreeSet<_> = changes.map(|change| &change.entry_path).collect();
    let is_offered = |change: &Change| offered.contains(&change.entry_path);
    let mut returns = record
        .work
        .changes()
        .filter(|change| change.edit.returned_bytes().is_some());
    record.work.changes().any(is_offered) && returns.all(is_offered)
}

/// Returns whether an interrupted repair can safely continue.
///
/// A started group of changes is finished unless the node has run since. An untouched group must
/// still be offered: for example, the other copy of a partition may have vanished since the crash.
/// Auxiliary files are exempt, because they hold no records and earlier groups may hide their
/// findings.
fn can_resume(request: &Request, previous: &RecordedAttempt, offers: &Offers) -> bool {
    let record = &previous.record;
    let progress = &previous.progress;
    if progress.is_all(Stage::Done) {
        return true;
    }
    if has_node_run(record, offers.last_segment.as_ref()) {
        return false;
    }
    let allowed = offers
        .all
        .iter()
        .filter(|offer| offer.consent.is_none() || offer.id == request.id);
    let offered = allowed.flat_map(|offer| offer.work.changes());
    let offered: BTreeSet<&Change> = offered.collect();
    let mut groups = record.work.groups.iter().zip(&progress.groups);
    let is_still_safe = |change: &Change| {
        offered.contains(change)
            || previous.lossless.contains(change)
            || is_auxiliary(change.entry_path.name())
    };
    groups.all(|(group, stage)| match stage {
        Stage::Untouched => group.iter().all(is_still_safe),
        // An entry to be replaced had no unique records at planning. Check that this still holds
        // (INV-11).
        Stage::Started { done } => {
            let replacements = group
                .iter()
                .take_while(|change| change.edit == Edit::Replace);
            replacements.skip(*done).all(is_still_safe)
        }
        Stage::Done => true,
    })
}

/// Returns whether the node has run since the record was written. Every start extends the metadata
/// log, but changes that the repair itself makes to that log must not count.
fn has_node_run(record: &Record, current: Option<&LastSegment>) -> bool {
    let recorded = record.last_segment.as_ref();
    let mut repairs_metadata_log = false;
    for Change { entry_path, edit } in record.work.changes() {
        let Some(size) = edit.returned_bytes() else {
            continue;
        };
        let is_in_log = entry_path
            .top_directory()
            .is_some_and(|parent| parent.entry == METADATA_PARTITION);
        let is_last = current
            .is_some_and(|current| current.name == entry_path.name() && current.size == size);
        if entry_path.entry == METADATA_PARTITION || is_in_log && is_last {
            return false;
        }
        repairs_metadata_log |= is_in_log;
    }
    match (recorded, current) {
        // The repair has set the last segment aside, and not yet put its replacement in place.
        (Some(recorded), Some(current)) if repairs_metadata_log && current.name < recorded.name => {
            false
        }
        (None, _) => false,
        (_, None) => !repairs_metadata_log,
        _ => recorded != current,
    }
}

impl From<RecordedAttempt> for Plan {
    fn from(previous: RecordedAttempt) -> Self {
        Self {
            attempt: previous.attempt,
            record: previous.record,
            is_new: false,
            undo_script: None,
        }
    }
}

/// The expected values come from INV-10 and INV-11.
#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;
    use crate::doctor::DoctorOptions;
    use crate::remedy::{EntryPath, FindingId, Offer, Work};
    use crate::repair::progress::Progress;
    use krabka_format_formatter::internal::diagnostics::Transfer;
    use krabka_format_formatter::internal::layout::ASIDE;

    #[derive(Debug, PartialEq, Eq)]
    enum Verdict {
        Start,
        Resume,
        AlreadyDone,
        Refuse(RepairError),
    }

    fn id() -> FindingId {
        "99a00af3".parse().unwrap()
    }

    fn attempt() -> Attempt {
        Attempt::new(ASIDE, id(), 1)
    }

    fn last_segment(size: u64) -> LastSegment {
        LastSegment {
            name: "00000000000000000000.log".into(),
            size,
        }
    }

    /// Two groups, each of which sets one partition aside.
    fn work() -> Work {
        let group = |name: &str| {
            Vec::from([Change {
                entry_path: EntryPath {
                    disk: 0,
                    entry: name.into(),
                },
                edit: Edit::MoveAside,
            }])
        };
        Work {
            groups: ["t-0", "t-1"].map(group).into(),
            ..Work::default()
        }
    }

    fn finding_gone() -> Offers {
        Offers {
            all: Vec::new(),
            last_segment: Some(last_segment(100)),
        }
    }

    fn finding_present() -> Offers {
        let mut offers = finding_gone();
        offers.all.push(Offer {
            id: id(),
            earlier_id: None,
            consent: None,
            work: work(),
        });
        offers
    }

    fn node_has_run() -> Offers {
        Offers {
            last_segment: Some(last_segment(200)),
            ..finding_present()
        }
    }

    fn recorded(stages: [Stage; 2]) -> RecordedAttempt {
        RecordedAttempt {
            attempt: attempt(),
            lossless: BTreeSet::new(),
            record: Record {
                version: VERSION,
                last_segment: Some(last_segment(100)),
                work: work(),
            },
            progress: Progress {
                has_all_copies: true,
                groups: stages.into(),
            },
        }
    }

    fn verdict(request: &Request, offers: &Offers, previous: PreviousRun) -> Verdict {
        match decide(request, offers, previous) {
            Ok(Decision::Apply(plan)) if plan.is_new => Verdict::Start,
            Ok(Decision::Apply(_)) => Verdict::Resume,
            Ok(Decision::AlreadyDone(_)) => Verdict::AlreadyDone,
            Err(error) => Verdict::Refuse(error),
        }
    }

    /// The repair replaces the last segment, of 100 bytes, with a copy of 300 bytes.
    #[test]
    fn a_replaced_metadata_segment_is_no_sign_of_a_start() {
        let segment = |offset: u64, size| LastSegment {
            name: alloc::format!("{offset:020}.log"),
            size,
        };
        let on_first_disk = |entry| EntryPath { disk: 0, entry };
        let entry = alloc::format!("{METADATA_PARTITION}/{}", segment(30, 0).name);
        let change = Change {
            entry_path: on_first_disk(entry),
            edit: Edit::Return {
                from: on_first_disk("copy".into()),
                size: 300,
                by: Transfer::Copy,
                except: Vec::new(),
            },
        };
        let record = Record {
            version: VERSION,
            last_segment: Some(segment(30, 100)),
            work: Work {
                groups: [[change].into()].into(),
                ..Work::default()
            },
        };
        for (state, current, has_run) in [
            ("untouched", segment(30, 100), false),
            ("moved aside", segment(16, 900), false),
            ("replaced", segment(30, 300), false),
            ("extended", segment(30, 400), true),
            ("rolled", segment(40, 300), true),
        ] {
            assert_eq!(has_node_run(&record, Some(&current)), has_run, "{state}");
        }
    }

    #[test]
    fn starts_or_resumes_only_on_unchanged_disks() {
        let first_run = || PreviousRun::NotFound(attempt());
        let untouched = || PreviousRun::Unfinished(recorded([Stage::Untouched; 2]));
        let half_done = || PreviousRun::Unfinished(recorded([Stage::Done, Stage::Untouched]));
        let all_applied = || PreviousRun::Unfinished(recorded([Stage::Done; 2]));
        let finished = || PreviousRun::Finished(recorded([Stage::Done; 2]));
        let gone = || Verdict::Refuse(RepairError::FindingGone(id()));
        let changed = || Verdict::Refuse(RepairError::ChangedSince(id()));
        let request = Request::new(DoctorOptions::default(), id());
        let cases = [
            (first_run(), finding_present(), Verdict::Start),
            (first_run(), finding_gone(), gone()),
            (untouched(), finding_present(), Verdict::Start),
            (untouched(), finding_gone(), gone()),
            (half_done(), finding_present(), Verdict::Resume),
            (half_done(), finding_gone(), changed()),
            (half_done(), node_has_run(), changed()),
            (all_applied(), finding_gone(), Verdict::Resume),
            (finished(), finding_gone(), Verdict::AlreadyDone),
            (finished(), finding_present(), Verdict::Start),
        ];
        for (row, (previous, offers, expected)) in cases.into_iter().enumerate() {
            assert_eq!(verdict(&request, &offers, previous), expected, "row {row}");
        }
    }

    #[test]
    fn a_loss_needs_consent() {
        let mut offers = finding_present();
        offers.all[0].consent = Some(Consent::Loss);
        let mut request = Request::new(DoctorOptions::default(), id());
        for (accepts_loss, expected) in [
            (false, Verdict::Refuse(RepairError::LossNotAccepted(id()))),
            (true, Verdict::Start),
        ] {
            request.accepts_loss = accepts_loss;
            assert_eq!(
                verdict(&request, &offers, PreviousRun::NotFound(attempt())),
                expected
            );
        }
    }
}
