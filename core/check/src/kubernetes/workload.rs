//! A `StatefulSet`, a `Deployment` or a `Pod`, and the pods that it runs.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::sync::Arc;
use core::ops::Range;

use super::objects::{KubernetesObject, switch};
use crate::container::text::Text;
use crate::container::yaml::Yaml;
use crate::shell::Host;

/// The labels that Kubernetes gives to each pod of a `StatefulSet`.
pub(super) const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

/// The end of the full name of a pod, unless the cluster has another domain.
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

/// Returns the `spec` of the pods of a workload. A patch may lack it.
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
pub(super) fn names_kafka(yaml: &Yaml) -> bool {
    let containers = template_of(yaml).map(|pod| pod.items_at(&["spec", "containers"]));
    let containers = containers.unwrap_or_default().iter();
    let names = containers.flat_map(|it| [it.text_at(&["name"]), it.text_at(&["image"])]);
    let mut names = names.chain([yaml.text_at(&["metadata", "name"])]).flatten();
    names.any(|name| name.contains("kafka") || name.contains("confluentinc/"))
}

impl<'a> Workload<'a> {
    pub(super) fn of(object: &'a KubernetesObject, default_namespace: &'a str) -> Option<Self> {
        let (yaml, template) = (&object.yaml, template_of(&object.yaml)?);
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

    /// Returns the pods that differ. Outside a `StatefulSet`, two show all that more would.
    pub(super) fn pods(&'a self) -> impl Iterator<Item = Pod<'a>> {
        let most = if self.is_stateful { usize::MAX } else { 2 };
        self.ordinals().take(most).map(|ordinal| self.pod(ordinal))
    }

    pub(super) const fn pod(&'a self, ordinal: u32) -> Pod<'a> {
        Pod {
            workload: self,
            ordinal,
        }
    }

    pub(super) fn is_counted(&self) -> bool {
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
    pub(super) fn port_of(&self, port: &Yaml) -> Option<i32> {
        let sidecars = self.spec.items_at(&["initContainers"]).iter();
        let containers = self.containers().chain(sidecars);
        let mut ports = containers.flat_map(|container| container.items_at(&["ports"]));
        number(port.text()).or_else(|| {
            let named = ports.find(|named| named.text_at(&["name"]) == port.text())?;
            number(named.text_at(&["containerPort"]))
        })
    }

    /// Returns whether its pods have the addresses of their machines.
    pub(super) fn is_on_host(&self) -> bool {
        switch(self.spec, &["hostNetwork"]) == Some(true)
    }

    /// Returns whether one container has the addresses of a pod to itself.
    pub(super) fn is_alone(&self) -> bool {
        let mut first = self.spec.items_at(&["initContainers"]).iter();
        let has_sidecar = first.any(|container| container.at(&["restartPolicy"]).is_some());
        self.containers().nth(1).is_none() && !has_sidecar && !self.is_on_host()
    }

    /// Returns whether its pods ask the DNS of the cluster. On the host's network, the default
    /// policy asks that of the machine.
    pub(super) fn has_cluster_dns(&self) -> bool {
        match self.spec.text_at(&["dnsPolicy"]) {
            Some("ClusterFirstWithHostNet") => true,
            None | Some("ClusterFirst") => !self.is_on_host(),
            Some(_) => false,
        }
    }

    /// Returns the ordinals of the pods that a selector of a Service takes.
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

    /// Returns the ordinal in the name of a pod, even if the workload has fewer.
    pub(super) fn ordinal_of(&self, pod: &str) -> Option<u32> {
        let ordinal = pod.strip_prefix(&self.object.name)?.strip_prefix('-')?;
        ordinal.parse().ok()
    }
}

impl Pod<'_> {
    /// Returns its name, or that of its workload if Kubernetes generates one.
    pub(super) fn shown_name(self) -> String {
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

    pub(super) fn machine(self) -> Arc<str> {
        let (namespace, name) = (self.workload.namespace, &self.workload.object.name);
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

    fn name(self) -> Text {
        if self.workload.is_stateful || self.workload.is_pod {
            return Text::of(self.shown_name());
        }
        Text::of_platform("the pod's name")
    }

    pub(super) fn host(self) -> Host {
        let (workload, spec) = (self.workload, self.workload.spec);
        let mut name = match spec.text_at(&["hostname"]) {
            Some(name) if !workload.is_stateful => Text::of(name),
            _ => self.name(),
        };
        if workload.is_on_host() {
            name = Text::of_platform("the name of the pod's Kubernetes node");
        }
        let mut full_name = name.clone();
        if let Some(subdomain) = workload.subdomain() {
            let namespace = workload.namespace;
            full_name.append(Text::of(format!(".{subdomain}.{namespace}.{DOMAIN}")));
        }
        if switch(spec, &["setHostnameAsFQDN"]) == Some(true) {
            name = full_name.clone();
        }
        Host { name, full_name }
    }

    /// Returns the value of a `fieldRef`.
    pub(super) fn field(self, path: &str) -> Text {
        let workload = self.workload;
        let in_map = path.strip_prefix("metadata.").and_then(|rest| {
            let (map, key) = rest.strip_suffix("']")?.split_once("['")?;
            match (map, key) {
                ("labels", POD_NAME) if workload.is_stateful => Some(self.shown_name()),
                ("labels", POD_INDEX) if workload.is_stateful => Some(self.ordinal.to_string()),
                _ => Some(workload.template.text_at(&["metadata", map, key])?.into()),
            }
        });
        match (path, in_map) {
            (_, Some(value)) => Text::of(value),
            ("metadata.name", _) => self.name(),
            ("metadata.namespace", _) => Text::of(workload.namespace),
            ("status.podIP" | "status.podIPs", _) => Text::of_platform("the pod's address"),
            _ => Text::of_platform("a field of the pod"),
        }
    }
}
