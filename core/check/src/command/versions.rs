//! Separates the versions of a cluster whose nodes have several files each, such as `host/before`
//! and `host/after`.
//!
//! The folders in which a node's files differ name their version. Only files of the same version are
//! compared, since any other pairing would be a guess.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::membership::Membership;
use crate::discovery::input::common_depth;

/// Files that are compared with each other.
pub(crate) struct FileCluster {
    /// The indexes of the files, in ascending order.
    pub(crate) files: Vec<usize>,
    /// False if a node has a file only in another version.
    pub(crate) may_be_whole: bool,
}

/// Splits a group of files by version. `is_complete` is true if it has a file for each controller.
pub(super) fn separate_versions(
    files: &[usize],
    is_complete: bool,
    memberships: &[Membership<'_>],
) -> Vec<FileCluster> {
    let members = files
        .iter()
        .filter_map(|file| Some((*file, memberships.get(*file)?)));
    let mut by_id = BTreeMap::<Option<&String>, Vec<&Membership<'_>>>::new();
    for (_, member) in members.clone() {
        by_id.entry(member.id.as_ref()).or_default().push(member);
    }
    let nodes = by_id.len();
    let shared = by_id
        .iter()
        .filter_map(|(id, files)| Some(((*id)?, shared_folders(files)?)));
    let shared: BTreeMap<&String, SharedFolders> = shared.collect();
    // If a controller has no file while only some nodes have two, one of those is probably its file.
    if shared.is_empty() || (!is_complete && shared.len() < nodes) {
        let files = files.to_vec();
        return Vec::from([FileCluster {
            files,
            may_be_whole: true,
        }]);
    }
    let mut by_version = BTreeMap::<&[&str], Vec<usize>>::new();
    for (file, member) in members {
        let shared = member.id.as_ref().and_then(|id| shared.get(id));
        let version = shared.map_or(&[][..], |shared| shared.strip(&member.folders));
        by_version.entry(version).or_default().push(file);
    }
    let to_cluster = |files: Vec<usize>| FileCluster {
        may_be_whole: files.len() >= nodes,
        files,
    };
    by_version.into_values().map(to_cluster).collect()
}

/// The numbers of outer and inner folders that all files of one node have in common.
struct SharedFolders {
    outer: usize,
    inner: usize,
}

impl SharedFolders {
    fn strip<'a>(&self, folders: &'a [&'a str]) -> &'a [&'a str] {
        let end = folders.len().saturating_sub(self.inner);
        folders.get(self.outer..end).unwrap_or_default()
    }
}

/// Returns `None` unless the files, which have one id, are versions of one node in different folders.
fn shared_folders(files: &[&Membership<'_>]) -> Option<SharedFolders> {
    let (first, others) = files.split_first()?;
    let folders: BTreeSet<&[&str]> = files.iter().map(|file| &*file.folders).collect();
    if folders.len() < files.len() || !others.iter().all(|other| first.is_same_node(other)) {
        return None;
    }
    let outer = others
        .iter()
        .map(|other| common_depth(&first.folders, &other.folders))
        .min()?;
    let common_end = |other: &&Membership<'_>| {
        let own = first.folders.iter().skip(outer).rev();
        let pairs = own.zip(other.folders.iter().skip(outer).rev());
        pairs.take_while(|(own, other)| own == other).count()
    };
    let inner = others.iter().map(common_end).min()?;
    Some(SharedFolders { outer, inner })
}
