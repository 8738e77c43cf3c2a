//! Checks Kubernetes manifests. They are split into *sets* that are deployed together, and each set
//! is checked separately, so that no file changes the verdict on an unrelated one.
//!
//! ```text
//! files --stream--> objects --catalog--> references --sets--> sets --kubernetes--> results
//! ```

mod catalog;
mod file;
mod generators;
pub(crate) mod kustomized;
mod object;
mod sets;
mod stream;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::Sources;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_formatter::internal::diagnostics::{Place, declare_rules};

use crate::cluster::outside::OutsideNames;
use crate::discovery::index::NameIndex;
use crate::discovery::input::Input;
use crate::discovery::keywords::ShortHash;
use crate::discovery::unsupported::single_finding_result;
use crate::format_command::Formatter;
use crate::kubernetes::Manifests;
use crate::report::result::Checked;
use catalog::Catalog;
use file::ManifestFile;
use kustomized::{KustomizedFiles, patch_paths};
use object::{ManifestObject, ObjectKind, without_ordinal};
use sets::{ManifestSet, group_into_sets};

declare_rules! {
    fn keys_without_node() {
        name: "inputs/keys-without-node",
        code: NotChecked,
        check: Note,
        message: "not checked: the file has Kafka node settings, but no known workload in these \
                  files uses it.",
        advice: "Pass the workload that uses this file. If the file is input to a template, check the \
                 rendered output.",
    }
}

/// The longest chain that is followed: from a `ConfigMap` to its workload, to another `ConfigMap`,
/// to a Service.
const MAX_REFERENCE_DEPTH: usize = 3;

/// The manifests of a check.
#[derive(Default)]
pub(crate) struct ManifestFiles(Vec<ManifestFile>);

impl ManifestFiles {
    pub(super) fn add(&mut self, input: &Input) {
        self.0.push(ManifestFile::new(input));
    }

    /// Adds the `ConfigMap`s that the kustomizations generate. Returns the paths of their files.
    pub(super) fn add_generated(&mut self, sources: &dyn Sources) -> BTreeSet<String> {
        let files = self.0.iter_mut();
        files
            .flat_map(|file| generators::add_config_maps(file, sources))
            .collect()
    }

    /// Adds the files that do not mention Kafka, but may have an object that a node uses.
    pub(super) fn add_referenced(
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
        for _ in 0..MAX_REFERENCE_DEPTH {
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

    /// Returns the names that connect the nodes found so far to other objects.
    fn wanted_names(&self) -> BTreeSet<ShortHash> {
        let catalog = Catalog::new(&self.0);
        let mut names = BTreeSet::new();
        for workload in catalog.workloads() {
            let references = workload.references;
            // Other workloads can be skipped: a `ConfigMap` that makes one a node mentions Kafka,
            // and so is already loaded.
            if references.has_node_keywords {
                names.extend(references.hosts.iter().copied().map(without_ordinal));
                names.extend(references.hosts.iter().chain(&references.data));
                names.insert(workload.object.name);
            }
        }
        // A workload with a custom image may take all its settings from a `ConfigMap` or Secret,
        // without mentioning Kafka itself.
        for object in &catalog.objects {
            let is_data = matches!(object.kind, ObjectKind::ConfigMap | ObjectKind::Secret);
            if is_data && object.references().has_node_keywords {
                names.insert(object.name);
            }
        }
        let names = names.into_iter();
        names.map(|name| ShortHash::new(name.as_bytes())).collect()
    }

    /// Checks each set. A set without any sign of a node is reported only if the user passed it
    /// explicitly and there is no other result.
    pub(crate) fn check(
        self,
        dialect: Dialect,
        formatter: &dyn Formatter,
        outside: &OutsideNames,
    ) -> Vec<Checked> {
        let mut results = Vec::new();
        let mut without_node = None;
        let kustomized = KustomizedFiles::new(&self.0);
        let mut with_node = BTreeSet::<usize>::new();
        let mut unused = Vec::new();
        for set in group_into_sets(&self.0) {
            let mut manifests = self.manifests_of(&set);
            if let Some(kustomized) = &kustomized {
                kustomized.apply_to(&self.objects_of(&set), &mut manifests);
            }
            let mut checked = manifests.check(dialect, formatter, outside);
            let node_file = self.find_file_with_node_keywords(&set);
            if !checked.is_without_node() {
                if node_file.is_some() {
                    checked.expect_node();
                }
                with_node.extend(set.files.iter().chain(set.borrowed.keys()).copied());
                results.push(checked);
            } else if node_file.is_some() {
                unused.push(set);
            } else if set.is_explicit {
                without_node.get_or_insert(checked);
            }
        }
        // Another workload may use one object of a file, and a node another.
        for mut set in unused {
            set.files.retain(|file| !with_node.contains(file));
            if let Some(file) = self.find_file_with_node_keywords(&set) {
                let note = keys_without_node().at(&Place::file(&*file.path));
                results.push(single_finding_result(&note.omitting_node()));
            }
        }
        if results.is_empty() {
            results.extend(without_node);
        }
        results
    }

    fn find_file_with_node_keywords(&self, set: &ManifestSet) -> Option<&ManifestFile> {
        let mut files = set.files.iter().filter_map(|index| self.0.get(*index));
        files.find(|file| file.has_node_keywords)
    }

    fn objects_of<'a>(&'a self, set: &'a ManifestSet) -> Vec<ManifestObject<'a>> {
        let mut objects = Vec::new();
        for index in &set.files {
            let documents = self
                .0
                .get(*index)
                .into_iter()
                .flat_map(ManifestFile::objects);
            objects.extend(documents.map(|yaml| ManifestObject::new(*index, yaml)));
        }
        for (index, documents) in &set.borrowed {
            objects.extend(
                documents
                    .iter()
                    .map(|yaml| ManifestObject::new(*index, yaml)),
            );
        }
        objects
    }

    fn manifests_of(&self, set: &ManifestSet) -> Manifests {
        let mut manifests = Manifests::default();
        for file in set.files.iter().filter_map(|index| self.0.get(*index)) {
            manifests.add_parsed(&file.path, file.documents.as_deref());
        }
        for (index, objects) in &set.borrowed {
            if let Some(file) = self.0.get(*index) {
                manifests.add_parsed(&file.path, Ok(objects));
            }
        }
        manifests
    }
}
