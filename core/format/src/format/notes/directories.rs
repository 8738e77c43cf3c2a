//! Warns about log directories that suggest a wrong path or an unmounted disk.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::string::String;
use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::diagnostics::{MetadataLogState, NodeFacts};
use crate::filesystem::{Directory, join};
use crate::format::options::RunOptions;
use crate::format::request::CheckedRequest;
use crate::ids::NodeId;
use crate::layout::{Layout, REMOTE_INDEX_CACHE};
use crate::log_directories::{AllowedParents, KeptContent, State, Survey, SurveyedDirectory};
use crate::meta_properties::{MetaProperties, TEMPORARY_FILE_NAME};
use crate::partition_name::PartitionName;
use crate::shown::Shown;

declare_notes! {
    /// A node that has already run gets a new directory, so a disk may not be mounted.
    /// `--replaced-nodes` accepts it. For krabka, this is a warning. `kafka-storage format` looks for
    /// missing replicas instead, if it can read the metadata log.
    #[note(Refusal, NewDirectory)]
    fn new_directory(path: Shown<'_>, used: Shown<'_>, node_id: NodeId) =
        "{path} is not formatted, but the node has already run on {used}. If a disk is not mounted, \
         mount it before the node starts. For a new disk, pass --replaced-nodes {node_id}.";

    /// The path is one level above this node's data. Above another node's, this is a warning.
    #[note(Refusal, LogDirectoryBelow)]
    fn data_below(path: Shown<'_>, below: Shown<'_>) =
        "a node's data is one level below {path}, in {below}. If that is this node, use that path: \
         Kafka does not look for data there.";

    /// The directory contains `lost+found`, or another subdirectory that stops a broker.
    #[note(Warning, ForeignName)]
    fn not_a_partition(subdirectory: Shown<'_>, path: Shown<'_>) =
        "{subdirectory} is a directory whose name is not TOPIC-PARTITION, so a broker stops. For a \
         new disk, set log.dirs to a new subdirectory of {path}.";

    /// Credentials are given for a directory that already has a metadata log.
    #[note(Warning, CredentialsIgnored)]
    fn credentials_beside_log(path: Shown<'_>) =
        "the SCRAM credentials of this format have no effect, since {path} already has a metadata \
         log. Use kafka-configs once the cluster runs.";

    /// One of the log directories cannot be read, so it is left out.
    #[note(Warning, NotLookedAt)]
    fn unreadable(path: Shown<'_>) =
        "{path} cannot be read, so it is not formatted, and the node cannot use it. Fix the cause \
         above, or remove the directory from the list.";
}

/// Checks the directories of a run that formats at least one of them.
pub(super) fn check(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
    node: &NodeFacts,
) -> Vec<Note> {
    let mut warnings = check_new_disks_of_used_node(request, options, survey, node);
    for (index, directory) in survey.directories.iter().enumerate() {
        // Only `kafka-storage format` formats a directory that has other entries.
        let Some(kept) = directory.kept else {
            continue;
        };
        if let Some(warning) = check_data_below(request, directory) {
            warnings.push(warning);
        } else if holds_partitions(request, index) {
            warnings.extend(check_subdirectory_names(directory));
        }
        if kept == KeptContent::MetadataLog && request.seed.has_users() {
            warnings.push(credentials_beside_log(Shown(&directory.path)));
        }
    }
    // The cause is always printed, and krabka's specification allows only that one line. So the
    // warning is added only for `--strict`.
    if options.strict {
        let left_out = survey.unreadable();
        warnings.extend(left_out.map(|(directory, _)| unreadable(Shown(&directory.path))));
    }
    warnings
}

/// Warns about each new directory of a node that has already run, as file names show. The mount
/// point of an unmounted disk looks like a new disk, so only the operator can tell them apart.
fn check_new_disks_of_used_node(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
    node: &NodeFacts,
) -> Vec<Note> {
    let node_id = request.node_id;
    let Some(used) = used_directory(node).filter(|_| !options.is_replaced(node_id)) else {
        return Vec::new();
    };
    let directories = survey.directories.iter().enumerate();
    // An interrupted run may itself have published the used directory, after it had staged the others.
    // That must not refuse the rerun (INV-2).
    let is_staged = |directory: &SurveyedDirectory| {
        survey.unfinished_publication().is_some()
            && matches!(&directory.state, State::Interrupted(leftovers)
                if leftovers.files.iter().any(|name| name == TEMPORARY_FILE_NAME))
    };
    let new = directories.filter(|(_, directory)| directory.is_new() && !is_staged(directory));
    new.map(|(index, directory)| {
        // krabka's specification formats the rest of a mixed set, and its broker would adopt the
        // directory anyway. A sole voter's metadata log directory has refusals of its own.
        let has_own_refusal = index == 0 && request.is_sole_voter();
        new_directory(Shown(&directory.path), Shown(used), node_id)
            .refusing_only_if(request.layout == Layout::Kafka && !has_own_refusal)
    })
    .collect()
}

/// Returns a formatted directory on which the node has already run.
pub(super) fn used_directory(node: &NodeFacts) -> Option<&str> {
    let used = node.directories.iter().find(|directory| {
        let has_log = directory.bootstrap.log == Ok(MetadataLogState::Written);
        directory.properties().is_some() && (directory.broker_data.is_some() || has_log)
    })?;
    Some(&used.path)
}

fn is_of_this_node(request: &CheckedRequest, directory: &dyn Directory) -> bool {
    MetaProperties::read_for(Layout::Kafka, directory)
        .is_ok_and(|stored| request.has_ids(stored.node_id(), stored.cluster_id_text()))
}

fn check_data_below(request: &CheckedRequest, directory: &SurveyedDirectory) -> Option<Note> {
    let subdirectories = &directory.subdirectories;
    let first = subdirectories.log_directory.as_ref()?;
    let is_own = |name: &&String| {
        let below = directory.handle().map(|parent| parent.open_directory(name));
        below.is_some_and(|below| below.is_ok_and(|below| is_of_this_node(request, below.as_ref())))
    };
    let own = subdirectories.names.iter().find(is_own);
    let below = join(&directory.path, own.unwrap_or(first));
    Some(data_below(Shown(&directory.path), Shown(&below)).refusing_only_if(own.is_some()))
}

/// Returns whether a broker loads partitions from the log directory with this index.
const fn holds_partitions(request: &CheckedRequest, index: usize) -> bool {
    match request.nesting.outer {
        AllowedParents::None => true,
        AllowedParents::Metadata => index > 0,
        AllowedParents::All => false,
    }
}

/// Warns about a subdirectory that is not a partition, such as `lost+found`. A broker fails on it
/// (`LogManager.loadLogs`).
fn check_subdirectory_names(directory: &SurveyedDirectory) -> Option<Note> {
    let mut names = directory.subdirectories.names.iter();
    let name = names.find(|name| {
        *name != REMOTE_INDEX_CACHE && PartitionName::parse_as_kafka(name).is_none()
    })?;
    let subdirectory = join(&directory.path, name);
    Some(not_a_partition(
        Shown(&subdirectory),
        Shown(&directory.path),
    ))
}
