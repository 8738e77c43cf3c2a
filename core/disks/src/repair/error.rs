//! The errors of `repair`. Each maps to a stable [`Code`], on which scripts can rely.

use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{FsError, Holder};
use krabka_format_formatter::ids::EntropyError;
use krabka_format_formatter::internal::shown::Shown;

use super::blocker::Blocker;
use crate::remedy::FindingId;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum RepairError {
    #[error("this platform cannot lock a node, so it cannot repair one: use the native binary")]
    NoLocks,
    #[error(
        "the node is running: {} is locked by {holder}. Stop it, and run doctor again",
        Shown(path)
    )]
    Running { path: String, holder: Holder },
    #[error("{} {blocker}. This run has changed nothing", Shown(path))]
    Blocked { path: String, blocker: Blocker },
    #[error(
        "{} is a log directory of node {node_id} of cluster {}, and the interrupted repair would \
         move its files. The repair was not resumed. Run doctor again",
        Shown(path),
        Shown(cluster_id)
    )]
    OtherNode {
        path: String,
        node_id: i32,
        cluster_id: String,
    },
    #[error("{} is locked by {holder}", Shown(path))]
    InUse { path: String, holder: Holder },
    #[error(
        "finding {0} is not on these disks: they belong to another node, the node has run since, \
         or the problem has changed. Nothing was repaired. Run doctor again, and use the command \
         that it prints"
    )]
    FindingGone(FindingId),
    #[error(
        "repair {0} was interrupted, and the disks have changed since. It was not resumed. Run \
         doctor again, and use the command that it prints"
    )]
    ChangedSince(FindingId),
    #[error(
        "{} may be the mount point of a missing disk. Once the new disk is mounted, set \
         MOUNTED=yes, or pass --mounted=yes",
        Shown(.0)
    )]
    NotMounted(String),
    #[error(
        "krabka may be running on these directories, and it takes no lock. Nothing was repaired. \
         Make sure that the node is stopped and cannot restart, then add --stopped=yes"
    )]
    StopNotConfirmed,
    #[error(
        "{} is not a valid repair journal for these log directories. Pass the directories \
         exactly as doctor printed them, or move the directory that contains this file elsewhere",
        Shown(.0)
    )]
    InvalidRecord(String),
    #[error(
        "the node has started: it has written to {}, which a node with both roles does before it takes \
         its lock. Stop it, keep it from restarting, and run doctor again",
        Shown(.0)
    )]
    Started(String),
    #[error(
        "{} needs {mebibytes} MiB free for the files that the repair writes. Nothing was repaired. Enlarge the \
         volume, and run the command again",
        Shown(path)
    )]
    NoRoom { path: String, mebibytes: u64 },
    #[error(
        "repair {0} moves aside the node's only copy of some records. Read doctor's finding, \
         and confirm with --accept-loss {0}"
    )]
    LossNotAccepted(FindingId),
    #[error(
        "repair {0} may bring back deleted records, or records of another topic or cluster. Read \
         doctor's finding, and confirm with --accept-old-records {0}"
    )]
    OldRecordsNotAccepted(FindingId),
    #[error(transparent)]
    File(#[from] FsError),
    #[error(transparent)]
    Entropy(#[from] EntropyError),
}

impl RepairError {
    pub(crate) const fn code(&self) -> Code {
        match self {
            Self::NoLocks | Self::LossNotAccepted(_) | Self::OldRecordsNotAccepted(_) => {
                Code::Usage
            }
            Self::NoRoom { .. } => Code::NoSpace,
            Self::Running { .. } | Self::InUse { .. } | Self::Started(_) => Code::Locked,
            Self::FindingGone(_) | Self::ChangedSince(_) | Self::OtherNode { .. } => {
                Code::FindingGone
            }
            Self::Blocked { blocker, .. } => blocker.code(),
            Self::NotMounted(_) => Code::MountNotConfirmed,
            Self::StopNotConfirmed => Code::StopNotConfirmed,
            Self::InvalidRecord(_) => Code::RepairRecord,
            Self::File(error) => error.fault.code(),
            Self::Entropy(_) => Code::NoEntropy,
        }
    }

    pub(crate) fn path(&self) -> Option<&str> {
        match self {
            Self::Running { path, .. }
            | Self::InUse { path, .. }
            | Self::NoRoom { path, .. }
            | Self::Blocked { path, .. }
            | Self::OtherNode { path, .. }
            | Self::Started(path)
            | Self::NotMounted(path)
            | Self::InvalidRecord(path)
            | Self::File(FsError { path, .. }) => Some(path),
            Self::NoLocks
            | Self::StopNotConfirmed
            | Self::LossNotAccepted(_)
            | Self::OldRecordsNotAccepted(_)
            | Self::FindingGone(_)
            | Self::ChangedSince(_)
            | Self::Entropy(_) => None,
        }
    }
}
