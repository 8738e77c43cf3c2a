//! Warns about log directories that suggest a wrong path or an unmounted disk.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::diagnostics::{MetadataLogState, NodeFacts};
use crate::filesystem::join;
use crate::format::options::RunOptions;
use crate::format::request::Request;
use crate::ids::NodeId;
use crate::layout::REMOTE_INDEX_CACHE;
use crate::log_directories::{AllowedParents, KeptContent, Survey, SurveyedDirectory};
use crate::partition_name::PartitionName;
use crate::shown::Shown;

declare_notes! {
    /// A node that has already run gets a new directory, so a disk may not be mounted.
    /// `--replaced-nodes` accepts it.
    #[note(Warning, NewDirectory)]
    fn new_directory(path: Shown<'_>, used: Shown<'_>, node_id: NodeId) =
        "{path} is not formatted, but the node has already run on {used}. If a disk is not mounted, \
         mount it before the node starts. With --strict, a new disk needs --replaced-nodes {node_id}.";

    /// The path is one level above a node's data.
    #[note(Warning, LogDirectoryBelow)]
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
    request: &Request,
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
        if let Some(warning) = check_data_below(directory) {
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
    request: &Request,
    options: &RunOptions,
    survey: &Survey,
    node: &NodeFacts,
) -> Vec<Note> {
    let node_id = request.node_id;
    let replaced = options.replaced_nodes.as_deref().unwrap_or_default();
    if replaced.contains(&node_id) {
        return Vec::new();
    }
    let mut formatted = node
        .directories
        .iter()
        .filter(|directory| directory.properties().is_some());
    let Some(used) = formatted.find(|directory| {
        directory.broker_data.is_some() || directory.bootstrap.log == Ok(MetadataLogState::Written)
    }) else {
        return Vec::new();
    };
    let directories = survey.directories.iter();
    directories
        .filter(|directory| directory.is_new())
        .map(|directory| new_directory(Shown(&directory.path), Shown(&used.path), node_id))
        .collect()
}

fn check_data_below(directory: &SurveyedDirectory) -> Option<Note> {
    let below = join(
        &directory.path,
        directory.subdirectories.log_directory.as_ref()?,
    );
    Some(data_below(Shown(&directory.path), Shown(&below)))
}

/// Returns whether a broker loads partitions from the log directory with this index.
const fn holds_partitions(request: &Request, index: usize) -> bool {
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
