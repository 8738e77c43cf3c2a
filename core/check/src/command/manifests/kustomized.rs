//! Determines the effect of Kustomize on a manifest set: which files no kustomization lists, and
//! which workloads are patched.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Place, declare_rules};

use super::file::ManifestFile;
use super::object::{ManifestObject, ObjectKind};
use crate::container::files::{resolve, split_path};
use crate::container::yaml::Yaml;
use crate::discovery::keywords::is_name_byte;
use crate::kubernetes::kustomize::{Kustomizations, PATCH_LISTS};
use crate::kubernetes::{Manifests, is_kustomization, parse_manifests};

declare_rules! {
    fn not_in_kustomization() {
        name: "kubernetes/not-in-kustomization",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this file is applied. It belongs to a Kafka cluster whose \
            kustomization does not list it.",
        help: "Add it to resources, or run: kubectl kustomize DIR | krabka-format check -",
    }
}

/// The objects that a patch selects. `None` may match anything.
struct PatchTarget {
    kind: Option<String>,
    name: Option<String>,
}

/// The kustomizations among all manifests of a check.
pub(super) struct KustomizedFiles<'a> {
    files: &'a [ManifestFile],
    by_path: BTreeMap<String, &'a ManifestFile>,
    kustomizations: Kustomizations,
    patch_paths: BTreeSet<String>,
}

/// Returns the paths of the patch files that the kustomizations name.
pub(super) fn patch_paths(files: &[ManifestFile]) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for file in files {
        let patches = kustomizations_in(file).flat_map(patches);
        paths.extend(patches.filter_map(|patch| patch_path(patch, &file.path)));
    }
    paths
}

/// Skips Flux's `Kustomization` resource, which has a `spec` and lists no files.
fn kustomizations_in(file: &ManifestFile) -> impl Iterator<Item = &Yaml> {
    file.objects()
        .iter()
        .filter(|yaml| is_kustomization(yaml) && yaml.get("spec").is_none())
}

fn patches(kustomization: &Yaml) -> impl Iterator<Item = &Yaml> {
    PATCH_LISTS
        .iter()
        .flat_map(|list| kustomization.items_at(&[list]))
}

fn patch_path(entry: &Yaml, kustomization_path: &str) -> Option<String> {
    let path = entry.text_at(&["path"]).or(entry.text())?;
    (!path.contains('\n')).then(|| resolve(split_path(kustomization_path).0, path))
}

impl PatchTarget {
    fn new(kind: Option<&str>, name: Option<&str>) -> Self {
        // Kustomize reads both as regular expressions, which are not evaluated here.
        let is_literal = |text: &&str| {
            !text.is_empty()
                && text
                    .bytes()
                    .all(|byte| byte != b'.' && is_name_byte(byte.to_ascii_lowercase()))
        };
        Self {
            kind: kind.filter(is_literal).map(String::from),
            name: name.filter(is_literal).map(String::from),
        }
    }

    fn from_document(document: &Yaml) -> Self {
        Self::new(
            document.text_at(&["kind"]),
            document.text_at(&["metadata", "name"]),
        )
    }

    fn may_match(&self, object: &Yaml) -> bool {
        let matches_field = |wanted: Option<&str>, keys: &[&str]| {
            wanted.is_none() || wanted == object.text_at(keys)
        };
        matches_field(self.kind.as_deref(), &["kind"])
            && matches_field(self.name.as_deref(), &["metadata", "name"])
    }
}

impl<'a> KustomizedFiles<'a> {
    /// Returns `None` if the files have no kustomization.
    pub(super) fn new(files: &'a [ManifestFile]) -> Option<Self> {
        let mut kustomizations: Option<Kustomizations> = None;
        for file in files {
            for yaml in kustomizations_in(file) {
                kustomizations.get_or_insert_default().add(yaml, &file.path);
            }
        }
        Some(Self {
            kustomizations: kustomizations?,
            files,
            by_path: files
                .iter()
                .map(|file| (resolve(".", &file.path), file))
                .collect(),
            patch_paths: patch_paths(files),
        })
    }

    /// Records in `manifests` which of a set's `objects` are unlisted or patched.
    pub(super) fn apply_to(&self, objects: &[ManifestObject<'_>], manifests: &mut Manifests) {
        for path in self.unlisted_files(objects) {
            manifests.add_note_if_node_found(not_in_kustomization().at(&Place::file(path)));
        }
        for object in objects {
            if object.kind == ObjectKind::Kustomization
                && let Some(workloads) = self.patched_workloads(object, objects)
            {
                manifests.limit_patches(self.path_of(object), workloads);
            }
        }
    }

    fn path_of(&self, object: &ManifestObject<'_>) -> &'a str {
        self.files.get(object.file).map_or("", |file| &file.path)
    }

    /// Returns the files that no kustomization applies together with a workload of the set.
    fn unlisted_files(&self, objects: &[ManifestObject<'_>]) -> BTreeSet<&'a str> {
        let mut paths = BTreeSet::new();
        let mut workload_folders = BTreeSet::new();
        for object in objects {
            let path = self.path_of(object);
            if object.kind == ObjectKind::Workload {
                workload_folders.extend(self.kustomizations.folders_applying(path));
            }
            // A generated object has the file of its kustomization.
            let is_generated = self
                .files
                .get(object.file)
                .is_some_and(|it| kustomizations_in(it).next().is_some());
            if !is_generated
                && object.kind != ObjectKind::Other
                && object.kind != ObjectKind::Kustomization
            {
                paths.insert(path);
            }
        }
        paths.retain(|path| {
            !workload_folders.is_empty()
                && !self.patch_paths.contains(&resolve(".", path))
                && self
                    .kustomizations
                    .folders_applying(path)
                    .is_disjoint(&workload_folders)
        });
        paths
    }

    /// Returns the names of the workloads that a kustomization patches, or `None` if a patch cannot
    /// be read or may change another object of the set.
    fn patched_workloads(
        &self,
        kustomization: &ManifestObject<'_>,
        objects: &[ManifestObject<'_>],
    ) -> Option<BTreeSet<String>> {
        let mut names = BTreeSet::new();
        for patch in patches(kustomization.yaml) {
            for target in self.targets(patch, self.path_of(kustomization))? {
                for object in objects
                    .iter()
                    .filter(|object| target.may_match(object.yaml))
                {
                    if object.kind != ObjectKind::Workload {
                        return None;
                    }
                    names.insert(object.name.into());
                }
            }
        }
        Some(names)
    }

    fn targets(&self, patch: &Yaml, kustomization_path: &str) -> Option<Vec<PatchTarget>> {
        if let Some(target) = patch.get("target") {
            return Some(Vec::from([PatchTarget::new(
                target.text_at(&["kind"]),
                target.text_at(&["name"]),
            )]));
        }
        let documents = if let Some(path) = patch_path(patch, kustomization_path) {
            self.by_path.get(&path)?.documents.clone()
        } else {
            let inline = patch.text_at(&["patch"]).or(patch.text())?;
            parse_manifests(kustomization_path, inline.as_bytes())
        };
        let documents = documents.ok()?;
        let documents = documents.iter().filter(|document| !document.is_null());
        Some(documents.map(PatchTarget::from_document).collect())
    }
}
