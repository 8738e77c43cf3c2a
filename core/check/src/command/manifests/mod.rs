//! Checks manifests, each set by itself. So no file changes the verdict on an unrelated one.
//!
//! ```text
//! files --stream--> objects --catalog--> what each node names --sets--> containers::kubernetes
//! ```

mod catalog;
mod file;
pub(crate) mod kustomized;
mod object;
mod sets;
mod stream;

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use crate::cluster::outside::OutsideNames;
use crate::deployment::format::Formatter;
use crate::discovery::index::NameIndex;
use crate::discovery::input::Input;
use crate::discovery::marks::ShortHash;
use crate::discovery::unread::alone;
use crate::kubernetes::Manifests;
use crate::properties::dialect::Dialect;
use crate::report::result::Checked;
use crate::rule::declare_rules;
use catalog::Catalog;
use file::ManifestFile;
use kustomized::{KustomizedFiles, patch_paths};
use object::{ManifestObject, Role, without_ordinal};
use sets::{Set, sets};

declare_rules! {
    fn keys_without_node() {
        name: "inputs/keys-without-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: the file has Kafka node settings, but no known workload in these \
                  files uses it.",
        advice: "Pass the workload that uses this file. If the file is input to a template, check the \
                 rendered output.",
    }
}

/// A `ConfigMap` leads to a workload, that to another `ConfigMap`, and that to a Service.
const ROUNDS: usize = 3;

/// The manifests of a check.
#[derive(Default)]
pub(super) struct ManifestFiles(Vec<ManifestFile>);

impl ManifestFiles {
    pub(super) fn add(&mut self, input: &Input) {
        self.0.push(ManifestFile::of(input));
    }

    /// Adds the files that do not mention Kafka, but may have an object that a node uses.
    pub(super) fn add_used(
        &mut self,
        mut index: NameIndex,
        read: &mut dyn FnMut(&str) -> Option<Input>,
    ) {
        // Only its content shows which object a patch changes.
        for path in index.paths_among(&patch_paths(&self.0)) {
            if let Some(input) = read(path) {
                self.add(&input);
            }
        }
        for _ in 0..ROUNDS {
            if index.is_empty() {
                return;
            }
            let paths = index.take(&self.wanted_names());
            if paths.is_empty() {
                return;
            }
            for input in paths.iter().filter_map(|path| read(path)) {
                self.add(&input);
            }
        }
    }

    fn wanted_names(&self) -> BTreeSet<ShortHash> {
        let catalog = Catalog::of(&self.0);
        let mut names = BTreeSet::new();
        for workload in catalog.workloads() {
            let references = workload.references;
            // Its `ConfigMap` would mention Kafka if it made it a node.
            if references.has_marks_of_a_node {
                names.extend(references.hosts.iter().copied().map(without_ordinal));
                names.extend(references.hosts.iter().chain(&references.data));
                names.insert(workload.object.name);
            }
        }
        // A workload with an image of its own may get all its keys from such an object.
        for object in &catalog.objects {
            let is_data = matches!(object.role, Role::ConfigMap | Role::Secret);
            if is_data && object.references().has_marks_of_a_node {
                names.insert(object.name);
            }
        }
        let names = names.into_iter();
        names.map(|name| ShortHash::of(name.as_bytes())).collect()
    }

    /// Returns the result of each set that says something about a node.
    pub(super) fn check(
        self,
        dialect: Dialect,
        formatter: &dyn Formatter,
        outside: &OutsideNames,
    ) -> Vec<Checked> {
        let (mut parts, mut without_node) = (Vec::new(), None);
        let kustomized = KustomizedFiles::of(&self.0);
        for set in sets(&self.0) {
            let mut manifests = self.manifests_of(&set);
            if let Some(kustomized) = &kustomized {
                kustomized.describe(&self.objects_of(&set), &mut manifests);
            }
            let checked = manifests.check(dialect, formatter, outside);
            if !checked.is_without_node() {
                parts.push(checked);
            } else if let Some(file) = self.with_marks_of_a_node(&set) {
                let place = Place::file(&*file.path);
                parts.push(alone(&ConfigFinding::new(&place, keys_without_node())));
            } else if set.is_named {
                without_node.get_or_insert(checked);
            }
        }
        if parts.is_empty() {
            parts.extend(without_node);
        }
        parts
    }

    fn with_marks_of_a_node(&self, set: &Set) -> Option<&ManifestFile> {
        let mut files = set.files.iter().filter_map(|at| self.0.get(*at));
        files.find(|file| file.has_marks_of_a_node)
    }

    fn objects_of<'a>(&'a self, set: &'a Set) -> Vec<ManifestObject<'a>> {
        let mut objects = Vec::new();
        for at in &set.files {
            let documents = self.0.get(*at).into_iter().flat_map(ManifestFile::objects);
            objects.extend(documents.map(|yaml| ManifestObject::of(*at, yaml)));
        }
        for (at, documents) in &set.borrowed {
            objects.extend(documents.iter().map(|yaml| ManifestObject::of(*at, yaml)));
        }
        objects
    }

    fn manifests_of(&self, set: &Set) -> Manifests {
        let mut manifests = Manifests::default();
        for file in set.files.iter().filter_map(|at| self.0.get(*at)) {
            manifests.add_parsed(&file.path, file.documents.as_deref());
        }
        for (at, objects) in &set.borrowed {
            if let Some(file) = self.0.get(*at) {
                manifests.add_parsed(&file.path, Ok(objects));
            }
        }
        manifests
    }
}
