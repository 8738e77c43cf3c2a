//! Tells apart the sets of manifests that are applied together.
//!
//! A file is never split. Files are one set if their nodes name each other, or share a Service. A set
//! borrows the objects that its workloads name from other files.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::clean;

use super::catalog::{Catalog, Workload};
use super::file::{ManifestFile, Reason};
use super::object::{ManifestObject, Role, without_ordinal};
use crate::command::partition::DisjointSets;
use crate::container::files::{resolve, split_path};
use crate::container::yaml::Yaml;
use crate::discovery::marks::ShortHash;

/// The manifests of one check of Kubernetes.
pub(super) struct Set {
    /// The positions of the files that are taken as a whole.
    pub(super) files: BTreeSet<usize>,
    /// Single objects of files that have other workloads, by the positions of those files.
    pub(super) borrowed: BTreeMap<usize, Vec<Yaml>>,
    pub(super) is_named: bool,
}

pub(super) fn sets(files: &[ManifestFile]) -> Vec<Set> {
    let catalog = Catalog::of(files);
    // A single file needs no search.
    let workloads = if files.len() > 1 {
        catalog.workloads()
    } else {
        Vec::new()
    };
    let is_node = |workload: &&Workload<'_>| workload.references.has_marks_of_a_node;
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
        search.follow_names(node);
    }
    search.add_unnamed_services();
    search.add_kustomizations();
    search.into_sets()
}

struct SetSearch<'a> {
    files: &'a [ManifestFile],
    catalog: &'a Catalog<'a>,
    nodes: Vec<&'a ManifestObject<'a>>,
    /// The sets of files.
    partition: DisjointSets,
    /// The positions of the objects that the workloads of each file use.
    used: BTreeMap<usize, BTreeSet<usize>>,
    /// The nodes that each Service leads to, one for each file.
    selected: BTreeMap<usize, Vec<&'a ManifestObject<'a>>>,
}

impl<'a> SetSearch<'a> {
    fn used_by(&mut self, workload: &ManifestObject<'_>) -> &mut BTreeSet<usize> {
        self.used.entry(workload.file).or_default()
    }

    /// Workloads of one name are alternatives, whatever they share.
    fn join(&mut self, node: &ManifestObject<'_>, other: &ManifestObject<'_>) {
        if node.name != other.name {
            self.partition.join(node.file, other.file);
        }
    }

    fn follow_names(&mut self, node: &Workload<'a>) {
        let (catalog, object) = (self.catalog, node.object);
        for host in &node.references.hosts {
            let services = catalog.find(host, Role::Service, object);
            let mut workloads = catalog.find(host, Role::Workload, object);
            workloads.extend(catalog.find(without_ordinal(host), Role::Workload, object));
            if services.is_empty() && workloads.is_empty() {
                self.join_unparsed(host, object);
                self.join_unparsed(without_ordinal(host), object);
            }
            for other in workloads.iter().filter_map(|at| catalog.objects.get(*at)) {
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
            let mut data = node.data.iter().filter_map(|at| catalog.objects.get(*at));
            if !data.any(|found| found.name == *name) {
                self.join_unparsed(name, object);
            }
        }
        // An autoscaler, or an object whose kind is misspelt.
        let references = &node.references;
        let names = references.hosts.iter().chain(&references.data);
        for name in names.chain([&object.name]) {
            let mut others = catalog.find(name, Role::Other, object);
            others.retain(|at| {
                let other = catalog.objects.get(*at);
                other.is_some_and(|other| catalog.nearness(object.file, other.file).is_same_folder)
            });
            self.used_by(object).extend(others);
        }
    }

    /// A file that does not parse may have what a node lacks. Its fault then explains the lack.
    fn join_unparsed(&mut self, name: &str, node: &ManifestObject<'_>) {
        let (hash, catalog) = (ShortHash::of(name.as_bytes()), self.catalog);
        let files = self.files.iter().enumerate();
        let having = files.filter(|(at, file)| {
            file.unparsed_names.contains(&hash) && !catalog.is_of_twin(*at, node)
        });
        if let Some((at, _)) = having.max_by_key(|(at, _)| catalog.nearness(node.file, *at)) {
            self.partition.join(node.file, at);
        }
    }

    fn selected_by(&mut self, position: usize) -> Vec<&'a ManifestObject<'a>> {
        let (catalog, nodes) = (self.catalog, &self.nodes);
        let nearest = || {
            let Some(service) = catalog.objects.get(position) else {
                return Vec::new();
            };
            let nearness = |node: &ManifestObject<'_>| catalog.nearness(service.file, node.file);
            let selected = nodes.iter().copied().filter(|node| service.selects(node));
            let mut selected: Vec<&ManifestObject<'_>> = selected.collect();
            let best = selected.iter().map(|node| nearness(node)).max();
            selected.retain(|node| Some(nearness(node)) == best);
            selected.dedup_by_key(|node| node.file);
            selected
        };
        self.selected
            .entry(position)
            .or_insert_with(nearest)
            .clone()
    }

    /// Adds the Services that select a node, although no node names them.
    fn add_unnamed_services(&mut self) {
        let catalog = self.catalog;
        let named: BTreeSet<usize> = self.used.values().flatten().copied().collect();
        for (position, object) in catalog.objects.iter().enumerate() {
            if object.role != Role::Service || named.contains(&position) {
                continue;
            }
            for node in self.selected_by(position) {
                if !catalog.is_of_twin(object.file, node) {
                    self.used_by(node).insert(position);
                }
            }
        }
    }

    /// Adds the kustomizations that list the file of a node or its folder, and those that list them.
    fn add_kustomizations(&mut self) {
        let (files, objects) = (self.files, &self.catalog.objects);
        let path_of =
            |object: &ManifestObject<'_>| files.get(object.file).map_or("", |file| &file.path);
        let folder_of = |object: &ManifestObject<'_>| clean(split_path(path_of(object)).0);
        let mut listing = BTreeMap::<String, Vec<usize>>::new();
        for (position, object) in objects.iter().enumerate() {
            if object.role == Role::Kustomization {
                let folder = folder_of(object);
                for path in object.resources().into_iter().chain(["."]) {
                    listing
                        .entry(resolve(&folder, path))
                        .or_default()
                        .push(position);
                }
            }
        }
        if listing.is_empty() {
            return;
        }
        for node in self.nodes.clone() {
            let mut waiting = Vec::from([clean(path_of(node)), folder_of(node)]);
            while let Some(path) = waiting.pop() {
                for position in listing.get(&path).into_iter().flatten() {
                    if self.used_by(node).insert(*position) {
                        waiting.extend(objects.get(*position).map(folder_of));
                    }
                }
            }
        }
    }

    fn into_sets(mut self) -> Vec<Set> {
        let objects = &self.catalog.objects;
        let workloads = objects.iter().filter(|own| own.role == Role::Workload);
        let with_workload: BTreeSet<usize> = workloads.map(|workload| workload.file).collect();
        let with_node: BTreeSet<usize> = self.nodes.iter().map(|node| node.file).collect();
        let reason = |file: &usize| self.files.get(*file).map(|file| file.reason);
        let (mut sets, mut lent) = (BTreeMap::new(), BTreeSet::new());
        for (first, files) in self.partition.sets() {
            let reason = files.iter().filter_map(reason).max();
            let has_node = files.iter().any(|file| with_node.contains(file));
            if !has_node && reason == Some(Reason::MayBeUsed) {
                continue;
            }
            let used = files.iter().filter_map(|file| self.used.get(file));
            let used: BTreeSet<usize> = used.flatten().copied().collect();
            let mut set = Set {
                files: files.into_iter().collect(),
                borrowed: BTreeMap::new(),
                is_named: reason == Some(Reason::Named),
            };
            for object in used.into_iter().filter_map(|at| objects.get(at)) {
                if !with_workload.contains(&object.file) {
                    set.files.insert(object.file);
                    lent.extend(has_node.then_some(object.file));
                } else if !set.files.contains(&object.file) {
                    let of_file = set.borrowed.entry(object.file).or_default();
                    of_file.push(object.yaml.clone());
                }
            }
            sets.insert(first, set);
        }
        // A file that is a part of another set needs none of its own.
        sets.retain(|first, _| !lent.contains(first));
        sets.into_values().collect()
    }
}
