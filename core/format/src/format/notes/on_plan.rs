//! The notes that need the survey and the plan.

use alloc::vec::Vec;

use super::{Note, cluster_id, differences};
use crate::Code;
use crate::diagnostics::partitions::{self, NewLog};
use crate::diagnostics::{Consequence, Depth, Finding, NodeFacts, bootstrap, placement};
use crate::filesystem::{Filesystem, Readers};
use crate::format::plan::Plan;
use crate::format::request::{Quorum, Request};
use crate::layout::Layout;
use crate::log_directories::Survey;

/// Returns the notes on a plan for these directories, in the order in which they are
/// printed. Reads files of a formatted metadata log directory.
pub fn notes_on_plan(request: &Request, survey: &Survey, plan: &Plan) -> Vec<Note> {
    let node = NodeFacts::observe(survey, Depth::Seed);
    let mut notes = Vec::new();
    notes.extend(request.deferred.notes.iter().cloned().map(Note::Other));
    let is_late = request.is_late_founder && plan.formats_metadata();
    notes.extend(is_late.then_some(Note::FoundingOver));
    notes.extend(cluster_id::spelled_twice(survey, plan));
    notes.extend(cluster_id::generated(request, plan));
    if survey.formatted().next().is_none() && !request.restores {
        notes.extend(cluster_id::note_on_sample_id(request));
    }
    notes.extend(placement::misplaced_log(&node).map(Note::MetadataLogElsewhere));
    if request.layout() == Layout::Kafka {
        notes.extend(directories_spelled_twice(survey));
    }
    notes.extend(inside_log_directories(survey, plan));
    notes.extend(not_looked_at(plan));
    notes.extend(placement::linked(survey).map(Note::Finding));
    // A named release has refused the levels that it does not know.
    let is_for_any_kafka =
        request.layout == Layout::Kafka && request.feature_settings.kafka.is_none();
    if plan.formats_metadata() && is_for_any_kafka && !request.restores {
        notes.extend(bootstrap::later_levels(&request.features).map(Note::Finding));
    }
    notes.extend(placement::kept(survey).map(Note::Finding));
    if !request.restores {
        notes.extend(differences::on_differences(request, &node));
    }
    let has_log = survey
        .directories
        .iter()
        .any(|one| one.kept == Some(crate::log_directories::Kept::MetadataLog));
    let new_log = if has_log || request.restores {
        NewLog::Supplied
    } else {
        new_log(request)
    };
    let new_log = plan.formats_metadata().then(|| new_log.with(&plan.seed));
    // The notes above have variants of their own for the placement, and know the request.
    let is_new = |finding: &Finding| {
        finding.consequence() != Consequence::Note
            && notes.iter().all(|note| note.code() != finding.code())
    };
    let placement = placement::judge(&node).filter(is_new);
    let files = node.directories.iter().take(1).flat_map(bootstrap::judge);
    let findings = files
        .filter(|finding| finding.code() != Code::TooLarge)
        .chain(placement);
    notes.extend(
        findings
            .chain(partitions::judge(&node, new_log))
            .map(Note::Finding),
    );
    notes
}

/// Returns a note if the plan has a file that only its owner may read, and the platform cannot see
/// to that.
pub(crate) fn note_on_modes(plan: &Plan, filesystem: &dyn Filesystem) -> Option<Note> {
    let mut files = plan.directories.iter().flat_map(|planned| &planned.files);
    let has_credentials = files.any(|file| file.readers == Readers::Owner);
    (has_credentials && !filesystem.sets_modes()).then_some(Note::ModesNotSet)
}

fn new_log(request: &Request) -> NewLog {
    match request.quorum() {
        Quorum::NoInitialControllers => NewLog::Supplied,
        Quorum::Static => NewLog::MayFetch,
        _ if cluster_id::has_other_nodes(request) => NewLog::MayFetch,
        Quorum::Standalone(_) | Quorum::InitialControllers(_) => NewLog::Founds,
    }
}

/// Returns a note for each log directory that contains a directory that the run formats.
fn inside_log_directories(survey: &Survey, plan: &Plan) -> Vec<Note> {
    if plan.directories.is_empty() {
        return Vec::new();
    }
    let enclosing = survey.enclosing().into_iter();
    enclosing
        .map(|outer| Note::InsideLogDirectory { outer })
        .collect()
}

/// Returns a note for each log directory that was given in two spellings. krabka's broker treats
/// them as one directory, but Kafka's broker does not.
fn directories_spelled_twice(survey: &Survey) -> impl Iterator<Item = Note> {
    survey.directories.iter().filter_map(|directory| {
        Some(Note::LogDirectorySpelledTwice {
            first: directory.path.clone(),
            second: directory.second_spelling.clone()?,
        })
    })
}

/// Returns a note if the run has nothing to format, but some directories cannot be read. Without
/// this note, the last line of the run would only say, as in Kafka, that all log directories are
/// formatted.
fn not_looked_at(plan: &Plan) -> Option<Note> {
    (plan.directories.is_empty() && !plan.ignored.is_empty()).then(|| Note::NotLookedAt {
        paths: plan.ignored.clone(),
    })
}
