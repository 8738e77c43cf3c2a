//! Runs `doctor` on the planned result of `kafka-storage format`, and turns its findings into
//! warnings before anything is written (INV-14).

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::Severity;
use krabka_format_formatter::internal::format::Plan;
use krabka_format_formatter::{Code, Note};

use super::examination::{Effect, Entry};
use super::preview::Preview;
use super::{OpenLinked, Question, examine_for_repair, new_disks};
use crate::metadata_log::Output;
use krabka_format_config::finding::{self, ConfigFinding};

/// The plan of a format, and what the format has reported about its input.
#[derive(Debug, Clone, Copy)]
pub struct PlannedFormat<'a> {
    pub plan: &'a Plan,
    pub input_notes: &'a [Note],
    pub config_findings: &'a [ConfigFinding],
    /// See [`ConfigFinding::format_severity`].
    pub has_new_paths: bool,
}

/// Examines the node as the plan would leave it, and revises the `notes` on that plan.
///
/// Adds a warning for each new prediction that the node fails or loses data.
pub fn review_format(
    question: &Question,
    format: PlannedFormat<'_>,
    mut notes: Vec<Note>,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Vec<Note> {
    let Some(preview) = Preview::new(format.plan, filesystem) else {
        let text = "doctor cannot preview this format. Run kafka-storage doctor afterwards.";
        let note = Note::new(Code::NotChecked, text);
        notes.push(note.into_warning());
        return notes;
    };
    let result = examine_for_repair(question, &preview, open_linked, output);
    let findings = &result.examination.findings;
    let warnings: Vec<Note> = findings
        .iter()
        .filter_map(|entry| warning(entry, format, &notes))
        .collect();
    let revised = notes.into_iter().filter_map(|note| match note.code {
        Code::NewDirectory => result.replicas.revise(note, findings),
        _ => Some(note),
    });
    revised.chain(warnings).collect()
}

fn warning(entry: &Entry, format: PlannedFormat<'_>, on_plan: &[Note]) -> Option<Note> {
    if let Some(finding) = &entry.config_finding {
        // Many configuration rules share a code, so the whole problems are compared.
        let is_new = !format.config_findings.iter().any(|earlier| {
            earlier.is_format_warning() && earlier.original_problem() == finding.original_problem()
        });
        // Only the node's environment or the other nodes, which the format cannot see, decide whether
        // these work.
        let may_fail = matches!(
            finding.code(),
            Code::LoginNotSeen
                | Code::ListenerUnusable
                | Code::StoreNotSeen
                | Code::SuperUserMissing
        );
        // More brokers may follow. Until then, consumer groups do not work.
        let lacks_brokers = finding.code() == Code::TooFewBrokers
            && finding.severity() == finding::Severity::StrictNote;
        let note = finding.format_note(format.has_new_paths);
        return (is_new && (note.warning || may_fail || lacks_brokers)).then_some(note);
    }
    let is_prediction = !matches!(entry.consequence, Effect::Note | Effect::Unknown);
    let mut notes = format.input_notes.iter().chain(on_plan);
    if !is_prediction || notes.any(|note| note.warning && note.code == entry.code) {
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
    let mut warning = if new_disks::loses_records(entry) {
        let advice = "Mount the disk that has these records. Otherwise, the node erases them from the \
                      other replicas too.";
        entry.to_note(advice).with_severity(Severity::Refusal)
    } else {
        let advice = remedy.unwrap_or("Run kafka-storage doctor for the fix.");
        entry.to_note(advice).into_warning()
    };
    warning
        .message
        .insert_str(0, "after this format, doctor would report: ");
    Some(warning)
}
