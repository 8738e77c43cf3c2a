//! An object of Kubernetes, as far as it names others and is named by them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::container::reference::Reference;
use crate::container::yaml::Yaml;
use crate::discovery::marks::{has_marks_of_a_node, is_of_name};
use crate::kubernetes::is_kustomization;

/// The keys whose value names a `ConfigMap`, a Secret or a claim.
const DATA_KEYS: [&str; 7] = [
    "configMap",
    "configMapKeyRef",
    "configMapRef",
    "persistentVolumeClaim",
    "secret",
    "secretKeyRef",
    "secretRef",
];

/// The labels that Kubernetes gives to each pod of a `StatefulSet`.
const GIVEN_LABELS: [&str; 2] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Workload,
    Service,
    ConfigMap,
    Secret,
    Claim,
    Kustomization,
    Other,
}

pub(super) struct ManifestObject<'a> {
    /// The position of its file.
    pub(super) file: usize,
    pub(super) yaml: &'a Yaml,
    pub(super) role: Role,
    pub(super) name: &'a str,
    namespace: Option<&'a str>,
}

/// What the texts of an object name.
#[derive(Default)]
pub(super) struct References<'a> {
    /// `ConfigMap`s, Secrets and claims.
    pub(super) data: BTreeSet<&'a str>,
    /// Services and pods.
    pub(super) hosts: BTreeSet<&'a str>,
    pub(super) has_marks_of_a_node: bool,
}

impl<'a> ManifestObject<'a> {
    pub(super) fn of(file: usize, yaml: &'a Yaml) -> Self {
        let role = match yaml.text_at(&["kind"]).unwrap_or_default() {
            "StatefulSet" | "Deployment" | "ReplicaSet" | "DaemonSet" | "Pod" => Role::Workload,
            "Service" => Role::Service,
            "ConfigMap" => Role::ConfigMap,
            "Secret" => Role::Secret,
            "PersistentVolumeClaim" => Role::Claim,
            _ if is_kustomization(yaml) => Role::Kustomization,
            _ => Role::Other,
        };
        let scaled = yaml.text_at(&["spec", "scaleTargetRef", "name"]);
        let name = scaled.or(yaml.text_at(&["metadata", "name"]));
        Self {
            file,
            yaml,
            role,
            name: name.unwrap_or_default(),
            namespace: yaml.text_at(&["metadata", "namespace"]),
        }
    }

    pub(super) fn may_share_namespace(&self, other: &Self) -> bool {
        let both = self.namespace.zip(other.namespace);
        both.is_none_or(|(own, others)| own == others)
    }

    /// Returns whether this Service selects the pods of a workload.
    pub(super) fn selects(&self, workload: &Self) -> bool {
        let pod = workload.yaml.at(&["spec", "template"]);
        let pod = pod.unwrap_or(workload.yaml);
        let has = |(key, value): (&str, &Yaml)| {
            GIVEN_LABELS.contains(&key) || pod.text_at(&["metadata", "labels", key]) == value.text()
        };
        let selector = self.yaml.at(&["spec", "selector"]);
        self.may_share_namespace(workload)
            && selector.is_some_and(|selector| selector.pairs().all(has))
    }

    pub(super) fn references(&self) -> References<'a> {
        let mut references = References::default();
        for key in ["spec", "data", "stringData"] {
            if let Some(value) = self.yaml.get(key) {
                references.add(key, value);
            }
        }
        references
    }

    /// Returns the files and folders that this kustomization takes, as it spells them.
    pub(super) fn resources(&self) -> Vec<&'a str> {
        let lists = ["resources", "bases", "components"].into_iter();
        let items = lists.flat_map(|key| self.yaml.items_at(&[key]));
        items.filter_map(Yaml::text).collect()
    }
}

impl<'a> References<'a> {
    fn add(&mut self, key: &str, value: &'a Yaml) {
        if let Some(text) = value.text() {
            return self.add_text(key, text);
        }
        if DATA_KEYS.contains(&key) {
            let keys = ["name", "secretName", "claimName"].into_iter();
            self.data
                .extend(keys.filter_map(|key| value.text_at(&[key])));
        }
        for item in value.items() {
            self.add(key, item);
        }
        for (key, inner) in value.pairs() {
            self.add_marks(key);
            self.add(key, inner);
        }
    }

    fn add_marks(&mut self, text: &str) {
        // The shortest mark has 13 bytes, and most keys have fewer.
        self.has_marks_of_a_node =
            self.has_marks_of_a_node || (text.len() > 12 && has_marks_of_a_node(text.as_bytes()));
    }

    fn add_text(&mut self, key: &str, text: &'a str) {
        self.add_marks(text);
        match key {
            "image" => {
                self.has_marks_of_a_node |=
                    Reference::parse(text).is_some() || text.contains("krabka");
            }
            "serviceName" | "subdomain" => self.hosts.extend([text]),
            // A script may build an address from such a value.
            "value" if text.contains(['-', '.']) && text.bytes().all(is_of_name) => {
                self.add_host(text);
            }
            _ => {
                for at in memchr::memchr_iter(b':', text.as_bytes()) {
                    let (before, port) = text.split_at_checked(at).unwrap_or_default();
                    if matches!(port.as_bytes(), [_, b'0'..=b'9' | b'$', ..]) {
                        let host = before.bytes().rev().take_while(|byte| is_of_name(*byte));
                        let begin = at.saturating_sub(host.count());
                        self.add_host(before.get(begin..).unwrap_or_default());
                    }
                }
            }
        }
    }

    /// Adds the pod and the Service of `POD.SERVICE.NAMESPACE.svc`, or of a shorter form.
    fn add_host(&mut self, host: &'a str) {
        let without_namespace = host
            .split_once(".svc")
            .and_then(|(own, _)| own.rsplit_once('.'));
        let own = without_namespace.map_or(host, |(own, _)| own);
        let labels = own.split('.').filter(|label| !label.is_empty());
        self.hosts.extend(labels.take(2));
    }
}

/// Returns the name of the `StatefulSet` that has a pod of this name.
pub(super) fn without_ordinal(host: &str) -> &str {
    let stem = host.trim_end_matches(|character: char| character.is_ascii_digit());
    stem.strip_suffix('-').unwrap_or(host)
}
