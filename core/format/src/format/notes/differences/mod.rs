//! The comparison of a request with a formatted metadata log directory. The directory is
//! left as it is, so the request has no effect on it.
//!
//! Except for the layout, only requested values are compared: a later release may have other
//! defaults. Levels and voters can change while a cluster runs, so they are compared only while the
//! metadata log has no record.
//!
//! Differences are notes, never warnings. The run does not write these values, and the cluster may
//! have changed them since, so they must not make `--strict` refuse a disk that is added later.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::declare::note_enum;
use super::name_list::NameList;
use crate::features::Feature;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::shown::{Shown, noun};

mod compare;
mod seed;

pub(super) use compare::{DECLARED, Passwords, compare_with_disk};

note_enum! {
    /// A difference between a formatted metadata log directory and the request. Its text fits after
    /// "the directory was formatted".
    #[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
    #[non_exhaustive]
    pub enum Difference {
        /// The layout differs.
        #[note(Note, LayoutDiffers)]
        #[display("{}", layout_advice(*found))]
        Layout {
            /// The layout that the directory has.
            found: Layout,
            /// The requested layout.
            asked: Layout,
        },
        /// The directory id of this node differs.
        #[note(Note, DirectoryIdDiffers)]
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
        /// The directory has neither a file with bootstrap records nor a metadata log. A directory
        /// that was formatted as a data directory looks like this.
        #[note(Note, DataDirectory)]
        #[display(
            "as a data directory, without feature levels, voters or credentials. If the metadata log \
             is elsewhere, make that directory the metadata log directory. {NOT_CHANGED}"
        )]
        DataDirectory,
        /// The voters differ. The metadata log has no record yet.
        #[note(Note, VotersDiffer)]
        #[display(
            "with {}{}, but {} {} requested. {NOT_CHANGED}",
            if found.is_empty() { "no voters" } else { "the voters " },
            NameList(found),
            NameList(asked),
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
        #[note(Note, QuorumDiffers)]
        #[display(
            "for a static quorum, but --no-initial-controllers is for a dynamic one. {NOT_CHANGED}"
        )]
        StaticQuorum,
        /// The voters are the same, but the name of the controller listener differs.
        #[note(Note, ListenerNameDiffers)]
        #[display(
            "with the controller listener name {}, but {} is requested. {NOT_CHANGED}",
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
        #[note(Note, FeatureLevelDiffers)]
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
        #[note(Note, CredentialsNotSeeded)]
        #[display(
            "without the requested credentials of {}. They are not added: use kafka-configs once the \
             cluster runs.",
            NameList(users)
        )]
        NoCredentials {
            /// The users and their mechanisms.
            users: Vec<String>,
        },
        /// Users have credentials in the directory, but with other passwords. If a salted password
        /// was requested, perhaps only the salt differs.
        #[note(Note, CredentialsDiffer)]
        #[display(
            "with other passwords or salts for {}. They are not changed: use kafka-configs once the \
             cluster runs.",
            NameList(users)
        )]
        OtherCredentials {
            /// The users and their mechanisms.
            users: Vec<String>,
        },
        /// Access control entries are missing.
        #[note(Note, AccessControlEntriesNotSeeded)]
        #[display(
            "without the requested ACLs of {}. They are not added: use kafka-acls once the cluster \
             runs.",
            NameList(principals)
        )]
        NoAccessControlEntries {
            /// The principals of the entries.
            principals: Vec<String>,
        },
        /// Records of the caller are missing.
        #[note(Note, RecordsNotSeeded)]
        #[display("without {count} of the caller's records. They are not added.")]
        NoRecords {
            /// The number of the records.
            count: usize,
        },
    }
}

impl Difference {
    /// Returns whether only reformatting the directory resolves the difference.
    pub(super) const fn needs_reformat(&self) -> bool {
        matches!(
            self,
            Self::DataDirectory
                | Self::Voters { .. }
                | Self::StaticQuorum
                | Self::ListenerName { .. }
        )
    }
}

const NOT_CHANGED: &str = "The directory is not changed.";

const fn layout_advice(found: Layout) -> &'static str {
    match found {
        Layout::Kafka => "for Apache Kafka, but this run is for krabka: pass --kafka-version.",
        Layout::Krabka => {
            "for krabka, so Kafka may ignore its users and feature levels. Run krabka-format doctor \
             --broker kafka on it. Format a krabka node with krabka-format --krabka-version."
        }
    }
}
