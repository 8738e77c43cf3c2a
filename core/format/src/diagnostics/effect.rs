//! What a diagnostic means for each command. A rule has one column of each type.

use serde::{Deserialize, Serialize};

/// The effect on a run that formats a directory. A run that has nothing to format is refused only if
/// its node could not start anyway (INV-14).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FormatEffect {
    /// A format does not look for it.
    Silent,
    /// The run prints it, and continues.
    Note,
    /// The node fails loudly, and needs no new format to recover. Only a strict run is refused.
    Warn,
    /// The result would be silently wrong, or only a new format could correct it. The run is refused
    /// unless the user accepts the cause (INV-17).
    Refuse,
}

/// The formats that a rule refuses, if it does not refuse all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefusalCase {
    /// The first format of a node. A later one may be typed in a shell that lacks the node's variables.
    NewNode,
    /// A format that creates a log directory at a path which the mistake has changed. A node that has
    /// run must keep its paths.
    NewPath,
}

/// The effect on `check`, from mildest to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CheckEffect {
    /// The check passes. With the code `NotChecked`, the note marks its node as not fully checked:
    /// that fails `--strict`, and any check if no part of the node was checked.
    Note,
    /// It predicts a failure that something outside the files may prevent, and fails `--strict`.
    Strict,
    /// Only some Kafka versions start, and none was given. The node cannot be judged.
    NeedsVersion,
    /// The check fails: something certainly does not work, or is left open. The node may still start,
    /// so the other rules apply.
    Defect,
    /// The check fails, because the node does not start.
    Error,
}

/// The effect on the node's next start, from mildest to worst. Reports store these names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DoctorEffect {
    /// There is no effect, or it depends on roles or other nodes, which the disks do not show.
    Note,
    /// The directory has to be formatted.
    NeedsFormat,
    /// The information that decides the effect could not be read.
    Unknown,
    /// The node starts, but loses or cannot serve data.
    Degraded,
    /// A file is certainly wrong, but whether the node fails depends on facts that were not
    /// inspected.
    MayNotStart,
    /// The node stops, or never serves.
    Fails,
}

impl DoctorEffect {
    /// Returns whether the node loses data or may stop. A format warns of that.
    pub(super) const fn is_harmful(self) -> bool {
        match self {
            Self::Degraded | Self::MayNotStart | Self::Fails => true,
            Self::Note | Self::NeedsFormat | Self::Unknown => false,
        }
    }
}
