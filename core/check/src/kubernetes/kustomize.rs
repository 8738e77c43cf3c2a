//! Tracks which kustomizations apply to which manifests.
//!
//! Only `namespace` is emulated. Any other key that may change a node is reported as not checked.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::objects::KubernetesObject;
use super::workload::Workload;
use crate::container::files::{resolve, split_path};
use crate::container::yaml::Yaml;

declare_rules! {
    pub(super) fn kustomization_not_applied(key: &str) {
        name: "kubernetes/kustomization",
        code: NotChecked,
        check: Note,
        message: "not checked: the effect of {key} in this kustomization.",
        help: "Run: kubectl kustomize DIR | krabka-format check -",
    }
}

/// The keys that list files and folders.
const RESOURCE_LISTS: [&str; 3] = ["resources", "bases", "components"];

/// The keys that list patches.
pub(crate) const PATCH_LISTS: [&str; 3] = ["patches", "patchesJson6902", "patchesStrategicMerge"];

/// The keys that do not affect a node. Labels are added to selectors and pods alike.
const HARMLESS: [&str; 9] = [
    "apiVersion",
    "kind",
    "metadata",
    "labels",
    "commonLabels",
    "commonAnnotations",
    "generatorOptions",
    "buildMetadata",
    "sortOptions",
];

#[derive(Clone)]
struct Kustomization {
    yaml: Yaml,
    folder: String,
}

/// The kustomizations of one check.
#[derive(Clone, Default)]
pub(crate) struct Kustomizations {
    all: Vec<Kustomization>,
    /// For each file or folder, the indices of the kustomizations that list it.
    listed_by: BTreeMap<String, Vec<usize>>,
    folders: BTreeSet<String>,
    /// For each kustomization known to patch only workloads: its folder, and their names.
    patched_workloads: BTreeMap<String, BTreeSet<String>>,
}

/// Returns whether a document is a kustomization, which needs no `kind`.
pub(crate) fn is_kustomization(yaml: &Yaml) -> bool {
    match yaml.text_at(&["kind"]) {
        Some(kind) => matches!(kind, "Kustomization" | "Component"),
        None => RESOURCE_LISTS.iter().any(|list| yaml.get(list).is_some()),
    }
}

impl Kustomizations {
    pub(crate) fn add(&mut self, yaml: &Yaml, path: &str) {
        let folder = resolve(split_path(path).0, ".");
        let index = self.all.len();
        let listed = RESOURCE_LISTS
            .iter()
            .flat_map(|list| yaml.items_at(&[list]));
        let listed = listed.filter_map(Yaml::text);
        let mut listed: Vec<String> = listed.map(|path| resolve(&folder, path)).collect();
        // A Flux Kustomization has a `spec`, whose path is relative to an unknown repository root.
        if yaml.get("spec").is_some() {
            listed.push(folder.clone());
        }
        for path in listed {
            self.listed_by.entry(path).or_default().push(index);
        }
        self.folders.insert(folder.clone());
        let yaml = yaml.clone();
        self.all.push(Kustomization { yaml, folder });
    }

    /// Returns the kustomizations that include a file, directly or through other kustomizations.
    fn including(&self, path: &str) -> Vec<&Kustomization> {
        if self.all.is_empty() {
            return Vec::new();
        }
        let path = resolve(".", path);
        let mut seen = BTreeSet::new();
        let mut findings = Vec::new();
        let mut pending = Vec::from([path.as_str(), split_path(&path).0]);
        while let Some(listed) = pending.pop() {
            let indices = self.listed_by.get(listed).into_iter().flatten();
            let new = indices.filter(|index| seen.insert(**index));
            for kustomization in new.filter_map(|index| self.all.get(*index)) {
                pending.push(&kustomization.folder);
                findings.push(kustomization);
            }
        }
        findings
    }

    /// Returns the folders of the kustomizations that apply a file.
    pub(crate) fn folders_applying(&self, path: &str) -> BTreeSet<&str> {
        // In a folder with a kustomization, only the listed files are applied.
        let is_left_out = !self.listed_by.contains_key(&resolve(".", path))
            && self.folders.contains(&resolve(split_path(path).0, "."));
        if is_left_out {
            return BTreeSet::new();
        }
        self.including(path)
            .into_iter()
            .map(|parent| &*parent.folder)
            .collect()
    }

    /// Records that the kustomization at `path` patches only these workloads.
    pub(super) fn limit_patches(&mut self, path: &str, workloads: BTreeSet<String>) {
        self.patched_workloads
            .insert(resolve(split_path(path).0, "."), workloads);
    }

    fn namespaces(&self, path: &str) -> BTreeSet<&str> {
        let parents = self.including(path).into_iter();
        parents
            .filter_map(|parent| parent.yaml.text_at(&["namespace"]))
            .collect()
    }

    fn may_add_labels(&self, path: &str) -> bool {
        let parents = self.including(path);
        // A file that no kustomization lists may be the patch of one.
        if parents.is_empty() {
            return self.folders.contains(&resolve(split_path(path).0, "."));
        }
        parents.iter().any(|parent| {
            let patched = self.patched_workloads.get(&parent.folder);
            let may_patch = patched.is_none_or(|names| !names.is_empty());
            parent.yaml.pairs().any(|(key, _)| {
                matches!(key, "labels" | "commonLabels")
                    || (may_patch && PATCH_LISTS.contains(&key))
            })
        })
    }

    /// Moves each object into the namespace of its kustomizations. If they differ, it may be in
    /// any.
    pub(super) fn apply_namespaces(&self, objects: &mut [KubernetesObject]) {
        for in_file in objects.chunk_by_mut(|first, second| first.path == second.path) {
            let path = in_file.first().map_or("", |object| &object.path);
            let namespaces = self.namespaces(path);
            let is_kustomized = self.may_add_labels(path);
            let only = namespaces.first().filter(|_| namespaces.len() == 1);
            for object in in_file {
                object.is_kustomized = is_kustomized;
                if !namespaces.is_empty() {
                    object.namespace = only.map(|namespace| String::from(*namespace));
                }
            }
        }
    }

    /// Returns a "not checked" note for each kustomization that may change a workload's nodes.
    pub(super) fn not_checked_notes(&self, workload: &Workload<'_>) -> Vec<Diagnostic> {
        let path = &workload.object.path;
        let has_one_namespace = self.namespaces(path).len() < 2;
        let not_checked = |kustomization: &Kustomization| {
            let mut keys = kustomization.yaml.pairs();
            let (key, value) = keys.find(|(key, value)| match *key {
                "namespace" => !has_one_namespace,
                _ if PATCH_LISTS.contains(key) => {
                    let patched = self.patched_workloads.get(&kustomization.folder);
                    patched.is_none_or(|names| names.contains(&*workload.object.name))
                }
                _ => !value.is_null() && may_change(key, value, workload),
            })?;
            Some(kustomization_not_applied(key).at(&value.place))
        };
        self.including(path)
            .into_iter()
            .filter_map(not_checked)
            .collect()
    }
}

/// Returns whether a key of a kustomization may change the workload.
fn may_change(key: &str, value: &Yaml, workload: &Workload<'_>) -> bool {
    let mut items = value.items().iter();
    let mut names = items.clone().filter_map(|item| item.text_at(&["name"]));
    match key {
        // A new `ConfigMap` has been added to the objects, and a new Secret is not read.
        "configMapGenerator" | "secretGenerator" => {
            items.any(|item| item.get("behavior").is_some())
        }
        "replicas" => names.any(|name| name == workload.object.name),
        "images" => names.any(|name| {
            let containers = workload.spec.items_at(&["initContainers"]).iter();
            let containers = containers.chain(workload.containers());
            let mut images = containers.filter_map(|container| container.text_at(&["image"]));
            images.any(|image| image.starts_with(name))
        }),
        // A component may have patches, and is applied to all resources.
        "components" => true,
        _ => !HARMLESS.contains(&key) && !RESOURCE_LISTS.contains(&key),
    }
}
