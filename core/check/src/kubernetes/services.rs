//! Checks that Services route to the listeners that a node binds and advertises.
//!
//! The routes to the controllers are checked separately, by the caller.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::keys::{ADVERTISED, LISTENERS};
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::cluster_dns::{
    ClusterDns, DnsTarget, SelectedPods, is_headless, name_not_given, no_cluster_dns, no_selector,
};
use super::objects::KubernetesObject;
use super::workload::{Pod, Workload, number};
use crate::container::yaml::Yaml;
use crate::deployment::advertised::{AddressUsers, advertised_port_differs, clients_may_fail};
use crate::deployment::member::Member;

declare_rules! {
    pub(super) fn selects_no_given_pod(name: &str) {
        name: "kubernetes/selects-no-given-pod",
        code: NotChecked,
        check: Note,
        message: "not checked: the Service {name}, whose selector matches no pod in these files.",
        help: "Make the selector match the pod's labels.",
    }

    fn misses_advertiser(name: &str) {
        name: "kubernetes/misses-advertiser",
        code: ServiceMismatch,
        check: Error,
        message: "the broker advertises the Service {name}, whose selector does not match the \
                  labels of the broker's pod.",
        help: "Make the selector match the pod's labels.",
    }

    fn broker_among_pods(host: &str) {
        name: "kubernetes/broker-among-pods",
        code: NotChecked,
        check: Note,
        message: "not checked: the inter-broker host {host}, which routes to several pods.",
        help: "Write POD.SERVICE.",
    }

    fn advertised_port_not_given(name: &str, port: i32) {
        name: "kubernetes/advertised-port-not-given",
        code: ServiceMismatch,
        check: Error,
        message: "the broker advertises port {port} of the Service {name}, which does not expose \
                  that port.",
        help: "Add the port to the Service.",
    }

    fn advertised_leads_elsewhere(name: &str, target: i32, listener: &str, bound: i32) {
        name: "kubernetes/advertised-leads-elsewhere",
        code: ServiceMismatch,
        check: Error,
        message: "the advertised port of the Service {name} targets port {target}, but the \
                  listener {listener} has port {bound}.",
        help: "Change the Service's targetPort.",
    }

    pub(super) fn port_name_unknown(name: &str) {
        name: "kubernetes/port-name-unknown",
        code: ServiceMismatch,
        check: Error,
        message: "refers to the port name {name}, which the pod does not define",
        meaning: "a port is referred to by a name that the pod does not define.",
        advice: "Use the port's number, or add the name to the container's ports.",
    }

    pub(super) fn target_not_known(name: &str, cause: &Diagnostic) {
        name: "kubernetes/target-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: the Service {name}, which {cause}.",
        help: "Correct its targetPort.",
    }

    fn no_port_leads_to_node(name: &str) {
        name: "kubernetes/no-port-leads-to-node",
        code: NotChecked,
        check: Note,
        message: "not checked: the Service {name}, which has no port that targets a listener of \
                  the node.",
        help: "Correct its targetPort.",
    }

    fn listener_on_service(name: &str, host: &str) {
        name: "kubernetes/listener-on-service",
        code: ServiceMismatch,
        check: Error,
        message: "the listener {name} has the host {host}, which is the address of a Service, so \
                  the node cannot bind to it.",
        help: "Leave the host out of listeners.",
    }
}

/// The Service rules for the nodes of one cluster.
pub(super) struct ServiceChecker<'a> {
    dns: &'a ClusterDns<'a>,
    has_several_brokers: bool,
    /// The workloads whose Services have been checked. One replica stands for all.
    seen: BTreeSet<usize>,
}

impl<'a> ServiceChecker<'a> {
    pub(super) fn new(dns: &'a ClusterDns<'a>, members: &[Member]) -> Self {
        let mut brokers = members
            .iter()
            .filter(|member| member.config().roles.is_broker);
        Self {
            dns,
            has_several_brokers: brokers.nth(1).is_some(),
            seen: BTreeSet::new(),
        }
    }

    /// Checks one node. `has_finding` is true if its routes to the controllers already have a
    /// finding. Most rules are then skipped, since they would often report the same cause.
    pub(super) fn check(
        &mut self,
        member: &Member,
        pod: Pod<'a>,
        has_finding: bool,
    ) -> Vec<Diagnostic> {
        let mut findings = Vec::from_iter(self.check_bind_hosts(member, pod, has_finding));
        if !has_finding && findings.is_empty() {
            findings.extend(self.check_advertised(member, pod));
        }
        if self.seen.insert(member.placement.index) && !has_finding && findings.is_empty() {
            let services = self.dns.related_services(pod.workload);
            findings.extend(
                services.filter_map(|service| self.check_bootstrap_service(service, member, pod)),
            );
        }
        findings
    }

    /// Checks the hosts in `listeners`. A pod cannot bind to the cluster IP of a Service.
    fn check_bind_hosts(
        &self,
        member: &Member,
        pod: Pod<'a>,
        has_finding: bool,
    ) -> Option<Diagnostic> {
        let problem = member
            .config()
            .listeners
            .bound
            .iter()
            .find_map(|listener| {
                match self.dns.resolve_in_pod(pod, &listener.host.to_lowercase()) {
                    DnsTarget::Service(service) if !is_headless(service) => {
                        Some(listener_on_service(&listener.name, &listener.host))
                    }
                    DnsTarget::Pod(named) if !has_finding => {
                        self.dns.governing_service(named, pod.workload.object).err()
                    }
                    _ => None,
                }
            })?;
        Some(member.node.finding(LISTENERS, problem))
    }

    fn check_advertised(&self, member: &Member, pod: Pod<'a>) -> Option<Diagnostic> {
        let config = member.config();
        let listeners = config
            .listeners
            .broker_endpoints()
            .filter(|_| config.roles.is_broker);
        let problems = listeners.filter_map(|listener| {
            let users = AddressUsers::for_listener(member, listener, self.has_several_brokers);
            let problem = self.check_route(member, pod, listener, users)?;
            Some(if problem.is_fatal() {
                users.downgrade_if_unused(problem)
            } else {
                problem
            })
        });
        let most_severe = problems.min_by_key(|problem| !problem.is_fatal())?;
        Some(member.node.finding(ADVERTISED, most_severe))
    }

    /// Returns the problem that keeps other pods from reaching an advertised address.
    fn check_route(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        users: AddressUsers,
    ) -> Option<Diagnostic> {
        let referrer = pod.workload.object;
        let host = listener.host.to_lowercase();
        let bound = member.bound_port(&listener.name)?;
        let name = match self.dns.resolve_in_pod(pod, &host) {
            // Without a host, Kafka advertises the full name of the pod.
            _ if host.is_empty()
                && users == AddressUsers::Followers
                && !pod.workload.uses_host_network() =>
            {
                DnsTarget::OwnPod
            }
            name => name,
        };
        if users == AddressUsers::Followers && name.needs_dns() && !pod.workload.has_cluster_dns() {
            return Some(no_cluster_dns(&host));
        }
        match name {
            // Only the pod itself finds these names in its `/etc/hosts`.
            DnsTarget::OwnPod if host.is_empty() || host.contains('.') => {
                pod.workload.subdomain()?;
                self.dns.governing_service(pod, referrer).err()
            }
            DnsTarget::OwnPod if users != AddressUsers::Followers => {
                let is_service = self.dns.has_service(&host, referrer);
                (!is_service).then(|| name_not_given(ADVERTISED, &host))
            }
            DnsTarget::Pod(named) => self.dns.governing_service(named, referrer).err(),
            DnsTarget::Service(service) => match self.dns.selected_pods(service, referrer) {
                SelectedPods::None => Some(misses_advertiser(&service.name)),
                SelectedPods::NoSelector => Some(no_selector(&service.name)),
                SelectedPods::Several if users == AddressUsers::Followers => {
                    Some(broker_among_pods(&host))
                }
                SelectedPods::One(other) if other.machine() != pod.machine() => None,
                SelectedPods::One(_) | SelectedPods::Several if !is_headless(service) => {
                    let ports = ports(service);
                    let mut ports = ports.filter(|port| has_number(port, "port", listener.port));
                    match ports.next() {
                        Some(port) => {
                            check_target_port(service, port, member, pod.workload, listener, bound)
                        }
                        None => Some(advertised_port_not_given(&service.name, listener.port)),
                    }
                }
                _ => None,
            },
            DnsTarget::External | DnsTarget::Exempt if !host.is_empty() => {
                self.check_node_port(member, pod, listener, bound)
            }
            _ => None,
        }
    }

    /// Checks an advertised address outside the cluster, whose port is often a Service's
    /// `nodePort`.
    fn check_node_port(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        bound: i32,
    ) -> Option<Diagnostic> {
        if let Some((service, port)) = self.dns.with_node_port(listener.port, pod.workload) {
            let problem = if pod.is_selected_by(service) {
                check_target_port(service, port, member, pod.workload, listener, bound)?
            } else if matches!(self.dns.selected_pods(service, service), SelectedPods::None) {
                misses_advertiser(&service.name)
            } else {
                return None;
            };
            if !problem.is_fatal() {
                return Some(problem);
            }
            // The address may be that of a tunnel, or of a proxy.
            return Some(clients_may_fail(&problem));
        }
        let is_for_pod = listener.name == member.config().inter_broker_listener
            && is_own_machine(&listener.host)
            && !member.listens_on(listener.port)
            && member
                .config()
                .listeners
                .broker_endpoints()
                .nth(1)
                .is_none();
        let differs = || advertised_port_differs(&listener.name, listener.port, bound);
        is_for_pod.then(|| clients_may_fail(&differs()))
    }

    /// Checks a related Service that clients may bootstrap at, even if the node does not advertise
    /// it.
    fn check_bootstrap_service(
        &self,
        service: &'a KubernetesObject,
        member: &Member,
        pod: Pod<'a>,
    ) -> Option<Diagnostic> {
        let workload = pod.workload;
        let selector = service.yaml.at(&["spec", "selector"])?;
        let targets = || ports(service).map(|port| target_port(port, workload));
        let is_listener = |target: Option<i32>| target.is_some_and(|port| member.listens_on(port));
        let (yaml, problem) = if workload.selected_by(selector).is_empty() {
            let is_for_workload = workload.subdomain() == Some(&service.name)
                || (service.name.contains(&workload.object.name) && targets().any(is_listener));
            if !is_for_workload
                || !matches!(self.dns.selected_pods(service, service), SelectedPods::None)
            {
                return None;
            }
            (selector, selects_no_given_pod(&service.name))
        } else {
            // Surplus Service ports are common and harmless, so report only if none is open.
            let may_be_open = |target: Option<i32>| {
                is_listener(target)
                    || target.is_some_and(|port| member.may_use_auxiliary_port(port))
            };
            let is_for_others = self.dns.selects_others(service, workload);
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
        Some(problem.at(&place))
    }
}

pub(super) fn ports(service: &KubernetesObject) -> impl Iterator<Item = &Yaml> {
    service.yaml.items_at(&["spec", "ports"]).iter()
}

pub(super) fn has_number(port: &Yaml, key: &str, value: i32) -> bool {
    number(port.text_at(&[key])) == Some(value)
}

/// Returns the pod port that a Service port targets, or `None` for an undefined port name.
pub(super) fn target_port(port: &Yaml, workload: &Workload<'_>) -> Option<i32> {
    workload.port_number(port.at(&["targetPort"]).or(port.at(&["port"]))?)
}

/// Checks that a Service port targets `bound`, the port that the listener binds to.
fn check_target_port(
    service: &KubernetesObject,
    port: &Yaml,
    member: &Member,
    workload: &Workload<'_>,
    listener: &Listener,
    bound: i32,
) -> Option<Diagnostic> {
    let Some(target) = target_port(port, workload) else {
        let cause = port_name_unknown(port.text_at(&["targetPort"])?);
        return Some(target_not_known(&service.name, &cause));
    };
    if target == bound {
        return None;
    }
    let problem = advertised_leads_elsewhere(&service.name, target, &listener.name, bound);
    // Another listener or a sidecar proxy may serve the clients there. A listener that advertises
    // `localhost` cannot, since it sends each client back to its own pod.
    let may_serve = member.broker_listens_on(target) && !member.advertises_localhost_at(target);
    if may_serve || !workload.is_alone() {
        return Some(clients_may_fail(&problem));
    }
    Some(problem)
}
