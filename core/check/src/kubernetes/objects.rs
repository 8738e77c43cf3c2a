//! Indexes the objects in a set of manifests by kind and name.
//!
//! Files that define the same object are treated as *variants*, such as `dev` and `prod`, which are
//! never applied together.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::container::files::split_path;
use crate::container::yaml::Yaml;
use crate::deployment::network::Profiles;

/// The namespace of an object that names none, unless other objects do.
const DEFAULT_NAMESPACE: &str = "default";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ObjectKind {
    /// A supported kind that runs pods. These kinds share one set of names, as their pods do.
    Workload,
    /// An object of another kind that has containers.
    OtherWorkload,
    Service,
    ConfigMap,
    Secret,
    RuntimeClass,
    Pvc,
}

impl ObjectKind {
    pub(super) fn parse(kind: &str) -> Option<Self> {
        match kind {
            "StatefulSet" | "Deployment" | "ReplicaSet" | "DaemonSet" | "Pod" => {
                Some(Self::Workload)
            }
            "Service" => Some(Self::Service),
            "ConfigMap" => Some(Self::ConfigMap),
            "Secret" => Some(Self::Secret),
            "PersistentVolumeClaim" => Some(Self::Pvc),
            "RuntimeClass" => Some(Self::RuntimeClass),
            _ => None,
        }
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Workload | Self::OtherWorkload => "workload",
            Self::Service => "Service",
            Self::ConfigMap => "ConfigMap",
            Self::Secret => "Secret",
            Self::RuntimeClass => "RuntimeClass",
            Self::Pvc => "PersistentVolumeClaim",
        }
    }
}

#[derive(Clone)]
pub(super) struct KubernetesObject {
    pub(super) kind: ObjectKind,
    pub(super) name: String,
    /// `None` if the command that applies the file chooses it.
    pub(super) namespace: Option<String>,
    pub(super) yaml: Yaml,
    pub(super) path: Arc<str>,
    /// True if a kustomization may add labels and selectors to it, or may use it as a patch.
    pub(super) is_kustomized: bool,
    /// The variants that the object belongs to.
    pub(super) profiles: Profiles,
}

impl KubernetesObject {
    pub(super) fn new(kind: ObjectKind, yaml: &Yaml, path: &Arc<str>) -> Self {
        let text = |key| yaml.text_at(&["metadata", key]).map(String::from);
        Self {
            kind,
            name: text("name").or(text("generateName")).unwrap_or_default(),
            namespace: text("namespace").filter(|name| is_namespace(name)),
            yaml: yaml.clone(),
            path: Arc::clone(path),
            is_kustomized: false,
            profiles: Profiles::default(),
        }
    }

    pub(super) fn may_be_in(&self, namespace: Option<&str>) -> bool {
        let both = self.namespace.as_deref().zip(namespace);
        both.is_none_or(|(own, other)| own == other)
    }
}

/// Returns whether `name` is a real namespace, and not a placeholder for a CI pipeline.
fn is_namespace(name: &str) -> bool {
    let is_name_char = |next: char| matches!(next, 'a'..='z' | '0'..='9' | '-');
    !name.is_empty() && name.chars().all(is_name_char)
}

/// The result of looking up an object.
pub(super) enum Lookup<'a> {
    Found(&'a KubernetesObject),
    Missing,
    /// Several files have it, and nothing shows which of them is applied.
    Ambiguous,
}

/// The maximum number of objects with one name that a look-up considers.
pub(super) const MAX_OBJECTS_PER_NAME: usize = 64;

pub(super) struct Objects {
    all: Vec<KubernetesObject>,
    by_name: BTreeMap<String, Vec<usize>>,
    /// The namespace assumed for a workload that sets none.
    pub(super) namespace: String,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Identity<'a> {
    kind: ObjectKind,
    name: &'a str,
    namespace: Option<&'a str>,
}

impl Objects {
    pub(super) fn new(mut all: Vec<KubernetesObject>) -> Self {
        remove_owned(&mut all);
        let mut definitions = BTreeMap::<Identity<'_>, BTreeMap<&str, usize>>::new();
        for (index, object) in all.iter().enumerate() {
            let identity = Identity {
                kind: object.kind,
                name: &object.name,
                namespace: object.namespace.as_deref(),
            };
            // In one file, the later definition replaces the earlier one.
            let in_files = definitions.entry(identity).or_default();
            in_files.insert(&object.path, index);
        }
        let variants = Variants::detect(definitions.values());
        let kept: BTreeSet<usize> = (definitions.values().flat_map(BTreeMap::values))
            .copied()
            .collect();
        let mut indices = 0..;
        all.retain(|_| indices.next().is_some_and(|index| kept.contains(&index)));
        let mut by_name = BTreeMap::<String, Vec<usize>>::new();
        for (index, object) in all.iter_mut().enumerate() {
            object.profiles = variants.profiles(&object.path);
            by_name.entry(object.name.clone()).or_default().push(index);
        }
        let mut namespaces = all.iter().filter_map(|object| object.namespace.as_deref());
        let first = namespaces.next();
        let only = first.filter(|first| namespaces.all(|other| other == *first));
        Self {
            namespace: only.unwrap_or(DEFAULT_NAMESPACE).into(),
            all,
            by_name,
        }
    }

    pub(super) fn of_kind(&self, kind: ObjectKind) -> impl Iterator<Item = &KubernetesObject> {
        self.all.iter().filter(move |object| object.kind == kind)
    }

    /// Finds an object in a namespace, among those that are applied together with `referrer`.
    pub(super) fn find(
        &self,
        kind: ObjectKind,
        name: &str,
        namespace: Option<&str>,
        referrer: &KubernetesObject,
    ) -> Lookup<'_> {
        let named = self.by_name.get(name).map_or(&[][..], Vec::as_slice);
        if named.len() > MAX_OBJECTS_PER_NAME {
            return Lookup::Ambiguous;
        }
        let named = named.iter().filter_map(|index| self.all.get(*index));
        let mut found = named.filter(|object| {
            object.kind == kind
                && object.may_be_in(namespace)
                && object.profiles.may_run_with(&referrer.profiles)
        });
        match (found.next(), found.next()) {
            (None, _) => Lookup::Missing,
            (Some(only), None) => Lookup::Found(only),
            (Some(_), Some(_)) => Lookup::Ambiguous,
        }
    }
}

/// Removes the pods and `ReplicaSet`s whose owner is also present, as in `kubectl get all`.
fn remove_owned(all: &mut Vec<KubernetesObject>) {
    let identity = |kind: Option<&str>, name: Option<&str>, object: &KubernetesObject| {
        [kind, name, object.namespace.as_deref()].map(|part| part.map(String::from))
    };
    let workloads = all
        .iter()
        .filter(|object| object.kind == ObjectKind::Workload);
    let owners =
        workloads.map(|owner| identity(owner.yaml.text_at(&["kind"]), Some(&owner.name), owner));
    let owners: BTreeSet<_> = owners.collect();
    all.retain(|object| {
        let own_kind = object.yaml.text_at(&["kind"]);
        let mut references = object
            .yaml
            .items_at(&["metadata", "ownerReferences"])
            .iter();
        !references.any(|owner| {
            let kind = owner.text_at(&["kind"]);
            let is_owner_kind = match own_kind {
                Some("Pod") => kind != Some("Pod"),
                Some("ReplicaSet") => kind == Some("Deployment"),
                _ => false,
            };
            is_owner_kind && owners.contains(&identity(kind, owner.text_at(&["name"]), object))
        })
    });
}

/// Returns the value of a boolean, in each spelling of YAML 1.1, which `kubectl` follows.
pub(super) fn boolean_at(yaml: &Yaml, keys: &[&str]) -> Option<bool> {
    match yaml.text_at(keys)? {
        "true" | "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => Some(true),
        "false" | "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => Some(false),
        _ => None,
    }
}

/// The folders and files that are alternatives, because they define the same object.
#[derive(Default)]
struct Variants {
    /// The variants in each folder: its files that define the same object, and the folder itself if
    /// another folder defines one of its objects.
    in_folders: BTreeMap<String, BTreeSet<String>>,
}

impl Variants {
    fn detect<'a>(definitions: impl Iterator<Item = &'a BTreeMap<&'a str, usize>>) -> Self {
        let mut variants = Self::default();
        for files in definitions.filter(|files| files.len() > 1) {
            let mut by_folder = BTreeMap::<&str, Vec<&str>>::new();
            for path in files.keys() {
                by_folder.entry(split_path(path).0).or_default().push(path);
            }
            for (folder, paths) in &by_folder {
                let own = variants
                    .in_folders
                    .entry(String::from(*folder))
                    .or_default();
                if by_folder.len() > 1 {
                    own.insert(String::from(*folder));
                }
                if paths.len() > 1 {
                    own.extend(paths.iter().copied().map(String::from));
                }
            }
        }
        variants
    }

    fn profiles(&self, path: &str) -> Profiles {
        let folder = split_path(path).0;
        match self.in_folders.get(folder) {
            Some(variants) if variants.contains(path) => Profiles([path.into()].into()),
            Some(variants) if variants.contains(folder) => Profiles(
                variants
                    .iter()
                    .take(MAX_OBJECTS_PER_NAME)
                    .cloned()
                    .collect(),
            ),
            _ => Profiles::default(),
        }
    }
}
