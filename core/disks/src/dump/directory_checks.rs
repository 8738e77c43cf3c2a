//! Runs the checks that `dump --verify` shares with `info`: those on the ids and the bootstrap
//! files of log directories. Decides which findings fail the verification.

use alloc::format;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DirectoryFacts, DoctorEffect, NodeFacts, bootstrap, placement,
};
use krabka_format_formatter::{Code, Note};

use crate::diagnostics::identity;
use crate::metadata_log::damage::Damage;
use crate::metadata_log::output::Output;
use crate::metadata_log::tally::Tally;
use crate::metadata_log::verdict::NotRead;
use crate::startup::bootstrap_agreement;

/// Prints a finding with its remedy.
pub(super) fn emit(finding: &Diagnostic, output: &mut dyn Output) {
    output.diagnosis(&Note::new(finding.code(), finding.to_string()));
}

/// Checks one log directory. A finding about a single file changes the directory's verdict only if
/// the scan has found no damaged file.
pub(super) fn check_directory(
    facts: &DirectoryFacts,
    are_files_valid: bool,
    tally: &mut Tally,
    output: &mut dyn Output,
) {
    let state =
        identity::check_formatted(facts).filter(|finding| finding.code() == Code::BrokerDirectory);
    state.inspect(|finding| emit(finding, output));
    for finding in bootstrap::check(facts)
        .into_iter()
        .chain(bootstrap_agreement::check(facts))
    {
        match (finding.doctor_effect(), finding.code()) {
            (_, Code::NotCompared) => tally.set_not_read(NotRead::NotCompared),
            // The scan has reported the error, or has read the large file.
            (DoctorEffect::Unknown, _) | (_, Code::TooLarge) => {}
            (DoctorEffect::Degraded | DoctorEffect::MayNotStart, _)
                if are_files_valid || finding.is_of_directory() =>
            {
                emit(&finding, output);
                tally.add_damage(
                    None,
                    &Damage::FilesDisagree(if finding.is_of_directory() {
                        finding.text().into()
                    } else {
                        finding.message()
                    }),
                );
            }
            _ => emit(&finding, output),
        }
    }
}

/// Compares the formatted directories with each other, and returns true on an error.
///
/// They may belong to several nodes, or be copies. So only differing cluster ids and an invalid
/// `meta.properties` are errors, and other findings are printed as notes.
pub(super) fn check_across_directories(
    mut directories: Vec<DirectoryFacts>,
    output: &mut dyn Output,
) -> bool {
    directories.retain(|facts| facts.properties().is_some());
    directories.sort_by_key(|facts| !facts.holds_metadata_log());
    let node = NodeFacts::from_directories(directories);
    let mut findings: Vec<_> = node
        .directories
        .iter()
        .filter_map(identity::check_formatted)
        .collect();
    findings.extend(identity::check_ids(&node));
    if findings.is_empty() {
        findings.extend(
            placement::check(&node).filter(|finding| finding.code() != Code::DataDirectory),
        );
    }
    let mut has_error = false;
    for finding in findings {
        if matches!(
            finding.code(),
            Code::ClusterIdMismatch | Code::MetaProperties
        ) {
            has_error = true;
            emit(&finding, output);
        } else if node.directories.len() > 1 {
            let text = format!("If these are the log directories of one node: {finding}");
            output.diagnosis(&Note::new(finding.code(), text));
        }
    }
    if node
        .directories
        .iter()
        .any(|facts| facts.broker_data.is_some())
    {
        let text = "Valid files do not prove that the node starts: run krabka-format doctor to check \
             that.";
        output.diagnosis(&Note::new(Code::StartNotChecked, text));
    }
    has_error
}
