//! The comparison of a request with a formatted metadata log directory. The directory is
//! left as it is, so the request has no effect on it.
//!
//! Except for the layout, only requested values are compared: a later release may have other
//! defaults. Levels and voters can change while a cluster runs, so they are compared only if no
//! node has started yet.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use derive_more::Display;

use super::listed::Listed;
use crate::Code;
use crate::features::Feature;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::shown::{Shown, noun};

mod compare;
mod seed;

pub(super) use compare::on_differences;

/// A difference between a formatted metadata log directory and the request. Its text fits after
/// "the directory was formatted".
#[derive(Debug, Clone, PartialEq, Eq, Display)]
#[non_exhaustive]
pub enum Difference {
    /// The layout differs.
    #[display("{}", other_layout(*found))]
    Layout {
        /// The layout that the directory has.
        found: Layout,
        /// The requested layout.
        asked: Layout,
    },
    /// The directory id of this node differs.
    #[display(
        "with {}, but --initial-controllers has {asked} for node {node_id}. The directory keeps \
         its id: correct the list on every node.",
        found.map_or("no directory id".into(), |id| format!("directory id {id}"))
    )]
    DirectoryId {
        /// The id of this node.
        node_id: NodeId,
        /// The id that the directory has, if any.
        found: Option<DirectoryId>,
        /// The id that `--initial-controllers` has for this node.
        asked: DirectoryId,
    },
    /// The directory has neither a file with bootstrap records nor a metadata log. A directory that
    /// was formatted as a data directory looks like this.
    #[display(
        "as a data directory, without feature levels, voters or credentials. If the metadata log \
         is elsewhere, pass --metadata-log-dir. {KEEPS}"
    )]
    DataDirectory,
    /// The voters differ. No node has started on the directory yet.
    #[display(
        "with {}{}, but {} {} requested. {KEEPS}",
        if found.is_empty() { "no voters" } else { "the voters " },
        Listed(found),
        Listed(asked),
        noun(asked.len(), "is", "are")
    )]
    Voters {
        /// The voters that are recorded, in the form of the command line. Those that are not
        /// requested come first.
        found: Vec<String>,
        /// The requested voters. Those that are not recorded come first.
        asked: Vec<String>,
    },
    /// The quorum is static, but a dynamic quorum without initial controllers was requested. No
    /// node has started on the directory yet.
    #[display("for a static quorum, but --no-initial-controllers is for a dynamic one. {KEEPS}")]
    StaticQuorum,
    /// The voters are the same, but the name of the controller listener differs.
    #[display(
        "with the controller listener name {}, but {} is requested. {KEEPS}",
        Shown(found),
        Shown(asked)
    )]
    ListenerName {
        /// The name that is recorded.
        found: String,
        /// The requested name.
        asked: String,
    },
    /// The level of a feature differs. No node has started on the directory yet.
    #[display(
        "with {}, but {} is requested. The level is not changed: use kafka-features once the \
         cluster runs.",
        feature.at(*found),
        feature.at(*asked)
    )]
    FeatureLevel {
        /// The feature.
        feature: Feature,
        /// The level that is recorded.
        found: i16,
        /// The requested level.
        asked: i16,
    },
    /// Users have no credentials in the directory.
    #[display(
        "without the requested credentials of {}. They are not added: use kafka-configs once the \
         cluster runs.",
        Listed(users)
    )]
    NoCredentials {
        /// The users and their mechanisms.
        users: Vec<String>,
    },
    /// Users have credentials in the directory, but with other passwords. If a salted password was
    /// requested, perhaps only the salt differs.
    #[display(
        "with other passwords or salts for {}. They are not changed: use kafka-configs once the \
         cluster runs.",
        Listed(users)
    )]
    OtherCredentials {
        /// The users and their mechanisms.
        users: Vec<String>,
    },
    /// Access control entries are missing.
    #[display(
        "without the requested ACLs of {}. They are not added: use kafka-acls once the cluster \
         runs.",
        Listed(principals)
    )]
    NoAccessControlEntries {
        /// The principals of the entries.
        principals: Vec<String>,
    },
    /// Records of the caller are missing.
    #[display("without {count} of the caller's records. They are not added.")]
    NoRecords {
        /// The number of the records.
        count: usize,
    },
}

impl Difference {
    /// Returns whether only formatting the directory again ends the difference.
    pub(super) const fn needs_a_format(&self) -> bool {
        matches!(
            self,
            Self::DataDirectory
                | Self::Voters { .. }
                | Self::StaticQuorum
                | Self::ListenerName { .. }
        )
    }

    pub(super) const fn code(&self) -> Code {
        match self {
            Self::Layout { .. } => Code::LayoutDiffers,
            Self::DirectoryId { .. } => Code::DirectoryIdDiffers,
            Self::DataDirectory => Code::DataDirectory,
            Self::Voters { .. } => Code::VotersDiffer,
            Self::StaticQuorum => Code::QuorumDiffers,
            Self::ListenerName { .. } => Code::ListenerNameDiffers,
            Self::FeatureLevel { .. } => Code::FeatureLevelDiffers,
            Self::NoCredentials { .. } => Code::CredentialsNotSeeded,
            Self::OtherCredentials { .. } => Code::CredentialsDiffer,
            Self::NoAccessControlEntries { .. } => Code::AccessControlEntriesNotSeeded,
            Self::NoRecords { .. } => Code::RecordsNotSeeded,
        }
    }
}

const KEEPS: &str = "The directory is not changed.";

const fn other_layout(found: Layout) -> &'static str {
    match found {
        Layout::Kafka => "for Apache Kafka, but this run is for krabka: pass --kafka-version.",
        Layout::Krabka => {
            "for krabka, so Kafka may ignore its users and feature levels. Run krabka-format doctor \
             --broker kafka on it. For a krabka node, omit --kafka-version and --kafka-layout."
        }
    }
}
