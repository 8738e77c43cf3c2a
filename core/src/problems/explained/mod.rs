//! What each code means, and what helps. The texts are Markdown.

mod containers;
mod disks;
mod machine;
mod notes;
mod repair;
mod restore;
mod runs;
mod security;

use crate::Code;

/// The codes of one kind.
pub(super) struct Section {
    pub(super) title: &'static str,
    pub(super) introduction: &'static str,
    pub(super) rows: &'static [Row],
}

/// Codes with one explanation.
pub(super) struct Row {
    pub(super) codes: &'static [Code],
    pub(super) meaning: &'static str,
    /// Empty if each finding has its own remedy.
    pub(super) help: &'static str,
}

pub(super) const SECTIONS: &[Section] = &[
    notes::NOTES,
    runs::THE_COMMAND_LINE,
    runs::LOG_DIRECTORIES,
    runs::NODES_THAT_DO_NOT_FORM_ONE_CLUSTER,
    machine::OTHER_PROCESSES,
    machine::THE_OPERATING_SYSTEM,
    machine::THE_SANDBOX,
    disks::FILES_THAT_DUMP_READS,
    disks::WHAT_DOCTOR_FINDS,
    repair::A_REPAIR,
    disks::WHAT_QUORUM_FINDS,
    restore::A_RESTORE,
    runs::KAFKA_STORAGE,
    security::SECURITY_AND_SEVERAL_NODES,
    containers::CONTAINERS,
];
