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

use super::name_list::NameList;
use crate::Code;
use crate::diagnostics::{Diagnostic, declare_rules};
use crate::features::Feature;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::shown::{Shown, noun};

pub(crate) mod compare;
mod seed;

pub(super) use compare::{Passwords, compare_with_disk};

// Each text follows "PATH was formatted".
declare_rules! {
    /// The layout differs.
    fn other_layout(found: Layout) {
        code: LayoutDiffers,
        format: Note,
        message: "{}",
        arguments: [layout_advice(found)],
    }

    /// The directory id of this node differs.
    fn other_directory_id(node_id: NodeId, found: Option<DirectoryId>, asked: DirectoryId) {
        code: DirectoryIdDiffers,
        format: Note,
        message: "with {}, but --initial-controllers has {asked} for node {node_id}. The directory \
                  keeps its id: correct the list on every node.",
        arguments: [found.map_or("no directory id".into(), |id| format!("directory id {id}"))],
        meaning: "The directory id of the formatted directory differs from the id in \
                  `--initial-controllers`.",
        advice: "Correct the list on every node.",
    }

    /// The directory has neither a file with bootstrap records nor a metadata log. A directory
    /// that was formatted as a data directory looks like this.
    fn data_directory() {
        code: DataDirectory,
        format: Note,
        message: "as a data directory, without feature levels, voters or credentials. If the \
                  metadata log is elsewhere, make that directory the metadata log directory. \
                  {NOT_CHANGED}",
    }

    /// The voters differ. The metadata log has no record yet.
    fn other_voters(found: &[String], asked: &[String]) {
        code: VotersDiffer,
        format: Note,
        message: "with {}{}, but {} {} requested. {NOT_CHANGED}",
        arguments: [
            if found.is_empty() { "no voters" } else { "the voters " },
            NameList(found),
            NameList(asked),
            noun(asked.len(), "is", "are"),
        ],
        meaning: "The directory was formatted with other voters.",
        advice: "The stored voters are unchanged. Keep the directory, which may contain data. To \
                 change the voters, use `kafka-metadata-quorum --bootstrap-controller` on the \
                 running cluster, or format new directories.",
    }

    /// The quorum is static, but a dynamic quorum without initial controllers was requested. No
    /// node has started on the directory yet.
    fn static_quorum() {
        code: QuorumDiffers,
        format: Note,
        message: "for a static quorum, but --no-initial-controllers is for a dynamic one. \
                  {NOT_CHANGED}",
        meaning: "The directory was formatted for a static quorum, and the command has \
                  `--no-initial-controllers`.",
        advice: "Leave out the flag, or format new directories.",
    }

    /// The voters are the same, but the name of the controller listener differs.
    fn other_listener_name(found: &str, asked: &str) {
        code: ListenerNameDiffers,
        format: Note,
        message: "with the controller listener name {}, but {} is requested. {NOT_CHANGED}",
        arguments: [Shown(found), Shown(asked)],
        meaning: "The directory was formatted with another controller listener name.",
        advice: "In the configuration of the broker, use the name that the directory was formatted \
                 with.",
    }

    /// The level of a feature differs. No node has started on the directory yet.
    fn other_feature_level(feature: Feature, found: i16, asked: i16) {
        code: FeatureLevelDiffers,
        format: Note,
        message: "with {}, but {} is requested. The level is not changed: use kafka-features once \
                  the cluster runs.",
        arguments: [feature.at(found), feature.at(asked)],
        meaning: "The directory was formatted with a different feature level or metadata.version.",
        advice: "Start the cluster, then change the level with `kafka-features`.",
    }

    /// Users have no credentials in the directory.
    fn no_credentials(users: &[String]) {
        code: CredentialsNotSeeded,
        format: Note,
        message: "without the requested credentials of {}. They are not added: use kafka-configs \
                  once the cluster runs.",
        arguments: [NameList(users)],
        meaning: "The formatted directory lacks the command's SCRAM credentials, or has other \
                  passwords.",
        advice: "Start the cluster, then use `kafka-configs`.",
        also_explains: [CredentialsDiffer],
    }

    /// Users have credentials in the directory, but with other passwords. If a salted password
    /// was requested, perhaps only the salt differs.
    fn other_credentials(users: &[String]) {
        code: CredentialsDiffer,
        format: Note,
        message: "with other passwords or salts for {}. They are not changed: use kafka-configs \
                  once the cluster runs.",
        arguments: [NameList(users)],
    }

    /// Access control entries are missing.
    fn no_access_control_entries(principals: &[String]) {
        code: AccessControlEntriesNotSeeded,
        format: Note,
        message: "without the requested ACLs of {}. They are not added: use kafka-acls once the \
                  cluster runs.",
        arguments: [NameList(principals)],
        meaning: "The formatted directory lacks the requested ACLs, or the records passed through \
                  the Rust API.",
        advice: "Add them to the running cluster. For ACLs, use `kafka-acls`.",
        also_explains: [RecordsNotSeeded],
    }

    /// Records of the caller are missing.
    fn no_records(count: usize) {
        code: RecordsNotSeeded,
        format: Note,
        message: "without {count} of the caller's records. They are not added.",
    }
}

/// Returns whether only reformatting the directory resolves the difference.
const fn needs_reformat(difference: &Diagnostic) -> bool {
    matches!(
        difference.code(),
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
