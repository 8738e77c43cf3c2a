//! A workload, such as a `StatefulSet`, a `Deployment` or a bare `Pod`, and the names, labels and
//! ports of its pods.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::sync::Arc;
use core::ops::Range;

use super::objects::{KubernetesObject, boolean_at};
use crate::container::text::PartialText;
use crate::container::yaml::Yaml;
use crate::shell::HostNames;

/// The labels that Kubernetes gives to each pod of a `StatefulSet`.
pub(super) const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

/// The suffix of a pod's fully qualified name, with the default cluster domain.
pub(super) const DOMAIN: &str = "svc.cluster.local";

pub(super) struct Workload<'a> {
    pub(super) object: &'a KubernetesObject,
    /// The `metadata` and the `spec` of its pods.
    template: &'a Yaml,
    pub(super) spec: &'a Yaml,
    pub(super) namespace: &'a str,
    pub(super) is_stateful: bool,
    pub(super) is_pod: bool,
    /// The number of its pods, if that is known.
    pub(super) replicas: Option<u32>,
    first_ordinal: u32,
}

/// One pod of a workload.
#[derive(Clone, Copy)]
pub(super) struct Pod<'a> {
    pub(super) workload: &'a Workload<'a>,
    /// Its ordinal. Outside a `StatefulSet`, it only tells the pods apart.
    pub(super) ordinal: u32,
}

/// Returns the pod template of a workload, or the object itself for a pod. A patch may have none.
fn template_of(yaml: &Yaml) -> Option<&Yaml> {
    if yaml.text_at(&["kind"]) == Some("Pod") || yaml.at(&["spec", "containers"]).is_some() {
        return Some(yaml);
    }
    (yaml.at(&["spec", "template"]))
        .or_else(|| yaml.at(&["spec", "jobTemplate", "spec", "template"]))
}

/// Returns whether an object of any kind has containers where a workload has them.
pub(super) fn has_containers(yaml: &Yaml) -> bool {
    template_of(yaml).is_some_and(|pod| !pod.items_at(&["spec", "containers"]).is_empty())
}

pub(super) fn number(text: Option<&str>) -> Option<i32> {
    text?.parse().ok()
}

/// Returns whether a workload lacks what Kubernetes requires, as a patch of Kustomize does.
pub(super) fn is_patch(yaml: &Yaml) -> bool {
    let containers = template_of(yaml).map(|pod| pod.items_at(&["spec", "containers"]));
    let mut containers = containers.unwrap_or_default().iter().peekable();
    let has_selector = yaml.text_at(&["kind"]) == Some("Pod")
        || yaml.at(&["spec", "selector"]).is_some()
        || yaml.at(&["spec", "template", "metadata"]).is_some();
    !has_selector
        || containers.peek().is_none()
        || containers.any(|container| container.at(&["image"]).is_none())
}

/// Returns whether a workload, or one of its containers or images, is named after Kafka.
pub(super) fn mentions_kafka(yaml: &Yaml) -> bool {
    let containers = template_of(yaml).map(|pod| pod.items_at(&["spec", "containers"]));
    let containers = containers.unwrap_or_default().iter();
    let names = containers.flat_map(|it| [it.text_at(&["name"]), it.text_at(&["image"])]);
    let mut names = names.chain([yaml.text_at(&["metadata", "name"])]).flatten();
    names.any(|name| name.contains("kafka") || name.contains("confluentinc/"))
}

impl<'a> Workload<'a> {
    pub(super) fn new(object: &'a KubernetesObject, default_namespace: &'a str) -> Option<Self> {
        let yaml = &object.yaml;
        let template = template_of(&object.yaml)?;
        let kind = yaml.text_at(&["kind"])?;
        let number = |keys: &[&str], default: u32| match yaml.at(keys) {
            Some(number) => number.text()?.parse().ok(),
            None => Some(default),
        };
        let first_ordinal = number(&["spec", "ordinals", "start"], 0);
        Some(Self {
            object,
            template,
            spec: template.at(&["spec"])?,
            namespace: object.namespace.as_deref().unwrap_or(default_namespace),
            is_stateful: kind == "StatefulSet",
            is_pod: kind == "Pod",
            replicas: match kind {
                "DaemonSet" => None,
                _ => first_ordinal.and(number(&["spec", "replicas"], 1)),
            },
            first_ordinal: first_ordinal.unwrap_or(0),
        })
    }

    pub(super) fn ordinals(&self) -> Range<u32> {
        let count = self.replicas.unwrap_or(1);
        self.first_ordinal..self.first_ordinal.saturating_add(count)
    }

    /// Returns the pods to check. Outside a `StatefulSet` all replicas are identical, so two
    /// suffice.
    pub(super) fn pods(&'a self) -> impl Iterator<Item = Pod<'a>> {
        let max = if self.is_stateful { usize::MAX } else { 2 };
        self.ordinals().take(max).map(|ordinal| self.pod(ordinal))
    }

    pub(super) const fn pod(&'a self, ordinal: u32) -> Pod<'a> {
        Pod {
            workload: self,
            ordinal,
        }
    }

    /// Returns whether the pods to check are known to be all replicas.
    pub(super) fn has_all_replicas(&self) -> bool {
        self.replicas == Some(1) || (self.is_stateful && self.replicas.is_some())
    }

    /// Returns the name of the Service under which its pods have names.
    pub(super) fn subdomain(&self) -> Option<&'a str> {
        let name = if self.is_stateful {
            self.object.yaml.text_at(&["spec", "serviceName"])
        } else {
            self.spec.text_at(&["subdomain"])
        };
        name.filter(|name| !name.is_empty())
    }

    pub(super) fn labels(&self) -> impl Iterator<Item = (&'a str, &'a Yaml)> {
        let labels = self.template.at(&["metadata", "labels"]);
        labels.into_iter().flat_map(Yaml::pairs)
    }

    pub(super) fn label(&self, name: &str) -> Option<&'a str> {
        self.template.text_at(&["metadata", "labels", name])
    }

    pub(super) fn annotation(&self, name: &str) -> Option<&'a str> {
        self.template.text_at(&["metadata", "annotations", name])
    }

    pub(super) fn containers(&self) -> impl Iterator<Item = &'a Yaml> + use<'a> {
        self.spec.items_at(&["containers"]).iter()
    }

    /// Returns the number of a port of its pods, which may be given by its name.
    pub(super) fn port_number(&self, port: &Yaml) -> Option<i32> {
        let sidecars = self.spec.items_at(&["initContainers"]).iter();
        let containers = self.containers().chain(sidecars);
        let mut ports = containers.flat_map(|container| container.items_at(&["ports"]));
        number(port.text()).or_else(|| {
            let named = ports.find(|named| named.text_at(&["name"]) == port.text())?;
            number(named.text_at(&["containerPort"]))
        })
    }

    /// Returns whether `hostNetwork` is set.
    pub(super) fn uses_host_network(&self) -> bool {
        boolean_at(self.spec, &["hostNetwork"]) == Some(true)
    }

    /// Returns whether a single container has the pod's network namespace to itself.
    pub(super) fn is_alone(&self) -> bool {
        let mut init_containers = self.spec.items_at(&["initContainers"]).iter();
        let has_sidecar =
            init_containers.any(|container| container.at(&["restartPolicy"]).is_some());
        self.containers().nth(1).is_none() && !has_sidecar && !self.uses_host_network()
    }

    /// Returns whether the pods use cluster DNS. With `hostNetwork`, the default policy uses the
    /// DNS of the Kubernetes node.
    pub(super) fn has_cluster_dns(&self) -> bool {
        match self.spec.text_at(&["dnsPolicy"]) {
            Some("ClusterFirstWithHostNet") => true,
            None | Some("ClusterFirst") => !self.uses_host_network(),
            Some(_) => false,
        }
    }

    /// Returns the ordinals of the pods that a Service's selector matches.
    pub(super) fn selected_by(&self, selector: &Yaml) -> Range<u32> {
        let mut ordinals = self.ordinals();
        for (label, value) in selector.pairs() {
            let value = value.text().unwrap_or_default();
            let ordinal = match label {
                POD_NAME if self.is_stateful => self.ordinal_of(value),
                POD_INDEX if self.is_stateful => value.parse().ok(),
                _ if self.label(label) == Some(value) => {
                    continue;
                }
                _ => None,
            };
            ordinals = match ordinal {
                Some(ordinal) if ordinals.contains(&ordinal) => ordinal..ordinal.saturating_add(1),
                _ => 0..0,
            };
        }
        ordinals
    }

    /// Returns the ordinal in a pod name, even if it is beyond the replica count.
    pub(super) fn ordinal_of(&self, pod: &str) -> Option<u32> {
        let ordinal = pod.strip_prefix(&self.object.name)?.strip_prefix('-')?;
        ordinal.parse().ok()
    }
}

impl Pod<'_> {
    /// Returns its name, or that of its workload if Kubernetes generates one.
    pub(super) fn display_name(self) -> String {
        let name = &self.workload.object.name;
        if self.workload.is_stateful {
            return format!("{name}-{}", self.ordinal);
        }
        name.clone()
    }

    pub(super) fn is_selected_by(self, service: &KubernetesObject) -> bool {
        let selector = service.yaml.at(&["spec", "selector"]);
        selector.is_some_and(|labels| self.workload.selected_by(labels).contains(&self.ordinal))
    }

    /// Returns a name that identifies the pod's network namespace.
    pub(super) fn machine(self) -> Arc<str> {
        let namespace = self.workload.namespace;
        let name = &self.workload.object.name;
        [
            namespace,
            "/",
            name,
            "-",
            itoa::Buffer::new().format(self.ordinal),
        ]
        .concat()
        .into()
    }

    fn name(self) -> PartialText {
        if self.workload.is_stateful || self.workload.is_pod {
            return PartialText::new(self.display_name());
        }
        PartialText::runtime_value("the pod's name")
    }

    pub(super) fn host(self) -> HostNames {
        let workload = self.workload;
        let spec = self.workload.spec;
        let mut name = match spec.text_at(&["hostname"]) {
            Some(name) if !workload.is_stateful => PartialText::new(name),
            _ => self.name(),
        };
        if workload.uses_host_network() {
            name = PartialText::runtime_value("the name of the pod's Kubernetes node");
        }
        let mut full_name = name.clone();
        if let Some(subdomain) = workload.subdomain() {
            let namespace = workload.namespace;
            full_name.append(PartialText::new(format!(
                ".{subdomain}.{namespace}.{DOMAIN}"
            )));
        }
        if boolean_at(spec, &["setHostnameAsFQDN"]) == Some(true) {
            name = full_name.clone();
        }
        HostNames { name, full_name }
    }

    /// Returns the value of a `fieldRef`.
    pub(super) fn field(self, path: &str) -> PartialText {
        let workload = self.workload;
        let in_map = path.strip_prefix("metadata.").and_then(|rest| {
            let (map, key) = rest.strip_suffix("']")?.split_once("['")?;
            match (map, key) {
                ("labels", POD_NAME) if workload.is_stateful => Some(self.display_name()),
                ("labels", POD_INDEX) if workload.is_stateful => Some(self.ordinal.to_string()),
                _ => Some(workload.template.text_at(&["metadata", map, key])?.into()),
            }
        });
        match (path, in_map) {
            (_, Some(value)) => PartialText::new(value),
            ("metadata.name", _) => self.name(),
            ("metadata.namespace", _) => PartialText::new(workload.namespace),
            ("status.podIP" | "status.podIPs", _) => {
                PartialText::runtime_value("the pod's address")
            }
            _ => PartialText::runtime_value("a field of the pod"),
        }
    }
}
