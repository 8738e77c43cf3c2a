//! The reasons why a restore ends.

use alloc::string::{String, ToString as _};

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::format::{FormatError, RestoreError};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::log_directories::restoring::MOST_FILES;
use krabka_format_formatter::records::kafka::EncodeError;
use krabka_format_formatter::shown::Shown;

use crate::cluster::restore::Unsafe;

#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum RestoreRefusal {
    #[error(transparent)]
    Unsafe(#[from] Unsafe),
    #[error("A restore needs the layout of Apache Kafka, and takes no first records.")]
    Request,
    #[error(
        "Log directory {} lies inside the source, which a restore does not change. Choose a \
         directory outside of it.",
        Shown(.0)
    )]
    InsideSource(String),
    #[error("--restore-from: {0}")]
    Unread(#[from] FsError),
    #[error(
        "{} has no meta.properties that can be read. Give --restore-from the metadata log directory \
         of a survivor, or a copy of it.",
        Shown(.0)
    )]
    NoSource(String),
    #[error(
        "The source is of the cluster {}, but --cluster-id is {}.",
        Shown(found),
        Shown(given)
    )]
    OtherCluster { found: String, given: String },
    #[error(
        "The source has no metadata.version from 3.3-IV3 to the latest that this program knows."
    )]
    Version,
    #[error("The source has more than {MOST_FILES} segments after its snapshot.")]
    TooManyFiles,
    #[error("The epochs or the producer ids of the cluster leave no room for a jump.")]
    NoEpoch,
    #[error("The new segment would have more than 2 GiB, which Kafka cannot read.")]
    SegmentTooLarge,
    #[error("--reports: {0}")]
    ReportsUnread(FsError),
    #[error(
        "{} cannot be used as the report of a node: {why}. Copy it again, or move it away.",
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
        "This run would write another log than that of its plan. It has the source of node {node_id}, \
         and the reports of {answered}. Give it the source, the reports and the flags of the plan, \
         and use the version that printed the plan."
    )]
    OtherPlan { node_id: i32, answered: String },
    #[error(
        "This run has no report of a surviving broker, so it would write another log than that of its \
         plan. Set REPORTS to a directory with the output of krabka-format quorum --json for each. \
         Without REPORTS, FROM has to be the whole log directory of the only survivor."
    )]
    NoReports,
    #[error(
        "{} is formatted, but not by this restore, so it would get no log. An init container may have \
         formatted it. Keep both stopped, and keep these directories. Give the node new, empty ones. \
         If this node is a survivor, the command is another node's.",
        Shown(.0)
    )]
    FormattedOtherwise(String),
    #[error("The quorum of the source is dynamic. Give its new voters with --initial-controllers.")]
    VotersMissing,
    #[error(
        "The quorum of the source is static. Leave out --initial-controllers: \
         controller.quorum.voters names its voters."
    )]
    VotersOfStatic,
    #[error(
        "Node {node_id} keeps its disk, whose directory id is {kept}, but --initial-controllers has \
         another id for it."
    )]
    SurvivorRenamed { node_id: i32, kept: Uuid },
    #[error(
        "Node {0} is a survivor, but this run gives it a new log. If its disks are lost, name it in \
         --lost-nodes. If it keeps its partitions, name it in --replaced-logs."
    )]
    OwnFate(i32),
    #[error(
        "Node {0} is a broker that is not declared lost, but not all its log directories are given. \
         Without its partitions, it could lead, and the other replicas would drop their records. \
         Give them too, with --ignore-formatted."
    )]
    EmptyBroker(i32),
    #[error(
        "This node is declared lost, but {} has partitions. The node would cut them to what other \
         replicas have. Keep that disk as it is, and give the node an empty one.",
        Shown(.0)
    )]
    LostWithData(String),
    #[error(transparent)]
    Encode(#[from] EncodeError),
    #[error("Another process changed the metadata log directory during this run.")]
    Overtaken,
    #[error(
        "The restored log does not pass the check, so no directory was published: {0}. See whether \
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
