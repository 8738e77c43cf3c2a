//! Finds the object that a name stands for. Folders such as `dev` and `prod` have the same names, so
//! the nearest object counts.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::file::ManifestFile;
use super::object::{ManifestObject, References, Role};
use crate::discovery::input::{common_depth, folders};

pub(super) struct Catalog<'a> {
    pub(super) objects: Vec<ManifestObject<'a>>,
    by_name: BTreeMap<&'a str, Vec<usize>>,
    /// The folders above each file.
    folders: Vec<Vec<&'a str>>,
}

/// How near two files are. Greater is nearer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Nearness {
    is_same_file: bool,
    common_depth: usize,
    pub(super) is_same_folder: bool,
}

/// A workload, with all that it and its data name.
pub(super) struct Workload<'a> {
    pub(super) object: &'a ManifestObject<'a>,
    pub(super) references: References<'a>,
    /// The positions of its `ConfigMap`s, Secrets and claims.
    pub(super) data: BTreeSet<usize>,
}

impl<'a> Catalog<'a> {
    pub(super) fn of(files: &'a [ManifestFile]) -> Self {
        let (mut objects, mut by_name) = (Vec::new(), BTreeMap::<_, Vec<usize>>::new());
        for (position, file) in files.iter().enumerate() {
            for yaml in file.objects() {
                let object = ManifestObject::of(position, yaml);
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

    pub(super) fn nearness(&self, file: usize, other: usize) -> Nearness {
        let (own, others) = (self.folders(file), self.folders(other));
        Nearness {
            is_same_file: file == other,
            common_depth: common_depth(own, others),
            is_same_folder: own == others,
        }
    }

    fn named(&self, name: &str, role: Role) -> impl Iterator<Item = (usize, &ManifestObject<'a>)> {
        let positions = self.by_name.get(name).into_iter().flatten();
        let objects = positions.filter_map(|at| Some((*at, self.objects.get(*at)?)));
        objects.filter(move |(_, object)| object.role == role)
    }

    /// Returns the positions of the nearest objects with a name. Several may be equally near.
    pub(super) fn find(&self, name: &str, role: Role, user: &ManifestObject<'_>) -> Vec<usize> {
        // A host may lie in another namespace.
        let is_host = matches!(role, Role::Service | Role::Workload);
        let rank = |object: &ManifestObject<'_>| {
            let is_inside = user.may_share_namespace(object);
            (is_inside || is_host).then(|| (is_inside, self.nearness(user.file, object.file)))
        };
        let (mut best, mut nearest) = (None, Vec::new());
        for (position, object) in self.named(name, role) {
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
            object.is_some_and(|object| !self.is_of_twin(object.file, user))
        });
        nearest
    }

    /// Returns whether a file is nearer to another workload with the name of `user`.
    pub(super) fn is_of_twin(&self, file: usize, user: &ManifestObject<'_>) -> bool {
        let own = || self.nearness(user.file, file);
        let twins = self.named(user.name, Role::Workload);
        let mut elsewhere = twins.filter(|(_, twin)| twin.file != user.file);
        user.file != file && elsewhere.any(|(_, twin)| self.nearness(twin.file, file) > own())
    }

    pub(super) fn workloads(&'a self) -> Vec<Workload<'a>> {
        let workloads = self.objects.iter();
        let workloads = workloads.filter(|object| object.role == Role::Workload);
        let mut of_data = BTreeMap::new();
        let with_data = |object: &'a ManifestObject<'a>| {
            let (mut references, mut data) = (object.references(), BTreeSet::new());
            for name in &references.data {
                for role in [Role::ConfigMap, Role::Secret, Role::Claim] {
                    data.extend(self.find(name, role, object));
                }
            }
            for position in &data {
                let read = || self.objects.get(*position).map(ManifestObject::references);
                if let Some(more) = of_data.entry(*position).or_insert_with(read) {
                    references.hosts.extend(&more.hosts);
                    references.has_marks_of_a_node |= more.has_marks_of_a_node;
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
