//! Groups manifest files into sets that are deployed together.
//!
//! A file is never split. Files form one set if their nodes refer to each other, or share a
//! Service. A set also *borrows* single objects that its workloads use from files that have other
//! workloads.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::filesystem::clean;

use super::catalog::{Catalog, Workload};
use super::file::{ManifestFile, Relevance};
use super::object::{ManifestObject, ObjectKind, without_ordinal};
use crate::command::disjoint_sets::DisjointSets;
use crate::container::files::{resolve, split_path};
use crate::container::yaml::Yaml;
use crate::discovery::keywords::ShortHash;

/// Manifests that are checked together.
pub(super) struct ManifestSet {
    /// The indexes of the files that belong to the set as a whole.
    pub(super) files: BTreeSet<usize>,
    /// The borrowed objects, by the index of their file.
    pub(super) borrowed: BTreeMap<usize, Vec<Yaml>>,
    /// True if the user passed the path of one of the files.
    pub(super) is_explicit: bool,
}

pub(super) fn group_into_sets(files: &[ManifestFile]) -> Vec<ManifestSet> {
    let catalog = Catalog::new(files);
    // A single file needs no search.
    let workloads = if files.len() > 1 {
        catalog.workloads()
    } else {
        Vec::new()
    };
    let is_node = |workload: &&Workload<'_>| workload.references.has_node_keywords;
    let mut search = SetSearch {
        files,
        catalog: &catalog,
        nodes: workloads
            .iter()
            .filter(is_node)
            .map(|node| node.object)
            .collect(),
        partition: DisjointSets::new(files.len()),
        used: BTreeMap::new(),
        selected: BTreeMap::new(),
    };
    for workload in &workloads {
        search.used_by(workload.object).extend(&workload.data);
    }
    for node in workloads.iter().filter(is_node) {
        search.follow_references(node);
    }
    search.add_unreferenced_services();
    search.add_kustomizations();
    search.into_sets()
}

struct SetSearch<'a> {
    files: &'a [ManifestFile],
    catalog: &'a Catalog<'a>,
    nodes: Vec<&'a ManifestObject<'a>>,
    /// The sets of files.
    partition: DisjointSets,
    /// For each file, the indexes of the objects that its workloads use.
    used: BTreeMap<usize, BTreeSet<usize>>,
    /// A cache of the nodes that each Service selects, one per file.
    selected: BTreeMap<usize, Vec<&'a ManifestObject<'a>>>,
}

impl<'a> SetSearch<'a> {
    fn used_by(&mut self, workload: &ManifestObject<'_>) -> &mut BTreeSet<usize> {
        self.used.entry(workload.file).or_default()
    }

    /// Joins the files of two workloads. Workloads with the same name are alternatives, and stay
    /// apart.
    fn join(&mut self, node: &ManifestObject<'_>, other: &ManifestObject<'_>) {
        if node.name != other.name {
            self.partition.join(node.file, other.file);
        }
    }

    fn follow_references(&mut self, node: &Workload<'a>) {
        let catalog = self.catalog;
        let object = node.object;
        for host in &node.references.hosts {
            let services = catalog.find(host, ObjectKind::Service, object);
            let mut workloads = catalog.find(host, ObjectKind::Workload, object);
            workloads.extend(catalog.find(without_ordinal(host), ObjectKind::Workload, object));
            if services.is_empty() && workloads.is_empty() {
                self.join_unparsed(host, object);
                self.join_unparsed(without_ordinal(host), object);
            }
            for other in workloads
                .iter()
                .filter_map(|index| catalog.objects.get(*index))
            {
                self.join(object, other);
            }
            for service in services {
                if self.used_by(object).insert(service) {
                    for other in self.selected_by(service) {
                        self.join(object, other);
                    }
                }
            }
        }
        for name in &node.references.data {
            let mut data = node
                .data
                .iter()
                .filter_map(|index| catalog.objects.get(*index));
            if !data.any(|found| found.name == *name) {
                self.join_unparsed(name, object);
            }
        }
        // Add other objects with these names from the same folder: an autoscaler, or an object
        // whose kind is misspelt.
        let references = &node.references;
        let names = references.hosts.iter().chain(&references.data);
        for name in names.chain([&object.name]) {
            let mut others = catalog.find(name, ObjectKind::Other, object);
            others.retain(|index| {
                let other = catalog.objects.get(*index);
                other.is_some_and(|other| catalog.proximity(object.file, other.file).is_same_folder)
            });
            self.used_by(object).extend(others);
        }
    }

    /// Joins the nearest unparsable file that may define `name`, so that its syntax error explains
    /// the missing object.
    fn join_unparsed(&mut self, name: &str, node: &ManifestObject<'_>) {
        let hash = ShortHash::new(name.as_bytes());
        let catalog = self.catalog;
        let files = self.files.iter().enumerate();
        let candidates = files.filter(|(index, file)| {
            file.unparsed_names.contains(&hash) && !catalog.is_nearer_to_namesake(*index, node)
        });
        if let Some((index, _)) =
            candidates.max_by_key(|(index, _)| catalog.proximity(node.file, *index))
        {
            self.partition.join(node.file, index);
        }
    }

    /// Returns the nearest nodes that the Service at `position` selects.
    fn selected_by(&mut self, position: usize) -> Vec<&'a ManifestObject<'a>> {
        let catalog = self.catalog;
        let nodes = &self.nodes;
        let nearest = || {
            let Some(service) = catalog.objects.get(position) else {
                return Vec::new();
            };
            let proximity = |node: &ManifestObject<'_>| catalog.proximity(service.file, node.file);
            let selected = nodes.iter().copied().filter(|node| service.selects(node));
            let mut selected: Vec<&ManifestObject<'_>> = selected.collect();
            let best = selected.iter().map(|node| proximity(node)).max();
            selected.retain(|node| Some(proximity(node)) == best);
            selected.dedup_by_key(|node| node.file);
            selected
        };
        self.selected
            .entry(position)
            .or_insert_with(nearest)
            .clone()
    }

    /// Adds the Services that select a node, although no node names them.
    fn add_unreferenced_services(&mut self) {
        let catalog = self.catalog;
        let referenced: BTreeSet<usize> = self.used.values().flatten().copied().collect();
        for (position, object) in catalog.objects.iter().enumerate() {
            if object.kind != ObjectKind::Service || referenced.contains(&position) {
                continue;
            }
            for node in self.selected_by(position) {
                if !catalog.is_nearer_to_namesake(object.file, node) {
                    self.used_by(node).insert(position);
                }
            }
        }
    }

    /// Adds the kustomizations that list the file of a node or its folder, and those that list
    /// them.
    fn add_kustomizations(&mut self) {
        let files = self.files;
        let objects = &self.catalog.objects;
        let path_of =
            |object: &ManifestObject<'_>| files.get(object.file).map_or("", |file| &file.path);
        let folder_of = |object: &ManifestObject<'_>| clean(split_path(path_of(object)).0);
        let mut kustomizations_by_resource = BTreeMap::<String, Vec<usize>>::new();
        for (position, object) in objects.iter().enumerate() {
            if object.kind == ObjectKind::Kustomization {
                let folder = folder_of(object);
                for path in object.resources().into_iter().chain(["."]) {
                    kustomizations_by_resource
                        .entry(resolve(&folder, path))
                        .or_default()
                        .push(position);
                }
            }
        }
        if kustomizations_by_resource.is_empty() {
            return;
        }
        for node in self.nodes.clone() {
            let mut pending = Vec::from([clean(path_of(node)), folder_of(node)]);
            while let Some(path) = pending.pop() {
                for position in kustomizations_by_resource.get(&path).into_iter().flatten() {
                    if self.used_by(node).insert(*position) {
                        pending.extend(objects.get(*position).map(folder_of));
                    }
                }
            }
        }
    }

    fn into_sets(mut self) -> Vec<ManifestSet> {
        let objects = &self.catalog.objects;
        let workloads = objects
            .iter()
            .filter(|object| object.kind == ObjectKind::Workload);
        let with_workload: BTreeSet<usize> = workloads.map(|workload| workload.file).collect();
        let with_node: BTreeSet<usize> = self.nodes.iter().map(|node| node.file).collect();
        let relevance = |file: &usize| self.files.get(*file).map(|file| file.relevance);
        let mut sets = BTreeMap::new();
        let mut absorbed = BTreeSet::new();
        for (root, files) in self.partition.sets() {
            let relevance = files.iter().filter_map(relevance).max();
            let has_node = files.iter().any(|file| with_node.contains(file));
            if !has_node && relevance == Some(Relevance::MayBeReferenced) {
                continue;
            }
            let used = files.iter().filter_map(|file| self.used.get(file));
            let used: BTreeSet<usize> = used.flatten().copied().collect();
            let mut set = ManifestSet {
                files: files.into_iter().collect(),
                borrowed: BTreeMap::new(),
                is_explicit: relevance == Some(Relevance::Explicit),
            };
            for object in used.into_iter().filter_map(|index| objects.get(index)) {
                if !with_workload.contains(&object.file) {
                    set.files.insert(object.file);
                    absorbed.extend(has_node.then_some(object.file));
                } else if !set.files.contains(&object.file) {
                    let borrowed = set.borrowed.entry(object.file).or_default();
                    borrowed.push(object.yaml.clone());
                }
            }
            sets.insert(root, set);
        }
        // A file that another set has absorbed needs no set of its own.
        sets.retain(|root, _| !absorbed.contains(root));
        sets.into_values().collect()
    }
}
