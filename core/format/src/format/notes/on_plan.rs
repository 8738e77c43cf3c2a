//! The notes that need the survey and the plan.

use alloc::vec::Vec;

use super::{Note, cluster_id, differences};
use crate::Code;
use crate::diagnostics::partitions::{self, NewLog};
use crate::diagnostics::{Consequence, Depth, NodeFacts, bootstrap, placement};
use crate::filesystem::{Filesystem, Readers};
use crate::format::plan::Plan;
use crate::format::request::{Quorum, Request};
use crate::layout::Layout;
use crate::log_directories::{Kept, Survey};

/// Returns the notes on a plan for these directories, in the order in which they are
/// printed. Reads files of a formatted metadata log directory.
pub fn notes_on_plan(request: &Request, survey: &Survey, plan: &Plan) -> Vec<Note> {
    let node = NodeFacts::observe(survey, Depth::Seed);
    let mut notes = on_values(request, survey, plan);
    notes.extend(on_directories(request, survey, plan, &node));
    notes.extend(differences::on_differences(request, &node));
    add_findings(&mut notes, &node, planned_log(request, survey, plan));
    notes
}

/// Returns the notes on a plan whose caller supplies the metadata log. The log has the cluster's own
/// values, so only the directories are reviewed.
#[doc(hidden)]
pub fn notes_on_supplied_log(
    request: &Request,
    survey: &Survey,
    plan: &Plan,
    filesystem: &dyn Filesystem,
) -> Vec<Note> {
    let node = NodeFacts::observe(survey, Depth::Seed);
    let mut notes = on_directories(request, survey, plan, &node);
    let planned_log = plan.formats_metadata().then_some(NewLog::Supplied);
    add_findings(&mut notes, &node, planned_log);
    notes.extend(note_on_modes(plan, filesystem));
    notes
}

fn on_values(request: &Request, survey: &Survey, plan: &Plan) -> Vec<Note> {
    let mut notes = Vec::new();
    notes.extend(request.deferred.notes.iter().cloned().map(Note::Other));
    if request.is_late_founder && plan.formats_metadata() {
        notes.push(Note::FoundingOver);
    }
    notes.extend(cluster_id::spelled_twice(survey, plan));
    notes.extend(cluster_id::generated(request, plan));
    if survey.formatted().next().is_none() {
        notes.extend(cluster_id::note_on_sample_id(request));
    }
    // A named release has refused the levels that it does not know.
    let is_for_any_kafka =
        request.layout == Layout::Kafka && request.feature_settings.kafka.is_none();
    if plan.formats_metadata() && is_for_any_kafka {
        notes.extend(bootstrap::later_levels(&request.features).map(Note::Finding));
    }
    notes
}

fn on_directories(request: &Request, survey: &Survey, plan: &Plan, node: &NodeFacts) -> Vec<Note> {
    let mut notes = Vec::new();
    notes.extend(placement::misplaced_log(node).map(Note::MetadataLogElsewhere));
    if request.layout() == Layout::Kafka {
        notes.extend(directories_spelled_twice(survey));
    }
    notes.extend(inside_log_directories(survey, plan));
    notes.extend(not_looked_at(plan));
    notes.extend(placement::linked(survey).map(Note::Finding));
    notes.extend(placement::kept(survey).map(Note::Finding));
    notes
}

/// Adds the findings of the rules that a format shares with `info` and `doctor`.
fn add_findings(notes: &mut Vec<Note>, node: &NodeFacts, planned_log: Option<NewLog>) {
    // The earlier notes have variants of their own for the placement, and know the request.
    let placement = placement::judge(node).filter(|finding| {
        finding.consequence() != Consequence::Note
            && notes.iter().all(|note| note.code() != finding.code())
    });
    let files = node.directories.iter().take(1).flat_map(bootstrap::judge);
    let findings = files
        .filter(|finding| finding.code() != Code::TooLarge)
        .chain(placement)
        .chain(partitions::judge(node, planned_log));
    notes.extend(findings.map(Note::Finding));
}

/// Returns a note if the plan has a file that only its owner may read, and the platform cannot see
/// to that.
pub(crate) fn note_on_modes(plan: &Plan, filesystem: &dyn Filesystem) -> Option<Note> {
    let mut files = plan.directories.iter().flat_map(|planned| &planned.files);
    let has_credentials = files.any(|file| file.readers == Readers::Owner);
    (has_credentials && !filesystem.sets_modes()).then_some(Note::ModesNotSet)
}

/// Returns where the new metadata log gets its topics, if the plan formats the metadata log directory.
fn planned_log(request: &Request, survey: &Survey, plan: &Plan) -> Option<NewLog> {
    let mut directories = survey.directories.iter();
    let keeps_log = directories.any(|directory| directory.kept == Some(Kept::MetadataLog));
    let log = match request.quorum() {
        _ if keeps_log => NewLog::Supplied,
        Quorum::NoInitialControllers => NewLog::Supplied,
        Quorum::Static => NewLog::MayFetch,
        _ if cluster_id::has_other_nodes(request) => NewLog::MayFetch,
        Quorum::Standalone(_) | Quorum::InitialControllers(_) => NewLog::Founds,
    };
    plan.formats_metadata().then(|| log.with(&plan.seed))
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
