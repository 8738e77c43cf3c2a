//! Decides which warnings refuse a run, and how the user accepts them (INV-17). A run that has nothing
//! to format is refused only if its node could not start anyway, so no restart is blocked (INV-14).

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt;

use super::options::RunOptions;
use super::platform::Platform;
use crate::Code;
use crate::date_time::IsoTime;
use crate::diagnostics::{Diagnostic, FormatEffect};
use crate::ids::NodeId;
use crate::shown::Refused;

/// The environment variable that the programs read as a value of `--ignore`.
pub const IGNORE_VARIABLE: &str = "KRABKA_FORMAT_IGNORE";

/// The environment variable that the programs read as the default of `--found-until`.
pub const FOUND_UNTIL_VARIABLE: &str = "KRABKA_FORMAT_FOUND_UNTIL";

/// The environment variable that the programs read as the default of `--replaced-nodes`.
pub const REPLACED_NODES_VARIABLE: &str = "KRABKA_FORMAT_REPLACED_NODES";

const HOUR_MS: i64 = 3_600_000;

/// An item of `KRABKA_FORMAT_IGNORE` that is not a code.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{IGNORE_VARIABLE} has '{}', which is not the code of a warning. --codes shows the codes",
    Refused(.0)
)]
pub(crate) struct UnknownCode(String);

/// Parses the value of `KRABKA_FORMAT_IGNORE`: a comma-separated list of codes, which may be empty.
/// The warnings of `kafka-storage format` include errors of `doctor`, so any code is valid.
///
/// # Errors
/// The first item that is not a code.
pub(crate) fn parse_ignore_variable(list: &str) -> Result<Vec<Code>, UnknownCode> {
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

/// Returns whether a refusal with this code protects against a missing or misplaced disk. No message
/// advises `KRABKA_FORMAT_IGNORE` for it: platforms set variables for a whole pool, and for good.
pub(super) const fn guards_disks(code: Code) -> bool {
    is_about_disk(code)
        || matches!(
            code,
            Code::VolumeNotMounted
                | Code::MetadataLogElsewhere
                | Code::MetadataLogMissing
                | Code::NewClusterBesidePartitions
                | Code::ReplacedVoter
                | Code::SoleVoterLogElsewhere
                | Code::SoleVoterReplaced
        )
}

/// Returns whether `--replaced-nodes` is the cure for a note, or a part of it.
pub(super) const fn asks_for_consent(note: &Diagnostic) -> bool {
    is_about_disk(note.code())
        || matches!(note.format_effect(), FormatEffect::Refuse)
            && matches!(
                note.code(),
                Code::MetadataLogElsewhere | Code::ReplacedVoter
            )
}

/// The entry of `--replaced-nodes` that a refusal offers: one node, for a short time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Consent {
    pub(super) node_id: NodeId,
    /// `None` if the clock is not set.
    until_ms: Option<i64>,
}

impl Consent {
    /// Ends on a full hour, one to two hours from now, so that a node that keeps restarting prints the
    /// same text. It is a literal time: a command that computes one would never expire in a script.
    pub(super) fn new(node_id: NodeId, platform: &dyn Platform) -> Self {
        let hours = platform.now_ms().div_euclid(HOUR_MS).saturating_add(2);
        let until_ms = hours.saturating_mul(HOUR_MS);
        Self {
            node_id,
            until_ms: platform.is_clock_set().then_some(until_ms),
        }
    }

    /// Says how to give the consent, and when that loses no acknowledged record (INV-8). `first` is a
    /// step that comes before it.
    pub(super) fn advice(self, first: &str) -> String {
        format!(
            "If the disk or the node is new, or the old disk is lost for good and other running nodes \
             lead this node's partitions, {first}pass --replaced-nodes {self} for this node. A script \
             without that flag can set {REPLACED_NODES_VARIABLE}={self} instead."
        )
    }
}

impl fmt::Display for Consent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(until_ms) = self.until_ms else {
            return write!(f, "{}@TIME", self.node_id);
        };
        let time = IsoTime(until_ms).to_string();
        write!(f, "{}@{}Z", self.node_id, time.trim_suffix(".000Z"))
    }
}

impl RunOptions {
    /// Returns whether a note refuses a run that would write. `--replaced-nodes` is not considered.
    pub fn refuses(&self, note: &Diagnostic) -> bool {
        let needs_consent = match note.format_effect() {
            FormatEffect::Silent | FormatEffect::Note => false,
            FormatEffect::Warn => self.strict,
            FormatEffect::Refuse => true,
        };
        needs_consent && !self.ignored.contains(&note.code())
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
        notes: impl IntoIterator<Item = &'a Diagnostic>,
    ) -> Vec<Code> {
        let mut codes = Vec::new();
        for note in notes {
            let is_accepted = is_about_disk(note.code()) && is_replaced;
            let refuses = self.refuses(note) && !is_accepted;
            if refuses && !codes.contains(&note.code()) {
                codes.push(note.code());
            }
        }
        codes
    }
}

/// The first cure for any new directory of a node that has run, since it is the only one without risk.
pub(super) const MOUNT_THE_DISK: &str = "If a disk is not mounted, mount it, and start again.";

/// Says how to get past a refusal. The text begins with a space or a line end.
pub fn how_to_accept(codes: &[Code], consent: Option<Consent>) -> String {
    if let Some(consent) = consent {
        let first = if codes.iter().all(|code| guards_disks(*code)) {
            ""
        } else {
            "fix the other warnings, and "
        };
        return format!("\n{MOUNT_THE_DISK}\n{}", consent.advice(first));
    }
    let names: Vec<&str> = codes.iter().map(|code| code.name()).collect();
    let list = names.join(",");
    if codes.iter().any(|code| guards_disks(*code)) {
        return format!(" Fix the warnings, or accept them for one run with --ignore {list}.");
    }
    format!(
        " Fix the warnings, or accept them with --ignore {list} or with the variable \
         {IGNORE_VARIABLE}={list}."
    )
}
