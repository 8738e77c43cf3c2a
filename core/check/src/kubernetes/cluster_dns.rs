//! Models cluster DNS: resolves a host name, as seen from a pod, to a Service or a pod.
//!
//! `referrer` is the workload that uses a name. It selects among alternative definitions of an
//! object, such as those in `dev` and `prod` folders.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_config::properties::address::is_unknown_host;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::objects::{KubernetesObject, Lookup, MAX_OBJECTS_PER_NAME, ObjectKind, Objects};
use super::workload::{DOMAIN, POD_NAME, Pod, Workload, number};
use crate::cluster::outside::OutsideNames;
use crate::container::yaml::Yaml;
use crate::deployment::network::{HostTarget, Network, Placement};

declare_rules! {
    pub(super) fn name_not_given(key: &str, host: &str) {
        name: "kubernetes/name-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: the host {host} in {key}, which no Service in these files \
                  provides. A StatefulSet pod has the DNS name POD.SERVICE, where SERVICE is the \
                  serviceName.",
        help: "Declare an external host with --outside-name.",
    }

    pub(super) fn no_cluster_dns(host: &str) {
        name: "kubernetes/no-cluster-dns",
        code: NotChecked,
        check: Note,
        message: "not checked: the host {host}, since this pod does not use the cluster DNS.",
        help: "Set dnsPolicy: ClusterFirstWithHostNet.",
    }

    fn name_of_no_pod(key: &str, host: &str, name: &str) {
        name: "kubernetes/name-of-no-pod",
        code: ServiceMismatch,
        check: Error,
        message: "{key} has the host {host}, which no Service in these files provides. That \
                  pod's DNS name is {name}.",
        advice: "Use the pod's name under its headless Service, as the finding shows it.",
    }

    fn service_missing(name: &str) {
        name: "kubernetes/service-missing",
        code: NotChecked,
        check: Note,
        message: "not checked: the pods' DNS names under the Service {name}, which these files \
                  do not define in the pods' namespace.",
        help: "Add the Service, with clusterIP: None.",
    }

    fn service_of_other_name(name: &str, other: &str) {
        name: "kubernetes/service-of-other-name",
        code: ServiceMismatch,
        check: Error,
        message: "the nodes' host names use the Service {name}, but their headless Service is \
                  {other}.",
        help: "Use the same Service name in both places.",
    }

    pub(super) fn no_selector(name: &str) {
        name: "kubernetes/no-selector",
        code: NotChecked,
        check: Note,
        message: "not checked: the endpoints of the Service {name}, since it has no selector.",
        help: "Add a selector that matches the pod's labels.",
    }

    fn selects_nothing(name: &str) {
        name: "kubernetes/selects-nothing",
        code: ServiceMismatch,
        check: Error,
        message: "the selector of the Service {name} does not match the labels of the node that \
                  is addressed through it.",
        help: "Make the selector match the pod's labels.",
    }
}

/// The domain of a cluster, unless the user declares another.
const CLUSTER_DOMAIN: [&str; 2] = ["cluster", "local"];

/// The result of resolving a host name in a pod.
#[derive(Clone, Copy)]
pub(super) enum DnsTarget<'a> {
    /// A name of the pod itself, which is in its `/etc/hosts`.
    OwnPod,
    /// The name of a pod under the Service of its workload.
    Pod(Pod<'a>),
    Service(&'a KubernetesObject),
    /// The name of a pod beyond its workload's replica count.
    NoSuchReplica,
    /// A name that looks like that of a pod or a Service, but that the manifests do not define.
    ProbablyUndefined,
    /// A name that the manifests do not define.
    External,
    /// A name that needs no DNS, or that the manifests define without identifying a pod.
    Exempt,
}

impl DnsTarget<'_> {
    /// Returns whether only the DNS of the cluster has the name.
    pub(super) const fn needs_dns(self) -> bool {
        matches!(self, Self::Pod(_) | Self::Service(_))
    }
}

/// A name in the zone of the Services: `[POD.]SERVICE.NAMESPACE`.
#[derive(Clone, Copy)]
struct DnsRecord<'h> {
    pod: Option<&'h str>,
    service: &'h str,
    /// `None` for the namespace of a pod whose manifest names none.
    namespace: Option<&'h str>,
}

impl<'h> DnsRecord<'h> {
    /// Reads `[POD.]SERVICE`.
    fn parse(labels: &[&'h str], namespace: Option<&'h str>) -> Option<Self> {
        let (service, before) = labels.split_last()?;
        (before.len() <= 1).then(|| Self {
            pod: before.first().copied(),
            service,
            namespace,
        })
    }

    /// Reads `[POD.]SERVICE.NAMESPACE`.
    fn parse_with_namespace(labels: &[&'h str]) -> Option<Self> {
        let (namespace, before) = labels.split_last()?;
        Self::parse(before, Some(namespace))
    }

    /// Reads `[POD.]SERVICE.NAMESPACE.svc.cluster.local`.
    fn parse_fqdn(labels: &[&'h str]) -> Option<Self> {
        Self::parse_with_namespace(
            labels
                .strip_suffix(&CLUSTER_DOMAIN)?
                .strip_suffix(&["svc"])?,
        )
    }

    /// Returns the records that a pod queries, in the order of its search path:
    /// `NAMESPACE.svc.cluster.local`, `svc.cluster.local`, `cluster.local`, and then the name
    /// itself. A name with a trailing dot skips the search path.
    fn search_order(host: &'h str, namespace: Option<&'h str>) -> impl Iterator<Item = Self> {
        let labels: Vec<&str> = host.trim_suffix('.').split('.').collect();
        let relative = [
            Self::parse(&labels, namespace),
            Self::parse_with_namespace(&labels),
            (labels.strip_suffix(&["svc"])).and_then(Self::parse_with_namespace),
        ];
        let relative = relative.into_iter().filter(move |_| !host.ends_with('.'));
        relative.chain([Self::parse_fqdn(&labels)]).flatten()
    }
}

/// The pods that a Service selects.
pub(super) enum SelectedPods<'a> {
    None,
    One(Pod<'a>),
    Several,
    /// The Service has no selector, so its endpoints are managed elsewhere.
    NoSelector,
    /// An `ExternalName` Service.
    External,
}

/// The Services and workloads of the manifests, indexed for name resolution.
pub(super) struct ClusterDns<'a> {
    pub(super) objects: &'a Objects,
    pub(super) workloads: &'a [Workload<'a>],
    /// The workloads by pod host name. For a `StatefulSet`, the key has no ordinal.
    by_pod_name: BTreeMap<&'a str, Vec<&'a Workload<'a>>>,
    by_label: BTreeMap<[&'a str; 2], Vec<&'a Workload<'a>>>,
    /// The Services by the values in their selectors, and by their names.
    services: BTreeMap<&'a str, Vec<&'a KubernetesObject>>,
    by_node_port: BTreeMap<i32, Vec<(&'a KubernetesObject, &'a Yaml)>>,
    by_address: BTreeMap<&'a str, &'a KubernetesObject>,
    outside: &'a OutsideNames,
}

pub(super) fn is_headless(service: &KubernetesObject) -> bool {
    service.yaml.text_at(&["spec", "clusterIP"]) == Some("None")
}

/// Returns whether a Service may be applied together with a workload, in its namespace.
fn is_deployed_with(service: &KubernetesObject, workload: &Workload<'_>) -> bool {
    workload.object.may_be_in(service.namespace.as_deref())
        && workload.object.profiles.may_run_with(&service.profiles)
}

/// Returns whether the `/etc/hosts` of a pod has a name for the pod itself.
fn is_own_name(pod: Pod<'_>, host: &str) -> bool {
    let workload = pod.workload;
    // Fast path: building the names is slow, and every node resolves every voter.
    let hostname = workload.spec.text_at(&["hostname"]);
    if !host.starts_with(&workload.object.name) && hostname.is_none_or(|own| !host.starts_with(own))
    {
        return false;
    }
    let own = pod.host();
    if [&own.name, &own.full_name]
        .map(|name| name.known())
        .contains(&Some(host))
    {
        return true;
    }
    // A manifest without a namespace may be applied in any.
    let record = DnsRecord::parse_fqdn(&host.split('.').collect::<Vec<_>>());
    record.is_some_and(|record| {
        workload.object.namespace.is_none()
            && record.pod.is_some()
            && record.pod == own.name.known()
            && Some(record.service) == workload.subdomain()
    })
}

impl<'a> ClusterDns<'a> {
    pub(super) fn new(
        objects: &'a Objects,
        workloads: &'a [Workload<'a>],
        outside: &'a OutsideNames,
    ) -> Self {
        let mut dns = Self {
            objects,
            workloads,
            by_pod_name: BTreeMap::new(),
            by_label: BTreeMap::new(),
            services: BTreeMap::new(),
            by_node_port: BTreeMap::new(),
            by_address: BTreeMap::new(),
            outside,
        };
        for service in objects.of_kind(ObjectKind::Service) {
            dns.add_service(service);
        }
        for workload in workloads {
            let name = if workload.is_stateful {
                Some(workload.object.name.as_str())
            } else {
                workload.spec.text_at(&["hostname"])
            };
            if let Some(name) = name {
                dns.by_pod_name.entry(name).or_default().push(workload);
            }
            for (label, value) in workload.labels() {
                let label = [label, value.text().unwrap_or_default()];
                dns.by_label.entry(label).or_default().push(workload);
            }
        }
        dns
    }

    /// Returns the pod of a container.
    pub(super) fn pod_of(&self, placement: &Placement) -> Option<Pod<'a>> {
        Some(self.workloads.get(placement.index)?.pod(placement.replica))
    }

    fn add_service(&mut self, service: &'a KubernetesObject) {
        let selector = service.yaml.at(&["spec", "selector"]).into_iter();
        let values = selector.flat_map(Yaml::pairs).filter_map(|(label, value)| {
            let value = value.text()?;
            let set = value.rsplit_once('-').filter(|_| label == POD_NAME);
            Some(set.map_or(value, |(set, _)| set))
        });
        // `kafka-headless` may be meant for `kafka`, whatever its selector has.
        for word in values
            .chain([&*service.name])
            .chain(service.name.split('-'))
        {
            self.services.entry(word).or_default().push(service);
        }
        for port in service.yaml.items_at(&["spec", "ports"]) {
            if let Some(number) = number(port.text_at(&["nodePort"])) {
                self.by_node_port
                    .entry(number)
                    .or_default()
                    .push((service, port));
            }
        }
        if let Some(address) = service.yaml.text_at(&["spec", "clusterIP"]) {
            self.by_address.insert(address, service);
        }
    }

    /// Returns the Services that may select the pods of a workload, or are named after it.
    pub(super) fn related_services(
        &self,
        workload: &Workload<'a>,
    ) -> impl Iterator<Item = &'a KubernetesObject> + use<'a> {
        let values = workload.labels().filter_map(|(_, value)| value.text());
        let words = values
            .chain([&*workload.object.name])
            .chain(workload.subdomain());
        let services = words.filter_map(|word| self.services.get(word));
        let services = services.flat_map(|services| services.iter().take(MAX_OBJECTS_PER_NAME));
        let near = services.filter(|service| is_deployed_with(service, workload));
        let near = near.map(|service| ((&service.yaml.place, &service.name), *service));
        near.collect::<BTreeMap<_, _>>().into_values()
    }

    /// Finds the Service with this `nodePort` in a workload's namespace, and its `ports` entry.
    pub(super) fn with_node_port(
        &self,
        number: i32,
        workload: &Workload<'_>,
    ) -> Option<(&'a KubernetesObject, &'a Yaml)> {
        let mut all = self
            .by_node_port
            .get(&number)?
            .iter()
            .take(MAX_OBJECTS_PER_NAME);
        all.find(|(service, _)| is_deployed_with(service, workload))
            .copied()
    }

    /// Returns whether the host was declared with `--outside-name`.
    pub(super) fn is_declared(&self, host: &str) -> bool {
        self.outside.has(host)
    }

    pub(super) fn has_service(&self, name: &str, referrer: &KubernetesObject) -> bool {
        let found = self.objects.find(
            ObjectKind::Service,
            name,
            referrer.namespace.as_deref(),
            referrer,
        );
        !matches!(found, Lookup::Missing) || self.outside.has(name)
    }

    /// Resolves a host in a pod: in its `/etc/hosts`, and then in the DNS of the cluster.
    pub(super) fn resolve_in_pod(&self, from: Pod<'a>, host: &str) -> DnsTarget<'a> {
        let spec = from.workload.spec;
        let referrer = from.workload.object;
        if host.is_empty() || is_own_machine(host) || is_unknown_host(host) {
            return DnsTarget::Exempt;
        }
        if is_own_name(from, host) {
            return DnsTarget::OwnPod;
        }
        let aliases = spec.items_at(&["hostAliases"]).iter();
        let mut aliases = aliases.flat_map(|alias| alias.items_at(&["hostnames"]));
        if aliases.any(|alias| alias.text() == Some(host)) {
            return DnsTarget::Exempt;
        }
        if let Some(service) = self.by_address.get(host) {
            return DnsTarget::Service(service);
        }
        let is_declared = self.outside.has(host);
        let domains = spec.items_at(&["dnsConfig", "searches"]).iter();
        let domains = domains.filter_map(Yaml::text).take(MAX_OBJECTS_PER_NAME);
        let mut extra_names: Vec<String> =
            domains.map(|domain| format!("{host}.{domain}")).collect();
        // In a declared host, treat whatever follows `.svc.` as a custom cluster domain.
        let in_domain = host.split_once(".svc.").filter(|_| is_declared);
        extra_names.extend(in_domain.map(|(before, _)| format!("{before}.{DOMAIN}")));
        let extra_names = extra_names.iter().filter_map(|name| {
            DnsRecord::parse_fqdn(&name.trim_end_matches('.').split('.').collect::<Vec<_>>())
        });
        let mut records =
            DnsRecord::search_order(host, referrer.namespace.as_deref()).chain(extra_names);
        match records.find_map(|record| self.look_up(record, referrer)) {
            Some(DnsTarget::Pod(pod))
                if is_declared && self.governing_service(pod, referrer).is_err() =>
            {
                DnsTarget::Exempt
            }
            Some(DnsTarget::Service(service))
                if is_declared
                    && matches!(
                        self.selected_pods(service, referrer),
                        SelectedPods::NoSelector
                    ) =>
            {
                DnsTarget::Exempt
            }
            Some(name) => name,
            None if self.looks_internal(host, referrer) => DnsTarget::ProbablyUndefined,
            None => DnsTarget::External,
        }
    }

    fn look_up(&self, record: DnsRecord<'_>, referrer: &KubernetesObject) -> Option<DnsTarget<'a>> {
        if let Some(pod) = record.pod {
            return self.find_pod(pod, Some(record.service), record.namespace, referrer);
        }
        match self.objects.find(
            ObjectKind::Service,
            record.service,
            record.namespace,
            referrer,
        ) {
            Lookup::Found(service) => Some(DnsTarget::Service(service)),
            Lookup::Ambiguous => Some(DnsTarget::Exempt),
            Lookup::Missing => None,
        }
    }

    /// Returns the namespace in `host`, if the host refers to an object whose manifest sets none.
    pub(super) fn named_namespace<'h>(
        &self,
        host: &'h str,
        referrer: &KubernetesObject,
    ) -> Option<&'h str> {
        let mut records = DnsRecord::search_order(host, None);
        let (record, name) =
            records.find_map(|record| Some((record, self.look_up(record, referrer)?)))?;
        let object = match name {
            DnsTarget::Pod(pod) => pod.workload.object,
            DnsTarget::Service(service) => service,
            _ => return None,
        };
        record.namespace.filter(|_| object.namespace.is_none())
    }

    /// Returns whether an undefined host looks like a cluster-internal name.
    fn looks_internal(&self, host: &str, referrer: &KubernetesObject) -> bool {
        let labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
        let is_service = |name| {
            let found = self.objects.find(ObjectKind::Service, name, None, referrer);
            !matches!(found, Lookup::Missing)
        };
        match *labels {
            [_] => !host.contains(':'),
            _ if labels.contains(&"svc") || labels.ends_with(&CLUSTER_DOMAIN) => true,
            // Machines and ingresses often have such names.
            [_, "local" | "localhost" | "internal" | "test"] => false,
            [first, _] => self.find_pod(first, None, None, referrer).is_some() || is_service(first),
            [pod, service, _] => self.find_pod(pod, Some(service), None, referrer).is_some(),
            _ => false,
        }
    }

    /// Returns the Service that gives a pod its DNS name, or `None` if several files define it.
    /// Fails if the Service is missing, or does not select the pod.
    pub(super) fn governing_service(
        &self,
        pod: Pod<'a>,
        referrer: &KubernetesObject,
    ) -> Result<Option<&'a KubernetesObject>, Diagnostic> {
        let workload = pod.workload;
        let name = pod.workload.subdomain().unwrap_or_default();
        let namespace = workload.object.namespace.as_deref();
        match self
            .objects
            .find(ObjectKind::Service, name, namespace, referrer)
        {
            Lookup::Found(service) => {
                if service.yaml.at(&["spec", "selector"]).is_none() {
                    return Err(no_selector(name));
                }
                if !pod.is_selected_by(service) {
                    return Err(selects_nothing(name));
                }
                Ok(Some(service))
            }
            Lookup::Missing => Err(match self.headless_service(pod) {
                Some(other) => service_of_other_name(name, &other.name),
                None => service_missing(name),
            }),
            Lookup::Ambiguous => Ok(None),
        }
    }

    /// Finds a pod under a Service, or under any if `subdomain` is `None`.
    fn find_pod(
        &self,
        name: &str,
        subdomain: Option<&str>,
        namespace: Option<&str>,
        referrer: &KubernetesObject,
    ) -> Option<DnsTarget<'a>> {
        let set_name = name.rsplit_once('-').map(|(set, _)| set);
        let named = set_name.into_iter().chain([name]);
        let workloads = named
            .filter_map(|name| self.by_pod_name.get(name))
            .flatten();
        workloads.take(MAX_OBJECTS_PER_NAME).find_map(|workload| {
            let fits = (subdomain.is_none() || workload.subdomain() == subdomain)
                && workload.object.may_be_in(namespace)
                && workload.object.profiles.may_run_with(&referrer.profiles);
            let ordinal = if workload.is_stateful {
                workload.ordinal_of(name)?
            } else {
                (workload.spec.text_at(&["hostname"]) == Some(name)).then_some(0)?
            };
            fits.then(|| match workload.replicas {
                None => DnsTarget::Exempt,
                Some(_) if workload.ordinals().contains(&ordinal) => {
                    DnsTarget::Pod(workload.pod(ordinal))
                }
                Some(_) => DnsTarget::NoSuchReplica,
            })
        })
    }

    /// Returns a headless Service that selects a pod. If there is one, the manifests are assumed to
    /// include every Service that names the pod.
    fn headless_service(&self, pod: Pod<'a>) -> Option<&'a KubernetesObject> {
        let mut services = self.related_services(pod.workload);
        services.find(|service| is_headless(service) && pod.is_selected_by(service))
    }

    /// Suggests `POD.SERVICE` if `host` names a pod without its Service, under the wrong Service,
    /// or in the wrong zone of the cluster.
    fn suggest_pod_name(&self, intended: Pod<'a>, host: &str) -> Option<String> {
        let mut labels = host.split('.');
        let referrer = intended.workload.object;
        let first = labels.next()?;
        let DnsTarget::Pod(pod) = self.find_pod(first, None, None, referrer)? else {
            return None;
        };
        let subdomain = pod.workload.subdomain()?;
        self.headless_service(pod)?;
        // `POD.SERVICE` has two labels. With more, a similar one may be part of a domain.
        let is_domain = host.trim_end_matches('.').split('.').count() > 2;
        let is_wrong = labels.next().is_none_or(|second| {
            let service = self
                .objects
                .find(ObjectKind::Service, second, None, referrer);
            // Outside DNS may know any other domain.
            let is_inside = host.contains(".svc")
                || second == referrer.name
                || is_within_edit_distance(second.as_bytes(), subdomain.as_bytes(), 2)
                    && !is_domain
                || matches!(service, Lookup::Found(_));
            // The DNS of the cluster alone answers for these zones.
            let is_in_zone = host.trim_end_matches('.').ends_with(".cluster.local")
                || host.rsplit('.').next() == Some("svc");
            (is_inside && second != subdomain) || is_in_zone
        });
        is_wrong.then(|| format!("{first}.{subdomain}"))
    }

    /// Returns whether a Service also leads to pods of another workload.
    pub(super) fn selects_others(
        &self,
        service: &'a KubernetesObject,
        workload: &Workload<'a>,
    ) -> bool {
        let Some(selector) = service.yaml.at(&["spec", "selector"]) else {
            return false;
        };
        self.candidates(selector).any(|other| {
            !core::ptr::eq(other.object, workload.object)
                && is_deployed_with(service, other)
                && !other.selected_by(selector).is_empty()
        })
    }

    /// Returns the workloads that have the rarest label of a selector.
    fn candidates(&self, selector: &'a Yaml) -> impl Iterator<Item = &'a Workload<'a>> {
        let with_label = |(label, value): (&'a str, &'a Yaml)| {
            let value = value.text().unwrap_or_default();
            let set_name = value.rsplit_once('-').map(|(set, _)| set);
            match label {
                POD_NAME => self.by_pod_name.get(set_name?),
                _ => self.by_label.get(&[label, value]),
            }
        };
        let candidates = selector.pairs().filter_map(with_label);
        let rarest = candidates.min_by_key(|workloads| workloads.len());
        rarest.into_iter().flatten().copied()
    }

    /// Returns the pods that a Service selects.
    pub(super) fn selected_pods(
        &self,
        service: &'a KubernetesObject,
        referrer: &KubernetesObject,
    ) -> SelectedPods<'a> {
        let Some(selector) = service.yaml.at(&["spec", "selector"]) else {
            if service.yaml.at(&["spec", "externalName"]).is_some() {
                return SelectedPods::External;
            }
            return SelectedPods::NoSelector;
        };
        let mut selected = SelectedPods::None;
        for workload in self.candidates(selector) {
            let is_deployed_with = workload.object.may_be_in(service.namespace.as_deref())
                && workload.object.profiles.may_run_with(&referrer.profiles);
            let ordinals = workload.selected_by(selector);
            if !is_deployed_with || ordinals.is_empty() {
                continue;
            }
            if ordinals.len() > 1 || !matches!(selected, SelectedPods::None) {
                return SelectedPods::Several;
            }
            selected = SelectedPods::One(workload.pod(ordinals.start));
        }
        selected
    }
}

impl Network for ClusterDns<'_> {
    fn resolve(&self, from: &Placement, host: &str, _: Option<u16>) -> HostTarget {
        let Some(pod) = self.pod_of(from) else {
            return HostTarget::External;
        };
        match self.resolve_in_pod(pod, host) {
            DnsTarget::OwnPod => HostTarget::Direct(from.machine.clone()),
            DnsTarget::Pod(pod) => HostTarget::Direct(pod.machine()),
            DnsTarget::Service(service) => match self.selected_pods(service, pod.workload.object) {
                SelectedPods::One(pod) if is_headless(service) => HostTarget::Direct(pod.machine()),
                SelectedPods::One(pod) => HostTarget::Forwarded(pod.machine()),
                SelectedPods::Several => HostTarget::Several,
                // The rules about Services report one that selects no pod.
                SelectedPods::None | SelectedPods::NoSelector | SelectedPods::External => {
                    HostTarget::Exempt
                }
            },
            DnsTarget::NoSuchReplica => HostTarget::NoSuchReplica,
            DnsTarget::ProbablyUndefined => HostTarget::ProbablyUndefined,
            DnsTarget::External => HostTarget::External,
            DnsTarget::Exempt => HostTarget::Exempt,
        }
    }

    fn outside(&self) -> &OutsideNames {
        self.outside
    }

    fn dns_scope(&self, placement: &Placement) -> &str {
        self.pod_of(placement)
            .map_or("", |pod| pod.workload.namespace)
    }

    fn undefined_host_problem(&self, intended: &Placement, key: &str, host: &str) -> Diagnostic {
        match self
            .pod_of(intended)
            .and_then(|pod| self.suggest_pod_name(pod, host))
        {
            Some(name) => name_of_no_pod(key, host, &name),
            None => name_not_given(key, host),
        }
    }
}
