//! Carries out the decisions of [`check`](super::check).

use alloc::string::String;
use alloc::vec::Vec;

use super::check::{Boot, UsableDirectory};
use super::error::{BootError, UnusableDirectory};
use super::findings::Findings;
use crate::filesystem::{Durability, ErrorKind};
use crate::ids::{ClusterId, DirectoryId, NodeId};
use crate::log_directories::{
    Executor, Progress, ProgressListener, StepError, classify_concurrent_change,
    sync_formatted_directory,
};

/// A node whose log directories are ready.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Node {
    /// The id of the cluster.
    pub cluster_id: ClusterId,
    /// The id of the node.
    pub node_id: NodeId,
    /// The directories that the node can use, the metadata log directory first. Each has a
    /// `meta.properties` with these ids.
    pub directories: Vec<LogDirectory>,
    /// The directories that the node starts without.
    pub unusable: Vec<UnusableDirectory>,
    /// [`Durability::Durable`] if all of `directories` are on stable storage.
    pub durability: Durability,
}

/// One log directory that is ready.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct LogDirectory {
    /// The path, in the first spelling that was given.
    pub path: String,
    /// The directory id.
    pub directory_id: DirectoryId,
}

impl Boot {
    /// Calls [`apply`] with a closure, whose parameter then needs no type.
    ///
    /// # Errors
    /// Those of [`apply`].
    pub fn apply(
        &self,
        findings: &Findings,
        mut on_progress: &mut dyn FnMut(&Progress),
    ) -> Result<Node, BootError> {
        apply(self, findings, &mut on_progress)
    }
}

/// Makes the log directories ready for the broker.
///
/// Writes each missing `meta.properties`, and replaces each one that lacks a `directory.id`. The
/// others are synced, since the run that wrote them may have failed at its last sync. `listener` is
/// notified before each file is written.
///
/// If a write or a sync fails in a data directory, the node starts without that directory. If the
/// disk is not the cause, as with a lock or a change by another process, the boot fails instead.
///
/// Each directory that is written to is locked first. If it existed before, it stays locked until
/// the findings are dropped.
///
/// # Errors
/// [`BootError::MetadataLogDirectory`], [`BootError::Unreachable`],
/// [`BootError::ConcurrentChange`].
pub fn apply(
    boot: &Boot,
    findings: &Findings,
    listener: &mut dyn ProgressListener,
) -> Result<Node, BootError> {
    let mut executor = Executor::new(&findings.survey, &boot.places);
    let mut node = Node {
        cluster_id: boot.cluster_id,
        node_id: boot.node_id,
        directories: Vec::new(),
        unusable: boot.unusable.clone(),
        durability: Durability::Durable,
    };
    for directory in &boot.directories {
        match make_ready(directory, findings, &mut executor, listener) {
            Ok(Durability::BestEffort) => node.durability = Durability::BestEffort,
            Ok(Durability::Durable) => {}
            Err(StepError::File(error)) if error.fault.kind.is_process_level() => {
                return Err(BootError::Unreachable(error));
            }
            // Another process has locked the directory, so nothing is wrong with its disk.
            Err(StepError::Overtaken(error)) if error.fault.kind == ErrorKind::Busy => {
                return Err(BootError::Unreachable(error));
            }
            // Another process has changed the directory, so nothing is wrong with its disk either.
            Err(
                error @ (StepError::Overtaken(_)
                | StepError::Replaced { .. }
                | StepError::Formatted { .. }),
            ) if directory.index > 0 => return Err(BootError::ConcurrentChange(error)),
            Err(error) => {
                let path = directory.path.clone();
                let cause = error.into();
                if directory.index == 0 {
                    return Err(BootError::MetadataLogDirectory { path, cause });
                }
                node.unusable.push(UnusableDirectory { path, cause });
                continue;
            }
        }
        node.directories.push(LogDirectory {
            path: directory.path.clone(),
            directory_id: directory.directory_id,
        });
    }
    Ok(node)
}

fn make_ready<'a>(
    directory: &'a UsableDirectory,
    findings: &Findings,
    executor: &mut Executor<'a>,
    listener: &mut dyn ProgressListener,
) -> Result<Durability, StepError> {
    if let Some(change) = &directory.change {
        for step in &change.steps {
            executor
                .execute(step, &[], listener)
                .map_err(classify_concurrent_change)?;
        }
        return Ok(executor.durability());
    }
    match findings.survey.directories.get(directory.index) {
        Some(surveyed) => sync_formatted_directory(surveyed),
        None => Ok(Durability::Durable),
    }
}
