//! Decides which warnings refuse a run, and how the user accepts them (INV-17). A run that has nothing
//! to format is never refused, so no restart is blocked (INV-14).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::options::RunOptions;
use super::platform::Platform;
use crate::ids::NodeId;
use crate::shown::Refused;
use crate::{Code, Note, Severity};

/// The environment variable that the programs read as a value of `--ignore`.
pub const IGNORE_VARIABLE: &str = "KRABKA_FORMAT_IGNORE";

/// An item of `KRABKA_FORMAT_IGNORE` that is not a code.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{IGNORE_VARIABLE} has '{}', which is not the code of a warning. --codes shows the codes",
    Refused(.0)
)]
pub struct UnknownCode(String);

/// Parses the value of `KRABKA_FORMAT_IGNORE`: a comma-separated list of codes, which may be empty.
/// The warnings of `kafka-storage format` include errors of `doctor`, so any code is valid.
///
/// # Errors
/// The first item that is not a code.
pub fn parse_ignore_variable(list: &str) -> Result<Vec<Code>, UnknownCode> {
    let names = list.split(',').map(str::trim);
    names
        .filter(|name| !name.is_empty())
        .map(|name| Code::from_name(name).ok_or_else(|| UnknownCode(name.into())))
        .collect()
}

/// Returns whether `--replaced-nodes` accepts this cause. That flag names one node, whereas `--ignore`
/// would stay in a script that all nodes share, and accept every disk that fails to mount.
pub(super) const fn is_about_disk(code: Code) -> bool {
    matches!(
        code,
        Code::NewDirectory | Code::DiskMissing | Code::PartitionMissing
    )
}

impl RunOptions {
    /// Returns whether a note refuses a run that would write. `--replaced-nodes` is not considered.
    pub fn refuses(&self, code: Code, severity: Severity) -> bool {
        let needs_consent = match severity {
            Severity::Note => false,
            Severity::Warning => self.strict,
            Severity::Refusal => true,
        };
        needs_consent && !self.ignored.contains(&code)
    }

    /// Returns whether `--replaced-nodes` lists this node without a deadline.
    pub(super) fn is_always_replaced(&self, node_id: NodeId) -> bool {
        let listed = self.replaced_nodes.as_deref().unwrap_or_default();
        listed.contains(&node_id)
    }

    /// Returns the latest deadline with which `--replaced-nodes` lists this node.
    pub(super) fn replaced_until_ms(&self, node_id: NodeId) -> Option<i64> {
        let entries = self.replaced_nodes_until_ms.iter();
        let own = entries.filter(|(listed, _)| *listed == node_id);
        own.map(|(_, until_ms)| *until_ms).max()
    }

    /// Returns whether `--replaced-nodes` lists this node now.
    pub(super) fn is_replaced(&self, node_id: NodeId, platform: &dyn Platform) -> bool {
        let until_ms = self.replaced_until_ms(node_id);
        self.is_always_replaced(node_id) || until_ms.is_some_and(|it| platform.now_ms() <= it)
    }

    /// Returns the codes that refuse a run, each once. `is_replaced` is true if `--replaced-nodes`
    /// lists its node.
    pub(super) fn unaccepted<'a>(
        &self,
        is_replaced: bool,
        notes: impl IntoIterator<Item = &'a Note>,
    ) -> Vec<Code> {
        let mut codes = Vec::new();
        for note in notes {
            let is_accepted = is_about_disk(note.code) && is_replaced;
            let refuses = self.refuses(note.code, note.severity()) && !is_accepted;
            if refuses && !codes.contains(&note.code) {
                codes.push(note.code);
            }
        }
        codes
    }
}

/// The first cure for any new directory of a node that has run, since it is the only one without risk.
pub(super) const MOUNT_THE_DISK: &str = "If a disk is not mounted, mount it, and start again.";

/// The condition under which `--replaced-nodes` loses no acknowledged record (INV-8).
pub(super) const IF_NEW_OR_LOST: &str = "If the disk or the node is new, or the old disk is lost for good and \
    other running nodes lead this node's partitions,";

/// Says how to get past a refusal. The text begins with a space or a line end.
pub fn how_to_accept(codes: &[Code], node_id: NodeId) -> String {
    let list = |keeps: &dyn Fn(Code) -> bool| {
        let kept = codes.iter().filter(|code| keeps(**code));
        kept.map(|code| code.name()).collect::<Vec<_>>().join(",")
    };
    let all = list(&|_| true);
    let others = list(&|code| !is_about_disk(code));
    if others == all {
        return format!(
            " Fix the warnings, or accept them with --ignore {all} or with the variable \
             {IGNORE_VARIABLE}={all}."
        );
    }
    let fix_others = if others.is_empty() {
        ""
    } else {
        "fix the other warnings, and "
    };
    format!(
        "\n{MOUNT_THE_DISK}\n{IF_NEW_OR_LOST} {fix_others}pass --replaced-nodes {node_id} for one \
         start. A script without flags can set {IGNORE_VARIABLE}={all} instead."
    )
}
