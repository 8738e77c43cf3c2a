//! Finds the old directory that each new log directory has, and the old cluster of each new one.
//!
//! Volumes are paired by name. Several machines or environments may use one name, so the best match of
//! the nodes decides among equal names, and no directory is paired twice.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::version::{Node, Version};
use crate::container::files::split_path;
use crate::container::volume::{Location, Volume};
use crate::deployed::LogDirectory;

/// A log directory of a node. Its number is 0 for the metadata log directory.
#[derive(Clone, Copy, derive_more::Deref)]
pub(super) struct Directory<'a> {
    pub(super) node: &'a Node,
    pub(super) number: usize,
    #[deref]
    facts: &'a LogDirectory,
}

type DirectoryKey = (usize, usize);

impl<'a> Directory<'a> {
    pub(super) fn all_of(node: &'a Node) -> impl Iterator<Item = Self> {
        let numbered = node.directories.iter().enumerate();
        numbered.map(move |(number, facts)| Self {
            node,
            number,
            facts,
        })
    }

    pub(super) fn metadata_of(node: &'a Node) -> Option<Self> {
        Self::all_of(node).next()
    }

    const fn key(self) -> DirectoryKey {
        (self.node.index, self.number)
    }
}

/// What two nodes have in common, from the best match to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Match {
    Everything,
    FileAndName,
    File,
    Name,
    Id,
}

#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct MatchKey<'a> {
    file: Option<&'a str>,
    name: Option<&'a str>,
    id: Option<i32>,
    cluster_id: Option<&'a str>,
}

fn cluster_id(node: &Node) -> Option<&str> {
    node.cluster_id.as_ref().map(|id| id.value.as_str())
}

impl Match {
    const ALL: [Self; 5] = [
        Self::Everything,
        Self::FileAndName,
        Self::File,
        Self::Name,
        Self::Id,
    ];

    fn key(self, node: &Node) -> MatchKey<'_> {
        let file = Some(node.origin.as_str());
        let name = node.name.as_deref();
        // Only its id tells a line of flags from the other lines of its file.
        let id = (name.is_none() && node.config.is_none()).then_some(node.id);
        let empty = MatchKey::default();
        match self {
            Self::Everything => MatchKey {
                file,
                name,
                id: Some(node.id),
                cluster_id: cluster_id(node),
            },
            Self::FileAndName => MatchKey {
                file,
                name,
                id,
                ..empty
            },
            Self::File => MatchKey { file, id, ..empty },
            Self::Name => MatchKey {
                name: name.or(Some(split_path(&node.origin).1)),
                id,
                ..empty
            },
            Self::Id => MatchKey {
                id: Some(node.id),
                ..empty
            },
        }
    }

    /// In another file, a name without a project, namespace or machine may be that of another cluster.
    fn accepts(self, old: Directory<'_>, new: Directory<'_>) -> bool {
        let is_unique = match old.location.as_ref().map(|it| &it.volume) {
            Some(Volume::Docker(_) | Volume::Server(_) | Volume::BesideFiles) => true,
            Some(Volume::Claim { namespace, .. }) => namespace.is_some(),
            Some(
                Volume::OfProject(_)
                | Volume::Machine
                | Volume::WorkingDirectory
                | Volume::Described(_),
            )
            | None => false,
        };
        let ids = cluster_id(old.node).zip(cluster_id(new.node));
        self <= Self::File || is_unique || ids.is_none_or(|(old, new)| old == new)
    }
}

pub(super) struct Pairing<'a> {
    old_by_new: BTreeMap<DirectoryKey, Directory<'a>>,
    new_by_old: BTreeMap<DirectoryKey, Directory<'a>>,
    /// The old directories that may or may not be the new ones, by the new ones.
    possible: BTreeMap<DirectoryKey, Directory<'a>>,
    /// The old directories that no new node has as a log directory, in their order.
    unpaired: Vec<Directory<'a>>,
}

impl<'a> Pairing<'a> {
    pub(super) fn new(old: &'a Version, new: &'a Version) -> Self {
        let persistent = |version: &'a Version| -> Vec<Directory<'a>> {
            let all = version.nodes.iter().flat_map(Directory::all_of);
            all.filter(|directory| directory.location.is_some())
                .collect()
        };
        let mut pairing = Self {
            old_by_new: BTreeMap::new(),
            new_by_old: BTreeMap::new(),
            possible: BTreeMap::new(),
            unpaired: persistent(old),
        };
        let mut empty = persistent(new);
        for level in Match::ALL {
            pairing.pair(level, &mut empty);
        }
        for new in empty {
            let may_be = |old: &Directory<'_>| {
                let locations = old.location.as_ref().zip(new.location.as_ref());
                old.node.id == new.node.id && locations.is_some_and(|(old, new)| old.may_be(new))
            };
            if let Some(position) = pairing.unpaired.iter().position(may_be) {
                pairing
                    .possible
                    .insert(new.key(), pairing.unpaired.remove(position));
            }
        }
        pairing
    }

    fn pair(&mut self, level: Match, empty: &mut Vec<Directory<'a>>) {
        let key = |it: Directory<'a>| (it.facts.location.as_ref(), level.key(it.node));
        let mut candidates = BTreeMap::<_, VecDeque<Directory<'a>>>::new();
        for old in &self.unpaired {
            candidates.entry(key(*old)).or_default().push_back(*old);
        }
        let mut taken = BTreeSet::new();
        empty.retain(|new| {
            let queue = candidates.get_mut(&key(*new));
            let Some(old) = queue.and_then(|it| it.pop_front_if(|old| level.accepts(*old, *new)))
            else {
                return true;
            };
            taken.insert(old.key());
            if has_moved_project(old, *new) {
                self.possible.insert(new.key(), old);
            } else {
                self.old_by_new.insert(new.key(), old);
                self.new_by_old.insert(old.key(), *new);
            }
            false
        });
        self.unpaired.retain(|old| !taken.contains(&old.key()));
    }

    /// Returns the old directory that a new one is.
    pub(super) fn old(&self, new: Directory<'_>) -> Option<Directory<'a>> {
        self.old_by_new.get(&new.key()).copied()
    }

    pub(super) fn new_of(&self, old: Directory<'_>) -> Option<Directory<'a>> {
        self.new_by_old.get(&old.key()).copied()
    }

    /// Returns the old directory that a new one may be.
    pub(super) fn possible_old(&self, new: Directory<'_>) -> Option<Directory<'a>> {
        self.possible.get(&new.key()).copied()
    }

    pub(super) fn is_unpaired(&self, old: Directory<'_>) -> bool {
        self.unpaired
            .binary_search_by_key(&old.key(), |it| it.key())
            .is_ok()
    }

    /// Returns the node's former log directories that are now inside a new one, with their paths there.
    pub(super) fn nested_in(
        &self,
        new: Directory<'a>,
    ) -> impl Iterator<Item = (Directory<'a>, &'a str)> {
        let own = self
            .unpaired
            .iter()
            .filter(move |old| old.node.id == new.node.id);
        own.filter_map(move |old| {
            let inner: &'a Location = old.facts.location.as_ref()?;
            Some((*old, inner.path_below(new.location.as_ref()?)?))
        })
    }

    /// Returns the old node whose directories a new node has, by preference its metadata log directory.
    pub(super) fn former_node(&self, new: &'a Node) -> Option<&'a Node> {
        let former = |new| {
            self.old(new)
                .or_else(|| Some(self.nested_in(new).next()?.0))
        };
        Directory::all_of(new).find_map(former).map(|old| old.node)
    }

    /// Returns the index of the old cluster that each new one continues, or replaces.
    pub(super) fn predecessors(&self, old: &Version, new: &'a Version) -> BTreeMap<usize, usize> {
        let mut predecessors = BTreeMap::new();
        let mut continued = BTreeSet::new();
        for directory in new.nodes.iter().flat_map(Directory::all_of) {
            if let Some(former) = self.old(directory).or(self.possible_old(directory)) {
                predecessors
                    .entry(directory.node.cluster)
                    .or_insert(former.node.cluster);
                let is_voter = directory.node.may_vote();
                continued.extend(is_voter.then_some(former.node.cluster));
            }
        }
        let same_file = |old: &Node, new: &Node| old.origin == new.origin;
        let same_id = |old: &Node, new: &Node| {
            cluster_id(old).is_some() && cluster_id(old) == cluster_id(new)
        };
        let same_both = |old: &Node, new: &Node| old.origin == new.origin && old.name == new.name;
        for is_same in [same_both, same_id, same_file] {
            for node in &new.nodes {
                let is_replaced =
                    |old: &&Node| !continued.contains(&old.cluster) && is_same(old, node);
                if !predecessors.contains_key(&node.cluster)
                    && let Some(former) = old.nodes.iter().find(is_replaced)
                {
                    predecessors.insert(node.cluster, former.cluster);
                    continued.insert(former.cluster);
                }
            }
        }
        predecessors
    }
}

/// Compose names a project after its folder, unless the command line names it.
fn has_moved_project(old: Directory<'_>, new: Directory<'_>) -> bool {
    let is_unnamed = matches!(
        &old.location,
        Some(Location {
            volume: Volume::OfProject(_),
            ..
        })
    );
    is_unnamed && old.node.folder != new.node.folder
}
