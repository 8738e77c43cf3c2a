//! Checks a `.properties` file that a directory search found, and that may be only a fragment.
//!
//! A script, an image or `--override` may add keys before Kafka reads the file. The file is
//! therefore checked both as complete and as partial. An error that appears only in the first case
//! becomes a "not checked" note. If a script is known to edit the file, the partial check also takes
//! the values that the script may change as unknown.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::finding::{ClusterFacts, ConfigFinding, Place};
use krabka_format_formatter::internal::diagnostics::Detail;

use super::review::Review;
use super::script_edits::{ScriptEdits, curable_by};
use super::server_properties::ServerProperties;
use super::surroundings::Surroundings;
use crate::rule::declare_rules;

declare_rules! {
    fn may_be_completed(error: Detail<'_>) {
        name: "inputs/may-be-completed",
        code: NotChecked,
        severity: Note,
        message: "not checked: a script or service may add keys to this file. Without them: {error}.",
        help: "If the file is complete, pass it directly on the command line.",
    }
}

/// Applies all rules, and reports each error that further keys or `edits` could resolve as not
/// checked.
pub(crate) fn review(file: &mut ServerProperties<'_>, edits: Option<&ScriptEdits>) -> Review {
    let mut complete = review_for_first_start(file, true);
    if !complete.findings.iter().any(is_error) {
        return complete;
    }
    file.forget_values(|key| edits.is_some_and(|edits| edits.may_change(key)));
    let partial = review_for_first_start(file, false);
    let mut certain: Vec<ConfigFinding> = partial.findings.into_iter().filter(is_error).collect();
    let certain_places: BTreeSet<Place> = certain.iter().map(place).collect();
    let mut is_fragment = false;
    for finding in &mut complete.findings {
        if is_error(finding) && !certain_places.contains(finding.place()) {
            *finding = if let Some(edits) = edits {
                curable_by(&edits.script, finding)
            } else {
                let problem = may_be_completed(&finding.text().trim_end_matches('.'));
                ConfigFinding::new(finding.place(), problem)
            };
            is_fragment = true;
        }
    }
    // Kafka stops at a missing key, which must not hide the errors in the given keys.
    if is_fragment {
        let reported = complete.findings.iter().filter(|finding| is_error(finding));
        let reported: BTreeSet<Place> = reported.map(place).collect();
        certain.retain(|finding| !reported.contains(finding.place()));
        complete.findings.append(&mut certain);
    }
    complete
}

fn review_for_first_start(file: &mut ServerProperties<'_>, is_complete: bool) -> Review {
    let surroundings = Surroundings {
        is_complete,
        ..Surroundings::default()
    };
    let mut review = Review::from_borrowed(file, &surroundings);
    for suspicion in mem::take(&mut review.suspicions) {
        review
            .findings
            .extend(suspicion.resolve(&ClusterFacts::default()));
    }
    review
}

fn is_error(finding: &ConfigFinding) -> bool {
    !finding.severity().is_note()
}

fn place(finding: &ConfigFinding) -> Place {
    finding.place().clone()
}
