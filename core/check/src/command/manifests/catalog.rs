//! Resolves references between Kubernetes objects by name. Folders such as `dev` and `prod` reuse
//! the same names, so the object in the nearest file wins.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::file::ManifestFile;
use super::object::{ManifestObject, ObjectKind, References};
use crate::discovery::input::{common_depth, folders};

/// The objects of all manifests. Objects and files are identified by their indexes.
pub(super) struct Catalog<'a> {
    pub(super) objects: Vec<ManifestObject<'a>>,
    by_name: BTreeMap<&'a str, Vec<usize>>,
    /// The folders above each file.
    folders: Vec<Vec<&'a str>>,
}

/// The closeness of two files in the directory tree. Greater is nearer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Proximity {
    is_same_file: bool,
    common_depth: usize,
    pub(super) is_same_folder: bool,
}

/// A workload with its references, including the hosts in the `ConfigMap`s and Secrets that it
/// uses.
pub(super) struct Workload<'a> {
    pub(super) object: &'a ManifestObject<'a>,
    pub(super) references: References<'a>,
    /// The indexes of its `ConfigMap`s, Secrets and PVCs.
    pub(super) data: BTreeSet<usize>,
}

impl<'a> Catalog<'a> {
    pub(super) fn new(files: &'a [ManifestFile]) -> Self {
        let mut objects = Vec::new();
        let mut by_name = BTreeMap::<_, Vec<usize>>::new();
        for (position, file) in files.iter().enumerate() {
            for yaml in file.objects() {
                let object = ManifestObject::new(position, yaml);
                by_name.entry(object.name).or_default().push(objects.len());
                objects.push(object);
            }
        }
        Self {
            objects,
            by_name,
            folders: files.iter().map(|file| folders(&file.path)).collect(),
        }
    }

    pub(super) fn folders(&self, file: usize) -> &[&'a str] {
        self.folders.get(file).map_or(&[], Vec::as_slice)
    }

    pub(super) fn proximity(&self, file: usize, other: usize) -> Proximity {
        let own = self.folders(file);
        let others = self.folders(other);
        Proximity {
            is_same_file: file == other,
            common_depth: common_depth(own, others),
            is_same_folder: own == others,
        }
    }

    fn named(
        &self,
        name: &str,
        kind: ObjectKind,
    ) -> impl Iterator<Item = (usize, &ManifestObject<'a>)> {
        let positions = self.by_name.get(name).into_iter().flatten();
        let objects = positions.filter_map(|index| Some((*index, self.objects.get(*index)?)));
        objects.filter(move |(_, object)| object.kind == kind)
    }

    /// Returns the positions of the nearest objects with a name. Several may be equally near.
    pub(super) fn find(
        &self,
        name: &str,
        kind: ObjectKind,
        referrer: &ManifestObject<'_>,
    ) -> Vec<usize> {
        // A host may lie in another namespace.
        let is_host = matches!(kind, ObjectKind::Service | ObjectKind::Workload);
        let rank = |object: &ManifestObject<'_>| {
            let is_same_namespace = referrer.may_share_namespace(object);
            (is_same_namespace || is_host).then(|| {
                (
                    is_same_namespace,
                    self.proximity(referrer.file, object.file),
                )
            })
        };
        let mut best = None;
        let mut nearest = Vec::new();
        for (position, object) in self.named(name, kind) {
            let rank = rank(object);
            if rank > best {
                best = rank;
                nearest.clear();
            }
            if rank.is_some() && rank == best {
                nearest.push(position);
            }
        }
        nearest.retain(|position| {
            let object = self.objects.get(*position);
            object.is_some_and(|object| !self.is_nearer_to_namesake(object.file, referrer))
        });
        nearest
    }

    /// Returns whether `file` is nearer to another workload with the same name as `referrer`. The
    /// file then belongs to that other environment.
    pub(super) fn is_nearer_to_namesake(&self, file: usize, referrer: &ManifestObject<'_>) -> bool {
        let own = || self.proximity(referrer.file, file);
        let namesakes = self.named(referrer.name, ObjectKind::Workload);
        let mut elsewhere = namesakes.filter(|(_, namesake)| namesake.file != referrer.file);
        referrer.file != file
            && elsewhere.any(|(_, namesake)| self.proximity(namesake.file, file) > own())
    }

    pub(super) fn workloads(&'a self) -> Vec<Workload<'a>> {
        let workloads = self.objects.iter();
        let workloads = workloads.filter(|object| object.kind == ObjectKind::Workload);
        let mut references_by_data = BTreeMap::new();
        let with_data = |object: &'a ManifestObject<'a>| {
            let mut references = object.references();
            let mut data = BTreeSet::new();
            for name in &references.data {
                for kind in [
                    ObjectKind::ConfigMap,
                    ObjectKind::Secret,
                    ObjectKind::PersistentVolumeClaim,
                ] {
                    data.extend(self.find(name, kind, object));
                }
            }
            for position in &data {
                let read = || self.objects.get(*position).map(ManifestObject::references);
                if let Some(indirect) = references_by_data.entry(*position).or_insert_with(read) {
                    references.hosts.extend(&indirect.hosts);
                    references.has_node_keywords |= indirect.has_node_keywords;
                }
            }
            Workload {
                object,
                references,
                data,
            }
        };
        workloads.map(with_data).collect()
    }
}
