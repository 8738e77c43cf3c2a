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

use super::Note;
use super::declare::declare_notes;
use super::name_list::NameList;
use crate::Code;
use crate::features::Feature;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::shown::{Shown, noun};

mod compare;
mod seed;

pub(super) use compare::{DECLARED as COMPARED, Passwords, compare_with_disk};

// Each text follows "PATH was formatted".
declare_notes! {
    /// The layout differs.
    #[note(Note, LayoutDiffers)]
    fn other_layout(found: Layout) =
        "{}", layout_advice(found);

    /// The directory id of this node differs.
    #[note(Note, DirectoryIdDiffers)]
    fn other_directory_id(node_id: NodeId, found: Option<DirectoryId>, asked: DirectoryId) =
        "with {}, but --initial-controllers has {asked} for node {node_id}. The directory keeps \
         its id: correct the list on every node.",
        found.map_or("no directory id".into(), |id| format!("directory id {id}"));

    /// The directory has neither a file with bootstrap records nor a metadata log. A directory
    /// that was formatted as a data directory looks like this.
    #[note(Note, DataDirectory)]
    fn data_directory() =
        "as a data directory, without feature levels, voters or credentials. If the metadata log \
         is elsewhere, make that directory the metadata log directory. {NOT_CHANGED}";

    /// The voters differ. The metadata log has no record yet.
    #[note(Note, VotersDiffer)]
    fn other_voters(found: &[String], asked: &[String]) =
        "with {}{}, but {} {} requested. {NOT_CHANGED}",
        if found.is_empty() { "no voters" } else { "the voters " },
        NameList(found),
        NameList(asked),
        noun(asked.len(), "is", "are");

    /// The quorum is static, but a dynamic quorum without initial controllers was requested. No
    /// node has started on the directory yet.
    #[note(Note, QuorumDiffers)]
    fn static_quorum() =
        "for a static quorum, but --no-initial-controllers is for a dynamic one. {NOT_CHANGED}";

    /// The voters are the same, but the name of the controller listener differs.
    #[note(Note, ListenerNameDiffers)]
    fn other_listener_name(found: &str, asked: &str) =
        "with the controller listener name {}, but {} is requested. {NOT_CHANGED}",
        Shown(found),
        Shown(asked);

    /// The level of a feature differs. No node has started on the directory yet.
    #[note(Note, FeatureLevelDiffers)]
    fn other_feature_level(feature: Feature, found: i16, asked: i16) =
        "with {}, but {} is requested. The level is not changed: use kafka-features once the \
         cluster runs.",
        feature.at(found),
        feature.at(asked);

    /// Users have no credentials in the directory.
    #[note(Note, CredentialsNotSeeded)]
    fn no_credentials(users: &[String]) =
        "without the requested credentials of {}. They are not added: use kafka-configs once the \
         cluster runs.",
        NameList(users);

    /// Users have credentials in the directory, but with other passwords. If a salted password
    /// was requested, perhaps only the salt differs.
    #[note(Note, CredentialsDiffer)]
    fn other_credentials(users: &[String]) =
        "with other passwords or salts for {}. They are not changed: use kafka-configs once the \
         cluster runs.",
        NameList(users);

    /// Access control entries are missing.
    #[note(Note, AccessControlEntriesNotSeeded)]
    fn no_access_control_entries(principals: &[String]) =
        "without the requested ACLs of {}. They are not added: use kafka-acls once the cluster \
         runs.",
        NameList(principals);

    /// Records of the caller are missing.
    #[note(Note, RecordsNotSeeded)]
    fn no_records(count: usize) =
        "without {count} of the caller's records. They are not added.";
}

/// Returns whether only reformatting the directory resolves the difference.
const fn needs_reformat(difference: &Note) -> bool {
    matches!(
        difference.code,
        Code::DataDirectory | Code::VotersDiffer | Code::QuorumDiffers | Code::ListenerNameDiffers
    )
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
