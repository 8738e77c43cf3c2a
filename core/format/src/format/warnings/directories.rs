//! The warnings that follow from the state of the log directories.

use alloc::format;
use alloc::vec::Vec;

use super::warning;
use crate::Code;
use crate::diagnostics::{Depth, MetadataLog, NodeFacts};
use crate::filesystem::join;
use crate::format::notes::Note;
use crate::format::options::RunOptions;
use crate::format::request::Request;
use crate::layout::REMOTE_INDEX_CACHE;
use crate::log_directories::{Kept, Outer, Survey, SurveyedDirectory};
use crate::partition_name::PartitionName;
use crate::shown::Shown;

/// Checks the directories of a run that formats at least one of them.
pub(super) fn check(request: &Request, options: &RunOptions, survey: &Survey) -> Vec<Note> {
    let mut warnings = new_on_used_node(request, options, survey);
    for (index, directory) in survey.directories.iter().enumerate() {
        // Only `kafka-storage format` formats a directory that has other entries.
        let Some(kept) = directory.kept else {
            continue;
        };
        if let Some(warning) = above_the_data(directory) {
            warnings.push(warning);
        } else if holds_partitions(request, index) {
            warnings.extend(foreign_subdirectory(directory));
        }
        if kept == Kept::MetadataLog && request.seed.has_users() {
            let message = format!(
                "the SCRAM credentials of this format have no effect, since {} already has a \
                 metadata log. Use kafka-configs once the cluster runs.",
                Shown(&directory.path)
            );
            warnings.push(warning(Code::CredentialsIgnored, message));
        }
    }
    warnings.extend(other_owner(survey));
    warnings
}

/// The mount point of an unmounted disk looks like a new disk, so only the operator can tell them
/// apart. File names show whether the node has run: the metadata log is not read.
fn new_on_used_node(request: &Request, options: &RunOptions, survey: &Survey) -> Vec<Note> {
    let node_id = request.node_id;
    let replaced = options.replaced_nodes.as_deref().unwrap_or_default();
    if replaced.contains(&node_id) {
        return Vec::new();
    }
    let node = NodeFacts::observe(survey, Depth::Names);
    let Some(used) = node.directories.iter().find(|directory| {
        directory.broker_data.is_some() || directory.bootstrap.log == Ok(MetadataLog::Written)
    }) else {
        return Vec::new();
    };
    let warn = |directory: &SurveyedDirectory| {
        let message = format!(
            "{} is not formatted, but the node has already run on {}. If a disk is not mounted, mount \
             it before the node starts. With --strict, a new disk needs --replaced-nodes {node_id}.",
            Shown(&directory.path),
            Shown(&used.path)
        );
        warning(Code::NewDirectory, message)
    };
    let directories = survey.directories.iter();
    directories
        .filter(|directory| directory.is_new())
        .map(warn)
        .collect()
}

fn above_the_data(directory: &SurveyedDirectory) -> Option<Note> {
    let below = join(
        &directory.path,
        directory.subdirectories.log_directory.as_ref()?,
    );
    let message = format!(
        "a node's data is one level below {}, in {}. If that is this node, use that path: Kafka does \
         not look for data there.",
        Shown(&directory.path),
        Shown(&below)
    );
    Some(warning(Code::LogDirectoryBelow, message))
}

/// Returns whether a broker loads partitions from the log directory with this index.
const fn holds_partitions(request: &Request, index: usize) -> bool {
    match request.nesting.outer {
        Outer::None => true,
        Outer::Metadata => index > 0,
        Outer::All => false,
    }
}

/// A broker stops on a subdirectory that is not a partition, such as `lost+found`
/// (`LogManager.loadLogs`).
fn foreign_subdirectory(directory: &SurveyedDirectory) -> Option<Note> {
    let mut names = directory.subdirectories.names.iter();
    let name = names.find(|name| {
        *name != REMOTE_INDEX_CACHE && PartitionName::parse_as_kafka(name).is_none()
    })?;
    let message = format!(
        "{} is a directory whose name is not TOPIC-PARTITION, so a broker stops. For a new disk, set \
         log.dirs to a new subdirectory of {}.",
        Shown(&join(&directory.path, name)),
        Shown(&directory.path)
    );
    Some(warning(Code::ForeignName, message))
}

/// Formatted directories count too: their owner is the node's user, even if an added disk still
/// belongs to root.
fn other_owner(survey: &Survey) -> Option<Note> {
    survey.directories.iter().find_map(|directory| {
        let (_, opened) = directory.opened.as_ref()?;
let owner = opened.other_owner?;
        let message = format!(
            "the volume of {} belongs to {owner}, who cannot write the files of this format. Run the \
             format as the node's user, or chown the new directories before the node starts.",
            Shown(&directory.path)
        );
        Some(warning(Code::OwnerMismatch, message))
    })
}
