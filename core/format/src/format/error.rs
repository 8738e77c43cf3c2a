//! The errors of a run, with one variant for each cause.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::consent::{Consent, MOUNT_THE_DISK, how_to_accept};
use crate::features::{FeatureError, KafkaRelease, KafkaVersionError};
use crate::filesystem::FsError;
use crate::ids::{DirectoryId, EntropyError, InvalidClusterId, InvalidDirectoryId, NodeId};
use crate::log_directories::{
    EnsembleError, ForeignDirectory, MisplacedLog, StepError, SurveyError,
};
use crate::records::{kafka, krabka};
use crate::seed::{AclError, ScramError, ScramFileError};
use crate::shown::Shown;
use crate::voters::VoterError;
use crate::{Code, ExitCode};

/// What is known about a node that has an empty directory after the deadline.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeHistory {
    /// Another directory shows that the node has run.
    HasRun,
    /// No directory has been used, and the node seems to be the only voter.
    MayBeSingleNode,
    /// No directory has been used.
    Unknown,
}

impl NodeHistory {
    /// Returns the line about founding a cluster after all. Initial controllers that were formatted in
    /// time have the same voters, so they can stay as they are.
    const fn start_over(self) -> &'static str {
        match self {
            Self::HasRun => "",
            Self::MayBeSingleNode => {
                "If the cluster has never started, or this is its only node and the disk is lost for \
                 good, start an empty cluster: set a later --found-until or KRABKA_FORMAT_FOUND_UNTIL, \
                 and list no replaced node.\n"
            }
            Self::Unknown => {
                "If the cluster has never started, start all nodes with a later --found-until or \
                 KRABKA_FORMAT_FOUND_UNTIL, and list no replaced node.\n"
            }
        }
    }
}

/// The reason why a run failed. [`ExitCode`](crate::exit_code::ExitCode) has the exit
/// codes.
///
/// If Kafka has a text for the cause, that text is used (`MetaPropertiesEnsemble.verify`,
/// `Formatter.doFormat`).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FormatError {
    /// A release, a feature or the quorum mode is invalid.
    #[error(transparent)]
    Feature(#[from] FeatureError),
    /// The voter set is invalid.
    #[error(transparent)]
    Voters(#[from] VoterError),
    /// There is no log directory.
    #[error("There is no log directory. Pass at least one non-empty path.")]
    NoLogDirectory,
    /// The requested directory id cannot be used.
    #[error(transparent)]
    InvalidDirectoryId(#[from] InvalidDirectoryId),
    /// `--directory-id` and `--initial-controllers` name different directory
    /// ids for this node.
    #[error(
        "--directory-id is {given}, but --initial-controllers has {listed} for node {node_id}. \
         Use the same id in both."
    )]
    VoterDirectoryId {
        /// The value of `--directory-id`.
        given: DirectoryId,
        /// The value of `--initial-controllers`.
        listed: DirectoryId,
        /// The id of this node.
        node_id: NodeId,
    },
    /// The metadata.version is too low for SCRAM credentials.
    #[error("SCRAM is only supported in metadata.version 3.5-IV2 or later.")]
    ScramUnsupported,
    /// A SCRAM credential is malformed.
    #[error("{cause}")]
    Scram {
        /// The position among the credentials of the command line, from 1.
        number: usize,
        /// The fault.
        cause: ScramError,
    },
    /// A file of SCRAM credentials cannot be read.
    #[error("--add-scram-file: {0}")]
    ScramFile(FsError),
    /// A file of SCRAM credentials is malformed.
    #[error("--add-scram-file {}: {cause}", Shown(path))]
    ScramFileContent {
        /// The path, as it was given.
        path: String,
        /// The fault.
        cause: ScramFileError,
    },
    /// An entry of the access control list is malformed.
    #[error("--add-acl: {cause}")]
    Acl {
        /// The position among the entries of the command line, from 1.
        number: usize,
        /// The fault.
        cause: AclError,
    },
    /// The caller's records have another level of a feature than the request.
    #[error(
        "The given records set {} to {level}, but this run sets it to {asked}. Format with their \
         release version, or omit their feature levels.",
        Shown(name)
    )]
    OtherFeatureLevel {
        /// The name of the feature.
        name: String,
        /// The level in the records.
        level: i16,
        /// The level of the request.
        asked: i16,
    },
    /// A partition among the caller's records lacks the name or the id of its topic, and no earlier
    /// record has the topic.
    #[error(
        "The given records have partition {partition} of topic {}, but no earlier \
         record of this topic.",
        Shown(topic)
    )]
    PartitionWithoutTopic {
        /// The number of the partition.
        partition: i32,
        /// The name of the topic, or its id if the record has no name.
        topic: String,
    },
    /// The log directories cannot be surveyed.
    #[error(transparent)]
    Survey(#[from] SurveyError),
    /// A directory has entries that this run does not accept.
    #[error(transparent)]
    Foreign(#[from] ForeignDirectory),
    /// The metadata log directory cannot be read. The reason is the `source()` of the
    /// [`FailedRun`](super::FailedRun).
    #[error(
        "Encountered I/O error in metadata log directory {}. Cannot continue.",
        Shown(path)
    )]
    MetadataLogDirectory {
        /// The directory, as it was given.
        path: String,
    },
    /// The formatted directories do not belong to the requested node and to one cluster, or have a
    /// reserved or repeated directory id.
    #[error(transparent)]
    Ensemble(#[from] EnsembleError),
    /// The metadata log directory is formatted, but its directory id is not the value of
    /// `--directory-id`.
    #[error(
        "Invalid directory.id in: {}. Expected {expected} (--directory-id), but {}",
        Shown(path),
        read.map_or("found none".into(), |id| format!("read {id}"))
    )]
    DirectoryId {
        /// The path of the directory's `meta.properties`.
        path: String,
        /// The requested id.
        expected: DirectoryId,
        /// The id of the directory, if it has one.
        read: Option<DirectoryId>,
    },
    /// The id for the metadata log directory is the id of another directory.
    #[error(
        "Directory ID {id} is already used by {}. Give the metadata log directory another ID.",
        Shown(path)
    )]
    DirectoryIdTaken {
        /// The id.
        id: DirectoryId,
        /// The directory that has the id.
        path: String,
    },
    /// A directory is formatted, and `--ignore-formatted` was not given.
    #[error(
        "Log directory {} is already formatted. Use --ignore-formatted to ignore this directory \
         and format the others.",
        Shown(path)
    )]
    AlreadyFormatted {
        /// The directory, as it was given.
        path: String,
    },
    /// A directory is empty after `--found-until`, and the node is not in `--replaced-nodes`.
    #[error(
        "Log directory {} is not formatted, --found-until has passed, and --replaced-nodes lacks node \
         {}, or its entry has expired.\n{MOUNT_THE_DISK}\n{}{}\nOtherwise keep the node down, since it \
         can erase the other replicas: see krabka-format explain node-not-replaced.",
        Shown(path),
        consent.node_id,
        history.start_over(),
        consent.advice("")
    )]
    NodeNotReplaced {
        /// The directory, as it was given.
        path: String,
        /// The consent that would let the node format it.
        consent: Consent,
        /// What the other directories show.
        history: NodeHistory,
    },
    /// A deadline cannot be judged, since the clock is behind.
    #[error(
        "The deadline of --found-until or --replaced-nodes needs the real time, but the clock shows a \
         time before 2023. Set the clock. In wazero, add WithSysWalltime() to the module's configuration."
    )]
    ClockNotSet,
    /// A data directory holds a metadata log, but the run would format another directory as the
    /// metadata log directory.
    #[error(transparent)]
    MisplacedLog(#[from] MisplacedLog),
    /// A record cannot be written in Kafka's encoding. For example, a value is too long, or a node
    /// id is negative.
    #[error(transparent)]
    ZeroCheckpoint(#[from] kafka::EncodeError),
    /// A record cannot be written in krabka's encoding. For example, a value is too long, or a node
    /// id is negative.
    #[error(transparent)]
    BootstrapRecords(#[from] krabka::EncodeError),
    /// No id or no salt could be generated.
    #[error(transparent)]
    Entropy(#[from] EntropyError),
    /// A step failed.
    #[error(transparent)]
    Step(#[from] StepError),
    /// The cluster id is not a UUID. Only Kafka's layout accepts arbitrary text.
    #[error(transparent)]
    InvalidClusterId(InvalidClusterId),
    /// The feature levels among the caller's records are unknown or unstable, or do not fit each
    /// other or the layout.
    #[error("Correct the feature levels of the given records, or omit them: {0}")]
    RestoredFeatures(FeatureError),
    /// The caller's records have the configuration of a topic, and no earlier record has the topic.
    #[error(
        "The given records have a configuration of topic {}, but no earlier record of this \
         topic. Put the topic first, or omit its configuration.",
        Shown(topic)
    )]
    ConfigWithoutTopic {
        /// The name of the topic.
        topic: String,
    },
    /// The run has warnings that refuse it, and that the user has not accepted. The report has their
    /// messages.
    #[error(
        "{}, and {}.{}",
        if *is_strict { "--strict refuses this format" } else { "This format is refused as unsafe" },
        if *is_staged { "has removed what it had created" } else { "nothing was written" },
        how_to_accept(codes, *consent)
    )]
    Warnings {
        /// The codes of the warnings, each once.
        codes: Vec<Code>,
        /// The consent to offer, if a warning is about a new or lost disk.
        consent: Option<Consent>,
        /// True if the run is strict.
        is_strict: bool,
        /// True if only new entries showed the cause. The run has removed them again.
        is_staged: bool,
    },
    /// The command line has an invalid value that this run needs. A rerun may do without it.
    #[error("{message}")]
    Argument {
        /// The code of the cause.
        code: Code,
        /// The text of the error.
        message: String,
    },
    /// The node may bootstrap a cluster, but the default feature levels of its Kafka are not known.
    #[error(
        "The node's Kafka is newer than this program knows. To bootstrap a cluster, pass \
         --release-version {}, and raise the feature levels with kafka-features once the cluster \
         runs.",
        KafkaRelease::LATEST.name()
    )]
    NewerKafka,
    /// The Kafka version of the settings does not support another setting.
    #[error(transparent)]
    KafkaVersion(#[from] KafkaVersionError),
}

impl From<&FormatError> for ExitCode {
    fn from(error: &FormatError) -> Self {
        error.code().exit_code()
    }
}

/// Counts the credential as the first.
impl From<ScramError> for FormatError {
    fn from(cause: ScramError) -> Self {
        Self::Scram { number: 1, cause }
    }
}

/// Leaves the path empty.
impl From<ScramFileError> for FormatError {
    fn from(cause: ScramFileError) -> Self {
        Self::ScramFileContent {
            path: String::new(),
            cause,
        }
    }
}

/// Counts the entry as the first.
impl From<AclError> for FormatError {
    fn from(cause: AclError) -> Self {
        Self::Acl { number: 1, cause }
    }
}

impl FormatError {
    /// Creates the error of a value that the command line's own parser has refused.
    pub const fn argument(code: Code, message: String) -> Self {
        Self::Argument { code, message }
    }

    /// Returns the stable code of the cause. It determines the exit code, and whether a
    /// retry can help.
    pub fn code(&self) -> Code {
        match self {
            Self::Feature(error) => error.code(),
            Self::Voters(error) => error.code(),
            Self::NoLogDirectory
            | Self::InvalidDirectoryId(_)
            | Self::InvalidClusterId(_)
            | Self::KafkaVersion(_) => Code::Usage,
            Self::VoterDirectoryId { .. } => Code::VoterDirectoryIdMismatch,
            Self::ScramUnsupported => Code::ScramUnsupported,
            Self::Scram { .. } => Code::InvalidCredential,
            Self::ScramFile(error) if error.fault.kind.is_of_the_machine() => error.fault.code(),
            Self::ScramFile(_) => Code::ScramFileUnreadable,
            Self::ScramFileContent { cause, .. } => cause.code(),
            Self::Acl { .. } => Code::InvalidAccessControlEntry,
            Self::Survey(error) => error.code(),
            Self::Foreign(foreign) => foreign.code(),
            Self::MetadataLogDirectory { .. } => Code::MetadataLogDirectoryUnreadable,
            Self::Ensemble(error) => error.code(),
            Self::DirectoryId { .. } => Code::DirectoryIdMismatch,
            Self::DirectoryIdTaken { .. } => Code::DirectoryIdTaken,
            Self::AlreadyFormatted { .. } => Code::AlreadyFormatted,
            Self::NodeNotReplaced { .. } => Code::NodeNotReplaced,
            Self::MisplacedLog(_) => Code::MisplacedMetadataLog,
            Self::OtherFeatureLevel { .. }
            | Self::PartitionWithoutTopic { .. }
            | Self::RestoredFeatures(_)
            | Self::ConfigWithoutTopic { .. }
            | Self::ZeroCheckpoint(_)
            | Self::BootstrapRecords(_) => Code::RecordTooLong,
            Self::Entropy(_) => Code::NoEntropy,
            Self::ClockNotSet => Code::ClockNotSet,
            Self::Step(error) => error.code(),
            Self::Warnings { is_strict, .. } if *is_strict => Code::StrictRefusal,
            Self::Warnings { .. } => Code::UnsafeFormat,
            Self::Argument { code, .. } => *code,
            Self::NewerKafka => Code::UnknownRelease,
        }
    }

    /// Returns the path that the error is about, if there is one. For a file of credentials,
    /// returns `None`.
    pub fn path(&self) -> Option<&str> {
        match self {
            Self::Survey(error) => Some(error.path()),
            Self::Foreign(foreign) => Some(&foreign.path),
            Self::Ensemble(error) => Some(error.path()),
            Self::MisplacedLog(misplaced) => Some(&misplaced.path),
            Self::MetadataLogDirectory { path }
            | Self::DirectoryId { path, .. }
            | Self::DirectoryIdTaken { path, .. }
            | Self::NodeNotReplaced { path, .. }
            | Self::AlreadyFormatted { path } => Some(path),
            Self::Step(error) => Some(error.path()),
            _ => None,
        }
    }
}
