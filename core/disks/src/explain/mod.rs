//! The meaning of each diagnostic code and the advice for it, in Markdown. `krabka-format explain`
//! prints these texts, and `docs/reference/codes.md` is generated from them.

pub(crate) mod causes;
mod containers;
mod disks;
mod document;
mod logs;
mod machine;
mod notes;
mod repair;
mod restore;
mod runs;
mod security;
mod warnings;

pub use document::troubleshooting;

use krabka_format_formatter::Code;

/// A section of the reference page.
pub(super) struct Section {
    pub(super) title: &'static str,
    pub(super) introduction: &'static str,
    pub(super) rows: &'static [ExplainedCodes],
}

/// A table row: one or more codes that share an explanation.
pub(super) struct ExplainedCodes {
    pub(super) codes: &'static [Code],
    pub(super) meaning: &'static str,
    pub(super) help: &'static str,
}

pub(super) const SECTIONS: &[Section] = &[
    notes::NOTES,
    warnings::WARNINGS,
    runs::COMMAND_LINE,
    runs::LOG_DIRECTORIES,
    runs::CLUSTER_MISMATCHES,
    machine::OTHER_PROCESSES,
    machine::OPERATING_SYSTEM,
    machine::SANDBOX,
    disks::DUMP_ERRORS,
    disks::DOCTOR_FINDINGS,
    logs::SERVER_LOG_FINDINGS,
    repair::REPAIR,
    disks::QUORUM_FINDINGS,
    restore::RESTORE,
    runs::KAFKA_STORAGE,
    security::SECURITY_AND_CLUSTER,
    containers::CONTAINERS,
];

/// The explanation of a code, as in `docs/reference/codes.md`. The texts are Markdown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Explanation {
    /// The title of its section.
    pub title: &'static str,
    /// The text that applies to all codes of the section.
    pub introduction: &'static str,
    /// All codes that share this explanation.
    pub codes: &'static [Code],
    /// The meaning of the code.
    pub meaning: &'static str,
    /// The advice.
    pub help: &'static str,
}

/// Returns the explanation of a code. A test ensures that every code has one.
pub fn explanation(code: Code) -> Option<Explanation> {
    SECTIONS.iter().find_map(|section| {
        let row = section.rows.iter().find(|row| row.codes.contains(&code))?;
        Some(Explanation {
            title: section.title,
            introduction: section.introduction,
            codes: row.codes,
            meaning: row.meaning,
            help: row.help,
        })
    })
}
