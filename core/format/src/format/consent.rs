//! Decides which warnings refuse a run, and how the user accepts them (INV-17). A run that has nothing
//! to format is never refused, so no restart is blocked (INV-14).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::options::RunOptions;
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
const fn is_about_disk(code: Code) -> bool {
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

    /// Returns whether `--replaced-nodes` lists this node.
    pub(super) fn is_replaced(&self, node_id: NodeId) -> bool {
        let listed = self.replaced_nodes.as_deref().unwrap_or_default();
        listed.contains(&node_id)
    }

    /// Returns the codes that refuse a run of this node, each once.
    pub(super) fn unaccepted<'a>(
        &self,
        node_id: NodeId,
        notes: impl IntoIterator<Item = &'a Note>,
    ) -> Vec<Code> {
        let mut codes = Vec::new();
        for note in notes {
            let is_accepted = is_about_disk(note.code) && self.is_replaced(node_id);
            let refuses = self.refuses(note.code, note.severity()) && !is_accepted;
            if refuses && !codes.contains(&note.code) {
                codes.push(note.code);
            }
        }
        codes
    }
}

/// Says how to accept the causes of a refusal. Each sentence begins with a space.
pub fn how_to_accept(codes: &[Code], node_id: NodeId) -> String {
    let (disks, others): (Vec<Code>, Vec<Code>) =
        codes.iter().partition(|code| is_about_disk(**code));
    let list = |codes: &[Code]| {
        let names: Vec<&str> = codes.iter().map(|code| code.name()).collect();
        names.join(",")
    };
    let names = list(&others);
    let for_others = (!others.is_empty()).then(|| {
        format!(
            " Fix the warnings, or accept them with --ignore {names} or with the variable \
             {IGNORE_VARIABLE}={names}."
        )
    });
    let for_disks = (!disks.is_empty()).then(|| {
        format!(
            " Check the mounts. If the disk is new, or replaces one that is lost for good, pass \
             --replaced-nodes {node_id}, or set {IGNORE_VARIABLE}={} for one start.",
            list(&disks)
        )
    });
    for_others.into_iter().chain(for_disks).collect()
}
