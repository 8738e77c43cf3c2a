//! The names that the DNS of a cluster gives to Services and pods.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::is_own_machine;

use super::objects::{KubernetesObject, Lookup, MOST_WITH_NAME, ObjectKind, Objects};
use super::workload::{DOMAIN, POD_NAME, Pod, Workload, number};
use crate::cluster::outside::OutsideNames;
use crate::container::yaml::Yaml;
use crate::deployment::network::{HostTarget, Network, Placement};
use crate::properties::address::is_unknown_host;
use crate::rule::declare_rules;

declare_rules! {
    pub(super) fn name_not_given(key: &str, host: &str) {
        name: "kubernetes/name-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: the host {host} in {key}, which no Service in these files \
                  provides. A StatefulSet pod has the DNS name POD.SERVICE, where SERVICE is the \
                  serviceName.",
        help: "Declare an external host with --outside-name.",
    }

    pub(super) fn no_cluster_dns(host: &str) {
        name: "kubernetes/no-cluster-dns",
        code: NotChecked,
        severity: Note,
        message: "not checked: the host {host}, since this pod does not use the cluster DNS.",
        help: "Set dnsPolicy: ClusterFirstWithHostNet.",
    }

    fn name_of_no_pod(key: &str, host: &str, name: &str) {
        name: "kubernetes/name-of-no-pod",
        code: ServiceMismatch,
        severity: Error,
        message: "{key} has the host {host}, which no Service in these files provides. That \
                  pod's DNS name is {name}.",
        advice: "Use the pod's name under its headless Service, as the finding shows it.",
    }

    fn service_missing(name: &str) {
        name: "kubernetes/service-missing",
        code: NotChecked,
        severity: Note,
        message: "not checked: the pods' DNS names under the Service {name}, which these files \
                  do not define in the pods' namespace.",
        help: "Add the Service, with clusterIP: None.",
    }

    fn service_of_other_name(name: &str, other: &str) {
        name: "kubernetes/service-of-other-name",
        code: ServiceMismatch,
        severity: Error,
        message: "the nodes' host names use the Service {name}, but their headless Service is \
                  {other}.",
        help: "Use the same Service name in both places.",
    }

    pub(super) fn no_selector(name: &str) {
        name: "kubernetes/no-selector",
        code: NotChecked,
        severity: Note,
        message: "not checked: the endpoints of the Service {name}, since it has no selector.",
        help: "Add a selector that matches the pod's labels.",
    }

    fn selects_nothing(name: &str) {
        name: "kubernetes/selects-nothing",
        code: ServiceMismatch,
        severity: Error,
        message: "the selector of the Service {name} does not match the labels of the node that \
                  is addressed through it.",
        help: "Make the selector match the pod's labels.",
    }
}

/// The domain of a cluster, unless the user declares another.
const CLUSTER_DOMAIN: [&str; 2] = ["cluster", "local"];

/// What a host stands for.
#[derive(Clone, Copy)]
pub(super) enum Name<'a> {
    /// A name of the pod itself, which is in its `/etc/hosts`.
    Own,
    /// The name of a pod under the Service of its workload.
    Pod(Pod<'a>),
    Service(&'a KubernetesObject),
    NoSuchReplica,
    /// It begins like the name of a pod or a Service, but is none.
    Unlikely,
    /// Nothing in the files gives it.
    Outside,
    /// It needs no DNS, or the files give it but do not show to which pod.
    Elsewhere,
}

impl Name<'_> {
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
    fn of(labels: &[&'h str], namespace: Option<&'h str>) -> Option<Self> {
        let (service, before) = labels.split_last()?;
        (before.len() <= 1).then(|| Self {
            pod: before.first().copied(),
            service,
            namespace,
        })
    }

    /// Reads `[POD.]SERVICE.NAMESPACE`.
    fn in_namespace(labels: &[&'h str]) -> Option<Self> {
        let (namespace, before) = labels.split_last()?;
        Self::of(before, Some(namespace))
    }

    /// Reads `[POD.]SERVICE.NAMESPACE.svc.cluster.local`.
    fn in_full(labels: &[&'h str]) -> Option<Self> {
        Self::in_namespace(
            labels
                .strip_suffix(&CLUSTER_DOMAIN)?
                .strip_suffix(&["svc"])?,
        )
    }

    /// Returns what a pod asks for, in the order of its search path: `NAMESPACE.svc.cluster.local`,
    /// `svc.cluster.local`, `cluster.local`, and then the name itself. A name that ends with a dot is
    /// only asked for itself.
    fn searched(host: &'h str, own: Option<&'h str>) -> impl Iterator<Item = Self> {
        let labels: Vec<&str> = host.strip_suffix('.').unwrap_or(host).split('.').collect();
        let relative = [
            Self::of(&labels, own),
            Self::in_namespace(&labels),
            (labels.strip_suffix(&["svc"])).and_then(Self::in_namespace),
        ];
        let relative = relative.into_iter().filter(move |_| !host.ends_with('.'));
        relative.chain([Self::in_full(&labels)]).flatten()
    }
}

/// The pods that a Service leads to.
pub(super) enum Selected<'a> {
    None,
    One(Pod<'a>),
    Several,
    /// It has no selector, so that something else has to give it endpoints.
    NoSelector,
    /// It stands for a name outside the cluster.
    Outside,
}

pub(super) struct Names<'a> {
    pub(super) objects: &'a Objects,
    pub(super) workloads: &'a [Workload<'a>],
    /// The workloads by the names of their pods. That of a `StatefulSet` lacks the ordinal.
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
fn is_near(service: &KubernetesObject, workload: &Workload<'_>) -> bool {
    workload.object.may_be_in(service.namespace.as_deref())
        && workload.object.profiles.go_with(&service.profiles)
}

/// Returns whether the `/etc/hosts` of a pod has a name for the pod itself.
fn is_own(pod: Pod<'_>, host: &str) -> bool {
    let workload = pod.workload;
    // Making the names takes long, and each node asks for every voter.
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
    let record = DnsRecord::in_full(&host.split('.').collect::<Vec<_>>());
    record.is_some_and(|record| {
        workload.object.namespace.is_none()
            && record.pod.is_some()
            && record.pod == own.name.known()
            && Some(record.service) == workload.subdomain()
    })
}

impl<'a> Names<'a> {
    pub(super) fn new(
        objects: &'a Objects,
        workloads: &'a [Workload<'a>],
        outside: &'a OutsideNames,
    ) -> Self {
        let mut names = Self {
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
            names.add_service(service);
        }
        for workload in workloads {
            let name = if workload.is_stateful {
                Some(workload.object.name.as_str())
            } else {
                workload.spec.text_at(&["hostname"])
            };
            if let Some(name) = name {
                names.by_pod_name.entry(name).or_default().push(workload);
            }
            for (label, value) in workload.labels() {
                let label = [label, value.text().unwrap_or_default()];
                names.by_label.entry(label).or_default().push(workload);
            }
        }
        names
    }

    /// Returns the pod of a container.
    pub(super) fn pod_of(&self, placement: &Placement) -> Option<Pod<'a>> {
        Some(self.workloads.get(placement.number)?.pod(placement.replica))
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
    pub(super) fn services_near(
        &self,
        workload: &Workload<'a>,
    ) -> impl Iterator<Item = &'a KubernetesObject> + use<'a> {
        let values = workload.labels().filter_map(|(_, value)| value.text());
        let words = values
            .chain([&*workload.object.name])
            .chain(workload.subdomain());
        let services = words.filter_map(|word| self.services.get(word));
        let services = services.flat_map(|services| services.iter().take(MOST_WITH_NAME));
        let near = services.filter(|service| is_near(service, workload));
        let near = near.map(|service| ((&service.yaml.place, &service.name), *service));
        near.collect::<BTreeMap<_, _>>().into_values()
    }

    /// Returns the Service beside a workload that has a `nodePort`, and its port.
    pub(super) fn with_node_port(
        &self,
        number: i32,
        workload: &Workload<'_>,
    ) -> Option<(&'a KubernetesObject, &'a Yaml)> {
        let mut all = self.by_node_port.get(&number)?.iter().take(MOST_WITH_NAME);
        all.find(|(service, _)| is_near(service, workload)).copied()
    }

    pub(super) fn is_declared(&self, host: &str) -> bool {
        self.outside.has(host)
    }

    pub(super) fn has_service(&self, name: &str, user: &KubernetesObject) -> bool {
        let found = (self.objects).find(ObjectKind::Service, name, user.namespace.as_deref(), user);
        !matches!(found, Lookup::Missing) || self.outside.has(name)
    }

    /// Resolves a host in a pod: in its `/etc/hosts`, and then in the DNS of the cluster.
    pub(super) fn resolve(&self, from: Pod<'a>, host: &str) -> Name<'a> {
        let (spec, user) = (from.workload.spec, from.workload.object);
        if host.is_empty() || is_own_machine(host) || is_unknown_host(host) {
            return Name::Elsewhere;
        }
        if is_own(from, host) {
            return Name::Own;
        }
        let aliases = spec.items_at(&["hostAliases"]).iter();
        let mut aliases = aliases.flat_map(|alias| alias.items_at(&["hostnames"]));
        if aliases.any(|alias| alias.text() == Some(host)) {
            return Name::Elsewhere;
        }
        if let Some(service) = self.by_address.get(host) {
            return Name::Service(service);
        }
        let is_declared = self.outside.has(host);
        let domains = spec.items_at(&["dnsConfig", "searches"]).iter();
        let domains = domains.filter_map(Yaml::text).take(MOST_WITH_NAME);
        let mut further: Vec<String> = domains.map(|domain| format!("{host}.{domain}")).collect();
        // A declared domain behind `svc` is that of the cluster.
        let in_domain = host.split_once(".svc.").filter(|_| is_declared);
        further.extend(in_domain.map(|(before, _)| format!("{before}.{DOMAIN}")));
        let further = further.iter().filter_map(|name| {
            DnsRecord::in_full(&name.trim_end_matches('.').split('.').collect::<Vec<_>>())
        });
        let mut records = DnsRecord::searched(host, user.namespace.as_deref()).chain(further);
        match records.find_map(|record| self.look_up(record, user)) {
            Some(Name::Pod(pod)) if is_declared && self.service_of(pod, user).is_err() => {
                Name::Elsewhere
            }
            Some(Name::Service(service))
                if is_declared && matches!(self.selected(service, user), Selected::NoSelector) =>
            {
                Name::Elsewhere
            }
            Some(name) => name,
            None if self.seems_inside(host, user) => Name::Unlikely,
            None => Name::Outside,
        }
    }

    fn look_up(&self, record: DnsRecord<'_>, user: &KubernetesObject) -> Option<Name<'a>> {
        if let Some(pod) = record.pod {
            return self.pod(pod, Some(record.service), record.namespace, user);
        }
        match (self.objects).find(ObjectKind::Service, record.service, record.namespace, user) {
            Lookup::Found(service) => Some(Name::Service(service)),
            Lookup::Ambiguous => Some(Name::Elsewhere),
            Lookup::Missing => None,
        }
    }

    /// Returns the namespace that a host names for a pod or a Service whose manifest names none.
    pub(super) fn named_namespace<'h>(
        &self,
        host: &'h str,
        user: &KubernetesObject,
    ) -> Option<&'h str> {
        let mut records = DnsRecord::searched(host, None);
        let (record, name) =
            records.find_map(|record| Some((record, self.look_up(record, user)?)))?;
        let object = match name {
            Name::Pod(pod) => pod.workload.object,
            Name::Service(service) => service,
            _ => return None,
        };
        record.namespace.filter(|_| object.namespace.is_none())
    }

    /// Returns whether a host that nothing gives has the form of a name inside the cluster.
    fn seems_inside(&self, host: &str, user: &KubernetesObject) -> bool {
        let labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
        let is_service = |name| {
            let found = self.objects.find(ObjectKind::Service, name, None, user);
            !matches!(found, Lookup::Missing)
        };
        match *labels {
            [_] => !host.contains(':'),
            _ if labels.contains(&"svc") || labels.ends_with(&CLUSTER_DOMAIN) => true,
            // Machines and ingresses often have such names.
            [_, "local" | "localhost" | "internal" | "test"] => false,
            [first, _] => self.pod(first, None, None, user).is_some() || is_service(first),
            [pod, service, _] => self.pod(pod, Some(service), None, user).is_some(),
            _ => false,
        }
    }

    /// A pod has a name in the DNS only under a Service that selects it.
    pub(super) fn service_of(
        &self,
        pod: Pod<'a>,
        user: &KubernetesObject,
    ) -> Result<Option<&'a KubernetesObject>, Problem> {
        let (workload, name) = (pod.workload, pod.workload.subdomain().unwrap_or_default());
        let namespace = workload.object.namespace.as_deref();
        match self
            .objects
            .find(ObjectKind::Service, name, namespace, user)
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
            Lookup::Missing => Err(match self.headless_of(pod) {
                Some(other) => service_of_other_name(name, &other.name),
                None => service_missing(name),
            }),
            Lookup::Ambiguous => Ok(None),
        }
    }

    /// Finds a pod under a Service, or under any if `subdomain` is `None`.
    fn pod(
        &self,
        name: &str,
        subdomain: Option<&str>,
        namespace: Option<&str>,
        user: &KubernetesObject,
    ) -> Option<Name<'a>> {
        let of_set = name.rsplit_once('-').map(|(set, _)| set);
        let named = of_set.into_iter().chain([name]);
        let workloads = named
            .filter_map(|name| self.by_pod_name.get(name))
            .flatten();
        workloads.take(MOST_WITH_NAME).find_map(|workload| {
            let fits = (subdomain.is_none() || workload.subdomain() == subdomain)
                && workload.object.may_be_in(namespace)
                && workload.object.profiles.go_with(&user.profiles);
            let ordinal = if workload.is_stateful {
                workload.ordinal_of(name)?
            } else {
                (workload.spec.text_at(&["hostname"]) == Some(name)).then_some(0)?
            };
            fits.then(|| match workload.replicas {
                None => Name::Elsewhere,
                Some(_) if workload.ordinals().contains(&ordinal) => {
                    Name::Pod(workload.pod(ordinal))
                }
                Some(_) => Name::NoSuchReplica,
            })
        })
    }

    /// Returns a headless Service that selects a pod. If the files have it, they are taken to have
    /// all Services that give the pod a name.
    fn headless_of(&self, pod: Pod<'a>) -> Option<&'a KubernetesObject> {
        let mut services = self.services_near(pod.workload);
        services.find(|service| is_headless(service) && pod.is_selected_by(service))
    }

    /// Returns the right name of a pod, if `host` has it without its Service, under another one, or in
    /// another zone of the cluster.
    fn right_name(&self, meant: Pod<'a>, host: &str) -> Option<String> {
        let (mut labels, user) = (host.split('.'), meant.workload.object);
        let first = labels.next()?;
        let Name::Pod(pod) = self.pod(first, None, None, user)? else {
            return None;
        };
        let subdomain = pod.workload.subdomain()?;
        self.headless_of(pod)?;
        let is_wrong = labels.next().is_none_or(|second| {
            let service = self.objects.find(ObjectKind::Service, second, None, user);
            // Outside DNS may know any other domain.
            let is_inside =
                host.contains(".svc") || second == user.name || matches!(service, Lookup::Found(_));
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
                && is_near(service, other)
                && !other.selected_by(selector).is_empty()
        })
    }

    /// Returns the workloads that have the rarest label of a selector.
    fn candidates(&self, selector: &'a Yaml) -> impl Iterator<Item = &'a Workload<'a>> {
        let with_label = |(label, value): (&'a str, &'a Yaml)| {
            let value = value.text().unwrap_or_default();
            let of_pod = value.rsplit_once('-').map(|(set, _)| set);
            match label {
                POD_NAME => self.by_pod_name.get(of_pod?),
                _ => self.by_label.get(&[label, value]),
            }
        };
        let candidates = selector.pairs().filter_map(with_label);
        let rarest = candidates.min_by_key(|workloads| workloads.len());
        rarest.into_iter().flatten().copied()
    }

    pub(super) fn selected(
        &self,
        service: &'a KubernetesObject,
        user: &KubernetesObject,
    ) -> Selected<'a> {
        let Some(selector) = service.yaml.at(&["spec", "selector"]) else {
            if service.yaml.at(&["spec", "externalName"]).is_some() {
                return Selected::Outside;
            }
            return Selected::NoSelector;
        };
        let mut selected = Selected::None;
        for workload in self.candidates(selector) {
            let is_near = workload.object.may_be_in(service.namespace.as_deref())
                && workload.object.profiles.go_with(&user.profiles);
            let ordinals = workload.selected_by(selector);
            if !is_near || ordinals.is_empty() {
                continue;
            }
            if ordinals.len() > 1 || !matches!(selected, Selected::None) {
                return Selected::Several;
            }
            selected = Selected::One(workload.pod(ordinals.start));
        }
        selected
    }
}

impl Network for Names<'_> {
    fn find(&self, from: &Placement, host: &str, _: Option<u16>) -> HostTarget {
        let Some(pod) = self.pod_of(from) else {
            return HostTarget::Outside;
        };
        match self.resolve(pod, host) {
            Name::Own => HostTarget::Direct(from.machine.clone()),
            Name::Pod(pod) => HostTarget::Direct(pod.machine()),
            Name::Service(service) => match self.selected(service, pod.workload.object) {
                Selected::One(pod) if is_headless(service) => HostTarget::Direct(pod.machine()),
                Selected::One(pod) => HostTarget::Forwarded(pod.machine()),
                Selected::Several => HostTarget::Several,
                // The rules about Services report one that selects no pod.
                Selected::None | Selected::NoSelector | Selected::Outside => HostTarget::Elsewhere,
            },
            Name::NoSuchReplica => HostTarget::NoSuchReplica,
            Name::Unlikely => HostTarget::Unlikely,
            Name::Outside => HostTarget::Outside,
            Name::Elsewhere => HostTarget::Elsewhere,
        }
    }

    fn outside(&self) -> &OutsideNames {
        self.outside
    }

    fn realm(&self, of: &Placement) -> &str {
        self.pod_of(of).map_or("", |pod| pod.workload.namespace)
    }

    fn unlikely(&self, meant: &Placement, key: &str, host: &str) -> Problem {
        match self
            .pod_of(meant)
            .and_then(|pod| self.right_name(pod, host))
        {
            Some(name) => name_of_no_pod(key, host, &name),
            None => name_not_given(key, host),
        }
    }
}
