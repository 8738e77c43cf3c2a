//! Extracts the name of a Kubernetes object, and its references to other objects.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::container::reference::KafkaImage;
use crate::container::yaml::Yaml;
use crate::discovery::keywords::{has_node_keywords, is_name_byte};
use crate::kubernetes::is_kustomization;

/// The keys whose value refers to a `ConfigMap`, a Secret or a PVC.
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
const AUTOMATIC_LABELS: [&str; 2] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ObjectKind {
    Workload,
    Service,
    ConfigMap,
    Secret,
    PersistentVolumeClaim,
    Kustomization,
    Other,
}

pub(super) struct ManifestObject<'a> {
    /// The index of the object's file.
    pub(super) file: usize,
    pub(super) yaml: &'a Yaml,
    pub(super) kind: ObjectKind,
    /// The object's name. An autoscaler has the name of its target instead.
    pub(super) name: &'a str,
    namespace: Option<&'a str>,
}

/// The names that an object refers to.
#[derive(Default)]
pub(super) struct References<'a> {
    /// `ConfigMap`s, Secrets and PVCs.
    pub(super) data: BTreeSet<&'a str>,
    /// Services and pods.
    pub(super) hosts: BTreeSet<&'a str>,
    /// True if the object has a node's settings or a Kafka or krabka image.
    pub(super) has_node_keywords: bool,
}

impl<'a> ManifestObject<'a> {
    pub(super) fn new(file: usize, yaml: &'a Yaml) -> Self {
        let kind = match yaml.text_at(&["kind"]).unwrap_or_default() {
            "StatefulSet" | "Deployment" | "ReplicaSet" | "DaemonSet" | "Pod" => {
                ObjectKind::Workload
            }
            "Service" => ObjectKind::Service,
            "ConfigMap" => ObjectKind::ConfigMap,
            "Secret" => ObjectKind::Secret,
            "PersistentVolumeClaim" => ObjectKind::PersistentVolumeClaim,
            _ if is_kustomization(yaml) => ObjectKind::Kustomization,
            _ => ObjectKind::Other,
        };
        let scale_target = yaml.text_at(&["spec", "scaleTargetRef", "name"]);
        let name = scale_target.or(yaml.text_at(&["metadata", "name"]));
        Self {
            file,
            yaml,
            kind,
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
        let has_label = |(key, value): (&str, &Yaml)| {
            AUTOMATIC_LABELS.contains(&key)
                || pod.text_at(&["metadata", "labels", key]) == value.text()
        };
        let selector = self.yaml.at(&["spec", "selector"]);
        self.may_share_namespace(workload)
            && selector.is_some_and(|selector| selector.pairs().all(has_label))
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

    /// Returns the files and folders that this kustomization includes, as written.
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
            self.scan_for_keywords(key);
            self.add(key, inner);
        }
    }

    fn scan_for_keywords(&mut self, text: &str) {
        // Fast path: the shortest keyword has 13 bytes, and most keys are shorter.
        self.has_node_keywords =
            self.has_node_keywords || (text.len() > 12 && has_node_keywords(text.as_bytes()));
    }

    fn add_text(&mut self, key: &str, text: &'a str) {
        self.scan_for_keywords(text);
        match key {
            "image" => {
                self.has_node_keywords |=
                    KafkaImage::parse(text).is_some() || text.contains("krabka");
            }
            "serviceName" | "subdomain" => self.hosts.extend([text]),
            // A script may build an address from such a value.
            "value" if text.contains(['-', '.']) && text.bytes().all(is_name_byte) => {
                self.add_host(text);
            }
            _ => {
                // Find each `HOST:PORT`, where the port may be a variable.
                for at in memchr::memchr_iter(b':', text.as_bytes()) {
                    let (before, port) = text.split_at_checked(at).unwrap_or_default();
                    if matches!(port.as_bytes(), [_, b'0'..=b'9' | b'$', ..]) {
                        let host = before.bytes().rev().take_while(|byte| is_name_byte(*byte));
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
            .and_then(|(prefix, _)| prefix.rsplit_once('.'));
        let prefix = without_namespace.map_or(host, |(prefix, _)| prefix);
        let labels = prefix.split('.').filter(|label| !label.is_empty());
        self.hosts.extend(labels.take(2));
    }
}

/// Returns the name of the `StatefulSet` that has a pod of this name.
pub(super) fn without_ordinal(host: &str) -> &str {
    let stem = host.trim_end_matches(|character: char| character.is_ascii_digit());
    stem.strip_suffix('-').unwrap_or(host)
}
