//! Checks that no two nodes use the same log directory on a shared volume.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::properties::storage::Storage;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::member::{Member, StoredDirectory};
use crate::container::mounts::Mounts;

declare_rules! {
    fn directory_shared(path: &str, other: &str) {
        name: "deployment/directory-shared",
        code: DirectoryShared,
        check: Error,
        message: "{path} is also a log directory of {other} on a shared volume, so only one of \
                  the nodes starts.",
        help: "Give each node its own volume.",
    }

    fn replicas_share_directory(path: &str) {
        name: "deployment/replicas-share-directory",
        code: DirectoryShared,
        check: Error,
        message: "all replicas share the directory {path} on one volume, so only one of them \
                  starts.",
        help: "Give each node its own volume.",
    }
}

/// Returns the log directories of a node that are on identifiable storage.
pub(super) fn stored_directories(storage: &Storage, mounts: &Mounts) -> Vec<StoredDirectory> {
    let mut directories = Vec::<StoredDirectory>::new();
    for named in storage.named_paths() {
        let is_first = |first: &StoredDirectory| first.path == named.path;
        // By default, the metadata log is in the first log directory.
        if let Some(storage) = mounts.storage_id(named.path)
            && !directories.first().is_some_and(is_first)
        {
            directories.push(StoredDirectory {
                storage,
                path: named.path.into(),
                key: named.key,
            });
        }
    }
    directories
}

/// Reports each node that shares a log directory with an earlier node, even of another cluster.
///
/// The second node to start fails on the other's node id in `meta.properties`, or on its lock
/// (`MetaPropertiesEnsemble.verify`, `LogManager.lockLogDirs`).
pub(super) fn check_shared_directories(members: &[Member]) -> Vec<Diagnostic> {
    let mut members_by_directory = BTreeMap::<&str, Vec<&Member>>::new();
    let mut findings = Vec::new();
    for member in members {
        for StoredDirectory { storage, path, key } in &member.directories {
            let earlier = members_by_directory.entry(storage).or_default();
            let runs_together = |other: &&&Member| {
                let is_itself = core::ptr::eq(**other, member);
                !is_itself
                    && other
                        .placement
                        .profiles
                        .may_run_with(&member.placement.profiles)
            };
            if let Some(other) = earlier.iter().find(runs_together) {
                let place = other.node.place(key);
                let problem = if other.node.workload() == member.node.workload() {
                    replicas_share_directory(path)
                } else {
                    directory_shared(path, other.node.name())
                };
                findings.push(member.node.finding(key, problem).contradicted_by(place));
            }
            earlier.push(member);
        }
    }
    findings
}
