//! What `kafka-storage format` asks about a node before it writes: whether a disk is missing (INV-18),
//! and what `doctor` would say about the result (INV-14).

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::binder::PlatformWithFiles;
use krabka_format_formatter::internal::diagnostics::{
    Depth, Diagnostic, DirectoryFacts, DoctorEffect, FormatEffect, NodeFacts,
};
use krabka_format_formatter::internal::format::{DiskEvidence, Plan, Unproven};
use krabka_format_formatter::internal::log_directories::{DirectoryHistory, Survey};

use super::examination::{Effect, Entry};
use super::preview::Preview;
use super::{DoctorOptions, OpenLinked, assumptions, examine};
use crate::diagnostics::preview::no_preview;
use crate::metadata_log::Output;
use crate::node::{NodeFiles, NodeOnDisk, OpenNode, ReplayScope};
use crate::startup::{Startup, disk_evidence};

/// The plan of a format, and what the format has reported about its input.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PlannedFormat<'a> {
    pub(crate) plan: &'a Plan,
    pub(crate) input_notes: &'a [Diagnostic],
    pub(crate) config_findings: &'a [Diagnostic],
    /// See [`Diagnostic::in_format`].
    pub(crate) has_new_paths: bool,
}

/// Reads the node's metadata log, and compares it with the directories of a format's survey.
pub(crate) fn compare_disks(
    options: &DoctorOptions,
    survey: &Survey,
    platform: &dyn PlatformWithFiles,
    output: &mut dyn Output,
) -> DiskEvidence {
    let filesystem = platform.filesystem();
    let open_linked = &|path: &str| platform.open_input_file(path);
    let facts = NodeFacts::observe(survey, Depth::Names);
    // Strimzi gives a broker a new metadata log directory, and deletes the old log only after the format.
    let mut directories = facts.directories.iter();
    let old_log = directories.position(DirectoryFacts::holds_metadata_log);
    let metadata = survey.directories.first();
    let old_log =
        old_log.filter(|_| metadata.is_some_and(|it| it.history == DirectoryHistory::Unused));
    let log_disk = old_log.unwrap_or(0);
    let (open, node) = read_node(facts, log_disk, filesystem, open_linked, output);
    let startup = Startup::infer(&node, assumptions::given(options));
    match disk_evidence::compare(&startup, &open) {
        Ok(mut evidence) => {
            evidence.former_ids.swap(0, log_disk);
            evidence
        }
        Err(reason) => DiskEvidence {
            proof: Err(Unproven::NotCompared(reason)),
            former_ids: Vec::new(),
        },
    }
}

/// Returns whether a metadata log in a data directory has the node as its only voter. Returns `None`
/// if there is no such log, or it shows no voters.
pub(crate) fn is_only_voter_of_misplaced_log(
    options: &DoctorOptions,
    survey: &Survey,
    platform: &dyn PlatformWithFiles,
    output: &mut dyn Output,
) -> Option<bool> {
    let filesystem = platform.filesystem();
    let open_linked = &|path: &str| platform.open_input_file(path);
    let log_disk = survey.misplaced_log_index()?;
    let facts = NodeFacts::observe(survey, Depth::Names);
    let (_open, node) = read_node(facts, log_disk, filesystem, open_linked, output);
    let startup = Startup::infer(&node, assumptions::given(options));
    (!startup.voters.is_empty()).then(|| startup.is_only_voter())
}

/// Reads a node as if the directory with the index `log_disk` were its metadata log directory.
fn read_node<'a>(
    mut facts: NodeFacts,
    log_disk: usize,
    filesystem: &'a dyn Filesystem,
    open_linked: OpenLinked<'a>,
    output: &mut dyn Output,
) -> (OpenNode<'a>, NodeOnDisk) {
    facts.directories.swap(0, log_disk);
    let files = NodeFiles {
        filesystem,
        open_linked,
        checks_access: false,
        node_user: None,
    };
    let open = OpenNode::open(files, &mut facts.directories);
    let node = open.read(facts, ReplayScope::All, output);
    (open, node)
}

/// Examines the node as the plan would leave it, and completes the `notes` on that plan.
///
/// Adds a warning for each new prediction that the node fails or loses data.
pub(crate) fn review_format(
    options: &DoctorOptions,
    format: PlannedFormat<'_>,
    mut notes: Vec<Diagnostic>,
    platform: &dyn PlatformWithFiles,
    output: &mut dyn Output,
) -> Vec<Diagnostic> {
    let filesystem = platform.filesystem();
    let open_linked = &|path: &str| platform.open_input_file(path);
    let Some(preview) = Preview::new(format.plan, filesystem) else {
        notes.push(no_preview());
        return notes;
    };
    let findings = examine(options, &preview, open_linked, output).findings;
    let warnings: Vec<Diagnostic> = findings
        .iter()
        .filter_map(|entry| warning(entry, format, &notes))
        .collect();
    notes.extend(warnings);
    notes
}

fn warning(entry: &Entry, format: PlannedFormat<'_>, on_plan: &[Diagnostic]) -> Option<Diagnostic> {
    if let Some(finding) = &entry.config_finding {
        // Many configuration rules share a code, so the whole problems are compared.
        let in_format = |it: &Diagnostic| it.clone().in_format(format.has_new_paths);
        let mut earlier = format.config_findings.iter();
        let is_new = !earlier.any(|it| it.cause() == finding.cause() && in_format(it).is_warning());
        // Only the node's environment or the other nodes, which a format cannot see, decide such a note.
        let is_printed = finding
            .rule()
            .is_some_and(|rule| rule.format == FormatEffect::Note);
        return Some(in_format(finding)).filter(|it| is_new && (it.is_warning() || is_printed));
    }
    let is_prediction = !matches!(entry.consequence, Effect::Note | Effect::Unknown);
    let mut notes = format.input_notes.iter().chain(on_plan);
    if !is_prediction || notes.any(|note| note.is_warning() && note.code() == entry.code) {
        return None;
    }
    // A command would refer to files that do not exist yet.
    let commands = [
        &entry.command,
        &entry.loss_command,
        &entry.old_records_command,
    ];
    let has_command = commands.into_iter().any(Option::is_some);
    let remedy = entry.remedy.as_deref().filter(|_| !has_command);
    let advice = remedy.unwrap_or("Run kafka-storage doctor for the fix.");
    let text = format_args!(
        "after this format, doctor would report: {}",
        entry.to_note(advice)
    );
    Some(Diagnostic::new(entry.code, text).with_effect(DoctorEffect::Degraded))
}
