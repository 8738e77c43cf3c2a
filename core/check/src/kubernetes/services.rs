//! Whether the Services lead to the listeners of a node. `traps` has the way to the controllers.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::is_own_machine;

use super::names::{
    Name, Names, Selected, is_headless, name_not_given, no_cluster_dns, no_selector,
};
use super::objects::KubernetesObject;
use super::workload::{Pod, Workload, number};
use crate::container::yaml::Yaml;
use crate::deployment::advertised::{AddressUsers, advertised_port_differs, clients_may_fail};
use crate::deployment::member::Member;
use crate::properties::keys::{ADVERTISED, LISTENERS};
use crate::properties::listeners::Listener;
use crate::rule::declare_rules;

declare_rules! {
    pub(super) fn selects_no_given_pod(name: &str) {
        name: "kubernetes/selects-no-given-pod",
        code: NotChecked,
        severity: Note,
        message: "not checked: the Service {name}, whose selector matches no pod in these files.",
        help: "Make the selector match the pod's labels.",
    }

    fn misses_advertiser(name: &str) {
        name: "kubernetes/misses-advertiser",
        code: ServiceMismatch,
        severity: Error,
        message: "the broker advertises the Service {name}, whose selector does not match the \
                  labels of the broker's pod.",
        help: "Make the selector match the pod's labels.",
    }

    fn broker_among_pods(host: &str) {
        name: "kubernetes/broker-among-pods",
        code: NotChecked,
        severity: Note,
        message: "not checked: the inter-broker host {host}, which routes to several pods.",
        help: "Write POD.SERVICE.",
    }

    fn advertised_port_not_given(name: &str, port: i32) {
        name: "kubernetes/advertised-port-not-given",
        code: ServiceMismatch,
        severity: Error,
        message: "the broker advertises port {port} of the Service {name}, which does not expose \
                  that port.",
        help: "Add the port to the Service.",
    }

    fn advertised_leads_elsewhere(name: &str, target: i32, listener: &str, bound: i32) {
        name: "kubernetes/advertised-leads-elsewhere",
        code: ServiceMismatch,
        severity: Error,
        message: "the advertised port of the Service {name} targets port {target}, but the \
                  listener {listener} has port {bound}.",
        help: "Change the Service's targetPort.",
    }

    pub(super) fn port_name_unknown(name: &str) {
        name: "kubernetes/port-name-unknown",
        code: ServiceMismatch,
        severity: Error,
        message: "refers to the port name {name}, which the pod does not define",
        meaning: "a port is referred to by a name that the pod does not define.",
        advice: "Use the port's number, or add the name to the container's ports.",
    }

    pub(super) fn target_not_known(name: &str, cause: &Problem) {
        name: "kubernetes/target-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: the Service {name}, which {cause}.",
        help: "Correct its targetPort.",
    }

    fn no_port_leads_to_node(name: &str) {
        name: "kubernetes/no-port-leads-to-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: the Service {name}, which has no port that targets a listener of \
                  the node.",
        help: "Correct its targetPort.",
    }

    fn listener_on_service(name: &str, host: &str) {
        name: "kubernetes/listener-on-service",
        code: ServiceMismatch,
        severity: Error,
        message: "the listener {name} has the host {host}, which is the address of a Service, so \
                  the node cannot bind to it.",
        help: "Leave the host out of listeners.",
    }
}

/// The Services that concern the nodes of one cluster.
pub(super) struct Services<'a> {
    names: &'a Names<'a>,
    has_several_brokers: bool,
    /// The workloads whose Services have been looked at. Their replicas are alike.
    seen: BTreeSet<usize>,
}

impl<'a> Services<'a> {
    pub(super) fn new(names: &'a Names<'a>, members: &[Member]) -> Self {
        let mut brokers = (members.iter()).filter(|member| member.config().roles.is_broker);
        Self {
            names,
            has_several_brokers: brokers.nth(1).is_some(),
            seen: BTreeSet::new(),
        }
    }

    /// `has_finding` is true if the way to the controllers has one, often for the same cause.
    pub(super) fn judge(
        &mut self,
        member: &Member,
        pod: Pod<'a>,
        has_finding: bool,
    ) -> Vec<ConfigFinding> {
        let mut found = Vec::from_iter(self.bound(member, pod, has_finding));
        if !has_finding && found.is_empty() {
            found.extend(self.advertised(member, pod));
        }
        if self.seen.insert(member.placement.number) && !has_finding && found.is_empty() {
            let services = self.names.services_near(pod.workload);
            found.extend(services.filter_map(|service| self.unnamed(service, member, pod)));
        }
        found
    }

    /// The address of a Service belongs to no pod, so no listener can have it.
    fn bound(&self, member: &Member, pod: Pod<'a>, has_finding: bool) -> Option<ConfigFinding> {
        let problem = member
            .config()
            .listeners
            .bound
            .iter()
            .find_map(
                |listener| match self.names.resolve(pod, &listener.host.to_lowercase()) {
                    Name::Service(service) if !is_headless(service) => {
                        Some(listener_on_service(&listener.name, &listener.host))
                    }
                    Name::Pod(named) if !has_finding => {
                        self.names.service_of(named, pod.workload.object).err()
                    }
                    _ => None,
                },
            )?;
        Some(member.node.finding(LISTENERS, problem))
    }

    fn advertised(&self, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
        let config = member.config();
        let listeners = config
            .listeners
            .of_broker()
            .filter(|_| config.roles.is_broker);
        let problems = listeners.filter_map(|listener| {
            let users = AddressUsers::of(member, listener, self.has_several_brokers);
            let problem = self.on_the_way(member, pod, listener, users)?;
            Some(if problem.severity().is_note() {
                problem
            } else {
                users.weigh(problem)
            })
        });
        let gravest = problems.min_by_key(|problem| problem.severity().is_note())?;
        Some(member.node.finding(ADVERTISED, gravest))
    }

    /// Returns what keeps another pod from the advertised address.
    fn on_the_way(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        users: AddressUsers,
    ) -> Option<Problem> {
        let (user, host) = (pod.workload.object, listener.host.to_lowercase());
        let bound = member.bound_port(&listener.name)?;
        let name = match self.names.resolve(pod, &host) {
            // Without a host, Kafka advertises the full name of the pod.
            _ if host.is_empty()
                && users == AddressUsers::Followers
                && !pod.workload.is_on_host() =>
            {
                Name::Own
            }
            name => name,
        };
        if users == AddressUsers::Followers && name.needs_dns() && !pod.workload.has_cluster_dns() {
            return Some(no_cluster_dns(&host));
        }
        match name {
            // Only the pod itself finds these names in its `/etc/hosts`.
            Name::Own if host.is_empty() || host.contains('.') => {
                pod.workload.subdomain()?;
                self.names.service_of(pod, user).err()
            }
            Name::Own if users != AddressUsers::Followers => {
                let is_service = self.names.has_service(&host, user);
                (!is_service).then(|| name_not_given(ADVERTISED, &host))
            }
            Name::Pod(named) => self.names.service_of(named, user).err(),
            Name::Service(service) => match self.names.selected(service, user) {
                Selected::None => Some(misses_advertiser(&service.name)),
                Selected::NoSelector => Some(no_selector(&service.name)),
                Selected::Several if users == AddressUsers::Followers => {
                    Some(broker_among_pods(&host))
                }
                Selected::One(other) if other.machine() != pod.machine() => None,
                Selected::One(_) | Selected::Several if !is_headless(service) => {
                    let ports = ports(service);
                    let mut ports = ports.filter(|port| has(port, "port", listener.port));
                    match ports.next() {
                        Some(port) => astray(service, port, member, pod.workload, listener, bound),
                        None => Some(advertised_port_not_given(&service.name, listener.port)),
                    }
                }
                _ => None,
            },
            Name::Outside | Name::Elsewhere if !host.is_empty() => {
                self.node_port(member, pod, listener, bound)
            }
            _ => None,
        }
    }

    /// An address outside the cluster often has the `nodePort` of a Service.
    fn node_port(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        bound: i32,
    ) -> Option<Problem> {
        if let Some((service, port)) = self.names.with_node_port(listener.port, pod.workload) {
            let problem = if pod.is_selected_by(service) {
                astray(service, port, member, pod.workload, listener, bound)?
            } else if matches!(self.names.selected(service, service), Selected::None) {
                misses_advertiser(&service.name)
            } else {
                return None;
            };
            if problem.severity().is_note() {
                return Some(problem);
            }
            // The address may be that of a tunnel, or of a proxy.
            return Some(clients_may_fail(&problem));
        }
        let is_for_pod = listener.name == member.config().inter_broker_listener
            && is_own_machine(&listener.host)
            && !member.listens_on(listener.port)
            && member.config().listeners.of_broker().nth(1).is_none();
        let differs = || advertised_port_differs(&listener.name, listener.port, bound);
        is_for_pod.then(|| clients_may_fail(&differs()))
    }

    /// Judges a Service that no address of the node names, but that its clients may bootstrap at.
    fn unnamed(
        &self,
        service: &'a KubernetesObject,
        member: &Member,
        pod: Pod<'a>,
    ) -> Option<ConfigFinding> {
        let workload = pod.workload;
        let selector = service.yaml.at(&["spec", "selector"])?;
        let targets = || ports(service).map(|port| target(port, workload));
        let is_listener = |target: Option<i32>| target.is_some_and(|port| member.listens_on(port));
        let (yaml, problem) = if workload.selected_by(selector).is_empty() {
            let is_meant = workload.subdomain() == Some(&service.name)
                || (service.name.contains(&workload.object.name) && targets().any(is_listener));
            if !is_meant || !matches!(self.names.selected(service, service), Selected::None) {
                return None;
            }
            (selector, selects_no_given_pod(&service.name))
        } else {
            // Many a Service has more ports than the node, which does no harm.
            let may_be_open = |target: Option<i32>| {
                is_listener(target) || target.is_some_and(|port| member.may_open(port))
            };
            let is_for_others = self.names.selects_others(service, workload);
            if is_headless(service)
                || !workload.is_alone()
                || is_for_others
                || targets().any(may_be_open)
            {
                return None;
            }
            (ports(service).next()?, no_port_leads_to_node(&service.name))
        };
        let place = yaml.place.clone().in_service(member.node.service.as_ref());
        Some(ConfigFinding::new(&place, problem))
    }
}

pub(super) fn ports(service: &KubernetesObject) -> impl Iterator<Item = &Yaml> {
    service.yaml.items_at(&["spec", "ports"]).iter()
}

pub(super) fn has(port: &Yaml, key: &str, value: i32) -> bool {
    number(port.text_at(&[key])) == Some(value)
}

/// Returns the port of the pod to which a port of a Service leads, unless the pod lacks its name.
pub(super) fn target(port: &Yaml, workload: &Workload<'_>) -> Option<i32> {
    workload.port_of(port.at(&["targetPort"]).or(port.at(&["port"]))?)
}

/// Returns the problem of a port of a Service that should lead to the port `bound`.
fn astray(
    service: &KubernetesObject,
    port: &Yaml,
    member: &Member,
    workload: &Workload<'_>,
    listener: &Listener,
    bound: i32,
) -> Option<Problem> {
    let Some(target) = target(port, workload) else {
        let cause = port_name_unknown(port.text_at(&["targetPort"])?);
        return Some(target_not_known(&service.name, &cause));
    };
    if target == bound {
        return None;
    }
    let problem = advertised_leads_elsewhere(&service.name, target, &listener.name, bound);
    // Another listener answers there, or a proxy beside the node may. With `localhost`, that listener
    // sends each other pod to itself.
    let may_serve = member.broker_listens_on(target) && !member.sends_to_localhost(target);
    if may_serve || !workload.is_alone() {
        return Some(clients_may_fail(&problem));
    }
    Some(problem)
}
