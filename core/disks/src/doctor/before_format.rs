//! Runs `doctor` on the planned result of `kafka-storage format`, and turns its findings into
//! warnings before anything is written (INV-14).

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::format::{Plan, Remark};

use super::examination::{Effect, Entry};
use super::preview::Preview;
use super::{OpenLinked, Question, examine};
use crate::config_finding::{ConfigFinding, Severity};
use crate::metadata_log::Output;

/// What a format has reported before `doctor` runs.
#[doc(hidden)]
#[derive(Debug, Clone, Copy)]
pub struct Reported<'a> {
    pub remarks: &'a [Remark],
    pub config_findings: &'a [ConfigFinding],
}

/// Examines the node as `plan` would leave it.
///
/// Returns a warning for each prediction that the node fails or loses data, except for those
/// already in `reported`.
#[doc(hidden)]
pub fn warnings_before_format(
    question: &Question,
    plan: &Plan,
    reported: Reported<'_>,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Vec<Remark> {
    let Some(preview) = Preview::new(plan, filesystem) else {
        let text = "doctor cannot preview this format. Run kafka-storage doctor afterwards.";
        return Vec::from([Remark::new(Code::NotChecked, text.into()).into_warning()]);
    };
    let examination = examine(question, &preview, open_linked, output);
    let entries = examination.findings.iter();
    entries
        .filter_map(|entry| warning(entry, reported))
        .collect()
}

fn warning(entry: &Entry, reported: Reported<'_>) -> Option<Remark> {
    if let Some(finding) = &entry.config_finding {
        // Many configuration rules share a code, so the whole problems are compared.
        let is_new = !reported.config_findings.iter().any(|earlier| {
            earlier.is_format_warning() && earlier.original_problem() == finding.original_problem()
        });
        // Only the node's environment, which the format cannot see, decides whether these work.
        let may_fail = matches!(
            finding.code(),
            Code::LoginNotSeen | Code::ListenerUnusable | Code::StoreNotSeen
        );
        // More brokers may follow. Until then, consumer groups do not work.
        let lacks_brokers =
            finding.code() == Code::TooFewBrokers && finding.severity() == Severity::StrictNote;
        let is_reported = finding.is_format_warning() || may_fail || lacks_brokers;
        return (is_new && is_reported).then(|| finding.remark());
    }
    let is_prediction = !matches!(entry.consequence, Effect::Note | Effect::Unknown);
    let mut warnings = reported.remarks.iter().filter(|remark| remark.warning);
    if !is_prediction || warnings.any(|remark| remark.code == entry.code) {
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
    let mut warning = entry.remark(advice).into_warning();
    warning
        .message
        .insert_str(0, "after this format, doctor would report: ");
    Some(warning)
}
