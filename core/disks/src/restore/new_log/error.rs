//! The reasons why a restore ends.

use alloc::string::{String, ToString as _};

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::format::{FormatError, RestoreError};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::log_directories::restoring::MAX_FILES;
use krabka_format_formatter::records::kafka::EncodeError;
use krabka_format_formatter::shown::Shown;

use crate::cluster::restore_safety::UnsafeRestore;

#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum RestoreRefusal {
    #[error(transparent)]
    Unsafe(#[from] UnsafeRestore),
    #[error("A restore needs the layout of Apache Kafka, and takes no bootstrap records.")]
    Request,
    #[error(
        "Log directory {} is inside the source, which a restore does not change. Choose a \
         directory outside the source.",
        Shown(.0)
    )]
    InsideSource(String),
    #[error("--restore-from: {0}")]
    Unread(#[from] FsError),
    #[error(
        "{} has no readable meta.properties. Point --restore-from at the metadata log directory \
         of a survivor, or at a copy of it.",
        Shown(.0)
    )]
    NoSource(String),
    #[error(
        "The source belongs to cluster {}, but --cluster-id is {}.",
        Shown(found),
        Shown(given)
    )]
    OtherCluster { found: String, given: String },
    #[error(
        "The source has no metadata.version from 3.3-IV3 to the latest that this program knows."
    )]
    Version,
    #[error("The source has more than {MAX_FILES} segments after its snapshot.")]
    TooManyFiles,
    #[error(
        "The cluster's epochs or producer ids are too close to their maximum for a restore \
             to raise them."
    )]
    NoEpoch,
    #[error("The new segment would exceed 2 GiB, which Kafka cannot read.")]
    SegmentTooLarge,
    #[error("--reports: {0}")]
    ReportsUnread(FsError),
    #[error(
        "{} cannot be used as the report of a node: {why}. Copy it again, or move it aside.",
        Shown(path)
    )]
    AnswerUnusable { path: String, why: String },
    #[error(
        "{} differs from another report of node {node_id} in that directory. Keep only the one that \
         the plan was made from.",
        Shown(path)
    )]
    AnswersDiffer { node_id: i32, path: String },
    #[error(
        "This run would write a different log than planned. It has the source of node {node_id} \
         and the reports of {answered}. Pass the plan's source, reports and flags, and use the \
         krabka-format release that printed the plan."
    )]
    OtherPlan { node_id: i32, answered: String },
    #[error(
        "This run has no report of a surviving broker, so it would write a different log than \
         planned. Set REPORTS to a directory with the output of krabka-format quorum --json for \
         each survivor. Without REPORTS, FROM must be the whole log directory of the only \
         survivor."
    )]
    NoReports,
    #[error(
        "{} is formatted, but not by this restore, so it would get no log. An init container may \
         have formatted it. Keep the node and its init container stopped, and keep these \
         directories. Give the node new, empty ones. If this node is a survivor, this command is \
         meant for another node.",
        Shown(.0)
    )]
    FormattedOtherwise(String),
    #[error("The source has a dynamic quorum. Pass its new voters with --initial-controllers.")]
    VotersMissing,
    #[error(
        "The source has a static quorum. Omit --initial-controllers: controller.quorum.voters \
         lists its voters."
    )]
    VotersOfStatic,
    #[error(
        "Node {node_id} keeps its disk, whose directory id is {kept}, but --initial-controllers has \
         another id for it."
    )]
    SurvivorRenamed { node_id: i32, kept: Uuid },
    #[error(
        "Node {0} is a survivor, but this run gives it a new log. If its disks are lost, list it \
         in --lost-nodes. If it keeps its partitions, list it in --replaced-logs."
    )]
    OwnFate(i32),
    #[error(
        "Node {0} is a broker that is not declared lost, but some of its log directories are \
         missing from this command. It could become leader without its partitions, and the other \
         replicas would drop their records. Pass all its log directories, with \
         --ignore-formatted."
    )]
    EmptyBroker(i32),
    #[error(
        "This node is declared lost, but {} has partitions. The node would truncate them to \
         match the other replicas. Keep that disk unchanged, and give the node an empty one.",
        Shown(.0)
    )]
    LostWithData(String),
    #[error(transparent)]
    Encode(#[from] EncodeError),
    #[error("Another process changed the metadata log directory during this run.")]
    Overtaken,
    #[error(
        "The restored log failed verification, so no directory was formatted: {0}. Check whether \
         the source has changed, and run the same command again."
    )]
    Unsound(String),
}

impl RestoreRefusal {
    pub(crate) const fn code(&self) -> Code {
        match self {
            Self::Unsafe(cause) => cause.code(),
            Self::Request => Code::Usage,
            Self::InsideSource(_) => Code::NestedLogDirectories,
            Self::Unread(error) | Self::ReportsUnread(error) => error.fault.code(),
            Self::NoSource(_)
            | Self::Version
            | Self::TooManyFiles
            | Self::NoEpoch
            | Self::SegmentTooLarge => Code::SourceUnfit,
            Self::AnswerUnusable { .. }
            | Self::AnswersDiffer { .. }
            | Self::OtherPlan { .. }
            | Self::NoReports => Code::OtherPlan,
            Self::FormattedOtherwise(_) => Code::FormattedNotRestored,
            Self::OtherCluster { .. } => Code::ClusterIdMismatch,
            Self::VotersMissing | Self::VotersOfStatic => Code::QuorumModesMixed,
            Self::SurvivorRenamed { .. } => Code::VoterDirectoryIdMismatch,
            Self::OwnFate(_) | Self::EmptyBroker(_) | Self::LostWithData(_) => {
                Code::NodesUnaccounted
            }
            Self::Encode(_) => Code::RecordTooLong,
            Self::Overtaken => Code::ConcurrentChange,
            Self::Unsound(_) => Code::RestoreUnsound,
        }
    }
}

impl From<RestoreRefusal> for FormatError {
    fn from(refusal: RestoreRefusal) -> Self {
        Self::Restore(RestoreError::new(refusal.code(), refusal.to_string()))
    }
}
