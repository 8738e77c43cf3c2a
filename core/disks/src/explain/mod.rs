//! What each code means, and what helps. The texts are Markdown.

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

/// The codes of one kind.
pub(super) struct Section {
    pub(super) title: &'static str,
    pub(super) introduction: &'static str,
    pub(super) rows: &'static [ExplainedCodes],
}

/// Codes with one explanation.
pub(super) struct ExplainedCodes {
    pub(super) codes: &'static [Code],
    pub(super) meaning: &'static str,
    pub(super) help: &'static str,
}

pub(super) const SECTIONS: &[Section] = &[
    notes::NOTES,
    warnings::WARNINGS,
    runs::THE_COMMAND_LINE,
    runs::LOG_DIRECTORIES,
    runs::NODES_THAT_DO_NOT_FORM_ONE_CLUSTER,
    machine::OTHER_PROCESSES,
    machine::THE_OPERATING_SYSTEM,
    machine::THE_SANDBOX,
    disks::FILES_THAT_DUMP_READS,
    disks::WHAT_DOCTOR_FINDS,
    logs::WHAT_A_LOG_SHOWS,
    repair::A_REPAIR,
    disks::WHAT_QUORUM_FINDS,
    restore::A_RESTORE,
    runs::KAFKA_STORAGE,
    security::SECURITY_AND_SEVERAL_NODES,
    containers::CONTAINERS,
];

/// What `docs/reference/codes.md` says about a code, in Markdown.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Explanation {
    /// The title of its section.
    pub title: &'static str,
    /// What holds for all codes of the section.
    pub introduction: &'static str,
    /// The codes that share it.
    pub codes: &'static [Code],
    /// What the code means.
    pub meaning: &'static str,
    /// What helps.
    pub help: &'static str,
}

/// Returns the explanation of a code. A test shows that each has one.
#[doc(hidden)]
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
