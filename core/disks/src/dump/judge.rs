//! What `--verify` does about the findings of the rules.

use alloc::format;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::{
    Consequence, DirectoryFacts, Finding, NodeFacts, bootstrap, identity, placement,
};

use crate::metadata_log::damage::Damage;
use crate::metadata_log::output::{Diagnosis, Output};
use crate::metadata_log::tally::Tally;
use crate::metadata_log::verdict::NotRead;
use crate::startup::agreement;

/// Prints a finding with its remedy.
pub(super) fn tell(finding: &Finding, output: &mut dyn Output) {
    output.diagnosis(&Diagnosis::new(finding.code(), finding.to_string()));
}

/// Judges a log directory. A finding about one file changes the directory's verdict only if all
/// files are sound by themselves.
pub(super) fn directory(
    facts: &DirectoryFacts,
    is_sound: bool,
    tally: &mut Tally,
    output: &mut dyn Output,
) {
    let state = identity::state(facts).filter(|finding| finding.code() == Code::BrokerDirectory);
    state.inspect(|finding| tell(finding, output));
    for finding in bootstrap::judge(facts)
        .into_iter()
        .chain(agreement::judge(facts))
    {
        match (finding.consequence(), finding.code()) {
            (_, Code::NotCompared) => tally.not_read(NotRead::NotCompared),
            // The scan has reported the error, or has read the large file.
            (Consequence::Unknown, _) | (_, Code::TooLarge) => {}
            (Consequence::Degraded | Consequence::MayNotStart, _)
                if is_sound || finding.is_of_directory() =>
            {
                tell(&finding, output);
                tally.damage(
                    None,
                    &Damage::Files(if finding.is_of_directory() {
                        finding.problem().text().into()
                    } else {
                        finding.message()
                    }),
                );
            }
            _ => tell(&finding, output),
        }
    }
}

/// Judges the formatted directories together, and returns whether something is wrong. They may be
/// those of several nodes, or copies, so only different clusters are wrong in any case.
pub(super) fn together(mut directories: Vec<DirectoryFacts>, output: &mut dyn Output) -> bool {
    directories.retain(|facts| facts.properties().is_some());
    directories.sort_by_key(|facts| !facts.holds_metadata_log());
    let node = NodeFacts::of(directories);
    let mut findings: Vec<_> = node
        .directories
        .iter()
        .filter_map(identity::state)
        .collect();
    findings.extend(identity::ensemble(&node));
    if findings.is_empty() {
        findings.extend(
            placement::judge(&node).filter(|finding| finding.code() != Code::DataDirectory),
        );
    }
    let mut is_wrong = false;
    for finding in findings {
        if matches!(
            finding.code(),
            Code::ClusterIdMismatch | Code::MetaProperties
        ) {
            is_wrong = true;
            tell(&finding, output);
        } else if node.directories.len() > 1 {
            let text = format!("If these are the log directories of one node: {finding}");
            output.diagnosis(&Diagnosis::new(finding.code(), text));
        }
    }
    if node
        .directories
        .iter()
        .any(|facts| facts.broker_data.is_some())
    {
        let text = "Valid files do not prove that the node starts: run krabka-format doctor to check \
             that.";
        output.diagnosis(&Diagnosis::new(Code::StartNotChecked, text));
    }
    is_wrong
}
